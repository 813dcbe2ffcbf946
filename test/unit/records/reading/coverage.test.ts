import { describe, expect, it } from 'vitest'
import type { IsolationLevel } from '../../../../broker-core/client/admin/offsets.ts'
import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import { createGap, toCoverage } from '../../../../src-main/shared/gaps.ts'
import { findFailingGaps, listGaps } from '../../../../src-main/contract/coverage.ts'
import type { ScanProgress } from '../../../../src-main/contract/views/search.ts'
import { type ChosenDecoder, newDecoding } from '../../../../src-main/formats/decoders/decoding.ts'
import type { SchemaLookup } from '../../../../src-main/formats/decoders/schemas/schemas.ts'
import { toKeyRecord } from '../../../../src-main/records/keys/key-filter.ts'
import { findEndOffsets } from '../../../../src-main/records/reading/end-offsets.ts'
import { PartitionGaps } from '../../../../src-main/records/reading/partition-gaps.ts'
import { CountingFilter } from '../../../../src-main/records/search/filters/counting-filter.ts'
import type { Filter } from '../../../../src-main/records/search/filters/record-filter.ts'
import { createDoneItem } from '../../../../src-main/records/search/resumable-streams.ts'

it('combines gaps with the same cause, and keeps different causes apart', () => {
  const down = (partition: number, detail: string) => createGap('unreachable', { partitions: [partition], detail })
  const deleted = (partition: number, records: number | null) => createGap('deleted', { partitions: [partition], records })
  expect(listGaps(toCoverage([down(10, 'a'), deleted(1, 2), down(3, 'b')], [down(2, 'a'), deleted(0, 5)]))).toEqual([
    'partitions 2 and 10 could not be read: a',
    'up to 7 records in partitions 0 and 1 could not be read, because they were deleted',
    'partition 3 could not be read: b',
  ])
  expect(toCoverage([deleted(1, 2), deleted(2, null)]).gaps).toMatchObject([{ records: null }])
})

describe('the gaps of a partition', () => {
  const throttled = new KafkaClientError('THROTTLING_QUOTA_EXCEEDED')
  /** A number is a pause in milliseconds. */
  type Step = number | ((gaps: PartitionGaps) => void)
  const response = (stable: number, end: number) => (gaps: PartitionGaps) => gaps.noteResponse(0, stable, end)
  const failure = (error: unknown) => (gaps: PartitionGaps) => gaps.noteFailure(0, error)
  const deleted = (from: number, to: number) => (gaps: PartitionGaps) => gaps.noteDeleted(0, from, to)
  const until = (offset: number) => (gaps: PartitionGaps) => gaps.expectUntil(0, offset)
  const follow = (gaps: PartitionGaps) => gaps.expectResponses(0)

  it.each<[string, Step[], string[]]>([
    ['no transaction', [response(9, 9), 60_000], []],
    ['a short transaction', [response(5, 9), 500], []],
    ['a series of short ones', [response(5, 9), 400, response(9, 12), 400], []],
    ['a long one', [response(5, 9), 400, response(5, 12), 101], ['open-transaction 7']],
    ['one that has ended', [response(5, 9), 1_000, response(10, 10)], []],
    ['one that the range ends in', [until(7), until(20), response(5, 9), 1_000], ['open-transaction 2']],
    ['one after the range', [until(5), response(5, 9), 1_000], []],
    ['the same deletion twice', [deleted(2, 6), deleted(2, 6), deleted(0, 2)], ['deleted 6']],
    ['an empty deletion', [deleted(4, 4)], []],
    ['a quota', [failure(throttled)], ['throttled null']],
    [
      'a timeout after a quota',
      [failure(Object.assign(new KafkaClientError('TIMED_OUT'), { cause: throttled }))],
      ['throttled null'],
    ],
    ['a failure that has passed', [failure(throttled), response(9, 9)], []],
    ['a followed partition that responds', [follow, 4_000, response(9, 9), 5_000], []],
    ['one that is silent', [follow, response(9, 9), 5_001], ['unreachable null']],
  ])('%s', (_, steps, expected) => {
    let nowMs = 0
    const gaps = new PartitionGaps(() => nowMs)
    for (const step of steps)
      if (typeof step === 'number') nowMs += step
      else step(gaps)
    expect(gaps.list().map(({ reason, records }) => `${reason} ${records}`)).toEqual(expected)
  })
})

describe('what a healthy topic withholds', () => {
  const listFailures = (note: (gaps: PartitionGaps) => void) => {
    const gaps = new PartitionGaps(() => 0)
    note(gaps)
    return findFailingGaps({ gaps: gaps.list() })
  }

  it.each([
    [6, 0],
    [5, 1],
  ])('with offsets 2 to 5 deleted, and those from %i on required, has %i failures', (requiredFrom, count) => {
    const failures = listFailures(gaps => {
      gaps.noteDeleted(0, 2, 6)
      gaps.requireFrom(0, requiredFrom)
    })
    expect(failures).toHaveLength(count)
  })

  it.each([
    [undefined, false, []],
    [undefined, true, [/^Try again/]],
    ['close to its timeout', false, [/^Try again/]],
    ['hanging', false, [/transactions abort --topic t --partition 0 --start-offset 4$/]],
  ] as const)('a transaction that is %s, with named offsets: %s', (stuckReason, hidesNamedOffsets, advice) => {
    const blocking = { topic: 't', lastStableOffset: 4, hidesNamedOffsets, stuckReason }
    const failures = listFailures(gaps => gaps.noteHeld(0, { from: 5, to: 9 }, blocking))
    expect(failures.map(it => it.advice)).toEqual(advice.map(it => expect.stringMatching(it)))
  })
})

describe('the end of the readable records, with a high watermark of 9', () => {
  it.each<[string, IsolationLevel, number[], number | 'fails', object]>([
    ['no transaction', 'read_committed', [9], 9, { end: 9, held: [], pausedMs: 0 }],
    [
      'a record produced between the lookups',
      'read_committed',
      [8, 11],
      9,
      { end: 11, held: [], pausedMs: 0, wasRepeated: true },
    ],
    ['a transaction that ends', 'read_committed', [5, 5, 5, 10], 9, { end: 10, held: [], pausedMs: 200 }],
    ['one that stays open', 'read_committed', [4, 5], 9, { end: 5, held: [{ partition: 0, from: 5, to: 9 }], pausedMs: 500 }],
    ['read_uncommitted', 'read_uncommitted', [5], 9, { end: 9, held: [], pausedMs: 0 }],
    ['an unknown high watermark', 'read_committed', [5], 'fails', { end: -1, held: [] }],
  ])('%s', async (_, isolation, stableOffsets, highWatermark, expected) => {
    let pausedMs = 0
    const { ends, held, wasRepeated } = await findEndOffsets([0], isolation, {
      async lookUp(_partitions, level) {
        const next = () => (stableOffsets.length > 1 ? stableOffsets.shift() : stableOffsets[0]) ?? 0
        const offset = level === 'read_committed' ? next() : highWatermark
        const result = offset === 'fails' ? ({ offset: -1, error: 'TIMED_OUT' } as const) : ({ offset, error: 'NONE' } as const)
        return [{ topic: 't', partition: 0, at: 'latest', timestampMs: -1, leaderEpoch: 0, ...result }]
      },
      pause: async ms => void (pausedMs += ms),
    })
    expect({ end: ends[0]?.offset, held, wasRepeated, pausedMs }).toMatchObject(expected)
  })

  // Offset 5 is committed, and the high watermark is 9. The first transaction, at offset 2, ends after a second.
  it.each([
    ['waits longer for a transaction that holds back committed records', 9],
    ['accepts a later transaction that holds back only its own records', 7],
  ])('%s', async (_name, laterStableOffset) => {
    let pausedMs = 0
    const { ends, held } = await findEndOffsets([0], 'read_committed', {
      async lookUp(_partitions, level) {
        const offset = level === 'read_uncommitted' ? 9 : pausedMs < 1_000 ? 2 : laterStableOffset
        return [{ topic: 't', partition: 0, at: 'latest', timestampMs: -1, leaderEpoch: 0, offset, error: 'NONE' }]
      },
      pause: async ms => void (pausedMs += ms),
      findCommitted: async ({ from }) => (from <= 5 ? 5 : undefined),
    })
    expect({ end: ends[0]?.offset, held }).toEqual({ end: laterStableOffset, held: [] })
  })
})

describe('a value whose schema is not available', () => {
  const down = { problem: 'the registry is down', isRegistered: false }
  const framed = '0000000007ff01fe80'
  const path: Filter = { kind: 'field', field: 'value.n', equals: { type: 'number', value: '1' } }
  const text: Filter = { kind: 'text', text: 'Lyon', in: 'any', caseSensitive: true }
  const isDown = ['the schema of 1 record could not be fetched: the registry is down']

  it.each<[string, Filter | null, SchemaLookup | 'no registry', string, string[], ChosenDecoder?]>([
    ['a text search', text, down, framed, isDown],
    ['a path, which would blame the JSON', path, down, framed, isDown],
    ['a match that the caller decodes', null, down, framed, isDown],
    ['a combined filter', { kind: 'all', filters: [text] }, down, framed, isDown],
    ['a search in keys', { ...text, in: 'key' }, down, framed, []],
    ['a search in headers', { ...text, in: 'headers' }, down, framed, []],
    ['a chosen decoder', text, down, framed, [], 'hex'],
    ['an unknown id', text, 'missing', framed, ['the schema of 1 record could not be fetched: the registry has no schema 7']],
    [
      'JavaScript without a registry',
      { kind: 'javascript', expression: 'value.n === 3' },
      'no registry',
      framed,
      ['the schema of 1 record could not be fetched: no schema registry is configured'],
    ],
    ['a timestamp without a registry', text, 'no registry', '0000019b00000000', []],
    ['a timestamp that starts like an id', text, 'missing', '0000019b00000000', []],
    ['random bytes that start like an id', text, 'missing', '0071f29b80ff01fe80', []],
  ])('%s', async (_, filter, lookup, hex, expected, value = 'auto') => {
    const schemas = lookup === 'no registry' ? undefined : { get: () => lookup, load: async () => undefined }
    const counting = new CountingFilter(filter, newDecoding({ topic: 't', key: 'auto', value, schemas }), ['value'])
    const record = { ...toKeyRecord(null), value: Buffer.from(hex, 'hex') }
    await counting.loadSchemas([record])
    expect(counting.matches(0, record)).toBe(filter === null)
    expect(listGaps({ gaps: counting.gaps() })).toEqual(expected)
  })
})

it('the last item of a scan names the offsets that are left, apart from those of a partition that failed', () => {
  const remaining = [0, 1].map(partition => ({ partition, fromOffset: 10, toOffset: 15 + partition }))
  const gapsOf = (progress: Partial<ScanProgress>) => {
    const last = createDoneItem({ remaining, coverage: { gaps: [] }, ...progress } as ScanProgress, 'hits-reached', null)
    return last.kind === 'done' && last.coverage.gaps.map(({ reason, partitions, records }) => [reason, partitions, records])
  }
  expect(gapsOf({ remaining: [] })).toEqual([])
  expect(gapsOf({})).toEqual([['limit', [0, 1], 11]])
  expect(gapsOf({ coverage: { gaps: [createGap('throttled', { partitions: [1] })] } })).toEqual([
    ['throttled', [1], null],
    ['limit', [0], 5],
  ])
})

it('only gaps that leave out something selected are failures', () => {
  const failing = (['unreachable', 'open-transaction', 'deleted', 'damaged', 'schema', 'limit', 'group'] as const).map(reason =>
    createGap(reason, { detail: 'cause' }),
  )
  const stated = createGap('limit', { detail: 'cause', isStated: true })
  const coverage = toCoverage([stated, stated, createGap('undecodable', {}), createGap('filter-failed', {})], failing)
  expect(findFailingGaps(coverage)).toEqual(failing)
})
