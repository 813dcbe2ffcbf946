import { tmpdir } from 'node:os'
import { UncommittedRecords } from '../../records/reading/uncommitted-records.ts'
import type { OpenTopic, ScanTask } from '../../records/scan-workers/scan-task.ts'
import { cachePerTopic } from '../../records/topic-set/topic-pass.ts'
import { toLineBytes } from '../export/line-span.ts'
import { RecordSorter } from '../export/record-sorter.ts'
import { openScratchFile } from '../export/scratch-file.ts'
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import { mapConcurrently } from '../../base/scheduling/async.ts'
import { topicsAtOnceMax } from '../../records/topic-set/selected-topics.ts'
import { FailureError } from '../../contract/failure.ts'
import { addPoisonCounts, describePoisonCount, type PoisonCount } from '../../records/browse/poison-watch.ts'
import { type BrowsedLines, browseTask, formatTableHeader, type LineSettings } from './browse-lines.ts'
import { createDecodeFailureCounter } from '../../records/browse/browse-records.ts'
import type { FoundRecord } from '../../records/browse/topic-scan.ts'

/** Gets whole lines, and resolves when it can take more. */
export type WriteOutput = (data: string | Uint8Array) => Promise<void>

interface PrinterIo {
  readonly write: WriteOutput
  readonly signal: AbortSignal
}

const flushAtBytes = 65_536

/** Prints the lines of `browse`. Sorted ones are printed only in `finish`, and wait in a temporary file if they don't fit into memory. */
export class BrowsePrinter {
  readonly task: ScanTask<BrowsedLines>
  readonly decodeFailures = createDecodeFailureCounter()
  readonly uncommitted = new UncommittedRecords()
  readonly #io: PrinterIo
  readonly #style: LineSettings['style']
  readonly #sorter: RecordSorter | undefined
  /** Several topics are read at once, and calls of the sorter must not overlap. */
  #lastAddition = Promise.resolve()
  #unwritten: Uint8Array[] = []
  #unwrittenBytes = 0
  #poison: PoisonCount | undefined

  constructor(io: PrinterIo, settings: LineSettings) {
    const { order, hasFilter: hasQuery } = settings
    this.task = browseTask.create(settings)
    this.#io = io
    this.#style = settings.style
    this.#sorter =
      order && new RecordSorter({ order, hasQuery, openScratchFile: () => openScratchFile(tmpdir()), signal: io.signal })
  }

  get isSorted(): boolean {
    return this.#sorter !== undefined
  }

  addLines(lines: BrowsedLines, partition: number, topic: OpenTopic): Promise<void> {
    this.#lastAddition = this.#lastAddition.then(async () => {
      await this.#add(lines, partition, topic)
      await this.#flush()
    })
    return this.#lastAddition
  }

  /** Takes the newest matches, which are sorted by time. */
  async addRecords(records: readonly FoundRecord[]): Promise<void> {
    const getCollector = cachePerTopic(topic => this.task.createCollector(topic))
    await mapConcurrently([...groupedBy(records, it => it.origin)], topicsAtOnceMax, async ([origin, found]) => {
      if (!this.#io.signal.aborted) await getCollector(origin).prepare?.(found.map(it => it.record))
    })
    // The sorter needs each partition in offset order.
    const ordered = this.isSorted ? records.toSorted((a, b) => a.record.offset - b.record.offset) : records
    for (const { partition, record, origin } of ordered) {
      const collector = getCollector(origin)
      collector.add(partition, record)
      await this.#add(collector.take(), partition, origin)
      if (this.#unwrittenBytes >= flushAtBytes) await this.#flush()
    }
    await this.#flush()
  }

  endTopic(topic: OpenTopic): void {
    this.#sorter?.closeTopic(topic)
  }

  /** Call it after the last record, unless reading has failed. */
  async finish(): Promise<void> {
    const io = this.#io
    if (typeof this.#style !== 'string') await io.write(`${formatTableHeader(this.#style)}\n`)
    try {
      for await (const lines of this.#sorter?.lines() ?? []) await io.write(Buffer.concat(lines.map(toLineBytes)))
    } catch (error) {
      const isInterruption = io.signal.aborted && error === io.signal.reason
      throw isInterruption ? new FailureError({ code: 'CANCELLED', message: 'interrupted while sorting' }) : error
    }
  }

  listPoisonNotes(): string[] {
    return this.#poison === undefined ? [] : [describePoisonCount(this.#poison)]
  }

  /** Must be called in any case. */
  async close(): Promise<void> {
    await this.#sorter?.close()
  }

  async #add(lines: BrowsedLines, partition: number, { topic, partitionBase }: OpenTopic): Promise<void> {
    if (lines.failures !== undefined) this.decodeFailures.add(lines.failures.first, lines.failures.count)
    for (const record of lines.uncommitted) this.uncommitted.add(partition, record, topic)
    if (lines.poison !== undefined) this.#poison = addPoisonCounts(this.#poison, lines.poison)
    if (this.#sorter !== undefined) return await this.#sorter.add(partitionBase + partition, lines)
    if (lines.bytes.length === 0) return
    this.#unwritten.push(lines.bytes)
    this.#unwrittenBytes += lines.bytes.length
  }

  async #flush(): Promise<void> {
    const pieces = this.#unwritten
    const [firstPiece] = pieces
    if (firstPiece === undefined) return
    this.#unwritten = []
    this.#unwrittenBytes = 0
    await this.#io.write(pieces.length === 1 ? firstPiece : Buffer.concat(pieces))
  }
}
