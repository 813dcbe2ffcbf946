import { useEffect, useMemo, useRef, useState, type CSSProperties } from 'react'
import type { BatchDetail, BytesField, StoredRecord } from '../../../../src-main/contract/views/storage.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { crcText } from '../../../common/records/bytes-text.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { classes } from '../../../widgets/classes.ts'
import { formatBytes, formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import { Section } from '../../../widgets/layout/layout.tsx'
import { Status } from '../../../widgets/display/marks.tsx'
import { Loaded } from '../../../widgets/display/states.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { DataTable } from '../../../widgets/table/data-table.tsx'
import { formatTime, recordTime } from '../../../widgets/display/time.ts'
import { useLast } from '../../../widgets/use-debounced.ts'
import { formatHeaderField, formatCompressionRatio } from './batch-format.ts'
import { batchTexts } from './batch-texts.ts'
import { headerMeanings, recordMeanings, type FieldMeanings } from './field-meanings.ts'
import type { Replica } from '../use-batches.ts'
import styles from '../storage.module.css'
import byteStyles from './bytes.module.css'

/**
 * Shows one record batch of a log segment: its header as a hex dump with the fields marked, the list of its records, and the
 * bytes of the selected record. `position` is the batch's byte position in the segment, and `record` is an index within the batch.
 */

const bytesPerRow = 16
/** The field index of a byte that belongs to no field. */
const noField = -1
const addressDigits = 8

/** Bytes arrive as hex strings, with two digits per byte. */
const countBytes = (hex: string): number => hex.length / 2
const isPrintableAscii = (code: number): boolean => code >= 32 && code < 127

/** Adjacent bytes in a row that belong to the same field. */
interface ByteRun {
  /** The index of the field, or `noField`. */
  readonly field: number
  /** Two hex digits per byte. */
  readonly text: string
}

interface ByteRow {
  /** The index of the row's first byte. */
  readonly at: number
  readonly runs: readonly ByteRun[]
  /** The bytes as ASCII, with dots for other characters. */
  readonly characters: string
}

/** Splits a hex string into rows, and each row at field boundaries. */
export function splitIntoByteRows(hex: string, fields: readonly BytesField[]): ByteRow[] {
  const fieldByByte = new Int32Array(countBytes(hex)).fill(noField)
  fields.forEach(({ at, length }, index) => fieldByByte.fill(index, at, at + length))
  const rows: ByteRow[] = []
  for (let at = 0; at < countBytes(hex); at += bytesPerRow) rows.push(buildByteRow(hex, fieldByByte, at))
  return rows
}

function buildByteRow(hex: string, fieldByByte: Int32Array, at: number): ByteRow {
  const runs: { field: number; text: string }[] = []
  let characters = ''
  for (let byte = at; byte < Math.min(at + bytesPerRow, fieldByByte.length); byte += 1) {
    const digits = hex.slice(byte * 2, byte * 2 + 2)
    const field = fieldByByte[byte] ?? noField
    const lastRun = runs.at(-1)
    if (lastRun?.field === field) lastRun.text += ` ${digits}`
    else runs.push({ field, text: digits })
    const code = Number.parseInt(digits, 16)
    characters += isPrintableAscii(code) ? String.fromCharCode(code) : '·'
  }
  return { at, runs, characters }
}

const words = batchTexts.batch
const recordsPerPage = 200

interface BatchPanelProps {
  readonly replica: Replica
  readonly segment: number
  readonly position: number
  readonly record: number | null
  readonly onRecord: (record: number) => void
}

/** Shows a batch: its header fields, their bytes, and its records. */
export function BatchPanel({ replica, segment, position, record, onRecord }: BatchPanelProps) {
  const pageOfSelectedRecord = Math.floor((record ?? 0) / recordsPerPage)
  // The page that the user has chosen only applies to the batch for which it was chosen.
  const [paging, setPaging] = useState({ position, page: pageOfSelectedRecord })
  const page = paging.position === position ? paging.page : pageOfSelectedRecord
  const response = useCall('storage.batch', { ...replica, segment, position, fromRecord: page * recordsPerPage })
  // The previous batch or page stays on screen while the next one is loading.
  const state = { ...response, data: useLast(response.data) }
  const setPage = (next: number) => setPaging({ position, page: next })
  return (
    <Section title={words.title(position)} aside={state.data && <BatchSummary batch={state.data} />}>
      <Loaded state={state} lines={12}>
        {batch => (
          <>
            <Header batch={batch} />
            <Records replica={replica} batch={batch} page={page} record={record} onRecord={onRecord} onPage={setPage} />
            {record !== null && (
              <RecordBytes key={record} replica={replica} segment={segment} position={position} record={record} />
            )}
          </>
        )}
      </Loaded>
    </Section>
  )
}

const CrcState = ({ crc: { stored, computed } }: Pick<BatchDetail, 'crc'>) =>
  stored === computed ? (
    <Status tone="good">{words.crcRight(crcText(stored))}</Status>
  ) : (
    <Status tone="bad">{words.crcWrong(crcText(stored), crcText(computed))}</Status>
  )

function BatchSummary({ batch }: { readonly batch: BatchDetail }) {
  // As in Kafka's batch format, -1 means that there is no producer id or sequence.
  const readField = (name: string) => batch.fields.find(field => field.name === name)?.value ?? -1
  const producerId = readField('producerId')
  const firstSequence = readField('baseSequence')
  return (
    <p className={styles.facts}>
      <span>{plural(batch.recordCount, 'record')}</span>
      <span>{formatBytes(batch.sizeBytes)}</span>
      <span>{formatCompressionRatio(batch, countBytes(batch.header))}</span>
      <span>{producerId < 0 ? words.noProducer : words.producer(producerId, readField('producerEpoch'))}</span>
      {firstSequence >= 0 && <span>{words.sequences(firstSequence, batch.lastSequence)}</span>}
      <CrcState crc={batch.crc} />
    </p>
  )
}

function Header({ batch }: { readonly batch: BatchDetail }) {
  const timeZone = useTimeZone()
  return (
    <BytesView
      name={batchTexts.bytes.header}
      hex={batch.header}
      fields={batch.fields}
      startAt={batch.position}
      meanings={headerMeanings}
      formatValue={field => formatHeaderField(batch, field, ms => formatTime(ms, timeZone))}
    />
  )
}

interface RecordsProps extends Omit<BatchPanelProps, 'segment' | 'position'> {
  readonly batch: BatchDetail
  readonly page: number
  readonly onPage: (page: number) => void
}

function Records({ batch, page, record, onRecord, onPage }: RecordsProps) {
  const timeZone = useTimeZone()
  const { records, problem, recordCount } = batch
  const listRef = useRef<HTMLDivElement>(null)
  useEffect(() => scrollToSelected(listRef.current), [record, records])
  return (
    <>
      {problem !== null && <p className="bad">{words.problem(problem)}</p>}
      {problem === null && recordCount === 0 && <p className={styles.note}>{words.noRecords}</p>}
      {records.length > 0 && (
        <div ref={listRef} className={styles.table}>
          <DataTable
            name={words.records}
            rowNoun={words.record}
            rows={records}
            columns={recordColumns(timeZone)}
            rowKey={row => String(row.index)}
            storageKey="storage-records"
            isFitted
            selectedKey={record === null ? null : String(record)}
            onSelect={row => onRecord(row.index)}
            empty={null}
          />
        </div>
      )}
      {recordCount > recordsPerPage && (
        <div className={styles.pager}>
          <Button disabled={page === 0} onClick={() => onPage(page - 1)}>
            {words.previous}
          </Button>
          {words.more(page * recordsPerPage + 1, page * recordsPerPage + records.length, recordCount)}
          <Button disabled={(page + 1) * recordsPerPage >= recordCount} onClick={() => onPage(page + 1)}>
            {words.next}
          </Button>
        </div>
      )}
    </>
  )
}

/** Scrolls the record list to the selected row, without scrolling the page. */
function scrollToSelected(listElement: HTMLElement | null): void {
  const row = listElement?.querySelector('[aria-selected="true"]')
  if (!listElement || !row) return
  const listRect = listElement.getBoundingClientRect()
  const rowRect = row.getBoundingClientRect()
  const isVisible = rowRect.top >= listRect.top + rowRect.height && rowRect.bottom <= listRect.bottom
  if (!isVisible) listElement.scrollTop += rowRect.top - listRect.top - listRect.height / 2
}

const countColumn = (
  id: string,
  title: string,
  hint: string,
  value: (row: StoredRecord) => number | null,
): Column<StoredRecord> => ({
  id,
  title,
  hint,
  value,
  widthPx: 82,
  align: 'end',
  mono: true,
  render: row => {
    const count = value(row)
    return count === null ? <span className="faint">{words.isNull}</span> : formatCount(count)
  },
})

const recordColumns = (timeZone: string): readonly Column<StoredRecord>[] => [
  countColumn('offset', words.columns.offset, words.columns.offset, row => row.offset),
  {
    id: 'time',
    title: words.columns.time,
    widthPx: 170,
    grows: true,
    mono: true,
    value: row => row.timestampMs,
    render: row => recordTime(row.timestampMs, timeZone).text,
  },
  countColumn('key', words.columns.key, words.bytesHint, row => row.keyBytes),
  countColumn('value', words.columns.value, words.bytesHint, row => row.valueBytes),
  countColumn('headers', words.columns.headers, words.columns.headers, row => row.headerCount),
  countColumn('size', words.columns.size, words.bytesHint, row => row.sizeBytes),
  countColumn('at', words.columns.at, words.atHint, row => row.at),
]

interface RecordBytesProps {
  readonly replica: Replica
  readonly segment: number
  readonly position: number
  readonly record: number
}

function RecordBytes({ replica, segment, position, record }: RecordBytesProps) {
  const state = useCall('storage.record', { ...replica, segment, position, record })
  const { connection, topic, partition } = replica
  const openMessage = (offset: number) =>
    openPage({ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } })
  return (
    <Loaded state={state} lines={4}>
      {({ offset, sizeBytes, bytes, fields }) => (
        <>
          <div className={styles.pager}>
            <h3>{words.recordTitle(offset)}</h3>
            {countBytes(bytes) < sizeBytes && words.cut(countBytes(bytes), sizeBytes)}
            <Button onClick={() => openMessage(offset)}>{words.openMessage}</Button>
          </div>
          <BytesView
            name={batchTexts.bytes.record}
            hex={bytes}
            fields={fields}
            startAt={0}
            formatValue={formatRecordField}
            meanings={recordMeanings}
            hasText
          />
        </>
      )}
    </Loaded>
  )
}

const formatRecordField = ({ value, length }: BytesField): string =>
  value === null ? batchTexts.bytes.text(length) : formatCount(value)

const colourCount = 6

interface BytesViewProps {
  readonly name: string
  readonly hex: string
  readonly fields: readonly BytesField[]
  /** The address of the first byte. */
  readonly startAt: number
  readonly meanings: FieldMeanings
  readonly formatValue: (field: BytesField) => string
  /** Whether to also show the bytes as characters. */
  readonly hasText?: boolean
}

const toColourStyle = (field: number): CSSProperties => ({
  color: field === noField ? undefined : `var(--p${field % colourCount})`,
})

/** Describes a field, for example `crc, 4 bytes from byte 17 on: the checksum of everything after it`. */
function describeField({ name, at, length }: BytesField, meanings: FieldMeanings): string {
  const meaning = meanings[name]
  return `${name}, ${batchTexts.bytes.position(at, length)}${meaning === undefined ? '' : `: ${meaning}`}`
}

/** A hex dump next to the list of its fields. Hovering over either, or focusing a field, highlights both. */
function BytesView({ name, hex, fields, startAt, meanings, formatValue, hasText = false }: BytesViewProps) {
  const [highlightedIndex, setHighlightedIndex] = useState(noField)
  const rows = useMemo(() => splitIntoByteRows(hex, fields), [hex, fields])
  const highlightedField = fields[highlightedIndex]
  return (
    <div className={byteStyles.bytesView} role="group" aria-label={name} onPointerLeave={() => setHighlightedIndex(noField)}>
      <div className={byteStyles.hex} aria-hidden>
        {rows.map(({ at, runs, characters }) => (
          <div key={at} className={byteStyles.hexRow}>
            <span className="faint">{(startAt + at).toString(16).padStart(addressDigits, '0')}</span>
            <span className={byteStyles.hexBytes}>
              {runs.map(({ field, text }, index) => (
                <span
                  key={`${index}`}
                  className={classes(field === highlightedIndex && field !== noField && byteStyles.marked)}
                  style={toColourStyle(field)}
                  onPointerEnter={() => setHighlightedIndex(field)}
                >
                  {text}
                </span>
              ))}
            </span>
            {hasText && <span className="faint">{characters}</span>}
          </div>
        ))}
        <p className={byteStyles.fieldHint}>
          {highlightedField === undefined ? batchTexts.bytes.pointAtOne : describeField(highlightedField, meanings)}
        </p>
      </div>
      <ul className={byteStyles.fields} aria-label={batchTexts.bytes.fields}>
        {fields.map((field, index) => (
          <li key={field.name}>
            <button
              type="button"
              className={classes(byteStyles.fieldButton, index === highlightedIndex && byteStyles.marked)}
              title={describeField(field, meanings)}
              onPointerEnter={() => setHighlightedIndex(index)}
              onFocus={() => setHighlightedIndex(index)}
              onBlur={() => setHighlightedIndex(noField)}
            >
              <span style={toColourStyle(index)}>{field.name}</span>
              <span className="mono">{formatValue(field)}</span>
            </button>
          </li>
        ))}
      </ul>
    </div>
  )
}
