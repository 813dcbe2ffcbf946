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
import { FeedInput } from './feed-input.ts'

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

/** A feed sends the records that are due at this interval. */
const stepMs = 50
/** A limited source is slowed down so that its remaining records would last this long, because it is unknown how long the run will wait. */
const reserveSeconds = 15
/** A source that is running out is not slowed down below this rate. All rates in this file are in records per second. */
const rateMin = 0.5
/** The rate for an application that has fallen behind. It is not 0, because a backlog of lost records would stop the feed forever. */
const rateDuringBacklog = 2
/** Subtracted before rounding up, so that a floating-point error does not become a whole record. */
const roundingTolerance = 1e-6

interface FeedState {
  /** How many records of the source are left. */
  readonly left: number
  /** How many input records the application has not processed yet. */
  readonly backlog: number
  /** Whether the timeline is waiting for the application. */
  readonly isWaiting: boolean
}

/** Returns the planned rate, or a lower one if the source is running out or the application has fallen behind. */
export function chooseRate(
  { rate: plannedRate, backlog: configuredBacklogMax = Number.POSITIVE_INFINITY }: Pick<SteadyFeed, 'rate' | 'backlog'>,
  { left: recordsLeft, backlog: currentBacklog, isWaiting }: FeedState,
): number {
  // Records that are sent while the timeline waits are not part of the plan. They may cause a backlog of at most one second's records.
  const recordsInOneSecond = plannedRate
  const backlogMax = isWaiting ? Math.min(configuredBacklogMax, recordsInOneSecond) : configuredBacklogMax
  const isKeepingUp = currentBacklog < backlogMax
  const rateForApplication = isKeepingUp ? plannedRate : rateDuringBacklog
  const rateForSource = Math.max(rateMin, recordsLeft / reserveSeconds)
  return Math.min(plannedRate, rateForSource, rateForApplication)
}

/** Measures how long a feed has been active: during its part of the timeline, and during every wait after it has begun. */
class FeedStopwatch {
  readonly #feed: SteadyFeed
  readonly #clock: FeedClock
  /** How much of the feed's planned duration had passed at the previous call. */
  #lastProgressMs = 0
  #lastCallEpochMs = Date.now()

  constructor(feed: SteadyFeed, clock: FeedClock) {
    this.#feed = feed
    this.#clock = clock
  }

  /** Returns the active time since the previous call. */
  takeElapsedMs(): number {
    const { atMs: startMs, forMs: durationMs } = this.#feed
    const { positionMs, isWaiting } = this.#clock
    const progressMs = Math.min(durationMs, Math.max(0, positionMs - startMs))
    const hasBegun = positionMs >= startMs
    // The timeline's clock stands still during a wait, so that time is taken from the wall clock.
    const waitedMs = isWaiting && hasBegun ? Date.now() - this.#lastCallEpochMs : 0
    const elapsedMs = progressMs - this.#lastProgressMs + waitedMs
    this.#lastProgressMs = progressMs
    this.#lastCallEpochMs = Date.now()
    return elapsedMs
  }
}

/** Produces the records of a scenario's feeds. */
export class Feeder {
  /** Whether there were no records left to produce before the faults were over. */
  ranOut = false
  readonly #tools: RunTools
  /** Supplies the records, and counts those that have been sent. */
  readonly #input: FeedInput
  readonly #producer: Producer
  /** Counts the records that the brokers have acknowledged to any producer, and those that applications have fetched. */
  readonly #journal: Pick<Journal, 'produced' | 'consumed'>
  /** The feeds' own records that have been acknowledged. */
  #acknowledgedCount = 0
  #transactionalProducerCount = 0

  constructor(
    tools: RunTools,
    source: InputSource | undefined,
    journal: Pick<Journal, 'produced' | 'consumed'>,
    scenario: Pick<Scenario, 'inputSize' | 'usedRecords'>,
  ) {
    this.#tools = tools
    this.#journal = journal
    this.#input = new FeedInput(source, scenario)
    this.#producer = this.#createProducer()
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
      const producer = feed.isAborted ? this.#createTransactionalProducer() : this.#producer
      if (feed.isAborted) await producer.initTransactions()
      // Holds only the first delivery error, which ends the feed.
      const failures: Error[] = []
      const onDelivery = (error: Error | null | undefined) => {
        if (error) failures[0] ??= error
        else this.#acknowledgedCount += 1
      }
      for await (const count of this.#pace(feed, clock)) {
        if (feed.isAborted) producer.beginTransaction()
        for (let sent = 0; sent < count && this.#input.recordsLeft > 0; sent += 1)
          producer.send(this.#input.takeNext(feed), onDelivery)
        // Without the flush, an abort would discard the records before they reach the log.
        if (feed.isAborted) await producer.flush().then(() => producer.abortTransaction())
        if (failures.length > 0) break
      }
      await producer.flush()
      if (failures[0] !== undefined) throw failures[0]
    })
  }

  /** Yields the number of records to send at each step, until the timeline has ended. */
  async *#pace(feed: SteadyFeed, clock: FeedClock): AsyncGenerator<number> {
    const stopwatch = new FeedStopwatch(feed, clock)
    // The records that are due but not sent yet. Counts are rounded up, so this can be slightly negative, which the next step evens out.
    let dueRecords = 0
    let isLastStep = false
    while (!isLastStep) {
      // After the timeline has ended, one more step sends the records that have become due since the previous step.
      isLastStep = clock.hasEnded
      const left = this.#input.recordsLeft
      if (left === 0 && !clock.areFaultsOver) this.ranOut = true
      const rate = chooseRate(feed, { left, backlog: this.#countBacklog(), isWaiting: clock.isWaiting })
      dueRecords += (rate * stopwatch.takeElapsedMs()) / 1_000
      // A fixed input has to be sent completely, and after the last fault there is no reason to spread it out.
      const sendsRestAtOnce = this.#input.isFixed && clock.areFaultsOver && !feed.isAborted
      const count = sendsRestAtOnce ? left : Math.ceil(dueRecords - roundingTolerance)
      dueRecords -= count
      if (count > 0) yield count
      await pause(stepMs, undefined, { signal: this.#tools.signal })
    }
  }

  /** Counts the input records that the application has not processed yet. */
  #countBacklog(): number {
    // Records in aborted transactions are not counted as input.
    const inputCount = this.#input.committedCount
    // With a fixed input, a record counts as processed once it has been fetched.
    if (this.#input.isFixed) return inputCount - this.#journal.consumed
    // Otherwise, each input is assumed to have one output. The outputs are all produced records minus the feeds' own.
    const outputCount = this.#journal.produced - this.#acknowledgedCount
    return inputCount - outputCount
  }

  #createTransactionalProducer() {
    this.#transactionalProducerCount += 1
    return this.#createProducer(`${feedingClient}-${this.#transactionalProducerCount}`)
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
