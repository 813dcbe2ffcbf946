import type { ToWorker } from '../../../src-main/api/workers/messages.ts'
import { serveWorker } from '../../../src-main/api/workers/serve-worker.ts'
import type { StartWorker } from '../../../src-main/api/workers/worker-process.ts'

/**
 * A worker in this thread, so that a test needs no build. Messages are copied, as between processes. It cannot be stopped in the
 * middle of a step.
 */
export const startInThreadWorker: StartWorker = () => {
  const toWorker = new Set<(message: unknown) => void>()
  const fromWorker = new Set<(message: unknown) => void>()
  const ports = new Set<string>()
  const connections = new Set<string>()
  let isEnded = false
  const deliver = (to: ReadonlySet<(message: unknown) => void>, message: unknown) => {
    const copy = structuredClone(message)
    setImmediate(() => {
      if (!isEnded) for (const listener of to) listener(copy)
    })
  }
  const deliverAtOnce = (message: ToWorker) => {
    for (const listener of toWorker) listener(message)
  }
  serveWorker({ post: message => deliver(fromWorker, message), onMessage: listener => toWorker.add(listener) })
  return {
    post(raw) {
      const message = raw as ToWorker
      if (message.kind === 'port') ports.add(message.port)
      if (message.kind === 'source') connections.add(message.connection)
      deliver(toWorker, message)
    },
    onMessage(listener) {
      fromWorker.add(listener)
      return () => fromWorker.delete(listener)
    },
    onGone: () => () => undefined,
    end() {
      for (const port of ports) deliverAtOnce({ kind: 'closed', port })
      // A killed process writes nothing more, but a cancelled producer retries its last batches. Without a connection, it is read-only.
      for (const connection of connections) deliverAtOnce({ kind: 'source', connection, source: null })
      isEnded = true
      return Promise.resolve()
    },
    hold: () => undefined,
  }
}
