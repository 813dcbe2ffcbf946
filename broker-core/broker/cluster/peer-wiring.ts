// Creates the functions with which a node connects to the other nodes of its cluster, its peers. Failed attempts are tracked by
// `connectFailures`, which logs them. `shouldBeReachable` tells it whether a failure is unexpected, or the peer may simply be stopped.
import type { Env } from '../../kafka/env/env.ts'
import type { BrokerConfig } from '../config/broker-config.ts'
import type { MetadataView } from '../controller/image.ts'
import { connectFailures } from '../peers/connect-failures.ts'
import { type ConnectToPeer, peerConnector } from '../peers/peer-connector.ts'
import { type BrokerSecurity, controllerListenerName } from '../security/broker-security.ts'

interface PeerParts {
  readonly config: BrokerConfig
  readonly security: BrokerSecurity
  readonly env: Env
}

/** Connects to other brokers: for replication, for the coordinators' requests, and to write dead-letter records. */
export function brokerConnector({ config, env, security }: PeerParts, metadata: MetadataView): ConnectToPeer {
  const shouldBeReachable = (nodeId: number | undefined): boolean => {
    const broker = metadata.image().brokers.get(nodeId ?? -1)
    return broker !== undefined && !broker.fenced && !broker.inControlledShutdown
  }
  const failures = connectFailures({ env, role: 'broker', listener: config.listener.name, shouldBeReachable })
  return peerConnector({ env, failures, security: () => security.toBrokers() })
}

/** Connects to the controllers: for the Raft protocol, and for requests to the active controller. */
export function controllerConnector({ config, env, security }: PeerParts, leaderId: () => number | undefined): ConnectToPeer {
  // While the quorum has a leader, only the leader has to be reachable. Without one, every voter is needed for the election.
  const shouldBeReachable = (nodeId: number | undefined): boolean => leaderId() === undefined || leaderId() === nodeId
  const failures = connectFailures({ env, role: 'controller', listener: controllerListenerName(config), shouldBeReachable })
  return peerConnector({
    env,
    failures,
    security: () => security.toControllers(),
    // These settings are tried if a controller rejects the TLS handshake or the authentication.
    fallback: () => security.toControllersFallback(),
  })
}
