import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { FailureError } from '../../../src-main/contract/failure.ts'
import { maskRule } from '../../../src-main/contract/masking.ts'
import { everyElement, everyMember, formatPath, parsePath, type PathStep } from '../../../src-main/contract/fields/field-path.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import type { LogRecord } from '../../../src-main/formats/log-record.ts'
import { rowColumns } from '../../../src-main/records/messages/row-columns.ts'
import { recordFilter } from '../../../src-main/records/search/filters/record-filter.ts'
import { maskedValue } from '../masking/masked.ts'

const json = JSON.stringify({
  id: 'secret01',
  items: [{ note: 'secret02', sku: 'secret03' }, { note: 'secret04' }],
  contacts: { home: { phone: 'secret05' }, work: { phone: 'secret06' } },
  'odd name': { '@type': 'secret07', 'x-1': 'secret08', größe: 'secret09', 7: 'secret10' },
  'a"b\\c': 'secret11',
  grid: [['secret12'], ['secret13']],
  only: ['secret14'],
})
const secrets: readonly string[] = json.match(/secret\d+/g) ?? []
const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
const record: LogRecord = {
  offset: 0,
  timestampMs: 0,
  timestampType: 'create',
  key: null,
  value: Buffer.from(json),
  headers: [],
  transaction: null,
  control: null,
}

const toField = (path: string) => `value${path.startsWith('[') ? '' : '.'}${path}`
const searchedBy = (path: string) =>
  secrets.filter(value =>
    recordFilter({ kind: 'field', field: toField(path), equals: { type: 'string', value } }, decoding).matches(0, record),
  )
const shownBy = (path: string) =>
  rowColumns({ fields: [path], batchFacts: false }, decoding)
    .fields(record)[0]
    ?.split(', ') ?? []
function maskedBy(path: string): string[] {
  const masked = maskedValue([toField(path)], json).toString()
  return secrets.filter(secret => !masked.includes(secret))
}

describe('field paths', () => {
  it.each([
    ['id', [1]],
    ['["id"]', [1]],
    ['items[*].note', [2, 4]],
    ['items[].note', [2, 4]],
    ["['items'][*]['note']", [2, 4]],
    ['items[0].sku', [3]],
    ['contacts.home.phone', [5]],
    ['contacts.*.phone', [5, 6]],
    ['odd name.@type', [7]],
    ["['odd name'].x-1", [8]],
    ['["odd name"].größe', [9]],
    ['odd name.7', [10]],
    ['["a""b\\c"]', [11]],
    ['grid[][*]', [12, 13]],
    ['only[0]', [14]],
    ['items[*].missing', []],
  ])('%s selects the same fields in search, columns and masking', (path, numbers) => {
    const expected = numbers.map(number => `secret${String(number).padStart(2, '0')}`)
    expect([searchedBy(path), shownBy(path), maskedBy(path)]).toEqual([expected, expected, expected])
  })

  it.each([
    ['items[1].note', ['secret04']],
    ['items.note', []],
    ['ITEMS[*].no_te', []],
  ])('%s masks more than it finds, never less', (path, found) => {
    expect([searchedBy(path), shownBy(path), maskedBy(path)]).toEqual([found, found, ['secret02', 'secret04']])
  })

  it('produce the same pseudonyms in every notation', () => {
    const rules = ['value.items[].note', 'value.items[*].note', 'value.items.note', 'value["items"][0]["note"]']
    expect(new Set(rules.map(rule => maskedValue([rule], json).toString())).size).toBe(1)
  })

  it.each(['user[email]', 'items[0].note', 'a..b', ' padded '])('still mask a field whose literal name is "%s"', name => {
    expect(maskedValue([`value.${name}`], JSON.stringify({ [name]: 'secret01' })).toString()).not.toContain('secret01')
  })

  it.each([
    ['headers.user-id', 'header.user-id'],
    ['headers["user id"]', 'header["user id"]'],
    ['header.headers.x', 'header.headers.x'],
    ['value.headers.x', 'value.headers.x'],
  ])('read the masking rule %s as %s', (field, expected) => {
    expect(maskRule.parse({ field }).field).toBe(expected)
  })

  it.each(['items[*].note', 'value[', 'value[x]', 'header', 'header[0]', 'headers'])('reject the masking rule %s', field => {
    expect(maskRule.safeParse({ field }).success).toBe(false)
  })

  const text = fc.string({ unit: fc.constantFrom(...'ab0$*.[]"\'\\ \né'), maxLength: 12 })

  it('parse back to the steps they were formatted from', () => {
    const step = fc.oneof(text, fc.nat(999), fc.constantFrom<PathStep>(everyElement, everyMember))
    fc.assert(fc.property(fc.array(step, { minLength: 1 }), steps => void expect(parsePath(formatPath(steps))).toEqual(steps)))
  })

  it('either parse arbitrary text or reject it as bad input', () => {
    fc.assert(
      fc.property(fc.oneof(text, fc.string({ unit: 'binary' })), path => {
        try {
          return parsePath(path).length > 0
        } catch (error) {
          return error instanceof FailureError && error.failure.code === 'BAD_INPUT'
        }
      }),
    )
  })
})
