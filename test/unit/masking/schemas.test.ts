import avro from 'avsc'
import * as fc from 'fast-check'
import protobuf from 'protobufjs'
import { describe, expect, it } from 'vitest'
import { readSchemas } from '../../../src-main/formats/decoders/schemas/local-schemas.ts'
import { Masker } from '../../../src-main/masking/masker.ts'
import type { RecordParts } from '../../../src-main/masking/topic-parts.ts'
import {
  framed,
  maskAll,
  masked,
  maskedValue,
  maskerOf,
  recordOf,
  registryOf,
  runs,
  rulesOf,
  secret,
  surveyOf,
  topicOf,
} from './masked.ts'

/** The model: the same data masked as JSON. */
const asJson = (rules: readonly string[], value: unknown): unknown =>
  JSON.parse(String(maskedValue(rules, JSON.stringify(value))))
const plain = (value: unknown): unknown => JSON.parse(JSON.stringify(value))

const text = fc.oneof(fc.string({ unit: 'grapheme' }), fc.emailAddress(), fc.string({ minLength: 120, maxLength: 140 }))
const person = fc.record({ name: text, age: fc.integer(), score: fc.integer({ min: 1, max: 99_999 }).map(it => it / 100 + 1) })
const order = fc.record({
  id: text,
  total: fc.integer({ min: -(2 ** 40), max: 2 ** 40 }),
  buyer: person,
  friends: fc.array(person, { maxLength: 3 }),
  codes: fc.array(fc.integer(), { maxLength: 3 }),
  notes: fc.dictionary(fc.constantFrom('a', 'b', 'c'), text, { noNullPrototype: true }),
})
const fields = 'id total buyer buyer.name=name buyer.age friends[].name=text friends.score codes notes.a'.split(' ')
const someRules = fc.subarray(
  fields.map(field => `value.${field}`),
  { minLength: 1 },
)

const recordType = (name: string, types: Readonly<Record<string, unknown>>) => ({
  type: 'record',
  name,
  fields: Object.entries(types).map(([field, type]) => ({ name: field, type })),
})
const avroOf = (schema: unknown) => ({
  type: avro.Type.forSchema(schema as avro.Schema),
  schemas: registryOf(['AVRO', JSON.stringify(schema)]),
})

describe('masking Avro', () => {
  const { type, schemas } = avroOf(
    recordType('Order', {
      id: ['null', 'string'],
      total: 'long',
      buyer: ['null', recordType('Person', { name: 'string', age: 'int', score: 'double' })],
      friends: { type: 'array', items: 'Person' },
      codes: { type: 'array', items: 'int' },
      notes: { type: 'map', values: 'string' },
    }),
  )
  const empty = type.toBuffer({ id: 'Ada', total: 0, buyer: null, friends: [], codes: [], notes: {} })

  it('gives what masking JSON gives, and avsc reads it under the same id', () => {
    fc.assert(
      fc.property(order, someRules, (value, rules) => {
        const bytes = maskedValue(rules, framed(1, type.toBuffer(value)), schemas)
        expect(bytes.subarray(0, 5)).toEqual(framed(1))
        expect(plain(type.fromBuffer(bytes.subarray(5)))).toEqual(asJson(rules, value))
      }),
      runs,
    )
  })

  it('keeps logical types valid, and hides symbols, bytes and the keys of maps', () => {
    const rich = avroOf(
      recordType('Rich', {
        born: { type: 'int', logicalType: 'date' },
        wakes: { type: 'int', logicalType: 'time-millis' },
        pay: { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 },
        tag: { type: 'fixed', name: 'Tag', size: 3 },
        photo: 'bytes',
        faith: { type: 'enum', name: 'Faith', symbols: ['NONE', 'SOME'] },
        isIll: 'boolean',
        visits: { type: 'map', values: 'null' },
      }),
    )
    const [pay, tag, photo] = [Buffer.of(0, 0xae, 0xf6), Buffer.of(1, 2, 3), Buffer.of(0xff, 0xd8, 0xff, 0)]
    const value = { born: 5_181, wakes: 86_399_999, pay, tag, photo, faith: 'SOME', isIll: true, visits: { 'a@b.c': null } }
    const read = rich.type.fromBuffer(maskedValue(['value'], framed(1, rich.type.toBuffer(value)), rich.schemas).subarray(5))
    expect(new Date(read.born * 86_400_000).toISOString().slice(0, 10)).toBe(asJson(['value=date'], '1984-03-09'))
    expect(read.pay.readIntBE(0, read.pay.length) / 100).toBe(Number(String(maskedValue(['value'], '447.90'))))
    expect(read.wakes).toBeLessThan(86_399_999)
    expect([read.tag.equals(tag), read.photo.equals(photo), read.photo.length]).toEqual([false, false, 4])
    expect(read).toMatchObject({ faith: 'NONE', isIll: false, visits: { [asJson(['value'], 'a@b.c') as string]: null } })
  })

  it('masks a big decimal as a number, and keeps its scale', () => {
    const big = avroOf(recordType('Big', { pay: { type: 'bytes', logicalType: 'big-decimal' } }))
    // 447.90: three bytes of the unscaled number, and the scale 2.
    const value = framed(1, big.type.toBuffer({ pay: Buffer.of(6, 0, 0xae, 0xf6, 4) }))
    const { pay } = big.type.fromBuffer(maskedValue(['value'], value, big.schemas).subarray(5))
    expect([pay[0] / 2, pay.at(-1)]).toEqual([pay.length - 2, 4])
    expect(pay.readIntBE(1, pay.length - 2) / 100).toBe(Number(String(maskedValue(['value'], '447.90'))))
  })

  it('drops the size of a block, which would be wrong', () => {
    const list = avroOf({ type: 'array', items: 'string' })
    const bytes = maskedValue(['value'], framed(1, Buffer.of(1, 12, 10), 'a@b.c', Buffer.of(0)), list.schemas)
    expect(bytes).toEqual(framed(1, list.type.toBuffer(asJson(['value'], ['a@b.c']))))
  })

  it('finds the schema in a header and in the schema folder', () => {
    const expected = maskedValue(['value.id'], framed(1, empty), schemas).subarray(5)
    const named = recordOf(empty, null, { __value_schema_id: framed(1) })
    expect(masked(['value.id', 'header.*'], named, schemas) as RecordParts).toEqual({ ...named, value: expected })
    const local = readSchemas([{ path: 't.avsc', text: JSON.stringify(type.schema()) }])
    const masking = rulesOf(['value.id'], 'all')
    const masker = new Masker({ masking, secret, surveys: [surveyOf(topicOf('t', 1, []), masking, { local })] })
    expect(masker.topics.get('t')?.mask(recordOf(empty), 0)).toEqual(recordOf(expected))
  })

  it('replaces what has too many or too few bytes', () => {
    const reason = (bytes: Buffer) => masked(['value.id'], recordOf(bytes), schemas)
    expect(reason(framed(1, empty, 'Ada'))).toBe('the value has more bytes than its Avro schema describes')
    expect(reason(framed(1, empty.subarray(0, -1)))).toBe('the value does not match its schema')
  })

  it('masks the fields that a later version of the schema adds, and keeps each id', () => {
    const versions = [recordType('V', { a: 'string' }), recordType('V', { added: 'string', a: 'string' })]
    const types = versions.map(it => avro.Type.forSchema(it as avro.Schema))
    const records = types.map((it, at) => recordOf(framed(at + 1, it.toBuffer({ a: 'Lovelace', added: 'Babbage' }))))
    const topic = topicOf('t', 1, records)
    const registry = registryOf(...versions.map(it => ['AVRO', JSON.stringify(it)] as const))
    const values = maskAll(maskerOf(['anonymize'], [topic], registry), topic).map(it => Buffer.from(it.value ?? []))
    const [first, second] = values.map(it => types[(it[4] ?? 0) - 1]?.fromBuffer(it.subarray(5)))
    expect(plain(second)).toEqual({ a: first.a, added: expect.any(String) })
    expect(values.join()).not.toMatch(/Lovelace|Babbage/)
  })

  it('knows the fields of the schema that no record has', () => {
    const rules = ['value.buyer.name', 'value.friends[].age', 'value.buyer.nmae']
    const unmatched = maskerOf(rules, [topicOf('t', 1, [recordOf(framed(1, empty))])], schemas).findUnmatched()
    expect(unmatched.map(it => it.field)).toEqual(['value.buyer.nmae'])
  })
})

describe('masking Protobuf', () => {
  const source = `syntax = "proto3";
    message Person { optional string name = 1; optional sfixed32 age = 2; optional double score = 3; }
    message Order {
      optional string id = 1; optional sint64 total = 2; Person buyer = 3; repeated Person friends = 4;
      repeated int32 codes = 5; map<string, string> notes = 6;
    }`
  const type = protobuf.parse(source).root.lookupType('Order')
  const schemas = registryOf(['PROTOBUF', source])
  const front = framed(1, Buffer.of(2, 2))
  const encoded = (value: object, ...more: number[]) =>
    Buffer.concat([front, type.encode(type.fromObject(value)).finish(), Buffer.from(more)])
  const decoded = (bytes: Buffer) =>
    plain(type.toObject(type.decode(bytes.subarray(7)), { longs: Number, arrays: true, objects: true }))

  it('gives what masking JSON gives, and protobufjs reads it under the same id', () => {
    fc.assert(
      fc.property(order, someRules, (value, rules) => {
        const bytes = maskedValue(rules, encoded(value), schemas)
        expect(bytes.subarray(0, 7)).toEqual(front)
        expect(decoded(bytes)).toEqual(asJson(rules, value))
      }),
      runs,
    )
  })

  it('masks every occurrence of a field, though only the last one counts', () => {
    expect(String(maskedValue(['value.id'], encoded({ id: 'Ada' }, 0x0a, 3, ...Buffer.from('Bob')), schemas))).not.toMatch(
      /Ada|Bob/,
    )
  })

  it('removes unknown fields where a rule looks, and keeps them elsewhere', () => {
    const inBuyer = encoded({}, 0x1a, 3, 0x4a, 1, 0x41)
    expect(maskedValue(['value.id'], encoded({}, 0x4a, 1, 0x41), schemas)).toEqual(encoded({}))
    expect(maskedValue(['value.id'], encoded({}, 0x08, 7), schemas)).toEqual(encoded({}))
    expect(maskedValue(['value.buyer'], inBuyer, schemas)).toEqual(encoded({ buyer: {} }))
    expect(maskedValue(['value.id'], inBuyer, schemas)).toEqual(inBuyer)
    expect(masked(['value.id'], recordOf(encoded({}, 0x0a, 9, 0x41)), schemas)).toBe('the value does not match its schema')
  })

  it('reaches into the standard types and into groups', () => {
    const names = ['any', 'struct', 'timestamp', 'wrappers'].map(name => `google/protobuf/${name}.proto`)
    const rich = `syntax = "proto2"; ${names.map(name => `import "${name}";`).join(' ')}
      message Rich {
        optional google.protobuf.Any any = 1; optional google.protobuf.Struct meta = 2; optional google.protobuf.Timestamp born = 3;
        optional google.protobuf.StringValue nick = 4; optional group Old = 5 { optional string who = 1; }
      }
      message Inner { optional string who = 1; }`
    const { root } = protobuf.parse(rich, { keepCase: true })
    for (const name of names) root.addJSON(protobuf.common.get(name)?.nested ?? {})
    const [outer, inner] = [root.lookupType('Rich'), root.lookupType('Inner')]
    const value = (who: string, seconds: unknown, url = 'x/Inner') => ({
      any: { type_url: url, value: inner.encode({ who }).finish() },
      meta: { fields: { who: { stringValue: who }, other: { stringValue: 'Bob' } } },
      born: { seconds },
      nick: { value: who },
      old: { who },
    })
    const bytes = (...given: Parameters<typeof value>) => framed(1, Buffer.of(0), outer.encode(value(...given)).finish())
    const rules = ['value.any.who', 'value.meta.who', 'value.born', 'value.nick', 'value.old.who']
    const registry = registryOf(['PROTOBUF', rich])
    expect(maskedValue(rules, bytes('a@b.c', 447_638_401), registry)).toEqual(
      bytes(asJson(['value'], 'a@b.c') as string, (asJson(['value=date'], [447_638_401]) as number[])[0]),
    )
    expect(String(maskedValue(rules, bytes('a@b.c', 1, 'x/Unknown'), registry))).not.toMatch(/a@b.c|Unknown/)
  })

  it('survives damaged bytes of both formats: each is masked or replaced', () => {
    const bytes = encoded({ id: 'Ada', total: 5, buyer: { name: 'Ada', age: 3 }, codes: [1, 2], notes: { a: 'Ada' } })
    const nested = avroOf(recordType('R', { a: { type: 'map', values: ['null', 'R', 'long', 'string', 'double'] } }))
    const maskers = [schemas, nested.schemas].map(it => maskerOf(['value'], [topicOf('t', 1, [])], it).topics.get('t'))
    fc.assert(
      fc.property(fc.array(fc.tuple(fc.integer({ min: 5, max: bytes.length - 1 }), fc.nat(255))), changes => {
        const damaged = Buffer.from(bytes)
        for (const [at, byte] of changes) damaged[at] = byte
        for (const masker of maskers) expect(textOfValue(masker?.mask(recordOf(damaged), 0) as RecordParts)).not.toContain('Ada')
      }),
      runs,
    )
  })
})

const textOfValue = (record: RecordParts | undefined): string => Buffer.from(record?.value ?? []).toString()
