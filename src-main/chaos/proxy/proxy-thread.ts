// The entry point of the thread that runs a Kafka proxy, which sits between clients and a cluster to observe requests and inject faults.
// The parent thread controls it by calling `methods`. This thread runs until it is terminated, which closes its ports and connections.
//
// A saved connection is *pinned* to the id of the cluster that it first reached. If one of its addresses later leads to another cluster,
// that is recorded as a *mismatch*. The parent thread owns the pin and the mismatches. This thread has copies, and reports its changes.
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
import { setShellVariables } from '../../base/process/user-environment.ts'
import { securityOptions } from '../../connections/authentication/credentials.ts'
import { tunneledNetwork } from '../../connections/tunnels/client-tunnel.ts'
import type { ProxyHostMethods, ProxyTarget, ProxyThreadMethods } from './start-proxy.ts'

if (parentPort === null) throw new Error('this file runs as a worker thread of Brokerbench')
const parentThread = rpcClient<ProxyHostMethods>(parentPort)
trimHeapRegularly()
// Token commands run in this thread.
setShellVariables(parentThread.call('getShellVariables'))

// `start` sets all four. Until then, they only have placeholder values.
let proxy: KafkaProxy | undefined
let isReadOnly = true
let mismatches = copyMismatches()
let pin = copyPin({ advice: '' })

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

function copyPin(snapshot: PinSnapshot) {
  // A pin normally includes its mismatches. Here they are kept separately, because `movePin` may replace them and keep the pin.
  const ownMismatches = null
  return remotePin(snapshot, clusterId => parentThread.notify('learnClusterId', clusterId), ownMismatches)
}

function copyMismatches(known?: readonly Mismatch[]) {
  return createMismatches(known, mismatch => parentThread.notify('addMismatch', mismatch))
}

/** Updates this thread's copies from those of the parent thread. */
function movePin(next: PinSnapshot): void {
  mismatches = copyMismatches(next.mismatches)
  const previousId = pin.expectedId()
  if (next.id === undefined || next.id === previousId) return
  pin = copyPin(next)
  // If the pin had an id before, the user has accepted another cluster. The proxy then makes its clients reconnect.
  if (previousId !== undefined) proxy?.pinMoved()
}

async function start(target: ProxyTarget, snapshot: PinSnapshot): Promise<void> {
  pin = copyPin(snapshot)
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
      // Returns the address that the proxy really connects to, after address mappings. Undefined if it uses a tunnel (`relay`).
      dialled: endpoint => (target.route?.relay ? undefined : reachableEndpoint(target.route?.mappings ?? [], endpoint)),
      isReadOnly: () => isReadOnly,
      notice: sentence => parentThread.notify('notice', sentence),
      listening: addresses => parentThread.notify('listening', addresses),
    },
    { ...nodeEnv(), network: tunneledNetwork(target.route) },
  )
  try {
    await proxy.start()
  } catch (error) {
    throw explainStartError(error, target)
  }
}

/** Returns the error that the user sees if the proxy cannot start. */
function explainStartError(error: unknown, target: ProxyTarget): Error {
  if (error instanceof ClusterReplacedError) return error
  // OwnAddress means that an address of the cluster leads back to the proxy itself.
  if (error instanceof OwnAddress) return refused(error.message, undefined, 'PORT_UNAVAILABLE')
  if (error instanceof NetworkError && error.kind === 'address-in-use')
    return refused(`port ${target.port} on 127.0.0.1 is already in use: choose another one`, undefined, 'PORT_UNAVAILABLE')
  const detail = error instanceof NetworkError ? error.detail : messageOf(error)
  return new Error(`cannot use ${target.bootstrap.map(endpointText).join(',')}: ${detail}`, { cause: error })
}
