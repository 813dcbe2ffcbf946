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
  const { found, groups, failure, history } = listing
  const [causeId, setCauseId] = useState<string | null>(null)
  const [selection, setSelection] = useState<ReplaySelection | null>(null)
  // Kept here, so that marks outlive a search that hides their cause.
  const [marked, setMarked] = useState<ReadonlySet<string>>(new Set())
  const timeZone = useTimeZone()
  const isHistoryKnown = history.data !== undefined && history.failure === undefined && listing.run === undefined
  const columns = useMemo(() => causeColumns(timeZone, isHistoryKnown), [timeZone, isHistoryKnown])
  const group = groups.find(({ id }) => id === causeId) ?? groups[0]
  if (failure !== undefined)
    return (
      <div className={styles.view}>
        <DeadLettersQuery connection={connection} topic={topic} listing={listing} />
        <FailureState failure={failure} onRetry={() => listing.read(listing.before)} />
      </div>
    )
  return (
    <div className={styles.view}>
      <DeadLettersHead listing={listing} />
      <DeadLettersQuery connection={connection} topic={topic} listing={listing} />
      <Notices connection={connection} listing={listing} />
      {found.end !== undefined && group === undefined && <NoDeadLetters listing={listing} />}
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
            marks={{ keys: marked, onChange: setMarked }}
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
  listing: { query, found, groups },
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
          found.letters.length,
        )}{' '}
        {texts.pressEnter}.
      </p>
    )}
    <QueryHints explanation={found.end?.explanation} query={query.submitted} onFix={query.submit} />
  </>
)

function NoDeadLetters({ listing: { query } }: { readonly listing: DeadLetterListing }) {
  if (query.narrowing.text !== '') return <EmptyState title={texts.pressEnter}>{texts.noneWith(query.narrowing.text)}</EmptyState>
  if (query.filter === null) return <EmptyState title={texts.none}>{texts.noneDetail}</EmptyState>
  return <EmptyState title={texts.noMatch} />
}

function DeadLettersHead({
  listing: { found, loadedGroups: groups, before, read, query },
}: {
  readonly listing: DeadLetterListing
}) {
  const { filter } = query
  const { end, offsetsDone, offsetsTotal } = found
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
    before !== null && texts.newerLeft,
    end.others > 0 && texts.others(end.others),
  ].filter(Boolean)
  const none = filter === null ? texts.none : texts.noMatch
  const sentence = groups.length === 0 ? ({ tone: 'muted', main: `${none}.`, rest: '' } as const) : summarizeCauses(groups)
  return (
    <PageHead {...sentence} note={notes.length === 0 ? undefined : notes.join(' ')}>
      {end.olderOffsets > 0 && <Button onClick={() => read(end.older)}>{texts.older}</Button>}
      <Button onClick={() => read(null)}>{before === null ? texts.readAgain : texts.newest}</Button>
    </PageHead>
  )
}

function Notices({
  connection,
  listing: { found, history, run },
}: {
  readonly connection: string
  readonly listing: DeadLetterListing
}) {
  return (
    <>
      {found.end && <CoverageNotice connection={connection} coverage={found.end.coverage} />}
      {history.failure !== undefined && (
        <Banner tone="warn">
          {texts.historyFailed}
          <FailureText failure={history.failure} />
        </Banner>
      )}
      {run !== undefined && (
        <div className={styles.run}>
          <ProgressBar name={texts.run.label} share={run.sent / run.total} className={styles.bar} />
          {texts.run.progress(run.sent, run.total)}
          <Button onClick={run.cancel}>{texts.run.stop}</Button>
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

const words = texts.letterList

function findBusyReason({ found, run }: DeadLetterListing): string | undefined {
  if (found.end === undefined) return texts.waiting
  return run === undefined ? undefined : texts.run.isRunning
}

function RecordsOfCause({ connection, topic, group, listing, marks, isInspecting, onInspect, onReplay }: CauseProps) {
  const { sent } = listing
  const [showsSent, setShowsSent] = useState(false)
  const [deadLetterKey, setDeadLetterKey] = useState<string | null>(null)
  const timeZone = useTimeZone()
  const columns = useMemo(() => recordColumns(timeZone, sent, countFailedAgain(group.letters) > 0), [timeZone, sent, group])
  const rows = useMemo(
    () => group.letters.filter(({ id }) => showsSent || sent.get(id)?.state !== 'sent'),
    [group, showsSent, sent],
  )
  const checked = rows.filter(({ id }) => marks.keys.has(id))
  const chosen = checked.length > 0 ? checked : rows
  const letter = rows.find(({ id }) => id === deadLetterKey) ?? rows[0]
  const reason = useReadOnlyReason(connection) ?? findBusyReason(listing)
  const select = (row: DeadLetterRow) => {
    setDeadLetterKey(row.id)
    if (isInspecting) onInspect(row)
  }
  const actions = (
    <>
      <Button
        tone="primary"
        disabledReason={reason ?? (chosen.length === 0 ? words.noneListed : undefined)}
        onClick={() => onReplay({ letters: chosen.map(({ id }) => id), failedAgain: countFailedAgain(chosen) })}
      >
        {words.send(chosen.length, checked.length > 0)}
      </Button>
      {group.sent > 0 && <Checkbox label={words.showSent(group.sent)} checked={showsSent} onChange={setShowsSent} />}
    </>
  )
  return (
    <Shelf>
      <div className={styles.columns}>
        <div className={styles.letters}>
          <DataTable
            name={words.name}
            rowNoun="record"
            storageKey="letters"
            rows={rows}
            columns={columns}
            rowKey={({ id }) => id}
            selectedKey={letter?.id ?? null}
            onSelect={select}
            onOpen={onInspect}
            lead={actions}
            marks={marks}
            empty={<EmptyState title={words.allSent} />}
          />
        </div>
        {letter !== undefined && (
          <DeadLetterPanel
            connection={connection}
            topic={topic}
            letter={letter}
            reason={reason}
            onInspect={onInspect}
            onReplay={onReplay}
            cause={group}
            sent={sent.get(letter.id)}
          />
        )}
      </div>
    </Shelf>
  )
}

const emptyChunk: DeadLetterChunk = { causes: [], letters: [], offsetsDone: 0, offsetsTotal: 0 }

const appendChunk = (before: DeadLetterChunk, next: DeadLetterChunk): DeadLetterChunk => ({
  ...next,
  causes: [...before.causes, ...next.causes],
  letters: [...before.letters, ...next.letters],
})

/** Loads a topic's dead-letter records, grouped by cause, and their replay history. */
function useDeadLetters(connection: string, topic: string) {
  const [found, setFound] = useState(emptyChunk)
  const [request, setRequest] = useState<{ readonly before: DeadLetterScanEnd['older'] | null; readonly round: number }>({
    before: null,
    round: 0,
  })
  const [{ key: keyDecoder, value: valueDecoder }] = useDecoderChoices(connection, topic)
  const query = useNarrowingQuery()
  // The main process ignores `round`. It only changes the input, which reopens the stream.
  const input = { connection, topic, keyDecoder, valueDecoder, filter: query.filter, ...request }
  const onChunk = (part: DeadLetterChunk) => setFound(before => appendChunk(before, part))
  const { failure } = useStream('deadLetters.read', input, onChunk, () => setFound(emptyChunk), { whileHidden: true })

  const run = useReplayRun(connection, topic)
  const history = useCall('deadLetters.sent', { connection, topic })
  const { reload } = history
  useEffect(() => {
    if (run === undefined) void reload()
  }, [run, request, reload])
  const sent = useMemo(() => sentById(history.data ?? []), [history.data])
  const loadedGroups = useMemo(() => groupByCause(found.causes, found.letters, sent), [found, sent])
  const { text, caseSensitive } = query.narrowing
  const groups = useMemo(
    () => narrowGroups(loadedGroups, { text, caseSensitive }, sent),
    [loadedGroups, text, caseSensitive, sent],
  )
  const read = (before: DeadLetterScanEnd['older'] | null) => setRequest({ before, round: request.round + 1 })
  return { found, loadedGroups, groups, failure, sent, history, run, read, before: request.before, query }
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
  const words = texts.causeList
  return [
    { id: 'cause', title: words.cause, widthPx: 320, grows: true, value: causeText },
    countColumn('letters', words.letters, ({ letters }) => letters.length),
    countColumn('unsent', words.unsent, ({ letters, sent, perhaps }) =>
      isHistoryKnown ? letters.length - sent - perhaps : null,
    ),
    { id: 'from', title: words.from, widthPx: 120, spare: 4, value: ({ topic }) => topic ?? unknownText },
    { id: 'reader', title: words.reader, widthPx: 120, spare: 3, value: ({ reader }) => reader ?? unknownText },
    { ...timeColumn<CauseGroup>('first', words.first, timeZone, ({ letters }) => letters.at(-1)?.atMs ?? -1), spare: 1 },
    { ...timeColumn<CauseGroup>('last', words.last, timeZone, ({ letters }) => letters[0]?.atMs ?? -1), spare: 2 },
  ]
}

const stateTones = { sent: 'good', perhaps: 'warn', again: 'bad' } as const

function recordColumns(timeZone: string, sent: SentById, hasFailedAgain: boolean): Column<DeadLetterRow>[] {
  const words = texts.letterList
  const findReplayState = ({ id, replayOf }: DeadLetterRow) =>
    sent.get(id)?.state ?? (replayOf === undefined ? undefined : 'again')
  const state: Column<DeadLetterRow> = {
    id: 'state',
    title: words.state,
    widthPx: 116,
    value(row) {
      const known = findReplayState(row)
      return known === undefined ? '' : words.states[known]
    },
    render(row) {
      const known = findReplayState(row)
      return known && <Status tone={stateTones[known]}>{words.states[known]}</Status>
    },
  }
  return [
    { ...timeColumn<DeadLetterRow>('time', words.time, timeZone, ({ atMs }) => atMs), spare: 1 },
    { id: 'key', title: words.key, widthPx: 96, mono: true, spare: 2, value: ({ key }) => key },
    { id: 'value', title: words.value, widthPx: 140, mono: true, grows: true, value: ({ value }) => value },
    ...(sent.size === 0 && !hasFailedAgain ? [] : [state]),
  ]
}
