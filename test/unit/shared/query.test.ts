import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { parseQuery } from '../../../src-main/shared/query/parse-query.ts'
import { hasRegex, listTerms } from '../../../src-main/shared/query/query-node.ts'
import { addTerm, formatEquals, formatWord, queryToFilter } from '../../../src-main/shared/query/query-text.ts'
import { parseEndTime, parseTime } from '../../../src-main/shared/time/parse-time.ts'
import { formatField, parseField, type RecordField } from '../../../src-main/contract/fields/record-field.ts'
import { splitWords } from '../../../src-main/shared/text/text-search.ts'

const pieces = [
  ...'()"\'\\/*,:=<>!-. ab1[]',
  'OR',
  ' OR ',
  ' AND ',
  'NOT ',
  ' or ',
  'not ',
  'js:',
  '..',
  '城',
  'key',
  'size',
  ' IN ',
  ' IS NULL',
  ' LIKE ',
  ' BETWEEN ',
  '%',
]
const anyText = fc.string({ unit: fc.constantFrom(...pieces), maxLength: 10 })

describe('parsing a query', () => {
  it.each([
    'timeout',
    '14:03',
    '-5',
    '--verbose',
    'charge(id)',
    '/api/orders',
    'https://shop.example/a?b=1',
    String.raw`\\server\share`,
    '"A-1"',
    '5"',
    '{"id":"A-1"}',
    'time*out',
    'ERROR:',
    'this or that',
    'not found!',
    '"connection refused" twice',
    'value is not null',
    'Exception in [main]',
    'looks like "rain"',
    'size between small and large',
    'NOTIFY IN PROGRESS',
  ])('keeps %s as plain words', text => {
    expect(parseQuery(text).root).toEqual({ kind: 'words', words: splitWords(text) })
  })

  it.each([
    ['a "connection ref', '"connection ref', /closing quote/],
    ['city:"New', '"New', /closing quote/],
    ['a (b OR c', '(', /not closed/],
    ['(a))', ')', /never opened/],
    ['select(a and (b))', ')', /no functions such as select\(\)/],
    ['a OR', 'OR', /missing after OR/],
    ['OR a', 'OR', /missing before OR/],
    ['a AND AND b', 'AND', /missing after AND/],
    ['NOT', 'NOT', /missing after NOT/],
    ['a ()', '()', /empty/],
    ['/a(/', '/a(/', /regular expression: unterminated group/],
    ['timestamp>yestrday', 'yestrday', /not a valid time/],
    ['at>03/04/2026', '03/04/2026', /could mean/],
    ['size>XL', 'XL', /value\.size/],
    ['offset<x', 'x', /value\.offset/],
    ['a!=(b OR c)', '!=(', /field!=a,b/],
    ['a OR js: true', 'OR', /at the end/],
    ['(js: true)', 'js:', /at the end/],
    ['js: ', 'js: ', /expression/],
    [`${'('.repeat(1_000)}a${')'.repeat(1_000)}`, '(', /nested more than 32/],
    ['NOT '.repeat(1_000), ' ', /nested more than 32/],
    ['a'.repeat(10_001), 'a', /at most 10000/],
  ])('marks the error in %.30s', (text, marked, message) => {
    const { error, root } = parseQuery(text)
    expect([root, text.slice(error?.from, error?.to)]).toEqual([null, marked])
    expect(error?.message).toMatch(message)
  })

  it('never throws, and its tokens are in order and cover every character but spaces', () => {
    fc.assert(
      fc.property(anyText, text => {
        const { tokens, error } = parseQuery(text)
        expect(tokens.every((token, at) => token.from >= (tokens[at - 1]?.to ?? 0) && token.to <= text.length)).toBe(true)
        const covered = tokens.map(({ from, to }) => text.slice(from, to)).join('')
        if (error === null) expect(covered.replaceAll(' ', '')).toBe(text.replaceAll(' ', ''))
      }),
      { numRuns: 5_000 },
    )
  })

  it.each([
    ['/a/', true],
    ['-(x OR city:(a OR /b/))', true],
    ['/api/orders city:a*', false],
  ])('finds a regular expression in %s: %s', (text, expected) => {
    expect(hasRegex(parseQuery(text).root)).toBe(expected)
  })
})

describe('writing a query', () => {
  const name = fc.oneof(anyText, fc.constantFrom('value', 'header', 'timestamp', 'js', 'OR', '0', '$', 'a b'))
  const field: fc.Arbitrary<RecordField> = fc.oneof(
    fc.record({ root: fc.constantFrom('key', 'value'), steps: fc.array(fc.oneof(name, fc.nat(3)), { maxLength: 3 }) }),
    fc.record({ root: fc.constant('header'), name }),
  )

  it('writes any field and value so that they are read back unchanged', () => {
    fc.assert(
      fc.property(field, anyText, (given, operand) => {
        expect(parseField(formatField(given))).toEqual(given)
        const { root } = parseQuery(`(${formatEquals(given, operand)}) x`)
        expect(listTerms(root)[0]?.term).toMatchObject({ field: given, test: { operator: '=', operand } })
      }),
      { numRuns: 3_000 },
    )
  })

  it('keeps formatted words, whatever they look like', () => {
    fc.assert(
      fc.property(
        anyText.filter(text => text.trim() !== ''),
        text => {
          const query = splitWords(text).map(formatWord).join(' ')
          expect(parseQuery(query)).toMatchObject({ root: { kind: 'words', words: splitWords(text) }, script: null })
        },
      ),
      { numRuns: 5_000 },
    )
  })

  it.each([
    ['', 'x=1'],
    ['a b', 'a b x=1'],
    ['a OR b', '(a OR b) x=1'],
    ['ERROR:', '(ERROR:) x=1'],
    ['a AND js: b || c', 'a x=1 js: b || c'],
  ])('adds a term to %j', (text, expected) => {
    expect(addTerm(text, 'x=1')).toBe(expected)
  })

  it('passes JavaScript as a filter of its own', () => {
    expect(queryToFilter('a OR b js: value.x > 1')).toEqual({
      kind: 'all',
      filters: [
        { kind: 'query', text: 'a OR b' },
        { kind: 'javascript', expression: 'value.x > 1' },
      ],
    })
  })
})

it('resolves yesterday in the given time zone', () => {
  const options = { timeZone: 'Asia/Tokyo', nowMs: Date.parse('2026-03-01T16:00Z') }
  expect([parseTime('Yesterday 13:30', options), parseEndTime('yesterday', options)]).toMatchObject([
    { timestampMs: Date.parse('2026-03-01T04:30Z') },
    { timestampMs: Date.parse('2026-03-01T15:00Z') },
  ])
})

it.for([
  ['yesterday 14:00', '14:05', '2026-02-28T14:05Z'],
  ['2026-02-20 23:50', '00:10', '2026-02-21T00:10Z'],
  ['14:10', '14:05', '2026-03-01T14:05Z'],
  ['-2d', '11:00', '2026-03-01T11:00Z'],
  ['', '11:00', '2026-03-01T11:00Z'],
  ['2026-02-20', 'today 11:00', '2026-03-01T11:00Z'],
])('a range from %s until %s ends at %s', ([from, until = '', expected = '']) => {
  const options = { timeZone: 'UTC', nowMs: Date.parse('2026-03-01T16:00Z') }
  expect(parseEndTime(until, options, from)).toMatchObject({ timestampMs: Date.parse(expected) })
})
