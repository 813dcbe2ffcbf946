import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { listTerms, type ValueTest } from '../../../../src-main/shared/query/query-node.ts'
import { escapeRegExp } from '../../../../src-main/shared/query/query-text.ts'
import { formatFieldValue } from '../../../../src-main/shared/wording/stats-text.ts'
import type { SearchScope } from '../../../../src-main/shared/text/text-search.ts'
import { texts } from './texts.ts'
import { type ScanFilter, filterToDraft } from '../../../common/query-box/query-draft.ts'

// Presents a search filter to the user: as a short description, and as the text to highlight in the matching rows.

const words = texts.filterText

/** A short description, such as `text “A-1009” in key`. */
export function filterText(filter: ScanFilter): string {
  switch (filter.kind) {
    case 'query':
      return filter.text
    case 'text':
      return words.text(
        filter.text,
        filter.isWhole === true ? words.asWholeKey : scopeText(filter.in),
        filter.caseSensitive === true,
      )
    case 'regex':
      return `/${filter.pattern}/${filter.caseSensitive === true ? '' : 'i'}${scopeText(filter.in)}`
    case 'header':
      return typeof filter.value === 'string' ? words.headerWith(filter.name, filter.value) : words.header(filter.name)
    case 'path': {
      if (filter.operator === 'exists') return words.exists(filter.path)
      const isOperandEmpty = (filter.operand ?? '') === ''
      return `${filter.path} ${filter.operator} ${isOperandEmpty ? '“”' : filter.operand}`
    }
    case 'javascript':
      return filter.expression.replaceAll(/\s+/g, ' ')
    case 'exactKey':
      return words.exactKey
    case 'key': {
      const mentionsCaseSensitivity = false
      return words.text(filter.text, words.asWholeKey, mentionsCaseSensitivity)
    }
    case 'field':
      return filter.equals === null ? words.missing(filter.field) : `${filter.field} = ${formatFieldValue(filter.equals)}`
    case 'all':
      return filter.filters.map(filterText).join(' and ')
  }
}

const scopeText = (scope: SearchScope | undefined): string => (scope === undefined || scope === 'any' ? '' : words.scope(scope))

/**
 * Returns a global pattern for the text to highlight in matching rows, or null if there is none. For example, the query
 * `timeout key:order*` highlights `timeout` and `order`. Negated terms highlight nothing.
 */
export function buildHighlight(filter: ScanFilter): RegExp | null {
  const { text, caseSensitive } = filterToDraft(filter)
  const patterns = listTerms(parseQuery(text).root).flatMap(({ term, isNegated }) => (isNegated ? [] : listTermPatterns(term)))
  return patterns.length === 0 ? null : new RegExp(patterns.join('|'), caseSensitive ? 'gu' : 'giu')
}

type Term = ReturnType<typeof listTerms>[number]['term']

function listTermPatterns(term: Term): string[] {
  // `is:poison` finds records that break their topic's format, which is no text to highlight.
  if (term.kind === 'poison') return []
  if (term.kind === 'words') return term.words.map(escapeRegExp)
  if (term.kind === 'regex') return listPatterns(term)
  // A condition such as `status:NEW` gets its own column. Highlighting its value would also mark other fields, such as `New York`.
  // So only the condition's own text (`literals`) is highlighted, in case a record contains it.
  const hasColumn = 'steps' in term.field && term.field.steps.length > 0
  if (hasColumn && testsWholeValue(term.test)) return term.literals.map(literalWords => escapeRegExp(literalWords.join(' ')))
  const isAboutContent = ['key', 'value', 'header'].includes(term.field.root)
  return isAboutContent ? listPatterns(term.test) : []
}

function testsWholeValue(test: ValueTest): boolean {
  // The pieces of a match are the texts between its wildcards.
  const hasWildcard = test.kind === 'match' && test.pieces.length > 1
  return test.kind !== 'regex' && !hasWildcard
}

/** A shorter value, as in `count:1`, would be highlighted all over the row. */
const valueCharsMin = 3

function listPatterns(test: ValueTest): string[] {
  if ('tests' in test) return test.tests.flatMap(listPatterns)
  if (test.kind === 'regex') return runsInLinearTime(test.pattern) ? [test.pattern] : []
  return listSearchedTexts(test)
    .filter(text => text.length >= valueCharsMin)
    .map(escapeRegExp)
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
