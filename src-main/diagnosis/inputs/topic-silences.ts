// Finds the topics that have stopped receiving records. A topic that the sampler has just seen growing costs no request.
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { minuteMs } from '../../shared/time/time-units.ts'
import { getEndOffsetLookup } from '../../sampling/past-lag/past-lag.ts'
import { classifySilence, examineTopic, isUsualGap, silenceMinMs, type TopicPattern } from './silence-rule.ts'

/** The same object stands for a silence for as long as it lasts. */
export interface Silence {
  readonly topic: string
  readonly sinceMs: number
  /** False if only record timestamps show when it began. */
  readonly wasSampled: boolean
  readonly pattern: TopicPattern
}

interface Examination {
  /** Any record changes this. */
  readonly endOffsetSum: number
  readonly atMs: number
  readonly result: Promise<Silence | 'recent' | 'old' | 'failed'>
}

/** Each costs up to 80 offset lookups. */
const partitionsMax = 128
const topicsMax = 1_000
const retryAfterMs = { recent: 5_000, failed: minuteMs }
/** For this long, a topic's usual gaps excuse another one without new lookups. */
const patternMaxAgeMs = 10 * minuteMs

export class TopicSilences {
  readonly #monitor: ConnectionMonitor
  readonly #examinations = new Map<string, Examination>()

  constructor(monitor: ConnectionMonitor) {
    this.#monitor = monitor
  }

  /** False if the sampler has seen a record arrive lately. */
  mayBeSilent(topic: string): boolean {
    const ends = this.#monitor.sampler.topic(topic)?.history.describeLastEnds()
    return ends !== undefined && ends.partitionCount <= partitionsMax && ends.atMs - (ends.grewAfterMs ?? 0) >= silenceMinMs
  }

  /** Undefined if the topic is receiving records, is quiet as usual, or could not be examined. */
  async find(topic: string): Promise<{ readonly silence: Silence; readonly isUnusual: boolean } | undefined> {
    const ends = this.#monitor.sampler.topic(topic)?.history.describeLastEnds()
    if (ends === undefined || !this.mayBeSilent(topic)) return undefined
    const { endOffsetSum, atMs, grewAfterMs } = ends
    const earlier = this.#examinations.get(topic)
    const earlierResult = await earlier?.result
    const ageMs = atMs - (earlier?.atMs ?? -Infinity)
    const isLasting =
      typeof earlierResult === 'object' || earlierResult === 'old' || ageMs < retryAfterMs[earlierResult ?? 'failed']
    const isCurrent = earlier?.endOffsetSum === endOffsetSum && isLasting
    if (!isCurrent && typeof earlierResult === 'object' && grewAfterMs !== undefined && ageMs < patternMaxAgeMs) {
      const { usualGapMs } = earlierResult.pattern
      if (usualGapMs !== Infinity && isUsualGap(atMs - grewAfterMs, { usualGapMs })) return undefined
    }
    // Another group may have started an examination meanwhile.
    if (!isCurrent && this.#examinations.get(topic) === earlier) {
      this.#examinations.delete(topic)
      this.#examinations.set(topic, { endOffsetSum, atMs, result: this.#examine(topic, atMs, grewAfterMs).catch(() => 'failed') })
      const [oldest = ''] = this.#examinations.keys()
      if (this.#examinations.size > topicsMax) this.#examinations.delete(oldest)
    }
    const silence = await this.#examinations.get(topic)?.result
    if (typeof silence !== 'object') return undefined
    const kind = classifySilence(atMs - silence.sinceMs, silence.pattern)
    return kind === 'usual' ? undefined : { silence, isUnusual: kind === 'unusual' }
  }

  async hasFailed(topic: string): Promise<boolean> {
    return this.mayBeSilent(topic) && (await this.#examinations.get(topic)?.result) === 'failed'
  }

  async #examine(topic: string, nowMs: number, grewAfterMs: number | undefined): Examination['result'] {
    const signal = this.#monitor.sampler.stopped
    const lookup = getEndOffsetLookup(this.#monitor)
    const logs = await lookup.open([topic], nowMs, signal)
    const pattern = await examineTopic(async moments => {
      await lookup.lookUp(
        moments.flatMap(atMs => logs.map(log => ({ log, atMs }))),
        signal,
      )
      const found = moments.map(atMs => Math.min(...logs.map(log => log.findSpan(atMs)?.toMs ?? Number.NaN)))
      if (found.some(Number.isNaN)) throw new Error(`The offsets of ${topic} could not be looked up.`)
      return found
    }, Math.floor(nowMs))
    if (typeof pattern === 'string') return pattern
    // Records can arrive long after their timestamps.
    const sinceMs = Math.max(pattern.lastRecordMs, grewAfterMs ?? 0)
    return { topic, sinceMs, wasSampled: grewAfterMs !== undefined, pattern }
  }
}
