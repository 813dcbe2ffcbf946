// Loads the rows of the Messages view page by page. The main process reads the topic in a "session". A position in the topic is a `Cut`:
// one offset per partition, such as `[120, 98, 143]`. Reading starts at the session's `anchor`, and goes in its `firstDirection`: backward
// for the newest records, and otherwise forward. The loaded rows form the "window", which can then grow in both directions.
// The coverage lists the "gaps": whatever could not be read, such as an unreachable partition.
import type { Bridge } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { Cut, RecordPage, RecordSession } from '../../../../src-main/contract/views/records.ts'
import { failureOf } from '../../../bridge/bridge.ts'
import type { ReadContext } from './read-context.ts'
import { resumedSession as moveAnchor, type ReadingPosition, emptyWindow, withPage, type RowWindow } from './row-window.ts'
import { type Coverage, fullCoverage, type Gap, isFailedRead, toCoverage } from '../../../../src-main/contract/coverage.ts'

/** If the first page has fewer rows than this, earlier ones are loaded too. */
const shortPageRows = 200
/** The shortest interval between requests for new records at the end of the topic. */
const pollIntervalMs = 1_500

type Direction = 'forward' | 'backward'

export interface LoaderState {
  /** Null until the main process has opened the session. */
  readonly session: RecordSession | null
  readonly window: RowWindow
  readonly isLoading: boolean
  readonly failure: Failure | null
  readonly coverage: Coverage
  /** How many partitions have no loaded row yet. Their rows come with later pages, in the direction in which reading started. */
  readonly partitionsToCome: number
  /** The time that the last page took. */
  readonly tookMs: number
  /** The most records that the partitions can have. There may be fewer, because of compaction and transaction markers. */
  readonly recordsAtMost: number
  /** The latest known end offsets. */
  readonly endOffsets: Cut
  /** When the last page was loaded. It is 0 until the first one has been. */
  readonly asOfMs: number
}

/** The partitions are unknown until the session is open. */
const noOffsets: Cut = []

/** The state before anything is read. */
export const initialLoaderState: LoaderState = {
  session: null,
  window: emptyWindow(noOffsets),
  isLoading: true,
  failure: null,
  coverage: fullCoverage,
  partitionsToCome: 0,
  tookMs: 0,
  recordsAtMost: 0,
  endOffsets: noOffsets,
  asOfMs: 0,
}

export interface SessionLoader {
  readonly state: () => LoaderState
  /** Opens the session and loads the first page. */
  open(): Promise<void>
  /** Loads the next page. Does nothing while another page is loading, if there is no more, or if the end was checked a moment ago. */
  more(direction: Direction): Promise<void>
  /** Counts new records without loading them. For users who are far from the end. */
  countNew(): Promise<void>
  /** Repeats what failed. */
  retry(): Promise<void>
  close(): void
}

export interface LoaderOptions {
  readonly bridge: Bridge
  /** What to read: the topic, its partitions, the time range and the decoders. */
  readonly context: ReadContext
  /** The fields of the record values that have their own columns. */
  readonly fields: readonly string[]
  /** Whether to include control records, such as transaction markers. */
  readonly showControl: boolean
  /** Whether rows include the metadata of their batch. */
  readonly batchFacts: boolean
  /** Where the user was when they last viewed this range. It replaces the session's anchor. Null keeps the anchor. */
  readonly resumeAt?: ReadingPosition | null
  readonly onChange: (state: LoaderState) => void
  readonly monotonicMs?: () => number
}

/** Reads a topic in pages, in both directions from where it started. */
export function sessionLoader(options: LoaderOptions): SessionLoader {
  const { context, resumeAt = null, monotonicMs = () => performance.now() } = options
  const abort = new AbortController()
  const pages = createSessionPages(options, abort.signal)
  let state: LoaderState = initialLoaderState
  let isReading = false
  let lastPollAtMs = monotonicMs()
  let lastDirection: Direction | null = null
  const addCoverage = createSessionCoverage()

  function updateState(change: Partial<LoaderState>): void {
    if (abort.signal.aborted) return
    state = { ...state, ...change }
    options.onChange(state)
  }

  async function read(direction: Direction, startedAt = monotonicMs()): Promise<void> {
    lastDirection = direction
    const page = await pages.page(direction === 'forward' ? state.window.end : state.window.start, direction)
    const coverage = addCoverage(page.coverage, direction)
    updateState({ ...applyPage(state, page, direction), coverage, tookMs: monotonicMs() - startedAt, asOfMs: Date.now() })
  }

  async function openAndRead(): Promise<void> {
    const startedAt = monotonicMs()
    // The first page would begin at the original anchor, so it is of no use when resuming.
    const session = moveAnchor(await pages.open({ withFirstPage: resumeAt === null }), resumeAt)
    // Without rows, an open session changes nothing on screen, so this does not call `onChange`.
    state = { ...state, session, window: emptyWindow(session.anchor), failure: null }
    await read(session.firstDirection, startedAt)
    // After a start in the middle, also loads some earlier records, so that users see that there are more.
    const isShortPage = state.window.rows.length < shortPageRows
    if (isShortPage && session.firstDirection === 'forward' && !state.window.atStart) await read('backward')
  }

  /** Runs one read at a time, and reports its failure. With `isQuiet`, the view does not show that it is loading. */
  async function runExclusively(work: () => Promise<void>, { isQuiet = false } = {}): Promise<void> {
    if (isReading) return
    isReading = true
    if (!isQuiet) updateState({ isLoading: true })
    try {
      await work()
    } catch (error) {
      const failure = failureOf(error)
      if (failure.code !== 'CANCELLED') updateState({ failure })
    } finally {
      isReading = false
      if (state.isLoading) updateState({ isLoading: false })
    }
  }

  const wasPolledRecently = () => monotonicMs() - lastPollAtMs < pollIntervalMs

  async function more(direction: Direction): Promise<void> {
    const { session, window } = state
    if (session === null || (direction === 'backward' && window.atStart)) return
    const isAtEnd = direction === 'forward' && window.atEnd
    // Beyond the end there can only be new records, and a range with an end time gets none.
    if (isAtEnd && (context.untilMs !== null || wasPolledRecently())) return
    if (isAtEnd) lastPollAtMs = monotonicMs()
    await runExclusively(() => read(direction), { isQuiet: isAtEnd })
  }

  async function countNew(): Promise<void> {
    if (state.session === null || wasPolledRecently()) return
    lastPollAtMs = monotonicMs()
    // Every page reports the current end offsets, so this requests the page after the known end, and ignores its rows.
    const loadEndOffsets = async () => updateState(readEndOffsets(state.session, await pages.page(state.endOffsets, 'forward')))
    await runExclusively(loadEndOffsets, { isQuiet: true })
  }

  const repeatLastRead = () => (state.session === null || lastDirection === null ? openAndRead() : read(lastDirection))

  return {
    state: () => state,
    open: () => runExclusively(openAndRead),
    more,
    countNew,
    retry: () => runExclusively(repeatLastRead),
    close() {
      abort.abort()
      pages.close()
    },
  }
}

/** Whether the gap is a missing schema or a damaged record. */
const isAboutRows = ({ reason }: Gap): boolean => reason === 'schema' || reason === 'damaged'

/**
 * Returns a function that adds the coverage of a page to that of the earlier pages. There are three kinds of gaps:
 * - A failed read is shown until the next page in the same direction. A successful poll for new records says nothing about older ones.
 * - A gap about rows is reported only by the page that has those rows, so these gaps are accumulated.
 * - Any other gap concerns the whole session. Every page reports it, so the latest page is enough.
 */
function createSessionCoverage(): (page: Coverage, direction: Direction) => Coverage {
  const failedReads: Record<Direction, readonly Gap[]> = { forward: [], backward: [] }
  let rowGaps: readonly Gap[] = []
  return ({ gaps }, direction) => {
    failedReads[direction] = gaps.filter(isFailedRead)
    rowGaps = toCoverage(rowGaps, gaps.filter(isAboutRows)).gaps
    const sessionGaps = gaps.filter(gap => !isFailedRead(gap) && !isAboutRows(gap))
    return toCoverage(failedReads.backward, failedReads.forward, sessionGaps, rowGaps)
  }
}

function applyPage(state: LoaderState, page: RecordPage, direction: Direction): Partial<LoaderState> {
  const { session } = state
  const partitions = (session?.partitions ?? []).map(({ partition }) => partition)
  const isFirstDirection = direction === session?.firstDirection
  return {
    window: withPage(state.window, page, direction, partitions),
    partitionsToCome: isFirstDirection ? (page.partitionsToCome ?? 0) : state.partitionsToCome,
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

const pageRows = 200

interface SessionPages {
  /** With `withFirstPage`, the first page is loaded in the same call. */
  open(options: { readonly withFirstPage: boolean }): Promise<RecordSession>
  /** Reads a page from a position. The main process drops unused sessions, so this opens a new one if necessary. */
  page(from: Cut, direction: Direction): Promise<RecordPage>
  /** Releases the session in the main process. */
  close(): void
}

interface OpenRequest {
  /** Null for all partitions. */
  readonly partitions: readonly number[] | null
  /** The size of the page that comes with the session. Null for no page. */
  readonly firstRows: number | null
}

/** The calls to the main process for a session. */
function createSessionPages({ bridge, context, ...options }: LoaderOptions, signal: AbortSignal): SessionPages {
  let currentSession: RecordSession | undefined
  /** The page that came with the session. It is returned once, for the next page request. */
  let firstPage: RecordPage | undefined

  async function openSession({ partitions, firstRows }: OpenRequest): Promise<RecordSession> {
    const { fields, showControl, batchFacts } = options
    const partitionList = partitions === null ? null : [...partitions]
    const request = { ...context, partitions: partitionList, fields, showControl, batchFacts, firstRows }
    const { firstPage: page, ...session } = await bridge.call('records.open', request, signal)
    firstPage = page
    currentSession = session
    return session
  }
  const requestPage = ({ session: sessionId }: RecordSession, from: Cut, direction: Direction) =>
    bridge.call('records.page', { session: sessionId, from, direction, count: pageRows }, signal)

  return {
    open: ({ withFirstPage }) => openSession({ partitions: context.partitions, firstRows: withFirstPage ? pageRows : null }),
    async page(from, direction) {
      if (currentSession === undefined) throw new Error('a page was asked for before the session was open')
      const prefetchedPage = firstPage
      firstPage = undefined
      if (prefetchedPage !== undefined) return prefetchedPage
      try {
        return await requestPage(currentSession, from, direction)
      } catch (error) {
        if (failureOf(error).code !== 'NOT_FOUND') throw error
        // The main process has dropped the session. `from` consists of offsets, so it is also valid in a new one with the same partitions.
        const partitions = currentSession.partitions.map(({ partition }) => partition)
        const newSession = await openSession({ partitions, firstRows: null })
        return await requestPage(newSession, from, direction)
      }
    },
    close() {
      if (currentSession !== undefined)
        void bridge.call('records.close', { session: currentSession.session }).catch(() => undefined)
    },
  }
}
