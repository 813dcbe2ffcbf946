import { isUtf8 } from 'node:buffer'
import type { ViewOrder } from '../../contract/calls/view-layout.ts'
import { hexOf } from '../../base/hex.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { readCompactBytes } from '../../formats/decoders/shortcuts.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { keyAndValue } from '../../records/reading/missing-schemas.ts'
import { type Collector, defineTask, type OpenTopic } from '../../records/scan-workers/scan-task.ts'
import { materialize } from '../../records/search/cursor-record.ts'
import { mayHaveControls, withoutControls } from '../../shared/text/shell-text.ts'
import type { LineBuffer } from '../export/line-buffer.ts'
import { LineCollector, type Lines } from '../export/line-collector.ts'
import { formatTopicPrefix, writeRecordLine } from '../export/record-line.ts'
import { createViewCells, listColumnTitles, withTopicColumn } from '../export/view-cells.ts'
import { readWholePart } from '../export/whole-part.ts'
import { abbreviateBinary } from '../../records/browse/printed-parts.ts'
import { addPoisonReason, formatRecord, formatValue, isShown } from '../../records/browse/browse-records.ts'
import { addPoisonCounts, type PoisonCount, PoisonWatch } from '../../records/browse/poison-watch.ts'

/** A view's columns, which are separated by tabs. */
interface Table {
  readonly columns: readonly string[]
  readonly timeZone: string
  readonly isSet: boolean
}

export interface LineSettings {
  /** `headers` is `text` with each record's headers. */
  readonly style: 'text' | 'headers' | 'json' | 'values' | 'editable' | Table
  readonly order: ViewOrder | undefined
  readonly hasFilter: boolean
  readonly hintedFields: readonly string[] | undefined
  /** See `PoisonWatch`. */
  readonly maySkipSample?: boolean
}

export interface BrowsedLines extends Lines {
  readonly matchCount: number
  /** The keys and values that are shown in hex because they could not be decoded. */
  readonly failures: { readonly count: number; readonly first: string } | undefined
  readonly poison: PoisonCount | undefined
}

const listColumns = ({ columns, isSet }: Table) => (isSet ? withTopicColumn(columns) : columns)
const joinCells = (row: readonly (string | number | null)[]) => row.map(cell => withoutControls(String(cell ?? ''))).join('\t')

export const formatTableHeader = (table: Table): string => joinCells(listColumnTitles(listColumns(table)))

function createRowFormat(table: Table, decoding: Decoding): (partition: number, record: LogRecord) => string {
  const columns = listColumns(table)
  const cells = createViewCells(columns, decoding, table.timeZone)
  return (partition, record) =>
    joinCells(
      cells.whole(partition, record).map((cell, index) => {
        const column = columns[index]
        const isPart = typeof cell === 'string' && (column === 'key' || column === 'value')
        return isPart ? abbreviateBinary(cell, column, record[column], record, decoding) : cell
      }),
    )
}

/** Quotes keep a value with a space apart from the next header, and the text `null` apart from a header without a value. */
function formatHeaders(record: LogRecord, decoding: Decoding): string {
  const quoteIfNeeded = (text: string) => (/^(?!null$)[^\s"=]+$/.test(text) ? text : JSON.stringify(text))
  const headers = record.headers.map(({ name, value }) => {
    if (value === null) return `${quoteIfNeeded(name)}=null`
    const text = decoding.isHexDump('header', value, record)
      ? abbreviateBinary(`0x${hexOf(value)}`, 'header', value, record, decoding)
      : quoteIfNeeded(readWholePart('header', value, record, decoding) ?? '')
    return `${quoteIfNeeded(name)}=${text}`
  })
  return withoutControls(headers.join(' '))
}

/** The returned function gives undefined for a record that has no line. */
function createFormat(
  style: Exclude<LineSettings['style'], 'editable'>,
  origin: OpenTopic,
  onFailure: (problem: string) => void,
) {
  const { decoding } = origin
  const formatRow = typeof style === 'string' ? undefined : createRowFormat(style, decoding)
  return (partition: number, record: LogRecord, poison?: string): string | undefined => {
    // A damaged record has no fields to put into columns.
    if (formatRow !== undefined && record.damage === undefined) return formatRow(partition, record)
    const found = { topic: decoding.topic, partition, record, origin }
    if (style === 'values') return formatValue(found, decoding, onFailure)
    const judged = poison === undefined ? addPoisonReason(found) : { ...found, poison }
    const line = formatRecord(style === 'json' ? withoutPoisonDetail(judged) : judged, decoding, style === 'json', onFailure)
    return style === 'headers' && record.headers.length > 0 ? `${line}  headers: ${formatHeaders(record, decoding)}` : line
  }
}

/** The detail after the colon can quote a field, which would stay in the line after that field is deleted. */
const withoutPoisonDetail = <Found extends { readonly poison?: string }>(found: Found): Found =>
  found.poison === undefined ? found : { ...found, poison: found.poison.replace(/: .*/s, '.') }

/** As in an export, a damaged record has no line. The coverage reports it. */
function createEditableCollector(origin: OpenTopic, { order }: LineSettings): Collector<BrowsedLines> {
  const topicPrefix = origin.topic === undefined ? '' : formatTopicPrefix('editable', origin.topic)
  const lines = new LineCollector(origin, { order, readsInPlace: false }, (out, partition, record) => {
    if (record.damage !== undefined) return false
    writeRecordLine(out, 'editable', partition, record, origin.decoding, topicPrefix)
    return true
  })
  return {
    readsInPlace: false,
    add: (partition, record) => lines.add(partition, record),
    get sizeBytes() {
      return lines.sizeBytes
    },
    take() {
      const taken = lines.take()
      return { ...taken, matchCount: taken.count, failures: undefined, poison: undefined }
    },
  }
}

/** Most values need neither escapes nor a string. Returns false for the others. */
function tryWritePlainValue(out: LineBuffer, record: LogRecord, decoding: Decoding): boolean {
  if (record.value === null || record.damage !== undefined) return false
  const text = readCompactBytes(decoding, record.value, record)
  if (text === undefined) return false
  if (out.tryPlainAscii(text)) return true
  if (mayHaveControls(text) || !isUtf8(text)) return false
  out.bytes(text)
  return true
}

const lineFeed = 0x0a
/** Matches may be rare, and are printed at once. Without a filter, this much output is never far away. */
const unfilteredFlushBytes = 262_144

/** Turns the matches of `browse` into its output. */
export const browseTask = defineTask<LineSettings, BrowsedLines>('browse', settings => ({
  matchParts: keyAndValue,
  hintedFields: settings.hintedFields,
  flushBytes: settings.hasFilter ? 1 : unfilteredFlushBytes,
  createCollector(topic) {
    const { style } = settings
    if (style === 'editable') return createEditableCollector(topic, settings)
    let matchCount = 0
    let failures: BrowsedLines['failures']
    let poison: BrowsedLines['poison']
    const format = createFormat(style, topic, problem => {
      failures = { count: (failures?.count ?? 0) + 1, first: failures?.first ?? problem }
    })
    // The user who searches for poison records needs no note about them.
    const watch = topic.search.filter.hasPoisonTerm ? undefined : new PoisonWatch(topic.decoding, settings)
    const keyResult = typeof style === 'string' && style !== 'values' ? 'decoded' : 'unknown'
    const valueResult = typeof style === 'string' ? 'decoded' : 'unknown'
    /** Counts a poison record, and returns why it is one. */
    const judge = (partition: number, record: LogRecord, hasFailed: boolean) => {
      const reason = hasFailed ? watch?.describe(record, 'failed', 'failed') : watch?.describe(record, keyResult, valueResult)
      if (reason === undefined || reason === '') return undefined
      const { offset, timestampMs } = record
      poison = addPoisonCounts(poison, {
        count: 1,
        first: { topic: topic.decoding.topic, partition, offset, timestampMs, reason },
      })
      return reason
    }
    const formatAndJudge = (partition: number, record: LogRecord) => {
      const failuresBefore = failures
      const line = format(partition, record)
      const failuresAfter = failures
      const reason = judge(partition, record, failuresAfter !== failuresBefore)
      if (reason === undefined || style !== 'json') return line
      const markedLine = format(partition, record, reason)
      // Formatting the record again must not count its failures twice.
      failures = failuresAfter
      return markedLine
    }
    const lines = new LineCollector(topic, { order: settings.order, readsInPlace: true }, (out, partition, record) => {
      if (!isShown(record, settings)) return false
      if (style === 'values' && tryWritePlainValue(out, record, topic.decoding)) judge(partition, record, false)
      else {
        const line = formatAndJudge(partition, record)
        if (line === undefined) return false
        out.text(line)
      }
      out.byte(lineFeed)
      matchCount += 1
      return true
    })
    return {
      readsInPlace: true,
      ...(watch !== undefined && { prepare: (matches: readonly LogRecord[]) => watch.prepare(matches) }),
      add: (partition, record) => lines.add(partition, materialize(record)),
      get sizeBytes() {
        return lines.sizeBytes
      },
      take() {
        const taken = { ...lines.take(), matchCount, failures, poison }
        matchCount = 0
        failures = undefined
        poison = undefined
        return taken
      },
    }
  },
}))
