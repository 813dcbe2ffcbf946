// Produces the input records of a failure scenario. A "feed" sends records to one topic at a planned rate, while the scenario's timeline
// injects faults. The timeline's clock stops whenever it waits for the application under test, so the length of a run is not known.
// With a "fixed input" (`inputSize`), exactly that many records are sent however long it takes, so that runs can be compared.
import { setTimeout as pause } from 'node:timers/promises'
import type { Producer } from '../../../broker-core/client/node/index.ts'
import type { ProducerRecord } from '../../../broker-core/client/producer/producer-types.ts'
import { feedingClient } from '../../../broker-core/traffic/faults/fault.ts'
import type { Journal } from '../../../broker-core/traffic/journal/journal.ts'
import { messageOf } from '../../base/process/process-end.ts'
import type { RunTools } from '../../local-cluster/run-tools.ts'
import type { PoisonFeed, Scenario, SteadyFeed } from './scenario.ts'

export type InputRecord = Pick<ProducerRecord, 'key' | 'value' | 'headers'>

/** The user's own records, which replace the generated ones. */
export interface InputSource {
  /** Infinite for records that are generated from a schema. */
  readonly size: number
  /** `number` counts from 1. A record without a key gets a generated one. */
  recordAt(number: number): InputRecord
}

/** What a feed needs to know about the timeline. */
interface FeedClock {
  /** The time on the timeline's clock. */
  readonly positionMs: number
  /** While the timeline waits for the application, every feed that has begun keeps producing. */
  readonly isWaiting: boolean
  readonly areFaultsOver: boolean
  readonly hasEnded: boolean
}

const stepMs = 50
/** A limited source is slowed down so that its remaining records would last this long, because it is unknown how long the run will wait. */
const reserveSeconds = 15
/** Like all rates here, in records per second. */
const rateMin = 0.5
/** A feed slows to this rate for an application that has fallen behind. It never stops, because lost records look like a backlog too. */
const rateDuringBacklog = 2

interface FeedState {
  /** How many records of the source are left. */
  readonly left: number
  /** How many records have no output yet, assuming one output for each. For a fixed input, how many have not been fetched. */
  readonly backlog: number
  readonly isWaiting: boolean
}

/** Returns the planned rate, or a lower one if the source is running out or the application has fallen behind. */
export function chooseRate(feed: Pick<SteadyFeed, 'rate' | 'backlog'>, { left, backlog, isWaiting }: FeedState): number {
  // Time spent waiting is not part of the plan, so it must not leave a slow application with more than one second's records.
  const backlogMaxWhileWaiting = isWaiting ? feed.rate : Number.POSITIVE_INFINITY
  const backlogMax = Math.min(feed.backlog ?? Number.POSITIVE_INFINITY, backlogMaxWhileWaiting)
  const rateForSource = Math.max(rateMin, left / reserveSeconds)
  const rateForApplication = backlog < backlogMax ? feed.rate : rateDuringBacklog
  return Math.min(feed.rate, rateForSource, rateForApplication)
}

/** Skips the first `count` records of a source. If fewer than `count` would be left, none are skipped. */
const skipRecords = (source: InputSource, count: number): InputSource =>
  source.size < 2 * count ? source : { size: source.size - count, recordAt: number => source.recordAt(count + number) }

/** Produces the records of a scenario's feeds. */
export class Feeder {
  /** Whether there were no records left to produce before the faults were over. */
  ranOut = false
  readonly #tools: RunTools
  readonly #source: InputSource | undefined
  readonly #producer: Producer
  /** Counts the records that the brokers have acknowledged to any producer, and those that applications have fetched. */
  readonly #journal: Pick<Journal, 'produced' | 'consumed'>
  readonly #inputSize: number | undefined
  /** How many input records earlier runs have used. This run continues after them. */
  readonly #usedRecords: number
  #sentCount = 0
  #abortedCount = 0
  #acknowledgedCount = 0
  #transactionalProducerCount = 0

  constructor(
    tools: RunTools,
    source: InputSource | undefined,
    journal: Pick<Journal, 'produced' | 'consumed'>,
    { inputSize, usedRecords = 0 }: Pick<Scenario, 'inputSize' | 'usedRecords'>,
  ) {
    this.#usedRecords = usedRecords
    this.#inputSize = inputSize && Math.min(inputSize, source?.size ?? inputSize)
    this.#tools = tools
    this.#journal = journal
    this.#source = source && skipRecords(source, usedRecords)
    this.#producer = this.#createProducer()
  }

  /** Records that were sent in aborted transactions don't count towards a fixed input. */
  get #recordsLeft(): number {
    if (this.#inputSize !== undefined) return this.#inputSize - (this.#sentCount - this.#abortedCount)
    return (this.#source?.size ?? Number.POSITIVE_INFINITY) - this.#sentCount
  }

  /** Sends a record that the application cannot parse to partition 0, and returns its offset. */
  sendPoison({ topic, poison }: PoisonFeed): Promise<number> {
    return withTopicInErrors(topic, async () => (await this.#producer.send({ topic, partition: 0, value: poison })).offset)
  }

  /**
   * Produces a feed's records, and resolves when the timeline has ended and all are acknowledged. If `feed.isAborted` is set, they are
   * sent in transactions that are then aborted.
   */
  run(feed: SteadyFeed, clock: FeedClock): Promise<void> {
    return withTopicInErrors(feed.topic, async () => {
      const producer = feed.isAborted
        ? this.#createProducer(`${feedingClient}-${++this.#transactionalProducerCount}`)
        : this.#producer
      if (feed.isAborted) await producer.initTransactions()
      const failures: Error[] = []
      const onDelivery = (error: Error | null | undefined) => {
        if (error) failures[0] ??= error
        else this.#acknowledgedCount += 1
      }
      for await (const count of this.#pace(feed, clock)) {
        if (feed.isAborted) producer.beginTransaction()
        for (let sent = 0; sent < count && this.#recordsLeft > 0; sent += 1) producer.send(this.#nextRecord(feed), onDelivery)
        // Without the flush, an abort would discard the records before they reach the log.
        if (feed.isAborted) await producer.flush().then(() => producer.abortTransaction())
        if (failures.length > 0) break
      }
      await producer.flush()
      if (failures[0] !== undefined) throw failures[0]
    })
  }

  /** At each step, yields how many records are due: for the time by which the timeline has advanced, and for the time spent waiting. */
  async *#pace(feed: SteadyFeed, clock: FeedClock): AsyncGenerator<number> {
    const { atMs: startMs, forMs: durationMs } = feed
    let lastPlannedMs = 0
    // Fractions of a record carry over to the next step.
    let dueRecords = 0
    let lastStepAtMs = Date.now()
    for (let isLast = false; !isLast; await pause(stepMs, undefined, { signal: this.#tools.signal })) {
      isLast = clock.hasEnded
      // How much of the feed's planned duration has passed.
      const plannedMs = Math.min(durationMs, Math.max(0, clock.positionMs - startMs))
      const waitedMs = clock.isWaiting && clock.positionMs >= startMs ? Date.now() - lastStepAtMs : 0
      const left = this.#recordsLeft
      const isFixed = this.#inputSize !== undefined
      // The application's outputs are all produced records minus the feeds' own.
      const processedCount = isFixed ? this.#journal.consumed : this.#journal.produced - this.#acknowledgedCount
      const backlog = this.#sentCount - this.#abortedCount - processedCount
      this.ranOut ||= left === 0 && !clock.areFaultsOver
      const rate = chooseRate(feed, { left, backlog, isWaiting: clock.isWaiting })
      dueRecords += (rate * (plannedMs - lastPlannedMs + waitedMs)) / 1_000
      lastPlannedMs = plannedMs
      lastStepAtMs = Date.now()
      const sendsRestAtOnce = isFixed && clock.areFaultsOver && !feed.isAborted
      // The tiny subtraction keeps a floating-point error from being rounded up to a whole record.
      const count = sendsRestAtOnce ? left : Math.ceil(dueRecords - 1e-6)
      dueRecords -= count
      if (count > 0) yield count
    }
  }

  #nextRecord({ topic, keys: keyCount, value, isAborted }: SteadyFeed): ProducerRecord {
    this.#sentCount += 1
    if (isAborted) this.#abortedCount += 1
    const number = this.#chooseRecordNumber(isAborted)
    const keyNumber = keyCount === undefined ? number : ((number - 1) % keyCount) + 1
    const key = this.#source?.recordAt(keyNumber).key ?? `${topic}-${this.#usedRecords + keyNumber}`
    return {
      topic,
      ...(this.#source?.recordAt(number) ?? { value: value.replaceAll('{n}', String(this.#usedRecords + number)) }),
      key,
    }
  }

  /**
   * Returns the number of the input record to send now. A fixed input must have the same records in every run, so aborted records are
   * taken from after its end, and wrap around to the start of the source.
   */
  #chooseRecordNumber(isAborted: boolean): number {
    if (this.#inputSize === undefined) return this.#sentCount
    if (!isAborted) return this.#sentCount - this.#abortedCount
    return ((this.#inputSize + this.#abortedCount - 1) % (this.#source?.size ?? Number.POSITIVE_INFINITY)) + 1
  }

  #createProducer(transactionalId?: string) {
    return this.#tools.producer<Uint8Array | string, Uint8Array | string>({
      'client.id': feedingClient,
      logger: null,
      'delivery.timeout.ms': 3_600_000,
      'request.timeout.ms': 5_000,
      ...(transactionalId !== undefined && { 'transactional.id': transactionalId }),
    })
  }
}

async function withTopicInErrors<T>(topic: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write()
  } catch (error) {
    throw new Error(`the scenario could not write to ${topic}: ${messageOf(error)}`, { cause: error })
  }
}
