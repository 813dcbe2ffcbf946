// The Dead letters view of a topic. The upper table lists causes, which are the exceptions that made records fail. The lower
// table lists the records of the selected cause, with a panel for the selected record.
// In the contract's field names, `letters` are dead-letter records. A replay has the state `sent` if it was acknowledged, and
// `perhaps` if it was not. `useDeadLetters` loads everything that the components share, as the `listing`.
// A `group` is the records of one cause, not a consumer group.
import { useMemo, useState, useEffect } from 'react'
import type { DeadLetterRow, DeadLetterScanEnd, DeadLetterChunk } from '../../../src-main/contract/views/dead-letters.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import { Checkbox } from '../../widgets/controls/fields.tsx'
import { Shelf } from '../../widgets/layout/layout.tsx'
import { ProgressBar } from '../../widgets/display/progress-bar.tsx'
import { Banner, EmptyState, FailureState, FailureText } from '../../widgets/display/states.tsx'
import { DataTable } from '../../widgets/table/data-table.tsx'
import type { RowMarks } from '../../widgets/table/row-marks.ts'
import {
  type CauseGroup,
  summarizeCauses,
  groupByCause,
  narrowGroups,
  sentById,
  causeText,
  countFailedAgain,
  type SentById,
} from './cause-groups.ts'
import { DeadLetterPanel } from './dead-letter-panel.tsx'
import styles from './dead-letters.module.css'
import { type Editor, ReplayDialog, type ReplaySelection } from './replay-dialog.tsx'
import { texts } from './texts.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useStream } from '../../bridge/use-stream.ts'
import { useDecoderChoices } from '../../common/decoders/decoder-choice.ts'
import { useReplayRun } from './replay-runs.ts'
import { formatCount, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { Status } from '../../widgets/display/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { recordTime } from '../../widgets/display/time.ts'
import { CoverageNotice } from '../../common/records/coverage-notice.tsx'
import { NarrowingQueryBox, useNarrowingQuery } from '../../common/query-box/narrowing-query.tsx'
import { QueryHints } from '../../common/query-box/query-hints.tsx'
import type { SchemaSource } from '../../common/query-box/use-suggestions.ts'

export interface DeadLettersViewProps {
  readonly connection: string
  readonly topic: string
  /** The editor of the Produce page. */
  readonly Editor: Editor
  readonly isInspecting: boolean
  readonly onInspect: (letter: DeadLetterRow) => void
}

/** Lists a topic's dead-letter records by cause, and lets the user replay them. */
export function DeadLettersView(props: DeadLettersViewProps) {
  const { connection, topic } = props
  const listing = useDeadLetters(connection, topic)
  const { scan, groups, failure, history } = listing
  const [causeId, setCauseId] = useState<string | null>(null)
  const [selection, setSelection] = useState<ReplaySelection | null>(null)
  // The checked records are kept here, so that they stay checked while a search hides their cause.
  const [checkedIds, setCheckedIds] = useState<ReadonlySet<string>>(new Set())
  const timeZone = useTimeZone()
  const isHistoryKnown = history.data !== undefined && history.failure === undefined && listing.replayRun === undefined
  const columns = useMemo(() => causeColumns(timeZone, isHistoryKnown), [timeZone, isHistoryKnown])
  const group = groups.find(({ id }) => id === causeId) ?? groups[0]
  if (failure !== undefined)
    return (
      <div className={styles.view}>
        <DeadLettersQuery connection={connection} topic={topic} listing={listing} />
        <FailureState failure={failure} onRetry={() => listing.loadPage(listing.pageBefore)} />
      </div>
    )
  return (
    <div className={styles.view}>
      <DeadLettersHead listing={listing} />
      <DeadLettersQuery connection={connection} topic={topic} listing={listing} />
      <Notices connection={connection} listing={listing} />
      {scan.end !== undefined && group === undefined && <NoDeadLetters listing={listing} />}
      {group !== undefined && (
        <>
          <div className={styles.causes}>
            <DataTable
              name={texts.causeList.name}
              rowNoun="cause"
              storageKey="letter-causes"
              rows={groups}
              columns={columns}
              rowKey={({ id }) => id}
              selectedKey={group.id}
              onSelect={({ id }) => setCauseId(id)}
              empty={null}
              isFitted
            />
          </div>
          <RecordsOfCause
            key={group.id}
            {...props}
            group={group}
            listing={listing}
            marks={{ keys: checkedIds, onChange: setCheckedIds }}
            onReplay={setSelection}
          />
        </>
      )}
      {selection !== null && (
        <ReplayDialog
          {...props}
          selection={selection}
          onClose={() => {
            setSelection(null)
            void history.reload()
          }}
        />
      )}
    </div>
  )
}

const DeadLettersQuery = ({
  listing: { query, scan, groups },
  ...source
}: SchemaSource & { readonly listing: DeadLetterListing }) => (
  <>
    <div className={styles.run}>
      <NarrowingQueryBox label={texts.query} placeholder={texts.queryPlaceholder} query={query} source={source} />
    </div>
    {query.narrowing.text !== '' && groups.length > 0 && (
      <p className={classes(styles.run, 'muted')} role="status">
        {texts.narrowed(
          groups.reduce((sum, group) => sum + group.letters.length, 0),
          scan.letters.length,
        )}{' '}
        {texts.pressEnter}.
      </p>
    )}
    <QueryHints explanation={scan.end?.explanation} query={query.submitted} onFix={query.submit} />
  </>
)

function NoDeadLetters({ listing: { query } }: { readonly listing: DeadLetterListing }) {
  if (query.narrowing.text !== '') return <EmptyState title={texts.pressEnter}>{texts.noneWith(query.narrowing.text)}</EmptyState>
  if (query.filter === null) return <EmptyState title={texts.none}>{texts.noneDetail}</EmptyState>
  return <EmptyState title={texts.noMatch} />
}

function DeadLettersHead({
  listing: { scan, loadedGroups, pageBefore, loadPage, query },
}: {
  readonly listing: DeadLetterListing
}) {
  const { filter } = query
  const { end, offsetsDone, offsetsTotal } = scan
  if (end === undefined)
    return (
      <PageHead
        tone="muted"
        main={texts.reading}
        rest=""
        note={offsetsTotal > 0 ? texts.readSoFar(offsetsDone, offsetsTotal) : undefined}
      />
    )
  const notes = [
    filter !== null && texts.onlyMatches,
    end.olderOffsets > 0 && texts.olderLeft(end.olderOffsets),
    pageBefore !== null && texts.newerLeft,
    end.others > 0 && texts.others(end.others),
  ].filter(Boolean)
  const emptyText = filter === null ? texts.none : texts.noMatch
  const sentence =
    loadedGroups.length === 0 ? ({ tone: 'muted', main: `${emptyText}.`, rest: '' } as const) : summarizeCauses(loadedGroups)
  return (
    <PageHead {...sentence} note={notes.length === 0 ? undefined : notes.join(' ')}>
      {end.olderOffsets > 0 && <Button onClick={() => loadPage(end.older)}>{texts.older}</Button>}
      <Button onClick={() => loadPage(null)}>{pageBefore === null ? texts.readAgain : texts.newest}</Button>
    </PageHead>
  )
}

function Notices({
  connection,
  listing: { scan, history, replayRun },
}: {
  readonly connection: string
  readonly listing: DeadLetterListing
}) {
  return (
    <>
      {scan.end && <CoverageNotice connection={connection} coverage={scan.end.coverage} />}
      {history.failure !== undefined && (
        <Banner tone="warn">
          {texts.historyFailed}
          <FailureText failure={history.failure} />
        </Banner>
      )}
      {replayRun !== undefined && (
        <div className={styles.run}>
          <ProgressBar name={texts.run.label} share={replayRun.sent / replayRun.total} className={styles.bar} />
          {texts.run.progress(replayRun.sent, replayRun.total)}
          <Button onClick={replayRun.cancel}>{texts.run.stop}</Button>
        </div>
      )}
    </>
  )
}

interface CauseProps extends DeadLettersViewProps {
  readonly group: CauseGroup
  readonly listing: DeadLetterListing
  readonly marks: RowMarks
  readonly onReplay: (selection: ReplaySelection) => void
}

const recordTexts = texts.letterList

function findBusyReason({ scan, replayRun }: DeadLetterListing): string | undefined {
  if (scan.end === undefined) return texts.waiting
  return replayRun === undefined ? undefined : texts.run.isRunning
}

function RecordsOfCause({ connection, topic, group, listing, marks, isInspecting, onInspect, onReplay }: CauseProps) {
  const { replaysById } = listing
  const [showsReplayed, setShowsReplayed] = useState(false)
  const [selectedId, setSelectedId] = useState<string | null>(null)
  const timeZone = useTimeZone()
  const columns = useMemo(
    () => recordColumns(timeZone, replaysById, countFailedAgain(group.letters) > 0),
    [timeZone, replaysById, group],
  )
  const rows = useMemo(
    () => group.letters.filter(({ id }) => showsReplayed || replaysById.get(id)?.state !== 'sent'),
    [group, showsReplayed, replaysById],
  )
  const checkedRows = rows.filter(({ id }) => marks.keys.has(id))
  const rowsToReplay = checkedRows.length > 0 ? checkedRows : rows
  const selectedRecord = rows.find(({ id }) => id === selectedId) ?? rows[0]
  const disabledReason = useReadOnlyReason(connection) ?? findBusyReason(listing)
  const select = (row: DeadLetterRow) => {
    setSelectedId(row.id)
    if (isInspecting) onInspect(row)
  }
  const actions = (
    <>
      <Button
        tone="primary"
        disabledReason={disabledReason ?? (rowsToReplay.length === 0 ? recordTexts.noneListed : undefined)}
        onClick={() => onReplay({ letters: rowsToReplay.map(({ id }) => id), failedAgain: countFailedAgain(rowsToReplay) })}
      >
        {recordTexts.send(rowsToReplay.length, checkedRows.length > 0)}
      </Button>
      {group.sent > 0 && (
        <Checkbox label={recordTexts.showSent(group.sent)} checked={showsReplayed} onChange={setShowsReplayed} />
      )}
    </>
  )
  return (
    <Shelf>
      <div className={styles.columns}>
        <div className={styles.letters}>
          <DataTable
            name={recordTexts.name}
            rowNoun="record"
            storageKey="letters"
            rows={rows}
            columns={columns}
            rowKey={({ id }) => id}
            selectedKey={selectedRecord?.id ?? null}
            onSelect={select}
            onOpen={onInspect}
            lead={actions}
            marks={marks}
            empty={<EmptyState title={recordTexts.allSent} />}
          />
        </div>
        {selectedRecord !== undefined && (
          <DeadLetterPanel
            connection={connection}
            topic={topic}
            letter={selectedRecord}
            reason={disabledReason}
            onInspect={onInspect}
            onReplay={onReplay}
            cause={group}
            sent={replaysById.get(selectedRecord.id)}
          />
        )}
      </div>
    </Shelf>
  )
}

const emptyChunk: DeadLetterChunk = { causes: [], letters: [], offsetsDone: 0, offsetsTotal: 0 }

const appendChunk = (earlierChunks: DeadLetterChunk, chunk: DeadLetterChunk): DeadLetterChunk => ({
  ...chunk,
  causes: [...earlierChunks.causes, ...chunk.causes],
  letters: [...earlierChunks.letters, ...chunk.letters],
})

/**
 * Loads a topic's dead-letter records and their replay history. `scan` is what has arrived so far, and has an `end` once it is
 * complete. `loadedGroups` are all its records by cause, and `groups` only those that match the text typed in the query box.
 */
function useDeadLetters(connection: string, topic: string) {
  const [scan, setScan] = useState(emptyChunk)
  const [request, setRequest] = useState<{ readonly before: DeadLetterScanEnd['older'] | null; readonly round: number }>({
    before: null,
    round: 0,
  })
  const [{ key: keyDecoder, value: valueDecoder }] = useDecoderChoices(connection, topic)
  const query = useNarrowingQuery()
  // The main process ignores `round`. It only changes the input, which reopens the stream.
  const input = { connection, topic, keyDecoder, valueDecoder, filter: query.filter, ...request }
  const onChunk = (chunk: DeadLetterChunk) => setScan(earlierChunks => appendChunk(earlierChunks, chunk))
  const { failure } = useStream('deadLetters.read', input, onChunk, () => setScan(emptyChunk), { whileHidden: true })

  const replayRun = useReplayRun(connection, topic)
  const history = useCall('deadLetters.sent', { connection, topic })
  const { reload } = history
  useEffect(() => {
    if (replayRun === undefined) void reload()
  }, [replayRun, request, reload])
  const replaysById = useMemo(() => sentById(history.data ?? []), [history.data])
  const loadedGroups = useMemo(() => groupByCause(scan.causes, scan.letters, replaysById), [scan, replaysById])
  const { text, caseSensitive } = query.narrowing
  const groups = useMemo(
    () => narrowGroups(loadedGroups, { text, caseSensitive }, replaysById),
    [loadedGroups, text, caseSensitive, replaysById],
  )
  // Loads the records before the given offsets, or the newest ones for null.
  const loadPage = (before: DeadLetterScanEnd['older'] | null) => setRequest({ before, round: request.round + 1 })
  return { scan, loadedGroups, groups, failure, replaysById, history, replayRun, loadPage, pageBefore: request.before, query }
}

type DeadLetterListing = ReturnType<typeof useDeadLetters>

const timeColumn = <Row,>(id: string, title: string, timeZone: string, atMs: (row: Row) => number): Column<Row> => ({
  id,
  title,
  widthPx: 164,
  mono: true,
  value: atMs,
  render: row => recordTime(atMs(row), timeZone).text.replace(/\.\d{3}$/, ''),
})

const countColumn = (id: string, title: string, value: (group: CauseGroup) => number | null): Column<CauseGroup> => ({
  id,
  title,
  widthPx: 84,
  align: 'end',
  value,
  render: group => formatCount(value(group)),
})

function causeColumns(timeZone: string, isHistoryKnown: boolean): Column<CauseGroup>[] {
  const causeTexts = texts.causeList
  return [
    { id: 'cause', title: causeTexts.cause, widthPx: 320, grows: true, value: causeText },
    countColumn('letters', causeTexts.letters, ({ letters }) => letters.length),
    countColumn('unsent', causeTexts.unsent, ({ letters, sent, perhaps }) =>
      isHistoryKnown ? letters.length - sent - perhaps : null,
    ),
    { id: 'from', title: causeTexts.from, widthPx: 120, spare: 4, value: ({ topic }) => topic ?? unknownText },
    { id: 'reader', title: causeTexts.reader, widthPx: 120, spare: 3, value: ({ reader }) => reader ?? unknownText },
    { ...timeColumn<CauseGroup>('first', causeTexts.first, timeZone, ({ letters }) => letters.at(-1)?.atMs ?? -1), spare: 1 },
    { ...timeColumn<CauseGroup>('last', causeTexts.last, timeZone, ({ letters }) => letters[0]?.atMs ?? -1), spare: 2 },
  ]
}

/** `again` marks a record that is itself a replay, and has failed again. */
const stateTones = { sent: 'good', perhaps: 'warn', again: 'bad' } as const

function recordColumns(timeZone: string, replaysById: SentById, hasFailedAgain: boolean): Column<DeadLetterRow>[] {
  const findReplayState = ({ id, replayOf }: DeadLetterRow) =>
    replaysById.get(id)?.state ?? (replayOf === undefined ? undefined : 'again')
  const stateColumn: Column<DeadLetterRow> = {
    id: 'state',
    title: recordTexts.state,
    widthPx: 116,
    value(row) {
      const replayState = findReplayState(row)
      return replayState === undefined ? '' : recordTexts.states[replayState]
    },
    render(row) {
      const replayState = findReplayState(row)
      return replayState && <Status tone={stateTones[replayState]}>{recordTexts.states[replayState]}</Status>
    },
  }
  return [
    { ...timeColumn<DeadLetterRow>('time', recordTexts.time, timeZone, ({ atMs }) => atMs), spare: 1 },
    { id: 'key', title: recordTexts.key, widthPx: 96, mono: true, spare: 2, value: ({ key }) => key },
    { id: 'value', title: recordTexts.value, widthPx: 140, mono: true, grows: true, value: ({ value }) => value },
    ...(replaysById.size === 0 && !hasFailedAgain ? [] : [stateColumn]),
  ]
}
