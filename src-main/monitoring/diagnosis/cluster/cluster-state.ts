import type { ConnectorSummary } from '../../../contract/views/connect.ts'
import type { FaultView } from '../../../contract/views/faults.ts'
import type { GroupSummary } from '../../../contract/views/groups.ts'
import type { LocalBrokerView, LocalClusterView, LocalPermissions } from '../../../contract/views/local-cluster.ts'
import { formatList } from '../../../shared/text/lists.ts'

/** `Broker 2 is`, or `Brokers 2 and 3 are`. */
export const brokersWithVerb = (ids: readonly number[], one: string, many: string): string =>
  ids.length === 1 ? `Broker ${ids[0]} ${one}` : `Brokers ${formatList(ids)} ${many}`

/** The current state of a cluster. Null means unknown. */
export interface ClusterState {
  readonly nowMs: number
  /** The state of the local brokers, which is known even if none responds. Null for remote clusters. */
  readonly local: LocalState | null
  /** Why the cluster does not respond. `brokers` and `topics` are then stale. */
  readonly failure: string | null
  /** The ids of the brokers that the cluster lists. */
  readonly brokers: readonly number[] | null
  readonly topics: readonly TopicState[]
  readonly brokersWithLostDisk: readonly number[]
  /** Parts of the cluster could not be read, for example for lack of a permission. */
  readonly isPartial: boolean
  readonly groups: readonly GroupStatus[] | null
  readonly connectors: readonly Pick<ConnectorSummary, 'name' | 'state' | 'cause' | 'tasks'>[]
  /** Rejections count from `sinceMs` on. Null if there was none. */
  readonly access: (Pick<LocalPermissions, 'clients' | 'refused' | 'rehearsal'> & { readonly sinceMs: number }) | null
}

export interface SecurityFault extends Pick<FaultView, 'sentence' | 'startedAtMs'> {
  readonly fault: { readonly certificate?: string }
}

export interface LocalState extends Pick<LocalClusterView, 'state' | 'failure'> {
  /** The active certificate, password or permission fault. */
  readonly securityFault?: SecurityFault | undefined
  readonly brokers: readonly Pick<LocalBrokerView, 'brokerId' | 'state' | 'isVoter' | 'lostRecords' | 'restart'>[]
}

export interface TopicState {
  readonly name: string
  readonly minInSync: number | null
  readonly partitions: readonly ReplicaState[]
}

export interface ReplicaState {
  readonly partition: number
  /** -1 if there is none. */
  readonly leaderId: number
  /** Without those that are being added, which are not expected to be in sync. */
  readonly replicas: readonly number[]
  readonly isr: readonly number[]
}

export interface GroupStatus extends Pick<GroupSummary, 'group' | 'state' | 'protocolType' | 'topics' | 'lag' | 'lagMs'> {
  readonly isLagGrowing?: boolean
}
