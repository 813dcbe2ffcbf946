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

const stepMs = 50
/** A limited source is slowed down so that its remaining records would last this long, because it is unknown how long the run will wait. */
const reserveSeconds = 15
/** Like all rates here, in records per second. */
const rateMin = 0.5
/** The rate for an application that has fallen behind. It is not 0, because a backlog of lost records would stop the feed forever. */
const rateDuringBacklog = 2

interface FeedState {
  /** How many records of the source are left. */
  readonly left: number
  /** How many records have no output yet, assuming one output for each. For a fixed input, how many have not been fetched. */
  readonly backlog: number
  readonly isWaiting: boolean
}

/**
 * Returns the planned rate, or a lower one if the source is running out or the application has fallen behind. `feed.backlog` is the limit
 * at which the application counts as behind.
 */
export function chooseRate(feed: Pick<SteadyFeed, 'rate' | 'backlog'>, { left, backlog, isWaiting }: FeedState): number {
  // Records that are sent while the timeline waits are not part of the plan. They may cause a backlog of at most one second's records.
  const backlogMaxWhileWaiting = isWaiting ? feed.rate : Number.POSITIVE_INFINITY
  const backlogMax = Math.min(feed.backlog ?? Number.POSITIVE_INFINITY, backlogMaxWhileWaiting)
  const rateForSource = Math.max(rateMin, left / reserveSeconds)
  const rateForApplication = backlog < backlogMax ? feed.rate : rateDuringBacklog
  return Math.min(feed.rate, rateForSource, rateForApplication)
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
    // Fractions of a record carry over to the next step.
    let dueRecords = 0
    let isLastStep = false
    while (!isLastStep) {
      isLastStep = clock.hasEnded
      const left = this.#input.recordsLeft
      if (left === 0 && !clock.areFaultsOver) this.ranOut = true
      const rate = chooseRate(feed, { left, backlog: this.#countBacklog(), isWaiting: clock.isWaiting })
      dueRecords += (rate * stopwatch.takeElapsedMs()) / 1_000
      // A fixed input has to be sent completely, and after the last fault there is no reason to spread it out.
      const sendsRestAtOnce = this.#input.isFixed && clock.areFaultsOver && !feed.isAborted
      // The tiny subtraction keeps a floating-point error from being rounded up to a whole record.
      const count = sendsRestAtOnce ? left : Math.ceil(dueRecords - 1e-6)
      dueRecords -= count
      if (count > 0) yield count
      await pause(stepMs, undefined, { signal: this.#tools.signal })
    }
  }

  /** Counts the input records that the application has not processed yet. */
  #countBacklog(): number {
    // The application's outputs are all produced records minus the feeds' own.
    const processedCount = this.#input.isFixed ? this.#journal.consumed : this.#journal.produced - this.#acknowledgedCount
    return this.#input.committedCount - processedCount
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
