// A change of the list's state renders the whole view. So typed text first goes only to the search box, and the list follows at a pause,
// in a transition that the next key cancels.
import { startTransition, useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from 'react'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import type { ListProps, ListState } from '../reading/list-state.ts'
import { applyEdit, type Search } from './search.ts'
import type { Searching } from './use-search.ts'

const typingPauseMs = 200

/** Holds a draft until `search` changes, whether by applying that draft or otherwise. */
function usePendingDraft(search: Search) {
  const [edit, setEdit] = useState<{ readonly base: Search; readonly draft: QueryDraft } | null>(null)
  if (edit !== null && edit.base !== search) setEdit(null)
  const setDraft = useCallback((draft: QueryDraft | null) => setEdit(draft && { base: search, draft }), [search])
  return [edit?.base === search ? edit.draft : null, setDraft] as const
}

/** Applies a draft to the list in a transition. Null cancels one that has not been rendered yet. */
export type FollowDraft = (draft: QueryDraft | null) => void

/** A change of tab state always renders synchronously. So the draft is rendered from React state, and stored afterwards. */
export function useFollowingList({ list, changeList }: ListProps): readonly [ListState, FollowDraft] {
  const [draft, setDraft] = usePendingDraft(list.search)
  const search = useMemo(() => draft && applyEdit(list.search, draft), [list.search, draft])
  useLayoutEffect(() => {
    if (search !== null) changeList({ search })
  }, [search, changeList])
  const follow = useCallback<FollowDraft>(next => startTransition(() => setDraft(next)), [setDraft])
  return [useMemo(() => (search === null ? list : { ...list, search }), [list, search]), follow]
}

interface TypedDraft {
  /** The content of the box, which is ahead of `search.draft` while the user is typing. */
  readonly draft: QueryDraft
  /** For a single key, changes only the box, and the list at the next pause. */
  readonly type: (draft: QueryDraft) => void
  /** Changes the box and the list. */
  readonly apply: (draft: QueryDraft) => void
  /** Lets the list follow without waiting for a pause. */
  readonly flush: () => void
  /** Like `flush`, but a click on the list ends first. */
  readonly onBlur: () => void
}

export function useTypedDraft({ search, setSearch }: Searching, follow: FollowDraft): TypedDraft {
  const [pending, setPending] = usePendingDraft(search)
  // Toggling the case reruns a search only if the text is unchanged, so the pending text is applied first.
  const apply = (next: QueryDraft) => setSearch(applyEdit(pending === null ? search : applyEdit(search, pending), next))
  const draft = pending ?? search.draft
  const latest = useLatestValue({ pending, apply })
  const flush = useCallback(() => {
    if (latest.current.pending !== null) latest.current.apply(latest.current.pending)
  }, [latest])
  const isPressingList = useRef(false)
  useEffect(() => {
    if (pending === null) return undefined
    const timer = setTimeout(() => follow(pending), typingPauseMs)
    // The browser drops a click whose row or cell is replaced between press and release, so the list follows after the click.
    const holdList = ({ target }: MouseEvent) => {
      if (!(target instanceof Element) || target.closest('[role=grid]') === null) return
      clearTimeout(timer)
      follow(null)
      isPressingList.current = true
      afterClick(() => {
        isPressingList.current = false
        flush()
      })
    }
    window.addEventListener('mousedown', holdList, true)
    return () => {
      clearTimeout(timer)
      window.removeEventListener('mousedown', holdList, true)
    }
  }, [pending, follow, flush])
  // Back must restore the text, even if the user has left the page before a pause.
  useEffect(() => flush, [flush])
  const type = (next: QueryDraft) => {
    // More keys rarely follow a paste, or the emptying of the box.
    if (next.text.trim() === '' || !differsByOneCharacter(draft.text, next.text)) return apply(next)
    follow(null)
    setPending(next)
  }
  const onBlur = () => {
    if (!isPressingList.current) flush()
  }
  return { draft, type, apply, flush, onBlur }
}

/** Waits for the release instead of the click, because a drag or a right-click ends without one. */
function afterClick(run: () => void): void {
  window.addEventListener('mouseup', () => setTimeout(run), { once: true, capture: true })
}

function differsByOneCharacter(one: string, other: string): boolean {
  const [shorter, longer] = one.length < other.length ? [one, other] : [other, one]
  let index = 0
  while (index < shorter.length && shorter[index] === longer[index]) index += 1
  return longer.slice(index + 1) === shorter.slice(index)
}
