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
const waitingMax = 1_000
/** How long to wait for more decisions. A transaction takes several times as long, however many decisions it contains. */
const batchingMs = 4

export interface RegistryDecision<T> {
  /** Written atomically. */
  readonly changes: readonly RegistryChange[]
  readonly result: T
}

interface PendingWrite {
  attempts: number
  /** Decides, and returns the changes and a callback for after they are written. */
  decide(state: RegistryView): { readonly changes: readonly RegistryChange[]; respond(): void }
  reject(error: unknown): void
}

type Decided = readonly { readonly request: PendingWrite; readonly changes: readonly RegistryChange[]; respond(): void }[]

/**
 * Writes to `_schemas`. Before the first write, it takes over the transactional id and catches up with the topic, and only then decides.
 * From then on, a write by another registry fences this one, so that its next commit fails. Every decision therefore sees all earlier
 * writes, and no id is assigned twice, however many registries there are.
 */
export class SchemaWriter {
  readonly #client: RegistryClientProperties
  readonly #state: RegistryView
  readonly #log: Pick<SchemaLog, 'apply' | 'catchUp'>
  #producer: Producer | undefined
  #waiting: PendingWrite[] = []
  #isWorking = false
  #isClosed = false
  #gathering: { readonly enough: number; done(): void } | undefined

  constructor(client: RegistryClientProperties, state: RegistryView, log: Pick<SchemaLog, 'apply' | 'catchUp'>) {
    this.#client = client
    this.#state = state
    this.#log = log
  }

  /** `decide` may be called again if another registry has written in the meantime. Its errors are thrown here. */
  write<T>(decide: (state: RegistryView) => RegistryDecision<T>): Promise<T> {
    if (this.#waiting.length >= waitingMax) throw new RegistryError(503, 'Too many changes wait to be written: try again later.')
    return new Promise((resolve, reject) => {
      this.#waiting.push({
        attempts: 0,
        reject: reject,
        decide(state) {
          const { changes, result } = decide(state)
          return { changes, respond: () => resolve(result) }
        },
      })
      if (!this.#isWorking) void this.#work()
      if (this.#gathering !== undefined && this.#waiting.length >= this.#gathering.enough) this.#gathering.done()
    })
  }

  /** Waits briefly for more requests, because clients that got their responses together also send their next requests together. */
  async #gather(enough: number): Promise<void> {
    if (enough < 2 || this.#waiting.length >= enough) return
    const { promise, resolve: done } = deferred<void>()
    this.#gathering = { enough, done }
    const timer = setTimeout(done, batchingMs)
    await promise
    clearTimeout(timer)
    this.#gathering = undefined
  }

  async #work(): Promise<void> {
    this.#isWorking = true
    while (this.#waiting.length > 0) {
      let decided: Decided = []
      try {
        const isCertain = this.#producer === undefined
        const producer = this.#producer ?? (await this.#takeOver())
        decided = await this.#decide(isCertain)
        const changes = decided.flatMap(it => it.changes)
        if (changes.length > 0) await this.#commit(producer, changes)
        for (const { respond } of decided) respond()
        await this.#gather(decided.length)
      } catch (error) {
        await this.#failed(decided, error)
      }
    }
    this.#isWorking = false
  }

  /** Decides as many requests as can share one transaction, and rejects those whose decision throws. */
  async #decide(isCertain: boolean): Promise<Decided> {
    const decided: { request: PendingWrite; changes: readonly RegistryChange[]; respond(): void }[] = []
    const withPending = new RegistryWithPending(this.#state)
    let isUpToDate = isCertain
    while (decided.length < batchMax) {
      const request = this.#waiting[0]
      if (request === undefined) break
      try {
        const { changes, respond } = request.decide(decided.length === 0 ? this.#state : withPending)
        const areAllNew = changes.every(change => isNewVersion(this.#state, change))
        if (decided.length > 0 && !areAllNew) break
        decided.push({ request, changes, respond })
        this.#waiting.shift()
        if (!areAllNew) break
        for (const change of changes) if (change.kind === 'version') withPending.add(change.version)
      } catch (error) {
        // The reason may depend on a change that is not written yet, or may be outdated because of another registry.
        if (decided.length > 0) break
        if (isUpToDate) this.#waiting.shift()?.reject(error)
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
    // The offset of a retried record may be unknown.
    if (acknowledged.some(({ offset }) => offset < 0)) return await this.#log.catchUp()
    for (const [index, { offset }] of acknowledged.entries()) this.#log.apply(offset, changes[index])
  }

  /** Another registry has taken over, or a response was lost. Start again from the content of the topic. */
  async #failed(decided: Decided, error: unknown): Promise<void> {
    const producer = this.#producer
    this.#producer = undefined
    await producer?.close().catch(() => undefined)
    const request = decided.length > 0 ? decided.map(it => it.request) : this.#waiting.splice(0, 1)
    for (const it of request) it.attempts += 1
    const isFinal = (it: PendingWrite) => this.#isClosed || it.attempts >= attemptsMax || !isRetriable(error)
    for (const it of request.filter(isFinal)) it.reject(error)
    this.#waiting.unshift(...request.filter(it => !isFinal(it)))
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await this.#producer?.close().catch(() => undefined)
  }
}

const isNewVersion = (state: RegistryView, change: RegistryChange): boolean =>
  change.kind === 'version' && state.version(change.version.subject, change.version.version) === undefined

/** Another registry has taken over, or the outcome is unknown. A new producer starts from what is in the topic. */
const retriableCodes = [
  'INVALID_PRODUCER_EPOCH',
  'TRANSACTION_ABORTABLE',
  'TIMED_OUT',
  'INVALID_TXN_STATE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
]

const isRetriable = (error: unknown): boolean =>
  error instanceof KafkaClientError && (error.fatal || error.retriable || retriableCodes.includes(error.code))
