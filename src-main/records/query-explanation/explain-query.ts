// Explains a search to the user, from what was observed during its scan (`watch`). The explanation has:
// - the "terms" (words, patterns and conditions) in plain words, each with the share of records that it matches;
// - hints about what was probably not intended, if possible with a corrected query.
// Example: `status:PIAD total>100` → "status is PIAD" 0%, "total > 100" 40%, and the hint "… Did you mean status:PAID?".
// A scan stops testing a record at the first term that rules it out, so the shares come from a sample to which every term is applied.
import { replaceField } from '../../shared/query/query-text.ts'
import { formatField } from '../../shared/fields/record-field.ts'
import type { FieldHint, QueryExplanation, QueryFix, QueryHint, TermShare } from '../../contract/views/search.ts'
import { describeTerm } from './describe-term.ts'
import { diagnoseCombination } from './diagnose-combination.ts'
import { diagnoseCondition } from './diagnose-condition.ts'
import { diagnoseWord } from './diagnose-word.ts'
import { flattenQuery, type ListedTerm, type Term } from './query-terms.ts'
import type { QueryWatch, WatchedQuery } from './query-watch.ts'
import { SampledValues } from './sampled-values.ts'
import { findSyntaxHint } from './syntax-hint.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'
import type { WatchedTerm } from './watched-term.ts'

export interface ScanStage {
  /** Until the scan is done, a term without matches gets a hint only if there is a correction. */
  readonly isDone: boolean
  readonly hasTimeRange: boolean
}

export interface ExplanationSources extends ScanStage {
  /** `watch.isComplete` is true if the sample consists of all scanned records. */
  readonly watch: QueryWatch
  /** Whether the filter is nothing but one query. */
  readonly isOnlyQuery: boolean
  /** Problems with the fields that the filter names, such as a field that no record has. */
  readonly fieldHints: readonly FieldHint[]
  /** The fields of the first records, each with the JSON of one value. */
  readonly fields: ReadonlyMap<string, string>
}

interface DiagnosedTerm extends ListedTerm {
  /** What the scan has observed about the term. */
  readonly watched: WatchedTerm
  /** The term in plain words. */
  readonly text: string
  readonly diagnosis: TermDiagnosis | undefined
}

const termHintsMax = 3

/** Says how the queries of a filter were understood, and what was probably not intended. */
export function explainQueries(allSources: ExplanationSources): QueryExplanation {
  const { watch } = allSources
  const fieldHints = allSources.fieldHints.filter(hint => !isPlainList(hint, watch.queries))
  const sources = { ...allSources, fieldHints }
  const terms: TermShare[] = []
  const hints: QueryHint[] = []
  for (const query of watch.queries) {
    const diagnosedTerms = diagnoseTerms(query, sources)
    const shares = diagnosedTerms.map(term => toShare(term, query, sources))
    // All queries of a filter must match, so "and" joins them.
    const [firstShare] = shares
    if (firstShare !== undefined && terms.length > 0) shares[0] = { ...firstShare, before: `and ${firstShare.before}`.trim() }
    terms.push(...shares)
    const syntaxHint = findSyntaxHint(query, sources.fields)
    if (syntaxHint !== undefined) hints.push(syntaxHint)
    else hints.push(...listTermHints(query, diagnosedTerms, sources).slice(0, termHintsMax))
  }
  // In a query that was written in another query language, the unknown fields are only a symptom.
  const isOtherQueryLanguage = hints.some(hint => hint.kind === 'syntax' && hint.fix !== null)
  const relevantFieldHints = fieldHints.filter(hint => !isOtherQueryLanguage || hint.kind !== 'missing')
  return { terms, hints: [...relevantFieldHints.map(hint => toQueryHint(hint, watch.queries)), ...hints] }
}

/** The counts of a filter's only term are exact, because no other term keeps records from it. */
const isOnlyTerm = (query: WatchedQuery, { isOnlyQuery }: ExplanationSources): boolean => isOnlyQuery && query.terms.length === 1

const isSampleEmpty = (watch: QueryWatch): boolean => watch.representedCount === 0

function diagnoseTerms(query: WatchedQuery, sources: ExplanationSources): DiagnosedTerm[] {
  const listedTerms = flattenQuery(query.root)
  return listedTerms.map((listedTerm, index) => {
    const watched = query.terms[index] as WatchedTerm
    const text = describeTerm(listedTerm.term, query.settings)
    const otherTerms = listedTerms.toSpliced(index, 1)
    return { ...listedTerm, watched, text, diagnosis: diagnoseTerm({ ...listedTerm, watched, otherTerms }, query, sources) }
  })
}

interface TermInQuery extends ListedTerm {
  readonly watched: WatchedTerm
  readonly otherTerms: readonly ListedTerm[]
}

function diagnoseTerm(
  { term, isNegated, watched, otherTerms }: TermInQuery,
  query: WatchedQuery,
  sources: ExplanationSources,
): TermDiagnosis | undefined {
  const { watch, fields, fieldHints } = sources
  const fieldName = term.kind === 'condition' ? formatField(term.field) : ''
  // A problem with the field already explains the term's result.
  const hasFieldHint = fieldHints.some(hint => hint.field === fieldName)
  if (isSampleEmpty(watch) || hasFieldHint) return undefined
  const holdsForAllRecords = watch.isComplete || (isOnlyTerm(query, sources) && !watched.hasMatched)
  const recordNoun = holdsForAllRecords ? 'scanned record' : 'sampled record'
  switch (term.kind) {
    case 'word':
      return diagnoseWord({ ...term, watched, query, fields, recordNoun })
    case 'condition': {
      const isFieldRepeated = otherTerms.some(other => testsFieldOrParent(other, fieldName))
      return diagnoseCondition({ condition: term, watched, query, isNegated, isFieldRepeated, fields, recordNoun })
    }
    case 'regex':
    case 'poison':
      return watched.hasMatched ? undefined : { summary: `${formatTerm(term)} matches no ${recordNoun}.`, isSuspicious: false }
  }
}

function testsFieldOrParent({ term }: ListedTerm, fieldName: string): boolean {
  if (term.kind !== 'condition') return false
  const testedName = formatField(term.field)
  return fieldName === testedName || fieldName.startsWith(`${testedName}.`)
}

const formatTerm = (term: Extract<Term, { kind: 'regex' | 'poison' }>): string =>
  term.kind === 'regex' ? `/${term.pattern}/` : 'is:poison'

/** Computes the share of the scanned records that match a term, from 0 to 1. `before` and `after` are the operators around it. */
function toShare(
  { before, after, text, watched, diagnosis }: DiagnosedTerm,
  query: WatchedQuery,
  sources: ExplanationSources,
): TermShare {
  const { watch } = sources
  const note = diagnosis === undefined ? null : [diagnosis.summary, diagnosis.detail].filter(Boolean).join(' ')
  if (isSampleEmpty(watch)) return { before, text, after, share: null, isEstimate: false, note }
  if (isOnlyTerm(query, sources))
    return { before, text, after, share: watched.scanMatches / watch.recordCount, isEstimate: false, note }
  return { before, text, after, share: estimateShare(watched, watch), isEstimate: !watch.isComplete, note }
}

function estimateShare(watched: WatchedTerm, watch: QueryWatch): number {
  // The scan may have seen a match or a mismatch that the sample lacks. The share is then not allowed to be exactly 0 or 1.
  const shareOfOneRecord = 1 / watch.recordCount
  const minShare = watched.hasMatched ? Math.max(1, watched.scanMatches) * shareOfOneRecord : 0
  const maxShare = watched.hasMismatched ? 1 - shareOfOneRecord : 1
  const sampledShare = watched.estimatedMatches / watch.representedCount
  return Math.min(Math.max(sampledShare, minShare), maxShare)
}

/** Returns the hints about suspicious terms. If there are none and the result is empty, explains why it is empty. */
function listTermHints(query: WatchedQuery, terms: readonly DiagnosedTerm[], sources: ExplanationSources): QueryHint[] {
  const { watch, isDone, fieldHints } = sources
  const suspiciousHints = terms.flatMap(({ text, diagnosis }) => {
    const isShown = diagnosis?.isSuspicious === true && (isDone || diagnosis.correction !== undefined)
    return isShown ? toTermHint(query, text, diagnosis) : []
  })
  const isResultEmpty = isDone && watch.matchCount === 0
  if (suspiciousHints.length > 0 || !isResultEmpty) return suspiciousHints
  const combination = diagnoseCombination(query)
  if (combination !== undefined) return [toTermHint(query, query.text, combination)]
  return fieldHints.some(hint => hint.kind === 'missing') ? [] : explainEmptyResult(query, terms, sources)
}

/** Names the terms that rule out every record, although nothing seems to be wrong with them. */
function explainEmptyResult(query: WatchedQuery, terms: readonly DiagnosedTerm[], sources: ExplanationSources): QueryHint[] {
  // The other terms may have ruled out a rare match before this one was applied.
  const caveat = sources.watch.isComplete || isOnlyTerm(query, sources) ? [] : 'To be sure, search for this term alone.'
  return terms
    .filter(term => rulesOutAll(term) && !isSelfEvident(term, query))
    .flatMap(({ text, diagnosis }) => {
      if (diagnosis === undefined) return []
      const detail = [diagnosis.detail ?? [], caveat].flat().join(' ')
      return toTermHint(query, text, { ...diagnosis, detail }, sources.hasTimeRange)
    })
}

/**
 * Whether a hint about an ambiguous operand can be dropped. `status:200,404` could be a list or the number 200404. It is certainly a list
 * if the field has few distinct values, and 200 is one of them while 200404 is not.
 */
function isPlainList({ kind, field }: FieldHint, queries: readonly WatchedQuery[]): boolean {
  const isListOfValues = (query: WatchedQuery, { term }: ListedTerm, index: number) => {
    if (term.kind !== 'condition' || term.ambiguity === undefined || formatField(term.field) !== field) return false
    const values = new SampledValues(query.terms[index]?.values ?? new Map(), term.field, query.settings)
    const items = query.text.slice(term.source.operandFrom, term.source.to).split(',')
    return values.isEnum && values.texts.includes(items[0] ?? '') && !values.texts.includes(items.join(''))
  }
  return (
    kind === 'ambiguous' &&
    queries.some(query => flattenQuery(query.root).some((term, index) => isListOfValues(query, term, index)))
  )
}

const rulesOutAll = ({ isNegated, watched }: DiagnosedTerm): boolean => (isNegated ? !watched.hasMismatched : !watched.hasMatched)

/** A word without characters that could have been meant as syntax. */
const plainWord = /^[\p{L}\p{N}][\p{L}\p{N} _.:@/-]*$/u

/** An empty result already says that the only word, pattern or `is:poison` was not found. */
function isSelfEvident({ term, isNegated }: DiagnosedTerm, { terms, settings }: WatchedQuery): boolean {
  if (terms.length !== 1 || isNegated || settings.caseSensitive) return false
  return term.kind === 'word' ? plainWord.test(term.word) : term.kind !== 'condition'
}

function toFix(query: string, { from, to, text, label }: Correction): QueryFix {
  return { label, query, corrected: query.slice(0, from) + text + query.slice(to) }
}

function toTermHint(
  { text }: WatchedQuery,
  subject: string,
  { summary, detail, correction, isSuspicious }: TermDiagnosis,
  hasTimeRange = false,
): QueryHint {
  const fix = correction === undefined ? null : toFix(text, correction)
  const widensRange = hasTimeRange && fix === null
  const sentences = [summary, detail]
  if (fix !== null) sentences.push(`Did you mean ${fix.label}?`)
  if (widensRange) sentences.push('A wider time range may have matches.')
  return {
    kind: 'term',
    subject,
    summary,
    message: sentences.filter(Boolean).join(' '),
    fix,
    ...(!isSuspicious && { isRoutine: true }),
    ...(widensRange && { widensRange }),
  }
}

function toQueryHint({ kind, field, suggestion, message }: FieldHint, queries: readonly WatchedQuery[]): QueryHint {
  const fixes = queries.flatMap(({ text }): QueryFix[] => {
    if (suggestion === null) return []
    const corrected = replaceField(text, field, suggestion)
    return corrected === text ? [] : [{ label: suggestion, query: text, corrected }]
  })
  return { kind, subject: field, summary: message, message, fix: fixes.at(-1) ?? null }
}
