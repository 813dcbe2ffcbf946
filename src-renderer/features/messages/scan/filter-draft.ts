// Presents a search filter to the user: as a short description, and as the text to highlight in the matching rows.
import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { type Condition, listTerms, type ValueTest } from '../../../../src-main/shared/query/query-node.ts'
import { escapeRegExp } from '../../../../src-main/shared/query/query-text.ts'
import { formatFieldValue } from '../../../../src-main/shared/wording/stats-text.ts'
import { type ScanFilter, filterToDraft } from '../../../common/query-box/query-draft.ts'
import { foldPattern } from '../../../../src-main/shared/text/fold-case.ts'
import { formatSpacedHex, parseHexId } from '../../../../src-main/shared/text/hex-bytes.ts'

/** A short description, such as `total>100 and status = PAID`. */
export function filterText(filter: ScanFilter): string {
  switch (filter.kind) {
    case 'query':
      return filter.text
    case 'javascript':
      return filter.expression.replaceAll(/\s+/g, ' ')
    case 'field':
      return filter.equals === null ? `${filter.field} missing` : `${filter.field} = ${formatFieldValue(filter.equals)}`
    case 'all':
      return filter.filters.map(filterText).join(' and ')
  }
}

/**
 * Returns a global pattern for the text to highlight in matching rows, or null if there is none. For example, the query
 * `timeout key:order*` highlights `timeout` and `order`. Negated terms highlight nothing.
 */
export function buildHighlight(filter: ScanFilter): RegExp | null {
  const { text, caseSensitive } = filterToDraft(filter)
  const patterns = listTerms(parseQuery(text).root).flatMap(({ term, isNegated }) => (isNegated ? [] : listTermPatterns(term)))
  if (patterns.length === 0) return null
  return caseSensitive ? new RegExp(patterns.join('|'), 'gu') : new RegExp(patterns.map(foldPattern).join('|'), 'giu')
}

/** An id in hex is highlighted in whichever form a row shows its bytes. */
function listTextPatterns(text: string): string[] {
  const hexId = parseHexId(text)
  return [text, ...(hexId === undefined ? [] : [...hexId.forms, formatSpacedHex(hexId)])].map(escapeRegExp)
}

/** One part of a query, such as `timeout`, `/time.?out/` or the condition `status:NEW`. */
type Term = ReturnType<typeof listTerms>[number]['term']

function listTermPatterns(term: Term): string[] {
  // `is:poison` finds records that break their topic's format, which is no text to highlight.
  if (term.kind === 'poison') return []
  if (term.kind === 'words') return term.words.flatMap(listTextPatterns)
  if (term.kind === 'regex') return listPatterns(term)
  return listConditionPatterns(term)
}

/**
 * For `key:order*`, the text `order` is highlighted. For `status:NEW`, the text `NEW` is not: that would also mark `New York` in another
 * field, and the list shows `status` in a column of its own anyway. A record can also match by containing the text `status:NEW`, as a
 * log line may. The `spellings` of that text are highlighted instead.
 */
function listConditionPatterns({ field, test, literals: spellings }: Condition): string[] {
  const hasJsonPath = 'steps' in field && field.steps.length > 0
  if (hasJsonPath && testsWholeValue(test)) return spellings.map(parts => escapeRegExp(parts.join(' ')))
  const isAboutContent = ['key', 'value', 'header'].includes(field.root)
  return isAboutContent ? listPatterns(test) : []
}

function testsWholeValue(test: ValueTest): boolean {
  // The pieces of a match are the texts between its wildcards.
  const hasWildcard = test.kind === 'match' && test.pieces.length > 1
  return test.kind !== 'regex' && !hasWildcard
}

/** A shorter value, as in `count:1`, would be highlighted all over the row. */
const valueCharsMin = 3

function listPatterns(test: ValueTest): string[] {
  // A list of values or a range consists of several tests.
  if ('tests' in test) return test.tests.flatMap(listPatterns)
  if (test.kind === 'regex') return runsInLinearTime(test.pattern) ? [test.pattern] : []
  return listSearchedTexts(test)
    .filter(text => text.length >= valueCharsMin)
    .flatMap(listTextPatterns)
}

function listSearchedTexts(test: ValueTest): readonly string[] {
  if (test.kind === 'match') return test.pieces
  return test.kind === 'compare' && test.operator === '=' ? [test.operand] : []
}

const questionMarksMax = 3

/**
 * Highlighting runs on the UI thread, so it must not use a pattern that can backtrack for long. Groups and repetition are
 * therefore ruled out. Each `?` doubles the work at a position, so only a few are allowed. For example, `colou?r` is accepted and
 * `(a+)+b` is not.
 */
function runsInLinearTime(pattern: string): boolean {
  const withoutEscapes = pattern.replaceAll(/\\./gs, '')
  const hasGroupOrRepetition = /[(*+{]/.test(withoutEscapes)
  const questionMarks = withoutEscapes.split('?').length - 1
  return !hasGroupOrRepetition && questionMarks <= questionMarksMax
}
