import { parseQuery } from '../../../../src-main/shared/query/parse-query.ts'
import { hasRegex, listTerms } from '../../../../src-main/shared/query/query-node.ts'
import { filterToQuery, type QueryDraft, removeScript } from '../../../../src-main/shared/query/query-text.ts'
import type { RecordField } from '../../../../src-main/shared/fields/record-field.ts'
import type { MessagesShown } from '../../../navigation/topic-address.ts'
import { emptyDraft, isSameDraft } from '../../../common/query-box/query-draft.ts'
import { readReleasedDraft, readReleasedLink } from './released-drafts.ts'

/** The state of the search field. */
export interface Search {
  /** The current content of the field. */
  readonly draft: QueryDraft
  /** The content when the user last pressed Enter. Times such as `-15m` refer to that moment. */
  readonly submitted: (QueryDraft & { readonly nowMs: number }) | null
  /** The `search` of an earlier release's link, if the field cannot hold it. It is shown as a chip. */
  readonly linked?: string | undefined
}

export const noSearch: Search = { draft: emptyDraft, submitted: null }

export const canSearch = ({ text }: QueryDraft): boolean => text.trim() !== '' && parseQuery(text).error === null

export const listFields = (query: string): RecordField[] =>
  listTerms(parseQuery(query).root).flatMap(({ term }) => (term.kind === 'condition' ? [term.field] : []))

export const searchFor = ({ text, caseSensitive }: QueryDraft, nowMs: number): Search => ({
  draft: { text, caseSensitive },
  submitted: canSearch({ text, caseSensitive }) ? { text: text.trim(), caseSensitive, nowMs } : null,
})

/** Emptying the field ends the search. Toggling the case runs it again, if the field still contains it. */
export function withTyped(search: Search, draft: QueryDraft): Search {
  const { submitted } = search
  if (draft.text.trim() === '') return { ...search, draft, submitted: null }
  const isToggled = submitted !== null && draft.text === search.draft.text && isSameDraft(search.draft, submitted)
  return { ...search, draft, submitted: isToggled ? { ...submitted, caseSensitive: draft.caseSensitive } : submitted }
}

/**
 * Returns the part of a query that applies while the user is typing. It ends before the first term that is invalid, lacks its value, or
 * must wait for Enter, so that such a term leaves the rows as they were without it.
 */
export function findFinishedPart(text: string): string {
  const { tokens, error, script } = parseQuery(text)
  const unfinished = tokens.findIndex(({ kind }, index) => {
    const next = tokens[index + 1]
    const isGroup = next !== undefined && text[next.from] === '(' && tokens[index + 2]?.kind !== 'field'
    return kind === 'regex' || (kind === 'operator' && next?.kind !== 'value' && !isGroup)
  })
  const last = tokens.at(-1)
  const minus = last !== undefined && text.slice(last.from) === '-' ? last.from : undefined
  const token = tokens[tokens[unfinished - 1]?.kind === 'field' ? unfinished - 1 : unfinished]
  const end = token?.from ?? error?.from ?? script?.from ?? minus
  return end === undefined ? text.trim() : findFinishedPart(text.slice(0, Math.min(end, text.length - 1)))
}

/** Returns the search whose hits the table shows, or null once the field no longer matches it. Appending terms only narrows the hits. */
export function activeSearch({ draft, submitted }: Search): Search['submitted'] {
  if (submitted === null || isSameDraft(draft, submitted)) return submitted
  const typed = findFinishedPart(draft.text)
  const isExtended = typed.startsWith(submitted.text) && findFinishedPart(submitted.text) === submitted.text
  if (!isExtended || draft.caseSensitive !== submitted.caseSensitive) return null
  const added = typed.slice(submitted.text.length)
  const kind = parseQuery(typed).root?.kind
  return added === '' || kind === 'words' || (added.startsWith(' ') && kind !== 'or') ? submitted : null
}

/** Returns the query that filters the table's rows, whether they are search hits or ordinary messages. */
export function narrowingText(search: Search): string {
  const active = activeSearch(search)
  if (active !== null && isSameDraft(search.draft, active)) return ''
  const typed = findFinishedPart(search.draft.text)
  return typed === active?.text ? '' : typed
}

/** A link must not make the UI run code. In an invalid query, everything that could become code once it is corrected is dropped. */
const removeCode = (text = ''): string =>
  parseQuery(text).error === null ? removeScript(text) : text.replace(/\bjs:.*/s, '').trim()

export const hasCode = (text = ''): boolean => removeCode(text) !== text.trim()

/** Someone else may have written a saved view, so the user must see its code or regular expression before it runs. */
export const mustWaitForEnter = (text: string): boolean => hasCode(text) || hasRegex(parseQuery(text).root)

type SearchUrlState = {
  readonly [Name in 'query' | 'draft' | 'case' | 'search' | 'filter' | 'typed']?: MessagesShown[Name] | undefined
}

export function searchToUrlState(search: Search): SearchUrlState {
  const query = removeCode(activeSearch(search)?.text)
  const draft = removeCode(search.draft.text)
  return {
    query: query || undefined,
    draft: draft === query ? undefined : draft || undefined,
    case: search.draft.caseSensitive && draft !== '' ? 'match' : undefined,
    search: search.linked,
  }
}

/** A query with a regular expression only fills the field, because it could keep a worker busy. */
export function searchFromUrlState(state: SearchUrlState, nowMs: number): Search {
  if (state.query === undefined && state.draft === undefined) return searchFromReleasedLink(state, nowMs)
  const caseSensitive = state.case === 'match'
  const text = removeCode(state.query)
  return {
    draft: { text: removeCode(state.draft) || text, caseSensitive },
    submitted: hasRegex(parseQuery(text).root) ? null : searchFor({ text, caseSensitive }, nowMs).submitted,
    linked: readReleasedLink(state.search) === null ? undefined : state.search,
  }
}

/** If such a link has both a search and text that narrows its hits, each has its own options, so they cannot be one query. */
function searchFromReleasedLink({ filter, typed, search }: SearchUrlState, nowMs: number): Search {
  const narrowing = filter === undefined ? readReleasedLink(typed) : readReleasedDraft({ text: filter })
  const searched = readReleasedLink(search)
  const query = searched === null || narrowing !== null ? undefined : filterToQuery(searched)
  if (query !== undefined) return searchFor(query, nowMs)
  const draft = (narrowing && filterToQuery(narrowing)) ?? emptyDraft
  return { draft, submitted: null, linked: searched === null ? undefined : search }
}
