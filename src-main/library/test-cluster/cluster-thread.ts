import { join } from 'node:path'
import { parentPort, workerData } from 'node:worker_threads'
import { serveRpc } from '../../base/thread-rpc.ts'
import { brokersInThreads, brokerThreadEntry } from '../../local-cluster/broker-thread.ts'
import { InternalConnections } from '../../local-cluster/security/internal-connections.ts'
import type { ClusterThread } from './connect-thread.ts'
import type { ClusterOptions } from './index.ts'

// The thread that runs the cluster of `startCluster`, so that the calling program keeps its event loop to itself.

const port = parentPort
if (port === null) throw new Error('this file runs as a worker thread of Brokerbench')

const options = workerData as ClusterOptions
const internal = new InternalConnections()
const threads = brokersInThreads(join(import.meta.dirname, brokerThreadEntry), internal)

async function start() {
  // The brokers load their code on other cores while this thread loads the rest.
  threads.prepare(options.brokers ?? 1)
  const { startLibraryCluster } = await import('./library-cluster.ts')
  return await startLibraryCluster(options, { mainFolder: import.meta.dirname, threads, internal })
}

const cluster = start()
// The error is reported through `ready`.
cluster.catch(() => threads.discard())

serveRpc<ClusterThread>(port, {
  async ready() {
    try {
      return (await cluster).addresses
    } catch (error) {
      setImmediate(() => port.close())
      throw error
    }
  },
  call: async (name, input) => await (await cluster).call(name, input),
  async stop() {
    // `process.exit` ends only this thread. Otherwise, requests to brokers that were down would keep it alive until they time out.
    await (await cluster).stop().finally(() => setImmediate(() => process.exit()))
  },
})
