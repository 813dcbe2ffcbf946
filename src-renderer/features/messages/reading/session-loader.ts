// Loads the rows of the Messages view page by page. The main process opens a session for reading the topic, and serves its pages.
// The first page is at the position that the user has chosen. From there, the loaded rows can grow in both directions: `forward` to newer
// records, and `backward` to older ones. A position is one offset per partition, such as `[120, 98, 143]`, and has the type `PageBoundary`.
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { PageBoundary, RecordPage, RecordSession } from '../../../../src-main/contract/views/records.ts'
import { failureOf } from '../../../bridge/bridge.ts'
import { moveAnchor, type ReadingPosition, emptyWindow, withPage, type RowWindow } from './row-window.ts'
import { type Coverage, fullCoverage, type Gap, isFailedRead } from '../../../../src-main/contract/coverage.ts'
import { toCoverage } from '../../../../src-main/shared/gaps.ts'
import { type SessionPageDirection, SessionPages, type SessionPagesOptions } from './session-pages.ts'

/** If a resumed session's first page has fewer rows than this, the previous page is loaded too. */
const shortPageRows = 200
/** The shortest interval between requests for new records at the end of the topic. */
const pollIntervalMs = 1_500

export interface LoaderState {
  /**
   * Null until the main process has opened the session. Reading starts at its position `anchor`, and goes in its `firstDirection`: backward
   * if the user has chosen the newest records, and otherwise forward.
   */
  readonly session: RecordSession | null
  /** The loaded rows, with the positions at which they `start` and `end`. `atStart` and `atEnd` say that there is no more to load. */
  readonly window: RowWindow
  readonly isLoading: boolean
  readonly failure: Failure | null
  /** Lists the `gaps`: whatever could not be read, such as an unreachable partition. */
  readonly coverage: Coverage
  /** The most records that the partitions can have. There may be fewer, because of compaction and transaction markers. */
  readonly recordsAtMost: number
  /** The latest known end offsets. */
  readonly endOffsets: PageBoundary
  /** When the last page was loaded. It is 0 until the first one has been. */
  readonly asOfMs: number
}

/** The partitions are unknown until the session is open. */
const noOffsets: PageBoundary = []

/** The state before anything is read. */
export const initialLoaderState: LoaderState = {
  session: null,
  window: emptyWindow(noOffsets),
  isLoading: true,
  failure: null,
  coverage: fullCoverage,
  recordsAtMost: 0,
  endOffsets: noOffsets,
  asOfMs: 0,
}

/** Whether the range had already ended when the last page was read. */
export const hasEndTimePassed = ({ untilMs }: Pick<LoaderOptions['context'], 'untilMs'>, { asOfMs }: LoaderState): boolean =>
  untilMs !== null && untilMs <= asOfMs

export interface SessionLoader {
  readonly state: () => LoaderState
  /** Opens the session and loads the first page. */
  open(): Promise<void>
  /** Loads the next page. Does nothing while another page is loading, if there is no more, or if the end was checked a moment ago. */
  more(direction: SessionPageDirection): Promise<void>
  /** Counts new records without loading them. For users who are far from the end. */
  countNew(): Promise<void>
  /** Repeats what failed. */
  retry(): Promise<void>
  close(): void
}

export interface LoaderOptions extends SessionPagesOptions {
  /** Where the user was when they last viewed this range. Unless it is null, reading starts there instead of at the session's anchor. */
  readonly resumeAt?: ReadingPosition | null
  /** Replaces the anchor of a session that reads backward, and so leaves out what has been added since. */
  readonly endAt?: ReadingPosition | null
  readonly onChange: (state: LoaderState) => void
  readonly monotonicMs?: () => number
}

/** Reads a topic in pages, in both directions from where it started. */
export function sessionLoader(options: LoaderOptions): SessionLoader {
  return new PagingLoader(options)
}

class PagingLoader implements SessionLoader {
  readonly #options: LoaderOptions
  readonly #monotonicMs: () => number
  readonly #abort = new AbortController()
  readonly #pages: SessionPages
  readonly #coverage = new SessionCoverage()
  #state: LoaderState = initialLoaderState
  /** Whether a call is in progress. Unlike `isLoading` in the state, it is also true during a poll, which the view does not show. */
  #isBusy = false
  #lastPollAtMs: number
  /** The direction of the last page that was requested, for `retry`. */
  #lastDirection: SessionPageDirection | null = null

  constructor(options: LoaderOptions) {
    this.#options = options
    this.#monotonicMs = options.monotonicMs ?? (() => performance.now())
    this.#pages = new SessionPages(options, this.#abort.signal)
    this.#lastPollAtMs = this.#monotonicMs()
  }

  state(): LoaderState {
    return this.#state
  }

  open(): Promise<void> {
    return this.#runExclusively(() => this.#openAndRead())
  }

  async more(direction: SessionPageDirection): Promise<void> {
    const { session, window } = this.#state
    if (session === null || (direction === 'backward' && window.atStart)) return
    const isPoll = direction === 'forward' && window.atEnd
    if (isPoll) {
      // Beyond the end there can only be new records, and a range whose end time has passed gets none.
      if (hasEndTimePassed(this.#options.context, this.#state) || this.#wasPolledRecently()) return
      this.#lastPollAtMs = this.#monotonicMs()
    }
    await this.#runExclusively(() => this.#read(direction), { isQuiet: isPoll })
  }

  async countNew(): Promise<void> {
    if (this.#state.session === null || this.#wasPolledRecently()) return
    this.#lastPollAtMs = this.#monotonicMs()
    await this.#runExclusively(() => this.#refreshEndOffsets(), { isQuiet: true })
  }

  retry(): Promise<void> {
    return this.#runExclusively(() => {
      const direction = this.#lastDirection
      return this.#state.session === null || direction === null ? this.#openAndRead() : this.#read(direction)
    })
  }

  close(): void {
    this.#abort.abort()
    this.#pages.close()
  }

  /** Runs `work` unless other work is in progress, and reports its failure. With `isQuiet`, the view does not show that it is loading. */
  async #runExclusively(work: () => Promise<void>, { isQuiet = false } = {}): Promise<void> {
    if (this.#isBusy) return
    this.#isBusy = true
    if (!isQuiet) this.#updateState({ isLoading: true })
    try {
      await work()
    } catch (error) {
      const failure = failureOf(error)
      if (failure.code !== 'CANCELLED') this.#updateState({ failure })
    } finally {
      this.#isBusy = false
      if (this.#state.isLoading) this.#updateState({ isLoading: false })
    }
  }

  async #openAndRead(): Promise<void> {
    const { resumeAt = null, endAt = null } = this.#options
    // Opening can fetch the first page in the same call. That page begins at the original anchor, so it is of no use when resuming.
    const openedSession = await this.#pages.open({ withFirstPage: resumeAt === null && endAt === null })
    const session: RecordSession =
      endAt === null ? moveAnchor(openedSession, resumeAt) : { ...moveAnchor(openedSession, endAt), firstDirection: 'backward' }
    // Without rows, an open session changes nothing on screen, so this does not call `onChange`.
    this.#state = { ...this.#state, session, window: emptyWindow(session.anchor), failure: null }
    await this.#read(session.firstDirection)
    // The saved scroll position may be near the end, and can only be restored if the rows fill the screen.
    const { rows, atStart } = this.#state.window
    if (resumeAt !== null && endAt === null && rows.length < shortPageRows && !atStart) await this.#read('backward')
  }

  /** Adds one page to the window, at its end or at its start. */
  async #read(direction: SessionPageDirection): Promise<void> {
    this.#lastDirection = direction
    const { start, end } = this.#state.window
    const page = await this.#pages.readPage(direction === 'forward' ? end : start, direction)
    const coverage = this.#coverage.add(page.coverage, direction)
    const change = applyPage(this.#state, page, direction)
    this.#updateState({ ...change, coverage, asOfMs: Date.now() })
  }

  /** Every page reports the current end offsets, so this requests the page after the known end, and ignores its rows. */
  async #refreshEndOffsets(): Promise<void> {
    const { session, endOffsets } = this.#state
    const page = await this.#pages.readPage(endOffsets, 'forward')
    this.#updateState(readEndOffsets(session, page))
  }

  #wasPolledRecently(): boolean {
    return this.#monotonicMs() - this.#lastPollAtMs < pollIntervalMs
  }

  #updateState(change: Partial<LoaderState>): void {
    if (this.#abort.signal.aborted) return
    this.#state = { ...this.#state, ...change }
    this.#options.onChange(this.#state)
  }
}

/** Returns the changes to the state that a new page causes. */
function applyPage(state: LoaderState, page: RecordPage, direction: SessionPageDirection): Partial<LoaderState> {
  const { session } = state
  const partitions = (session?.partitions ?? []).map(({ partition }) => partition)
  return {
    window: withPage(state.window, page, direction, partitions),
    failure: null,
    ...readEndOffsets(session, page),
  }
}

function readEndOffsets(
  session: RecordSession | null,
  { endOffsets }: RecordPage,
): Pick<LoaderState, 'endOffsets' | 'recordsAtMost'> {
  const partitions = session?.partitions ?? []
  const counts = partitions.map(({ startOffset }, index) => (endOffsets[index] ?? startOffset) - startOffset)
  return { endOffsets, recordsAtMost: counts.reduce((sum, count) => sum + count, 0) }
}

/** Whether the gap concerns particular rows: their schema is missing, or their records are damaged. */
const isAboutRows = ({ reason }: Gap): boolean => reason === 'schema' || reason === 'damaged'

/** Combines the gaps of all pages, and keeps each gap for as long as it still applies. */
class SessionCoverage {
  /** A failed read is shown until the next page in the same direction. A successful poll says nothing about older records. */
  readonly #failedReads: Record<SessionPageDirection, readonly Gap[]> = { forward: [], backward: [] }
  /** A gap about rows is reported only by the page that has those rows, so these gaps are accumulated. */
  #rowGaps: readonly Gap[] = []

  /** Adds the coverage of a page, and returns that of all pages so far. `toCoverage` merges lists of gaps. */
  add({ gaps }: Coverage, direction: SessionPageDirection): Coverage {
    this.#failedReads[direction] = gaps.filter(isFailedRead)
    this.#rowGaps = toCoverage(this.#rowGaps, gaps.filter(isAboutRows)).gaps
    // Any other gap concerns the whole session. Every page reports it, so the latest page is enough.
    const sessionGaps = gaps.filter(gap => !isFailedRead(gap) && !isAboutRows(gap))
    return toCoverage(this.#failedReads.backward, this.#failedReads.forward, sessionGaps, this.#rowGaps)
  }
}
