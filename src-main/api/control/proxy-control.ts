import { EventEmitter, on } from 'node:events'
import { lockTemporaryData, removeOrphanedData, temporaryData } from '../../local-cluster/data/temporary-data.ts'
import { type RunningProxy, startProxy } from '../../chaos/proxy/start-proxy.ts'
import type { Transport } from '../../contract/calls/common.ts'
import { type Handlers, lazyDispatcher } from '../../base/calls/handlers.ts'
import { refused } from '../../base/failures.ts'
import { faultHandlers } from '../handlers/fault-handlers.ts'
import { startControlServer } from './control-socket.ts'

/** Starts a proxy with a control socket. The CLI finds it like a test cluster: through a temporary directory that lists its ports. */
export const startControlledProxy: typeof startProxy = async (target, host) => {
  const opened = new EventEmitter()
  const proxy = await startProxy(target, { ...host, listening: () => opened.emit('ports') })
  try {
    await serveUntilProxyEnds(proxy, opened)
    return proxy
  } catch (error) {
    await proxy.close()
    throw error
  }
}

async function serveUntilProxyEnds(proxy: RunningProxy, opened: EventEmitter): Promise<void> {
  const data = temporaryData()
  const lock = lockTemporaryData(data)
  const loadHandlers = (name: string) => createHandlers(proxy, name)
  const target = {
    folder: data.folder,
    dispatcher: (transport: Transport) => lazyDispatcher(transport, { loadHandlers }),
    brokerPorts: () => proxy.addresses().map(it => it.port),
    changes: () => on(opened, 'ports'),
  }
  try {
    const server = await startControlServer(target)
    void proxy.ended.then(() => server.close())
  } finally {
    void proxy.ended.then(() => {
      lock?.release()
      data.remove()
    })
  }
  void removeOrphanedData()
}

/** A proxy holds one cluster, so it ignores the `connection` of an input. */
function createHandlers(proxy: RunningProxy, name: string): Partial<Handlers> {
  if (name.startsWith('snapshots.')) throw refused('a proxy has no snapshots: only a local cluster has them')
  return {
    ...faultHandlers(async () => proxy.faults),
    'findings.all': () => proxy.findings('all'),
    'findings.recent': () => proxy.findings('recent'),
    'findings.coverage': () => proxy.coverage(),
    // The CLI then diagnoses the group from its offsets.
    'findings.group': async () => null,
  }
}
