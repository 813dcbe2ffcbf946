// A connection's proxy is a local port that forwards to its cluster, so that faults can be injected into an application's requests.
// A connection is *pinned* to the id of its cluster. `followPin` tells a running proxy that the pin has changed, or has found another id.
import { parseBootstrap } from '../../../broker-core/client/client-options.ts'
import { ConnectionProxies } from '../../chaos/proxy/connection-proxies.ts'
import type { Workbench } from '../workbench.ts'
import type { HandlersOf } from '../../base/calls/handlers.ts'
import { oncePer } from '../../base/once.ts'
import { startControlledProxy } from '../control/proxy-control.ts'

/** Returns the proxies of all connections, which are created once per workbench. */
export const getProxies = oncePer((workbench: Workbench) => {
  const { connections, clusters, tunnels, pins, securityOf, reportProblem } = workbench
  const warn = (id: string, sentence: string) =>
    workbench.notices.add('warning', `Proxy of ${connections.list.value.find(it => it.id === id)?.name ?? id}`, sentence)
  const proxies = new ConnectionProxies({
    connections,
    dataDirectory: workbench.dataDirectory,
    reportProblem,
    failed: (id, reason) => warn(id, `The proxy has failed: ${reason}`),
    async start(id, port) {
      const { bootstrap, readOnly: isReadOnly } = connections.get(id)
      const target = { bootstrap: parseBootstrap(bootstrap.join(',')), security: securityOf(id), route: tunnels.of(id) }
      const host = { mainFolder: workbench.mainFolder, pin: pins.of(id), notice: (sentence: string) => warn(id, sentence) }
      return await startControlledProxy({ ...target, isReadOnly, port }, host)
    },
  })
  // A proxy uses the connection's settings, so it stops when the connection is edited or removed. It survives a replaced cluster.
  clusters.onClosed((id, replaced) => void (replaced === undefined ? proxies.stop(id) : proxies.followPin(id)))
  pins.onMismatch(id => void proxies.followPin(id))
  workbench.onClose(() => proxies.close())
  return proxies
})

export function proxyHandlers(workbench: Workbench): HandlersOf<'proxy'> {
  const proxies = getProxies(workbench)
  return {
    'proxy.start': ({ connection }) => proxies.start(connection),
    'proxy.stop': ({ connection }) => proxies.stop(connection).then(() => null),
    'proxy.watch': (_input, { signal }) => proxies.views.read(signal),
  }
}
