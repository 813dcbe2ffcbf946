import { readFile } from 'node:fs/promises'
import type { ProcessMetric } from 'electron'

const cacheMs = 10_000

/**
 * Returns a function that reports the total memory of the app's processes, in bytes. It returns the last measurement, and starts a new
 * one in the background if that is too old. Until the first one is done, it reports only this process.
 */
export function usedMemory(processes: () => readonly ProcessMetric[], nowMs: () => number): () => number {
  let lastMeasuredBytes: number | undefined
  let measuredAtMs = Number.NEGATIVE_INFINITY
  return () => {
    if (Math.abs(nowMs() - measuredAtMs) >= cacheMs) {
      measuredAtMs = nowMs()
      void Promise.all(processes().map(measureKibibytes)).then(
        sizes => (lastMeasuredBytes = sizes.reduce((sum, kibibytes) => sum + kibibytes, 0) * 1_024),
      )
    }
    return lastMeasuredBytes ?? process.memoryUsage.rss()
  }
}

/**
 * Avoids counting shared pages once per process. Linux has the proportional set size (Pss), which divides them among the processes.
 * Windows has `privateBytes`, which leaves them out. macOS reports only the resident size.
 */
async function measureKibibytes({ pid, memory }: ProcessMetric): Promise<number> {
  const smaps = process.platform === 'linux' ? await readFile(`/proc/${pid}/smaps_rollup`, 'utf8').catch(() => '') : ''
  return Number(/^Pss:\s+(\d+)/m.exec(smaps)?.[1] ?? memory.privateBytes ?? memory.workingSetSize)
}
