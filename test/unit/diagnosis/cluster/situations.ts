import type { FindingLevel, Subject } from '../../../../src-main/contract/views/findings.ts'
import type { LocalBrokerState } from '../../../../src-main/contract/views/local-cluster.ts'
import type {
  ClusterState,
  GroupStatus,
  LocalState,
  ReplicaState,
  TopicState,
} from '../../../../src-main/diagnosis/cluster/cluster-state.ts'
import { toLag } from '../../../../src-main/contract/lag.ts'
import { type Draft, rankDrafts } from '../../../../src-main/diagnosis/finding.ts'
import { Harm } from '../../../../src-main/diagnosis/harm.ts'
import { clusterStateOf } from '../../../../src-main/local-cluster/cluster-host.ts'
import { listAllDrafts, type OtherFindings } from '../../../../src-main/diagnosis/cluster/verdicts.ts'

export const nowMs = 1_000_000

/** The first three brokers are voters. */
export const local = (...states: readonly LocalBrokerState[]): LocalState => ({
  state: clusterStateOf(states),
  failure: null,
  brokers: states.map((state, at) => ({ brokerId: at + 1, state, isVoter: at < 3 })),
})
export const running = local('running', 'running', 'running')
export const withoutThree = local('running', 'running', 'stopped')

export const topic = (
  name: string,
  partitions: readonly Partial<ReplicaState>[] = [{}],
  minInSync: number | null = 1,
): TopicState => ({
  name,
  minInSync,
  isMinIsrCapped: true,
  partitions: partitions.map((it, partition) => ({ partition, leaderId: 1, replicas: [1, 2, 3], isr: [1, 2, 3], ...it })),
})

export const group = (
  name: string,
  totalLag: number | null,
  lagMs: number | null,
  more: Partial<GroupStatus> = {},
): GroupStatus => ({
  group: name,
  state: 'Stable',
  protocolType: 'consumer',
  topics: totalLag === null ? [] : ['orders'],
  lag: toLag(totalLag),
  lagMs,
  ...more,
})

/** A healthy local cluster, except for `more`. */
export const cluster = (more: Partial<ClusterState> = {}): ClusterState => ({
  nowMs,
  local: running,
  failure: null,
  brokers: [1, 2, 3],
  topics: [topic('orders')],
  brokersWithLostDisk: [],
  leftoverThrottles: [],
  isPartial: false,
  groups: [],
  connectors: [],
  access: null,
  ...more,
})

/** A finding of another diagnosis. */
export function found(name: string, level: FindingLevel, about: Subject): Draft {
  const content = { about, of: name, sentence: `${name}.`, evidence: '', cure: '', harmless: '' }
  if (level === 'problem') return { ...content, id: 'late-poll', harm: Harm.fromState('unavailable', [about]) }
  if (about.kind === 'clients') return { ...content, id: level === 'risk' ? 'weak-acks' : 'small-batches' }
  return { ...content, id: level === 'risk' ? 'member-stuck' : 'group-stopped' }
}

export const listed = (state: ClusterState, others: Partial<OtherFindings> = {}) => ({
  open: rankDrafts(listAllDrafts(state, { groups: [], clients: [], ...others }), nowMs),
  earlier: [],
})
