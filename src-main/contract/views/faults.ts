/** A fault to inject, with the fields that docs/guides/faults.md lists, such as `{ api: 'Produce', lose: 'response', count: 1 }`. */
export type FaultFields = Readonly<Record<string, string | number | boolean | readonly number[] | undefined>>

/** A fault that has been injected. Each request or disk write that it affects is a "hit". */
export interface FaultView {
  readonly id: number
  readonly fault: FaultFields
  /** Describes the fault for the user. */
  readonly sentence: string
  readonly startedAtMs: number
  /** The number of hits so far; null for continuous faults such as a pause. */
  readonly hits: number | null
  /** The remaining time; 0 once the fault has ended. */
  readonly leftMs: number
  /** Null while the fault is active. It ends when its time is up, when it has had `count` hits, or when the user removes it. */
  readonly ended: { readonly atMs: number; readonly by: 'time' | 'count' | 'removal' } | null
  /** Set if the fault matched no known client when it was added, or if Kafka never behaves this way. Removed at the first hit. */
  readonly warning?: string
}

/** What a fault would do if it were added. */
export interface FaultPreview {
  readonly sentence: string
  readonly lastsMs: number
  /** Which requests can get the fault's error, if not all can. */
  readonly restriction?: string | undefined
  /** Set if the fault matches no known client, or if a real Kafka broker never behaves this way. */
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
