// Writes the schema registry's changes to the `_schemas` topic. Each write supplies a `decide` function, which looks at the registry's
// state and returns a "decision": the changes to write, and the result for the caller. For example, registering a schema decides
// its id and version. Writes are queued, and several of them may share one transaction.
import { deferred } from '../../base/scheduling/async.ts'
import { KafkaClientError, Producer } from '../../../broker-core/client/node/index.ts'
import { RegistryError } from '../registry-error.ts'
import { type RegistryChange, recordOf } from './records.ts'
import { RegistryWithPending, type RegistryView } from './registry-state.ts'
import { type RegistryClientProperties, schemaRecordBytesMax, type SchemaLog, schemasPartition } from './schema-log.ts'

/** All registries of a cluster use the same transactional id, so that a new writer fences the previous one. */
const transactionalId = 'brokerbench-schema-registry'
const attemptsMax = 5
/** The maximum number of decisions in one transaction. */
const batchMax = 50
const queuedWritesMax = 1_000
/** How long to wait for more decisions. A transaction takes several times as long, however many decisions it contains. */
const batchingMs = 4

export interface RegistryDecision<T> {
  /** Written atomically. */
  readonly changes: readonly RegistryChange[]
  readonly result: T
}

interface PendingWrite {
  attempts: number
  /** Returns the changes to write, and `respond`, which gives the caller its result once they are committed. */
  decide(state: RegistryView): { readonly changes: readonly RegistryChange[]; respond(): void }
  reject(error: unknown): void
}

interface DecidedWrite {
  readonly request: PendingWrite
  readonly changes: readonly RegistryChange[]
  respond(): void
}

/**
 * Before its first decision, the writer takes over the transactional id and catches up with the topic.
 * From then on, a write by another registry fences this one, so that its next commit fails. Every decision therefore sees all earlier
 * writes, and no id is assigned twice, however many registries there are.
 */
export class SchemaWriter {
  readonly #client: RegistryClientProperties
  readonly #state: RegistryView
  readonly #log: Pick<SchemaLog, 'apply' | 'catchUp'>
  #producer: Producer | undefined
  #queue: PendingWrite[] = []
  #isWorking = false
  #isClosed = false
  /** Set while `#gather` is waiting. Calling `done` ends the wait, as soon as the queue has `enough` writes. */
  #gathering: { readonly enough: number; done(): void } | undefined

  constructor(client: RegistryClientProperties, state: RegistryView, log: Pick<SchemaLog, 'apply' | 'catchUp'>) {
    this.#client = client
    this.#state = state
    this.#log = log
  }

  /** `decide` may be called again if another registry has written in the meantime. If it throws, the write is rejected. */
  write<T>(decide: (state: RegistryView) => RegistryDecision<T>): Promise<T> {
    if (this.#queue.length >= queuedWritesMax)
      throw new RegistryError(503, 'Too many changes wait to be written: try again later.')
    return new Promise((resolve, reject) => {
      this.#queue.push({
        attempts: 0,
        reject: reject,
        decide(state) {
          const { changes, result } = decide(state)
          return { changes, respond: () => resolve(result) }
        },
      })
      if (!this.#isWorking) void this.#processQueue()
      if (this.#gathering !== undefined && this.#queue.length >= this.#gathering.enough) this.#gathering.done()
    })
  }

  /** Waits briefly for more requests, because clients that got their responses together also send their next requests together. */
  async #gather(targetCount: number): Promise<void> {
    if (targetCount < 2 || this.#queue.length >= targetCount) return
    const { promise, resolve: done } = deferred<void>()
    this.#gathering = { enough: targetCount, done }
    const timer = setTimeout(done, batchingMs)
    await promise
    clearTimeout(timer)
    this.#gathering = undefined
  }

  async #processQueue(): Promise<void> {
    this.#isWorking = true
    while (this.#queue.length > 0) {
      let decided: readonly DecidedWrite[] = []
      try {
        // Taking over includes catching up with the topic.
        const isStateFresh = this.#producer === undefined
        const producer = this.#producer ?? (await this.#takeOver())
        decided = await this.#decideBatch(isStateFresh)
        const changes = decided.flatMap(it => it.changes)
        if (changes.length > 0) await this.#commit(producer, changes)
        for (const { respond } of decided) respond()
        await this.#gather(decided.length)
      } catch (error) {
        await this.#handleFailure(decided, error)
      }
    }
    this.#isWorking = false
  }

  /**
   * Takes as many writes from the queue as can share one transaction, and decides them. Only writes that add nothing but new schema
   * versions can share one, because no other uncommitted change can be made visible to the next decision.
   */
  async #decideBatch(isStateFresh: boolean): Promise<readonly DecidedWrite[]> {
    const decided: DecidedWrite[] = []
    const stateWithBatch = new RegistryWithPending(this.#state)
    let isUpToDate = isStateFresh
    while (decided.length < batchMax) {
      const request = this.#queue[0]
      if (request === undefined) break
      try {
        const { changes, respond } = request.decide(decided.length === 0 ? this.#state : stateWithBatch)
        const addsOnlyNewVersions = changes.every(change => isNewVersion(this.#state, change))
        if (decided.length > 0 && !addsOnlyNewVersions) break
        decided.push({ request, changes, respond })
        this.#queue.shift()
        if (!addsOnlyNewVersions) break
        for (const change of changes) if (change.kind === 'version') stateWithBatch.add(change.version)
      } catch (error) {
        // The error may be caused by an uncommitted change of this batch, so the write is decided again in the next batch.
        if (decided.length > 0) break
        // Another registry may have made the state outdated. The error only counts if it occurs after catching up.
        if (isUpToDate) this.#queue.shift()?.reject(error)
        else await this.#log.catchUp()
        isUpToDate = true
      }
    }
    return decided
  }

  async #takeOver(): Promise<Producer> {
    const producer = new Producer({
      ...this.#client,
      'transactional.id': transactionalId,
      'transaction.timeout.ms': 10_000,
      'linger.ms': 0,
      'max.request.size': schemaRecordBytesMax,
    })
    try {
      await producer.initTransactions()
      await this.#log.catchUp()
    } catch (error) {
      await producer.close().catch(() => undefined)
      throw error
    }
    this.#producer = producer
    return producer
  }

  async #commit(producer: Producer, changes: readonly RegistryChange[]): Promise<void> {
    producer.beginTransaction()
    const sent = changes.map(change => producer.send({ ...schemasPartition, ...recordOf(change) }))
    // Await both, so that no rejection is unhandled.
    const [acknowledged] = await Promise.all([Promise.all(sent), producer.flush()])
    await producer.commitTransaction()
    // The offset of a retried record may be unknown (negative). The changes are then read back from the topic.
    if (acknowledged.some(({ offset }) => offset < 0)) return await this.#log.catchUp()
    for (const [index, { offset }] of acknowledged.entries()) this.#log.apply(offset, changes[index])
  }

  /**
   * Discards the producer, so that the next attempt takes over and catches up again. The failed writes return to the front of the queue,
   * or are rejected if they cannot be retried.
   */
  async #handleFailure(decided: readonly DecidedWrite[], error: unknown): Promise<void> {
    const producer = this.#producer
    this.#producer = undefined
    await producer?.close().catch(() => undefined)
    // If nothing was decided, the failure counts against the first queued write.
    const failedWrites = decided.length > 0 ? decided.map(it => it.request) : this.#queue.splice(0, 1)
    for (const it of failedWrites) it.attempts += 1
    const shouldGiveUp = (it: PendingWrite) => this.#isClosed || it.attempts >= attemptsMax || !isRetriable(error)
    for (const it of failedWrites.filter(shouldGiveUp)) it.reject(error)
    this.#queue.unshift(...failedWrites.filter(it => !shouldGiveUp(it)))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#producer?.close().catch(() => undefined)
  }
}

const isNewVersion = (state: RegistryView, change: RegistryChange): boolean =>
  change.kind === 'version' && state.version(change.version.subject, change.version.version) === undefined

/** These errors mean that another registry has taken over, or that the outcome is unknown. A new producer can recover from both. */
const retriableCodes = [
  'INVALID_PRODUCER_EPOCH',
  'TRANSACTION_ABORTABLE',
  'TIMED_OUT',
  'INVALID_TXN_STATE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
]

const isRetriable = (error: unknown): boolean =>
  error instanceof KafkaClientError && (error.fatal || error.retriable || retriableCodes.includes(error.code))
