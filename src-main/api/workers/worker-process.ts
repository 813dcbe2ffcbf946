import { spawn } from 'node:child_process'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { inBackground } from '../../base/scheduling/time.ts'

/**
 * A worker in its own process. It is not a thread, because when a thread exceeds its memory limit, V8 usually ends the whole
 * process, which also runs the brokers.
 */
export interface WorkerProcess {
  post(message: unknown): void
  /** Returns a function that removes the listener. */
  onMessage(listener: (message: unknown) => void): () => void
  /** Calls the listener once when the process has exited or could not be started. Returns a function that removes the listener. */
  onGone(listener: (why: string) => void): () => void
  /** Kills the process immediately. */
  end(): Promise<void>
  /** Sets whether the worker keeps the app from exiting. */
  hold(isHolding: boolean): void
}

/** Starts a worker process with the built file `entryPath`. The desktop app uses Electron's utility processes. */
export type StartWorker = (entryPath: string) => WorkerProcess

const heapMegabytesMax = 1_024
/**
 * The initial size of the heap. V8 also counts data from sockets, and with a smaller heap would run a full collection after every 10 MB.
 */
const heapFloorMegabytes = 64

/** Starts worker processes with the same Node executable as the app. */
export const startNodeWorker: StartWorker = entryPath => {
  const heapFlags = [`--max-old-space-size=${heapMegabytesMax}`, `--initial-old-space-size=${heapFloorMegabytes}`]
  // `fork` throws in the installed app, whose Electron cannot run as Node. Electron in a checkout can, so `spawn` is used.
  const child = spawn(process.execPath, [...heapFlags, entryPath], {
    serialization: 'advanced',
    env: { ...process.env, ELECTRON_RUN_AS_NODE: '1' },
    // V8 prints long reports when memory runs out. They are hidden, because the UI shows the error next to the value.
    stdio: ['ignore', 'ignore', 'ignore', 'ipc'],
  })
  const exitReason = new Promise<string>(resolve => {
    child.once('exit', (code, signal) => resolve(`its process ended unexpectedly (${signal ?? `exit status ${code}`})`))
    // An error without a process id means that the process could not be started. Failing to send a message is an error, too, but
    // then `exit` follows.
    child.on('error', error => {
      if (child.pid === undefined) resolve(error.message)
    })
  })
  return {
    post(message) {
      if (child.connected) child.send(message as object)
    },
    onMessage(listener) {
      child.on('message', listener)
      return () => child.off('message', listener)
    },
    onGone: listener => whenGone(exitReason, listener),
    async end() {
      child.kill('SIGKILL')
      await exitReason
    },
    hold(isHolding) {
      const method = isHolding ? 'ref' : 'unref'
      child[method]()
      child.channel?.[method]()
    },
  }
}

/** Calls the listener with the result of the promise, unless it has been removed. */
export function whenGone(exitReason: Promise<string>, listener: (why: string) => void): () => void {
  let isListening = true
  void exitReason.then(why => {
    if (isListening) listener(why)
  })
  return () => {
    isListening = false
  }
}

/** An idle worker needs about 30 MB, and a new one is ready within half a second. */
export const workerIdleMs = 60_000

export interface WorkerStore {
  /** For everything that times these workers. */
  readonly timers: Timers
  /** Returns the prepared worker, or a new one. */
  take(): WorkerProcess
  /** Takes back a worker that has finished. It is kept for the next job, or killed if another one is already waiting. */
  giveBack(worker: WorkerProcess): void
  /** Starts a worker before it is needed, because loading its code takes longer than a short scan. */
  prepare(): void
  close(): void
}

/** Keeps one worker ready for a minute after its last use. An idle worker does not keep the app from exiting. */
export function workerStore(entryPath: string, start: StartWorker, timers: Timers): WorkerStore {
  let spareWorker: { readonly worker: WorkerProcess; readonly forget: () => void } | undefined
  let isClosed = false
  const takeSpareWorker = () => {
    const spare = spareWorker
    spareWorker = undefined
    spare?.forget()
    return spare?.worker
  }
  const keepAsSpare = (worker: WorkerProcess) => {
    const cancelTimer = timers.after(workerIdleMs, () => void takeSpareWorker()?.end(), inBackground)
    // If the spare worker exits, it is dropped silently. The next job starts its own worker and reports the same problem.
    const stopWatchingExit = worker.onGone(() => void takeSpareWorker())
    const forget = () => {
      cancelTimer()
      stopWatchingExit()
    }
    spareWorker = { worker, forget }
    worker.hold(false)
  }
  return {
    timers,
    take() {
      const worker = takeSpareWorker() ?? start(entryPath)
      worker.hold(true)
      return worker
    },
    giveBack(worker) {
      if (isClosed || spareWorker !== undefined) void worker.end()
      else keepAsSpare(worker)
    },
    prepare() {
      if (!isClosed) keepAsSpare(takeSpareWorker() ?? start(entryPath))
    },
    close() {
      isClosed = true
      void takeSpareWorker()?.end()
    },
  }
}
