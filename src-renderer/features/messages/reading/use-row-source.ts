import { useMemo } from 'react'
import { appendColumnPaths } from '../../../../src-main/shared/fields/column-path.ts'
import { isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import { fieldsKey } from '../grid/column-keys.ts'
import { useBatchFacts } from '../grid/use-message-columns.ts'
import { useLive } from '../live/use-live.ts'
import type { TabState, TopicTab } from './tab-state.ts'
import { useSession } from './use-session.ts'
import { useReading } from './use-reading.ts'
import { narrowingText } from '../scan/search.ts'
import { useSearch } from '../scan/use-search.ts'
import type { StartKind } from '../toolbar/start-choice.ts'

export type RowSource = ReturnType<typeof useRowSource>

const noFields: string[] = []

/**
 * Loads the rows of the Messages view from one of three sources: a scan, which is a submitted search; the live view; or else the
 * pager, which reads the topic page by page.
 */
export function useRowSource({ connection, topic }: TopicTab, initialState: TabState) {
  // The paths of the columns that the user has added.
  const [fields, setFields] = useRemembered(fieldsKey(connection, topic), noFields, isStringList)
  // The user's choices: where to start (`choice`), and whether to show control records. `context` has them in the form that reads need.
  const reading = useReading(connection, topic, initialState)
  const { context, choice, showControl, restartCount } = reading
  const startAt = (kind: StartKind) => reading.choose({ ...choice, kind })
  const isLive = choice.kind === 'live'
  // The query, and its scan once it is submitted.
  const searching = useSearch({ opening: initialState, context, fields, isLive, onLeaveLive: () => startAt('newest') })
  const { scan, search } = searching
  // Whether the rows need batch metadata.
  const batchFacts = useBatchFacts(topic)
  // A source that is given null instead of the context stays idle.
  const liveView = useLive(isLive ? context : null, {
    fields: appendColumnPaths(fields, searching.queryFields),
    batchFacts,
    filter: searching.filter,
  })
  const isPaging = !isLive && scan === null
  // The pager starts again whenever `restartCount` changes. At first, it restores the tab's saved scroll position.
  const pager = useSession(isPaging ? context : null, { fields, batchFacts, showControl }, restartCount, initialState.position)
  const loadedRows = scan?.rows ?? (isLive ? liveView.shown.rows : pager.window.rows)
  // What the user has typed but not submitted yet.
  const unsubmittedText = useMemo(() => narrowingText(search), [search])
  const live = isLive ? liveView : null
  return { fields, setFields, reading, context, startAt, searching, scan, live, isPaging, pager, loadedRows, unsubmittedText }
}
