import { expect, it } from 'vitest'
import { isCausedByReset } from '../../../../src-main/api/handlers/finding-handlers.ts'

it.each([
  ['local', 'billing', 'deleted-unread', true],
  ['local', 'billing', 'stuck', false],
  ['local', 'shipping', 'deleted-unread', false],
  ['staging', 'billing', 'deleted-unread', false],
] as const)(
  'after a reset has emptied the local group billing, %s / %s / %s is its result: %s',
  (connection, group, id, expected) => {
    expect(isCausedByReset({ id, about: { kind: 'group', group } }, connection, new Set(['billing']))).toBe(expected)
  },
)
