import type { HandlersOf } from '../../base/calls/handlers.ts'
import { refused } from '../../base/failures.ts'
import {
  checkConnector,
  controlConnector,
  readOffsets,
  sendChange,
  taskRestart,
} from '../../connections/kafka-connect/change-connectors.ts'
import { connectAddress, connectClient, orConnectFailure } from '../../connections/kafka-connect/connect-client.ts'
import { listPlugins } from '../../connections/kafka-connect/plugins.ts'
import { connectorDetail, listConnectors } from '../../connections/kafka-connect/read-connectors.ts'
import { cachedRegistries } from '../../connections/registry/cached-registries.ts'
import type { Workbench } from '../workbench.ts'
import { oncePer } from '../../base/once.ts'

/** Returns the workbench's cache of Kafka Connect REST clients, one per connection. It is the same kind of cache as for registries. */
const getClients = oncePer(({ connections, tunnels, writeGuards }: Workbench) =>
  cachedRegistries(id => {
    const { connect, security } = connections.get(id)
    const address = connectAddress(connect ?? null, security, connections.secrets(id), tunnels.of(id))
    return address && { ...address, writeGuard: writeGuards.get(id) }
  }, connectClient),
)

/** Returns an empty list if the connection has no Kafka Connect cluster. */
export async function fetchConnectors(workbench: Workbench, connection: string, signal: AbortSignal) {
  const found = getClients(workbench).find(connection)
  return found === null ? [] : (await listConnectors(found.client, signal)).connectors
}

export function requireConnectClient(workbench: Workbench, connection: string) {
  const found = getClients(workbench).find(connection)
  if (found !== null) return found.client
  throw refused('this connection has no Kafka Connect cluster', 'Enter its address in the connection settings.')
}

export function connectHandlers(workbench: Workbench): HandlersOf<'connect'> {
  const clients = getClients(workbench)
  const requireClient = (connection: string) => requireConnectClient(workbench, connection)
  return {
    async 'connect.list'({ connection }, { signal }) {
      const found = clients.find(connection)
      if (found === null) return null
      return { url: found.url, ...(await orConnectFailure('list the connectors', () => listConnectors(found.client, signal))) }
    },
    'connect.plugins': ({ connection }, { signal }) =>
      orConnectFailure('list the plugins', () => listPlugins(requireClient(connection), signal)),
    'connect.connector': ({ connection, connector }, { signal }) =>
      orConnectFailure(`read ${connector}`, () => connectorDetail(requireClient(connection), connector, signal)),
    'connect.validate': async (request, { signal }) => await checkConnector(requireClient(request.connection), request, signal),
    // In an error message, the action `restart-failed` is just called "restart".
    'connect.control': (request, { signal }) =>
      orConnectFailure(`${request.action.replace('-failed', '')} ${request.connector}`, () =>
        controlConnector(requireClient(request.connection), request, signal),
      ),
    'connect.restartTask': ({ connection, connector, task }, { signal }) =>
      orConnectFailure(`restart task ${task}`, () => sendChange(requireClient(connection), taskRestart(connector, task), signal)),
    'connect.offsets': ({ connection, connector }, { signal }) =>
      orConnectFailure(`read the offsets of ${connector}`, () => readOffsets(requireClient(connection), connector, signal)),
  }
}
