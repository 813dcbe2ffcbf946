// The logic of the search field in the Messages view. While the user types, the text only narrows the rows that are already loaded.
// Pressing Enter submits it, which searches the topic itself. Text that is then appended narrows the hits of that search.
// A query may end in JavaScript after `js:`. The last part of this file keeps the search in the URL.
import { type ParsedQuery, parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { hasRegex, listTerms } from '../../../../src-main/shared/query/query-node.ts'
import { type QueryDraft, removeScript } from '../../../../src-main/shared/query/query-text.ts'
import type { RecordField } from '../../../../src-main/contract/fields/record-field.ts'
import type { MessagesShown } from '../../../navigation/topic-address.ts'
import { emptyDraft, isSameDraft } from '../../../common/query-box/query-draft.ts'

/** The state of the search field. */
export interface Search {
  /** The current content of the field. */
  readonly draft: QueryDraft
  /** The content when the user last pressed Enter. Times such as `-15m` refer to that moment. */
  readonly submitted: (QueryDraft & { readonly nowMs: number }) | null
}

export const noSearch: Search = { draft: emptyDraft, submitted: null }

export const canSearch = ({ text }: QueryDraft): boolean => text.trim() !== '' && parseQuery(text).error === null

export const listFields = (query: string): RecordField[] =>
  listTerms(parseQuery(query).root).flatMap(({ term }) => (term.kind === 'condition' ? [term.field] : []))

/** Returns the state after the user has submitted this text. */
export const searchFor = ({ text, caseSensitive }: QueryDraft, nowMs: number): Search => ({
  draft: { text, caseSensitive },
  submitted: canSearch({ text, caseSensitive }) ? { text: text.trim(), caseSensitive, nowMs } : null,
})

/**
 * Applies an edit of the field. Emptying it ends the search. Toggling case sensitivity reruns the search, if the field still contains
 * it.
 */
export function applyEdit(search: Search, draft: QueryDraft): Search {
  const { submitted } = search
  if (draft.text.trim() === '') return { draft, submitted: null }
  const isOnlyCaseToggled = submitted !== null && draft.text === search.draft.text && isSameDraft(search.draft, submitted)
  return { draft, submitted: isOnlyCaseToggled ? { ...submitted, caseSensitive: draft.caseSensitive } : submitted }
}

/**
 * Returns the part of a query that applies while the user is typing. It ends before the first term that is invalid, lacks its value, or
 * must wait for Enter (a regular expression or JavaScript). For `city:Lagos total>`, that is `city:Lagos`.
 */
export function findFinishedPart(text: string): string {
  const { tokens, error, script } = parseQuery(text)
  const end = findUnfinishedTermStart(text, tokens) ?? error?.from ?? script?.from ?? findTrailingMinus(text, tokens)
  if (end === undefined) return text.trim()
  // The shortened text may be unfinished too, so check it again. Removing at least one character guarantees that this ends.
  return findFinishedPart(text.slice(0, Math.min(end, text.length - 1)))
}

/** Returns the position of the first term that has a regular expression, or an operator without a value. */
function findUnfinishedTermStart(text: string, tokens: ParsedQuery['tokens']): number | undefined {
  const hasValueAfter = (operatorIndex: number): boolean => {
    const next = tokens[operatorIndex + 1]
    if (next === undefined) return false
    if (next.kind === 'value') return true
    // A group of values counts too, as in `city:(Lagos OR Lima)`. A parenthesis with a field after it starts another condition instead.
    return text[next.from] === '(' && tokens[operatorIndex + 2]?.kind !== 'field'
  }
  const unfinishedIndex = tokens.findIndex(
    ({ kind }, index) => kind === 'regex' || (kind === 'operator' && !hasValueAfter(index)),
  )
  if (unfinishedIndex === -1) return undefined
  const startsWithField = tokens[unfinishedIndex - 1]?.kind === 'field'
  return tokens[startsWithField ? unfinishedIndex - 1 : unfinishedIndex]?.from
}

/** Returns the position of a lone `-` at the end, which is about to negate a term. */
function findTrailingMinus(text: string, tokens: ParsedQuery['tokens']): number | undefined {
  const lastToken = tokens.at(-1)
  return lastToken !== undefined && text.slice(lastToken.from) === '-' ? lastToken.from : undefined
}

/**
 * Returns the submitted search, as long as its hits still apply: the field is unchanged, or was extended in a way that can only narrow
 * them. Otherwise returns null.
 */
export function activeSearch({ draft, submitted }: Search): Search['submitted'] {
  if (submitted === null || isSameDraft(draft, submitted)) return submitted
  const typedText = findFinishedPart(draft.text)
  const keepsHits = isNarrowerOrEqual(typedText, submitted.text) && draft.caseSensitive === submitted.caseSensitive
  return keepsHits ? submitted : null
}

/** Whether the typed query continues the submitted one, and can only match records that the submitted one matches too. */
function isNarrowerOrEqual(typedText: string, submittedText: string): boolean {
  if (!typedText.startsWith(submittedText)) return false
  // A query with a part that does not apply while typing, such as a regular expression, cannot be continued.
  if (findFinishedPart(submittedText) !== submittedText) return false
  const addedText = typedText.slice(submittedText.length)
  const rootKind = parseQuery(typedText).root?.kind
  // Plain words only get more specific as they grow, as from `ord` to `order`.
  if (addedText === '' || rootKind === 'words') return true
  // Any other query must gain a separate term, and not one that is joined by OR. Extending `id=5` to `id=50` would match other records.
  return addedText.startsWith(' ') && rootKind !== 'or'
}

/** Returns the query that filters the table's rows. It is empty if the rows are already the hits of exactly that query. */
export function findTypedFilterText(search: Search): string {
  const active = activeSearch(search)
  if (active !== null && isSameDraft(search.draft, active)) return ''
  const typedText = findFinishedPart(search.draft.text)
  return typedText === active?.text ? '' : typedText
}

/** A link must not make the UI run code. In an invalid query, everything that could become code once it is corrected is dropped. */
const removeCode = (text = ''): string =>
  parseQuery(text).error === null ? removeScript(text) : text.replace(/\bjs:.*/s, '').trim()

export const hasCode = (text = ''): boolean => removeCode(text) !== text.trim()

/** Someone else may have written a saved view, so the user must see its code or regular expression before it runs. */
export const mustWaitForEnter = (text: string): boolean => hasCode(text) || hasRegex(parseQuery(text).root)

type SearchUrlState = {
  readonly [Name in 'query' | 'draft' | 'case']?: MessagesShown[Name] | undefined
}

/** `query` is the submitted search, and `draft` is the content of the field if that differs. */
export function searchToUrlState(search: Search): SearchUrlState {
  const query = removeCode(activeSearch(search)?.text)
  const draft = removeCode(search.draft.text)
  return {
    query: query || undefined,
    draft: draft === query ? undefined : draft || undefined,
    case: search.draft.caseSensitive && draft !== '' ? 'match' : undefined,
  }
}

/**
 * Restores the search from a URL. A query with a regular expression is only put into the field and not submitted, because it could keep a
 * worker busy.
 */
export function searchFromUrlState(state: SearchUrlState, nowMs: number): Search {
  const caseSensitive = state.case === 'match'
  const text = removeCode(state.query)
  return {
    draft: { text: removeCode(state.draft) || text, caseSensitive },
    submitted: hasRegex(parseQuery(text).root) ? null : searchFor({ text, caseSensitive }, nowMs).submitted,
  }
}
