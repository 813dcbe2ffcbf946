// An external merge sort for the lines of an export. An entry is a line with its sort key. Entries are sorted in memory,
// written (spilled) to a scratch file as sorted runs, and merged at the end.
// Records are sorted either by time, or by a column of the Messages table. The sort key is then the record's cell in that column.
import type { ViewOrder } from '../../contract/calls/view-layout.ts'
import { findColumnSource } from '../../contract/fields/column-path.ts'
import { compareSortKeys, type SortKey, toSortKey } from '../../shared/fields/sort-key.ts'
import { compareByTime, MergeTimeAssigner } from '../../shared/fields/view-order.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { LinePool, type LineSpan, toLineBytes, toLineSpan, toView } from './line-span.ts'
import type { FileSpan, ScratchFile } from './scratch-file.ts'
import { type CompareEntries, isInMemory, mergeRuns, type SortEntry, splitBySize, writeRun } from './sorted-run.ts'
import { createViewCells } from './view-cells.ts'
import type { OpenTopic } from '../../records/scan-workers/scan-task.ts'

export interface SortLimits {
  /** When the entries in memory reach this size, they are written as a run. */
  readonly runBytes: number
  /** The most runs that are merged at a time. At least 2. */
  readonly fanIn: number
  /** How much of each run is in memory while it is being merged. */
  readonly blockBytes: number
  /** A longer line is stored elsewhere in the file, and its run only has its position. So a merge never holds many huge lines at once. */
  readonly inlineBytesMax: number
}

const defaultLimits: SortLimits = { runBytes: 16_777_216, fanIn: 256, blockBytes: 65_536, inlineBytesMax: 8_192 }
/** The approximate size of an entry's objects on the heap. */
const entryOverheadBytes = 200

export interface SorterOptions {
  /** `keys` sorts by keys that the caller has made, in ascending order. */
  readonly order: ViewOrder | 'keys'
  /** As in `sortByTime`. */
  readonly hasQuery: boolean
  /** Called only if the records don't fit into memory. */
  readonly openScratchFile: () => Promise<ScratchFile>
  readonly signal: AbortSignal
  readonly limits?: SortLimits | undefined
}

/** A string takes up to two bytes per character. */
const bytesPerChar = 2

function isByTime({ by }: ViewOrder): boolean {
  const columnSource = findColumnSource(by)
  return columnSource !== undefined && 'builtIn' in columnSource && columnSource.builtIn === 'timestamp'
}

/** Returns undefined for a sort by time, which needs no keys. */
export function createSortKeyReader(order: ViewOrder, decoding: Decoding) {
  if (isByTime(order)) return undefined
  // Any time zone will do. Only the timestamp's cell depends on it.
  const cells = createViewCells([order.by], decoding, 'UTC')
  return (partition: number, record: LogRecord): SortKey => detachKey(toSortKey(cells.preview(partition, record)[0] ?? null))
}

/** Copies a text key. The original may be a substring of the decoded record, and V8 would then keep that whole text in memory. */
const detachKey = (key: SortKey): SortKey => (typeof key === 'string' ? (JSON.parse(JSON.stringify(key)) as string) : key)

/** Consecutive lines of one partition. The lists have an entry for each line. */
export interface SortableLines {
  readonly bytes: Uint8Array
  /** Where each line ends in `bytes`. */
  readonly ends: readonly number[]
  readonly offsets: readonly number[]
  readonly timestampsMs: readonly number[]
  /** Empty in a sort by time. */
  readonly keys: readonly SortKey[]
}

/** Sorts any number of lines with bounded memory. Each call must finish before the next one starts. */
export class RecordSorter {
  readonly #options: SorterOptions
  readonly #limits: SortLimits
  readonly #compare: CompareEntries
  /** Without a query, every entry passes through this on its way to `#entries`. */
  readonly #mergeTimes = new MergeTimeAssigner<SortEntry>(entry => this.#entries.push(entry))
  readonly #pool = new LinePool()
  readonly #runs: FileSpan[] = []
  readonly #endedPartitions: number[] = []
  #entries: SortEntry[] = []
  #bytesSinceSpill = 0
  #file: Promise<ScratchFile> | undefined
  #isClosed = false

  constructor(options: SorterOptions) {
    const { order } = options
    const descending = order !== 'keys' && order.descending
    this.#options = options
    this.#limits = options.limits ?? defaultLimits
    const compareNewestFirst: CompareEntries = (a, b) => compareByTime(b, a)
    // In a sort by time, all keys are null, so this puts the oldest first.
    const compareByKeyThenTime: CompareEntries = (a, b) => compareSortKeys(a.key, b.key, descending) || compareByTime(a, b)
    this.#compare = descending && isByTime(order) ? compareNewestFirst : compareByKeyThenTime
  }

  /** Copies the lines. A partition's must be added in offset order. `partition` includes its topic's `partitionBase`. */
  async add(partition: number, { bytes, ends, offsets, timestampsMs, keys }: SortableLines): Promise<void> {
    const line = { view: toView(bytes), start: 0, length: 0 }
    for (let index = 0; index < ends.length; index += 1) {
      line.start += line.length
      line.length = (ends[index] as number) - line.start
      const key = keys[index] ?? null
      const timestampMs = timestampsMs[index] as number
      const entry = { key, timestampMs, partition, offset: offsets[index] as number, line: this.#pool.copy(line) }
      this.#bytesSinceSpill += entryOverheadBytes + line.length + (key?.length ?? 0) * bytesPerChar
      if (this.#options.hasQuery) this.#entries.push(entry)
      else this.#mergeTimes.add(entry)
      if (this.#bytesSinceSpill >= this.#limits.runBytes) await this.#spill()
    }
  }

  /** Lets the next spill take the last lines of the topic's partitions, which thousands of topics would pile up. Safe at any time. */
  closeTopic({ partitionBase, partitionCount }: Pick<OpenTopic, 'partitionBase' | 'partitionCount'>): void {
    for (let partition = 0; partition < partitionCount; partition += 1) this.#endedPartitions.push(partitionBase + partition)
  }

  /** Yields all lines in order, several at a time. */
  async *lines(): AsyncGenerator<readonly LineSpan[], void> {
    this.#mergeTimes.flush()
    for await (const batch of await this.#sortAll()) {
      const lines: LineSpan[] = []
      for (const { line } of batch) lines.push(isInMemory(line) ? line : await this.#readLine(line))
      yield lines
    }
  }

  /** Frees the temporary file. Must be called in any case. */
  async close(): Promise<void> {
    this.#isClosed = true
    const file = await this.#file?.catch(() => undefined)
    await file?.close()
  }

  async #openFile(): Promise<ScratchFile> {
    // After a failed export has closed the sorter, records that were already fetched may still be added. They must not open a new file.
    if (this.#isClosed) throw new Error('the sorter is closed')
    this.#file ??= this.#options.openScratchFile()
    return await this.#file
  }

  async #readLine(span: FileSpan): Promise<LineSpan> {
    const file = await this.#openFile()
    return toLineSpan(await file.read(span))
  }

  async #spill(): Promise<void> {
    const file = await this.#openFile()
    for (const partition of this.#endedPartitions.splice(0)) this.#mergeTimes.flushPartition(partition)
    // Each long line is replaced by its position in the file. That includes the pending entries, which stay in memory.
    for (const entry of this.#entries.concat(this.#mergeTimes.listPending()))
      if (isInMemory(entry.line) && entry.line.length > this.#limits.inlineBytesMax)
        entry.line = await file.append(toLineBytes(entry.line))
    const sortedBatches = [this.#entries.sort(this.#compare)]
    this.#runs.push(await writeRun(file, sortedBatches, this.#limits.blockBytes))
    this.#entries = []
    this.#bytesSinceSpill = 0
  }

  /** Returns all entries in order, in batches. */
  async #sortAll(): Promise<AsyncIterable<readonly SortEntry[]> | Iterable<readonly SortEntry[]>> {
    const { fanIn, blockBytes } = this.#limits
    const file = await this.#file
    // If nothing has been spilled, all entries are still in memory.
    if (file === undefined) return splitBySize(this.#entries.sort(this.#compare), blockBytes)
    await this.#spill()
    const runs = this.#runs
    const mergeOptions = { compare: this.#compare, batchBytes: blockBytes, signal: this.#options.signal }
    while (runs.length > fanIn) {
      // Merging n runs into one reduces their number by n - 1. No more are merged than is necessary to get down to `fanIn`.
      const excessRuns = runs.length - fanIn
      const runsToMerge = runs.splice(0, Math.min(fanIn, excessRuns + 1))
      runs.push(await writeRun(file, mergeRuns(file, runsToMerge, mergeOptions), blockBytes))
    }
    return mergeRuns(file, runs, mergeOptions)
  }
}
