// Builds the hint for a search query that looks like SQL, jq or JavaScript. An "excerpt" is a piece of the query that looks that way.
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
  const suspects = listExcerptsNotFoundAsText(query).filter(syntax => fitsRecords(syntax, query, fields))
  const syntax = suspects.find(it => it.kind === 'code') ?? suspects[0]
  if (syntax === undefined) return undefined
  const summary = describeSyntax(syntax)
  // A `pair` is two words such as `status PAID`, which only lack the colon.
  const corrected = syntax.kind === 'pair' ? text.replace(' ', ':') : translateQuery(text)
  const fix = corrected === undefined ? null : { label: corrected, query: text, corrected }
  const advice = fix === null ? generalAdvice : `Did you mean ${fix.label}?`
  return { kind: 'syntax', subject: syntax.excerpt, summary, message: `${summary} ${advice}`, fix }
}

/** An excerpt that occurs in a record was meant as text. */
function listExcerptsNotFoundAsText({ excerpts, terms, root }: WatchedQuery): ForeignSyntax[] {
  const matchedWords = flattenQuery(root).flatMap(({ term }, index) =>
    term.kind === 'word' && terms[index]?.hasMatched === true ? [term.word] : [],
  )
  return excerpts
    .filter(({ syntax, textSearch }) => !textSearch.hasMatched && !matchedWords.includes(syntax.excerpt))
    .map(({ syntax }) => syntax)
}

/** An excerpt that seems to name a field is only suspicious if the records have that field. */
function fitsRecords({ kind, field }: ForeignSyntax, { terms }: WatchedQuery, fields: ReadonlyMap<string, string>): boolean {
  if (field !== undefined && !fields.has(normalizeField(field))) return false
  // A pair is only suspicious if every record contains its first word. Otherwise that word narrows the search, and may be meant as a word.
  const isFirstWordInAllRecords = terms[0]?.hasMismatched === false
  return kind !== 'pair' || isFirstWordInAllRecords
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
