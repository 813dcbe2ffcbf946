// A local cluster runs all its nodes inside one *host* process. A *run* is one start of that cluster, and may use other ports
// than the previous one. Example: the metadata log says that broker 1 listens on port 9092, but this run uses 9192.
// `withCurrentAddresses` then rewrites the old registration to 9192 while it is loaded.

import type { Endpoint } from '../../kafka/env/network.ts'
import type { MetadataRecord } from '../controller/metadata-records.ts'

/** The server property in which the host of a local cluster passes `HostedNodes`, as JSON. Users do not set it. */
export const hostedNodesProperty = 'hosted.nodes'

/**
 * Where the nodes of a local cluster listen in this run. An address from an earlier run may now belong to a cluster that was
 * started from a copy of the data directory, and that has the same ids. So neither a node nor a client may ever get an old address.
 */
export interface HostedNodes {
  /** Random, and the same for all nodes. The incarnation ids of their registrations end with it. */
  readonly runId: string
  /** The controller listeners, by node id. */
  readonly voters: Readonly<Record<number, Endpoint>>
  /** The advertised listeners, by broker id and listener name. Brokers that are added later are missing. */
  readonly brokers: Readonly<Record<number, Readonly<Record<string, Endpoint>>>>
}

/** Returns undefined for a node that runs as a process of its own. */
export function readHostedNodes(properties: ReadonlyMap<string, string>): HostedNodes | undefined {
  const text = properties.get(hostedNodesProperty)
  return text === undefined ? undefined : (JSON.parse(text) as HostedNodes)
}

/** A run id is the second half of a random UUID, so that it can replace the second half of an incarnation id. */
export const createRunId = (randomUuid: string): string => randomUuid.slice(randomUuid.length / 2)

export const createIncarnationId = (randomUuid: string, hosted: HostedNodes | undefined): string =>
  hosted === undefined ? randomUuid : randomUuid.slice(0, -hosted.runId.length) + hosted.runId

/**
 * Gives a broker's registration from an earlier run the addresses of this run. A registration from this run stays as it is, because it
 * can be newer than `hosted`: the broker may have been added or secured since.
 */
export function withCurrentAddresses(record: MetadataRecord, hosted: HostedNodes | undefined): MetadataRecord {
  if (hosted === undefined || record.type !== 'RegisterBrokerRecord' || record.incarnationId.endsWith(hosted.runId)) return record
  const listeners = hosted.brokers[record.brokerId]
  if (listeners === undefined) return record
  const endPoints = record.endPoints.flatMap(storedEndpoint => {
    const currentEndpoint = listeners[storedEndpoint.name]
    return currentEndpoint === undefined ? [] : [{ ...storedEndpoint, ...currentEndpoint }]
  })
  return { ...record, endPoints }
}
