import { type ConnectToPeer, peerConnector } from '../../../broker-core/broker/peers/peer-connector.ts'
import { openListener, type OpenListener } from '../../../broker-core/broker/cluster/listeners/listeners.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import { createDispatch, type Dispatch } from '../../../broker-core/broker/server/dispatch.ts'
import type { Handler } from '../../../broker-core/broker/server/handler.ts'
import { apiVersionsHandler } from '../../../broker-core/broker/server/handlers/18-api-versions.ts'
import { imageOf } from '../data/metadata-images.ts'

/** A loopback listener that serves these handlers and ApiVersions, and nothing else of a node. */
export async function openNode(
  handlers: readonly Handler[],
  env: Env,
  listenerKind: 'controller' | 'broker' = 'controller',
): Promise<OpenListener> {
  const endpoint = { host: '127.0.0.1', port: 0 }
  const listener = await openListener({ name: 'CONTROLLER', endpoint, frameBytesMax: 1e6, idleMs: 60_000 }, env)
  const versions = { served: () => dispatch.served, image: () => imageOf([]), nodeId: 1, supportedFeatures: [] }
  const dispatch: Dispatch = createDispatch({
    handlers: [apiVersionsHandler(versions), ...handlers],
    listenerKind: listenerKind,
    logger: env.logger,
    bug: () => {},
  })
  listener.serve(dispatch)
  return listener
}

/** Connects without TLS or SASL, and logs nothing. */
export const plainConnector = (env: Env): ConnectToPeer =>
  peerConnector({ env, security: () => ({}), failures: { connected() {}, failed() {} } })
