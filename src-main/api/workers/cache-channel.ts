// Gives a worker process access to the scan cache, which keeps fetched records in the main process for the next scan of the same topic.
// The worker calls it by RPC. The RPC messages are wrapped as `{ kind: 'cache' }`, because they share the channel with all others.
import { rpcClient, serveRpc } from '../../base/process/thread-rpc.ts'
import type { CacheAccess } from '../../records/reading/cache/scan-cache.ts'
import type { RemoteCache } from '../../records/reading/cache/verified-logs.ts'
import type { FromWorker, ToWorker } from './messages.ts'
import type { ParentPort } from './parent-port.ts'
import type { WorkerProcess } from './worker-process.ts'

/** The main process's side. Returns a function that stops serving the worker. */
export function serveCache(worker: WorkerProcess, access: CacheAccess): () => void {
  const postMessage = (message: unknown) => worker.post({ kind: 'cache', message } satisfies ToWorker)
  // `serveRpc` would normally listen for requests through `on`. Here they must be unwrapped first, so they are passed to it below instead.
  const handleRequest = serveRpc({ postMessage, on: () => undefined }, access)
  return worker.onMessage(raw => {
    const message = raw as FromWorker
    if (message.kind === 'cache') handleRequest(message.message)
  })
}

/** The worker's side. */
export const connectCache = (parent: ParentPort): RemoteCache =>
  rpcClient<CacheAccess>({
    postMessage: message => parent.post({ kind: 'cache', message } satisfies FromWorker),
    on: (_event, listener) =>
      parent.onMessage(raw => {
        const message = raw as ToWorker
        if (message.kind === 'cache') listener(message.message)
      }),
  })
