import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { type PartitionerName, partitionKey } from '../../../../broker-core/kafka/records/key-partitioners.ts'
import { registrySchemas } from '../../../../src-main/connections/registry/registry-schemas.ts'
import { placement } from '../../../../src-main/contract/partitioners.ts'
import type { PartEncoder } from '../../../../src-main/formats/decoders/schemas/schema-encoders.ts'
import { JsonIndex } from '../../../../src-main/formats/json/json-index.ts'
import { Rejection } from '../../../../src-main/records/produce/write-check/rejection.ts'
import type { TopicConfigs } from '../../../../src-main/records/produce/write-check/target-limits.ts'
import { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'
import { type CandidateRecord, type GateOptions, WriteGate } from '../../../../src-main/records/produce/write-check/write-gate.ts'
import { createMetadataClient } from '../../../helpers/app/write-check.ts'
import { mockRegistry, type MockSchema } from '../../../helpers/fakes/mock-registry.ts'

const nowMs = 1_800_000_000_000
const dayMs = 86_400_000
const toAddress = (url: string) => ({ url, username: null, password: null })

interface Target {
  readonly records?: readonly ReturnType<typeof toRecord>[] | 'unreadable'
  readonly url?: string
  readonly partitionCount?: number
}

async function openGate({ records = [], url, partitionCount = 1 }: Target, options: Partial<GateOptions> = {}) {
  const client = createMetadataClient(partitionCount, nowMs)
  const readSample = () => (records === 'unreadable' ? Promise.reject(new Error('denied')) : Promise.resolve([records]))
  const check = await WriteCheck.open({ client, topic: 't', registry: url === undefined ? null : toAddress(url), readSample })
  return await WriteGate.open(check, { audience: 'script', ...options })
}

const toRecord = (value: string | Uint8Array | null, key: string | Uint8Array | null = null, partition = 0) => ({
  key: key === null ? null : Buffer.from(key),
  value: value === null ? null : Buffer.from(value),
  headers: [],
  partition,
})
const withValue = (value: string | Uint8Array | null): CandidateRecord => ({ ...toRecord(value), partition: undefined })
const framed = (id: number, ...payload: number[]) => Uint8Array.of(0, 0, 0, 0, id, ...payload)
const toSchema = (name: string, field: string) => JSON.stringify({ type: 'record', name, fields: [{ name: field, type: 'int' }] })
const ownSubject = { id: 1, subject: 't-value', version: 1, schema: toSchema('A', 'n') }
const avroRecords = [toRecord(framed(1, 2))]
const jsonRecords = ['{"n":1}', '{"n":2}', '{"n":3}'].map(it => toRecord(it))
const failingRegistry = (status: number) =>
  mockRegistry([], (_request, response) => response.writeHead(status).end() !== undefined)

/** Returns the rejection's code, or the admitted value in hex. */
async function admitValue(gate: WriteGate, value: string | Uint8Array | null, fields: Partial<CandidateRecord> = {}) {
  const verdict = await gate.admit({ ...withValue(value), ...fields })
  return verdict instanceof Rejection ? verdict.code : verdict.value && Buffer.from(verdict.value).toString('hex')
}
const toHex = (text: string) => Buffer.from(text).toString('hex')

describe('after the first record of a schema', () => {
  async function openWarmGate(schema: Partial<MockSchema>, text: string, referenced: readonly MockSchema[] = []) {
    const { url } = await mockRegistry([{ ...ownSubject, ...schema }, ...referenced])
    const client = createMetadataClient(1, nowMs)
    const check = await WriteCheck.open({ client, topic: 't', registry: toAddress(url), readSample: () => Promise.resolve([]) })
    const gate = await WriteGate.open(check, { audience: 'script' })
    const { value } = await gate.admitOrThrow(withValue(text))
    return { gate, check, value, checkFormat: vi.spyOn(await check.usage.openDecoding(), 'checkFormat') }
  }
  const toAvro = (...types: unknown[]) => ({
    schema: JSON.stringify({ type: 'record', name: 'A', fields: types.map((type, index) => ({ name: 'ab'[index], type })) }),
  })
  const uuidSchema = toAvro({ type: 'string', logicalType: 'uuid' })
  const withUuid = '{"a":"3f2504e0-4f89-41d3-9a0c-0305e82c3301"}'
  const protobuf = { schemaType: 'PROTOBUF', schema: 'syntax = "proto3"; message A { string a = 1; }' } as const
  const json = { schemaType: 'JSON', schema: '{"required":["a"]}' } as const

  it.each([
    ['Avro', uuidSchema],
    ['Protobuf', protobuf],
    ['JSON', json],
  ])('does not decode the %s that it has just encoded', async (_format, schema) => {
    const { gate, value, checkFormat } = await openWarmGate(schema, withUuid)
    expect(gate.admit(withValue(withUuid))).toMatchObject({ value })
    expect(checkFormat).not.toHaveBeenCalled()
  })

  it.each([
    ['an invalid UUID', uuidSchema, withUuid, '{"a":"x"}'],
    ['binary Avro that reads as JSON', toAvro('int', 'string'), '{"a":1,"b":""}', '{"a":-62,"b":"a\\":34567890123456"}'],
    ['too many empty items', toAvro({ type: 'array', items: 'null' }), '{"a":[]}', `{"a":[${'null,'.repeat(200_000)}null]}`],
    ['a Protobuf string that is not UTF-8', protobuf, withUuid, '{"1":"0xff"}'],
    ['JSON that violates its schema', json, withUuid, '{}'],
  ])('still rejects %s', async (_name, schema, validText, text) => {
    const { gate } = await openWarmGate(schema, validText)
    expect(await admitValue(gate, text)).toBe('poison')
  })

  it('searches for a schema only while texts do not fit the latest one', async () => {
    const latest = { ...ownSubject, ...toAvro('int'), id: 2, version: 2 }
    const { url } = await mockRegistry([{ ...ownSubject, ...toAvro(['int', 'string']) }, latest])
    const client = createMetadataClient(1, nowMs)
    const check = await WriteCheck.open({ client, topic: 't', registry: toAddress(url), readSample: () => Promise.resolve([]) })
    const gate = await WriteGate.open(check, { audience: 'script' })
    const search = vi.spyOn(check.encoders.value, 'tryEncodings')
    const outcomes = []
    for (const text of ['{"a":1}', '{"a":2}', '{"a":""}', '{"a":3}', '{"a":4}']) {
      search.mockClear()
      outcomes.push([await admitValue(gate, text), search.mock.calls.length])
    }
    expect(outcomes).toEqual([
      ['000000000202', 1],
      ['000000000204', 0],
      ['00000000010200', 2],
      ['000000000206', 1],
      ['000000000208', 0],
    ])
  })

  it('builds no tree of a Protobuf message, and writes only the last member with a name', async () => {
    const schema = 'syntax = "proto3"; message A { repeated A a = 1; int32 b = 2; }'
    const { gate } = await openWarmGate({ ...protobuf, schema }, '{"b":1}')
    const toValue = vi.spyOn(JsonIndex.prototype, 'toValue')
    onTestFinished(() => toValue.mockRestore())
    expect(await admitValue(gate, '{"a":[{"b":1}],"b":"x","b":3}')).toBe('0000000001000a0210011003')
    expect(toValue).not.toHaveBeenCalled()
  })

  it('tries only the messages that have the fields of a text', async () => {
    const schema = `${protobuf.schema} message B { string a = 1; int32 b = 2; } message C { string c = 1; }`
    const { gate, check } = await openWarmGate({ ...protobuf, schema }, '{"b":1}')
    const candidates = await check.encoders.value.loadCurrent(undefined)
    const encoders = candidates.map(it => vi.spyOn(it.encoders.get('value') as PartEncoder, 'encode'))
    expect(await admitValue(gate, '{"a":"","b":2}')).toBe('000000000102021002')
    expect(encoders.map(it => it.mock.calls.length)).toEqual([0, 1, 0])
    expect(await gate.admit(withValue('{"a":"x"}'))).toMatchObject({ problem: 'the value fits several types: A, B' })
    expect(await gate.admit(withValue('{"d":1}'))).toMatchObject({ problem: expect.stringContaining('A has no such field') })
  })

  it('checks the UUIDs of given bytes without a promise', async () => {
    const { gate, value } = await openWarmGate(uuidSchema, withUuid)
    expect(gate.admit(withValue(value))).not.toBeInstanceOf(Promise)
    expect(await admitValue(gate, framed(1, 2, 0x78))).toBe('poison')
  })

  it('rejects an invalid UUID of a referenced schema, in text and in bytes', async () => {
    const referenced = { id: 2, subject: 'id', version: 1, schema: uuidSchema.schema.replace('"A"', '"Id"') }
    const schema = { ...toAvro('Id'), references: [{ name: 'Id', subject: 'id', version: 1 }] }
    const { gate, value } = await openWarmGate(schema, `{"a":${withUuid}}`, [referenced])
    await gate.admitOrThrow(withValue(value))
    for (const invalid of ['{"a":{"a":"x"}}', framed(1, 2, 0x78)])
      expect(await gate.admit(withValue(invalid))).toMatchObject({ problem: expect.stringContaining('"x" is not a UUID') })
  })

  it('rejects an unknown key although the schema repeats a field name', async () => {
    const field = { name: 'a', type: 'int' }
    const { gate, value } = await openWarmGate(toAvro({ type: 'record', name: 'B', fields: [field, field] }), '{"a":{"a":1}}')
    expect(value).toEqual(framed(1, 2, 2))
    expect(await gate.admit(withValue('{"a":{"a":1,"b":2}}'))).toMatchObject({
      problem: expect.stringContaining('there is no field "b"'),
    })
  })
})

describe('formats', () => {
  it('returns no promise for a record whose schema is loaded, or that needs none', async () => {
    const gate = await openGate({ records: avroRecords, url: (await mockRegistry([ownSubject])).url })
    await gate.admit(withValue('{"n":1}'))
    await gate.admit(withValue(framed(1, 2)))
    expect(gate.admit(withValue('{"n":2}'))).toMatchObject({ value: framed(1, 4) })
    expect(gate.admit(withValue(framed(1, 6)))).toMatchObject({ value: Buffer.from(framed(1, 6)) })
    expect((await openGate({ records: jsonRecords })).admit(withValue('{}'))).toMatchObject({ value: Buffer.from('{}') })
  })

  it.each([
    ['has Avro records', avroRecords],
    ['is empty', []],
    ['cannot be read', 'unreadable'],
  ] as const)('encodes matching JSON and rejects other text if a topic with a subject %s', async (_name, records) => {
    const gate = await openGate({ records, url: (await mockRegistry([ownSubject])).url })
    expect(await gate.admit(withValue('{"n":1}'))).toMatchObject({ value: framed(1, 2), encodedAs: 'Avro' })
    expect(await admitValue(gate, framed(1, 4))).toBe('000000000104')
    expect(await admitValue(gate, null)).toBeNull()
    for (const poison of ['{"m":1}', 'text', '', Uint8Array.of(1, 2, 255), framed(1)])
      expect(await admitValue(gate, poison)).toBe('poison')
  })

  it('checks every record, also after many that have passed', async () => {
    const gate = await openGate({ records: avroRecords, url: (await mockRegistry([ownSubject])).url })
    for (let index = 0; index < 300; index += 1) await gate.admitOrThrow(withValue(framed(1, 2)))
    for (const poison of [framed(1, 0x80), framed(9, 2), '']) expect(await admitValue(gate, poison)).toBe('poison')
    expect(((await gate.admit(withValue('{}'))) as Rejection).toError('in line 7').message).toMatch(
      'the record in line 7 cannot be written: the value',
    )
  })

  it('writes poison on purpose, and still encodes matching JSON after a confirmation', async () => {
    const target = { records: avroRecords, url: (await mockRegistry([ownSubject])).url }
    expect(await admitValue(await openGate(target, { format: 'as-is' }), '{"n":1}')).toBe(toHex('{"n":1}'))
    expect(await admitValue(await openGate(target), '{"n":1}', { formats: { value: 'as-is' } })).toBe(toHex('{"n":1}'))
    expect(await admitValue(await openGate(target, { format: 'check' }), '{"n":1}')).toBe('poison')
    const confirmed = await openGate(target, { audience: 'user', isConfirmed: true })
    expect(await admitValue(confirmed, '{"m":1}')).toBe(toHex('{"m":1}'))
    expect(await admitValue(confirmed, '{"n":1}')).toBe('000000000102')
  })

  it.each([
    ['user', 'format-guess'],
    ['agent', 'format-guess'],
    ['script', toHex('{"n":')],
  ] as const)('treats broken JSON among JSON records as a guess for a %s', async (audience, expected) => {
    const gate = await openGate({ records: jsonRecords }, { audience })
    expect(await admitValue(gate, '{"n":')).toBe(expected)
    expect(await admitValue(gate, '{"m":1}')).toBe(toHex('{"m":1}'))
  })

  it('encodes text as an integer, unless it is raw bytes that only look like text', async () => {
    const records = Array.from({ length: 20 }, (_, index) => toRecord(Uint8Array.of(0, 0, 1, index)))
    expect(await admitValue(await openGate({ records }), '1234')).toBe('000004d2')
    expect(await admitValue(await openGate({ records }, { format: 'encode-with-schema' }), '1234')).toBe(toHex('1234'))
  })

  it('never mixes numbers and text', async () => {
    const toDouble = (number: number) => Buffer.from(Float64Array.of(number).buffer).reverse()
    const doubles = await openGate({ records: Array.from({ length: 20 }, (_, index) => toRecord(toDouble(index + 0.25))) })
    expect(await admitValue(doubles, '2.5')).toBe(toDouble(2.5).toString('hex'))
    expect(await admitValue(doubles, 'abc')).toBe('poison')
    const integers = await openGate({
      records: Array.from({ length: 20 }, (_, index) => toRecord(Uint8Array.of(0, 0, 1, index))),
    })
    expect(await admitValue(integers, 'abc')).toBe('poison')
  })

  it('says how a line can name its type, and that works', async () => {
    const follow = async (gate: WriteGate, text: string, from: string, to: string) => {
      const { hint } = (await gate.admit(withValue(text))) as Rejection
      const envelope = /"valueEnvelope": (.*)\.$/.exec(hint ?? '')?.[1]?.replace(from, to)
      return await gate.admit({ ...withValue(text), envelopes: { key: undefined, value: envelope } })
    }
    const types = [toSchema('Paid', 'n'), toSchema('Sent', 'm')]
    const avro = await mockRegistry(types.map((schema, at) => ({ id: at + 1, subject: `type${at}`, version: 1, schema })))
    const withOneType = await openGate({ url: avro.url, records: avroRecords })
    expect(await follow(withOneType, '{"m":1}', 'SUBJECT', 'type1')).toMatchObject({ value: framed(2, 2), encodedAs: 'Avro' })

    const schema = 'syntax = "proto3"; message Trip { int32 id = 1; } message Stop { int32 id = 1; }'
    const protobuf = await mockRegistry([{ ...ownSubject, schema, schemaType: 'PROTOBUF' }])
    const stop = await follow(await openGate({ url: protobuf.url }), '{"id":1}', 'Trip', 'Stop')
    expect(stop).toMatchObject({ value: framed(1, 2, 2, 8, 1) })
  })

  it('lets a poison record change nothing in a topic with a subject, but accepts any format in a mixed topic without one', async () => {
    const records = [...avroRecords, toRecord('{"m":1}')]
    const own = await openGate({ records, url: (await mockRegistry([ownSubject])).url })
    expect([await admitValue(own, '{"n":1}'), await admitValue(own, '{"m":1}')]).toEqual(['000000000102', 'poison'])
    const mixed = await openGate({ records, url: (await mockRegistry([{ ...ownSubject, subject: 'orders-value' }])).url })
    for (const text of ['{"n":1}', '{"m":1}']) expect(await admitValue(mixed, text)).toBe(toHex(text))
  })

  it('chooses among several record types', async () => {
    const types = [toSchema('Paid', 'n'), toSchema('Sent', 'm')]
    const { url } = await mockRegistry(types.map((schema, at) => ({ id: at + 1, subject: `type${at}`, version: 1, schema })))
    const gate = await openGate({ url, records: [toRecord(framed(1, 2)), toRecord(framed(2, 2))] })
    expect(await admitValue(gate, '{"m":1}')).toBe('000000000202')
    expect(await admitValue(gate, '{"n":1}')).toBe('000000000102')
    expect(await admitValue(gate, '{"o":1}')).toBe('poison')
  })

  it.each([403, 503])('rejects text only if it may need a schema, while the registry responds with %d', async status => {
    const { url } = await failingRegistry(status)
    const avroGate = await openGate({ url, records: avroRecords })
    expect(await admitValue(avroGate, '{"n":1}')).toBe('registry-unavailable')
    expect(await admitValue(avroGate, framed(1, 2))).toBe('000000000102')
    expect(await admitValue(await openGate({ url, records: jsonRecords }), '{}')).toBe(toHex('{}'))
    for (const records of [[], 'unreadable'] as const) {
      expect(await admitValue(await openGate({ url, records }), '{}')).toBe(status === 403 ? 'format-guess' : toHex('{}'))
      expect(await admitValue(await openGate({ url, records }, { audience: 'test' }), '{}')).toBe(toHex('{}'))
    }
  })

  it('rejects schema ids among plain JSON, except from a test or among dead letters', async () => {
    const { url } = await mockRegistry([{ ...ownSubject, subject: 'orders-value' }])
    const admitAvro = async (target: Target, options?: Partial<GateOptions>) =>
      admitValue(await openGate(target, options), framed(1, 2))
    expect([await admitAvro({ url, records: jsonRecords }), await admitAvro({ records: jsonRecords })]).toEqual([
      'poison',
      'poison',
    ])
    const headers = ['original-topic', 'exception-message'].map(name => ({
      name: `kafka_dlt-${name}`,
      value: Buffer.from('orders'),
    }))
    for (const records of [[], [...jsonRecords, ...avroRecords, ...avroRecords], jsonRecords.map(it => ({ ...it, headers }))])
      expect(await admitAvro({ url, records: records as typeof jsonRecords })).toBe('000000000102')
    expect(await admitAvro({ url, records: jsonRecords }, { audience: 'test' })).toBe('000000000102')
  })

  it('rejects JSON with a schema id in a header among plain JSON', async () => {
    const { url } = await mockRegistry([{ ...ownSubject, subject: 'orders-value', schemaType: 'JSON', schema: '{}' }])
    const gate = await openGate({ url, records: jsonRecords })
    expect(await admitValue(gate, '{"n":4}', { headers: [{ key: '__value_schema_id', value: framed(1) }] })).toBe('poison')
  })

  it('rejects text among schema ids if the connection has no registry', async () => {
    expect(await admitValue(await openGate({ records: avroRecords }), '{"n":1}')).toBe('poison')
  })
})

describe('schema ids from elsewhere', () => {
  const fromFile = { origin: { schemas: undefined } }
  const fromBundle = { origin: { topic: 'users', schemas: undefined } }

  it('rejects the id of an unrelated topic, and an unknown one, if the source’s registry is unknown', async () => {
    const { url } = await mockRegistry([
      { ...ownSubject, subject: 'ships-value' },
      { id: 2, subject: 'users-value', version: 1, schema: toSchema('User', 'age') },
    ])
    const gate = await openGate({ url }, fromBundle)
    for (const id of [1, 3]) expect(await admitValue(gate, framed(id, 2))).toBe('foreign-schema-id')
    expect(await admitValue(gate, framed(2, 2))).toBe('000000000202')
    expect(await admitValue(gate, 'v', { key: framed(1, 0, 0, 2) })).toBe(toHex('v'))
    const strict = await openGate({ url }, { origin: { ...fromBundle.origin, requiresProof: true } })
    expect(await admitValue(strict, framed(2, 2))).toBe('foreign-schema-id')
  })

  it('judges the id in a file by its schema', async () => {
    const { url } = await mockRegistry([
      { ...ownSubject, subject: 'ships-value' },
      { id: 2, subject: 'boats-value', version: 1, schema: toSchema('Boat', 'n') },
    ])
    const empty = await openGate({ url }, fromFile)
    expect(await admitValue(empty, framed(1, 2))).toBe('000000000102')
    for (const value of [framed(1, 2, 2), framed(3, 2)]) expect(await admitValue(empty, value)).toBe('foreign-schema-id')
    for (const records of [jsonRecords, [toRecord(framed(2, 2))]])
      expect(await admitValue(await openGate({ url, records }, fromFile), framed(1, 2))).toBe('foreign-schema-id')
  })

  it('accepts the id of an unrelated topic if the target’s records use its subject', async () => {
    const { url } = await mockRegistry([{ ...ownSubject, subject: 'ships-value' }])
    expect(await admitValue(await openGate({ url, records: avroRecords }, fromFile), framed(1, 2))).toBe('000000000102')
  })

  it('stops nothing if the target’s registry is down', async () => {
    expect(await admitValue(await openGate({ url: (await failingRegistry(503)).url }, fromFile), framed(1, 2))).toBe(
      '000000000102',
    )
  })

  it('checks a copied record with the source’s ids, and writes it with the target’s', async () => {
    const source = await mockRegistry([{ ...ownSubject, id: 7, subject: 'users-value' }])
    const origin = { topic: 'users', schemas: registrySchemas(toAddress(source.url)), translatesIds: true }
    const gate = await openGate({ records: avroRecords, url: (await mockRegistry([ownSubject])).url }, { origin })
    expect(await admitValue(gate, framed(7, 2), { translated: withValue(framed(1, 2)) })).toBe('000000000102')
    expect(await admitValue(gate, framed(7))).toBe('poison')
  })
})

describe('topic configs', () => {
  const keepsOneDay = { 'cleanup.policy': 'delete', 'retention.ms': String(dayMs) }
  const old = { key: Buffer.from('k'), timestampMs: nowMs - 3 * dayMs }

  it.each<[Partial<GateOptions> & { configs?: TopicConfigs }, Partial<CandidateRecord>, string]>([
    [{ configs: keepsOneDay }, old, 'retention'],
    [{ configs: keepsOneDay, isConfirmed: true }, old, 'retention'],
    [{ configs: keepsOneDay, audience: 'test' }, old, '76'],
    [{ configs: keepsOneDay }, { timestampMs: -1 }, '76'],
    [{ configs: keepsOneDay, keepsOldRecords: true }, old, '76'],
    [{ configs: null }, old, '76'],
    [{ configs: { 'message.timestamp.before.max.ms': '1000' } }, old, 'timestamp'],
    [{ configs: { 'cleanup.policy': 'compact' } }, {}, 'missing-key'],
    [{ configs: { 'max.message.bytes': '100' } }, { key: Buffer.alloc(40, 'k') }, 'too-large'],
    [{}, { partition: 1 }, 'no-such-partition'],
  ])('with %j judges %j', async ({ configs = null, ...options }, fields, expected) => {
    const gate = await openGate({}, { topic: { partitionCount: 1, configs }, ...options })
    expect(await admitValue(gate, 'v', fields)).toBe(expected)
  })

  it('limits the size of a record after encoding it', async () => {
    const topic = { partitionCount: 1, configs: { 'max.message.bytes': '100' } }
    const gate = await openGate({ url: (await mockRegistry([ownSubject])).url }, { topic })
    expect(await admitValue(gate, '{"n":1}'.padEnd(200))).toBe('000000000102')
  })
})

describe('placement', () => {
  type Place = (key: Buffer, partitionCount: number) => number
  const by =
    (name: PartitionerName): Place =>
    (key, partitionCount) =>
      partitionKey(name, key, partitionCount)
  const custom: Place = (key, partitionCount) => (key.at(-1) as number) % partitionCount
  const byInnerKey: Place = (key, partitionCount) => partitionKey('murmur2', key.subarray(0, -8), partitionCount)
  const keys = Array.from({ length: 40 }, (_, index) => Buffer.from(`key-${index}`))
  const windowedKeys = keys.map((key, index) => Buffer.concat([key, Buffer.of(0, 0, 1, 163, 24, 92, index, 0)]))
  const fill = (someKeys: readonly Buffer[], place: Place, partitionCount: number) => ({
    partitionCount,
    records: someKeys.map(key => toRecord('v', key, place(key, partitionCount))),
  })
  const listPartitions = (topic: ReturnType<typeof fill>) => topic.records.map(it => it.partition)

  async function transfer(source: ReturnType<typeof fill>, target: Target, options: Partial<GateOptions> = {}) {
    const gate = await openGate(target, { source, ...options })
    const verdicts = source.records.map(it => gate.admit({ ...it, partition: undefined, sourcePartition: it.partition }))
    return (await Promise.all(verdicts)).map(it => (it instanceof Rejection ? it.code : it.partition))
  }

  it.each<[string, Place, Target, Place]>([
    ['keeps a custom placement', custom, { partitionCount: 3 }, custom],
    ['keeps the partitions in an unreadable target', by('crc32'), { partitionCount: 3, records: 'unreadable' }, by('crc32')],
    ['follows the target’s partitioner', by('murmur2'), fill(keys.slice(20), by('crc32'), 3), by('crc32')],
    ['follows the keys of a custom target', by('murmur2'), fill(keys, custom, 4), custom],
  ])('%s, from a topic and from a file', async (_name, sourcePlace, target, expectedPlace) => {
    const source = fill(keys, sourcePlace, 3)
    const expected = listPartitions(fill(keys, expectedPlace, target.partitionCount ?? 0))
    expect(await transfer(source, target)).toEqual(expected)
    expect(await transfer(source, target, { source: { records: source.records } })).toEqual(expected)
  })

  it.each([
    [fill(keys, by('crc32'), 3), /^Keys are partitioned with CRC32/],
    [fill(keys, custom, 3), /^A key that was found in the topic stays in its partition\. /],
    [fill(windowedKeys, byInnerKey, 3), /^Windowed keys/],
  ])('says how it places keys, in case %#', async (target, note) => {
    expect((await openGate(target)).partitioning.note).toMatch(note)
  })

  it('hashes keys again if their bytes change, although the count is the same', async () => {
    const source = fill(keys, by('crc32'), 3)
    const gate = await openGate({ partitionCount: 3 }, { source: { ...source, rewritesKeys: true } })
    expect(gate.placement).toEqual({ keepsPartitions: false, partitioner: 'crc32' })
  })

  it('rejects a custom placement for another count, unless the user chooses', async () => {
    const source = fill(keys, custom, 3)
    const target = { partitionCount: 6 }
    expect(new Set(await transfer(source, target))).toEqual(new Set(['unknown-partitioner']))
    expect(await transfer(source, target, { keepPartitions: true })).toEqual(listPartitions(source))
    for (const options of [{ keepPartitions: false }, { partitioner: 'murmur2' }] as const)
      expect(await transfer(source, target, options)).toEqual(listPartitions(fill(keys, by('murmur2'), 6)))
  })

  it('places a typed key by the target’s keys, unless the user names a partition', async () => {
    const key = Buffer.from('new')
    const proven = await openGate(fill(keys, by('crc32'), 5))
    expect(await proven.admit({ ...withValue('v'), key })).toMatchObject({ partition: by('crc32')(key, 5) })
    expect(await proven.admit(withValue('v'))).toMatchObject({ partition: undefined })
    const unknown = await openGate(fill(keys, custom, 5))
    expect(await admitValue(unknown, 'v', { key })).toBe('unknown-partitioner')
    for (const gate of [proven, unknown]) expect(await gate.admit(toRecord('v', 'key-1', 2))).toMatchObject({ partition: 2 })
  })

  it('takes a new key among those of two known partitioners, and names the one that it uses', async () => {
    const records = [...fill(keys.slice(0, 25), by('crc32'), 6).records, ...fill(keys.slice(25), by('murmur2'), 6).records]
    const gate = await openGate({ partitionCount: 6, records })
    const key = Buffer.from('new')
    expect(await gate.admit({ ...withValue('v'), key })).toMatchObject({ partition: by('crc32')(key, 6) })
    expect(gate.findPartitionerNote({ key })).toMatch(/other keys are partitioned with CRC32.*several partitioners/)
    expect(gate.findPartitionerNote({ key, partition: 1 })).toBeUndefined()
  })

  it('names round-robin as a cause if no partitioner fits', async () => {
    const gate = await openGate(fill(keys, key => keys.findIndex(it => it.equals(key)) % 6, 6))
    await expect(gate.admitOrThrow({ ...withValue('v'), key: Buffer.from('new') })).rejects.toThrow('round-robin')
  })

  it('keeps a stored placement, whatever the target shows by now', async () => {
    const source = fill(keys, by('murmur2'), 3)
    const first = await openGate(fill(keys, custom, 4), { source })
    const stored = placement.parse(JSON.parse(JSON.stringify(first.placement)))
    expect(await transfer(source, fill(keys, by('crc32'), 4), { placement: stored })).toEqual(
      listPartitions(fill(keys, custom, 4)),
    )
  })
})
