import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { addTerm, formatPlainText } from '../../../../src-main/shared/query/query-text.ts'
import { appendColumnPaths, formatColumnTitle, toColumnPath } from '../../../../src-main/contract/fields/column-path.ts'
import { formatField, parseField } from '../../../../src-main/contract/fields/record-field.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { wholeFields } from '../../../../src-main/records/messages/row-columns.ts'
import { recordFilter } from '../../../../src-main/records/search/filters/record-filter.ts'
import {
  type FieldTreeNode,
  findPayloadId,
  hasTree,
  listHeaderNodes,
  listPartNodes,
  listTreeRows,
  readNodeText,
} from '../../../../src-renderer/features/inspector/field-nodes.ts'
import { formatNodeTerm } from '../../../../src-renderer/features/inspector/field-term.ts'
import { bulk } from '../../../helpers/project/bulk.ts'
import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'

const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })
const utf8 = (text: string) => new TextEncoder().encode(text)

function createRecord(value: string, key = 'k', headers: readonly (readonly [string, string | null])[] = []): LogRecord {
  const encoded = headers.map(([name, text]) => ({ name, value: text === null ? null : utf8(text) }))
  const about = { offset: 7, timestampMs: 1_000, timestampType: 'create', transaction: null, control: null } as const
  return { ...about, key: utf8(key), value: utf8(value), headers: encoded }
}

const flatten = (nodes: readonly FieldTreeNode[]): FieldTreeNode[] =>
  nodes.flatMap(node => [node, ...flatten(node.children?.list() ?? [])])
const listValue = (text: string, truncated = false) => listPartNodes('value', { text, language: 'json', truncated })
const matches = (text: string, record: LogRecord) => recordFilter({ kind: 'query', text }, decoding).matches(0, record)

/** Every node that the inspector can show for a record. */
function listNodes(record: LogRecord): FieldTreeNode[] {
  const parts = (['key', 'value'] as const).flatMap(root => {
    const part = decoding.whole(root, record[root] as Uint8Array, record)
    return hasTree(part) ? listPartNodes(root, part) : []
  })
  const headers = record.headers.map(({ name, value }) => ({ name, value: value && decoding.whole('header', value, record) }))
  return flatten([...parts, ...listHeaderNodes(headers)])
}

const awkward = [
  '',
  'js',
  'key',
  'value',
  'size',
  'header',
  'headers',
  'length',
  'OR',
  'NOT',
  'null',
  '0',
  '007',
  '$',
  '*',
  '-a',
  'a.b',
]
const syntax = [
  ...'"\'\\*,.:=<>()[]{}/- \n\t!$',
  '城市',
  'e\u0301',
  'é',
  '🎉',
  '\uFEFF',
  'Σ',
  'a',
  '1',
  '..',
  'js:',
  'today',
  '\u0001',
]
const shortText = fc.oneof(
  fc.constantFrom(...awkward),
  fc.string({ unit: fc.constantFrom(...syntax), maxLength: 6 }),
  fc.string({ unit: 'binary', maxLength: 6 }),
)
const anyText = fc.oneof(
  { weight: 9, arbitrary: shortText },
  { weight: 1, arbitrary: fc.tuple(shortText, shortText).map(([start, unit]) => start + unit.repeat(3_000)) },
)
const literals = [
  'null',
  'true',
  '-0',
  '1.50',
  '-1E+400',
  '1e5',
  '9007199254740993',
  '-12345678901234567890.123',
  '9'.repeat(11_000),
]
const { json } = fc.letrec<{ json: string; child: string }>(tie => ({
  json: fc.oneof(
    fc.array(tie('child'), { maxLength: 3 }).map(items => `[ ${items.join(', ')}]`),
    fc
      .array(fc.tuple(shortText, tie('child')), { maxLength: 4 })
      .map(members => `{${members.map(([name, value]) => `${JSON.stringify(name)}:${value}`).join()}}`),
  ),
  child: fc.oneof(
    { maxDepth: 3 },
    anyText.map(text => JSON.stringify(text)),
    fc.constantFrom(...literals),
    tie('json'),
    tie('json').map(text => JSON.stringify(text)),
  ),
}))
const part = fc.oneof(
  json,
  anyText,
  json.map(text => JSON.stringify(text)),
)

function expectTermsToMatch(nodes: readonly FieldTreeNode[], record: LogRecord): void {
  for (const node of nodes.filter(it => it.field !== null)) {
    const term = formatNodeTerm(node) ?? ''
    expect(term.length).toBeLessThanOrEqual(2_000)
    expect([term, matches(term, record), matches(`-${term}`, record)]).toEqual([term, true, false])
    expect(matches(addTerm(addTerm('offset:7 OR x', term), 'partition:0'), record)).toBe(true)
  }
}

describe('the term of a field', () => {
  it('matches the record that it came from, and excludes it when negated', () => {
    const headers = fc.array(fc.tuple(shortText, fc.option(part)), { maxLength: 3 })
    const records = fc.tuple(fc.oneof(json, part), part, headers).map(parts => createRecord(...parts))
    fc.assert(
      fc.property(records, record => expectTermsToMatch(listNodes(record), record)),
      { numRuns: bulk(40, 200) },
    )
  })

  it('matches wherever the loaded text ends', () => {
    const value = String.raw`{"a": [12345, {"b": "x\\\"\u00e9🎉\ud83c\udf89y"}, true, [], "{\"c\":1}"], "d": {}}`
    const nodes = Array.from({ length: value.length - 1 }, (_, at) => flatten(listValue(value.slice(0, at + 1), true))).flat()
    const nodeByTerm = new Map(nodes.filter(node => node.field !== null).map(node => [formatNodeTerm(node), node]))
    expectTermsToMatch([...nodeByTerm.values()], createRecord(value))
  })

  it.each([
    ['{"customer":{"city":"York"}}', 'customer.city=York', '{"customer":{"city":"New York"}}'],
    ['{"lines":[{},{"sku":"B 1"}]}', 'lines[*].sku="B 1"', '{"lines":[{"sku":"b 1"}]}'],
    ['{"id":9007199254740993}', 'id=9007199254740993', '{"id":9007199254740992}'],
    ['{"size":null}', 'value.size=null', '{}'],
    [String.raw`{"body":"{\"城市\":1}"}`, 'body.城市=1', String.raw`{"body":"{\"城市\":2}"}`],
    [`{"js":"${'x'.repeat(20_000)}"}`, `value.js:${'x'.repeat(199)}*`, '{"js":"x"}'],
  ])('is specific in case %#', (value, term, other) => {
    expect(formatNodeTerm(flatten(listValue(value)).at(-1) as FieldTreeNode)).toBe(term)
    expect(matches(term, createRecord(other))).toBe(false)
  })
})

describe('the column of a field', () => {
  it('shows that field, under the name that a query uses', () => {
    fc.assert(
      fc.property(json, value => {
        const record = createRecord(value, value)
        for (const node of listNodes(record)) {
          const path = node.field && toColumnPath(node.field)
          if (node.field === null || typeof path !== 'string' || node.isCut || /^[{[]/.test(node.json)) continue
          expect(formatColumnTitle(path)).toBe(formatField(node.field))
          expect(wholeFields([path], decoding, record)).toEqual([readNodeText(node)])
        }
      }),
    )
  })

  it.each([
    [[], ['value.total', 'total', 'key.id', 'headers.a', 'header.a'], ['total', 'key:id', 'header:a']],
    [
      ['$.total', 'key.id'],
      ['total', 'value.key.id', 'key.id'],
      ['$.total', 'key.id', 'key:id'],
    ],
    [['a'], ['key', 'value', 'offset', 'headers', 'header.*', 'x'.repeat(401)], ['a']],
    [[...'abcdefghijklmno'], ['y', 'z'], [...'abcdefghijklmnoy']],
  ])('is added to the stored columns %j only if it is new and allowed', (stored, typed, expected) => {
    expect(appendColumnPaths(stored, typed.map(parseField))).toEqual(expected)
  })
})

describe('the rows of the tree', () => {
  const labels = (roots: readonly FieldTreeNode[], expanded = new Map<string, boolean>()) =>
    listTreeRows(roots, expanded).map(({ node, level }) => `${level} ${node.label}`)

  it('keep the choices of the user for another record', () => {
    const collapsed = new Map([[listValue('{"a":{"b":1}}')[0]?.id ?? '', false]])
    expect(labels(listValue('{"c":[1],"a":{"b":2}}'), collapsed)).toEqual(['1 c', '2 0', '1 a'])
  })

  it('reach each element of a long array through ranges of at most 100', () => {
    const last = bulk(20_000, 100_000)
    const roots = listValue(JSON.stringify(Array.from({ length: last + 1 }, (_, index) => index)))
    expect(labels(roots).slice(-2)).toEqual([`1 ${last - 10_000} … ${last - 1}`, `1 ${last} … ${last}`])
    const nodes = flatten(roots)
    expect(nodes.every(node => (node.children?.list().length ?? 0) <= 100)).toBe(true)
    expect(nodes.filter(node => node.field !== null).filter((node, index) => node.json === String(index))).toHaveLength(last + 1)
  })

  it.each([
    ['deep', `${'['.repeat(9_000)}${']'.repeat(9_000)}`],
    ['wide', JSON.stringify(Array.from({ length: 100 }, () => Array.from({ length: 100 }, () => [1, 2])))],
  ])('are few at first for a %s value', (_, text) => {
    expect(labels(listValue(text)).length).toBeLessThanOrEqual(400)
  })
})

it('finds any text as plain words, wherever another record has it', () => {
  const text = fc
    .array(shortText, { maxLength: 3 })
    .map(pieces => pieces.join(''))
    .filter(it => it.trim() !== '')
  fc.assert(
    fc.property(text, it => {
      const query = formatPlainText(it)
      fc.pre(query !== '')
      expect(parseQuery(query)).toMatchObject({ error: null, script: null, root: { kind: 'words' } })
      expect(matches(query, createRecord(JSON.stringify({ ref: it })))).toBe(true)
    }),
    { numRuns: 1_000 },
  )
})

it('opens at the payload of an envelope, however large, and collapses the rest', () => {
  const payload = { before: null, after: { note: 'x'.repeat(30_000) }, source: { table: 'orders' }, op: 'c' }
  const text = JSON.stringify({ schema: { type: 'struct' }, payload })
  const payloadId = findPayloadId('value', text)
  const rows = listTreeRows(listPartNodes('value', { text, language: 'json', truncated: false }), new Map(), payloadId)
  expect(rows.map(it => it.node.label).join(' ')).toBe('schema payload before after note source op')
  expect(rows.find(it => it.node.id === payloadId)?.node.label).toBe('after')
})
