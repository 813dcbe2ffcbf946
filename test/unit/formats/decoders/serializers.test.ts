import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { minifyJson } from '../../../../src-main/shared/json/json-scanner.ts'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { decompileProto } from '../../../../src-main/formats/decoders/protobuf/proto-descriptor.ts'
import { messageNames } from '../../../../src-main/formats/decoders/protobuf/protobuf-typed.ts'
import { readSchema } from '../../../../src-main/schema-registry/read-schema.ts'
import { framedEncoder } from '../../../../src-main/formats/decoders/schemas/schema-encoders.ts'
import type { RegisteredSchema } from '../../../../src-main/formats/decoders/schemas/schemas.ts'

interface Recorded {
  readonly type: RegisteredSchema['type']
  readonly schema: string
  readonly bytes: string
  /** The message of a Protobuf schema. */
  readonly message?: string
}
const values = readFileSync(join(import.meta.dirname, '../../../fixtures/serializers/confluent-python.jsonl'), 'utf8')
  .trim()
  .split('\n')
  .map(line => JSON.parse(line) as Recorded)

const registeredOf = ({ type, schema }: Pick<Recorded, 'type' | 'schema'>): RegisteredSchema => ({
  type,
  schema: decompileProto(schema),
  references: [],
})

/** What the inspector shows of a framed value. */
function shown(registered: RegisteredSchema, value: Uint8Array) {
  const schemas = { get: () => registered, load: () => Promise.resolve() }
  return newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas }).whole('value', value)
}

describe('a value of a serializer', () => {
  it.each(values.map((value, index) => [index, value.type, value.message ?? value.schema.slice(0, 60), value] as const))(
    '%i, %s, is written again byte for byte after it was shown: %s',
    (_index, _type, _name, recorded) => {
      const registered = registeredOf(recorded)
      const value = Uint8Array.from(Buffer.from(recorded.bytes, 'hex'))
      const { text, message, failure, misfit, schemaGuess } = shown(registered, value)
      expect([failure, misfit, schemaGuess, message?.name]).toEqual([null, undefined, undefined, recorded.message])
      const id = Buffer.from(value).readUInt32BE(1)
      const written = Buffer.from(framedEncoder(id, registered, message)(text ?? ''))
      // Python puts spaces into JSON, and escapes what is not ASCII. Other clients do neither.
      if (recorded.type !== 'JSON') expect(written.toString('hex')).toBe(recorded.bytes)
      else expect(JSON.parse(written.toString('utf8', 5))).toEqual(JSON.parse(Buffer.from(value).toString('utf8', 5)))
    },
  )
})

describe('the messages of a Protobuf schema', () => {
  const source = `syntax = "proto3"; package a; message One { map<string, int32> m = 1; message In { int32 x = 1; } } message Two { int32 y = 1; }`
  const registered: RegisteredSchema = { type: 'PROTOBUF', schema: source, references: [] }
  const hexOf = (text: string, message?: Parameters<typeof framedEncoder>[2]) =>
    Buffer.from(framedEncoder(1, registered, message)(text))
      .toString('hex')
      .slice(10)

  it('can all be chosen, and default to the first', () => {
    expect(messageNames(source)).toEqual(['a.One', 'a.One.In', 'a.Two'])
    expect(hexOf('{}')).toBe('00')
    expect(hexOf('{"y":5}', { name: 'a.Two' })).toBe('02020805')
    expect(hexOf('{"x":5}', { name: 'a.One.In' })).toBe('0400000805')
    expect(() => hexOf('{}', { name: 'a.Three' })).toThrow('the schema has no message a.Three')
  })

  it('keep the indexes of a client that counts the messages of maps too, but no others', () => {
    expect(hexOf('{"x":5}', { name: 'a.One.In', indexes: [0, 1] })).toBe('0400020805')
    expect(hexOf('{"x":5}', { name: 'a.One.In', indexes: [1] })).toBe('0400000805')
  })
})

it('JSON is written on one line, with all digits', () => {
  const schema: RegisteredSchema = { type: 'JSON', schema: '{"type":"object"}', references: [] }
  const text = '{\n  "id": 9007199254740993,\n  "note": "a  b"\n}'
  expect(Buffer.from(framedEncoder(1, schema)(text)).toString('utf8', 5)).toBe(minifyJson(text))
})

describe('a nested Protobuf message beside a map', () => {
  const nested = values.filter(({ message }) => message?.startsWith('shop.'))

  it.each([false, true])('keeps its indexes in our registry (normalized: %s)', isNormalized => {
    expect(nested).toHaveLength(7)
    for (const { schema, bytes, message: name = '' } of nested) {
      const stored = registeredOf({ type: 'PROTOBUF', schema: readSchema('PROTOBUF', schema, [], { isNormalized }).text })
      const value = Buffer.from(bytes, 'hex')
      const { text, message, schemaGuess } = shown(stored, value)
      expect([message?.name, schemaGuess]).toEqual([name, undefined])
      expect(Buffer.from(framedEncoder(value.readUInt32BE(1), stored, { name })(text ?? '')).toString('hex')).toBe(bytes)
    }
  })

  it.each([
    ['string reason = 1;', 'E.Cancelled', 'shown as E.Cancelled but may be E.Created'],
    ['int32 reason = 2;', 'E.Created', undefined],
  ])('has a warning if the text leaves its type open: %s', (field, name, warning) => {
    const schema = `syntax = "proto3"; message E { map<string, string> m = 1; message Created { string id = 1; } message Cancelled { ${field} } }`
    const registered = registeredOf({ type: 'PROTOBUF', schema })
    // The indexes 0 and 1, and a string in field 1.
    const value = Buffer.from('00000000010400020a0178', 'hex')
    const expected: unknown = warning && expect.stringContaining(warning)
    const { message, schemaGuess } = shown(registered, value)
    expect([message?.name, schemaGuess]).toEqual([name, expected])
    const schemas = { get: () => registered, load: () => Promise.resolve() }
    const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas })
    decoding.compact('value', value)
    expect([decoding.hints()[0]?.text, decoding.preview('value', value).hint?.text]).toEqual([expected, expected])
  })
})
