// Timing and statistics for all benchmarks.
import { setTimeout as wait } from 'node:timers/promises'

const waitTimeoutMs = 120_000

export const median = values => values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)]

/** The median of each figure over several rounds. */
export const findMedians = rounds =>
  Object.fromEntries(Object.keys(rounds[0]).map(label => [label, median(rounds.map(round => round[label]))]))

export async function timeMs(work) {
  const startMs = performance.now()
  await work()
  return performance.now() - startMs
}

/** Returns the results of `count` calls, of which `concurrency` run at a time. */
export async function repeat(count, work, concurrency = 1) {
  const results = []
  let next = 0
  const runLane = async () => {
    while (next < count) {
      const index = next++
      results[index] = await work(index)
    }
  }
  await Promise.all(Array.from({ length: concurrency }, runLane))
  return results
}

/** Calls of `work` per second, while each lane repeats it independently. */
export async function measureRate(durationMs, lanes, work) {
  let count = 0
  const endMs = performance.now() + durationMs
  const runLane = async lane => {
    for (; performance.now() < endMs; count++) await work(lane)
  }
  const elapsedMs = await timeMs(() => Promise.all(lanes.map(runLane)))
  return (count * 1000) / elapsedMs
}

export async function waitUntil(what, isTrue, intervalMs = 2) {
  const deadlineMs = performance.now() + waitTimeoutMs
  while (!(await isTrue())) {
    if (performance.now() > deadlineMs) throw new Error(`Timed out waiting until ${what}`)
    await wait(intervalMs)
  }
}

export async function measureCpuPercent(cluster, durationMs) {
  const before = cluster.cpuSeconds()
  await wait(durationMs)
  return ((cluster.cpuSeconds() - before) * 100_000) / durationMs
}

/** V8 returns memory during the first idle minute, with several full garbage collections. */
export async function measureIdle(run, cluster, settleMs = 65_000) {
  await wait(run.scale(settleMs))
  return { cpuPercent: await measureCpuPercent(cluster, run.scale(20_000)), residentMb: cluster.residentMb() }
}

/**
 * Returns rows with the median of each column. The columns take turns, so that a change in the machine's speed affects them alike.
 * `measure` returns the figures of one column in one round.
 */
export async function measureColumns(columns, measure, roundCount = 1) {
  const rounds = await repeat(roundCount, round => repeat(columns.length, index => measure(columns[index], round)))
  const rows = {}
  for (const [index, column] of columns.entries())
    for (const [label, value] of Object.entries(findMedians(rounds.map(round => round[index]))))
      rows[label] = { ...rows[label], [column]: value }
  return rows
}
