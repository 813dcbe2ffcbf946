import type { RecoveryProgress } from '../../../broker-core/broker/cluster/broker.ts'
import { bytesText } from '../../shared/text/amounts.ts'
import type { RecoveryView } from '../../contract/views/local-cluster.ts'

/** Log directories are recovered one after the other. This adds up the progress of those seen so far. */
function recoveryOf(directories: ReadonlyMap<string, RecoveryProgress>): RecoveryView | null {
  const all = [...directories.values()]
  const newest = all[all.length - 1]
  if (newest === undefined) return null
  const sum = (of: (one: RecoveryProgress) => number) => all.reduce((total, one) => total + of(one), 0)
  return { doneBytes: sum(one => one.doneBytes), totalBytes: sum(one => one.totalBytes), partition: newest.partition }
}

/** A recovery shorter than this is not logged. */
const logAfterMs = 1_000

export interface RecoveryTracker {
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
      return recoveryOf(directories)
    },
    update(progress) {
      directories.delete(progress.directory)
      directories.set(progress.directory, progress)
      startMs ??= nowMs()
      if (isLogged || nowMs() - startMs < logAfterMs) return
      isLogged = true
      const view = recoveryOf(directories)
      if (view !== null) log(recoveryLine(view))
    },
  }
}

function recoveryLine({ doneBytes, totalBytes }: RecoveryView): string {
  const percent = Math.floor((doneBytes / Math.max(1, totalBytes)) * 100)
  return `checking ${bytesText(totalBytes)} of log files after an unclean shutdown (${percent}% done)`
}
