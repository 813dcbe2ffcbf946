// Tracks the log recovery of a broker that starts after an unclean shutdown, for a progress display and for the log.
import type { RecoveryProgress } from '../../../broker-core/broker/cluster/broker.ts'
import { bytesText } from '../../shared/text/amounts.ts'
import type { RecoveryView } from '../../contract/views/local-cluster.ts'

/** Log directories are recovered one after the other. This adds up the progress of those seen so far. */
function sumProgress(directories: ReadonlyMap<string, RecoveryProgress>): RecoveryView | null {
  const progresses = [...directories.values()]
  const lastUpdated = progresses[progresses.length - 1]
  if (lastUpdated === undefined) return null
  const sum = (getBytes: (progress: RecoveryProgress) => number) =>
    progresses.reduce((total, progress) => total + getBytes(progress), 0)
  return {
    doneBytes: sum(progress => progress.doneBytes),
    totalBytes: sum(progress => progress.totalBytes),
    partition: lastUpdated.partition,
  }
}

/** A recovery shorter than this is not logged. */
const logAfterMs = 1_000

export interface RecoveryTracker {
  /** The total progress. Null before the first update. */
  readonly view: RecoveryView | null
  update(progress: RecoveryProgress): void
}

/** Tracks the recovery during one start of a broker. If it takes long, `log` is called once. */
export function trackRecovery(nowMs: () => number, log: (line: string) => void): RecoveryTracker {
  const directories = new Map<string, RecoveryProgress>()
  let startMs: number | undefined
  let isLogged = false
  return {
    get view() {
      return sumProgress(directories)
    },
    update(progress) {
      // Deleting first moves the directory to the end of the map, which marks it as the last updated.
      directories.delete(progress.directory)
      directories.set(progress.directory, progress)
      startMs ??= nowMs()
      if (isLogged || nowMs() - startMs < logAfterMs) return
      isLogged = true
      const view = sumProgress(directories)
      if (view !== null) log(formatRecoveryLine(view))
    },
  }
}

function formatRecoveryLine({ doneBytes, totalBytes }: RecoveryView): string {
  const percent = Math.floor((doneBytes / Math.max(1, totalBytes)) * 100)
  return `checking ${bytesText(totalBytes)} of log files after an unclean shutdown (${percent}% done)`
}
