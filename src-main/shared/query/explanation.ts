import type { Explained, FieldHint, QueryExplanation, QueryHint, TermShare } from '../../contract/views/search.ts'

export const noExplanation: QueryExplanation = { terms: [], hints: [] }

export interface ExplainedPart extends Explained {
  readonly scanned: number
}

/** Combines the explanations of two parts of a scan, or of the scans of two topics. */
export function mergeExplanations(before: ExplainedPart, now: ExplainedPart): Explained {
  const merge = <Hint extends FieldHint | QueryHint>(list: (part: ExplainedPart) => readonly Hint[]) =>
    mergeHints([before, now].map(part => ({ scanned: part.scanned, hints: list(part) })))
  const fieldHints = merge(part => part.fieldHints ?? [])
  const hadFieldHints = (before.fieldHints ?? now.fieldHints) !== undefined
  return {
    ...(hadFieldHints && { fieldHints }),
    explanation: { terms: mergeTerms(before, now), hints: merge(part => part.explanation.hints) },
  }
}

const identify = (hint: FieldHint | QueryHint): string => `${hint.kind} ${'field' in hint ? hint.field : hint.subject}`

const hasFix = (hint: FieldHint | QueryHint): boolean => ('field' in hint ? hint.suggestion : hint.fix) !== null

/** Most hints say that no record has something, which holds only if every part that has read records says so. */
function mergeHints<Hint extends FieldHint | QueryHint>(parts: readonly { scanned: number; hints: readonly Hint[] }[]): Hint[] {
  const merged = new Map<string, Hint>()
  for (const hint of parts.flatMap(part => part.hints)) {
    const id = identify(hint)
    const earlier = merged.get(id)
    const needsAll = hint.kind !== 'shadowed' && hint.kind !== 'ambiguous'
    const lacksHint = ({ scanned, hints }: (typeof parts)[number]) => scanned > 0 && !hints.some(it => identify(it) === id)
    if (needsAll && parts.some(lacksHint)) continue
    if (earlier === undefined || (!hasFix(earlier) && hasFix(hint))) merged.set(id, hint)
  }
  return [...merged.values()]
}

function mergeTerms(before: ExplainedPart, now: ExplainedPart): readonly TermShare[] {
  if (now.explanation.terms.length === 0) return before.explanation.terms
  return now.explanation.terms.map((term, index) => {
    const earlier = before.explanation.terms[index]
    if (earlier === undefined || earlier.share === null || before.scanned === 0) return term
    if (term.share === null) return earlier
    const share = (earlier.share * before.scanned + term.share * now.scanned) / (before.scanned + now.scanned)
    return {
      ...term,
      share,
      isEstimate: earlier.isEstimate || term.isEstimate,
      note: earlier.share === term.share ? term.note : null,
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

/** Beside masked records, a hint must not quote their values. */
export const withoutValues = ({ terms, hints }: QueryExplanation): QueryExplanation => ({
  terms: terms.map(term => ({ ...term, note: null })),
  hints: hints.map(hint => ({ ...hint, message: hint.summary, fix: null })),
})
