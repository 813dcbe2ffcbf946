import type { Bridge } from '../../../../src-main/contract/contract.ts'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { Cut, RecordPage, RecordSession } from '../../../../src-main/contract/views/records.ts'
import { failureOf } from '../../../bridge/bridge.ts'
import type { ReadContext } from './read-context.ts'
import { resumedSession, type ReadingPosition, emptyWindow, withPage, type RowWindow } from './row-window.ts'
import { type Coverage, fullCoverage, type Gap, isFailedRead, toCoverage } from '../../../../src-main/contract/coverage.ts'

/** If the first page has fewer rows than this, earlier ones are loaded too. */
const shortPageRows = 200
/** The shortest interval between requests for new records at the end of the topic. */
const pollIntervalMs = 1_500

export interface LoaderState {
  readonly session: RecordSession | null
  readonly window: RowWindow
  readonly isLoading: boolean
  readonly failure: Failure | null
  readonly coverage: Coverage
  /** The number of partitions without any row so far, in the direction in which reading started. */
  readonly partitionsToCome: number
  /** The time that the last page took. */
  readonly tookMs: number
  /** The most records that the partitions can have. The exact number is lower, because compaction and transactions leave gaps. */
  readonly recordsAtMost: number
  /** The latest known end offsets. */
  readonly endOffsets: Cut
  /** When the last page was loaded, or 0. */
  readonly asOfMs: number
}

export interface SessionLoader {
  readonly state: () => LoaderState
  /** Opens the session and loads the first page. */
  open(): Promise<void>
  /** Loads the next page. Does nothing while another page is loading, if there is no more, or if the end was checked a moment ago. */
  more(direction: 'forward' | 'backward'): Promise<void>
  /** Counts new records without loading them. For users who are far from the end. */
  countNew(): Promise<void>
  /** Repeats what failed. */
  retry(): Promise<void>
  close(): void
}

export interface LoaderOptions {
  readonly bridge: Bridge
  readonly context: ReadContext
  readonly fields: readonly string[]
  readonly showControl: boolean
  readonly batchFacts: boolean
  /** The position of an earlier reading of the same range, or null to begin at its start. */
  readonly resumeAt?: ReadingPosition | null
  readonly onChange: (state: LoaderState) => void
  readonly monotonicMs?: () => number
}

/** Reads a topic in pages, in both directions from where it started. */
export function sessionLoader(options: LoaderOptions): SessionLoader {
  const { context, monotonicMs = () => performance.now() } = options
  const abort = new AbortController()
  const pages = sessionPages(options, abort.signal)
  let state: LoaderState = closedState
  let isReading = false
  let lastPollAt = monotonicMs()
  let lastDirection: 'forward' | 'backward' | null = null
  const addCoverage = createSessionCoverage()

  function set(change: Partial<LoaderState>): void {
    if (abort.signal.aborted) return
    state = { ...state, ...change }
    options.onChange(state)
  }

  async function read(direction: 'forward' | 'backward', startedAt = monotonicMs()): Promise<void> {
    lastDirection = direction
    const page = await pages.page(direction === 'forward' ? state.window.end : state.window.start, direction)
    const coverage = addCoverage(page.coverage, direction)
    set({ ...applyPage(state, page, direction), coverage, tookMs: monotonicMs() - startedAt, asOfMs: Date.now() })
  }

  async function openAndRead(): Promise<void> {
    const startedAt = monotonicMs()
    const resumeAt = options.resumeAt ?? null
    const session = resumedSession(await pages.open(resumeAt === null), resumeAt)
    // Without rows, an open session changes nothing on screen, so this does not call `onChange`.
    state = { ...state, session, window: emptyWindow(session.anchor), failure: null }
    await read(session.firstDirection, startedAt)
    // After a start in the middle, also loads some earlier records, so that users see that there are more.
    const isShort = state.window.rows.length < shortPageRows
    if (isShort && session.firstDirection === 'forward' && !state.window.atStart) await read('backward')
  }

  /** Runs one read at a time, and reports its failure. With `isQuiet`, the view does not show that it is loading. */
  async function runExclusively(work: () => Promise<void>, isQuiet = false): Promise<void> {
    if (isReading) return
    isReading = true
    if (!isQuiet) set({ isLoading: true })
    try {
      await work()
    } catch (error) {
      const failure = failureOf(error)
      if (failure.code !== 'CANCELLED') set({ failure })
    } finally {
      isReading = false
      if (state.isLoading) set({ isLoading: false })
    }
  }

  async function more(direction: 'forward' | 'backward'): Promise<void> {
    const { session, window } = state
    if (session === null || (direction === 'backward' && window.atStart)) return
    const isAtEnd = direction === 'forward' && window.atEnd
    if (isAtEnd && (context.untilMs !== null || monotonicMs() - lastPollAt < pollIntervalMs)) return
    if (isAtEnd) lastPollAt = monotonicMs()
    await runExclusively(() => read(direction), isAtEnd)
  }

  async function countNew(): Promise<void> {
    if (state.session === null || monotonicMs() - lastPollAt < pollIntervalMs) return
    lastPollAt = monotonicMs()
    const loadEndOffsets = async () => set(readEndOffsets(state.session, await pages.page(state.endOffsets, 'forward')))
    await runExclusively(loadEndOffsets, true)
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

/** A page reports schema and damage gaps only for its own rows, but all other gaps for the whole session. */
const isAboutRows = ({ reason }: Gap): boolean => reason === 'schema' || reason === 'damaged'

/** Returns a function that adds the coverage of a page to that of the earlier pages. */
function createSessionCoverage(): (page: Coverage, direction: 'forward' | 'backward') => Coverage {
  // Tracked per direction, because a successful poll for new records says nothing about older ones that could not be read.
  const failedReads: Record<'forward' | 'backward', readonly Gap[]> = { forward: [], backward: [] }
  let rowGaps: readonly Gap[] = []
  return ({ gaps }, direction) => {
    failedReads[direction] = gaps.filter(isFailedRead)
    rowGaps = toCoverage(rowGaps, gaps.filter(isAboutRows)).gaps
    const others = gaps.filter(gap => !isFailedRead(gap) && !isAboutRows(gap))
    return toCoverage(failedReads.backward, failedReads.forward, others, rowGaps)
  }
}

function applyPage(state: LoaderState, page: RecordPage, direction: 'forward' | 'backward'): Partial<LoaderState> {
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
  const known = session?.partitions ?? []
  const counts = known.map(({ startOffset }, index) => (endOffsets[index] ?? startOffset) - startOffset)
  return { endOffsets, recordsAtMost: counts.reduce((sum, count) => sum + count, 0) }
}

/** The state before anything is read. */
export const closedState: LoaderState = {
  session: null,
  window: emptyWindow([]),
  isLoading: true,
  failure: null,
  coverage: fullCoverage,
  partitionsToCome: 0,
  tookMs: 0,
  recordsAtMost: 0,
  endOffsets: [],
  asOfMs: 0,
}

const pageRows = 200

interface SessionPages {
  /** With `hasPage`, the first page is loaded in the same call. */
  open(hasPage: boolean): Promise<RecordSession>
  /** Reads a page from a position. The main process drops unused sessions, so this opens a new one if necessary. */
  page(from: Cut, direction: 'forward' | 'backward'): Promise<RecordPage>
  /** Releases the session in the main process. */
  close(): void
}

/** The calls to the main process for a session. */
function sessionPages({ bridge, context, ...options }: LoaderOptions, signal: AbortSignal): SessionPages {
  let current: RecordSession | undefined
  let firstPage: RecordPage | undefined

  async function open(partitions: readonly number[] | null, firstRows: number | null): Promise<RecordSession> {
    const { fields, showControl, batchFacts } = options
    const chosen = partitions === null ? null : [...partitions]
    const request = { ...context, partitions: chosen, fields, showControl, batchFacts, firstRows }
    const { firstPage: page, ...session } = await bridge.call('records.open', request, signal)
    firstPage = page
    current = session
    return session
  }
  const requestPage = (session: RecordSession, from: Cut, direction: 'forward' | 'backward') =>
    bridge.call('records.page', { session: session.session, from, direction, count: pageRows }, signal)

  return {
    open: hasPage => open(context.partitions, hasPage ? pageRows : null),
    async page(from, direction) {
      if (current === undefined) throw new Error('a page was asked for before the session was open')
      const given = firstPage
      firstPage = undefined
      if (given !== undefined) return given
      try {
        return await requestPage(current, from, direction)
      } catch (error) {
        if (failureOf(error).code !== 'NOT_FOUND') throw error
        // The positions are offsets, so they are also valid in the new session.
        const partitions = current.partitions.map(({ partition }) => partition)
        return await requestPage(await open(partitions, null), from, direction)
      }
    },
    close() {
      if (current !== undefined) void bridge.call('records.close', { session: current.session }).catch(() => undefined)
    },
  }
}
