// A naive topic that knows when each record was really appended, and a group that consumes it.
import type { LagHistory } from '../../../../src-main/contract/views/groups.ts'
import { EndOffsetLookup } from '../../../../src-main/sampling/past-lag/end-offsets/end-offset-lookup.ts'
import type { CommitStep, GroupPast } from '../../../../src-main/sampling/past-lag/commits/group-past.ts'
import type { LogProbe, TopicSettings } from '../../../../src-main/sampling/past-lag/log-probe.ts'
import { rebuildPeriod } from '../../../../src-main/sampling/past-lag/rebuild-period.ts'
import { findWaitingRecords } from '../../../../src-main/sampling/past-lag/waiting-records.ts'
import { knownRecords } from '../../../../src-main/contract/lag.ts'

/** All times of the model are in seconds. */
export interface ModelRecord {
  readonly appended: number
  readonly timestamp?: number | null
  readonly isMarker?: boolean
  readonly isRemoved?: boolean
}

export const toMs = (seconds: number): number => 1_800_000_000_000 + Math.round(seconds * 1_000)
export const toSeconds = (ms: number): number => (ms - toMs(0)) / 1_000
export const every = (interval: number, from: number, until: number): number[] =>
  Array.from({ length: Math.ceil((until - from) / interval) }, (_, index) => from + index * interval)

const topic = 'orders'
const { signal } = new AbortController()
const toTimestampMs = ({ appended, timestamp = appended }: ModelRecord) => (timestamp === null ? -1 : toMs(timestamp))

export class TopicModel {
  readonly logs: readonly (readonly ModelRecord[])[]
  steps: CommitStep[][]
  now = 600
  topicId = 'first'
  startOffset = 0
  offlinePartition = -1
  settings: TopicSettings | undefined = { isCompacted: false, hasLogAppendTime: false }
  /** Whether records that are appended at the same time share a batch. */
  hasBatches = true
  findsMarkers = true
  isReadable = true
  hasCommits = true
  sampledAt: number[] = []
  lookupCount = 0
  witnessSearchCount = 0
  readonly #lookup = new EndOffsetLookup(this.#createProbe())

  /** At each of `commitTimes`, the group commits all records that have been appended. */
  constructor(logs: readonly (readonly ModelRecord[])[], commitTimes: readonly number[]) {
    this.logs = logs
    this.steps = logs.map(log =>
      commitTimes
        .map(time => ({ atMs: toMs(time), offset: log.findLastIndex(it => it.appended < time && !it.isMarker) + 1 }))
        .filter((step, index, steps) => step.offset !== steps[index - 1]?.offset),
    )
  }

  readTruth(time: number) {
    return this.logs.map((log, partition) => {
      const committed = Number(this.steps[partition]?.findLast(it => it.atMs <= toMs(time))?.offset)
      const endOffset = log.findLastIndex(it => it.appended < time) + 1
      const oldest = log.slice(committed, endOffset).find(it => !it.isMarker)
      return { topic, partition, committed, endOffset, lag: endOffset - committed, age: time - (oldest?.appended ?? time) }
    })
  }

  /** `shownSeconds` decides the step, which is 10 s by default. Multiples of 50 s are then on the grid. */
  async rebuild(shownSeconds = 1_800, until = 600) {
    const period = { fromMs: toMs(0), toMs: toMs(until) }
    const range = { ...period, fromMs: toMs(until - shownSeconds) }
    const request = { ...this.#describe(), range, period, commits: this.#readCommits(toMs(until + 30)) }
    const list = async () => {
      this.witnessSearchCount += 1
      return []
    }
    const witnessSource = { list, read: () => Promise.reject(new Error('no group was listed')) }
    const { history, omissions, ...found } = await rebuildPeriod(this.#lookup, { ...request, witnessSource })
    const { samples } = history
    return {
      samples,
      omissions,
      ...found,
      reasons: [...new Set(omissions.map(it => it.reason))],
      peak: Math.max(0, ...samples.map(it => knownRecords(it.lag) ?? 0)),
      at: (time: number) => samples.find(it => it.atMs === toMs(time)),
    }
  }

  findWaiting(time: number) {
    return findWaitingRecords(this.#lookup, { ...this.#describe(), atMs: toMs(time) })
  }

  #describe() {
    const sumEnds = (time: number) => this.readTruth(time).reduce((sum, it) => sum + it.endOffset, 0)
    const samples = this.sampledAt.map(time => {
      const lags = this.readTruth(time).map(it => it.lag)
      const lag = { kind: 'exact', records: lags.reduce((sum, it) => sum + it) } as const
      const appendedPerSecond = (sumEnds(time) - sumEnds(time - 10)) / 10
      return { atMs: toMs(time), lags, lag, lagMs: null, committedPerSecond: null, appendedPerSecond }
    })
    const partitions = this.logs.map((_, partition) => ({ topic, partition }))
    const sampled: LagHistory = { group: 'billing', partitions, samples, restartsAtMs: [] }
    return { group: 'billing', topics: [topic], sampled, readCommits: () => this.#readCommits(), signal }
  }

  async #readCommits(untilMs = Infinity): Promise<GroupPast | undefined> {
    if (!this.hasCommits) return undefined
    const partitions = this.steps.map((steps, partition) => ({ topic, partition, steps: steps.filter(it => it.atMs <= untilMs) }))
    return {
      fromMs: 0,
      toMs: Math.min(untilMs, toMs(this.now)),
      partitions,
      events: [],
      activity: [],
      omissions: [],
      remainingBytes: null,
      downloadedBytes: 0,
      isDone: true,
    }
  }

  #createProbe(): LogProbe {
    const after = (delayMs: number, callback: () => void) => {
      this.now += delayMs / 1_000
      queueMicrotask(callback)
      return () => {}
    }
    const exists = (record: ModelRecord, offset: number) =>
      offset >= this.startOffset && record.appended < this.now && !record.isRemoved
    return {
      clock: { nowMs: () => toMs(this.now), monotonicMs: () => toMs(this.now) },
      timers: { after, soon: callback => after(0, callback) },
      readSettings: async () => [this.settings],
      readBounds: async () => {
        const partitions = this.readTruth(this.now).map(it =>
          it.partition === this.offlinePartition
            ? { ...it, startOffset: -1, endOffset: -1, failure: 'no leader' }
            : { ...it, startOffset: this.startOffset },
        )
        return [{ topicId: this.topicId, partitions }]
      },
      findOffsets: async queries =>
        queries.map(({ partition, timestampMs }) => {
          this.lookupCount += 1
          const log = this.logs[partition] ?? []
          const offset = log.findIndex(
            (it, index) => toTimestampMs(it) >= timestampMs && exists(it, index) && (this.findsMarkers || !it.isMarker),
          )
          return log[offset] === undefined ? null : { offset, timestampMs: toTimestampMs(log[offset]) }
        }),
      readBatch: async ({ partition }, offset) => {
        const log = this.logs[partition] ?? []
        const first = log.find((it, index) => index >= offset && exists(it, index))
        if (first === undefined || !this.isReadable) return null
        const batch = this.hasBatches ? log.filter(it => it.appended === first.appended) : [first]
        return {
          baseOffset: log.indexOf(batch[0] ?? first),
          baseTimestampMs: toTimestampMs(batch[0] ?? first),
          maxTimestampMs: Math.max(...batch.map(toTimestampMs)),
          hasGaps: first !== log[offset],
          isTransactional: log.some(it => it.isMarker),
          markerCount: first.isMarker ? 1 : 0,
          downloadedBytes: 100,
        }
      },
    }
  }
}
