// The Dead letters view of a topic. The upper table lists causes, which are the exceptions that made records fail. The lower
// table lists the records of the selected cause, with a panel for the selected record.
// The records (`scan.letters`) come from a scan of one page of the topic. `scan.end` is its summary, and is undefined while the scan is
// running. A page is identified by `pageBefore`, the offsets before which it ends. That is null for the newest page.
// To replay a record is to produce it again, so that its consumer gets another try.
import { useMemo, useState } from 'react'
import type { DeadLetterRow } from '../../../src-main/contract/views/dead-letters.ts'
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
import { type CauseGroup, summarizeCauses, formatCause, countFailedAgain, type ReplaysById } from './cause-groups.ts'
import { DeadLetterPanel } from './dead-letter-panel.tsx'
import styles from './dead-letters.module.css'
import { type Editor, ReplayDialog, type ReplaySelection } from './replay-dialog.tsx'
import { texts } from './texts.ts'
import { type DeadLetterListing, useDeadLetters } from './use-dead-letters.ts'
import { formatCount, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { Status } from '../../widgets/display/marks.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { recordTime } from '../../widgets/display/time.ts'
import { CoverageNotice } from '../../common/records/coverage-notice.tsx'
import { NarrowingQueryBox } from '../../common/query-box/narrowing-query.tsx'
import { QueryHints } from '../../common/query-box/query-hints.tsx'
import type { SchemaSource } from '../../common/query-box/use-suggestions.ts'

export interface DeadLettersViewProps {
  readonly connection: string
  readonly topic: string
  /** The record editor of the Produce page, in which the user can change a record before replaying it. */
  readonly Editor: Editor
  /** Whether the record inspector is open. It then follows the selected record. */
  readonly isInspecting: boolean
  readonly onInspect: (letter: DeadLetterRow) => void
}

/** Lists a topic's dead-letter records by cause, and lets the user replay them. */
export function DeadLettersView(props: DeadLettersViewProps) {
  const { connection, topic } = props
  const listing = useDeadLetters(connection, topic)
  const { scan, matchingCauses, failure, replayHistory } = listing
  const [causeId, setCauseId] = useState<string | null>(null)
  const [replaySelection, setReplaySelection] = useState<ReplaySelection | null>(null)
  // The checked records are kept here, so that they stay checked while a search hides their cause.
  const [checkedIds, setCheckedIds] = useState<ReadonlySet<string>>(new Set())
  const timeZone = useTimeZone()
  // The history of replays is outdated while a replay is running.
  const isHistoryKnown =
    replayHistory.data !== undefined && replayHistory.failure === undefined && listing.replayRun === undefined
  const columns = useMemo(() => causeColumns(timeZone, isHistoryKnown), [timeZone, isHistoryKnown])
  const cause = matchingCauses.find(({ id }) => id === causeId) ?? matchingCauses[0]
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
      {scan.end !== undefined && cause === undefined && <NoDeadLetters listing={listing} />}
      {cause !== undefined && (
        <>
          <div className={styles.causes}>
            <DataTable
              name={texts.causeList.name}
              rowNoun="cause"
              storageKey="letter-causes"
              rows={matchingCauses}
              columns={columns}
              rowKey={({ id }) => id}
              selectedKey={cause.id}
              onSelect={({ id }) => setCauseId(id)}
              empty={null}
              isFitted
            />
          </div>
          <RecordsOfCause
            key={cause.id}
            {...props}
            cause={cause}
            listing={listing}
            marks={{ keys: checkedIds, onChange: setCheckedIds }}
            onReplay={setReplaySelection}
          />
        </>
      )}
      {replaySelection !== null && (
        <ReplayDialog
          {...props}
          selection={replaySelection}
          onClose={() => {
            setReplaySelection(null)
            void replayHistory.reload()
          }}
        />
      )}
    </div>
  )
}

/** The search box. Typed text (`query.narrowing`) filters the loaded records at once, and Enter scans the topic again with the query. */
const DeadLettersQuery = ({
  listing: { query, scan, matchingCauses },
  ...source
}: SchemaSource & { readonly listing: DeadLetterListing }) => (
  <>
    <div className={styles.run}>
      <NarrowingQueryBox label={texts.query} placeholder={texts.queryPlaceholder} query={query} source={source} />
    </div>
    {query.narrowing.text !== '' && matchingCauses.length > 0 && (
      <p className={classes(styles.run, 'muted')} role="status">
        {texts.narrowed(
          matchingCauses.reduce((sum, cause) => sum + cause.records.length, 0),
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

/** The headline, and the buttons for paging. A headline has a `main` sentence, which may be followed by a second one, `rest`. */
function DeadLettersHead({ listing: { scan, allCauses, pageBefore, loadPage, query } }: { readonly listing: DeadLetterListing }) {
  const { filter } = query
  const { end: scanSummary, offsetsDone, offsetsTotal } = scan
  if (scanSummary === undefined)
    return (
      <PageHead
        tone="muted"
        main={texts.reading}
        rest=""
        note={offsetsTotal > 0 ? texts.readSoFar(offsetsDone, offsetsTotal) : undefined}
      />
    )
  const { olderOffsets: olderOffsetCount, older: olderPageEnd, others: countWithoutErrorHeaders } = scanSummary
  const isNewestPage = pageBefore === null
  const notes = [
    filter !== null && texts.onlyMatches,
    olderOffsetCount > 0 && texts.olderOmitted(olderOffsetCount),
    !isNewestPage && texts.newerOmitted,
    countWithoutErrorHeaders > 0 && texts.withoutErrorHeaders(countWithoutErrorHeaders),
  ].filter(Boolean)
  const emptyText = filter === null ? texts.none : texts.noMatch
  const headline =
    allCauses.length === 0 ? ({ tone: 'muted', main: `${emptyText}.`, rest: '' } as const) : summarizeCauses(allCauses)
  return (
    <PageHead {...headline} note={notes.length === 0 ? undefined : notes.join(' ')}>
      {olderOffsetCount > 0 && <Button onClick={() => loadPage(olderPageEnd)}>{texts.older}</Button>}
      <Button onClick={() => loadPage(null)}>{isNewestPage ? texts.reload : texts.newest}</Button>
    </PageHead>
  )
}

function Notices({
  connection,
  listing: { scan, replayHistory, replayRun },
}: {
  readonly connection: string
  readonly listing: DeadLetterListing
}) {
  return (
    <>
      {scan.end && <CoverageNotice connection={connection} coverage={scan.end.coverage} />}
      {replayHistory.failure !== undefined && (
        <Banner tone="warn">
          {texts.historyFailed}
          <FailureText failure={replayHistory.failure} />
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
  readonly cause: CauseGroup
  readonly listing: DeadLetterListing
  /** The rows whose checkboxes are checked. */
  readonly marks: RowMarks
  readonly onReplay: (selection: ReplaySelection) => void
}

const recordTexts = texts.recordList

/** Returns why no replay can start right now, or undefined if one can. */
function findBusyReason({ scan, replayRun }: DeadLetterListing): string | undefined {
  if (scan.end === undefined) return texts.waiting
  return replayRun === undefined ? undefined : texts.run.isRunning
}

/** The lower table and the panel. A record whose replay was acknowledged has the state `sent`, and is hidden by default. */
function RecordsOfCause({ connection, topic, cause, listing, marks, isInspecting, onInspect, onReplay }: CauseProps) {
  const { replaysById } = listing
  const [showsReplayed, setShowsReplayed] = useState(false)
  const [selectedId, setSelectedId] = useState<string | null>(null)
  const timeZone = useTimeZone()
  const columns = useMemo(
    () => recordColumns(timeZone, replaysById, countFailedAgain(cause.records) > 0),
    [timeZone, replaysById, cause],
  )
  const rows = useMemo(
    () => cause.records.filter(({ id }) => showsReplayed || replaysById.get(id)?.state !== 'sent'),
    [cause, showsReplayed, replaysById],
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
        onClick={() => onReplay({ recordIds: rowsToReplay.map(({ id }) => id), failedAgain: countFailedAgain(rowsToReplay) })}
      >
        {recordTexts.replay(rowsToReplay.length, checkedRows.length > 0)}
      </Button>
      {cause.replayedCount > 0 && (
        <Checkbox label={recordTexts.showReplayed(cause.replayedCount)} checked={showsReplayed} onChange={setShowsReplayed} />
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
            empty={<EmptyState title={recordTexts.allReplayed} />}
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
            cause={cause}
            sent={replaysById.get(selectedRecord.id)}
          />
        )}
      </div>
    </Shelf>
  )
}

const millisecondsPattern = /\.\d{3}$/

const timeColumn = <Row,>(id: string, title: string, timeZone: string, atMs: (row: Row) => number): Column<Row> => ({
  id,
  title,
  widthPx: 164,
  mono: true,
  value: atMs,
  render: row => recordTime(atMs(row), timeZone).text.replace(millisecondsPattern, ''),
})

const countColumn = (id: string, title: string, value: (cause: CauseGroup) => number | null): Column<CauseGroup> => ({
  id,
  title,
  widthPx: 84,
  align: 'end',
  value,
  render: cause => formatCount(value(cause)),
})

/** Kafka's timestamp for a record that has none. */
const noTimestamp = -1
// A cause's records are sorted newest first.
const findFirstFailureMs = ({ records }: CauseGroup): number => records.at(-1)?.atMs ?? noTimestamp
const findLastFailureMs = ({ records }: CauseGroup): number => records[0]?.atMs ?? noTimestamp

/** A narrow table hides the columns that have `spare`, lowest number first. */
function causeColumns(timeZone: string, isHistoryKnown: boolean): Column<CauseGroup>[] {
  const causeTexts = texts.causeList
  return [
    { id: 'cause', title: causeTexts.cause, widthPx: 320, grows: true, value: formatCause },
    countColumn('letters', causeTexts.records, ({ records }) => records.length),
    countColumn('unsent', causeTexts.toReplay, ({ records, replayedCount, unconfirmedCount }) =>
      isHistoryKnown ? records.length - replayedCount - unconfirmedCount : null,
    ),
    { id: 'from', title: causeTexts.topic, widthPx: 120, spare: 4, value: ({ topic }) => topic ?? unknownText },
    { id: 'reader', title: causeTexts.consumer, widthPx: 120, spare: 3, value: ({ reader }) => reader ?? unknownText },
    { ...timeColumn<CauseGroup>('first', causeTexts.first, timeZone, findFirstFailureMs), spare: 1 },
    { ...timeColumn<CauseGroup>('last', causeTexts.last, timeZone, findLastFailureMs), spare: 2 },
  ]
}

/** A replay is `sent` if it was acknowledged, and `perhaps` if it was not. `again` marks a replayed record that failed a second time. */
const stateTones = { sent: 'good', perhaps: 'warn', again: 'bad' } as const

function recordColumns(timeZone: string, replaysById: ReplaysById, hasFailedAgain: boolean): Column<DeadLetterRow>[] {
  const findReplayState = ({ id, replayOf }: DeadLetterRow) => {
    const replay = replaysById.get(id)
    if (replay !== undefined) return replay.state
    const isResultOfReplay = replayOf !== undefined
    return isResultOfReplay ? 'again' : undefined
  }
  const needsStateColumn = replaysById.size > 0 || hasFailedAgain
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
    ...(needsStateColumn ? [stateColumn] : []),
  ]
}
