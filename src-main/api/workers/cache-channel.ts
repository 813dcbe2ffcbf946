import { rpcClient, serveRpc } from '../../base/process/thread-rpc.ts'
import type { CacheAccess } from '../../records/reading/scan-cache.ts'
import type { RemoteCache } from '../../records/reading/verified-logs.ts'
import type { FromWorker, ToWorker } from './messages.ts'
import type { ParentPort } from './parent-port.ts'
import type { WorkerProcess } from './worker-process.ts'

/** Lets a worker use a cache in the main process. Returns a function that ends this. */
export function serveCache(worker: WorkerProcess, access: CacheAccess): () => void {
  const postMessage = (message: unknown) => worker.post({ kind: 'cache', message } satisfies ToWorker)
  const handle = serveRpc({ postMessage, on: () => undefined }, access)
  return worker.onMessage(raw => {
    const message = raw as FromWorker
    if (message.kind === 'cache') handle(message.message)
  })
}

/** The worker's side of `serveCache`. */
export const connectCache = (parent: ParentPort): RemoteCache =>
  rpcClient<CacheAccess>({
    postMessage: message => parent.post({ kind: 'cache', message } satisfies FromWorker),
    on: (_event, listener) =>
      parent.onMessage(raw => {
        const message = raw as ToWorker
        if (message.kind === 'cache') listener(message.message)
      }),
  })
