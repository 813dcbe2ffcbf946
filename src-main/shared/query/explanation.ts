// The explanation of a search says why it found what it found. It has the share of the scanned records that each term of the
// query matches, and hints such as "no record has the field stauts". This file merges and formats explanations.
// Example: a term matches 10% of 100 records in one part of a scan, and 50% of 300 in the next. Merged, it matches 40%.
import type { Explained, FieldHint, QueryExplanation, QueryHint, TermShare } from '../../contract/views/search.ts'

export const noExplanation: QueryExplanation = { terms: [], hints: [] }

export interface ExplainedPart extends Explained {
  readonly scanned: number
}

/** Combines the explanations of two parts of a scan, or of the scans of two topics. */
export function mergeExplanations(earlierPart: ExplainedPart, laterPart: ExplainedPart): Explained {
  const mergeHintsOf = <Hint extends FieldHint | QueryHint>(selectHints: (part: ExplainedPart) => readonly Hint[]) =>
    mergeHints([earlierPart, laterPart].map(part => ({ scanned: part.scanned, hints: selectHints(part) })))
  const fieldHints = mergeHintsOf(part => part.fieldHints ?? [])
  const hadFieldHints = (earlierPart.fieldHints ?? laterPart.fieldHints) !== undefined
  return {
    ...(hadFieldHints && { fieldHints }),
    explanation: { terms: mergeTerms(earlierPart, laterPart), hints: mergeHintsOf(part => part.explanation.hints) },
  }
}

const toHintId = (hint: FieldHint | QueryHint): string => `${hint.kind} ${'field' in hint ? hint.field : hint.subject}`

/** Whether the hint offers a corrected field name or query. */
const hasFix = (hint: FieldHint | QueryHint): boolean => ('field' in hint ? hint.suggestion : hint.fix) !== null

/**
 * Most hints say that no record has something. Such a hint is only kept if every part that has read records has it. Of equal
 * hints, the first one with a fix is kept.
 */
function mergeHints<Hint extends FieldHint | QueryHint>(parts: readonly { scanned: number; hints: readonly Hint[] }[]): Hint[] {
  const merged = new Map<string, Hint>()
  for (const hint of parts.flatMap(part => part.hints)) {
    const id = toHintId(hint)
    const earlierHint = merged.get(id)
    // These two kinds report something that does occur, so one part is enough.
    const mustHoldInAllParts = hint.kind !== 'shadowed' && hint.kind !== 'ambiguous'
    const lacksHint = ({ scanned, hints }: (typeof parts)[number]) => scanned > 0 && !hints.some(it => toHintId(it) === id)
    if (mustHoldInAllParts && parts.some(lacksHint)) continue
    if (earlierHint === undefined || (!hasFix(earlierHint) && hasFix(hint))) merged.set(id, hint)
  }
  return [...merged.values()]
}

function mergeTerms(earlierPart: ExplainedPart, laterPart: ExplainedPart): readonly TermShare[] {
  if (laterPart.explanation.terms.length === 0) return earlierPart.explanation.terms
  return laterPart.explanation.terms.map((term, index) => {
    const earlierTerm = earlierPart.explanation.terms[index]
    if (earlierTerm === undefined || earlierTerm.share === null || earlierPart.scanned === 0) return term
    if (term.share === null) return earlierTerm
    const share =
      (earlierTerm.share * earlierPart.scanned + term.share * laterPart.scanned) / (earlierPart.scanned + laterPart.scanned)
    return {
      ...term,
      share,
      isEstimate: earlierTerm.isEstimate || term.isEstimate,
      note: earlierTerm.share === term.share ? term.note : null,
    }
  })
}

/** Never rounds to 0% or 100%, which mean exactly none and all. */
export function formatTermShare({ share, isEstimate }: TermShare): string {
  if (share === null) return '–'
  const percent = Math.round(100 * share)
  if (percent === 0 && share > 0) return '<1%'
  if (percent === 100 && share < 1) return '>99%'
  return `${isEstimate ? '≈' : ''}${percent}%`
}

export const listHintMessages = ({ hints }: QueryExplanation): string[] => hints.map(hint => hint.message)

/** Removes everything that may quote the values of records. It is used when the records are masked. */
export const withoutValues = ({ terms, hints }: QueryExplanation): QueryExplanation => ({
  terms: terms.map(term => ({ ...term, note: null })),
  hints: hints.map(hint => ({ ...hint, message: hint.summary, fix: null })),
})
