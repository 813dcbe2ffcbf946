import { expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import { detectValueFields } from '../../../../src-renderer/features/messages/keys/use-key-list.ts'

const rows = (...texts: (string | null)[]) =>
  texts.map(text => ({ value: text === null ? null : { text, truncated: text.endsWith('…') } }) as RecordRow)

it('turns the fields of JSON values into columns if there are few and all values have the same shape', () => {
  expect(detectValueFields(rows('{"id":1,"at":{"city":"Rome"}}', null, '{"id":2,"plan":"free"}'))).toEqual(['id', 'at', 'plan'])
  expect(detectValueFields(rows('{"id":1}', 'text'))).toEqual([])
  expect(detectValueFields(rows('[1]'))).toEqual([])
  expect(detectValueFields(rows('{"not plain":1}'))).toEqual([])
  expect(detectValueFields(rows(JSON.stringify(Object.fromEntries('abcdefghi'.split('').map(name => [name, 1])))))).toEqual([])
  expect(detectValueFields([])).toEqual([])
})
