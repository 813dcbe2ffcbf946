// Shows where a record is stored on disk. A `RecordCopy` is the record in one replica. Its `file` has the position of its batch in the
// segment, and the entry of the offset index from which a broker scans forward to that batch.
import { useState, type CSSProperties } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import type { FilePosition, RecordCopy, RecordLocation } from '../../../src-main/contract/views/storage.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { formatBytes, formatCount, unknownText } from '../../../src-main/shared/text/numbers.ts'
import { FailureState, Skeleton } from '../../widgets/display/states.tsx'
import type { Column } from '../../widgets/table/column.ts'
import { DataTable } from '../../widgets/table/data-table.tsx'
import type { RecordId } from '../../common/records/compare-pair.ts'
import { texts } from './texts.ts'
import styles from './location-view.module.css'

const words = texts.location

const columns: readonly Column<RecordCopy>[] = [
  { id: 'broker', title: words.broker, widthPx: 64, align: 'end', mono: true, value: copy => copy.brokerId },
  { id: 'role', title: words.role, widthPx: 80, value: copy => (copy.isLeader ? words.leader : words.follower) },
  {
    id: 'directory',
    title: words.directory,
    widthPx: 140,
    grows: true,
    mono: true,
    value: copy => copy.directory,
    render: copy => (
      <div className="cut cut-start" title={copy.directory ?? undefined}>
        <bdi>{copy.directory}</bdi>
      </div>
    ),
  },
  { id: 'segment', title: words.segment, widthPx: 280, mono: true, spare: 2, value: copy => copy.file?.segment ?? copy.missing },
  {
    id: 'position',
    title: words.position,
    widthPx: 92,
    spare: 1,
    align: 'end',
    mono: true,
    value: copy => copy.file?.position ?? null,
    render: ({ file }) => formatCount(file?.position),
  },
]

/** Shows which brokers have the record, in which file, and how a broker finds it there. */
export function LocationView({ record }: { readonly record: RecordId }) {
  const state = useCall('records.location', record)
  if (state.failure !== undefined && state.data === undefined)
    return <FailureState failure={state.failure} onRetry={() => void state.reload()} />
  if (state.data === undefined) return <Skeleton lines={5} />
  return <Location location={state.data} record={record} />
}

function Location({ location, record }: { readonly location: RecordLocation; readonly record: RecordId }) {
  const [chosenBrokerId, setChosenBrokerId] = useState<number | undefined>(undefined)
  // `reason` says why the files cannot be read, as on a remote cluster. The columns for the segment and the position are then left out.
  const { copies, reason } = location
  const areFilesKnown = reason === null
  const shownCopy = copies.find(copy => copy.brokerId === chosenBrokerId) ?? copies[0]
  const shownColumns = areFilesKnown ? columns : columns.slice(0, 3)
  return (
    <div className={styles.location}>
      <DataTable
        name={words.copies}
        rowNoun={words.copyNoun}
        rows={copies}
        columns={shownColumns}
        rowKey={copy => String(copy.brokerId)}
        storageKey={areFilesKnown ? 'inspector-copies' : 'inspector-copies-told'}
        isFitted
        selectedKey={String(shownCopy?.brokerId)}
        onSelect={copy => setChosenBrokerId(copy.brokerId)}
        rowMenu={copy => [{ label: words.copyPath, run: () => void copyText(segmentPath(copy) ?? '', words.copiedPath) }]}
        empty={<p className={styles.nothing}>{words.none}</p>}
      />
      {reason !== null && <p className={styles.nothing}>{`${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`}</p>}
      {areFilesKnown && shownCopy !== undefined && <ReplicaDetails copy={shownCopy} offset={location.offset} />}
      {areFilesKnown && copies.some(copy => copy.file !== null) && <StorageLink record={record} />}
    </div>
  )
}

/** Opens the storage view with the batch, its bytes and the index entries around it. */
function StorageLink({ record }: { readonly record: RecordId }) {
  const { connection, topic, partition, offset } = record
  const open = () => openPage({ kind: 'topic', connection, topic, view: 'storage', seek: { partition, offset } })
  return (
    <div className={styles.figure}>
      <Button onClick={open}>{words.openStorage}</Button>
    </div>
  )
}

function ReplicaDetails({ copy, offset }: { readonly copy: RecordCopy; readonly offset: number }) {
  const { file } = copy
  if (file === null) return <p className={styles.nothing}>{words.missing(copy.brokerId, copy.missing ?? unknownText)}</p>
  return (
    <>
      <SegmentStrip file={file} />
      <ol className={styles.steps} aria-label={words.steps}>
        {batchSteps(file, offset).map(({ title, text }) => (
          <li key={title}>
            <span className="muted">{title}</span>
            <span>{text}</span>
          </li>
        ))}
      </ol>
    </>
  )
}

/** The segment drawn to scale: the position from the index, the bytes read from there, and the batch. */
function SegmentStrip({ file }: { readonly file: FilePosition }) {
  const { entryShare, batchShare, endShare } = segmentStrip(file)
  const positionsStyle = { '--entry': entryShare, '--batch': batchShare, '--end': endShare } as CSSProperties
  return (
    <figure className={styles.figure} aria-label={words.segment}>
      <figcaption className={styles.caption}>
        <span className="mono">{file.segment}</span>
        <span className="muted">
          {formatBytes(file.segmentBytes)} · {file.isActive ? words.active : words.closed} · {words.segments(file.segmentCount)}
        </span>
      </figcaption>
      <div className={styles.strip} style={positionsStyle} aria-hidden>
        <i className={styles.scanned} />
        <i className={styles.batch} />
        <i className={styles.entry} />
      </div>
      <div className={styles.legend}>
        <span className={styles.entryKey}>{words.entryAt(file.index.position)}</span>
        <span className={styles.scannedKey}>{words.scanned(file.position - file.index.position)}</span>
        <span className={styles.batchKey}>{words.batchAt(file.position, file.position + file.sizeBytes)}</span>
      </div>
    </figure>
  )
}

/** The positions of the index entry, and of the batch's start and end, as fractions of the segment's length. */
interface SegmentShares {
  readonly entryShare: number
  readonly batchShare: number
  readonly endShare: number
}

export function segmentStrip({ segmentBytes, position, sizeBytes, index }: FilePosition): SegmentShares {
  const share = (at: number) => Math.max(0, Math.min(1, at / Math.max(1, segmentBytes)))
  return { entryShare: share(index.position), batchShare: share(position), endShare: share(position + sizeBytes) }
}

/** The path of the segment, or of its directory if only that is known. */
export function segmentPath({ directory, file }: RecordCopy): string | null {
  if (directory === null || file === null) return directory
  const separator = directory.includes('\\') ? '\\' : '/'
  return `${directory}${separator}${file.segment}`
}

interface Step {
  readonly title: string
  readonly text: string
}

/** Describes the steps that a broker takes to find the record. */
export function batchSteps(file: FilePosition, offset: number): readonly Step[] {
  const { index, position, sizeBytes, scannedBatches, baseOffset, lastOffset } = file
  // `index.entry` is the number of the entry at which the scan starts, counted from 1. It is 0 if no entry precedes the offset.
  const hasEntry = index.entry !== 0
  const isLastEntry = index.entry === index.entries
  // A broker writes index entries in groups, so those for the latest records may not be on disk yet.
  const mayHaveNewerEntries = file.isActive && isLastEntry && scannedBatches > 1
  const entryText = words.entry(index.entry, index.entries, index.offset, index.position)
  const newerEntriesNote = mayHaveNewerEntries ? words.newerInMemory : ''
  return [
    { title: words.index, text: hasEntry ? `${entryText}${newerEntriesNote}` : describeMissingEntry(index) },
    {
      title: words.scan,
      text: scannedBatches <= 1 ? words.noScan : words.skipped(scannedBatches - 1, position - index.position),
    },
    { title: words.batch, text: words.batchStep(position, sizeBytes, baseOffset, lastOffset) },
    { title: words.record, text: words.recordStep(offset - baseOffset) },
  ]
}

const describeMissingEntry = ({ entries }: FilePosition['index']): string =>
  entries === 0 ? words.noEntries : words.noneBefore(entries)
