import { readFileSync } from 'node:fs'
import { gunzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { partitionOfKey } from '../../../../broker-core/client/producer/partitioners.ts'
import { isValidChain } from '../../../../src-main/contract/decoders.ts'
import { previewCharsMax } from '../../../../src-main/contract/limits.ts'
import { type DecodingChoice, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { Schemas } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { withoutWindow } from '../../../../src-main/formats/decoders/streams/streams-key.ts'
import { createTopicFormat } from '../../../../src-main/formats/decoders/topic-format/topic-format.ts'
import type { LogRecord } from '../../../../src-main/formats/log-record.ts'
import { toKeyRecord } from '../../../../src-main/records/keys/key-filter.ts'
import { type Filter, recordFilter } from '../../../../src-main/records/search/filters/record-filter.ts'
import { formatWindow } from '../../../../src-renderer/common/records/key-text.ts'

/** A line that `RecordStores.java` printed. `streams` is what Kafka Streams itself read from the record. */
interface Line {
  readonly topic: string
  readonly partition: number
  readonly timestampMs: number
  readonly key: string
  readonly value: string | null
  readonly streams: { key?: string; startMs?: number; endMs?: number; isLeft?: boolean; values?: string[] }
}

const fixture = gunzipSync(readFileSync(new URL('../../../fixtures/streams-records/records.jsonl.gz', import.meta.url)))
const recorded = String(fixture)
  .trim()
  .split('\n')
  .map(text => JSON.parse(text) as Line)
  .map(line => {
    const key = Buffer.from(line.key, 'hex')
    return { ...toKeyRecord(key), ...line, key, value: line.value === null ? null : Buffer.from(line.value, 'hex') }
  })
const topics = groupedBy(recorded, it => it.topic)
const recordsOf = (topic: string) => topics.get(topic) ?? []

/** Knows a schema only after it has been loaded, like a registry. */
function createRegistry(fields: readonly object[] = [{ name: 'id', type: 'string' }]): Schemas {
  const schema = { type: 'AVRO', schema: JSON.stringify({ type: 'record', name: 'User', fields }), references: [] } as const
  const loaded = new Set<string>()
  return {
    get: key => (!loaded.has(key) ? undefined : /\b7\b/.test(key) ? schema : 'missing'),
    load: keys => Promise.resolve([...keys].forEach(key => void loaded.add(key))),
  }
}

async function prepare(topic: string, records: readonly LogRecord[] = recordsOf(topic), choice: Partial<DecodingChoice> = {}) {
  const decoding = newDecoding({ topic, key: 'auto', value: 'auto', schemas: createRegistry(), ...choice })
  await decoding.prepare(records)
  return decoding
}

const toText = (value: unknown) => (typeof value === 'string' ? value : JSON.stringify(value))
const toMs = (time: string | undefined) => (time === undefined ? undefined : Date.parse(time))
const plainTopics = ['clicks', 'orders', 'shop-totals-changelog', 'shop-versioned-changelog']

describe('the records of real Kafka Streams', () => {
  test('are all in the fixture', () => expect([topics.size, recorded.length]).toEqual([33, 1_100]))

  test.each([...topics.keys()].filter(topic => !plainTopics.includes(topic)))('%s is read as Streams reads it', async topic => {
    // Sliding windows start at any time, so outside a changelog they are only offered.
    const decoding = await prepare(topic, undefined, topic === 'sliding' ? { key: 'windowed>auto' } : {})
    for (const record of recordsOf(topic)) {
      const key = JSON.parse(decoding.compact('key', record.key, record))
      const hasValues = record.value !== null && key.side !== undefined
      expect({
        key: toText(topic.includes('avro') ? key.key.id : key.key),
        startMs: toMs(key.windowStart ?? key.timestamp),
        endMs: toMs(key.windowEnd),
        isLeft: key.side && key.side === 'left',
        values: hasValues ? JSON.parse(decoding.compact('value', record.value!, record)).map(toText) : undefined,
      }).toEqual(record.streams)
      // Exports must keep the bytes.
      expect(decoding.isUnreadable('key', record.key, record)).toBe(true)
      if (hasValues) expect(decoding.isUnreadable('value', record.value!, record)).toBe(true)
    }
  })

  test('key-value and versioned stores add nothing to keys and values', async () => {
    const [record] = recordsOf('shop-versioned-changelog')
    const decoding = await prepare('shop-versioned-changelog')
    expect(decoding.compact('key', record!.key)).toMatch(/^user-\d+$/)
    expect(decoding.compact('value', record!.value!)).toMatch(/^order \d+$/)
  })

  test('the inner key determines the partition', () => {
    const changelogs = recorded.filter(({ topic }) => topic.endsWith('-changelog'))
    const windowed = changelogs.filter(({ streams }) => streams.startMs !== undefined && streams.isLeft === undefined)
    expect(windowed.filter(({ key, partition }) => partitionOfKey(withoutWindow(key), 3) !== partition)).toEqual([])
  })

  test.each([
    ['shop-per-minute-changelog', ['window-store-1m>auto']],
    ['per-minute', ['windowed-1m>auto', 'hex']],
    ['shop-hopping-changelog', undefined],
    ['hopping', ['hex']],
    ['shop-sliding-changelog', undefined],
    ['sliding', ['windowed>auto']],
    ['shop-visits-changelog', undefined],
    ['visits', ['hex']],
    ['shop-paid-this-join-store-changelog', undefined],
  ])('%s offers %j', async (topic, choices) => {
    expect((await prepare(topic)).hints()[0]?.choices).toEqual(choices)
  })

  test.each([
    ['shop-per-minute-changelog', 'auto', '[15:02:00, …)'],
    ['shop-per-minute-changelog', 'window-store-1m>text', '[15:02:00, 15:03:00)'],
    ['shop-visits-changelog', 'auto', '[15:02:00, 15:02:00]'],
    ['shop-paid-this-join-store-changelog', 'auto', '@ 15:02:00 #1'],
    ['shop-unpaid-left-shared-join-store-changelog', 'auto', '@ 15:02:00 left'],
  ] as const)('%s with %s shows %s in Berlin', async (topic, key, expected) => {
    const record = recordsOf(topic).find(({ streams }) => streams.key === 'user-6')!
    const { streamsKey } = (await prepare(topic, undefined, { key })).preview('key', record.key)
    expect(formatWindow(streamsKey!, 'Europe/Berlin').replace('2026-03-02 ', '')).toBe(expected)
  })

  test('one record is shown like its topic', async () => {
    const records = recordsOf('sliding')
    const aligned = records.find(({ streams }) => streams.startMs! % 60_000 === 0)!
    const decoding = await prepare('sliding', [aligned], { topicFormat: () => createTopicFormat(() => Promise.resolve(records)) })
    expect(decoding.preview('key', aligned.key).decoder).toBe('hex')
  })

  test('an inner key without its schema is shown in hex', async () => {
    const decoding = await prepare('shop-by-avro-changelog', undefined, { schemas: undefined })
    expect(decoding.compact('key', recordsOf('shop-by-avro-changelog')[0]!.key)).toMatch(
      /^\{"key":"0x00000000070[\da-f]+","window/,
    )
  })

  const query = (text: string): Filter => ({ kind: 'query', text })
  const minuteMs = Date.parse('2026-03-02T14:03Z')
  test.each<[string, Filter, (streams: Line['streams']) => boolean]>([
    ['shop-hopping-changelog', { kind: 'key', text: 'user-6' }, it => it.key === 'user-6'],
    ['shop-unpaid-left-shared-join-store-changelog', { kind: 'key', text: 'user-6' }, it => it.key === 'user-6'],
    ['by-long', { kind: 'key', text: '6' }, it => it.key === '6'],
    ['visits', query('key:user-6'), it => it.key === 'user-6'],
    ['visits', query('key!=user-6'), it => it.key !== 'user-6'],
    ['visits', query('key>user-6'), it => it.key === 'user-60'],
    ['by-int', query('key>3'), it => Number(it.key) > 3],
    ['by-avro', query('key.key.id:user-6'), it => it.key === 'user-6'],
    ['per-minute', query('key.windowStart>=2026-03-02T14:03Z'), it => it.startMs! >= minuteMs],
    ['per-minute', query('key:"user-6 [2026-03-02T14:03:00.000Z, …)"'), it => it.key === 'user-6' && it.startMs === minuteMs],
  ])('in %s, %j finds its windows', async (topic, filter, isExpected) => {
    const { matches } = recordFilter(filter, await prepare(topic))
    const expected = recordsOf(topic).filter(it => isExpected(it.streams))
    expect(expected.length).toBeGreaterThan(0)
    expect(recordsOf(topic).filter(it => matches(it.partition, it))).toEqual(expected)
  })
})

describe('other keys', () => {
  const long = (value: number) => Buffer.from(value.toString(16).padStart(16, '0'), 'hex')
  const join = (...parts: (string | Uint8Array)[]) =>
    Buffer.concat(parts.map(it => (typeof it === 'string' ? Buffer.from(it, 'hex') : it)))
  const roundTime = fc.integer({ min: 28e6, max: 30e6 }).map(minute => long(minute * 60_000))
  const eventTime = fc.integer({ min: 28e6, max: 30e6 }).map(minute => long(minute * 60_000 + 7_000))
  const schemas = () => createRegistry([{ name: 'at', type: { type: 'fixed', name: 'Time', size: 8 } }])

  test.each<[string, fc.Arbitrary<Uint8Array>]>([
    ['text', fc.string().map(it => Buffer.from(it))],
    ['random bytes', fc.uint8Array({ maxLength: 40 })],
    ['a Long that is a time', roundTime],
    ['two Longs', fc.tuple(fc.nat(), fc.nat()).map(([a, b]) => join(long(a), long(b)))],
    ['a UUID', fc.uuid().map(it => join(it.replaceAll('-', '')))],
    ['an id and the time of an event', eventTime.map(it => join('6964', it))],
    ['an id, a start and an end', roundTime.map(it => join('6964', it, long(1.9e12)))],
    ['an id, a time and a number', roundTime.map(it => join('6964', it, '00000007'))],
    ['a time, a flag and an id', roundTime.map(it => join(it, '016964'))],
    ['CBOR that ends with a time', roundTime.map(it => join('a262696461786261741b', it))],
    ['MessagePack that ends with a time', roundTime.map(it => join('82a26964a178a26174cf', it))],
    ['Avro that ends with a time', roundTime.map(it => join('0000000007', it))],
  ])('%s does not become a window', async (_, key) => {
    const names = fc.constantFrom('orders', 'shop-totals-changelog')
    const property = fc.asyncProperty(names, fc.array(key, { minLength: 1 }), async (topic, keys) => {
      const decoding = await prepare(topic, keys.map(toKeyRecord), { schemas: schemas() })
      expect(keys.map(it => decoding.preview('key', it).decoder)).not.toContain('streams')
    })
    await fc.assert(property, { numRuns: 30 })
  })

  test('a stray key in a changelog, and every key with a chosen decoder, is shown as it is', async () => {
    const topic = 'shop-per-minute-changelog'
    expect((await prepare(topic)).compact('key', Buffer.from('a stray key without a window'))).toBe(
      'a stray key without a window',
    )
    expect((await prepare(topic, undefined, { key: 'hex' })).preview('key', recordsOf(topic)[0]!.key).decoder).toBe('hex')
  })
})

test.each([
  ['session>avro', true],
  ['windowed-90s>base64>custom:mine', true],
  ['session-1m>auto', false],
  ['windowed-0s>auto', false],
  ['base64>windowed>auto', false],
  ['windowed>', false],
  ['auto', false],
])('%s is a valid chain: %s', (choice, isValid) => expect(isValidChain(choice)).toBe(isValid))

test('a key that leaves no room for its window in a row counts as truncated', () => {
  const key = Buffer.concat([Buffer.alloc(previewCharsMax - 1, 'k'), Buffer.from('0000019caedb17c0', 'hex')])
  const preview = newDecoding({ topic: 't', key: 'windowed>text', value: 'auto' }).preview('key', key)
  expect(preview).toMatchObject({ decoder: 'streams', text: 'k'.repeat(previewCharsMax - 1), truncated: true })
})
