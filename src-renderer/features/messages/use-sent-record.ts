import { useContext, useEffect } from 'react'
import { sentRecordField, showSentInNewTab } from '../../navigation/sent-record.ts'
import { memoryField, TabScopeContext, useFieldHandle, useTabState } from '../../tab-state/tab-state.ts'
import type { ListProps, ListState } from './reading/list-state.ts'
import type { RowSource } from './reading/use-row-source.ts'
import type { useFollowing } from './reading/use-session.ts'

/** Once a list has shown a sent record, its selection moves on with each send. */
const followsSendsField = memoryField('messages.followsSends', false, { scope: 'visit' })

/** Whether any new record appears at the newest end of the list. */
const listsNewRecords = ({ choice, partitions, search, fieldFilters, sorting }: ListState, isLive: boolean): boolean =>
  (choice.kind === 'newest' || isLive) &&
  partitions === null &&
  search.draft.text.trim() === '' &&
  fieldFilters.length === 0 &&
  (sorting?.column ?? 'time') === 'time'

/**
 * Shows what the Produce form in the other pane has sent. The record is also selected, because a busy topic or an old timestamp can put
 * its row off screen. If that would cost the user a range, a query or a selection, a new tab shows it instead.
 */
export function useSentRecord(
  { list, changeList }: ListProps,
  { live, startAt }: RowSource,
  { isFollowing }: ReturnType<typeof useFollowing>,
): void {
  const { tabId } = useContext(TabScopeContext)
  const [sent, setSent] = useTabState(sentRecordField)
  const followsSends = useFieldHandle(followsSendsField)
  useEffect(() => {
    if (sent === null) return
    setSent(null)
    const hasOwnSelection = list.selected !== null && !followsSends.get()
    if (hasOwnSelection || !listsNewRecords(list, live !== null)) return showSentInNewTab(tabId, sent)
    followsSends.set(true)
    if (live !== null) live.setPaused(false)
    else if (!isFollowing) startAt('newest')
    changeList({ selected: sent.position, isInspecting: sent.position !== null })
  })
}
