// The Metadata page: the KRaft metadata log, and the cluster state that it builds up. A slider moves back to any earlier state.
// A state is identified by the offset `before`: it results from all records before that offset. Null means the current state.
// A subject is a part of the state, such as `topic orders`. Choosing one lists only the records that have changed it.
import { ChevronDown, ChevronRight, ChevronLeft } from 'lucide-react'
import { useState } from 'react'
import type { MetadataLogRecord, MetadataState } from '../../../src-main/contract/views/metadata.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { Grow, Page, Section } from '../../widgets/layout/layout.tsx'
import { EmptyState, Loaded } from '../../widgets/display/states.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import styles from './metadata.module.css'
import { StateTree } from './state-tree.tsx'
import { texts } from './texts.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'

/** Consecutive records of one type that were written together, such as the partitions of a new topic. */
type RecordRun = readonly [MetadataLogRecord, ...MetadataLogRecord[]]

/** Shorter runs are listed as individual records. */
const runMin = 4

export function groupIntoRuns(records: readonly MetadataLogRecord[]): readonly RecordRun[] {
  const runs: [MetadataLogRecord, ...MetadataLogRecord[]][] = []
  for (const record of records) {
    const run = runs.at(-1)
    if (run !== undefined && isAlike(run[0], record)) run.push(record)
    else runs.push([record])
  }
  return runs.flatMap(run => (run.length < runMin ? run.map((record): RecordRun => [record]) : [run]))
}

const isAlike = (a: MetadataLogRecord, b: MetadataLogRecord): boolean => a.type === b.type && a.atMs === b.atMs

const stateTexts = texts.state

interface HeadProps {
  readonly connection: string
  readonly state: MetadataState
  readonly isNow: boolean
  readonly onSeek: (before: number | null) => void
}

/** Summarizes the metadata at the slider's offset, and its last change. The height is fixed, so the slider stays under the pointer. */
function MetadataHead({ connection, state, isNow, onSeek }: HeadProps) {
  const timeZone = useTimeZone()
  // An idle cluster keeps writing records that change nothing. `changedUntil` is the offset after the last real change.
  const before = isNow ? (state.changedUntil ?? state.offset) : state.offset
  const lastRecord = useCall('metadata.records', { connection, subject: null, find: '', before, count: 1 }).data?.records[0]
  const countItems = (kind: 'brokers' | 'topics') => state.sections.find(section => section.kind === kind)?.count ?? 0
  const contentsText = stateTexts.holds(countItems('brokers'), countItems('topics'))
  const change = lastRecord === undefined ? '' : stateTexts.lastChange(formatTime(lastRecord.atMs, timeZone), lastRecord.summary)
  return (
    <>
      <PageHead
        tone="muted"
        main={isNow ? stateTexts.now(contentsText) : stateTexts.after(state.offset - 1, contentsText)}
        rest=""
        isTitle
        isOneLine
        isLive={false}
        note={<span className={`${styles.change} cut`}>{change}</span>}
      >
        {!isNow && <Button onClick={() => onSeek(null)}>{stateTexts.backToNow}</Button>}
      </PageHead>
      <OffsetSlider state={state} onSeek={onSeek} />
    </>
  )
}

function OffsetSlider({ state, onSeek }: Pick<HeadProps, 'state' | 'onSeek'>) {
  // The buttons step to the previous and the next state that differs. These offsets are null if there is none.
  const { startOffset, offset, endOffset, earlierOffset = offset - 1, laterOffset = offset + 1 } = state
  const seek = (to: number) => onSeek(to >= endOffset ? null : to)
  return (
    <div className={styles.slider}>
      <IconButton label={stateTexts.earlier} disabled={earlierOffset === null} onClick={() => seek(earlierOffset ?? startOffset)}>
        <ChevronLeft aria-hidden />
      </IconButton>
      <input
        type="range"
        aria-label={stateTexts.slider}
        title={stateTexts.slider}
        min={startOffset}
        max={endOffset}
        value={offset}
        onChange={event => seek(Number(event.target.value))}
      />
      <IconButton label={stateTexts.later} disabled={offset >= endOffset} onClick={() => seek(laterOffset ?? endOffset)}>
        <ChevronRight aria-hidden />
      </IconButton>
    </div>
  )
}

const refreshMs = 2_000

/** Shows the cluster metadata, now or at an earlier offset, next to the records of the metadata log. */
export function MetadataPage({ connection }: { readonly connection: string }) {
  const [before, setBefore] = useState<number | null>(null)
  const [find, setFind] = useState('')
  const [subject, setSubject] = useState<string | null>(null)
  const state = useCall('metadata.state', { connection, before, find }, before === null ? { refreshMs } : {})
  if (state.failure?.code === 'NOT_FOUND' && state.data === undefined)
    return (
      <Page label={texts.page}>
        <EmptyState title={texts.none}>{texts.noneHint}</EmptyState>
      </Page>
    )
  return (
    <Page label={texts.page}>
      <Loaded state={state} lines={12}>
        {(data: MetadataState) => (
          <>
            <MetadataHead connection={connection} state={data} isNow={before === null} onSeek={setBefore} />
            <div className={styles.columns}>
              <StateTree state={data} find={find} onFind={setFind} onSubject={setSubject} />
              <RecordList
                key={`${subject} ${find}`}
                connection={connection}
                subject={subject}
                find={find}
                endOffset={data.changedUntil ?? data.endOffset}
                shownBefore={before}
                onRecord={record => setBefore(record.offset + 1)}
                onAll={() => setSubject(null)}
              />
            </div>
          </>
        )}
      </Loaded>
    </Page>
  )
}

const recordTexts = texts.records
/** Large, because many records collapse into one row, such as the partitions of a new topic. */
const pageSize = 500

interface RecordsProps {
  readonly connection: string
  readonly subject: string | null
  /** Lists only records whose subject contains this text. */
  readonly find: string
  /** New records are loaded when this increases. */
  readonly endOffset: number
  /** The `before` offset of the displayed state. The record just before it is highlighted. */
  readonly shownBefore: number | null
  readonly onRecord: (record: MetadataLogRecord) => void
  /** Clears the subject. */
  readonly onAll: () => void
}

/** Lists the metadata log, newest record first. Clicking a record shows the state right after it. */
function RecordList({ subject, onAll, ...list }: RecordsProps) {
  return (
    <Section
      title={recordTexts.title}
      aside={
        subject !== null && (
          <>
            <span className="muted cut">{recordTexts.about(subject)}</span>
            <Grow />
            <Button onClick={onAll}>{recordTexts.all}</Button>
          </>
        )
      }
    >
      <div className={styles.records}>
        <RecordPage {...list} subject={subject} before={list.endOffset} />
      </div>
    </Section>
  )
}

type ListProps = Omit<RecordsProps, 'endOffset' | 'onAll'> & { readonly before: number }

/** Lists one page of records before an offset, with a button that loads the previous page. */
function RecordPage(props: ListProps) {
  const { connection, subject, find, before, ...rest } = props
  const [showsEarlier, setShowsEarlier] = useState(false)
  const state = useCall('metadata.records', { connection, subject, find, before, count: pageSize })
  return (
    <Loaded state={state} lines={10}>
      {({ records, hasEarlier }) => (
        <>
          {records.length === 0 ? (
            <EmptyState title={recordTexts.none} />
          ) : (
            <ol>
              {groupIntoRuns(records).map(run => (
                <Run key={run[0].offset} run={run} {...rest} />
              ))}
            </ol>
          )}
          {hasEarlier && !showsEarlier && <Button onClick={() => setShowsEarlier(true)}>{recordTexts.earlier}</Button>}
          {hasEarlier && showsEarlier && <RecordPage {...props} before={records.at(-1)?.offset ?? 0} />}
        </>
      )}
    </Loaded>
  )
}

interface RunProps extends Pick<RecordsProps, 'shownBefore' | 'onRecord'> {
  readonly run: RecordRun
}

/** A run stays collapsed until the user expands it or selects one of its records. */
function Run({ run, shownBefore, onRecord }: RunProps) {
  const [isOpen, setOpen] = useState(false)
  const isShown = (record: MetadataLogRecord) => record.offset + 1 === shownBefore
  const renderRow = (record: MetadataLogRecord) => (
    <Row key={record.offset} record={record} isShown={isShown(record)} onRecord={onRecord} />
  )
  if (run.length === 1) return renderRow(run[0])
  const isExpanded = isOpen || run.slice(1).some(isShown)
  return (
    <>
      {renderRow(run[0])}
      <li>
        <button type="button" aria-expanded={isExpanded} onClick={() => setOpen(!isExpanded)}>
          <span className={styles.fold}>{isExpanded ? <ChevronDown size={13} /> : <ChevronRight size={13} />}</span>
          <span />
          <span className="muted">{recordTexts.like(run.length - 1)}</span>
        </button>
      </li>
      {isExpanded && run.slice(1).map(renderRow)}
    </>
  )
}

interface RowProps extends Pick<RecordsProps, 'onRecord'> {
  readonly record: MetadataLogRecord
  readonly isShown: boolean
}

function Row({ record, isShown, onRecord }: RowProps) {
  const timeZone = useTimeZone()
  return (
    <li data-shown={isShown}>
      <button type="button" title={recordTexts.travel(record.offset)} aria-pressed={isShown} onClick={() => onRecord(record)}>
        <span className="mono faint">{formatCount(record.offset)}</span>
        <span className="mono faint">{formatTime(record.atMs, timeZone, 'time')}</span>
        <span className="cut">{record.summary}</span>
      </button>
      {isShown && (
        <pre className="mono" tabIndex={0}>
          {`${record.type} · ${recordTexts.epoch(record.epoch)}\n${record.json}`}
        </pre>
      )}
    </li>
  )
}
