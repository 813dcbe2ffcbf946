import { type BrokerPeers, brokerPeers, type BrokerPeersOptions } from './broker-peers.ts'

/**
 * Several connections to each broker, for requests that may wait there: a connection answers in order, so one that waits would hold
 * up those behind it. A request takes the first connection with the fewest under way, and a connection is opened only then.
 */
export function peerLanes(options: BrokerPeersOptions, laneCount: number): BrokerPeers {
  const lanes = Array.from({ length: laneCount }, () => ({ peers: brokerPeers(options), underWay: new Map<number, number>() }))
  return {
    async ask(nodeId, api, request, versionMax) {
      const load = (lane: (typeof lanes)[number]): number => lane.underWay.get(nodeId) ?? 0
      const lane = lanes.reduce((best, other) => (load(other) < load(best) ? other : best))
      lane.underWay.set(nodeId, load(lane) + 1)
      try {
        return await lane.peers.ask(nodeId, api, request, versionMax)
      } finally {
        lane.underWay.set(nodeId, load(lane) - 1)
      }
    },
    close() {
      for (const { peers } of lanes) peers.close()
    },
  }
}
