import type { QuerySpan } from '../../shared/query/query-node.ts'

/** A suggested edit of a search query: `text` replaces the characters `from` to `to`. */
export interface Correction extends QuerySpan {
  readonly text: string
  /** The whole corrected term, as shown in "Did you mean …?". */
  readonly label: string
}

/** Why a term of the query, such as `status:PIAD`, may not have done what was intended. */
export interface TermDiagnosis {
  /** A sentence without values from the records. */
  readonly summary: string
  /** Sentences that may quote such values. */
  readonly detail?: string | undefined
  readonly correction?: Correction | undefined
  /** True if the term is probably a mistake. Otherwise, the diagnosis becomes a hint only to explain an empty result. */
  readonly isSuspicious: boolean
}
