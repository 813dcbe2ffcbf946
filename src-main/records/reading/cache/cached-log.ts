// Holds the record batches that the scan cache has of one partition. They are stored as "spans": runs of adjacent batches, each for the
// offsets `from` up to `to` (exclusive). There may be holes between the spans, such as 500–800 if 0–500 and 800–900 are cached.
// All logs share one memory budget, which may reject a new span or evict an old one.
import { batchHeaderBytes } from '../../../../broker-core/kafka/records/batch-header.ts'
import type { BudgetedEntry, BudgetedScan, ScanCacheBudget } from './scan-cache-budget.ts'
import type { CachedBatchSpan, LogVersion } from './scan-cache.ts'
import { splitUncached } from './split-spans.ts'

/** Enough of a batch to compare it with the broker's. */
interface BatchSummary {
  readonly header: Uint8Array
  readonly sizeBytes: number
}

interface Entry extends BudgetedEntry {
  span: CachedBatchSpan
  readonly lastBatch: BatchSummary
}

const bytesPerOutcome = 8
const spanOverheadBytes = 1_024

/** Estimates the memory of a span, which has a transaction outcome for each batch. The fixed overhead also limits the number of spans. */
const estimateBytes = ({ bytes, outcomes }: CachedBatchSpan): number =>
  bytes.length + outcomes.length * bytesPerOutcome + spanOverheadBytes

export class CachedLog {
  readonly id: number
  /** The partition, with the topic id and leader epoch that it had when the batches were fetched. */
  readonly version: LogVersion
  readonly #budget: ScanCacheBudget
  /** In order of offsets, without overlaps. */
  readonly #entries: Entry[] = []

  constructor(id: number, version: LogVersion, budget: ScanCacheBudget) {
    this.id = id
    this.version = version
    this.#budget = budget
  }

  /** The cached batch with the highest offset. */
  get newestBatch(): BatchSummary | undefined {
    return this.#entries.at(-1)?.lastBatch
  }

  /** Returns the lowest cached offset at or after `from`, if there is one. */
  findFirstCachedOffset(from: number): number | undefined {
    const entry = this.#entries[this.#findIndex(from)]
    return entry === undefined ? undefined : Math.max(from, entry.span.from)
  }

  /** Returns the spans from an offset on, up to the first hole. The last one may exceed `bytesMax`. */
  readAdjacentSpans({ from, to }: { readonly from: number; readonly to: number }, bytesMax: number): CachedBatchSpan[] {
    const spans: CachedBatchSpan[] = []
    let sizeBytes = 0
    let nextOffset = from
    for (let index = this.#findIndex(from); nextOffset < to && sizeBytes < bytesMax; index += 1) {
      const entry = this.#entries[index]
      if (entry === undefined || entry.span.from > nextOffset) break
      this.#budget.markUsed(entry)
      spans.push(entry.span)
      sizeBytes += entry.span.bytes.length
      nextOffset = entry.span.to
    }
    return spans
  }

  /** Stores the batches that are not cached yet, as far as the budget allows. `scan` is the search that has fetched them. */
  write(fetchedSpan: CachedBatchSpan, scan: BudgetedScan): void {
    const newSpans = splitUncached(fetchedSpan, (from, to) => this.#hasAnyOffsetIn(from, to))
    for (const { span, lastBatchAt } of newSpans) {
      if (!this.#budget.tryMakeRoom(scan, estimateBytes(span))) return
      // The bytes are copied, because a view would keep the whole fetched span in memory.
      this.#insert({ ...span, bytes: new Uint8Array(span.bytes) }, lastBatchAt)
    }
  }

  /** Removes the spans that end before the log's start offset. A span that contains it keeps its bytes, but then begins at that offset. */
  trim(startOffset: number): void {
    this.#removeFirst(this.#findIndex(startOffset))
    const [firstEntry] = this.#entries
    if (firstEntry !== undefined && firstEntry.span.from < startOffset)
      firstEntry.span = { ...firstEntry.span, from: startOffset }
  }

  clear(): void {
    this.#removeFirst(this.#entries.length)
  }

  /** `lastBatchAt` is the byte position of the span's last batch. */
  #insert(span: CachedBatchSpan, lastBatchAt: number): void {
    const { bytes } = span
    const entry: Entry = {
      span,
      lastBatch: { header: bytes.slice(lastBatchAt, lastBatchAt + batchHeaderBytes), sizeBytes: bytes.length - lastBatchAt },
      sizeBytes: estimateBytes(span),
      onEvicted: () => void this.#entries.splice(this.#findIndex(entry.span.from), 1),
    }
    this.#entries.splice(this.#findIndex(span.from), 0, entry)
    this.#budget.add(entry)
  }

  #removeFirst(count: number): void {
    for (const entry of this.#entries.splice(0, count)) this.#budget.remove(entry)
  }

  #hasAnyOffsetIn(from: number, to: number): boolean {
    const entry = this.#entries[this.#findIndex(from)]
    return entry !== undefined && entry.span.from < to
  }

  /** Returns the index of the first entry that ends after the offset. */
  #findIndex(offset: number): number {
    let low = 0
    let high = this.#entries.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if ((this.#entries[middle] as Entry).span.to > offset) high = middle
      else low = middle + 1
    }
    return low
  }
}
