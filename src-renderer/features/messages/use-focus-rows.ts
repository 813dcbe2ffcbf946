import { useEffect, useRef, useState } from 'react'
import { runAfterMenuClosed } from '../../widgets/input/focus.ts'
import { useIsFocusedTab } from '../../bridge/active.ts'
import type { Messages } from './use-messages.ts'

/** Arrow Down in the search box moves the focus to the rows. If they are still loading, it does so later, unless the user has moved on. */
export function useFocusRows({ rows, matching, scan, isPaging, pager }: Messages) {
  const viewRef = useRef<HTMLDivElement>(null)
  const pending = useRef<{ readonly text: string | undefined; readonly input: Element | null } | null>(null)
  // The box is ahead of the list's state while the user is typing.
  const readText = () => viewRef.current?.querySelector('textarea')?.value
  const isLoading = scan?.isRunning === true || matching.state === 'scanning' || (isPaging && pager.isLoading)
  const mustWait = matching.state === 'outdated' || (rows.length === 0 && isLoading)
  const focusIfReady = () => {
    const isWanted =
      pending.current !== null && pending.current.text === readText() && pending.current.input === document.activeElement
    if (isWanted && mustWait) return
    pending.current = null
    if (!isWanted || rows.length === 0) return
    const grid = viewRef.current?.querySelector<HTMLElement>('[role=grid]')
    grid?.focus()
    // The list then handles the key as if it had had the focus, and selects a row.
    grid?.dispatchEvent(new KeyboardEvent('keydown', { key: 'ArrowDown', bubbles: true }))
  }
  useEffect(focusIfReady)
  const focusRows = () => {
    pending.current = { text: readText(), input: document.activeElement }
    focusIfReady()
  }
  return [viewRef, focusRows] as const
}

/** A link to several topics puts the focus into the search box. Once its search has ended, the first match opens, ready for the arrow keys. */
export function useArrivalFocus(
  { context, searching, selected }: Messages,
  [viewRef, focusRows]: ReturnType<typeof useFocusRows>,
) {
  const isFocusedTab = useIsFocusedTab()
  const [linkedSearch] = useState('topics' in context && isFocusedTab && selected === null ? searching.search : null)
  const [input, setInput] = useState<HTMLTextAreaElement | null>(null)
  useEffect(() => {
    if (linkedSearch === null) return undefined
    return runAfterMenuClosed(() => {
      const element = viewRef.current?.querySelector('textarea') ?? null
      element?.focus()
      element?.setSelectionRange(element.value.length, element.value.length)
      setInput(element)
    })
  }, [linkedSearch, viewRef])
  const isOver = useRef(false)
  useEffect(() => {
    if (isOver.current || input === null || searching.scan?.isRunning !== false) return
    isOver.current = true
    const isUnedited = searching.search === linkedSearch && input.value === linkedSearch.draft.text
    if (isUnedited && selected === null && document.activeElement === input) focusRows()
  })
}
