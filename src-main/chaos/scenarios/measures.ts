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
const everyMs = 500
const requestTimeoutMs = 1_000
/** If the scenario names no group, the chart adds up at most this many. */
const groupsMax = 20
/** An older measurement is shown as unknown. */
const freshMs = 2_500

interface Parts {
  readonly tools: RunTools
  readonly client: KafkaClient
  readonly journal: Journal
  readonly starts: Offsets
  readonly groups: readonly string[]
}

interface Figure {
  readonly atMs: number
  readonly value: number
}

/** Measures rates and lags until the tools are aborted. Lag has its own loop, since a fault may block it. */
export class Measures {
  samples: readonly ScenarioSample[] = []
  /** These lists are bounded by the length of the run. */
  readonly lags = new Map<string, ScenarioLag[]>()
  readonly #parts: Parts
  #lag: Figure | undefined
  /** The highest total lag since the last sample, so that the chart shows the same peak as the verdicts. */
  #peak = 0
  #counts: { readonly atMs: number; readonly produced: number; readonly consumed: number }
  #sampleEveryMs = everyMs

  constructor(parts: Parts, startMs: number) {
    this.#parts = parts
    this.#counts = { atMs: startMs, produced: parts.journal.produced, consumed: parts.journal.consumed }
    for (const step of [() => this.#measureLag(), async () => this.#sample(startMs)]) void this.#repeat(step)
  }

  async #repeat(step: () => Promise<void>): Promise<void> {
    while (!this.#parts.tools.signal.aborted) {
      await step().catch(() => undefined)
      await pause(everyMs, undefined, { signal: this.#parts.tools.signal }).catch(() => undefined)
    }
  }

  /** At the limit, drops every other sample and halves the sampling rate. */
  #sample(startMs: number): void {
    const { produced, consumed, hasOverflowed } = this.#parts.journal
    const atMs = Date.now()
    const before = this.#counts
    if (atMs - before.atMs < this.#sampleEveryMs * 0.9) return
    const rateOf = (count: number) => (hasOverflowed ? null : Math.round((count * 1_000) / (atMs - before.atMs)))
    const lag = this.#lag !== undefined && atMs - this.#lag.atMs < freshMs ? Math.max(this.#peak, this.#lag.value) : null
    this.#counts = { atMs, produced, consumed }
    this.#peak = 0
    if (this.samples.length === samplesMax) {
      this.samples = this.samples.filter((_, index) => index % 2 === 0)
      this.#sampleEveryMs *= 2
    }
    const rates = { writtenPerSecond: rateOf(produced - before.produced), readPerSecond: rateOf(consumed - before.consumed) }
    this.samples = [...this.samples, { atMs: atMs - startMs, ...rates, lag }]
  }

  async #measureLag(): Promise<void> {
    const { client, groups: named } = this.#parts
    const listed = async () =>
      (await listGroups(client, { timeoutMs: requestTimeoutMs })).groups.slice(0, groupsMax).map(it => it.groupId)
    const lags = await Promise.allSettled((named.length > 0 ? named : await listed()).map(group => this.#lagOf(group)))
    const known = lags.flatMap(it => (it.status === 'fulfilled' ? (it.value ?? []) : []))
    if (known.length === 0 || lags.some(it => it.status === 'rejected')) return
    this.#lag = { atMs: Date.now(), value: known.reduce((sum, lag) => sum + lag, 0) }
    this.#peak = Math.max(this.#peak, this.#lag.value)
  }

  /** Undefined if the group has committed nothing. A partition without a commit counts from the start of the run. */
  async #lagOf(group: string): Promise<number | undefined> {
    const { client, starts, groups } = this.#parts
    const limit = { timeoutMs: requestTimeoutMs }
    const commits = (await committedOffsets(client, group, limit)).filter(it => it.offset >= 0)
    const atMs = Date.now()
    if (commits.length === 0) return undefined
    const topics = await Promise.all([...new Set(commits.map(it => it.topic))].map(topic => client.topic(topic, limit)))
    const partitions = topics.flatMap(it => it.partitions.map(({ partition }) => ({ topic: it.name, partition })))
    const ends = await readEndOffsets(client, partitions, requestTimeoutMs)
    if (ends.size < partitions.length) throw new Error('a leader does not respond')
    const committed = new Map(commits.map(it => [partitionName(it.topic, it.partition), it.offset]))
    const lag = [...ends].reduce((sum, [name, end]) => sum + Math.max(0, end - (committed.get(name) ?? starts.get(name) ?? 0)), 0)
    if (groups.includes(group)) this.lags.set(group, [...(this.lags.get(group) ?? []), { atMs, lag }])
    return lag
  }
}
