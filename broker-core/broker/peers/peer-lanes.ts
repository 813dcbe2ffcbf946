import { type BrokerPeers, brokerPeers, type BrokerPeersOptions } from './broker-peers.ts'

/**
 * Sends requests to other brokers over several connections each. A broker responds in order, so on a single connection, a request that
 * waits would hold up those behind it. Each *lane* has at most one connection per broker, which is opened on demand. A request takes the
 * first lane with the fewest requests in flight to its broker.
 */
export function createConnectionPool(options: BrokerPeersOptions, laneCount: number): BrokerPeers {
  // `underWay` counts a lane's requests in flight, by broker id.
  const lanes = Array.from({ length: laneCount }, () => ({
    peers: brokerPeers(options),
    underWay: new Map<number, number>(),
  }))
  return {
    async ask(nodeId, api, request, versionMax) {
      const countInFlight = (lane: (typeof lanes)[number]): number => lane.underWay.get(nodeId) ?? 0
      const lane = lanes.reduce((best, other) => (countInFlight(other) < countInFlight(best) ? other : best))
      lane.underWay.set(nodeId, countInFlight(lane) + 1)
      try {
        return await lane.peers.ask(nodeId, api, request, versionMax)
      } finally {
        lane.underWay.set(nodeId, countInFlight(lane) - 1)
      }
    },
    close() {
      for (const { peers } of lanes) peers.close()
    },
  }
}
