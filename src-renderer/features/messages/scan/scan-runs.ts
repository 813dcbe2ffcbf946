// Starts, stops and stores scans. A scan searches a topic's records for a filter. It stops at a limit of matches (`hitsMax`), and can
// then be continued with the offset ranges that remain. A `ScanRun` is a scan's request together with its current state.
import { create } from 'zustand'
import { bridge } from '../../../bridge/bridge.ts'
import { cancelTask, discardTask, runTask } from '../../../tasks/tasks.ts'
import { formatRate } from '../../../../src-main/shared/text/numbers.ts'
import { texts } from './texts.ts'
import { scansFromText, scansToText } from './saved-scans.ts'
import {
  canContinueScan,
  computeProgress,
  computeRate,
  rowsKeptMax,
  scanReducer,
  startedScan,
  type ScanRequest,
  type ScanRun,
  type ScanState,
} from './scan-state.ts'
import { onLocalReplaced } from '../../../common/cluster/local-cluster.ts'

/** How many scans are retained. The oldest are dropped first, but never a running one. */
const runsMax = 4

const storageKey = 'brokerbench.scans'

/** One scan per topic. It continues in the background while other tabs are active. */
export const useScanRuns = create<{ readonly runs: ReadonlyMap<string, ScanRun> }>(() => ({
  runs: scansFromText(sessionStorage.getItem(storageKey)),
}))

// Saved only when the page is closed, since doing so during a scan would slow it down.
window.addEventListener('pagehide', () => {
  try {
    sessionStorage.setItem(storageKey, scansToText(useScanRuns.getState().runs))
  } catch {
    // The browser does not allow storage. Scans are then lost when the page is reloaded.
  }
})

/** Identifies a topic's scan, both in the store and as a task. */
export const scanKey = (connection: string, topic: string): string => `${connection} ${topic}`

/** Starts a scan, replacing any earlier scan of the topic. */
export const startScan = (request: ScanRequest): void => runScan(request, startedScan)

/** Continues a scan where it stopped, until it has found as many matches again. */
export function resumeScan(key: string): void {
  const scan = useScanRuns.getState().runs.get(key)
  if (scan === undefined || !canContinueScan(scan.state)) return
  runScan(scan.request, scanReducer(scan.state, { kind: 'resumed' }))
}

/** Stops a scan and keeps its matches. */
export const cancelScan = cancelTask

export function clearScan(key: string): void {
  discardTask(key)
  useScanRuns.setState(({ runs }) => ({ runs: new Map([...runs].filter(([other]) => other !== key)) }))
}

// When the local cluster is replaced, its scans are cleared, because their results are outdated. A search on screen then runs again.
onLocalReplaced(() => {
  for (const [key, { request }] of useScanRuns.getState().runs) if (request.connection === 'local') clearScan(key)
})

function runScan(request: ScanRequest, initial: ScanState): void {
  const key = scanKey(request.connection, request.topic)
  const hitsMax = Math.min(request.hitsMax ?? 1_000, rowsKeptMax - initial.rows.length)
  const partitions = request.partitions && [...request.partitions]
  const input = { ...request, partitions, hitsMax, ranges: initial.remaining && [...initial.remaining] }
  let state = initial
  void runTask({
    key,
    title: texts.scan.task(request.topic),
    run: signal => bridge.stream('records.scan', input, signal),
    onChange({ phase, progress, failure }) {
      if (failure !== null) state = scanReducer(state, { kind: 'failed', failure })
      else if (phase === 'cancelled') state = scanReducer(state, { kind: 'cancelled' })
      else if (phase === 'running' && progress !== null) state = scanReducer(state, { kind: 'item', item: progress })
      storeScan(key, { request, state })
    },
    status() {
      const rate = computeRate(state)
      return { fraction: computeProgress(state), detail: rate === null ? '' : formatRate(rate) }
    },
  })
}

/** Stores a scan as the newest one, and drops the oldest idle scans beyond `runsMax`. */
function storeScan(key: string, next: ScanRun): void {
  useScanRuns.setState(({ runs }) => {
    const others = [...runs].filter(([otherKey]) => otherKey !== key)
    const idle = others.filter(([, other]) => other.state.phase.kind !== 'running')
    const surplusCount = Math.max(0, others.length + 1 - runsMax)
    const droppedKeys = new Set(idle.slice(0, surplusCount).map(([otherKey]) => otherKey))
    return { runs: new Map([...others.filter(([otherKey]) => !droppedKeys.has(otherKey)), [key, next]]) }
  })
}
