import { describe, expect, it, onTestFinished } from 'vitest'
import { contract } from '../../../../src-main/contract/contract.ts'
import type { ScanItem } from '../../../../src-main/contract/views/search.ts'
import { type DecodingChoice, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import { idIn } from '../../../../src-main/formats/decoders/schemas/schema-keys.ts'
import type { RegisteredSchema, Schemas } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { createTopicFormat } from '../../../../src-main/formats/decoders/topic-format/topic-format.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { toKeyRecord } from '../../../../src-main/records/keys/key-filter.ts'
import { describePoison } from '../../../../src-main/records/messages/find-poison.ts'
import { recordRow } from '../../../../src-main/records/messages/record-row.ts'
import { createTopicFormats } from '../../../../src-main/records/reading/topic-formats.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import { scan } from '../../../../src-main/records/search/scan-loop.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../../helpers/fakes/scripted-log.ts'

type Value = string | Buffer | null

const registeredAs = { subject: 't-value', version: 1 }
const createSchema = (type: RegisteredSchema['type'], schema: string) => ({ type, schema, references: [], registeredAs })
const registered: readonly RegisteredSchema[] = [
  createSchema('AVRO', '{"type":"record","name":"A","fields":[{"name":"n","type":"int"},{"name":"city","type":"string"}]}'),
  createSchema('PROTOBUF', 'syntax = "proto3"; message A { int32 n = 1; string city = 2; }'),
  createSchema('JSON', '{"type":"object","properties":{"n":{"type":"integer"},"at":{"format":"date-time"}}}'),
]
const registry: Schemas = { get: key => registered[(idIn(key) ?? 0) - 1] ?? 'missing', load: () => Promise.resolve() }
const apicurio = { schemas: { ...registry, hasGlobalIds: true } }
const downRegistry: Schemas = { ...registry, get: () => ({ problem: 'no response', isRegistered: false }) }

const frame = (id: number, payload: string) => Buffer.concat([Buffer.of(0, 0, 0, 0, id), Buffer.from(payload, 'latin1')])
const avro = frame(1, '\x02\x08Lyon')
const avroJson = frame(1, '{"n":1,"city":"Lyon"}')
const protobuf = frame(2, '\x00\x08\x01\x12\x04Lyon')
const json = '{"n":1}'
const latin1 = Buffer.from('{"city":"Köln"}', 'latin1')
const repeat = (count: number, ...values: Value[]) => Array.from({ length: count }, () => values).flat()
const toRecord = (value: Value): LogRecord => ({ ...toKeyRecord(null), value: value === null ? null : Buffer.from(value) })

/** Checks that the rows and the query agree, and returns the distinct problems and the number of unchecked records. */
async function judge(values: readonly (Value | LogRecord)[], choice: Partial<DecodingChoice> = {}) {
  const records = values.map(it => (it !== null && typeof it === 'object' && 'headers' in it ? it : toRecord(it)))
  const windows = [0, 1, 2, 3].map(at => records.slice((at * records.length) / 4, ((at + 1) * records.length) / 4))
  const source = { read: () => Promise.resolve({ windows, isProvisional: false }), nowMs: () => 0 }
  const topicFormat = () => createTopicFormat(undefined, source)
  const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto', schemas: registry, topicFormat, ...choice })
  const filter = new CountingFilter({ kind: 'query', text: 'is:poison' }, decoding, [])
  await filter.loadSchemas(records)
  const found = records.filter(record => filter.matches(0, record))
  const rows = records.map(record => recordRow(0, record, decoding))
  expect(records.filter((_, at) => (rows[at]?.value?.poison ?? rows[at]?.key?.poison) !== undefined)).toEqual(found)
  expect(filter.explain({ isDone: true, hasTimeRange: false }).explanation.hints).toEqual([])
  return { problems: [...new Set(found.map(record => describePoison(record, decoding)))], unchecked: filter.undecodable }
}

describe('a record is poison', () => {
  it.each<[string, Value, Value, RegExp]>([
    [
      'truncated JSON',
      json,
      '{"n":',
      /column 6: expected a value, but the text ends\. Most sampled values of this topic are JSON/,
    ],
    ['an error deep in a large value', json, `{"a":"${'x'.repeat(99_999)}","n":NaN}`, /column 100,012: .*found NaN/],
    ['Latin-1', json, latin1, /expected UTF-8/],
    ['text among JSON', json, 'hello', /column 1: expected a value, found hello/],
    ['Avro among JSON', json, avro, /starts with a schema id/],
    ['JSON among Avro', avro, json, /has no schema id.* Avro with a schema of its subject, t-value/],
    ['text among Protobuf', protobuf, 'hello', /has no schema id/],
    ['truncated Avro', avro, frame(1, '\x02\x08Lyo'), /does not match t-value version 1: at byte 7, field city/],
    ['truncated Protobuf', protobuf, frame(2, '\x00\x08\x01\x12\x04Ly'), /at byte \d+, field city/],
    ['a violation of a JSON Schema', frame(3, json), frame(3, '{"n":"1"}'), /n: expected integer/],
    ['truncated framed JSON', frame(3, json), frame(3, '{"n":'), /line 1, column 6/],
    ['JSON after the id of Avro, even in every record', avroJson, avroJson, /only the deserializers of an Apicurio registry/],
    ['Latin-1 in Protobuf, after a skipped field', protobuf, frame(2, '\x00\x0a\x00\x12\x04Köln'), /city is not valid UTF-8/],
    ['an unknown id', avro, frame(99, '\x02\x08Lyon'), /the registry has no schema 99/],
  ])('with %s', async (_, healthy, poison, problem) => {
    const values = [...repeat(10, healthy), poison, ...repeat(10, healthy, null, '')]
    expect(await judge(values)).toEqual({ problems: [expect.stringMatching(problem)], unchecked: 0 })
  })

  it.each<[string, Value[]]>([
    ['a quarter of a JSON topic', [...repeat(30, json), ...repeat(10, 'oops')]],
    ['most of a JSON topic, if it is truncated', [...repeat(5, json), ...repeat(35, '{"n"')]],
    ['most of a topic that started with its subject', [...repeat(10, avro), ...repeat(30, json)]],
  ])('in a burst that fills %s', async (_, values) => expect((await judge(values)).problems).toHaveLength(1))

  it.each([
    ['JSON after the id of binary Avro', avro, avroJson, /JSON encoding instead of the binary one/],
    ['binary among JSON-encoded Avro', avroJson, avro, /binary encoding instead of the JSON one/],
    ['truncated JSON-encoded Avro that is valid as binary', avroJson, avroJson.subarray(0, 24), /not JSON at line 1/],
  ])('with Apicurio and %s', async (_, healthy, poison, problem) => {
    const values = [...repeat(10, healthy), poison, ...repeat(10, healthy)]
    expect(await judge(values, apicurio)).toEqual({ problems: [expect.stringMatching(problem)], unchecked: 0 })
  })

  it.each([
    ['outnumbers', avro, avroJson],
    ['precedes', avroJson, avro],
  ])('in a burst of JSON-encoded Avro that %s the binary records', async (_, first, later) => {
    const { problems } = await judge([...repeat(10, first), ...repeat(30, later)], apicurio)
    expect(problems).toEqual([expect.stringContaining('is Avro in its JSON encoding')])
  })

  it('in a dead-letter topic without a subject or a valid record', async () => {
    expect((await judge(repeat(8, avro.subarray(0, -1)), { topic: 't.DLT' })).problems).toHaveLength(1)
  })

  it('if its key is broken', async () => {
    const records = [...repeat(9, json), '{"n"'].map(key => toKeyRecord(Buffer.from(key ?? '')))
    expect((await judge(records)).problems).toEqual([expect.stringMatching(/^The key is not valid JSON/)])
  })

  it('if the chosen decoder fails, whatever the sample says', async () => {
    const { problems } = await judge(repeat(10, 'hello'), { value: 'json' })
    expect(problems).toEqual([expect.stringMatching(/line 1, column 1.* The value decoder is set to JSON/)])
  })
})

it.each<[string, Value[], Partial<DecodingChoice>?]>([
  ['logs that start with a bracket', [...repeat(10, '[INFO] up', '{main} up', '[12:00] {"n":1}'), '[1]']],
  ['logs that start with JSON', [...repeat(20, '{"thread":1} started'), json]],
  ['JSON Lines', [...repeat(20, json), `${json}\n${json}\n`]],
  ['other JSON values', [...repeat(40, json), '42', 'null', `\uFEFF${json}`]],
  ['JSON and text', repeat(10, json, json, 'hello')],
  ['Avro and JSON', repeat(10, avro, json)],
  ['JSON that was replaced by Avro', [...repeat(30, json), ...repeat(10, avro)]],
  ['times without a zone', repeat(8, frame(3, '{"at":"2026-12-01T09:30:00"}'))],
  ['a Protobuf field that consumers skip', [...repeat(8, protobuf), frame(2, '\x00\x08\x01\x10\x01')]],
  ['JSON-encoded Avro', repeat(8, avroJson), apicurio],
  ['binary Avro that starts like JSON', [...repeat(8, avro), frame(1, `{"${'x'.repeat(17)}`)]],
  ['Latin-1 throughout', repeat(10, json, latin1)],
  ['numbers that start like a schema id', repeat(10, frame(1, '\xff\xff\xff'), frame(9, '\x00\x00\x01'))],
  ['the text decoder', [...repeat(20, json), '{"n"'], { value: 'text' }],
])('nothing is poison in a topic with %s', async (_, values, choice = {}) => {
  expect(await judge(values, choice)).toEqual({ problems: [], unchecked: 0 })
})

it.each([1, 2, 3])('a 64-bit number that starts like the schema id %i is shown as a number', async id => {
  const record = toRecord(frame(id, '\xff\xff\xff'))
  const decoding = newDecoding({ topic: 'other', key: 'auto', value: 'auto', schemas: registry })
  await decoding.prepare([record])
  expect(recordRow(0, record, decoding).value).toMatchObject({ decoder: 'int64', text: String((id + 1) * 2 ** 24 - 1) })
})

it.each<[string, Value, Partial<DecodingChoice>]>([
  ['the registry is down', avro, { schemas: downRegistry }],
  ['the registry is down, and Avro was chosen', avro, { schemas: downRegistry, value: 'avro' }],
  ['the registry is down, and the subject was chosen', avro, { schemas: downRegistry, value: 'subject' }],
  ['only some deserializers reject trailing bytes', frame(1, '\x02\x08Lyon\x00'), {}],
  ['no record matches the schema of an unrelated topic', avro.subarray(0, -1), { topic: 'other' }],
  ['there is no registry', avro, { schemas: undefined }],
  ['the registry has none of the ids', frame(99, '\x02\x08Lyon'), {}],
  ['the chosen schema is missing', avro, { value: 'schema:gone' }],
  ['the topic cannot be sampled', json, { topicFormat: undefined }],
])('the verdict is unknown if %s', async (_, value, choice) => {
  expect(await judge(repeat(8, value), choice)).toEqual({ problems: [], unchecked: 8 })
})

async function openTopic() {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  const client = cluster.client()
  onTestFinished(() => client.close())
  const log = new ScriptedLog()
  ScriptedLog.serveAll(cluster, [log])
  const open = () => newDecoding({ topic: 't', key: 'auto', value: 'auto', topicFormat: createTopicFormats(client).get })
  async function search(text: string, fromOffset = 0): Promise<number[]> {
    const ranges = [{ partition: 0, fromOffset, toOffset: log.endOffset }]
    const request = contract['records.scan'].input.parse({ connection: 'c', topic: 't', filter: { kind: 'query', text }, ranges })
    const items: ScanItem[] = []
    await scan({ client, request, decoding: open(), signal: new AbortController().signal, emit: item => items.push(item) })
    return items.flatMap(item => (item.kind === 'hits' ? item.rows.map(row => row.offset) : []))
  }
  return { log, open, search }
}

it('a range of only poison records is judged by the whole topic', async () => {
  const { log, search } = await openTopic()
  log.append(Array<string>(200).fill(json))
  log.append(Array<string>(40).fill('oops'))
  const burst = Array.from({ length: 40 }, (_, at) => 200 + at)
  expect([await search('is:poison'), await search('is:poison', 200), await search('-is:poison', 199)]).toEqual([
    burst,
    burst,
    [199],
  ])
})

it('the term still matches a field called is, and the word poison is only text', async () => {
  const { log, search } = await openTopic()
  log.append([json, '{"is":"poison"}', json, '{"n"'])
  expect([await search('is:poison'), await search('poison')]).toEqual([[1, 3], [1]])
})

it('a topic that was empty is sampled again', async () => {
  const { log, open } = await openTopic()
  const decoding = open()
  expect((await decoding.loadUsualFormats()).value.kind).toBe('any')
  log.append([json])
  expect((await decoding.loadUsualFormats()).value.kind).toBe('json')
})
