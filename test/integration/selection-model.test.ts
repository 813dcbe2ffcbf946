// Compares a selection with a naive model, on logs with late timestamps, transactions of every outcome, and compaction.
import { array, assert, asyncProperty, constant, constantFrom, integer, oneof, option, record } from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { listOffsets } from '../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { describeConfigs } from '../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { parseSelection } from '../../src-main/cli/own/records/selection-options.ts'
import { contract } from '../../src-main/contract/contract.ts'
import type { BrowseItem } from '../../src-main/contract/views/browse.ts'
import { findFailingGaps } from '../../src-main/contract/coverage.ts'
import { newDecoding } from '../../src-main/formats/decoders/decoding.ts'
import { emitPrintedRecords } from '../../src-main/records/browse/emit-records.ts'
import { type ScriptedCluster, scriptedCluster } from '../helpers/fakes/scripted-cluster.ts'
import { env } from '../helpers/system/loopback.ts'
import { ScriptedLog } from '../helpers/fakes/scripted-log.ts'

const toMs = (minute: number): number => Date.UTC(2026, 2, 10, 10, minute)
const minute = integer({ min: 0, max: 9 })
/** The producer 0 is not transactional. `compacted` offsets precede the batch. */
const batch = record({
  producer: constantFrom(0, 1, 1, 2),
  minutes: array(minute, { minLength: 1, maxLength: 3 }),
  compacted: constantFrom(0, 0, 2, 200_000),
})
const marker = record({ producer: constantFrom(1, 2), commits: constantFrom(true, false) })
const histories = array(oneof({ arbitrary: batch, weight: 2 }, { arbitrary: marker, weight: 1 }), { maxLength: 12, size: 'max' })
const requests = record({
  start: oneof(constant({}), record({ from: minute }), record({ first: integer({ min: 0, max: 8 }) })),
  minutes: option(integer({ min: 1, max: 9 })),
  isolation: constantFrom('read_committed', 'read_committed', 'read_uncommitted'),
})

type Step = { producer: number; minutes: number[]; compacted: number } | { producer: number; commits: boolean }

interface ModelRecord {
  readonly offset: number
  readonly timestamp: number
  readonly producer: number
  state: 'committed' | 'aborted' | 'open'
}

function serve(cluster: ScriptedCluster, history: readonly Step[]): ModelRecord[] {
  const log = new ScriptedLog()
  const model: ModelRecord[] = []
  for (const step of history) {
    const { producer } = step
    if ('commits' in step) {
      log.end(producer, step.commits)
      for (const it of model)
        if (it.producer === producer && it.state === 'open') it.state = step.commits ? 'committed' : 'aborted'
      continue
    }
    // The cleaner stops at the last stable offset, and keeps the last batch before it.
    if (producer === 0 && log.lastStableOffset() === log.endOffset) log.endOffset += step.compacted
    const state = producer === 0 ? 'committed' : 'open'
    model.push(
      ...step.minutes.map((it, index) => ({ offset: log.endOffset + index, timestamp: toMs(it), producer, state }) as const),
    )
    const records = step.minutes.map(it => ({ timestampMs: toMs(it), key: null, value: Uint8Array.of(0x78) }))
    const transaction = { transactional: true, producerId: producer, producerEpoch: 0, baseSequence: 0 }
    log.append([], { records, ...(producer !== 0 && transaction) })
  }
  log.serve(cluster)
  cluster.answer(listOffsets, ({ topics, isolationLevel }) => {
    const end = isolationLevel === 1 ? log.lastStableOffset() : log.endOffset
    const findOffset = (timestamp: number) =>
      timestamp === -1
        ? end
        : timestamp === -2
          ? 0
          : (model.find(it => it.timestamp >= timestamp && it.offset < end)?.offset ?? -1)
    const respond = ({ partitionIndex, timestamp }: { partitionIndex: number; timestamp: number }) => ({
      partitionIndex,
      errorCode: 0,
      leaderEpoch: 1,
      timestamp: -1,
      offset: findOffset(timestamp),
    })
    return { throttleTimeMs: 0, topics: topics.map(({ name, partitions }) => ({ name, partitions: partitions.map(respond) })) }
  })
  return model
}

it('selects the records of a naive model, and reports committed ones behind an open transaction', async () => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  cluster.answer(describeConfigs, () => describeConfigs.response.zero)
  // The transactions never end, so the short pauses between the lookups are left out.
  const timers: typeof env.timers = { ...env.timers, after: (ms, run) => env.timers.after(ms <= 100 ? 0 : ms, run) }
  const client = cluster.client({}, { timers })
  onTestFinished(() => client.close())
  await client.refresh(['t'])
  const decoding = newDecoding({ topic: 't', key: 'auto', value: 'auto' })

  const holds = asyncProperty(histories, requests, async (history, { start, minutes, isolation }) => {
    const model = serve(cluster, history)
    const { from, first } = start as { from?: number; first?: number }
    const untilMs = minutes === null ? undefined : toMs((from ?? 0) + minutes)
    const flags = {
      from: from === undefined ? undefined : String(toMs(from)),
      until: untilMs?.toString(),
      offsets: first === undefined ? undefined : `${first}..`,
      isolation,
    }
    const selection = parseSelection(flags, { onNote: () => undefined })
    const request = contract['records.browse'].input.parse({
      connection: 'c',
      topic: 't',
      ...selection,
      keeps: 'first',
      count: 100,
    })
    const items: BrowseItem[] = []
    await emitPrintedRecords(request, { client, decoding, signal: new AbortController().signal }, item => items.push(item))
    const offsets = items.flatMap(item => (item.kind === 'record' ? [item.record.offset] : []))
    const gaps = items.flatMap(item => (item.kind === 'done' ? item.coverage.gaps : []))

    const isCommittedOnly = isolation === 'read_committed'
    const selected = model
      .filter(it => it.offset >= (first ?? 0) && it.timestamp >= toMs(from ?? 0) && it.timestamp < (untilMs ?? Infinity))
      .filter(it => !isCommittedOnly || it.state === 'committed')
    const endOffset = (isCommittedOnly ? model.find(it => it.state === 'open')?.offset : undefined) ?? Infinity
    expect(offsets).toEqual(selected.map(it => it.offset).filter(offset => offset < endOffset))
    expect(gaps.map(it => it.reason)).toEqual(offsets.length < selected.length ? ['open-transaction'] : [])
    expect(findFailingGaps({ gaps })).toEqual((first ?? 0) > endOffset ? gaps : [])
  })
  await assert(holds, { numRuns: 400 })
})
