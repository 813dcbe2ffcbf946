import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { listTerms, type ValueTest } from '../../../../src-main/shared/query/query-node.ts'
import { escapeRegExp } from '../../../../src-main/shared/query/query-text.ts'
import { formatFieldValue } from '../../../../src-main/shared/wording/stats-text.ts'
import type { SearchScope } from '../../../../src-main/shared/text/text-search.ts'
import { texts } from './texts.ts'
import { type ScanFilter, filterToDraft } from '../../../common/query-box/query-draft.ts'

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
      return (filter.value ?? null) === null ? words.header(filter.name) : words.headerWith(filter.name, filter.value as string)
    case 'path':
      return filter.operator === 'exists'
        ? words.exists(filter.path)
        : `${filter.path} ${filter.operator} ${(filter.operand ?? '') === '' ? '“”' : filter.operand}`
    case 'javascript':
      return filter.expression.replaceAll(/\s+/g, ' ')
    case 'exactKey':
      return words.exactKey
    case 'key':
      return words.text(filter.text, words.asWholeKey, false)
    case 'field':
      return filter.equals === null ? words.missing(filter.field) : `${filter.field} = ${formatFieldValue(filter.equals)}`
    case 'all':
      return filter.filters.map(filterText).join(' and ')
  }
}

const scopeText = (scope: SearchScope | undefined): string => (scope === undefined || scope === 'any' ? '' : words.scope(scope))

/** The text to highlight for the query in a filter, or null if there is none. The pattern is global. */
export function buildHighlight(filter: ScanFilter): RegExp | null {
  const { text, caseSensitive } = filterToDraft(filter)
  const patterns = listTerms(parseQuery(text).root).flatMap(({ term, isNegated }) => {
    if (isNegated || term.kind === 'poison') return []
    if (term.kind === 'words') return term.words.map(escapeRegExp)
    if (term.kind === 'regex') return listPatterns(term)
    // Such a field has a column. Its value would also be marked in other fields, as `NEW` in `New York`.
    const hasColumn = 'steps' in term.field && term.field.steps.length > 0
    const isWhole = term.test.kind !== 'regex' && !(term.test.kind === 'match' && term.test.pieces.length > 1)
    if (hasColumn && isWhole) return term.literals.map(words => escapeRegExp(words.join(' ')))
    return ['key', 'value', 'header'].includes(term.field.root) ? listPatterns(term.test) : []
  })
  return patterns.length === 0 ? null : new RegExp(patterns.join('|'), caseSensitive ? 'gu' : 'giu')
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

/** Highlighting runs on the UI thread. Without groups and repetition, only each `?` doubles the work at a position. */
function runsInLinearTime(pattern: string): boolean {
  const syntax = pattern.replaceAll(/\\./gs, '')
  return !/[(*+{]/.test(syntax) && syntax.split('?').length <= 4
}
