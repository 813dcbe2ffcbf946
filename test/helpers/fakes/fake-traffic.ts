import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import type { Api, RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { decodeRequest, encodeRequest, encodeResponse } from '../../../broker-core/kafka/protocol/frames.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import type { ConnectionEnd } from '../../../broker-core/kafka/wire/inbound-connection.ts'
import type { Peer } from '../../../broker-core/traffic/exchange.ts'
import type { Fault } from '../../../broker-core/traffic/faults/fault.ts'
import type { TopicLookup } from '../../../broker-core/traffic/record-history/offset-runs.ts'
import { Traffic } from '../../../broker-core/traffic/traffic.ts'

export interface FakeConnection {
  /** Sends a request, and returns a function that sends the response. Omitted fields have their defaults. */
  ask<A extends Api>(api: A, version: number, request: Partial<RequestOf<A>>): (response?: Partial<ResponseOf<A>>) => void
  /** Reports that a fault has hit the last request. */
  hit(api: Api, fault: Fault): void
  close(end?: ConnectionEnd): void
}

export interface FakeTraffic {
  readonly traffic: Traffic
  nowMs(): number
  pass(ms: number): void
  /** With `software`, the connection begins with ApiVersions. */
  connect(clientId: string, software?: string): FakeConnection
}

/** Shows requests and responses to a `Traffic` as a broker does, without a broker, on a clock that the test moves. */
export function createFakeTraffic(
  topicsById: Readonly<Record<string, string>> = {},
  topicNamed?: TopicLookup['topicNamed'],
): FakeTraffic {
  let nowMs = 1_800_000_000_000
  let lastId = 0
  const clock = { nowMs: () => nowMs, monotonicMs: () => nowMs }
  const traffic = new Traffic({
    clock,
    compression: nodeCompression,
    topicNames: id => topicsById[id],
    ...(topicNamed && { topicNamed }),
    isNode: id => id.startsWith('broker-'),
  })
  return {
    traffic,
    nowMs: clock.nowMs,
    pass: ms => void (nowMs += ms),
    connect(clientId, software) {
      lastId += 1
      const connection = playedConnection(traffic, lastId, clientId)
      if (software !== undefined) connection.ask(apiVersions, 3, { clientSoftwareName: software, clientSoftwareVersion: '1.0' })()
      return connection
    },
  }
}

function playedConnection(traffic: Traffic, connectionId: number, clientId: string): FakeConnection {
  let onClosed: ((end: ConnectionEnd) => void) | undefined
  let isClosed = false
  const peer: Peer = {
    connectionId,
    principal: 'User:ANONYMOUS',
    remoteAddress: `127.0.0.1:${40_000 + connectionId}`,
    isClosed: () => isClosed,
    whenClosed: listener => void (onClosed = listener),
  }
  return {
    ask(api, version, request) {
      const chunks = encodeRequest(api, version, { correlationId: 1, clientId }, { ...api.request.zero, ...request })
      const frame = new Uint8Array(Buffer.concat(chunks).subarray(4))
      const exchange = traffic.requested(frame, decodeRequest(frame, new Map([[api.key, api]])), peer)
      return fields => {
        const response: unknown = { ...api.response.zero, ...fields }
        if (exchange !== undefined) traffic.answered(exchange, response, encodeResponse(api, version, 1, response))
      }
    },
    hit: (api, fault) =>
      traffic.faultHit(peer, { api, header: { apiKey: api.key, apiVersion: 0, correlationId: 1, clientId } }, fault),
    close(end = { by: 'client' }) {
      isClosed = true
      onClosed?.(end)
    },
  }
}
