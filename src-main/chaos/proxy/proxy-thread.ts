import { parentPort } from 'node:worker_threads'
import { endpointText, reachableEndpoint } from '../../../broker-core/kafka/env/address-mapping.ts'
import { NetworkError } from '../../../broker-core/kafka/env/network.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import {
  ClusterReplacedError,
  createMismatches,
  type Mismatch,
  type PinSnapshot,
  remotePin,
} from '../../../broker-core/kafka/wire/cluster-pin.ts'
import { OwnAddress } from '../../../broker-core/traffic/proxy/own-ports.ts'
import { KafkaProxy } from '../../../broker-core/traffic/proxy/proxy.ts'
import { runTrafficQuery } from '../../../broker-core/traffic/traffic.ts'
import { refused } from '../../base/failures.ts'
import { trimHeapRegularly } from '../../base/process/heap-trimmer.ts'
import { rpcClient, serveRpc } from '../../base/process/thread-rpc.ts'
import { messageOf } from '../../base/process/process-end.ts'
import { securityOptions } from '../../connections/authentication/credentials.ts'
import { tunneledNetwork } from '../../connections/tunnels/client-tunnel.ts'
import type { ProxyHostMethods, ProxyTarget, ProxyThreadMethods } from './start-proxy.ts'

// The entry point of the thread that runs a Kafka proxy, which sits between clients and a cluster to observe requests and inject faults.
// The thread runs until it is terminated, which closes its ports and connections. The `host` is the thread that started it.
// A "pin" remembers the id of the cluster that a connection first reached, and a "mismatch" records that an address has since led to
// another cluster. The host owns both. This thread has copies, and reports its changes to the host.

if (parentPort === null) throw new Error('this file runs as a worker thread of Brokerbench')
const host = rpcClient<ProxyHostMethods>(parentPort)
trimHeapRegularly()

let proxy: KafkaProxy | undefined
let isReadOnly = true
let mismatches = copyMismatches()
// A placeholder until `start` is called.
let pin = createPin({ advice: '' })

const methods: ProxyThreadMethods = {
  start,
  movePin,
  queryTraffic: (nodeId, query) => proxy && runTrafficQuery(proxy.traffic(nodeId), query),
  topics: () => proxy?.topics() ?? new Map(),
  setFaults: faults => proxy?.setFaults(faults),
  setReadOnly: value => void (isReadOnly = value),
}
// An error in any other method than `start` crashes the thread.
serveRpc(parentPort, methods, { mayFail: ['start'] })

function createPin(snapshot: PinSnapshot) {
  // The pin gets no mismatches (null), because they are kept separately here.
  return remotePin(snapshot, clusterId => host.notify('learnClusterId', clusterId), null)
}

function copyMismatches(known?: readonly Mismatch[]) {
  return createMismatches(known, mismatch => host.notify('addMismatch', mismatch))
}

/** Takes over the host's current pin. If the user has accepted another cluster id, `pinMoved` makes the proxy's clients reconnect. */
function movePin(next: PinSnapshot): void {
  mismatches = copyMismatches(next.mismatches)
  const previousId = pin.expectedId()
  if (next.id === undefined || next.id === previousId) return
  pin = createPin(next)
  if (previousId !== undefined) proxy?.pinMoved()
}

async function start(target: ProxyTarget, snapshot: PinSnapshot): Promise<void> {
  pin = createPin(snapshot)
  mismatches = copyMismatches(snapshot.mismatches)
  isReadOnly = target.isReadOnly
  proxy = new KafkaProxy(
    {
      bootstrap: target.bootstrap,
      port: target.port,
      ...securityOptions(target.security),
      // `movePin` replaces `pin` and `mismatches`, so these functions look them up on every call.
      pin: {
        advice: pin.advice,
        expectedId: () => pin.expectedId(),
        learn: id => pin.learn(id),
        mismatches: { list: () => mismatches.list(), add: it => mismatches.add(it) },
      },
      // Returns the address that is really connected to after address mappings, or undefined if there is a tunnel (`relay`).
      dialled: endpoint => (target.route?.relay ? undefined : reachableEndpoint(target.route?.mappings ?? [], endpoint)),
      isReadOnly: () => isReadOnly,
      notice: sentence => host.notify('notice', sentence),
      listening: addresses => host.notify('listening', addresses),
    },
    { ...nodeEnv(), network: tunneledNetwork(target.route) },
  )
  try {
    await proxy.start()
  } catch (error) {
    if (error instanceof ClusterReplacedError) throw error
    // OwnAddress means that an address of the cluster leads back to the proxy itself.
    if (error instanceof OwnAddress) throw refused(error.message, undefined, 'PORT_UNAVAILABLE')
    if (error instanceof NetworkError && error.kind === 'address-in-use')
      throw refused(`port ${target.port} on 127.0.0.1 is already in use: choose another one`, undefined, 'PORT_UNAVAILABLE')
    const detail = error instanceof NetworkError ? error.detail : messageOf(error)
    throw new Error(`cannot use ${target.bootstrap.map(endpointText).join(',')}: ${detail}`, { cause: error })
  }
}
