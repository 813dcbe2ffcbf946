// Runs a coordinator's state machine on one partition of its internal topic, such as `__consumer_offsets`. The machine turns a command
// into a *decision*: *facts* (state changes, which are "durable" if they are written to the log), timers, replies and *effects* (work
// that follows the commit). A *ticket* is the number that ties a reply to its waiting request.
import { assert } from '../../../kafka/base/assert.ts'
import { unlessMalformed } from '../../../kafka/base/bytes/wire-format-error.ts'
import type { Clock, Timers } from '../../../kafka/env/clock.ts'
import type { Compression, Crc32c } from '../../../kafka/env/codec.ts'
import type { Logger } from '../../../kafka/env/logger.ts'
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { FactLog } from '../ports.ts'
import { CommitQueue } from './commit-queue.ts'
import { FactBatches } from './fact-batches.ts'
import { factsIn } from './fact-reader.ts'
import type { Decision, Machine, PersistedFact, RefusalOf, TicketReply, Ticket, PersistedMarker } from './machine.ts'
import { ShardTimers, type FiredTimer } from './shard-timers.ts'

interface Waiter {
  resolve(value: unknown): void
  refuse(error: KafkaErrorName): void
}

/** The requests that wait for their responses, by ticket. Each gets only the first response or refusal. */
class Waiters {
  readonly #waiters = new Map<number, Waiter>()
  #lastTicket = 0

  get size(): number {
    return this.#waiters.size
  }

  /** Returns the ticket. */
  add(waiter: Waiter): number {
    this.#waiters.set(++this.#lastTicket, waiter)
    return this.#lastTicket
  }

  release(ticket: number, value: unknown): void {
    const waiter = this.#waiters.get(ticket)
    this.#waiters.delete(ticket)
    waiter?.resolve(value)
  }

  refuse(ticket: number, error: KafkaErrorName): void {
    const waiter = this.#waiters.get(ticket)
    this.#waiters.delete(ticket)
    waiter?.refuse(error)
  }

  refuseAll(error: KafkaErrorName): void {
    for (const ticket of [...this.#waiters.keys()]) this.refuse(ticket, error)
  }
}

/** The error with which the log would refuse this fact because of a newer producer or coordinator, counting markers not written yet. */
function findFencingError(fact: PersistedFact, batches: FactBatches, log: FactLog): KafkaErrorName | undefined {
  const pendingMarker = fact.producer && batches.markerOf(fact.producer.producerId)
  const refusal = pendingMarker && findMarkerFencingError(fact, pendingMarker)
  if (refusal !== undefined) return refusal
  if (fact.kind === 'marker') return log.markerRefusal({ ...fact.producer, ...fact })
  return fact.producer !== undefined && log.isZombie(fact.producer) ? 'INVALID_PRODUCER_EPOCH' : undefined
}

/** The error that the log would give for this fact once `pendingMarker` is written. */
function findMarkerFencingError(fact: PersistedFact, pendingMarker: PersistedMarker): KafkaErrorName | undefined {
  const epoch = fact.producer?.producerEpoch ?? 0
  if (epoch < pendingMarker.producer.producerEpoch) return 'INVALID_PRODUCER_EPOCH'
  const isSuperseded = fact.kind === 'marker' && fact.coordinatorEpoch < pendingMarker.coordinatorEpoch
  return isSuperseded ? 'TRANSACTION_COORDINATOR_FENCED' : undefined
}

/** The coordinator error for an error of its log, as in Kafka. */
function asCoordinatorError(error: KafkaErrorName): KafkaErrorName {
  switch (error) {
    case 'UNKNOWN_TOPIC_OR_PARTITION':
    case 'NOT_ENOUGH_REPLICAS':
    case 'NOT_ENOUGH_REPLICAS_AFTER_APPEND':
    case 'REQUEST_TIMED_OUT':
      return 'COORDINATOR_NOT_AVAILABLE'
    case 'NOT_LEADER_OR_FOLLOWER':
    case 'FENCED_LEADER_EPOCH':
    case 'KAFKA_STORAGE_ERROR':
      return 'NOT_COORDINATOR'
    case 'MESSAGE_TOO_LARGE':
    case 'RECORD_LIST_TOO_LARGE':
    case 'INVALID_FETCH_SIZE':
      return 'UNKNOWN_SERVER_ERROR'
    default:
      return error
  }
}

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
const lockedLogRetryMs = 200

type Mail<Command> =
  | { readonly kind: 'command'; readonly ticket: number; readonly command: Command }
  | { readonly kind: 'timer'; readonly timer: FiredTimer<Command> }
  | { readonly kind: 'query'; readonly ticket: number; readonly read: () => unknown }

/**
 * One state machine for one partition of an internal topic, during one leader epoch. The queue is emptied once per turn of the
 * event loop: each command is decided and applied at once, and the facts of all of them are appended together. Responses are sent
 * when the high watermark has passed the last append, including responses without facts, because they may be based on facts that
 * are not committed yet. If the log would refuse, a command with durable facts is refused before anything changes.
 */
export class Shard<State, Command, Fact, Effect> {
  readonly partition: number
  readonly leaderEpoch: number
  readonly #machine: Machine<State, Command, Fact, Effect>
  readonly #log: FactLog
  readonly #ports: ShardPorts
  readonly #limits: ShardLimits
  readonly #perform: (effect: Effect) => void
  readonly #timers: ShardTimers<Command>
  readonly #unwatch: () => void
  #commits: CommitQueue
  #batches: FactBatches
  #state: State
  #status: Status = 'loading'
  #mailbox: Mail<Command>[] = []
  #drainScheduled = false
  readonly #waiters = new Waiters()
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
    this.#perform = options.perform
    this.#state = machine.initial()
    this.#timers = new ShardTimers(ports.timers, timer => this.#post({ kind: 'timer', timer }))
    this.#commits = new CommitQueue(ports.timers, this.#limits.commitTimeoutMs)
    this.#batches = new FactBatches(log.batchBytesMax)
    this.#unwatch = log.watchHighWatermark(highWatermark => this.#commits.advance(highWatermark))
    this.#commits.advance(log.highWatermark)
  }

  get log(): FactLog {
    return this.#log
  }

  get status(): Status {
    return this.#status
  }

  /** Reads the log in steps. Until it is finished, every request gets COORDINATOR_LOAD_IN_PROGRESS (TXN-15). */
  load(): void {
    this.#loadStep(this.#log.logStartOffset, this.#ports.clock.monotonicMs())
  }

  /** Runs a request. Resolves with its response, or with the result of `refuse` for an error of the shard itself. */
  ask<Value>(command: (ticket: Ticket<Value>) => Command, refuse: RefusalOf<Value>): Promise<Value> {
    return this.#enqueue(refuse, ticket => ({ kind: 'command', ticket, command: command(ticket as Ticket<Value>) }))
  }

  /** Reads the state in its turn. The response waits until everything that it read is committed. */
  query<Value>(read: (state: State, nowMs: number) => Value, refuse: RefusalOf<Value>): Promise<Value> {
    const { clock } = this.#ports
    return this.#enqueue(refuse, ticket => ({ kind: 'query', ticket, read: () => read(this.#state, clock.nowMs()) }))
  }

  /** Leadership ended. All waiting requests get `error`. */
  close(error: KafkaErrorName): void {
    if (this.#status === 'closed') return
    this.#status = 'closed'
    this.#unwatch()
    this.#timers.close()
    this.#commits.close()
    this.#mailbox = []
    this.#waiters.refuseAll(error)
  }

  /** Check it after each use of the log, because a failed disk also ends the leadership. */
  #isClosed(): boolean {
    return this.#status === 'closed'
  }

  #enqueue<Value>(refuse: RefusalOf<Value>, mail: (ticket: number) => Mail<Command>): Promise<Value> {
    if (this.#status === 'closed') return Promise.resolve(refuse('NOT_COORDINATOR'))
    if (this.#status === 'loading') return Promise.resolve(refuse('COORDINATOR_LOAD_IN_PROGRESS'))
    if (this.#waiters.size >= this.#limits.waitingMax) return Promise.resolve(refuse('COORDINATOR_NOT_AVAILABLE'))
    return new Promise<Value>(resolve => {
      const ticket = this.#waiters.add({ resolve: value => resolve(value as Value), refuse: error => resolve(refuse(error)) })
      this.#post(mail(ticket))
    })
  }

  #post(mail: Mail<Command>): void {
    if (this.#status !== 'active') return
    this.#mailbox.push(mail)
    if (this.#drainScheduled) return
    this.#drainScheduled = true
    this.#ports.timers.soon(() => {
      this.#drainScheduled = false
      if (this.#status === 'active') this.#drain()
    })
  }

  #drain(): void {
    const mailbox = this.#mailbox
    this.#mailbox = []
    const nowMs = this.#ports.clock.nowMs()
    const replies: TicketReply[] = []
    const effects: Effect[] = []
    const appendRefusal = this.#log.refusal()
    for (const mail of mailbox) {
      if (mail.kind === 'query') {
        replies.push({ ticket: mail.ticket, value: mail.read() })
        continue
      }
      // A timer may have been cancelled or replaced while it was in the mailbox.
      if (mail.kind === 'timer' && !mail.timer.take()) continue
      const command = mail.kind === 'timer' ? mail.timer.command : mail.command
      const decision = this.#machine.decide(this.#state, command, nowMs)
      const refusal = this.#apply(decision, appendRefusal, replies, effects)
      if (refusal === undefined) continue
      // Renewals are the timer changes that apply even though the command was rejected.
      for (const change of decision.renewals ?? []) this.#timers.apply(change)
      this.#rejectMail(mail, refusal)
    }
    if (this.#append(nowMs)) this.#awaitCommit(replies, effects)
  }

  /** Applies a decision. If its facts cannot be written, returns the error, and nothing has changed. */
  #apply(
    decision: Decision<Command, Fact, Effect>,
    appendRefusal: KafkaErrorName | undefined,
    replies: TicketReply[],
    effects: Effect[],
  ): KafkaErrorName | undefined {
    // An id can be longer in a request than in the key of a record.
    const durableFacts = unlessMalformed(() => decision.facts.flatMap(fact => this.#machine.encode(fact) ?? []))
    if (durableFacts === undefined) return 'INVALID_REQUEST'
    if (durableFacts.length > 0 && appendRefusal !== undefined) return asCoordinatorError(appendRefusal)
    if (!durableFacts.every(fact => this.#batches.fits(fact))) return 'UNKNOWN_SERVER_ERROR'
    for (const fact of durableFacts) {
      const fencingError = findFencingError(fact, this.#batches, this.#log)
      if (fencingError !== undefined) return fencingError
    }
    for (const fact of durableFacts) this.#batches.add(fact)
    for (const fact of decision.facts) this.#machine.evolve(this.#state, fact)
    for (const change of decision.timers) this.#timers.apply(change)
    replies.push(...decision.replies)
    effects.push(...decision.effects)
    return undefined
  }

  #rejectMail(mail: Mail<Command>, error: KafkaErrorName): void {
    if (mail.kind === 'timer') {
      this.#timers.apply({ key: mail.timer.key, delayMs: refusedTimerRetryMs, command: mail.timer.command })
    } else {
      this.#waiters.refuse(mail.ticket, error)
    }
  }

  /**
   * Returns false when the log refused facts that it should have accepted. The state is ahead of the log then, and is loaded
   * again.
   */
  #append(nowMs: number): boolean {
    for (const batch of this.#batches.take(nowMs, this.#ports)) {
      const result = this.#log.append(batch)
      if (result.ok) continue
      if (this.#isClosed()) return false
      const { partition, leaderEpoch } = this
      this.#ports.logger.write('warn', 'coordinator.append-failed', { partition, leaderEpoch, error: result.error })
      this.#startOver(asCoordinatorError(result.error))
      return false
    }
    return true
  }

  #awaitCommit(replies: readonly TicketReply[], effects: readonly Effect[]): void {
    if (replies.length === 0 && effects.length === 0) return
    this.#commits.push({
      offset: this.#log.logEndOffset - 1,
      release: () => {
        for (const { ticket, value } of replies) this.#waiters.release(ticket, value)
      },
      expire: () => {
        const error = this.#status === 'closed' ? 'NOT_COORDINATOR' : 'COORDINATOR_NOT_AVAILABLE'
        for (const { ticket } of replies) this.#waiters.refuse(ticket, error)
      },
      perform: () => {
        if (this.#status === 'active') for (const effect of effects) this.#perform(effect)
      },
    })
  }

  #startOver(error: KafkaErrorName): void {
    this.#status = 'loading'
    this.#timers.close()
    this.#commits.close()
    this.#commits = new CommitQueue(this.#ports.timers, this.#limits.commitTimeoutMs)
    this.#commits.advance(this.#log.highWatermark)
    this.#batches = new FactBatches(this.#log.batchBytesMax)
    this.#mailbox = []
    this.#state = this.#machine.initial()
    this.#unknownRecordCount = 0
    this.#waiters.refuseAll(error)
    this.load()
  }

  #loadStep(fromOffset: number, startedMs: number): void {
    if (this.#status !== 'loading') return
    const read = this.#log.read(fromOffset, this.#limits.loadStepBytes)
    if (this.#isClosed()) return
    // A failed disk has closed the shard, so a read without a result means that a file is locked.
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
    const effects: Effect[] = []
    const replies: TicketReply[] = []
    const decision = this.#machine.loaded(this.#state, clock.nowMs())
    assert(!decision.facts.some(fact => this.#machine.encode(fact) !== undefined), 'loading writes nothing')
    this.#apply(decision, undefined, replies, effects)
    this.#awaitCommit(replies, effects)
    if (this.#log.isJustRestored !== true) return
    // After the data was restored from a snapshot, the machine may want some timers to fire at once.
    for (const timer of decision.timers)
      if ('command' in timer && this.#machine.isDueAfterRestore?.(timer.command) === true) this.#timers.fireNow(timer)
  }
}
