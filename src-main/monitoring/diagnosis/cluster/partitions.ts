import { oncePer } from '../../../base/once.ts'
import type { ClusterHealth } from '../../../contract/views/cluster.ts'
import type { Subject } from '../../../contract/views/findings.ts'
import { type ClusterState, type ReplicaState, type TopicState, brokersWithVerb } from './cluster-state.ts'
import { type Draft } from '../finding.ts'
import { Harm } from '../harm.ts'
import { distinct, countWithVerb } from '../wording.ts'
import { formatList } from '../../../shared/text/lists.ts'

interface Partition extends ReplicaState {
  readonly topic: TopicState
  /** The ISR without brokers that are down, which the cluster may not have removed yet. */
  readonly working: readonly number[]
}

const ascending = (ids: Iterable<number>): number[] => [...new Set(ids)].sort((a, b) => a - b)

/** Local broker states are known directly. A remote broker is down if it is still a replica, but no longer listed. */
export function listDownBrokers({ brokers, local, topics }: ClusterState): number[] {
  if (local !== null) return local.brokers.filter(it => it.state === 'stopped' || it.state === 'failed').map(it => it.brokerId)
  return listReplicaBrokers(topics).filter(id => brokers?.includes(id) === false)
}

const listReplicaBrokers = oncePer((topics: readonly TopicState[]): number[] => {
  const brokerIds = new Set<number>()
  for (const { partitions } of topics) for (const { replicas } of partitions) for (const id of replicas) brokerIds.add(id)
  return ascending(brokerIds)
})

/** Finds what is wrong with brokers and replicas, in the whole cluster or `only` for one topic. */
export function findPartitionProblems(cluster: ClusterState, only?: TopicState): Draft[] {
  const allDown = listDownBrokers(cluster)
  const partitions = listUnhealthyPartitions(only === undefined ? cluster.topics : [only], allDown)
  const keepAffecting = (brokerIds: readonly number[]) =>
    only === undefined ? brokerIds : keepReplicaBrokers(partitions, brokerIds)
  const down = keepAffecting(allDown)
  const lostDisk = keepAffecting(cluster.brokersWithLostDisk)
  const leaderless = partitions.filter(hasNoLeader)
  const withLeader = partitions.filter(it => !hasNoLeader(it))
  const underMinIsr = withLeader.filter(isUnderMinIsr)
  // The findings about unavailable partitions name their brokers that are down. Any other such broker needs its own finding.
  const hasUnmentionedBroker = keepReplicaBrokers([...leaderless, ...underMinIsr], down).length < down.length
  const missingReplica = withLeader.filter(it => it.replicas.some(id => down.includes(id)))
  const explained = new Set([...down, ...lostDisk])
  const lagging = withLeader.filter(it => !isUnderMinIsr(it) && listLaggingReplicas(it, explained).length > 0)
  const leaders = leaderless.length === 0 ? describeLeaders(withLeader, down) : ''
  return [
    leaderless.length > 0 && noLeader(leaderless, down),
    underMinIsr.length > 0 && tooFewInSync(underMinIsr, down),
    hasUnmentionedBroker && brokerDown(down, `${leaders} ${describeMissingReplicas(missingReplica)}`.trim()),
    lostDisk.length > 0 && diskLost(lostDisk, leaders),
    lagging.length > 0 && outOfSync(lagging, explained),
  ].filter(it => it !== false)
}

/** Counts the unhealthy partitions. */
export function partitionHealth(cluster: ClusterState): Omit<ClusterHealth, 'notPreferred'> {
  const partitions = listUnhealthyPartitions(cluster.topics, listDownBrokers(cluster))
  return {
    offline: partitions.filter(hasNoLeader).length,
    underMinIsr: partitions.filter(isUnderMinIsr).length,
    underReplicated: partitions.filter(it => it.working.length < it.replicas.length).length,
  }
}

/** Cached, because there may be 100,000 partitions to check. */
function listUnhealthyPartitions(topics: readonly TopicState[], down: readonly number[]): Partition[] {
  const cached = getCachedPartitions(topics)
  if (cached.down === down.join()) return cached.partitions
  cached.down = down.join()
  const isUnhealthy = ({ leaderId, replicas, isr }: ReplicaState) =>
    leaderId < 0 || replicas.some(id => down.includes(id) || !isr.includes(id))
  cached.partitions = topics.flatMap(topic =>
    topic.partitions.filter(isUnhealthy).map(({ partition, leaderId, replicas, isr }) => ({
      partition,
      leaderId,
      replicas,
      isr,
      topic,
      working: isr.filter(id => !down.includes(id)),
    })),
  )
  return cached.partitions
}

/** A large cluster is evaluated many times with the same topics. */
const getCachedPartitions = oncePer((_topics: readonly TopicState[]): { down?: string; partitions: Partition[] } => ({
  partitions: [],
}))

/** The replicas outside the ISR, except on brokers whose state already explains that. */
const listLaggingReplicas = ({ replicas, isr }: Partition, explained: ReadonlySet<number>): number[] =>
  replicas.filter(id => !isr.includes(id) && !explained.has(id))

/** Keeps the brokers that have a replica of any of these partitions. */
const keepReplicaBrokers = (partitions: readonly Partition[], ids: readonly number[]): number[] =>
  ids.filter(id => partitions.some(it => it.replicas.includes(id)))

/** A crashed broker stays the leader until the controller misses its heartbeats. Without another in-sync replica, it has no successor. */
const hasNoLeader = ({ leaderId, working }: Partition): boolean => leaderId < 0 || working.length === 0

/** Brokers cap min.insync.replicas at the replication factor (PROD-08). */
const isUnderMinIsr = ({ topic, working, replicas }: Partition): boolean =>
  working.length < Math.min(topic.minInSync ?? 0, replicas.length)

const formatPartitions = (partitions: readonly Partition[]): string =>
  formatList(partitions.map(it => `${it.topic.name}-${it.partition}`))

function chooseSubject([first, ...others]: readonly Partition[]): Subject {
  const topic = first?.topic.name ?? ''
  return others.every(it => it.topic.name === topic) ? { kind: 'topic', topic } : { kind: 'cluster' }
}

function describeCause(partitions: readonly Partition[], down: readonly number[]): string {
  const brokerIds = keepReplicaBrokers(partitions, down)
  return brokerIds.length === 0 ? '' : `${brokersWithVerb(brokerIds, 'is', 'are')} down: `
}

function describeLeaders(partitions: readonly Partition[], down: readonly number[]): string {
  const waiting = partitions.filter(it => down.includes(it.leaderId)).length
  return waiting === 0
    ? 'Every partition still has a leader.'
    : `${countWithVerb(waiting, 'partition', 'is', 'are')} waiting for a new leader.`
}

const describeMissingReplicas = ({ length }: readonly Partition[]): string =>
  length === 0 ? '' : `${countWithVerb(length, 'partition', 'is', 'are')} missing a replica.`

const noLeader = (partitions: readonly Partition[], down: readonly number[]): Draft => ({
  id: 'no-leader',
  role: 'outage',
  harm: Harm.fromState('unavailable', partitions),
  topics: distinct(partitions.map(it => it.topic.name)),
  sentence: `${describeCause(partitions, down)}${countWithVerb(partitions.length, 'partition', 'has', 'have')} no leader.`,
  evidence: `No client can produce to or consume from ${formatPartitions(partitions)}.`,
  cure: 'Start the brokers that have its replicas, above all those that were last in sync. Electing another replica loses the records that it lacks.',
  about: chooseSubject(partitions),
})

const tooFewInSync = (partitions: readonly Partition[], down: readonly number[]): Draft => ({
  id: 'too-few-in-sync',
  role: 'outage',
  harm: Harm.fromState('unavailable', partitions),
  topics: distinct(partitions.map(it => it.topic.name)),
  sentence: `${describeCause(partitions, down)}${countWithVerb(partitions.length, 'partition', 'rejects', 'reject')} records with acks=all.`,
  evidence: `Fewer replicas of ${formatPartitions(partitions)} are in sync than min.insync.replicas requires.`,
  cure: 'Bring back the brokers with the other replicas. A lower min.insync.replicas lets records through, but keeps fewer copies of them.',
  about: chooseSubject(partitions),
})

const brokerDown = (down: readonly number[], evidence: string): Draft => ({
  id: 'broker-down',
  role: 'outage',
  level: 'risk',
  harmless: 'This is expected during a restart.',
  sentence: `${brokersWithVerb(down, 'is', 'are')} down.`,
  evidence,
  cure: 'Start it again before another one fails.',
  about: { kind: 'cluster' },
})

const diskLost = (brokers: readonly number[], evidence: string): Draft => ({
  id: 'disk-lost',
  role: 'outage',
  level: 'risk',
  harmless: 'No records are lost while other replicas have them.',
  sentence: `${brokersWithVerb(brokers, 'has', 'have')} lost a log directory.`,
  evidence,
  cure: 'Repair or replace the disk, then restart the broker.',
  about: { kind: 'cluster' },
})

function outOfSync(partitions: readonly Partition[], explained: ReadonlySet<number>): Draft {
  const behind = ascending(partitions.flatMap(it => listLaggingReplicas(it, explained)))
  // Whether records with acks=all are accepted depends on a setting that not every user may read.
  const effect = partitions.every(it => it.topic.minInSync !== null)
    ? 'Producing and consuming continue.'
    : 'Consuming continues.'
  return {
    id: 'replica-out-of-sync',
    role: 'outage',
    level: 'risk',
    harmless: 'This is expected just after a restart.',
    topics: distinct(partitions.map(it => it.topic.name)),
    sentence: `${countWithVerb(partitions.length, 'partition', 'has', 'have')} a replica out of sync.`,
    evidence: `${brokersWithVerb(behind, 'is', 'are')} behind. ${effect}`,
    cure: 'If the broker does not catch up, check its disk, its network and the replication throttles.',
    about: chooseSubject(partitions),
  }
}
