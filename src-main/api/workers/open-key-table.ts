// A key table lists the keys of a topic, and lives in a worker process. If that worker crashes, a new one builds the table again.
// This file forwards requests for pages of the table to the current worker, and makes them wait while there is none.
import { cancelled } from '../../base/failures.ts'
import { deferred } from '../../base/scheduling/async.ts'
import type { OutputOf, ParsedOf } from '../../contract/contract.ts'
import { decodeIfEncoded } from '../../contract/encoded-json.ts'
import type { WorkerPort } from './worker-link.ts'
import { WorkerLost } from './worker-watch.ts'

export interface OpenKeyTable {
  /** Aborts when the table is closed. */
  readonly signal: AbortSignal
  /** Called with the first worker, and with each replacement. */
  readonly setWorker: (worker: WorkerPort) => void
  /** Called when the worker can serve pages, with its own id for the table. */
  markReady(idInWorker: string): void
  /** If the worker crashes, its replacement serves the page. */
  page(request: ParsedOf<'keys.page'>, signal: AbortSignal): Promise<OutputOf<'keys.page'>>
  close(reason: Error): void
}

export function openKeyTable(): OpenKeyTable {
  const closeController = new AbortController()
  const whenClosed = new Promise<never>((_resolve, reject) =>
    closeController.signal.addEventListener('abort', () => reject(cancelled(closeController.signal)), { once: true }),
  )
  // Prevents an unhandled rejection if the table is closed while no page is waiting.
  whenClosed.catch(() => undefined)

  let worker: WorkerPort | undefined
  let isReady = false
  let whenReady = deferred<{ readonly port: WorkerPort; readonly idInWorker: string }>()
  const markNotReady = (): void => {
    // A pending promise is kept, because requests may be waiting for it.
    if (isReady) whenReady = deferred()
    isReady = false
  }
  return {
    signal: closeController.signal,
    setWorker(newWorker) {
      worker = newWorker
      markNotReady()
    },
    markReady(idInWorker) {
      if (worker === undefined) return
      isReady = true
      whenReady.resolve({ port: worker, idInWorker })
    },
    async page(request, signal) {
      for (;;) {
        const { port, idInWorker } = await Promise.race([whenReady.promise, whenClosed])
        try {
          return decodeIfEncoded(await port.call('keys.page', { ...request, table: idInWorker }, signal))
        } catch (error) {
          if (!(error instanceof WorkerLost)) throw error
          // The next attempt must not call the crashed worker again.
          const isAlreadyReplaced = worker !== port
          if (!isAlreadyReplaced) markNotReady()
        }
      }
    },
    close: reason => closeController.abort(reason),
  }
}
