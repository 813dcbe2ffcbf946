// Runs a coordinator's state machine on one partition of its internal topic, such as `__consumer_offsets`, like Kafka's
// CoordinatorRuntime. For each command, the machine returns a decision: state changes ("facts"), timers, responses and side effects.
// The shard applies the facts (`evolve`), appends them to the log, and holds back the responses and side effects until they are committed.
// Each waiting request has a "ticket": a number by which the machine addresses its response, either at once or in a later decision.

import { assert } from '../../../kafka/base/assert.ts'
import { unlessMalformed } from '../../../kafka/base/bytes/wire-format-error.ts'
import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import type { Compression, Crc32c } from '../../../kafka/env/codec.ts'
import type { Logger } from '../../../kafka/env/logger.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { FactLog } from '../ports.ts'
import { asCoordinatorError, findFencingError } from './append-errors.ts'
import { CommitQueue } from './commit-queue.ts'
import { FactBatches } from './fact-batches.ts'
import { factsIn } from './fact-reader.ts'
import type { Decision, Machine, PersistedFact, RefusalOf, TicketReply, Ticket } from './machine.ts'
import { ShardTimers, type FiredTimer } from './shard-timers.ts'
import { WaitingRequests } from './waiting-requests.ts'

export interface ShardPorts {
  readonly clock: Clock
  readonly timers: Timers
  readonly crc32c: Crc32c
  readonly compression: Compression
  readonly logger: Logger
}

export interface ShardLimits {
  /** Requests that wait for their turn or for a response. Further ones get COORDINATOR_NOT_AVAILABLE. */
  readonly waitingMax: number
  /** offsets.commit.timeout.ms: how long a response waits for its facts to be committed. */
  readonly commitTimeoutMs: number
  /** Bytes of log read in one step of loading. */
  readonly loadStepBytes: number
}

export const defaultShardLimits: ShardLimits = { waitingMax: 20_000, commitTimeoutMs: 5_000, loadStepBytes: 256 * 1024 }

type Status = 'loading' | 'active' | 'closed'
/** How long a timer's command waits after the log refused it. */
const refusedTimerRetryMs = 1_000
/** How long loading waits when a file of the log is temporarily locked. */
const lockedLogRetryMs = 200

/** An entry in the queue. */
type Task<Command> =
  | { readonly kind: 'command'; readonly ticket: number; readonly command: Command }
  | { readonly kind: 'timer'; readonly timer: FiredTimer<Command> }
  | { readonly kind: 'query'; readonly ticket: number; readonly read: () => unknown }

/** What is held back until the records are committed. */
interface Output<Effect> {
  readonly replies: TicketReply[]
  readonly effects: Effect[]
}

/**
 * One state machine for one partition, during one leader epoch. The queue is processed once per turn of the event loop: each command
 * is applied to the state at once, and the records of all of them are appended together. Every response waits until that append is
 * committed. This includes queries, because they may have read state that is not committed yet.
 */
export class Shard<State, Command, Fact, Effect> {
  readonly partition: number
  readonly leaderEpoch: number
  readonly #machine: Machine<State, Command, Fact, Effect>
  readonly #log: FactLog
  readonly #ports: ShardPorts
  readonly #limits: ShardLimits
  readonly #performEffect: (effect: Effect) => void
  readonly #timers: ShardTimers<Command>
  readonly #stopWatchingHighWatermark: () => void
  /** The output that is waiting for the high watermark. */
  #commits: CommitQueue
  /** The records that are waiting to be appended. */
  #batches: FactBatches
  #state: State
  #status: Status = 'loading'
  #queue: Task<Command>[] = []
  #isProcessingScheduled = false
  readonly #waitingRequests = new WaitingRequests()
  #unknownRecordCount = 0
  #hasReportedUnknown = false

  constructor(
    machine: Machine<State, Command, Fact, Effect>,
    log: FactLog,
    ports: ShardPorts,
    options: { readonly perform: (effect: Effect) => void; readonly limits?: ShardLimits },
  ) {
    this.#machine = machine
    this.#log = log
    this.partition = log.partition
    this.leaderEpoch = log.leaderEpoch
    this.#ports = ports
    this.#limits = options.limits ?? defaultShardLimits
    this.#performEffect = options.perform
    this.#state = machine.initial()
    this.#timers = new ShardTimers(ports.timers, timer => this.#schedule({ kind: 'timer', timer }))
    this.#commits = new CommitQueue(ports.timers, this.#limits.commitTimeoutMs)
    this.#batches = new FactBatches(log.batchBytesMax)
    this.#stopWatchingHighWatermark = log.watchHighWatermark(highWatermark => this.#commits.advance(highWatermark))
    this.#commits.advance(log.highWatermark)
  }

  get log(): FactLog {
    return this.#log
  }

  get status(): Status {
    return this.#status
  }

  /** Reads the log in steps. Until it is finished, every request gets COORDINATOR_LOAD_IN_PROGRESS (TXN-15 in docs/rules). */
  load(): void {
    this.#loadStep(this.#log.logStartOffset, this.#ports.clock.monotonicMs())
  }

  /** Runs a request. Resolves with its response, or with the result of `toErrorResponse` for an error of the shard itself. */
  ask<Value>(command: (ticket: Ticket<Value>) => Command, toErrorResponse: RefusalOf<Value>): Promise<Value> {
    return this.#submit(toErrorResponse, ticket => ({ kind: 'command', ticket, command: command(ticket as Ticket<Value>) }))
  }

  /** Reads the state after the commands that are already queued. The response waits until everything that it read is committed. */
  query<Value>(read: (state: State, nowMs: number) => Value, toErrorResponse: RefusalOf<Value>): Promise<Value> {
    const { clock } = this.#ports
    return this.#submit(toErrorResponse, ticket => ({ kind: 'query', ticket, read: () => read(this.#state, clock.nowMs()) }))
  }

  /** Leadership ended. All waiting requests get `error`. */
  close(error: KafkaErrorName): void {
    if (this.#status === 'closed') return
    this.#status = 'closed'
    this.#stopWatchingHighWatermark()
    this.#timers.close()
    this.#commits.close()
    this.#queue = []
    this.#waitingRequests.rejectAll(error)
  }

  /** Check this after calling the log. A disk failure in that call ends the leadership, which closes the shard before the call returns. */
  #isClosed(): boolean {
    return this.#status === 'closed'
  }

  #submit<Value>(toErrorResponse: RefusalOf<Value>, task: (ticket: number) => Task<Command>): Promise<Value> {
    if (this.#status === 'closed') return Promise.resolve(toErrorResponse('NOT_COORDINATOR'))
    if (this.#status === 'loading') return Promise.resolve(toErrorResponse('COORDINATOR_LOAD_IN_PROGRESS'))
    if (this.#waitingRequests.size >= this.#limits.waitingMax)
      return Promise.resolve(toErrorResponse('COORDINATOR_NOT_AVAILABLE'))
    return new Promise<Value>(resolve => {
      const ticket = this.#waitingRequests.add({
        resolve: value => resolve(value as Value),
        reject: error => resolve(toErrorResponse(error)),
      })
      this.#schedule(task(ticket))
    })
  }

  #schedule(task: Task<Command>): void {
    if (this.#status !== 'active') return
    this.#queue.push(task)
    if (this.#isProcessingScheduled) return
    this.#isProcessingScheduled = true
    this.#ports.timers.soon(() => {
      this.#isProcessingScheduled = false
      if (this.#status === 'active') this.#processQueue()
    })
  }

  #processQueue(): void {
    const queue = this.#queue
    this.#queue = []
    const nowMs = this.#ports.clock.nowMs()
    const output: Output<Effect> = { replies: [], effects: [] }
    // This is set if the log currently accepts no records at all, for example with too few in-sync replicas.
    const logError = this.#log.refusal()
    for (const task of queue) {
      if (task.kind === 'query') {
        output.replies.push({ ticket: task.ticket, value: task.read() })
        continue
      }
      // `take` returns false if the timer was cancelled or replaced while it was in the queue.
      if (task.kind === 'timer' && !task.timer.take()) continue
      const command = task.kind === 'timer' ? task.timer.command : task.command
      const decision = this.#machine.decide(this.#state, command, nowMs)
      const error = this.#apply(decision, logError, output)
      if (error === undefined) continue
      // Renewals are the timer changes that apply even if the request fails, such as extending a member's session.
      for (const change of decision.renewals ?? []) this.#timers.apply(change)
      this.#rejectTask(task, error)
    }
    const isAppended = this.#append(nowMs)
    if (isAppended) this.#releaseAfterCommit(output)
  }

  /** Applies a decision and adds to `output`. If its records cannot be written, it changes nothing and returns the error. */
  #apply(
    decision: Decision<Command, Fact, Effect>,
    logError: KafkaErrorName | undefined,
    output: Output<Effect>,
  ): KafkaErrorName | undefined {
    // Facts that are kept only in memory have no record. Encoding fails if an id from a request is too long for a record key.
    const records = unlessMalformed(() => decision.facts.flatMap(fact => this.#machine.encode(fact) ?? []))
    if (records === undefined) return 'INVALID_REQUEST'
    const error = this.#predictAppendError(records, logError)
    if (error !== undefined) return error
    for (const record of records) this.#batches.add(record)
    for (const fact of decision.facts) this.#machine.evolve(this.#state, fact)
    for (const change of decision.timers) this.#timers.apply(change)
    output.replies.push(...decision.replies)
    output.effects.push(...decision.effects)
    return undefined
  }

  /** Returns the error that appending these records would give: the log accepts none, one is too large, or its producer is fenced. */
  #predictAppendError(records: readonly PersistedFact[], logError: KafkaErrorName | undefined): KafkaErrorName | undefined {
    if (records.length > 0 && logError !== undefined) return asCoordinatorError(logError)
    if (!records.every(record => this.#batches.fits(record))) return 'UNKNOWN_SERVER_ERROR'
    for (const record of records) {
      const fencingError = findFencingError(record, this.#batches, this.#log)
      if (fencingError !== undefined) return fencingError
    }
    return undefined
  }

  /** A request gets the error. A timer has no one to send it to, so its command is tried again later. */
  #rejectTask(task: Task<Command>, error: KafkaErrorName): void {
    if (task.kind === 'timer') {
      this.#timers.apply({ key: task.timer.key, delayMs: refusedTimerRetryMs, command: task.timer.command })
    } else {
      this.#waitingRequests.reject(task.ticket, error)
    }
  }

  /**
   * Appends the collected records. Returns false if the log rejects a batch unexpectedly. The state then has changes that the log lacks,
   * so the shard reloads it from the log.
   */
  #append(nowMs: number): boolean {
    for (const batch of this.#batches.take(nowMs, this.#ports)) {
      const result = this.#log.append(batch)
      if (result.ok) continue
      if (this.#isClosed()) return false
      const { partition, leaderEpoch } = this
      this.#ports.logger.write('warn', 'coordinator.append-failed', { partition, leaderEpoch, error: result.error })
      this.#reload(asCoordinatorError(result.error))
      return false
    }
    return true
  }

  /**
   * Sends the responses once the whole log is committed (`release`), or errors if that times out or the shard closes (`expire`).
   * The side effects run after the commit (`perform`), even if the responses have timed out.
   */
  #releaseAfterCommit({ replies, effects }: Output<Effect>): void {
    if (replies.length === 0 && effects.length === 0) return
    this.#commits.push({
      offset: this.#log.logEndOffset - 1,
      release: () => {
        for (const { ticket, value } of replies) this.#waitingRequests.respond(ticket, value)
      },
      expire: () => {
        const error = this.#status === 'closed' ? 'NOT_COORDINATOR' : 'COORDINATOR_NOT_AVAILABLE'
        for (const { ticket } of replies) this.#waitingRequests.reject(ticket, error)
      },
      perform: () => {
        if (this.#status === 'active') for (const effect of effects) this.#performEffect(effect)
      },
    })
  }

  /** Discards the state, fails all waiting requests with `error`, and loads the log again. */
  #reload(error: KafkaErrorName): void {
    this.#status = 'loading'
    this.#timers.close()
    this.#commits.close()
    this.#commits = new CommitQueue(this.#ports.timers, this.#limits.commitTimeoutMs)
    this.#commits.advance(this.#log.highWatermark)
    this.#batches = new FactBatches(this.#log.batchBytesMax)
    this.#queue = []
    this.#state = this.#machine.initial()
    this.#unknownRecordCount = 0
    this.#waitingRequests.rejectAll(error)
    this.load()
  }

  #loadStep(fromOffset: number, startedMs: number): void {
    if (this.#status !== 'loading') return
    const read = this.#log.read(fromOffset, this.#limits.loadStepBytes)
    if (this.#isClosed()) return
    // A disk failure would have closed the shard. So a read without a result means that a file is locked for the moment.
    if (read === undefined) {
      this.#ports.timers.after(lockedLogRetryMs, () => this.#loadStep(fromOffset, startedMs))
      return
    }
    const { chunks, nextOffset } = read
    for (const chunk of chunks) {
      for (const { persisted, timestampMs } of factsIn(chunk, this.#ports.compression)) this.#loadFact(persisted, timestampMs)
    }
    assert(chunks.length === 0 || nextOffset > fromOffset, 'a log that has data moves forward')
    if (chunks.length > 0) {
      this.#ports.timers.soon(() => this.#loadStep(nextOffset, startedMs))
      return
    }
    this.#finishLoading(startedMs)
  }

  #loadFact(persisted: PersistedFact, timestampMs: number): void {
    const fact = this.#machine.decode(persisted, timestampMs)
    if (fact === undefined) this.#unknownRecordCount++
    else this.#machine.evolve(this.#state, fact)
  }

  #finishLoading(startedMs: number): void {
    const { partition, leaderEpoch } = this
    const { clock, logger } = this.#ports
    this.#status = 'active'
    if (this.#unknownRecordCount > 0 && !this.#hasReportedUnknown) {
      this.#hasReportedUnknown = true
      logger.write('warn', 'coordinator.unknown-records', { partition, count: this.#unknownRecordCount })
    }
    logger.write('debug', 'coordinator.loaded', { partition, leaderEpoch, tookMs: Math.round(clock.monotonicMs() - startedMs) })
    // The machine now resumes its work, for example by restarting its timers.
    const output: Output<Effect> = { replies: [], effects: [] }
    const decision = this.#machine.loaded(this.#state, clock.nowMs())
    assert(!decision.facts.some(fact => this.#machine.encode(fact) !== undefined), 'loading writes nothing')
    // The decision writes no records, so it does not matter whether the log accepts any.
    const noLogError = undefined
    this.#apply(decision, noLogError, output)
    this.#releaseAfterCommit(output)
    if (this.#log.isJustRestored === true) this.#fireTimersDueAfterRestore(decision)
  }

  /** After the data was restored from a snapshot, the machine may want some timers to fire at once. */
  #fireTimersDueAfterRestore({ timers: timerChanges }: Decision<Command, Fact, Effect>): void {
    for (const change of timerChanges) {
      // A change without a command cancels a timer.
      if ('command' in change && this.#machine.isDueAfterRestore?.(change.command) === true) this.#timers.fireNow(change)
    }
  }
}
