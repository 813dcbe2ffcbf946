// Builds the hint for a search query that seems to be written in another language, such as SQL, jq or JavaScript.
// An "excerpt" is a piece of the query that looks foreign. It is of one of three kinds: `code`, such as `lower(status)`; an `operator`
// in lowercase, such as `and`; or a `pair`, which is a whole query of two words that lacks the colon between field and value.
// Example: `status PAID` → "“status” was searched as a word, not as a field. Did you mean status:PAID?"
import { normalizeField } from '../../shared/query/query-text.ts'
import type { QueryHint } from '../../contract/views/search.ts'
import type { ForeignSyntax } from './foreign-syntax.ts'
import { translateQuery } from './translate-query.ts'
import { flattenQuery } from './query-terms.ts'
import type { WatchedQuery } from './query-watch.ts'

const generalAdvice = 'Write conditions such as status:PAID total>100, or JavaScript after js:.'

/**
 * Returns a hint about text that looks like another language, unless the records show that it was meant as text. A `WatchedQuery` has
 * been run, and knows which of its terms and excerpts matched any record. The keys of `fields` are the fields seen in the records.
 */
export function findSyntaxHint(query: WatchedQuery, fields: ReadonlyMap<string, string>): QueryHint | undefined {
  const { text } = query
  const likelyMistakes = listExcerptsNotFoundAsText(query).filter(syntax => isLikelyMistake(syntax, query, fields))
  const syntax = likelyMistakes.find(it => it.kind === 'code') ?? likelyMistakes[0]
  if (syntax === undefined) return undefined
  const summary = describeSyntax(syntax)
  const corrected = syntax.kind === 'pair' ? text.replace(' ', ':') : translateQuery(text)
  const fix = corrected === undefined ? null : { label: corrected, query: text, corrected }
  const advice = fix === null ? generalAdvice : `Did you mean ${fix.label}?`
  return { kind: 'syntax', subject: syntax.excerpt, summary, message: `${summary} ${advice}`, fix }
}

/** Leaves out the excerpts that occur in a record, because the user then did mean them as text. */
function listExcerptsNotFoundAsText(query: WatchedQuery): ForeignSyntax[] {
  const matchedWords = listMatchedWords(query)
  // During the scan, each excerpt was also searched for as plain text in some of the records. `textSearch` has the result.
  return query.excerpts
    .filter(({ syntax, textSearch }) => !textSearch.hasMatched && !matchedWords.includes(syntax.excerpt))
    .map(({ syntax }) => syntax)
}

/** Lists the query's plain words that were found in a record. The terms and their results are both in order from left to right. */
function listMatchedWords({ root, terms: termResults }: WatchedQuery): string[] {
  return flattenQuery(root).flatMap(({ term }, index) =>
    term.kind === 'word' && termResults[index]?.hasMatched === true ? [term.word] : [],
  )
}

function isLikelyMistake(
  { kind, field }: ForeignSyntax,
  { terms: termResults }: WatchedQuery,
  fields: ReadonlyMap<string, string>,
): boolean {
  // `name contains Ada` is only a condition in another language if the records have a field `name`.
  const namesUnknownField = field !== undefined && !fields.has(normalizeField(field))
  if (namesUnknownField) return false
  if (kind !== 'pair') return true
  // Searching for the word `status` is pointless if every record contains it, so in `status PAID` the user must have meant the field.
  const isFirstWordInAllRecords = termResults[0]?.hasMismatched === false
  return isFirstWordInAllRecords
}

function describeSyntax({ kind, excerpt }: ForeignSyntax): string {
  const [firstWord] = excerpt.split(/\s/)
  switch (kind) {
    case 'pair':
      return `“${firstWord}” was searched as a word, not as a field.`
    case 'operator':
      return `“${firstWord}” was searched as a word. Between words, operators are uppercase.`
    case 'code': {
      const hasUnclosedParenthesis = /\([^)]*$/.test(excerpt)
      return `“${excerpt}${hasUnclosedParenthesis ? ' …' : ''}” looks like SQL, jq or JavaScript, but has no special meaning here.`
    }
  }
}
