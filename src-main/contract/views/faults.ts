/** A fault with the names of docs/guides/faults.md, such as `{ api: 'Produce', lose: 'response', count: 1 }`. */
export type FaultFields = Readonly<Record<string, string | number | boolean | readonly number[] | undefined>>

export interface FaultView {
  readonly id: number
  readonly fault: FaultFields
  readonly sentence: string
  readonly startedAtMs: number
  /** The number of affected requests or writes; null for continuous faults such as a pause. */
  readonly hits: number | null
  /** The remaining time; 0 once the fault has ended. */
  readonly leftMs: number
  /** Null while the fault is active. */
  readonly ended: { readonly atMs: number; readonly by: 'time' | 'count' | 'removal' } | null
  /** Set until the first hit if no known client matched the fault when it was added, or if Kafka never behaves this way. */
  readonly warning?: string
}

/** What a fault would do if it were added. */
export interface FaultPreview {
  readonly sentence: string
  readonly lastsMs: number
  /** Which requests can get the fault's error, if not all can. */
  readonly restriction?: string | undefined
  /** Set if no known client matches, or if Kafka never behaves this way. */
  readonly warning?: string | undefined
}

/** An API that a fault can target. */
export interface ApiErrorsView {
  readonly api: string
  /** The errors that can be injected; may be empty. */
  readonly errors: readonly string[]
  /** Whether a fault can be limited to one topic. */
  readonly hasTopics: boolean
}
