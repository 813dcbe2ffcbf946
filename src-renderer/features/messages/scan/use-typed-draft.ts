import { useCallback, useEffect, useState } from 'react'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { applyEdit, type Search } from './search.ts'
import type { Searching } from './use-search.ts'

/** The list follows the search box once no key has been pressed for this long. */
const typingPauseMs = 200

interface TypedDraft {
  /** The content of the box, which is ahead of `search.draft` while the user is typing. */
  readonly draft: QueryDraft
  /** Changes only the box, and the list at the next pause. */
  readonly type: (draft: QueryDraft) => void
  /** Changes the box and the list. */
  readonly apply: (draft: QueryDraft) => void
  /** Lets the list follow without waiting for a pause. */
  readonly flush: () => void
}

/** Keeps typed text out of the list's state, a change of which renders the whole view. Any new `search` replaces that text. */
export function useTypedDraft({ search, setSearch }: Pick<Searching, 'search' | 'setSearch'>): TypedDraft {
  const [edit, setEdit] = useState<{ readonly base: Search; readonly draft: QueryDraft } | null>(null)
  const pending = edit?.base === search ? edit.draft : null
  const draft = pending ?? search.draft
  const apply = (next: QueryDraft) => {
    // Toggling the case reruns a search only if the text is unchanged, so the pending text is applied first.
    setSearch(applyEdit(pending === null ? search : applyEdit(search, pending), next))
    setEdit(null)
  }
  const latest = useLatestValue({ pending, apply })
  const flush = useCallback(() => {
    if (latest.current.pending !== null) latest.current.apply(latest.current.pending)
  }, [latest])
  useEffect(() => {
    if (pending === null) return undefined
    const timer = setTimeout(flush, typingPauseMs)
    return () => clearTimeout(timer)
  }, [pending, flush])
  // Back must restore the text, even if the user has left the page before a pause.
  useEffect(() => flush, [flush])
  const type = (next: QueryDraft) => {
    const endsSearch = search.submitted !== null && next.text.trim() === ''
    if (endsSearch) apply(next)
    else setEdit({ base: search, draft: next })
  }
  return { draft, type, apply, flush }
}
