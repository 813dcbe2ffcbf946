import * as fc from 'fast-check'
import { expect, it, vi } from 'vitest'
import { newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { idKey } from '../../../../src-main/formats/decoders/schemas/schema-keys.ts'
import type { RegisteredSchema } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { createTopicFormat } from '../../../../src-main/formats/decoders/topic-format/topic-format.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { type DecodeResult, PoisonWatch } from '../../../../src-main/records/browse/poison-watch.ts'
import { toKeyRecord } from '../../../../src-main/records/keys/key-filter.ts'
import { describePoison } from '../../../../src-main/records/messages/find-poison.ts'
import { formatPart } from '../../../../src-main/records/search/filters/record-filter.ts'

const schema: RegisteredSchema = {
  type: 'PROTOBUF',
  schema: `syntax = "proto3";
    message Order { int32 units = 1; string city = 2; oneof payer { Person person = 3; int32 account = 4; } }
    message Person { string name = 1; }`,
  references: [],
  registeredAs: { subject: 'orders-value', version: 1 },
}
const toRecord = (payload: Uint8Array): LogRecord => ({
  ...toKeyRecord(null),
  value: Buffer.concat([Buffer.of(0, 0, 0, 0, 1, 0), payload]),
})
const healthy = Buffer.from('\x08\x01\x12\x05Köln\x1a\x06\x0a\x04Anna')

interface Topic {
  /** The topic has ten copies of each. */
  readonly usual: readonly LogRecord[]
  /** Has the id 1. */
  readonly registered?: RegisteredSchema
  readonly decoder?: 'auto' | 'hex'
}

/** `print` judges a record as `browse` does, after decoding it. */
async function watchTopic({ usual, registered = schema, decoder = 'auto' }: Topic) {
  const windows = usual.map(record => Array.from({ length: 10 }, () => record))
  const records = windows.flat()
  const source = { read: () => Promise.resolve({ windows, isProvisional: false }), nowMs: () => 0 }
  const decoding = newDecoding({
    topic: 'orders',
    key: 'auto',
    value: decoder,
    schemas: { get: key => (key === idKey(1, 'orders-value') ? registered : 'missing'), load: () => Promise.resolve() },
    topicFormat: () => createTopicFormat(undefined, source),
  })
  const watch = new PoisonWatch(decoding, {})
  await decoding.prepare(records)
  await watch.prepare(records)
  const print = (record: LogRecord): string => {
    let result: DecodeResult = 'decoded'
    formatPart(record, 'value', decoding, () => (result = 'failed'))
    return watch.describe(record, 'decoded', result)
  }
  return { decoding, print }
}

const watchProtobufTopic = () => watchTopic({ usual: [toRecord(healthy), toRecord(healthy)] })

it('does not decode healthy Protobuf a second time', async () => {
  const { decoding, print } = await watchProtobufTopic()
  const checkFormat = vi.spyOn(decoding, 'checkFormat')
  expect(print(toRecord(healthy))).toBe('')
  expect(checkFormat).not.toHaveBeenCalled()
})

it.each([
  ['invalid UTF-8 in a nested message', '\x1a\x06\x0a\x04K\xf6ln', 'person.name is not valid UTF-8'],
  ['a damaged message that a later field replaces', '\x08\x01\x1a\x02\x0a\x09\x20\x01', 'does not match'],
])('reports Protobuf with %s', async (_, payload, problem) => {
  const { print } = await watchProtobufTopic()
  expect(print(toRecord(Buffer.from(payload, 'latin1')))).toContain(problem)
})

it("gives the UI's verdict on damaged Protobuf", async () => {
  const { decoding, print } = await watchProtobufTopic()
  const change = fc.tuple(fc.nat(healthy.length - 1), fc.nat(255))
  fc.assert(
    fc.property(fc.array(change, { minLength: 1, maxLength: 3 }), changes => {
      const payload = Buffer.from(healthy)
      for (const [at, byte] of changes) payload[at] = byte
      const record = toRecord(payload)
      expect(print(record)).toBe(describePoison(record, decoding))
    }),
    { numRuns: 1_000 },
  )
})

const withoutId = (text: string): LogRecord => ({ ...toKeyRecord(null), value: Buffer.from(text, 'latin1') })
const withIdInHeader = (text: string, ...idAndIndexes: number[]): LogRecord => ({
  ...withoutId(text),
  headers: [{ name: '__value_schema_id', value: Buffer.of(0, 0, 0, 0, ...idAndIndexes) }],
})
const essen = '\x08\x01\x12\x05Essen'
const partlyFramed = [withoutId('plain text'), withIdInHeader(essen, 1, 0)]
const plainJson: Topic = {
  usual: [withoutId('{"a":1}'), withoutId('{"a":2}')],
  registered: { ...schema, type: 'JSON', schema: '{"type":"object","required":["a"]}' },
}

it.each<[string, Topic, LogRecord, string]>([
  ['a JSON Schema, among plain JSON', plainJson, withIdInHeader('{"b":1}', 1), 'a is missing'],
  ['an unknown schema', { usual: partlyFramed }, withIdInHeader(essen, 9, 0), 'has an unknown schema id'],
  [
    'a schema, while values are shown as hex',
    { usual: partlyFramed, decoder: 'hex' },
    withIdInHeader('\x08\x01\x12\x04K\xf6ln', 1, 0),
    'city is not valid UTF-8',
  ],
])('reports poison whose header names %s', async (_, topic, poison, problem) => {
  const { print } = await watchTopic(topic)
  expect(topic.usual.map(print)).toEqual(['', ''])
  expect(print(poison)).toContain(problem)
})
