import { normalizeField } from '../../shared/query/query-text.ts'
import type { QueryHint } from '../../contract/views/search.ts'
import { type ForeignSyntax, translateQuery } from './foreign-syntax.ts'
import { flattenQuery } from './query-terms.ts'
import type { WatchedQuery } from './query-watch.ts'

const generalAdvice = 'Write conditions such as status:PAID total>100, or JavaScript after js:.'

/** Returns a hint about text that looks like another language, unless the records show that it was meant as text. */
export function findSyntaxHint(query: WatchedQuery, fields: ReadonlyMap<string, string>): QueryHint | undefined {
  const { excerpts, text, terms, root } = query
  const foundWords = flattenQuery(root).flatMap(({ term }, index) =>
    term.kind === 'word' && terms[index]?.hasMatched === true ? term.word : [],
  )
  const suspects = excerpts
    .filter(({ syntax, asText }) => !asText.hasMatched && !foundWords.includes(syntax.excerpt))
    .map(({ syntax }) => syntax)
    .filter(({ field }) => field === undefined || fields.has(normalizeField(field)))
    // As a word, a field's name is useless only if every record contains it.
    .filter(({ kind }) => kind !== 'pair' || terms[0]?.hasFailed === false)
  const syntax = suspects.find(it => it.kind === 'code') ?? suspects[0]
  if (syntax === undefined) return undefined
  const summary = describeSyntax(syntax)
  const corrected = syntax.kind === 'pair' ? text.replace(' ', ':') : translateQuery(text)
  const fix = corrected === undefined ? null : { label: corrected, query: text, corrected }
  const advice = fix === null ? generalAdvice : `Did you mean ${fix.label}?`
  return { kind: 'syntax', subject: syntax.excerpt, summary, message: `${summary} ${advice}`, fix }
}

function describeSyntax({ kind, excerpt }: ForeignSyntax): string {
  const [firstWord] = excerpt.split(/\s/)
  switch (kind) {
    case 'pair':
      return `“${firstWord}” was searched as a word, not as a field.`
    case 'operator':
      return `“${firstWord}” was searched as a word. Between words, operators are uppercase.`
    case 'code': {
      const isCut = /\([^)]*$/.test(excerpt)
      return `“${excerpt}${isCut ? ' …' : ''}” looks like SQL, jq or JavaScript, but has no special meaning here.`
    }
  }
}
