// Measures the produce rate, the consume rate and the lag during a chaos scenario, for its chart and for the verdicts on its expectations.
import { setTimeout as pause } from 'node:timers/promises'
import { committedOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { listGroups } from '../../../broker-core/client/admin/groups.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { partitionName } from '../../../broker-core/kafka/model/ids.ts'
import type { Journal } from '../../../broker-core/traffic/journal/journal.ts'
import type { ScenarioSample } from '../../contract/views/scenarios.ts'
import type { RunTools } from '../../local-cluster/run-tools.ts'
import { readEndOffsets } from './read-logs.ts'
import type { Offsets } from './verdicts/run-evidence.ts'
import type { ScenarioLag } from './verdicts/verdict.ts'

const samplesMax = 600
const pollIntervalMs = 500
const requestTimeoutMs = 1_000
/** If the scenario names no group, the chart adds up at most this many. */
const groupsMax = 20
/** A lag that was measured longer ago than this is shown as unknown. */
const lagAgeMaxMs = 2_500

interface MeasureSources {
  readonly tools: RunTools
  readonly client: KafkaClient
  /** The brokers' record of the run's requests. It counts produced and consumed records, but stops recording when it overflows. */
  readonly journal: Journal
  /** The offset of each partition at the start of the run. */
  readonly starts: Offsets
  /** The groups that the scenario names. */
  readonly groups: readonly string[]
}

interface LagMeasurement {
  readonly atMs: number
  readonly value: number
}

/** Measures from its construction until `tools.signal` aborts. The lag has its own loop, because a fault may block its requests. */
export class Measures {
  samples: readonly ScenarioSample[] = []
  /** Every lag measurement of each group that the scenario names. Only the length of the run limits these lists. */
  readonly lags = new Map<string, ScenarioLag[]>()
  readonly #sources: MeasureSources
  #latestLag: LagMeasurement | undefined
  /** The highest total lag since the last sample, so that the chart shows the same peak as the verdicts. */
  #peakLag = 0
  #lastCounts: { readonly atMs: number; readonly produced: number; readonly consumed: number }
  #sampleEveryMs = pollIntervalMs

  constructor(sources: MeasureSources, startMs: number) {
    this.#sources = sources
    this.#lastCounts = { atMs: startMs, produced: sources.journal.produced, consumed: sources.journal.consumed }
    void this.#repeat(() => this.#measureTotalLag())
    void this.#repeat(async () => this.#addSample(startMs))
  }

  /** Errors are ignored, because requests are expected to fail during a fault. */
  async #repeat(step: () => Promise<void>): Promise<void> {
    while (!this.#sources.tools.signal.aborted) {
      await step().catch(() => undefined)
      await pause(pollIntervalMs, undefined, { signal: this.#sources.tools.signal }).catch(() => undefined)
    }
  }

  /** Adds a sample to the chart if one is due. At `samplesMax`, it drops every other sample and halves the sampling rate. */
  #addSample(startMs: number): void {
    const { produced, consumed, hasOverflowed } = this.#sources.journal
    const atMs = Date.now()
    const previousCounts = this.#lastCounts
    // The 10% tolerance keeps a timer that fires slightly early from skipping a sample.
    if (atMs - previousCounts.atMs < this.#sampleEveryMs * 0.9) return
    // Once the journal has overflowed, its counts no longer grow, so the rates are unknown.
    const toPerSecond = (count: number) => (hasOverflowed ? null : Math.round((count * 1_000) / (atMs - previousCounts.atMs)))
    const latestLag = this.#latestLag
    const isLagRecent = latestLag !== undefined && atMs - latestLag.atMs < lagAgeMaxMs
    const lag = isLagRecent ? Math.max(this.#peakLag, latestLag.value) : null
    this.#lastCounts = { atMs, produced, consumed }
    this.#peakLag = 0
    if (this.samples.length === samplesMax) {
      this.samples = this.samples.filter((_, index) => index % 2 === 0)
      this.#sampleEveryMs *= 2
    }
    const rates = {
      writtenPerSecond: toPerSecond(produced - previousCounts.produced),
      readPerSecond: toPerSecond(consumed - previousCounts.consumed),
    }
    this.samples = [...this.samples, { atMs: atMs - startMs, ...rates, lag }]
  }

  async #measureTotalLag(): Promise<void> {
    const { client, groups: namedGroups } = this.#sources
    const groups = namedGroups.length > 0 ? namedGroups : await listFirstGroups(client)
    const results = await Promise.allSettled(groups.map(group => this.#measureGroupLag(group)))
    // If a group could not be measured, the total would be too low, so this round is discarded.
    if (results.some(it => it.status === 'rejected')) return
    const knownLags = results.flatMap(it => (it.status === 'fulfilled' && it.value !== undefined ? [it.value] : []))
    // Until some group has committed an offset, the lag is unknown rather than 0.
    if (knownLags.length === 0) return
    this.#latestLag = { atMs: Date.now(), value: knownLags.reduce((sum, lag) => sum + lag, 0) }
    this.#peakLag = Math.max(this.#peakLag, this.#latestLag.value)
  }

  /**
   * Returns the group's lag in all topics for which it has committed offsets, or undefined if it has committed nothing. A partition without
   * a commit counts from the start of the run. If the scenario names the group, the result is also added to `lags`.
   */
  async #measureGroupLag(group: string): Promise<number | undefined> {
    const { client, starts, groups: namedGroups } = this.#sources
    const requestOptions = { timeoutMs: requestTimeoutMs }
    const commits = (await committedOffsets(client, group, requestOptions)).filter(it => it.offset >= 0)
    const atMs = Date.now()
    if (commits.length === 0) return undefined
    const topics = await Promise.all([...new Set(commits.map(it => it.topic))].map(topic => client.topic(topic, requestOptions)))
    const partitions = topics.flatMap(it => it.partitions.map(({ partition }) => ({ topic: it.name, partition })))
    const ends = await readEndOffsets(client, partitions, requestTimeoutMs)
    if (ends.size < partitions.length) throw new Error('a leader does not respond')
    const committed = new Map(commits.map(it => [partitionName(it.topic, it.partition), it.offset]))
    const findPosition = (name: string) => committed.get(name) ?? starts.get(name) ?? 0
    const lag = [...ends].reduce((sum, [name, end]) => sum + Math.max(0, end - findPosition(name)), 0)
    if (namedGroups.includes(group)) this.lags.set(group, [...(this.lags.get(group) ?? []), { atMs, lag }])
    return lag
  }
}

async function listFirstGroups(client: KafkaClient): Promise<readonly string[]> {
  const { groups } = await listGroups(client, { timeoutMs: requestTimeoutMs })
  return groups.slice(0, groupsMax).map(it => it.groupId)
}
