// Turns the diagnoses of a search query's terms into hints for the user. A term is one word or condition, such as `status:PIAD`, and its
// diagnosis says why it may not do what was intended. While records are scanned, the search "watches" each term: it notes what it matches.
// A term that is probably a mistake (`isSuspicious`) always gets a hint. Any other term gets one only if it explains an empty result.
import type { QueryFix, QueryHint } from '../../contract/views/search.ts'
import { diagnoseCombination } from './diagnose-combination.ts'
import type { ListedTerm } from './query-terms.ts'
import type { WatchedQuery } from './query-watch.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'
import type { WatchedTerm } from './watched-term.ts'

export interface DiagnosedTerm extends ListedTerm {
  /** What the scan has observed about the term. */
  readonly watched: WatchedTerm
  /** The term in plain words. */
  readonly text: string
  readonly diagnosis: TermDiagnosis | undefined
}

interface ScanOutcome {
  readonly isDone: boolean
  readonly hasTimeRange: boolean
  readonly hasMatches: boolean
  /** Whether the filter names a field that no record has. That has a hint of its own. */
  readonly hasMissingField: boolean
  /** Whether each term was applied to every scanned record, and not only to a sample. */
  readonly areCountsExact: boolean
}

const termHintsMax = 3

export const listTermHints = (query: WatchedQuery, terms: readonly DiagnosedTerm[], outcome: ScanOutcome): QueryHint[] =>
  listAllHints(query, terms, outcome).slice(0, termHintsMax)

function listAllHints(query: WatchedQuery, terms: readonly DiagnosedTerm[], outcome: ScanOutcome): QueryHint[] {
  const suspiciousHints = listSuspiciousTermHints(query, terms, outcome)
  if (suspiciousHints.length > 0) return suspiciousHints
  const isResultEmpty = outcome.isDone && !outcome.hasMatches
  return isResultEmpty ? explainEmptyResult(query, terms, outcome) : []
}

function listSuspiciousTermHints(query: WatchedQuery, terms: readonly DiagnosedTerm[], { isDone }: ScanOutcome): QueryHint[] {
  return terms.flatMap(({ text, diagnosis }) => {
    if (diagnosis === undefined || !diagnosis.isSuspicious) return []
    // While the scan is running, a match may still turn up, so only a hint with a correction is worth showing.
    return isDone || diagnosis.correction !== undefined ? toTermHint(query, text, diagnosis) : []
  })
}

function explainEmptyResult(query: WatchedQuery, terms: readonly DiagnosedTerm[], outcome: ScanOutcome): QueryHint[] {
  // The user may have meant OR, as in `status:NEW status:PAID`.
  const combinationDiagnosis = diagnoseCombination(query)
  if (combinationDiagnosis !== undefined) return [toTermHint(query, query.text, combinationDiagnosis)]
  return outcome.hasMissingField ? [] : listExcludingTermHints(query, terms, outcome)
}

/** Names the terms that rule out every record, although nothing seems to be wrong with them. */
function listExcludingTermHints(query: WatchedQuery, terms: readonly DiagnosedTerm[], outcome: ScanOutcome): QueryHint[] {
  // If the counts come from a sample, a term may have a rare match that was not seen, because other terms ruled that record out first.
  const caveats = outcome.areCountsExact ? [] : ['To be sure, search for this term alone.']
  return terms
    .filter(term => rulesOutAll(term) && !isSelfEvident(term, query))
    .flatMap(({ text, diagnosis }) => {
      if (diagnosis === undefined) return []
      const details = diagnosis.detail === undefined ? caveats : [diagnosis.detail, ...caveats]
      return toTermHint(query, text, { ...diagnosis, detail: details.join(' ') }, outcome.hasTimeRange)
    })
}

const rulesOutAll = ({ isNegated, watched }: DiagnosedTerm): boolean => (isNegated ? !watched.hasMismatched : !watched.hasMatched)

/** A word without characters that could have been meant as syntax. */
const plainWord = /^[\p{L}\p{N}][\p{L}\p{N} _.:@/-]*$/u

/** A query that is just one word, pattern or flag such as `is:poison` needs no hint: the empty result already says it was not found. */
function isSelfEvident({ term, isNegated }: DiagnosedTerm, { terms, settings }: WatchedQuery): boolean {
  const isSimpleQuery = terms.length === 1 && !isNegated && !settings.caseSensitive
  if (!isSimpleQuery) return false
  return term.kind === 'word' ? plainWord.test(term.word) : term.kind !== 'condition'
}

function toFix(query: string, { from, to, text, label }: Correction): QueryFix {
  return { label, query, corrected: query.slice(0, from) + text + query.slice(to) }
}

/** `subject` is what the hint is about. With `maySuggestWiderRange`, a hint that has no fix suggests a wider time range instead. */
function toTermHint(
  { text: queryText }: WatchedQuery,
  subject: string,
  { summary, detail, correction, isSuspicious }: TermDiagnosis,
  maySuggestWiderRange = false,
): QueryHint {
  const fix = correction === undefined ? null : toFix(queryText, correction)
  const suggestsWiderRange = maySuggestWiderRange && fix === null
  const sentences = [summary, detail]
  if (fix !== null) sentences.push(`Did you mean ${fix.label}?`)
  if (suggestsWiderRange) sentences.push('A wider time range may have matches.')
  return {
    kind: 'term',
    subject,
    summary,
    message: sentences.filter(Boolean).join(' '),
    fix,
    // A routine hint is no warning: the query may well be right.
    ...(!isSuspicious && { isRoutine: true }),
    ...(suggestsWiderRange && { widensRange: true }),
  }
}
