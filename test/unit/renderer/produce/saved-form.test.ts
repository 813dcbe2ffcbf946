import { expect, it } from 'vitest'
import type { DraftText } from '../../../../src-renderer/common/records/produce-draft.ts'
import { formFromRecord, produceInput } from '../../../../src-renderer/features/produce/produce-form.ts'
import { formFromSaved, formToSaved } from '../../../../src-renderer/features/produce/saved-form.ts'

const copyOf = (value: DraftText) => formFromRecord({ partition: null, key: null, value, headers: [] })
const inRegistry = { encoding: 'registry', text: '{"id": 1}', subject: 'orders-value' } as const
const exactJson = { encoding: 'json', text: '{"id": 1.50}' } as const

it.each([
  ['its exact JSON', { ...exactJson, edited: { encoding: 'json', text: '{\n  "id": 1.50\n}' } }, exactJson],
  ['its subject instead of a schema id', { encoding: 'base64', text: 'AAAAAAcC', edited: inRegistry }, inRegistry],
  ['its own double braces', { encoding: 'text', text: 'Sent {{now}}' }, { encoding: 'text', text: 'Sent {{now}}' }],
] as const)('a copied record is saved, loaded and sent with %s', (_name, value, expected) => {
  const input = produceInput('local', 'orders', formFromSaved(formToSaved(copyOf(value), 'Copy', 'orders')), 'UTC')
  expect(input.value).toEqual(expected)
  expect(input.fillPlaceholders).toBeUndefined()
})
