import type { QuerySpan } from '../../shared/query/query-node.ts'

/** A replacement for a part of the query. `label` is the corrected term. */
export interface Correction extends QuerySpan {
  readonly text: string
  readonly label: string
}

/** Why a term may not have done what was intended. */
export interface TermDiagnosis {
  /** A sentence without values from the records. */
  readonly summary: string
  /** Sentences that may quote such values. */
  readonly detail?: string | undefined
  readonly correction?: Correction | undefined
  /** If false, the term may well be right, and the diagnosis is only a hint for an empty result. */
  readonly isSuspicious: boolean
}
