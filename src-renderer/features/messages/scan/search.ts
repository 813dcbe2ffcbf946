import { filterToDraft, draftProblem, emptyDraft, draftToFilter, isFilterDraft, isSameFilter } from './filter-draft.ts'
import type { FilterDraft } from './filter-draft.ts'

/** The state of the search field. */
export interface Search {
  /** The current content of the field. */
  readonly draft: FilterDraft
  /** The content when the user last pressed Enter. */
  readonly submitted: FilterDraft | null
  /** The field was emptied to narrow the hits of `submitted`. */
  readonly isWithinHits: boolean
}

export const noSearch: Search = { draft: emptyDraft, submitted: null, isWithinHits: false }

export const canSearch = (draft: FilterDraft): boolean => draftToFilter(draft) !== null && draftProblem(draft) === undefined

export const searchFor = (draft: FilterDraft): Search => ({
  draft,
  submitted: canSearch(draft) ? draft : null,
  isWithinHits: false,
})

/** Emptying the field ends the search. */
export const withTyped = (search: Search, draft: FilterDraft): Search =>
  draftToFilter(draft) === null && !search.isWithinHits ? searchFor(draft) : { ...search, draft }

/** Applies a change of kind, case or scope. If hits are shown, the search runs again. */
export const withOptions = (search: Search, draft: FilterDraft): Search =>
  activeSearch(search) === null ? { ...noSearch, draft } : searchFor(draft)

/** Only text searches can filter the loaded rows. The other kinds need the full record, or must not run in the UI. */
export const isText = ({ kind }: FilterDraft): boolean => kind === 'text' || kind === 'key'

/** Returns the search whose hits the table shows, or null once the field no longer matches it. Appending text only narrows the hits. */
export function activeSearch({ draft, submitted, isWithinHits }: Search): FilterDraft | null {
  if (submitted === null || isWithinHits) return submitted
  const isLonger = isText(draft) && submitted.isWhole !== true && draft.text.startsWith(submitted.text)
  return isSameFilter(isLonger ? { ...draft, text: submitted.text } : draft, submitted) ? submitted : null
}

/** Returns the text that filters the table's rows, whether they are search hits or ordinary messages. */
export function narrowingText({ draft, submitted }: Search): string {
  return !isText(draft) || (submitted !== null && isSameFilter(draft, submitted)) ? '' : draft.text
}

/** A link must not make the UI run untrusted code or regular expressions. */
export const isLinkable = ({ kind }: FilterDraft): boolean => kind !== 'regex' && kind !== 'javascript'

/** Serializes a draft for the URL: as plain text, or as JSON with the fields that differ from an empty draft. */
function draftText(draft: FilterDraft | null): string | undefined {
  const filter = draft !== null && isLinkable(draft) ? draftToFilter(draft) : null
  if (filter === null) return undefined
  const fields = filterToDraft(filter)
  const changed = Object.entries(fields).filter(([name, value]) => value !== emptyDraft[name as keyof FilterDraft])
  const { text } = fields
  return changed.length === 1 && text !== '' && !text.startsWith('{') ? text : JSON.stringify(Object.fromEntries(changed))
}

/** Parses a draft from the URL. Returns null if it is invalid or not allowed in a link. */
function draftOfText(text: string | undefined): FilterDraft | null {
  if (text === undefined) return null
  try {
    const draft: unknown = { ...emptyDraft, ...(text.startsWith('{') ? (JSON.parse(text) as object) : { text }) }
    return isFilterDraft(draft) && isLinkable(draft) && canSearch(draft) ? draft : null
  } catch {
    return null
  }
}

type SearchUrlState = Record<'filter' | 'typed' | 'search', string | undefined>

export function searchToUrlState(search: Search): SearchUrlState {
  const { draft } = search
  const searched = activeSearch(search)
  const typed = searched !== null && isSameFilter(draft, searched) ? undefined : draftText(draft)
  const isPlain = typed !== undefined && isSameFilter(draft, { ...emptyDraft, text: draft.text })
  return { filter: isPlain ? draft.text : undefined, typed: isPlain ? undefined : typed, search: draftText(searched) }
}

export function searchFromUrlState({ filter, typed, search }: Partial<SearchUrlState>): Search {
  const draft = filter === undefined ? draftOfText(typed) : { ...emptyDraft, text: filter }
  const submitted = draftOfText(search)
  if (draft === null) return searchFor(submitted ?? emptyDraft)
  return submitted === null || !isText(draft) ? { ...noSearch, draft } : { draft, submitted, isWithinHits: true }
}
