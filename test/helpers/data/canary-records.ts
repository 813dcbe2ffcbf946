// Records in the shapes that Debezium, Kafka Connect, CloudEvents, Spring and Kafka Streams write, with a unique canary in every leaf
// and map key.
import { gzipSync } from 'node:zlib'
import { encode as encodeMessagePack } from '@msgpack/msgpack'
import avro from 'avsc'
import { encode as encodeCbor } from 'cborg'
import protobuf from 'protobufjs'

export interface CanaryRecord {
  readonly key: Buffer | null
  readonly value: Buffer | null
  readonly headers: Readonly<Record<string, Buffer | string>>
}

const consonants = 'bcdfghjklmnprstv'
/** Text canaries look like words, so that no pattern for ids or addresses finds them. Numbers have 15 digits, and start with 7. */
const canaryPattern = /zq[b-v]{12}|7\d{14}/g
const hexCanaryPattern = /7a71(?:[67][\da-f]){12}/g

/** Hands out canaries, and finds them again. The same seed gives the same ones. */
export class Canaries {
  readonly #issued = new Set<string>()
  #state: number

  constructor(seed: number) {
    this.#state = seed
  }

  get count(): number {
    return this.#issued.size
  }

  below(limit: number): number {
    this.#state = (this.#state * 48_271) % 2_147_483_647
    return this.#state % limit
  }

  text(): string {
    return this.#issue(`zq${Array.from({ length: 12 }, () => consonants[this.below(65_521) % 16]).join('')}`)
  }

  number(): number {
    return Number(this.#issue(`7${String(this.below(1e7)).padStart(7, '0')}${String(this.below(1e7)).padStart(7, '0')}`))
  }

  /** Returns the canaries in these bytes: as text, as varints or 64-bit integers, in hex, and in Base64 at any depth. */
  findIn(bytes: Buffer | string, depth = 0): string[] {
    const text = typeof bytes === 'string' ? bytes : bytes.toString('latin1')
    const unhexed = (text.toLowerCase().match(hexCanaryPattern) ?? []).map(it => Buffer.from(it, 'hex').toString())
    const candidates = [...(text.toLowerCase().match(canaryPattern) ?? []), ...unhexed, ...binaryNumbers(text)]
    const encoded = depth === 2 ? [] : (text.match(/[A-Za-z\d+/]{11,}/g) ?? [])
    const decoded = encoded.flatMap(run => [0, 1, 2, 3].map(skip => Buffer.from(run.slice(skip), 'base64').toString('latin1')))
    return [
      ...candidates.filter(it => this.#issued.has(it)),
      ...(decoded.length === 0 ? [] : this.findIn(decoded.join('\n'), depth + 1)),
    ]
  }

  #issue(canary: string): string {
    this.#issued.add(canary)
    return canary
  }
}

function binaryNumbers(text: string): string[] {
  const found: number[] = []
  // oxlint-disable-next-line no-control-regex -- the patterns match binary integers
  for (const [, varint, long] of text.matchAll(/(?=([\x80-\xff]{7}[\x01\x02])|(\0\x02[^]{6}))/g)) {
    if (long !== undefined) found.push(Number(Buffer.from(long, 'latin1').readBigInt64BE()))
    const value = Array.from(varint ?? '').reduceRight((sum, it) => sum * 128 + (it.charCodeAt(0) & 0x7f), 0)
    if (value > 0) found.push(value, value / 2)
  }
  return found.map(String)
}

const json = (value: unknown) => Buffer.from(JSON.stringify(value))
const base64 = (bytes: Buffer | string) => Buffer.from(bytes).toString('base64')
const framed = (id: number, ...parts: Uint8Array[]) => Buffer.concat([Uint8Array.of(0, 0, 0, 0, id), ...parts])
const many = <T>(c: Canaries, create: () => T): T[] => Array.from({ length: 1 + c.below(3) }, create)
const keyed = <T>(c: Canaries, create: () => T) => Object.fromEntries(many(c, () => [c.text(), create()] as const))

const oneOf = (index: number, variants: readonly (() => object | null)[]) => variants[index % variants.length]?.()

function int64(value: number): Buffer {
  const bytes = Buffer.alloc(8)
  bytes.writeBigInt64BE(BigInt(value))
  return bytes
}

const person = (c: Canaries) => ({
  id: c.number(),
  email: `${c.text()}@${c.text()}.example`,
  name: { first: c.text(), last: c.text() },
  Straße: `${c.text()} 12`,
  氏名: c.text(),
  note: `Call ${c.text()} before noon, please`,
  site: `https://${c.text()}.example/?user=${c.text()}`,
  tags: many(c, () => c.text()),
  nickname: c.below(2) === 0 ? null : c.text(),
})

const avroRecord = (name: string, types: Readonly<Record<string, unknown>>) => ({
  type: 'record',
  name,
  fields: Object.entries(types).map(([field, type]) => ({ name: field, type })),
})
const avroSchema = avroRecord('Visit', {
  who: ['null', 'string', 'long', { type: 'array', items: 'string' }, avroRecord('Guest', { name: 'string' })],
  scores: { type: 'map', values: ['null', 'long', 'string'] },
  photo: 'bytes',
  tag: { type: 'fixed', name: 'Tag', size: 14 },
  day: { type: 'int', logicalType: 'date' },
  wakes: { type: 'int', logicalType: 'time-millis' },
  price: { type: 'bytes', logicalType: 'decimal', precision: 6, scale: 2 },
  level: { type: 'enum', name: 'Level', symbols: ['LOW', 'HIGH'] },
})
export const avroType = avro.Type.forSchema(avroSchema as avro.Schema, { wrapUnions: true })

const protoWith = (more: string) => `syntax = "proto3";
  message Account { string owner = 1; int64 number = 2; map<string, Part> parts = 3; map<int64, string> notes = 4; bytes blob = 5; ${more} }
  message Part { repeated string names = 1; ${more} }`
export const protoType = protobuf.parse(protoWith('')).root.lookupType('Account')
/** A producer that is ahead of the registered schema. */
const newerProtoType = protobuf.parse(protoWith('string added = 9;')).root.lookupType('Account')

const jsonSchema = {
  type: 'object',
  required: ['customer', 'plan', 'age', 'code'],
  properties: {
    customer: { type: 'string', minLength: 5 },
    plan: { enum: ['free', 'gold'] },
    age: { type: 'integer', minimum: 18, maximum: 65 },
    code: { type: 'string', pattern: String.raw`^CUS-\d{4}$` },
    since: { type: 'string', format: 'date-time' },
    labels: { type: 'object', additionalProperties: { type: 'string' } },
  },
}

/** In the order of their ids, from 1. Each is named after its topic. */
export const canarySchemas = [
  { topic: 'avro-unions', type: 'AVRO', schema: JSON.stringify(avroSchema) },
  { topic: 'protobuf', type: 'PROTOBUF', schema: protoWith('') },
  { topic: 'json-schema', type: 'JSON', schema: JSON.stringify(jsonSchema) },
] as const

const column = (field: string, type: string, more = {}) => ({ type, optional: true, field, ...more })
const rowSchema = {
  type: 'struct',
  fields: [
    column('name', 'string'),
    column('age', 'int8'),
    column('branch', 'int16'),
    column('photo', 'bytes'),
    column('pay', 'bytes', { name: 'org.apache.kafka.connect.data.Decimal', version: 1, parameters: { scale: '2' } }),
    column('born', 'int32', { name: 'org.apache.kafka.connect.data.Date', version: 1 }),
    column('wakes', 'int32', { name: 'org.apache.kafka.connect.data.Time', version: 1 }),
    column('seen', 'int64', { name: 'org.apache.kafka.connect.data.Timestamp', version: 1 }),
    column('labels', 'map', { keys: { type: 'string' }, values: { type: 'string' } }),
    column('byNumber', 'map', { keys: { type: 'int64' }, values: { type: 'string' } }),
  ],
}

type Shape = (c: Canaries, index: number, isLast: boolean) => Partial<CanaryRecord>

/** By topic. */
export const canaryShapes: Readonly<Record<string, Shape>> = {
  'debezium-sql'(c, index) {
    const after = person(c)
    const source = { db: c.text(), lsn: c.number() }
    return {
      key: json({ id: after.id }),
      value: json({ before: index % 17 === 16 ? person(c) : null, after, source, op: c.text() }),
    }
  },
  'debezium-mongodb'(c) {
    const document = { _id: { $oid: c.text() }, phone: { $numberLong: String(c.number()) }, visits: keyed(c, () => c.number()) }
    const updateDescription = { updatedFields: JSON.stringify({ email: c.text() }), removedFields: [c.text()] }
    return {
      key: json({ id: JSON.stringify(document._id) }),
      value: json({ after: JSON.stringify(document), updateDescription }),
    }
  },
  'connect-envelope'(c, index) {
    const times = { born: 5_000 + index, wakes: 86_399_000 - index, seen: 1_700_000_000_000 + index }
    const maps = { labels: keyed(c, () => c.text()), byNumber: many(c, () => [c.number(), c.text()]) }
    const pay = base64(int64(c.number()))
    const payload = { name: c.text(), age: 100 + (index % 28), branch: 30_000 + (index % 2_768), photo: base64(c.text()), pay }
    return { value: json({ schema: rowSchema, payload: { ...payload, ...times, ...maps } }) }
  },
  'cloudevents-structured'(c, index) {
    const data = oneOf(index, [
      () => ({ data: person(c) }),
      () => ({ data_base64: base64(json(person(c))) }),
      () => ({ data_base64: base64(`Dear ${c.text()}`) }),
    ])
    return { value: json({ id: c.text(), source: `/users/${c.text()}`, subject: c.text(), ...data }) }
  },
  'cloudevents-binary': c => ({
    value: json(person(c)),
    headers: { ce_id: c.text(), ce_source: `urn:${c.text()}`, ce_subject: c.text() },
  }),
  'spring-dead-letters'(c) {
    const value = person(c)
    const headers = {
      'kafka_dlt-original-offset': int64(c.number()),
      'kafka_dlt-exception-message': `Listener failed; no account for ${value.email}`,
      'kafka_dlt-exception-stacktrace': `java.lang.IllegalStateException: ${c.text()}\n\tat shop.Billing.pay(Billing.java:17)`,
      springDeserializerExceptionValue: Buffer.concat([Buffer.of(0xac, 0xed, 0, 5), Buffer.from(c.text())]),
    }
    return { key: Buffer.from(c.text()), value: json(value), headers }
  },
  'nested-text'(c, _, isLast) {
    const late = isLast ? { late: c.text(), lateMap: { [`${c.text()}@shop.example`]: 1 } } : {}
    const hex = Buffer.from(c.text()).toString('hex')
    return { value: json({ body: JSON.stringify({ inner: JSON.stringify(person(c)) }), token: base64(c.text()), hex, ...late }) }
  },
  'user-maps': c => ({
    key: int64(c.number()),
    value: json({
      total: c.number(),
      visits: keyed(c, () => c.number()),
      carts: keyed(c, () => ({ items: keyed(c, () => c.text()) })),
      mixed: keyed(c, () => (c.below(2) === 0 ? c.text() : [c.number()])),
    }),
  }),
  'root-map': c => ({ value: json(keyed(c, () => c.text())) }),
  windowed: (c, index) => ({
    key: Buffer.concat([index % 2 === 0 ? Buffer.from(c.text()) : json({ user: c.text() }), int64(1_700_000_000_000)]),
    value: int64(c.number()),
  }),
  xml: c => ({
    value: Buffer.from(
      `<?xml version="1.0"?><s:order xmlns:s="urn:${c.text()}" id='${c.number()}'><!-- by ${c.text()} -->${c.text()}` +
        `<status>${c.text()}</status><note><![CDATA[<${c.text()}>]]></note><by>${many(c, () => `<${c.text()} n="1"/>`).join('')}</by></s:order>`,
    ),
  }),
  delimited: (c, index) => ({
    value: Buffer.from([c.number(), `"${c.text()}, ""${c.text()}"""`, '', c.text()].join(',;\t|'[index % 4])),
  }),
  encoded: (c, index) => ({
    value: oneOf(index, [
      () => Buffer.from(encodeMessagePack({ name: c.text(), note: c.text() })),
      () => Buffer.from(encodeCbor({ name: c.text(), note: c.text() })),
      () => Buffer.from(JSON.stringify({ name: `${c.text()} Köln` }), 'latin1'),
      () => gzipSync(json({ name: c.text() }), { level: 0 }),
    ]) as Buffer,
  }),
  undecodable: (c, index) => ({
    key: Buffer.concat([Buffer.of(0xff), Buffer.from(c.text())]),
    value: oneOf(index, [
      () => json({ [c.text()]: c.number(), note: c.text() }).subarray(0, -2),
      () => Buffer.from(`<${c.text()}>${c.text()}`),
      () => Buffer.from(`<!DOCTYPE ${c.text()}><a/>`),
      () => framed(1, Buffer.of(2, 60), Buffer.from(c.text())),
      () => framed(2, Buffer.of(0, 0x0a, 60), Buffer.from(c.text())),
      () => framed(3, Buffer.from(`{"customer":"${c.text()}`)),
      () => Buffer.from(encodeMessagePack({ photo: Buffer.from(c.text()) })),
      () => gzipSync(c.text(), { level: 0 }).subarray(0, -4),
    ]) as Buffer,
  }),
  'app-KSTREAM-OUTERSHARED-0000000004-store-changelog': c => ({
    key: Buffer.concat([int64(1_700_000_000_000), Buffer.of(1), Buffer.from(c.text())]),
    value: Buffer.concat([Buffer.of(1, 0, 0, 0, 1, 0, 0, 0, 15, 1), Buffer.from(c.text())]),
  }),
  'avro-unions'(c, index) {
    const who = oneOf(index, [
      () => ({ string: c.text() }),
      () => ({ long: c.number() }),
      () => ({ array: [c.text()] }),
      () => ({ Guest: { name: c.text() } }),
      () => null,
    ])
    const scores = keyed(c, () => (c.below(2) === 0 ? { long: c.number() } : { string: c.text() }))
    const bytes = { photo: Buffer.from(`\0${c.text()}`), tag: Buffer.from(c.text()), price: Buffer.of(1, 2, 3) }
    return { value: framed(1, avroType.toBuffer({ who, scores, ...bytes, day: 5_000, wakes: 86_399_999, level: 'HIGH' })) }
  },
  protobuf(c) {
    const parts = keyed(c, () => ({ names: many(c, () => c.text()), added: c.text() }))
    const notes = { [c.number()]: c.text() }
    const account = { owner: c.text(), number: c.number(), parts, notes, blob: Buffer.from(c.text()), added: c.text() }
    return { value: framed(2, Uint8Array.of(0), newerProtoType.encode(newerProtoType.fromObject(account)).finish()) }
  },
  'json-schema'(c, index) {
    const limited = {
      plan: 'gold',
      age: 18 + (index % 48),
      code: `CUS-${1_000 + (index % 9_000)}`,
      since: '2026-03-10T12:00:00Z',
    }
    return { value: framed(3, json({ customer: c.text(), ...limited, labels: keyed(c, () => c.text()) })) }
  },
}

export const createCanaryRecords = (canaries: Canaries, shape: Shape, count: number): CanaryRecord[] =>
  Array.from({ length: count }, (_, index) => ({
    key: null,
    value: null,
    headers: {},
    ...shape(canaries, index, index === count - 1),
  }))
