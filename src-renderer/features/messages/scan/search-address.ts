import { draftOf, emptyDraft, type FilterDraft, filterOf, isFilterDraft, type ScanFilter } from './filter-draft.ts'

/** A link must not make the window run somebody else's code or regular expression. */
const linkedKinds: ReadonlySet<string> = new Set(['text', 'key', 'header', 'path'])

/** A search as part of an address: its text, or as JSON what differs from an empty box. Undefined if no link may have it. */
export function searchText(filter: ScanFilter | undefined): string | undefined {
  if (filter === undefined || !linkedKinds.has(filter.kind)) return undefined
  const draft = draftOf(filter)
  const changed = Object.entries(draft).filter(([name, value]) => value !== emptyDraft[name as keyof FilterDraft])
  const isPlain = changed.length === 1 && draft.text !== '' && !draft.text.startsWith('{')
  return isPlain ? draft.text : JSON.stringify(Object.fromEntries(changed))
}

/** Null if the text is no search that a link may have. */
export function searchOfText(text: string): ScanFilter | null {
  try {
    const draft: unknown = { ...emptyDraft, ...(text.startsWith('{') ? (JSON.parse(text) as object) : { text }) }
    return isFilterDraft(draft) && linkedKinds.has(draft.kind) ? filterOf(draft) : null
  } catch {
    return null
  }
}
