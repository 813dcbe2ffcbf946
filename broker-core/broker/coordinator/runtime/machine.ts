import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'

/**
 * The interface of every coordinator. `decide` reads the state and changes nothing. Only `evolve` changes it, in place, and it
 * must never fail. Facts that `encode` turns into a record are replicated before a client sees their effect. The others are soft
 * state that a new coordinator gets again from its clients (a member that waits in the join phase). Loading applies `evolve` to
 * the decoded log.
 */
export interface Machine<State, Command, Fact, Effect> {
  initial(): State
  decide(state: State, command: Command, nowMs: number): Decision<Command, Fact, Effect>
  evolve(state: State, fact: Fact): void
  /** Undefined for soft state, which is never written. */
  encode(fact: Fact): PersistedFact | undefined
  /** Undefined for a record of an unknown type, which is skipped (INT-03). */
  decode(persisted: PersistedFact, timestampMs: number): Fact | undefined
  /** Called once after loading: returns timers and unfinished work from the log. */
  loaded(state: State, nowMs: number): Decision<Command, Fact, Effect>
  /** After a restore of the local cluster, the timers of `loaded` with such a command run before any request. */
  isDueAfterRestore?(command: Command): boolean
}

export interface Decision<Command, Fact, Effect = never> {
  readonly facts: readonly Fact[]
  /** Sent when these facts and all earlier ones are committed. */
  readonly replies: readonly TicketReply[]
  readonly timers: readonly TimerChange<Command>[]
  /** The part of `timers` that applies even if the log refuses the facts, because a member has been in contact. */
  readonly renewals?: readonly TimerChange<Command>[]
  /** Work outside of the state, done when the facts are committed. */
  readonly effects: readonly Effect[]
}

/** The stored form. Markers are control batches; records with a producer are transactional batches. */
export type PersistedFact = PersistedRecord | PersistedMarker

export interface PersistedRecord {
  readonly kind: 'record'
  readonly key: Uint8Array
  /** Null: tombstone. */
  readonly value: Uint8Array | null
  readonly producer?: FactProducer
}

export interface PersistedMarker {
  readonly kind: 'marker'
  readonly producer: FactProducer
  readonly coordinatorEpoch: number
  readonly committed: boolean
}

export interface FactProducer {
  readonly producerId: number
  readonly producerEpoch: number
}

/** Stands for a client that waits for a response. A request waits as long as its ticket is in the state. */
export type Ticket<Value> = number & { readonly [awaited]?: (value: Value) => void }
declare const awaited: unique symbol

export interface TicketReply {
  readonly ticket: number
  readonly value: unknown
}

export const replyTo = <Value>(ticket: Ticket<Value>, value: Value): TicketReply => ({ ticket, value })

/**
 * Sets or cancels a timer. A timer runs its command once. Setting a key again replaces the earlier timer, even if that one has
 * fired and its command still waits in the queue.
 */
export type TimerChange<Command> =
  | { readonly key: string; readonly delayMs: number; readonly command: Command }
  | { readonly key: string; readonly cancel: true }

/** Turns an error of the shard into a response: NOT_COORDINATOR, COORDINATOR_LOAD_IN_PROGRESS, and so on. */
export type RefusalOf<Value> = (error: KafkaErrorName) => Value

export const nothing: Decision<never, never> = { facts: [], replies: [], timers: [], effects: [] }

export const answer = <Value>(ticket: Ticket<Value>, value: Value): Decision<never, never> => ({
  ...nothing,
  replies: [replyTo(ticket, value)],
})
