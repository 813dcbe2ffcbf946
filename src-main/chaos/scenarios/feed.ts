import { setTimeout as pause } from 'node:timers/promises'
import type { Producer } from '../../../broker-core/client/node/index.ts'
import type { ProducerRecord } from '../../../broker-core/client/producer/producer-types.ts'
import { feedingClient } from '../../../broker-core/traffic/faults/fault.ts'
import { messageOf } from '../../base/process-end.ts'
import type { LabTools } from '../../learning/labs/lab-tools.ts'
import type { PoisonFeed, SteadyFeed } from './scenario.ts'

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
  readonly hasEnded: boolean
}

const stepMs = 50
/** A limited source is slowed down so that its remaining records would last this long, because it is unknown how long the run will wait. */
const reserveSeconds = 15
const rateMin = 0.5

/** Produces the records of a scenario's feeds. */
export class Feeder {
  readonly #tools: LabTools
  readonly #source: InputSource | undefined
  readonly #producer: Producer
  #count = 0
  #transactionalIds = 0

  constructor(tools: LabTools, source: InputSource | undefined) {
    this.#tools = tools
    this.#source = source
    this.#producer = this.#createProducer()
  }

  get isExhausted(): boolean {
    return this.#count >= (this.#source?.size ?? Number.POSITIVE_INFINITY)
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
      for await (const count of this.#pace(feed, clock)) {
        if (feed.isAborted) producer.beginTransaction()
        for (let sent = 0; sent < count && !this.isExhausted; sent += 1)
          producer.send(this.#nextRecord(feed), error => void (error && (failures[0] ??= error)))
        // Without the flush, an abort would discard the records before they reach the log.
        if (feed.isAborted) await producer.flush().then(() => producer.abortTransaction())
        if (failures.length > 0) break
      }
      await producer.flush()
      if (failures[0] !== undefined) throw failures[0]
    })
  }

  /** Yields how many records are due: those that the file plans by the timeline's position, plus those for the time spent waiting. */
  async *#pace({ atMs, forMs, rate }: SteadyFeed, clock: FeedClock): AsyncGenerator<number> {
    let fedMs = 0
    let due = 0
    let lastMs = Date.now()
    for (let isLast = false; !isLast; await pause(stepMs, undefined, { signal: this.#tools.signal })) {
      isLast = clock.hasEnded
      const plannedMs = Math.min(forMs, Math.max(0, clock.positionMs - atMs))
      const waitedMs = clock.isWaiting && clock.positionMs >= atMs ? Date.now() - lastMs : 0
      const left = (this.#source?.size ?? Number.POSITIVE_INFINITY) - this.#count
      due += (Math.min(rate, Math.max(rateMin, left / reserveSeconds)) * (plannedMs - fedMs + waitedMs)) / 1_000
      fedMs = plannedMs
      lastMs = Date.now()
      const count = Math.ceil(due - 1e-6)
      due -= count
      if (count > 0) yield count
    }
  }

  #nextRecord({ topic, keys, value }: SteadyFeed): ProducerRecord {
    const number = ++this.#count
    const keyNumber = keys === undefined ? number : ((number - 1) % keys) + 1
    const key = this.#source?.recordAt(keyNumber).key ?? `${topic}-${keyNumber}`
    return { topic, ...(this.#source?.recordAt(number) ?? { value: value.replaceAll('{n}', String(number)) }), key }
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
