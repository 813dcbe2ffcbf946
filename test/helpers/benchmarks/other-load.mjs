// Measures the CPU time of other programs while a benchmark is running. In a container, it sees only the container's processes.
import { readdirSync } from 'node:fs'
import { readProc } from './cluster.mjs'

/** @typedef {{ parentId: number, name: string, ticks: number, childTicks: number, isMarked: boolean }} ProcessSample */

/** In percent of one core, averaged over `windowSeconds`. An idle desktop stays below this. */
export const idleLimitPercent = 25
const windowSeconds = 5
const kernelThreadFlag = 0x20_00_00
/** Kafka's JVMs outlive the script that starts them, so they are recognized by this variable, which they inherit. */
const marker = `BROKERBENCH_BENCHMARK=${process.pid}`

/** `stop` returns the load of the busiest few seconds, and the program that caused most of it. */
export function watchOtherLoad() {
  process.env.BROKERBENCH_BENCHMARK = String(process.pid)
  let previous = sampleProcesses(new Map())
  const intervals = []
  const sample = () => {
    const current = sampleProcesses(previous)
    intervals.push(countOtherTicks(previous, current, process.pid))
    previous = current
  }
  const timer = setInterval(sample, 1_000).unref()
  return {
    stop() {
      clearInterval(timer)
      sample()
      return findPeak(intervals)
    },
  }
}

/** Leaves out the kernel's threads, which mostly write the benchmark's own files. */
function sampleProcesses(previous) {
  const samples = new Map()
  for (const id of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    const [, name, rest] = /\((.*)\) (.*)/s.exec(readProc(id, 'stat')) ?? []
    const fields = rest?.split(' ').map(Number)
    if (fields === undefined || fields[6] & kernelThreadFlag) continue
    const isMarked = previous.get(id)?.isMarked || hasMarker(id)
    samples.set(id, { parentId: fields[1], name, ticks: fields[11] + fields[12], childTicks: fields[13] + fields[14], isMarked })
  }
  return samples
}

function hasMarker(processId) {
  try {
    return readProc(processId, 'environ').split('\0').includes(marker)
  } catch (error) {
    if (error.code === 'EACCES' || error.code === 'EPERM') return false
    throw error
  }
}

/**
 * Returns the name and the CPU ticks between two samples of each process that is not part of the benchmark.
 * @param {ReadonlyMap<number, ProcessSample>} before
 * @param {ReadonlyMap<number, ProcessSample>} after
 * @param {number} ownId
 * @returns {[string, number][]}
 */
export function countOtherTicks(before, after, ownId) {
  const listAncestry = id => (after.has(id) ? [id, ...listAncestry(after.get(id).parentId)] : [])
  const isOurs = id => listAncestry(id).some(ancestor => ancestor === ownId || after.get(ancestor).isMarked)
  const ancestors = listAncestry(ownId)
  // The time of exited children reveals short-lived programs. But one of our ancestors also adopts Kafka's JVMs.
  const countTicks = (id, { ticks = 0, childTicks = 0 } = {}) => ticks + (ancestors.includes(id) ? 0 : childTicks)
  // An exited child adds all its time to its parent's, including what earlier samples have counted.
  const countExitedTicks = id =>
    [...before]
      .filter(([childId, child]) => child.parentId === id && !after.has(childId))
      .reduce((sum, [childId, child]) => sum + child.ticks + child.childTicks + countExitedTicks(childId), 0)
  const countNewTicks = (id, sample) =>
    countTicks(id, sample) - countTicks(id, before.get(id)) - (ancestors.includes(id) ? 0 : countExitedTicks(id))
  return [...after].filter(([id]) => !isOurs(id)).map(([id, sample]) => [sample.name, Math.max(0, countNewTicks(id, sample))])
}

/**
 * A tick is a hundredth of a second, so ticks per second are percent of a core.
 * @param {readonly [string, number][][]} intervals One for each second.
 */
export function findPeak(intervals) {
  const windows = intervals.map((_, start) => {
    const entries = intervals.slice(start, start + windowSeconds).flat()
    const percent = entries.reduce((sum, [, ticks]) => sum + ticks, 0) / windowSeconds
    return { percent, program: entries.toSorted((a, b) => b[1] - a[1])[0]?.[0] }
  })
  return windows.reduce((peak, window) => (window.percent > peak.percent ? window : peak))
}
