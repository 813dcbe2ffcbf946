// The proxy listens on one local endpoint for each broker. To keep clients from bypassing it, it replaces every broker address in a
// response with that endpoint. This file says where the responses of each API have such addresses.
import type { Endpoint } from '../../kafka/env/network.ts'
import type { Api, ResponseOf } from '../../kafka/protocol/api.ts'
import { produce } from '../../kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../kafka/protocol/messages/01-fetch.ts'
import { metadata } from '../../kafka/protocol/messages/03-metadata.ts'
import { findCoordinator } from '../../kafka/protocol/messages/10-find-coordinator.ts'
import { describeCluster } from '../../kafka/protocol/messages/60-describe-cluster.ts'
import { shareFetch } from '../../kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../kafka/protocol/messages/79-share-acknowledge.ts'

export interface BrokerAddress extends Endpoint {
  readonly nodeId: number
}

/** Finds and rewrites the broker addresses in the responses of one API. */
export interface AddressFields<Response = unknown> {
  /** The first version of the API whose responses have addresses. */
  readonly since: number
  brokersIn(response: Response): readonly BrokerAddress[]
  /** Returns a copy with the proxy's addresses. Node ids stay, because clients stall on a leader hint whose id and address disagree. */
  replaced(response: Response, findProxyEndpoint: FindProxyEndpoint): Response
}

type FindProxyEndpoint = (nodeId: number) => Endpoint

/** A coordinator that is not available has the id -1, and no address. */
const isBroker = ({ nodeId, host }: BrokerAddress): boolean => nodeId >= 0 && host !== ''

const withProxyEndpoint = <Node extends BrokerAddress>(node: Node, findProxyEndpoint: FindProxyEndpoint): Node =>
  isBroker(node) ? { ...node, ...findProxyEndpoint(node.nodeId) } : node

/** Creates an entry of `addressFields`, typed by the API's response. */
const toEntry = <A extends Api>(api: A, apiFields: AddressFields<ResponseOf<A>>): [number, AddressFields] => [api.key, apiFields]

/** The endpoints of new leaders, which a response includes only after a leader change (KIP-951). */
const newLeaderFieldsSince = (since: number): AddressFields<{ readonly nodeEndpoints: readonly BrokerAddress[] }> => ({
  since,
  brokersIn: ({ nodeEndpoints }) => (nodeEndpoints.length === 0 ? nodeEndpoints : nodeEndpoints.filter(isBroker)),
  replaced: (response, findProxyEndpoint) => ({
    ...response,
    nodeEndpoints: response.nodeEndpoints.map(it => withProxyEndpoint(it, findProxyEndpoint)),
  }),
})

/**
 * A DescribeCluster response with this endpoint type lists controllers (KIP-919). They must not be taken for the brokers that have the
 * same ids, and clients of the proxy cannot reach them.
 */
const controllerEndpointType = 2

/** By API key. Addresses in other responses belong to clients, applications or controllers, and are not rewritten. */
export const addressFields: ReadonlyMap<number, AddressFields> = new Map<number, AddressFields>([
  [produce.key, newLeaderFieldsSince(10)],
  [fetch.key, newLeaderFieldsSince(16)],
  [shareFetch.key, newLeaderFieldsSince(0)],
  [shareAcknowledge.key, newLeaderFieldsSince(0)],
  toEntry(metadata, {
    since: 0,
    brokersIn: ({ brokers }) => brokers.filter(isBroker),
    replaced: (response, findProxyEndpoint) => ({
      ...response,
      brokers: response.brokers.map(it => withProxyEndpoint(it, findProxyEndpoint)),
    }),
  }),
  toEntry(findCoordinator, {
    since: 0,
    brokersIn: response => [response, ...response.coordinators].filter(isBroker),
    replaced: (response, findProxyEndpoint) => ({
      ...withProxyEndpoint(response, findProxyEndpoint),
      coordinators: response.coordinators.map(it => withProxyEndpoint(it, findProxyEndpoint)),
    }),
  }),
  toEntry(describeCluster, {
    since: 0,
    brokersIn: ({ brokers, endpointType }) =>
      endpointType === controllerEndpointType
        ? []
        : brokers.map(({ brokerId, host, port }) => ({ nodeId: brokerId, host, port })),
    replaced: (response, findProxyEndpoint) => ({
      ...response,
      brokers: response.brokers.map(it => ({ ...it, ...findProxyEndpoint(it.brokerId) })),
    }),
  }),
])
