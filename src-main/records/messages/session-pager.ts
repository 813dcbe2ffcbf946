// Reads the pages of one browsing session, which is a view of a topic that the user pages through forwards or backwards.
// A page merges the records of one cursor per partition. It begins and ends at a `PageBoundary`, which is a list with one offset for each partition.
// Example: a forward page goes from [10, 40] to [35, 65]. If the next one starts at [35, 65], it continues with the same cursors, which
// have already prefetched its records.
import type { ParsedOf } from '../../contract/contract.ts'
import type { PageBoundary, RecordPage } from '../../contract/views/records.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import {
  backwardCursor,
  forwardCursor,
  tolerantCursor,
  type PartitionCursor,
  type CursorOptions,
  type PartitionBounds,
} from '../reading/partition-cursor.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { readRecordPage } from './page.ts'
import type { PartitionSource } from '../reading/partition-source.ts'
import type { RowColumns } from './row-columns.ts'
import { lookAhead } from '../../shared/fields/view-order.ts'
import type { TopicReader } from '../reading/topic-reader.ts'
import type { BatchCache } from '../reading/cache/batch-cache.ts'

/** The fetch budget that all cursors of a page share. Each gets between `cursorBytesMin` and `cursorBytesMax`. */
const readBytesMax = 8_388_608
const cursorBytesMin = 65_536
const cursorBytesMax = 524_288
/** A forward read prefetches this many pages. */
const forwardPages = 3

type PageRequest = ParsedOf<'records.page'>

/** What a session shows, and where its records come from. */
export interface PagedView {
  readonly reader: TopicReader
  readonly source: PartitionSource
  /** The batches of the current page, whose cursors may read one batch in several steps. */
  readonly batches: BatchCache
  readonly partitions: readonly number[]
  /** The start and end offset of each partition when the session was opened. */
  readonly bounds: readonly PartitionBounds[]
  readonly include: (record: LogRecord, partition: number) => boolean
  readonly decoding: Decoding
  readonly columns: RowColumns
  /** The offsets at which the session started. Undefined if its rows are ordered by timestamp alone. */
  readonly anchor: PageBoundary | undefined
  /** Whether the logs go on past `bounds`, as they do for the records before a seek. */
  readonly endsMidLog: boolean
}

export class SessionPager {
  readonly #view: PagedView
  readonly #nowMs: () => number
  /** The start and end offset of each partition, as of the last page. */
  readonly #bounds: PartitionBounds[]
  /** For each direction: the cursors of the last page, and the boundary at which they have stopped. */
  readonly #lastCursors = new Map<
    PageRequest['direction'],
    { readonly cursors: readonly PartitionCursor[]; readonly boundary: PageBoundary }
  >()
  /** Resolves when the previous page has ended, with or without success. */
  #previousPage: Promise<unknown> = Promise.resolve()

  constructor(view: PagedView, nowMs: () => number) {
    this.#view = view
    this.#nowMs = nowMs
    this.#bounds = [...view.bounds]
  }

  get partitionCount(): number {
    return this.#view.partitions.length
  }

  /** Pages share their cursors, so they are read one at a time, in the order of the requests. */
  readInTurn(request: PageRequest, signal: AbortSignal): Promise<RecordPage> {
    const page = this.#previousPage.then(() => this.#read(request, signal))
    this.#previousPage = page.catch(() => undefined)
    return page
  }

  async #read(request: PageRequest, signal: AbortSignal): Promise<RecordPage> {
    const { reader, batches, anchor, decoding, columns } = this.#view
    const startMs = this.#nowMs()
    signal.throwIfAborted()
    const cursors = this.#prepareCursors(request)
    // If this page fails, its cursors are left at unknown offsets, and must not be reused.
    this.#lastCursors.delete(request.direction)

    const bytesMax = Math.min(cursorBytesMax, Math.max(cursorBytesMin, Math.floor(readBytesMax / cursors.length)))
    const pageRequest = { ...request, read: { bytesMax, signal }, ...(anchor === undefined ? {} : { anchor }) }
    const { gaps, ...page } = await readRecordPage(cursors, pageRequest, decoding, columns).finally(() => batches.clear())

    for (const [index, cursor] of cursors.entries()) this.#bounds[index] = cursor.bounds
    const boundary = request.direction === 'forward' ? page.end : page.start
    this.#lastCursors.set(request.direction, { cursors, boundary })
    return { ...page, coverage: reader.coverage(gaps), tookMs: this.#nowMs() - startMs }
  }

  /** Reuses the last page's cursors when this page continues it. Exhausted ones are replaced, because their partition may have grown. */
  #prepareCursors(request: PageRequest): readonly PartitionCursor[] {
    const last = this.#lastCursors.get(request.direction)
    const continuesLastPage = last !== undefined && last.boundary.every((offset, index) => offset === request.from[index])
    return this.#view.partitions.map((partition, index) => {
      const lastCursor = continuesLastPage ? last.cursors[index] : undefined
      const isReusable = lastCursor !== undefined && !lastCursor.isExhausted()
      return isReusable ? lastCursor : this.#openCursor(partition, index, request)
    })
  }

  /** `index` is the partition's index in a boundary. */
  #openCursor(partition: number, index: number, { direction, from, count }: PageRequest): PartitionCursor {
    const { source } = this.#view
    const include = (record: LogRecord) => this.#view.include(record, partition)
    const firstBytesMax = this.#view.endsMidLog ? cursorBytesMin : undefined
    const options: CursorOptions = { partition, source, include, bounds: this.#bounds[index] as PartitionBounds, firstBytesMax }
    const offset = from[index] as number
    // The cursor needs its share of the page, a margin of 25%, and the records that it looks ahead at for sorting.
    const expectedRecords = Math.ceil((count / this.partitionCount) * 1.25) + lookAhead + 1
    const cursor =
      direction === 'forward'
        ? forwardCursor(options, offset, expectedRecords * forwardPages)
        : backwardCursor(options, offset, expectedRecords)
    // A partition that cannot be read does not fail the whole page. The reader reports it as a gap.
    return tolerantCursor(cursor)
  }
}
