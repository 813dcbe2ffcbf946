// The diagnosis reports findings at three levels: hint, risk and problem. To avoid false alarms, a check may report a problem only if it
// has a `Harm` to show for it. This file defines what counts as harm.
import type { ClientError } from '../../broker-core/traffic/client-errors.ts'
import type { Repeat } from '../../broker-core/traffic/consuming/positions.ts'
import type { Counts } from '../../broker-core/traffic/tally.ts'
import { adviceFor } from './error-table.ts'

/** A retriable error, or the redelivery of a record, is harm once it has lasted this long. kafkajs gives up after about 10 s. */
const persistentMs = 30_000
/** spring-kafka delivers a record 10 times by default, however long each attempt takes. Prefetching can add a delivery or two. */
const defaultDeliveriesMax = 12

/**
 * The brokers' counters for which any count above 0 is harm: duplicated records, aborted records that were delivered, skipped records
 * (`jumps`), and members that were evicted for polling too late (`latePolls`) or for missing heartbeats (`silences`).
 */
type HarmCounter = 'duplicates' | 'aborted' | 'jumps' | 'latePolls' | 'silences'

/** What the cluster can report about its own state. */
type ReportedState =
  | 'unavailable'
  | 'access-denied'
  | 'records-lost'
  | 'records-rejected'
  | 'records-misplaced'
  | 'records-unreachable'

/**
 * Proof that the brokers have observed actual harm. The constructor is private, so a check can obtain one only by passing its observation
 * to a `from…` method. Each of them returns undefined if the observation shows no harm.
 */
export class Harm {
  /** Names what was observed. As a private field, it also keeps object literals from being assignable to this class. */
  readonly #source: string

  private constructor(source: string) {
    this.#source = source
  }

  toString(): string {
    return this.#source
  }

  static fromError({ error, count, persistedMs }: ClientError): Harm | undefined {
    const { errorClass } = adviceFor(error)
    const isHarm = errorClass === 'fatal' || (errorClass === 'retriable' && persistedMs >= persistentMs)
    return isHarm && count.total > 0 ? new Harm(error) : undefined
  }

  static fromCounter<Name extends HarmCounter>(rows: readonly { readonly counts: Counts<Name> }[], name: Name): Harm | undefined {
    return rows.some(row => row.counts[name].total > 0) ? new Harm(name) : undefined
  }

  static fromRedelivery(repeat: Pick<Repeat, 'times' | 'sinceMs' | 'lastMs'> | null): Harm | undefined {
    const isHarm = repeat !== null && repeat.times >= defaultDeliveriesMax && repeat.lastMs - repeat.sinceMs >= persistentMs
    return isHarm ? new Harm('redelivered') : undefined
  }

  /** For a state that the cluster reports outright. `affected` are the partitions, clients or records that it named. */
  static fromState(state: ReportedState, affected: readonly object[]): Harm | undefined {
    return affected.length > 0 ? new Harm(state) : undefined
  }
}
