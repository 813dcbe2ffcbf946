import type { Log } from '../log.ts'
import type { LogContext } from '../log-context.ts'
import { Segment } from '../segments/segment.ts'
import type { AbortedTransaction } from '../segments/transaction-index.ts'
import type { Cleanable } from './cleanable.ts'
import { type CompactionOutput, type CompactionResult, CompactionRun, type Pause } from './compaction-run.ts'

/**
 * CLEAN-01, CLEAN-09: a log is not compacted while it is copied (REPL-18). Otherwise the copy could have a record without its
 * tombstone.
 */
export const mayBeCompacted = (log: Log): boolean => log.config.compact && !log.isClosed && !log.copying.isUnderWay

/** `beside`: large files are synced in the background. `now`: for passes that run to their end at once. */
export type SyncMode = 'now' | 'beside'

/**
 * One pass over a log in small steps: the caller decides when to continue. Returns undefined when the log changed meanwhile
 * (truncated, deleted, segments removed) or may no longer be compacted; the remaining segments then stay as they are (CLEAN-09).
 */
export function* compactLog(
  log: Log,
  context: LogContext,
  cleanable: Cleanable,
  mapBytesMax: number,
  syncMode: SyncMode,
): Generator<Pause, CompactionResult | undefined> {
  const rewriter = new SegmentRewriter(log, context, syncMode, cleanable.firstUncleanableOffset)
  try {
    return yield* new CompactionRun(log, context.env, { cleanable, mapBytesMax }, rewriter).run()
  } finally {
    rewriter.dropUnfinished()
  }
}

/** Writes the remaining records into new segments, and replaces the old ones. */
class SegmentRewriter implements CompactionOutput {
  readonly #log: Log
  readonly #context: LogContext
  readonly #generation: number
  readonly #nowMs: number
  readonly #syncMode: SyncMode
  readonly #endOffset: number
  #unfinished: Segment | undefined

  constructor(log: Log, context: LogContext, syncMode: SyncMode, endOffset: number) {
    this.#endOffset = endOffset
    this.#log = log
    this.#context = context
    this.#generation = log.generation
    this.#nowMs = context.env.clock.nowMs()
    this.#syncMode = syncMode
  }

  get isStale(): boolean {
    return !mayBeCompacted(this.#log) || this.#log.generation !== this.#generation
  }

  begin(baseOffset: number): void {
    const target = new Segment(
      this.#context.files,
      { directory: this.#log.directory, baseOffset, suffix: '.cleaned' },
      { logBytes: 0, indexBytes: 0, timeIndexBytes: 0, transactionIndexBytes: 0 },
      { nowMs: this.#nowMs, rollJitterMs: 0 },
    )
    for (const path of target.filePaths) this.#context.files.remove(path)
    this.#context.files.resize(target.logPath, 0)
    this.#unfinished = target
  }

  append(bytes: Uint8Array): void {
    this.#unfinished!.append(bytes, this.#log.config.indexIntervalBytes, this.#nowMs)
  }

  appendAborted(transaction: AbortedTransaction): void {
    this.#unfinished!.transactionIndex.append(transaction)
  }

  *finish(group: readonly Segment[]): Generator<Pause, void> {
    const target = this.#unfinished!
    target.seal()
    yield* this.#sync(target)
    if (this.isStale) return
    target.open()
    // Old values may go only when the records that supersede them survive a loss of power.
    if (this.#log.recoveryPoint < this.#endOffset) this.#log.flush()
    this.#unfinished = undefined
    this.#log.replaceSegments(group, target)
  }

  *#sync(target: Segment): Generator<Pause, void> {
    if (this.#syncMode === 'now') return target.sync()
    let outcome: 'waiting' | 'done' | { readonly error: unknown } = 'waiting'
    target.syncInBackground().then(
      () => (outcome = 'done'),
      (error: unknown) => (outcome = { error }),
    )
    const ended = () => outcome
    while (ended() === 'waiting') yield 'wait'
    const how = ended()
    if (typeof how === 'object') throw how.error
  }

  /**
   * Removes unfinished files after a failure or a change of the log. In an offline directory they stay for the next start
   * (DISK-30).
   */
  dropUnfinished(): void {
    if (this.#unfinished === undefined || this.#context.files.failure !== undefined) return
    if (!this.#context.files.isDirectory(this.#log.directory)) return
    for (const path of this.#unfinished.filePaths) this.#context.files.remove(path)
  }
}
