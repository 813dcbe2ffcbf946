import { expect, it } from 'vitest'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import {
  chooseFirstFields,
  firstFieldText,
  takeFittingFields,
} from '../../../../src-renderer/features/messages/grid/columns/first-fields.ts'
import { firstVisibleIndex } from '../../../../src-renderer/features/messages/grid/highlight.tsx'
import { remainingFields } from '../../../../src-renderer/features/messages/grid/columns/remaining-fields.ts'

const row = (key: string, text: string, truncated = false) => ({ key: { text: key }, value: { text, truncated } }) as RecordRow

it('picks the first scalar fields that most rows have, and marks one that repeats the key', () => {
  const rows = [
    row('C-1', '{"customer":"C-1","lines":[1],"total":12.5,"city":"Lyon"}'),
    row('C-2', '{"customer":"C-2","lines":[],"total":7,"city":"Berlin","note":"x"}'),
    row('C-3', '{"customer":"C-3","total":8,"city":"Porto","text":"cut of', true),
  ]
  expect(chooseFirstFields(rows).map(({ name, isNumeric, redundancy }) => [name, isNumeric, redundancy?.kind])).toEqual([
    ['customer', false, 'key'],
    ['total', true, undefined],
    ['city', false, undefined],
  ])
  expect(rows.map(one => firstFieldText(one, 'total'))).toEqual(['12.5', '7', '8'])
})

it.each([
  ['{"n":1541815603606036481}', false, '1541815603606036481'],
  ['{"a":{"n":1},"n":0.00000034}', false, '0.00000034'],
  ['{"a":"\\",}","n":10.50,"b":"cut', true, '10.50'],
  ['{"n":"K\\u00f6ln"}', false, 'Köln'],
  ['{"a":1,"n":123', true, '…'],
  ['{"a":1,"n":"12,3', true, '…'],
  ['{"n":[1, 2]}', false, '[1,2]'],
  ['{"n":[1, 2', true, '…'],
  ['{"n":null}', false, 'null'],
  ['{"n":1,oops}', false, null],
])('shows the field of %s as it is written, or not at all', (text, isCut, shown) => {
  expect(firstFieldText(row('k', text, isCut), 'n')).toBe(shown)
})

it('has no fields for other payloads', () => {
  expect(chooseFirstFields([row('a', 'plain text'), row('b', '[1,2]'), row('c', '"{}"')])).toEqual([])
  expect(chooseFirstFields([])).toEqual([])
})

it('starts a cell shortly before a match that is far into the text', () => {
  const text = `${'x'.repeat(100)}Headphones`
  expect(text.slice(firstVisibleIndex(text, /head/i))).toBe('xxxxxxxxxxxxHeadphones')
  expect(firstVisibleIndex('Headphones', /head/i)).toBe(0)
  expect(firstVisibleIndex(text, /none/)).toBe(0)
  expect(firstVisibleIndex(text, null)).toBe(0)
})

it('keeps as many fields as leave room for the value', () => {
  const fields = [80, 200, 64].map(widthPx => ({ name: String(widthPx), widthPx, isNumeric: false, redundancy: null }))
  expect([20, 150, 520].map(widthPx => takeFittingFields(fields, widthPx).length)).toEqual([0, 1, 3])
})

const order = row(
  'C-1',
  '{"customer":"C-1","city":"Lyon","id":9007199254740993,"lines":[{"title":"Headset","price":89.90},{}],"note":""}',
)
const remaining = (of: RecordRow, inColumns: string[], highlight: RegExp | null = null) =>
  remainingFields(of, inColumns, highlight)
    ?.fields.map(({ label, text }) => label + text)
    .join('')
    .trim()

it('omits fields from the value that have columns or repeat the key', () => {
  expect(remaining(order, ['city'])).toBe('id 9007199254740993 lines [{title Headset price 89.90} {}] note ""')
  expect(remaining(row('k', '{"a":1,"b":{"a":2},"c":"cut, he', true), ['a'])).toBe('b {a 2} c cut, he')
  expect(remaining(row('k', '{"a":1}'), ['a'])).toBe('')
})

it('begins the value at the field with the match, unless a column shows it', () => {
  expect(remaining(order, ['city'], /89\.9/g)).toBe('price 89.90} {}] note ""')
  expect(remaining(order, ['city'], /lyon/gi)).toMatch(/^id /)
})

it('omits a redundant field from the value, unless it matches', () => {
  const timed = row('k', '{"at":"14:03","a":1,"b":2}')
  const listTexts = (highlight: RegExp | null) => remainingFields(timed, ['a'], highlight, ['at'])?.fields.map(({ text }) => text)
  expect([listTexts(null), listTexts(/14:/g)]).toEqual([['2'], ['14:03', '2']])
})

it('keeps the raw value if no field has a column, or if only the raw text matches', () => {
  expect(remaining(order, [])).toBeUndefined()
  expect(remaining(order, ['lines[0].title'])).toMatch(/^city Lyon id /)
  expect(remaining(row('k', 'plain text'), ['city'])).toBeUndefined()
  expect(remaining(order, ['city'], /"city":"Lyon"/g)).toBeUndefined()
})
