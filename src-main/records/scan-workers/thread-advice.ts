import type { ScanPace } from './scan-threads.ts'

/** `busyMs` is the total time in which the coordinator's event loop was not waiting, and `cpuMs` the CPU time of its process. */
export type ReadLoad = () => { readonly nowMs: number; readonly busyMs: number; readonly cpuMs: number }

/** A slow network delivers in bursts, so the load is measured over at least this long, or since the last thread was added. */
const loadWindowMs = 2_000
const busyShareMin = 0.7
/** The coordinator searches only while every thread has a full queue. If it is busy with other work, another thread would be idle. */
const searchShareMin = 0.3
/** Until V8 has compiled the decoders, a worker runs at a fraction of its later pace. So each addition waits for this much searching. */
const warmUpMs = 2_000
/** A thread spends up to a second on compiling the decoders again, so it pays only if this much work remains for it. */
const workPerThreadMs = 4_000
/** Reading the load is a system call, and a scan of small batches has thousands of steps per second. */
const searchPerSampleMs = 20

type Sample = ReturnType<ReadLoad> & Pick<ScanPace, 'offsetsDone' | 'searchMs'>

/** Keeps a sample that is between one and two windows old. */
class SlidingWindow {
  start: Sample
  #nextStart: Sample

  constructor(start: Sample) {
    this.start = start
    this.#nextStart = start
  }

  advance(now: Sample): void {
    if (now.nowMs - this.#nextStart.nowMs < loadWindowMs) return
    this.start = this.#nextStart
    this.#nextStart = now
  }
}

/**
 * Decides when another thread pays: if searching is the bottleneck, and enough work remains. Work never counts as more than its CPU time,
 * because a loaded machine stretches the elapsed time of even the smallest scan.
 */
export function createThreadAdvice(readLoad: ReadLoad): (pace: ScanPace) => number {
  let lastAddition: Sample = { ...readLoad(), offsetsDone: 0, searchMs: 0 }
  let load = new SlidingWindow(lastAddition)
  let nextSampleAtMs = searchPerSampleMs
  return ({ threadCount, offsetsDone, offsetsLeft, searchMs }) => {
    if (searchMs < nextSampleAtMs) return threadCount
    nextSampleAtMs = searchMs + searchPerSampleMs
    const now = { ...readLoad(), offsetsDone, searchMs }
    load.advance(now)
    if (Math.min(searchMs - lastAddition.searchMs, now.cpuMs - lastAddition.cpuMs) < warmUpMs) return threadCount
    const elapsedMs = now.nowMs - load.start.nowMs
    const isBusy = now.busyMs - load.start.busyMs >= elapsedMs * busyShareMin
    const isSearching = searchMs - load.start.searchMs >= elapsedMs * searchShareMin
    if (!isBusy || !isSearching) return threadCount
    const workMs = Math.min(elapsedMs * (threadCount + 1), now.cpuMs - load.start.cpuMs)
    const remainingWorkMs = (offsetsLeft * workMs) / Math.max(1, offsetsDone - load.start.offsetsDone)
    // Threads are added in stages, because the download may become the bottleneck.
    const wanted = Math.min(Math.floor(remainingWorkMs / workPerThreadMs), threadCount * 2 + 2)
    if (wanted <= threadCount) return threadCount
    lastAddition = now
    load = new SlidingWindow(now)
    return wanted
  }
}
