// Chooses how the records of an export become text: either as the columns that the user has chosen in the Messages table, or in one of
// the fixed formats (JSON Lines, CSV or raw).
import type { ParsedOf } from '../../contract/contract.ts'
import { csvCell } from '../../shared/csv/csv-cell.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { writeCsvRow } from './csv-row.ts'
import type { LineBuffer } from './line-buffer.ts'
import { byteOrderMark, csvHeader, csvHeaderWithTopic, formatTopicPrefix, writeRecordLine } from './record-line.ts'
import { createViewCells, listColumnTitles, withTopicColumn } from './view-cells.ts'
import { keyAndValue } from '../../records/reading/missing-schemas.ts'
import { defineTask, type OpenTopic, type ScanTask } from '../../records/scan-workers/scan-task.ts'
import { LineCollector, type Lines } from './line-collector.ts'
import type { ListedRows } from './listed-rows.ts'
import { inTopic } from '../../contract/topic-set.ts'

export type AnyExportRequest = ParsedOf<'transfer.export' | 'topicSet.export'>

/** The text of an export in its format. */
interface ExportLines {
  /** Precedes the first record. */
  readonly header: string
  /** Whether a writer takes records that are still in their batch. The fixed formats gain nothing from that. */
  readonly readsInPlace?: true
  createWriter(topic: OpenTopic): (out: LineBuffer, partition: number, record: LogRecord) => void
}

export function createExportLines(request: AnyExportRequest): ExportLines {
  const { format, timeZone = 'UTC' } = request
  const isSet = 'topics' in request
  if (format === 'csv' && request.columns !== undefined) {
    const columns = isSet ? withTopicColumn(request.columns) : request.columns
    return {
      header: `${byteOrderMark}${listColumnTitles(columns).map(csvCell).join(',')}\n`,
      readsInPlace: true,
      createWriter({ decoding }) {
        const cells = createViewCells(columns, decoding, timeZone, { withOffset: true })
        return (out, partition, record) => writeCsvRow(out, cells.whole(partition, record))
      },
    }
  }
  const tableHeader = isSet ? csvHeaderWithTopic : csvHeader
  return {
    header: format === 'csv' ? tableHeader : '',
    createWriter({ topic, decoding }) {
      const topicPrefix = topic === undefined ? '' : formatTopicPrefix(format, topic)
      return (out, partition, record) => writeRecordLine(out, format, partition, record, decoding, topicPrefix)
    },
  }
}

type IsWanted = (partition: number, record: LogRecord) => boolean

/** Both apply in addition to the export's filter. */
interface RecordChoice {
  readonly isWanted?: IsWanted | undefined
  readonly rows?: ListedRows | undefined
}

export function createExportTask(request: AnyExportRequest, { isWanted, rows }: RecordChoice = {}): ScanTask<Lines> {
  const lineFormat = createExportLines(request)
  const { format, order } = request
  return {
    // Keys and values are decoded to format them, or to sort by them.
    matchParts: format !== 'raw' || order !== undefined ? keyAndValue : [],
    flushBytes: 1_048_576,
    createCollector(topic) {
      const writeLine = lineFormat.createWriter(topic)
      const locate = (partition: number, { offset, timestampMs }: LogRecord) => ({
        ...inTopic(topic.topic),
        partition,
        offset,
        timestampMs,
      })
      const readSortKey = rows?.keepsOrder
        ? (partition: number, record: LogRecord) => rows.getSortKey(locate(partition, record))
        : undefined
      const options = { order, readsInPlace: lineFormat.readsInPlace === true, readSortKey }
      return new LineCollector(topic, options, (out, partition, record) => {
        if (rows?.markFound(locate(partition, record)) === false) return false
        const isWritten = record.damage === undefined && isWanted?.(partition, record) !== false
        if (isWritten) writeLine(out, partition, record)
        return isWritten
      })
    },
  }
}

export const exportTask = defineTask('export', (request: AnyExportRequest) => createExportTask(request))
