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
  /** Counts from 1. A record without a key gets a generated one. */
  recordAt(number: number): InputRecord
}

/** What a feed needs to know about the timeline. */
interface FeedClock {
  readonly positionMs: number
  /** While the timeline waits for the application, every feed that has begun keeps producing. */
  readonly isWaiting: boolean
  readonly areFaultsOver: boolean
  readonly hasEnded: boolean
}

const stepMs = 50
/** A limited source is slowed down so that its remaining records would last this long, because it is unknown how long the run will wait. */
const reserveSeconds = 15
const rateMin = 0.5
/** A feed never stops for an application that has fallen behind, because one that has lost records looks the same. */
const backlogRate = 2

interface FeedState {
  /** How many records of the source are left. */
  readonly left: number
  /** How many records have no output yet, assuming one output for each. For a fixed input, how many have not been fetched. */
  readonly backlog: number
  readonly isWaiting: boolean
}

/** Time spent waiting is not part of the plan, so it must not add more than a second of backlog to a slow application. */
export function chooseRate(feed: Pick<SteadyFeed, 'rate' | 'backlog'>, { left, backlog, isWaiting }: FeedState): number {
  const backlogMax = Math.min(feed.backlog ?? Number.POSITIVE_INFINITY, isWaiting ? feed.rate : Number.POSITIVE_INFINITY)
  return Math.min(feed.rate, Math.max(rateMin, left / reserveSeconds), backlog < backlogMax ? feed.rate : backlogRate)
}

/** A source that would have too few records left starts again instead. */
const skipRecords = (source: InputSource, count: number): InputSource =>
  source.size < 2 * count ? source : { size: source.size - count, recordAt: number => source.recordAt(count + number) }

/** Produces the records of a scenario's feeds. */
export class Feeder {
  /** Whether there were no records left to produce before the faults were over. */
  ranOut = false
  readonly #tools: RunTools
  readonly #source: InputSource | undefined
  readonly #producer: Producer
  readonly #journal: Pick<Journal, 'produced' | 'consumed'>
  readonly #inputSize: number | undefined
  readonly #usedRecords: number
  #count = 0
  #abortedCount = 0
  #acknowledgedCount = 0
  #transactionalIds = 0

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

  /** Aborted records are no part of a fixed input. */
  get #left(): number {
    if (this.#inputSize !== undefined) return this.#inputSize - (this.#count - this.#abortedCount)
    return (this.#source?.size ?? Number.POSITIVE_INFINITY) - this.#count
  }

  /** Returns the offset of the record in partition 0. */
  sendPoison({ topic, poison }: PoisonFeed): Promise<number> {
    return writingTo(topic, async () => (await this.#producer.send({ topic, partition: 0, value: poison })).offset)
  }

  /** Resolves when the timeline has ended and all records are acknowledged. */
  run(feed: SteadyFeed, clock: FeedClock): Promise<void> {
    return writingTo(feed.topic, async () => {
      const producer = feed.isAborted ? this.#createProducer(`${feedingClient}-${++this.#transactionalIds}`) : this.#producer
      if (feed.isAborted) await producer.initTransactions()
      const failures: Error[] = []
      const onDelivery = (error: Error | null | undefined) => {
        if (error) failures[0] ??= error
        else this.#acknowledgedCount += 1
      }
      for await (const count of this.#pace(feed, clock)) {
        if (feed.isAborted) producer.beginTransaction()
        for (let sent = 0; sent < count && this.#left > 0; sent += 1) producer.send(this.#nextRecord(feed), onDelivery)
        // Without the flush, an abort would discard the records before they reach the log.
        if (feed.isAborted) await producer.flush().then(() => producer.abortTransaction())
        if (failures.length > 0) break
      }
      await producer.flush()
      if (failures[0] !== undefined) throw failures[0]
    })
  }

  /** Yields how many records are due: those that the file plans by the timeline's position, plus those for the time spent waiting. */
  async *#pace(feed: SteadyFeed, clock: FeedClock): AsyncGenerator<number> {
    const { atMs, forMs } = feed
    let fedMs = 0
    let due = 0
    let lastMs = Date.now()
    for (let isLast = false; !isLast; await pause(stepMs, undefined, { signal: this.#tools.signal })) {
      isLast = clock.hasEnded
      const plannedMs = Math.min(forMs, Math.max(0, clock.positionMs - atMs))
      const waitedMs = clock.isWaiting && clock.positionMs >= atMs ? Date.now() - lastMs : 0
      const left = this.#left
      const isFixed = this.#inputSize !== undefined
      const handled = isFixed ? this.#journal.consumed : this.#journal.produced - this.#acknowledgedCount
      const backlog = this.#count - this.#abortedCount - handled
      this.ranOut ||= left === 0 && !clock.areFaultsOver
      due += (chooseRate(feed, { left, backlog, isWaiting: clock.isWaiting }) * (plannedMs - fedMs + waitedMs)) / 1_000
      fedMs = plannedMs
      lastMs = Date.now()
      const count = isFixed && clock.areFaultsOver && !feed.isAborted ? left : Math.ceil(due - 1e-6)
      due -= count
      if (count > 0) yield count
    }
  }

  #nextRecord({ topic, keys, value, isAborted }: SteadyFeed): ProducerRecord {
    this.#count += 1
    if (isAborted) this.#abortedCount += 1
    const number = this.#currentNumber(isAborted)
    const keyNumber = keys === undefined ? number : ((number - 1) % keys) + 1
    const key = this.#source?.recordAt(keyNumber).key ?? `${topic}-${this.#usedRecords + keyNumber}`
    return {
      topic,
      ...(this.#source?.recordAt(number) ?? { value: value.replaceAll('{n}', String(this.#usedRecords + number)) }),
      key,
    }
  }

  /** A fixed input has the same records in every run, so aborted ones come from after its end, or else from its start. */
  #currentNumber(isAborted: boolean): number {
    if (this.#inputSize === undefined) return this.#count
    if (!isAborted) return this.#count - this.#abortedCount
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

async function writingTo<T>(topic: string, write: () => Promise<T>): Promise<T> {
  try {
    return await write()
  } catch (error) {
    throw new Error(`the scenario could not write to ${topic}: ${messageOf(error)}`, { cause: error })
  }
}
