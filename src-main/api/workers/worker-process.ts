// Starts and kills the worker processes that decode records, and keeps one spare worker ready so that the next job starts at once.
import { spawn } from 'node:child_process'
import type { Timers } from '../../../broker-core/kafka/env/clock.ts'
import { getShellVariables } from '../../base/process/user-environment.ts'
import { inBackground } from '../../base/scheduling/time.ts'
import type { ToWorker } from './messages.ts'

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
/** V8 counts data from sockets towards the heap. With a smaller initial heap, it would run a full collection after every 10 MB received. */
const initialHeapMegabytes = 64

/** Starts worker processes with the same Node executable as the app. */
export const startNodeWorker: StartWorker = entryPath => {
  const heapFlags = [`--max-old-space-size=${heapMegabytesMax}`, `--initial-old-space-size=${initialHeapMegabytes}`]
  // Not `fork`, which throws in an Electron that is not allowed to run as Node, as in the installed app.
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
      for (const handle of [child, child.channel])
        if (isHolding) handle?.ref()
        else handle?.unref()
    },
  }
}

/** Implements `WorkerProcess.onGone`: calls the listener with the exit reason, unless the returned function was called first. */
export function whenGone(exitReason: Promise<string>, listener: (why: string) => void): () => void {
  let isListening = true
  void exitReason.then(why => {
    if (isListening) listener(why)
  })
  return () => {
    isListening = false
  }
}

/** A worker runs token commands too. It starts without waiting for the login shell, and never reads that itself. */
function sendShellVariables(worker: WorkerProcess): void {
  const pending = getShellVariables()
  if (pending === undefined) return
  worker.post({ kind: 'shell-variables', variables: null } satisfies ToWorker)
  void pending.then(variables => worker.post({ kind: 'shell-variables', variables } satisfies ToWorker))
}

/** An idle worker needs about 30 MB, and a new one is ready within half a second. */
export const workerIdleMs = 60_000

export interface WorkerStore {
  /** The timers for the idle timeout and the pings of these workers. */
  readonly timers: Timers
  /** Returns the spare worker, or a new one. */
  take(): WorkerProcess
  /** Takes back a worker that has finished. It is kept for the next job, or killed if another one is already waiting. */
  giveBack(worker: WorkerProcess): void
  /** Starts a worker before it is needed, because loading its code takes longer than a short scan. */
  prepare(): void
  close(): void
}

/** Keeps one worker ready for a minute after its last use. An idle worker does not keep the app from exiting. */
export function createWorkerStore(entryPath: string, start: StartWorker, timers: Timers): WorkerStore {
  let spareWorker: { readonly worker: WorkerProcess; readonly stopWatching: () => void } | undefined
  let isClosed = false
  const startWorker = () => {
    const worker = start(entryPath)
    sendShellVariables(worker)
    return worker
  }
  const takeSpareWorker = () => {
    const spare = spareWorker
    spareWorker = undefined
    spare?.stopWatching()
    return spare?.worker
  }
  const keepAsSpare = (worker: WorkerProcess) => {
    const cancelTimer = timers.after(workerIdleMs, () => void takeSpareWorker()?.end(), inBackground)
    // If the spare worker exits, it is dropped silently. The next job starts its own worker and reports the same problem.
    const stopWatchingExit = worker.onGone(() => void takeSpareWorker())
    const stopWatching = () => {
      cancelTimer()
      stopWatchingExit()
    }
    spareWorker = { worker, stopWatching }
    worker.hold(false)
  }
  return {
    timers,
    take() {
      const worker = takeSpareWorker() ?? startWorker()
      worker.hold(true)
      return worker
    },
    giveBack(worker) {
      if (isClosed || spareWorker !== undefined) void worker.end()
      else keepAsSpare(worker)
    },
    prepare() {
      // Taking an existing spare worker and keeping it again restarts its idle timeout.
      if (!isClosed) keepAsSpare(takeSpareWorker() ?? startWorker())
    },
    close() {
      isClosed = true
      void takeSpareWorker()?.end()
    },
  }
}
