import { describe, expect, it } from 'vitest'
import { createJsonCheck } from '../../../../src-main/formats/decoders/schemas/json-validator.ts'
import { framed, masked, maskedValue, recordOf, registryOf } from '../../masking/masked.ts'

const uriOf = { 4: 'http://json-schema.org/draft-04/schema#', 6: 'http://json-schema.org/draft-06/schema#' } as const
const uris = {
  ...uriOf,
  7: 'http://json-schema.org/draft-07/schema#',
  2019: 'https://json-schema.org/draft/2019-09/schema',
  2020: 'https://json-schema.org/draft/2020-12/schema',
}
const check = (schema: unknown, value: unknown, references: Readonly<Record<string, unknown>> = {}) =>
  createJsonCheck(
    JSON.stringify(schema),
    Object.entries(references).map(([name, of]) => ({ name, schema: JSON.stringify(of) })),
  )(JSON.stringify(value))

describe('a format', () => {
  it.each([
    [4, 'duration', '00:00:30', true],
    [4, 'date', '31.12.2026', true],
    [4, 'uuid', 'x', true],
    [4, 'email', 'x', false],
    [6, 'time', 'x', true],
    [6, 'json-pointer', 'x', false],
    [7, 'duration', '00:00:30', true],
    [7, 'time', '00:00:30Z', true],
    [7, 'date', '31.12.2026', false],
    [2019, 'duration', '00:00:30', false],
    [2019, 'duration', 'PT30S', true],
    [2020, 'uuid', 'x', false],
    [2020, 'guid', 'x', true],
  ] as const)('of draft %s: %s of %s fits: %s', (draft, format, value, fits) => {
    const schema = { $schema: uris[draft], properties: { a: { type: 'string', format } } }
    expect(check(schema, { a: value })).toEqual(fits ? undefined : { schemaNote: expect.stringContaining(format) })
  })

  it('follows draft 7 by default, and is not confused with a field or value named format', () => {
    expect(check({ format: 'duration' }, 'x')).toBeUndefined()
    expect(check({ format: 'date' }, 'x')).toBeDefined()
    expect(check({ properties: { format: { type: 'integer' } } }, { format: 'x' })).toBeDefined()
    expect(check({ const: { format: 'duration' } }, { format: 'duration' })).toBeUndefined()
  })
})

const date = { format: 'date' }

it.each<[string, object, unknown]>([
  ['schemaNote', { anyOf: [date, { type: 'null' }] }, 'x'],
  ['schemaNote', { oneOf: [date, { type: 'integer' }] }, 'x'],
  ['schemaNote', { not: { not: date } }, 'x'],
  ['schemaNote', { $ref: 'date.json' }, 'x'],
  ['schemaNote', { pattern: '^\\w+ [\\w$]+$' }, 'Zoë Köln\n'],
  ['valid', { not: date }, 'x'],
  ['valid', { oneOf: [date, { format: 'email' }] }, '2026-12-01'],
  ['valid', { contentEncoding: 'base64', contentMediaType: 'application/json', readOnly: true }, 'ä'],
  ['misfit', { oneOf: [date, { format: 'email' }] }, 'x'],
  ['misfit', { pattern: '^\\w+$' }, 'a b'],
  ['misfit', { uniqueItems: true }, [1, 1]],
  ['unchecked', { uniqueItems: true }, [2 ** 53, 2 ** 53]],
])('the verdict is %s for %j and %j', (verdict, schema, value) => {
  expect(Object.keys(check(schema, value, { 'date.json': date }) ?? { valid: true })).toEqual([verdict])
})

const javaOnly = { pattern: String.raw`^[\w-.]+$` }
it.each<readonly [string, object, unknown]>([
  ['misfit', { properties: { a: javaOnly, b: { type: 'integer' } } }, { a: 'x', b: 'old' }],
  ['misfit', { properties: { a: javaOnly, b: { pattern: '^1$' } } }, { a: 'x', b: '2' }],
  ['misfit', { patternProperties: { [javaOnly.pattern]: {} }, required: ['b'] }, { a: 1 }],
  ['misfit', { oneOf: [{ ...javaOnly, maxLength: 1 }, { type: 'integer' }] }, 'xy'],
  ['unchecked', { patternProperties: { [javaOnly.pattern]: {} }, additionalProperties: false }, { a: 1 }],
  ['unchecked', { oneOf: [javaOnly, { pattern: String.raw`^\p{Punct}$` }] }, 'x'],
  ['unchecked', { not: { $ref: 'java.json' } }, '!'],
  ['unchecked', { if: javaOnly, else: true, ...JSON.parse('{"then":false}') }, '!'],
  ['valid', { properties: { a: javaOnly } }, { b: 1 }],
])('skips only the pattern that JavaScript cannot compile: %s for %j and %j', (verdict, schema, value) => {
  expect(Object.keys(check(schema, value, { 'java.json': javaOnly }) ?? { valid: true })).toEqual([verdict])
})

it('does not blame a format for another violation', () => {
  expect(check({ properties: { date }, required: ['id'] }, { date: 'x' })).toEqual({ misfit: 'id is missing' })
})

describe('a reference', () => {
  const line = { type: 'object', properties: { sku: { type: 'string' } }, required: ['sku'] }
  const order = (ref: string, $id?: string) => ({ ...($id === undefined ? {} : { $id }), properties: { line: { $ref: ref } } })
  it.each([
    ['without an id', order('line.json'), { 'line.json': line }],
    ['beside the id', order('line.json', 'https://shop.example/order.json'), { 'line.json': line }],
    [
      'beside the id, with an id of its own',
      order('line.json', 'https://shop.example/order.json'),
      { 'line.json': { ...line, $id: 'https://shop.example/line.json' } },
    ],
    [
      'by an id elsewhere',
      order('https://a.example/l', 'https://b.example/o'),
      { line: { ...line, $id: 'https://a.example/l' } },
    ],
    ['written out', order('https://shop.example/a/line.json', 'https://shop.example/a/o.json'), { 'line.json': line }],
    ['in the folder above', order('../line.json', 'https://shop.example/v1/order.json'), { '../line.json': line }],
    [
      'into a part',
      order('line.json#/definitions/Line', 'https://shop.example/o'),
      { 'line.json': { definitions: { Line: line } } },
    ],
    [
      'over another one',
      order('a.json', 'https://shop.example/x/order.json'),
      { 'b.json': line, 'a.json': { $id: 'https://shop.example/y/a.json', allOf: [{ $ref: 'b.json' }] } },
    ],
    ['in draft 4', { ...order('line.json'), id: 'http://shop.example/order.json', $schema: uris[4] }, { 'line.json': line }],
  ])('is followed: %s', (_case, schema, references) => {
    expect(check(schema, { line: { sku: 'a' } }, references)).toBeUndefined()
    expect(check(schema, { line: { other: 1 } }, references)).toEqual({ misfit: 'line.sku is missing' })
  })
})

describe('a value is not checked', () => {
  it.each<readonly [string, object]>([
    ['the schema refers to "gone.json", which is not known', { $ref: 'gone.json' }],
    ['JavaScript cannot compile the pattern (?<!, so only the rest', { properties: { id: { pattern: '(?<!' } } }],
    ['its draft is older than draft 4', { $schema: 'http://json-schema.org/draft-03/schema#' }],
    ['it contains $dynamicRef', { items: { $dynamicRef: '#node' } }],
  ])('if %s', (reason, schema) => {
    expect(check(schema, { id: 'a' })).toEqual({ unchecked: expect.stringContaining(reason) })
  })

  it('if it is too long, or if it contains the part whose reference is dangling', () => {
    expect(check({}, 'x'.repeat(1_100_000))).toEqual({ unchecked: 'it has more than 1 million characters' })
    expect(check({ properties: { a: { $ref: 'gone.json' } } }, { b: 1 })).toBeUndefined()
  })
})

it('ignores keywords of later drafts, and lets patterns escape any punctuation', () => {
  const check = (draft: string, schema: object, value: unknown) =>
    createJsonCheck(JSON.stringify({ $schema: `http://json-schema.org/${draft}/schema#`, ...schema }), [])(JSON.stringify(value))
  const misfit = { misfit: expect.any(String) as unknown }
  expect([check('draft-04', { const: 1 }, 2), check('draft-06', { const: 1 }, 2)]).toEqual([undefined, misfit])
  expect(check('draft-07', { unevaluatedProperties: false }, { a: 1 })).toBeUndefined()
  expect(check('draft-04', { properties: { const: { type: 'string' } } }, { const: 1 })).toEqual(misfit)
  const pattern = { pattern: String.raw`^[a\-z\_]+\-\d\\-$` }
  expect(['a_-1\\-', 'b-1\\-'].map(text => check('draft-07', pattern, text))).toEqual([undefined, misfit])
})

it('masking keeps a format valid, or else replaces the value', () => {
  const schema = { properties: { a: { format: 'regex' } } }
  const value = framed(1, '{"a":"[a-b][c-d][e-f][g-h]"}')
  const result = maskedValue(['value.a'], value, registryOf(['JSON', JSON.stringify(schema)]))
  expect(result).not.toEqual(value)
  expect(check(schema, JSON.parse(result.toString('utf8', 5)))).toBeUndefined()
  const hidden = registryOf(['JSON', JSON.stringify({ not: { not: schema } })])
  expect(masked(['value.a'], recordOf(value), hidden)).toContain('would violate its JSON schema')
})
