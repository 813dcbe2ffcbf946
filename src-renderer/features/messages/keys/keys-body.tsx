// The lower part of the Keys view: the table with one row per key, or else the reason why there is none. Its rows arrive in two stages.
// First the main process reads the whole topic into a table of keys (`reading`). Then the rows on screen are loaded from there (`keys`).
import type { KeyRow } from '../../../../src-main/contract/views/keys.ts'
import { useReadOnlyReason } from '../../../common/cluster/connections.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { EmptyState, FailureState } from '../../../widgets/display/states.tsx'
import { rowMenu } from '../row-menu/row-menu.ts'
import { KeyGrid } from './key-grid.tsx'
import { hasNoKeys, NoKeys } from './key-notices.tsx'
import { toReadContext, type KeysRequest, type ReadingKeys } from './keys-request.ts'
import { texts } from './texts.ts'
import { useKeyList } from './use-key-list.ts'
import type { MenuEntry } from '../../../widgets/controls/menu.tsx'
import { loadFullRows, rowReader } from '../grid/full-rows.ts'
import { buildCopyCellEntry, copySelectedRows } from '../row-menu/copy-entries.ts'

interface KeysBodyProps {
  /** Which topic is read, and with which submitted query (`filter`). */
  readonly request: KeysRequest
  /** Its `progress` is null until the first report. */
  readonly reading: ReadingKeys
  /** Its `list` is null until rows have been loaded, and stale while they are being loaded again. */
  readonly keys: ReturnType<typeof useKeyList>
  /** Whether the view shows an earlier time, or compares with one. */
  readonly isPast: boolean
  readonly onSelect: (row: KeyRow) => void
}

export function KeysBody({ request, reading, keys, isPast, onSelect }: KeysBodyProps) {
  const { connection, topic, filter } = request
  const { progress, readAgain } = reading
  const { list, columns, find: keySearchText, isCompared } = keys
  const readOnlyReason = useReadOnlyReason(connection)
  const failure = reading.failure ?? keys.failure
  if (failure !== undefined && failure !== null) return <FailureState failure={failure} onRetry={readAgain} />
  if (reading.isCancelled)
    return <EmptyState title={texts.empty.cancelled} actions={<Button onClick={readAgain}>{texts.toolbar.readAgain}</Button>} />
  const isReading = progress === null || !progress.isDone
  const isWaitingForList = list === null || list.isStale
  // If every record has a null key, the table is left empty, and `NoKeys` explains why.
  const hasOnlyNullKeys = progress !== null && hasNoKeys(progress)
  const listId = JSON.stringify([keySearchText, keys.caseSensitive, keys.states, keys.sorting, request])
  return (
    <KeyGrid
      // A new React key mounts the grid again, which resets its scroll position.
      key={listId}
      listId={listId}
      list={hasOnlyNullKeys ? null : list}
      choice={columns.choice}
      sorting={keys.sorting}
      onSort={keys.sort}
      isBusy={isReading || isWaitingForList}
      onSelect={onSelect}
      onScroll={keys.scrolledTo}
      onCopy={row => copySelectedRows([row], columns.choice.shown, rows => loadFullKeyRows(rows, request, keys))}
      rowMenu={(row, columnId) => buildRowMenu(row, columnId, { request, keys, readOnlyReason })}
      empty={
        <NoKeys
          connection={connection}
          topic={topic}
          progress={progress}
          isCompared={isCompared}
          isPast={isPast}
          isFiltered={filter !== null}
          find={keySearchText}
          isWaiting={isWaitingForList}
        />
      }
    />
  )
}

interface MenuContext extends Pick<KeysBodyProps, 'request' | 'keys'> {
  /** Undefined if the connection is writable. */
  readonly readOnlyReason: string | undefined
}

/** Returns the context menu of the key's latest record. It is the same menu as in the Messages view. */
function buildRowMenu(
  row: KeyRow,
  columnId: string | undefined,
  { request, keys, readOnlyReason }: MenuContext,
): readonly MenuEntry[] {
  // `isGone` means that the record was deleted after the topic was read.
  if (row.isGone) return []
  const { connection, topic } = request
  const column = keys.columns.all.find(({ id }) => id === columnId)
  return rowMenu({
    context: toReadContext(request),
    row: row.record,
    cellEntries:
      column === undefined ? {} : { copy: buildCopyCellEntry(row, column, rows => loadFullKeyRows(rows, request, keys)) },
    part: columnId === undefined ? null : { column: columnId, at: null },
    readOnlyReason,
    fields: keys.fields,
    setFields: next => keys.setFields([...next]),
    // Some menu entries start a search, whose results are shown in the Messages view.
    onSearch: ({ text, caseSensitive }) =>
      openPage({
        kind: 'topic',
        connection,
        topic,
        view: 'messages',
        shown: { query: text, ...(caseSensitive && { case: 'match' }) },
      }),
  })
}

function loadFullKeyRows(rows: readonly KeyRow[], request: KeysRequest, { list }: KeysBodyProps['keys']): Promise<KeyRow[]> {
  const reader = rowReader(toReadContext(request), list?.fields ?? [])
  return Promise.all(
    rows.map(async row => {
      const [record = row.record, before = row.before] = await loadFullRows(
        [row.record, ...(row.before ? [row.before] : [])],
        reader,
      )
      return { ...row, record, before }
    }),
  )
}
