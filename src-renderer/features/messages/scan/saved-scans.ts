// Keeps scans (searches through a topic's records) across a page reload, by converting them to and from text for session storage.
import { totals, type ScanState, type ScanRequest, type ScanRun } from './scan-state.ts'

/** The most matches per scan that survive a reload. */
export const rowsSavedMax = 500
/** The limit for all scans together. Session storage holds about five million characters. */
const charsMax = 2_000_000

interface SavedScan {
  readonly request: ScanRequest
  readonly state: ScanState
}

/** Serializes the scans before a page reload. A running scan is saved as interrupted, and can be resumed. */
export function scansToText(runs: ReadonlyMap<string, ScanRun>): string {
  let charsLeft = charsMax
  const savedEntries: [string, SavedScan][] = []
  // If not all scans fit, the last ones in the map take priority.
  for (const [key, run] of [...runs].reverse()) {
    const entry: [string, SavedScan] = [key, toSavedScan(run)]
    const chars = JSON.stringify(entry).length
    if (chars > charsLeft) continue
    charsLeft -= chars
    savedEntries.unshift(entry)
  }
  return JSON.stringify(savedEntries)
}

function toSavedScan({ request, state }: ScanRun): SavedScan {
  const isRunning = state.phase.kind === 'running'
  // Keep the matches that were found first. Rows are always sorted oldest first, so a search from the newest record has them at the end.
  const rows = request.start.kind === 'newest' ? state.rows.slice(-rowsSavedMax) : state.rows.slice(0, rowsSavedMax)
  return {
    request,
    state: {
      ...state,
      rows,
      lostRows: state.lostRows + state.rows.length - rows.length,
      ...(isRunning ? { phase: { kind: 'ended', reason: 'reloaded', message: null } } : {}),
      // `before` has the counts of a scan's earlier runs, and `now` those of the current run. After the reload, all runs are earlier ones.
      before: totals(state),
      now: { ...totals(state), offsetsDone: 0, scanned: 0, bytes: 0, tookMs: 0 },
    },
  }
}

/** Restores the result of `scansToText`. Returns no scans if the text has any other shape. */
export function scansFromText(text: string | null): Map<string, ScanRun> {
  try {
    const parsed = JSON.parse(text ?? '[]') as [string, SavedScan][]
    const isScan = ([key, run]: [unknown, SavedScan]) =>
      typeof key === 'string' &&
      Array.isArray(run.state.rows) &&
      Array.isArray(run.state.gaps.now) &&
      Array.isArray(run.state.now.explanation.hints) &&
      typeof run.request.topic === 'string'
    return new Map(parsed.every(isScan) ? parsed : [])
  } catch {
    return new Map()
  }
}
