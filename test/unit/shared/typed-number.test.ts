import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import { parseDurationMs, parseSizeBytes } from '../../../src-main/shared/text/amounts.ts'
import * as numbers from '../../../src-main/shared/text/numbers.ts'
import * as typed from '../../../src-main/shared/text/typed-number.ts'

it.each([
  ['1500', 1_500, 1_500],
  ['1,5', undefined, 1.5],
  ['0,125', undefined, 0.125],
  ['1 500', 1_500, 1_500],
  ['1,234,567', 1_234_567, 1_234_567],
  ['1.234.567', 1_234_567, 1_234_567],
  ['1,234.5', undefined, 1_234.5],
  ['1.234,5', undefined, 1_234.5],
  ['1,500', 1_500, '“1,500” could mean 1500 or 1.5. Write 1500 or 1.5.'],
  ['3.651', 3_651, '“3.651” could mean 3651 or 3.651. Write 3651 or 3.6510.'],
  ['3.000', '“3.000” could mean 3000 or 3. Write 3000 or 3.', '“3.000” could mean 3000 or 3. Write 3000 or 3.'],
  ['1,2,3', undefined, undefined],
  ['-1', undefined, undefined],
  ['', undefined, undefined],
])('%j is %j as a whole number, and %j if it may have a fraction', (text, whole, decimal) => {
  const results = [typed.parseWholeNumber(text), typed.parseDecimal(text)]
  expect(results.map(({ value, ambiguity }) => value ?? ambiguity)).toEqual([whole, decimal])
})

describe('what we display parses back', () => {
  // Every magnitude, and the values that round up to the next unit.
  const amount = fc
    .tuple(fc.oneof(fc.nat(999_999), fc.integer({ min: 999_400, max: 999_999 })), fc.integer({ min: -4, max: 9 }))
    .map(([digits, exponent]) => Math.floor(digits * 10 ** exponent))

  it.each([
    ['counts', numbers.formatCount, typed.parseCount, 0],
    ['abbreviated counts', numbers.formatCountShort, typed.parseCount, 0.05],
    ['sizes', numbers.formatBytes, parseSizeBytes, 0.05],
    ['durations', numbers.formatDuration, parseDurationMs, 0.05],
    ['rates', numbers.formatRate, typed.parseRecordRate, 0],
    ['rates with a noun', (rate: number) => numbers.pluralRate(rate, 'record'), typed.parseRecordRate, 0],
  ])('%s', (_name, format, parse, roundingShare) => {
    const property = fc.property(amount, value => {
      const parsed = parse(format(value)).value ?? Number.NaN
      expect(Math.abs(parsed - value)).toBeLessThanOrEqual(value * roundingShare)
      expect(parse(format(parsed))).toEqual({ value: parsed })
    })
    fc.assert(property, { numRuns: 500 })
  })
})

describe('a comma in a query', () => {
  it('is ambiguous before a unit', () => expect(parseQuery('size>1,500KB').error?.message).toContain('1500 or 1.5'))

  it.each(['offset', 'size', 'producerId', 'timestamp', 'total'])('separates a list of %s, with a hint', field => {
    expect(parseQuery(`${field}:1,500`).root).toMatchObject({
      test: { kind: 'any', tests: [{ pieces: ['1'] }, { pieces: ['500'] }, { pieces: ['1,500'] }] },
      ambiguity: `${field}:1,500 was read as the list ${field}:(1 OR 500). For one number, write ${field}:1500.`,
    })
  })

  it.each([
    ['partition:1,200', ['"1"', '"200"']],
    ['offset:0,100', ['"0"', '"100"']],
    ['total:"1,500"', ['"1,500"']],
    ['offset:1,2', ['"1"', '"2"']],
    ['offset:1,050', ['"1050"']],
    ['total=1,500', ['"1,500"']],
    ['name!=Smith,John', ['"Smith"', '"John"', '"Smith,John"']],
    ['offset=1,500', ['"1500"']],
    ['offset:1,500..2,500', ['"1500"', '"2500"']],
    ['size>1.125KB', ['"1125"']],
  ])('is clear in %s', (query, operands) => {
    const parsed = parseQuery(query)
    expect(parsed.error).toBeNull()
    expect(parsed.root).not.toHaveProperty('ambiguity')
    for (const operand of operands) expect(JSON.stringify(parsed)).toContain(operand)
  })
})
