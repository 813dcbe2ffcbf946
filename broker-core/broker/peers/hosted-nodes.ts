import type { Endpoint } from '../../kafka/env/network.ts'
import type { MetadataRecord } from '../controller/metadata-records.ts'

/** The server property in which the host of a local cluster passes `HostedNodes`, as JSON. Users do not set it. */
export const hostedNodesProperty = 'hosted.nodes'

/**
 * Where the nodes of a local cluster listen in this run. The addresses in the metadata log are those of earlier runs. They may belong to
 * the original or a copy of the data directory by now, and no id tells the two apart. So the host's addresses replace them where they
 * are read, and neither a node nor a client ever gets an old one.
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
  const endPoints = record.endPoints.flatMap(former => {
    const current = listeners[former.name]
    return current === undefined ? [] : [{ ...former, ...current }]
  })
  return { ...record, endPoints }
}
