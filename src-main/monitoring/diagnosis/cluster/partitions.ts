// Finds problems with brokers and replicas: partitions without a leader or under min.insync.replicas, brokers that are down, lost
// log directories, and replicas out of sync. Each kind gives at most one draft of a finding, for all affected partitions.
// Example: broker 2 is down and had the only replica of orders-1. That gives "Broker 2 is down: 1 partition has no leader."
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
  readonly liveIsr: readonly number[]
}

const sortDistinct = (ids: Iterable<number>): number[] => [...new Set(ids)].sort((a, b) => a - b)

/** Finds what is wrong with brokers and replicas, in the whole cluster or for one topic. */
export function findPartitionProblems(cluster: ClusterState, onlyTopic?: TopicState): Draft[] {
  const allDownBrokers = listDownBrokers(cluster)
  const partitions = listUnhealthyPartitions(onlyTopic === undefined ? cluster.topics : [onlyTopic], allDownBrokers)
  // For one topic, only the brokers that have one of its replicas matter.
  const keepRelevant = (brokerIds: readonly number[]) =>
    onlyTopic === undefined ? brokerIds : keepReplicaBrokers(partitions, brokerIds)
  const downBrokers = keepRelevant(allDownBrokers)
  const brokersWithLostDisk = keepRelevant(cluster.brokersWithLostDisk)

  // Each partition is reported under its worst condition only.
  const leaderless = partitions.filter(hasNoLeader)
  const withLeader = partitions.filter(it => !hasNoLeader(it))
  const underMinIsr = withLeader.filter(isUnderMinIsr)
  const failedBrokers = new Set([...downBrokers, ...brokersWithLostDisk])
  const withLaggingReplica = withLeader.filter(it => !isUnderMinIsr(it) && listLaggingReplicas(it, failedBrokers).length > 0)
  return [
    leaderless.length > 0 && describeNoLeader(leaderless, downBrokers),
    underMinIsr.length > 0 && describeUnderMinIsr(underMinIsr, downBrokers),
    ...checkBrokersDown(partitions, downBrokers),
    brokersWithLostDisk.length > 0 && describeLostDisk(brokersWithLostDisk, describeLeaders(partitions, downBrokers)),
    withLaggingReplica.length > 0 && describeOutOfSync(withLaggingReplica, failedBrokers),
  ].filter(it => it !== false)
}

/** Local broker states are known directly. A remote broker is down if it is still a replica, but no longer listed. */
export function listDownBrokers({ brokers, local, topics }: ClusterState): number[] {
  if (local !== null) return local.brokers.filter(it => it.state === 'stopped' || it.state === 'failed').map(it => it.brokerId)
  return listReplicaBrokers(topics).filter(id => brokers?.includes(id) === false)
}

const listReplicaBrokers = oncePer((topics: readonly TopicState[]): number[] => {
  const brokerIds = new Set<number>()
  for (const { partitions } of topics) for (const { replicas } of partitions) for (const id of replicas) brokerIds.add(id)
  return sortDistinct(brokerIds)
})

/** Reports the brokers that are down, unless the findings about unavailable partitions already name all of them. */
function checkBrokersDown(partitions: readonly Partition[], downBrokers: readonly number[]): Draft[] {
  const unavailable = partitions.filter(it => hasNoLeader(it) || isUnderMinIsr(it))
  const alreadyNamedBrokers = keepReplicaBrokers(unavailable, downBrokers)
  if (alreadyNamedBrokers.length === downBrokers.length) return []
  const withReplicaDown = partitions.filter(it => !hasNoLeader(it) && it.replicas.some(id => downBrokers.includes(id)))
  const evidence = `${describeLeaders(partitions, downBrokers)} ${describeMissingReplicas(withReplicaDown)}`.trim()
  return [describeBrokerDown(downBrokers, evidence)]
}

export function countUnhealthyPartitions(cluster: ClusterState): Omit<ClusterHealth, 'notPreferred'> {
  const partitions = listUnhealthyPartitions(cluster.topics, listDownBrokers(cluster))
  return {
    offline: partitions.filter(hasNoLeader).length,
    underMinIsr: partitions.filter(isUnderMinIsr).length,
    underReplicated: partitions.filter(it => it.liveIsr.length < it.replicas.length).length,
  }
}

/** The last result for each list of topics, and the brokers that were down at that time. */
const unhealthyCache = new WeakMap<readonly TopicState[], { readonly downBrokersKey: string; readonly partitions: Partition[] }>()

/** Cached, because there may be 100,000 partitions to check. */
function listUnhealthyPartitions(topics: readonly TopicState[], downBrokers: readonly number[]): Partition[] {
  const downBrokersKey = downBrokers.join()
  const cached = unhealthyCache.get(topics)
  if (cached?.downBrokersKey === downBrokersKey) return cached.partitions
  const isUnhealthy = ({ leaderId, replicas, isr }: ReplicaState) =>
    leaderId < 0 || replicas.some(id => downBrokers.includes(id) || !isr.includes(id))
  const partitions = topics.flatMap(topic =>
    topic.partitions.filter(isUnhealthy).map(({ partition, leaderId, replicas, isr }) => ({
      partition,
      leaderId,
      replicas,
      isr,
      topic,
      liveIsr: isr.filter(id => !downBrokers.includes(id)),
    })),
  )
  unhealthyCache.set(topics, { downBrokersKey, partitions })
  return partitions
}

/** The replicas outside the ISR. Those on failed brokers (down, or with a lost disk) have their own finding. */
const listLaggingReplicas = ({ replicas, isr }: Partition, failedBrokers: ReadonlySet<number>): number[] =>
  replicas.filter(id => !isr.includes(id) && !failedBrokers.has(id))

/** Keeps the brokers that have a replica of any of these partitions. */
const keepReplicaBrokers = (partitions: readonly Partition[], ids: readonly number[]): number[] =>
  ids.filter(id => partitions.some(it => it.replicas.includes(id)))

/** Also true if all in-sync replicas are down. A crashed broker remains the leader until the controller misses its heartbeats. */
const hasNoLeader = ({ leaderId, liveIsr }: Partition): boolean => leaderId < 0 || liveIsr.length === 0

/** Brokers cap min.insync.replicas at the replication factor. */
const isUnderMinIsr = ({ topic, liveIsr, replicas }: Partition): boolean =>
  liveIsr.length < Math.min(topic.minInSync ?? 0, replicas.length)

const formatPartitions = (partitions: readonly Partition[]): string =>
  formatList(partitions.map(it => `${it.topic.name}-${it.partition}`))

function chooseSubject([first, ...others]: readonly Partition[]): Subject {
  const topic = first?.topic.name ?? ''
  return others.every(it => it.topic.name === topic) ? { kind: 'topic', topic } : { kind: 'cluster' }
}

function formatDownBrokersPrefix(partitions: readonly Partition[], downBrokers: readonly number[]): string {
  const brokerIds = keepReplicaBrokers(partitions, downBrokers)
  return brokerIds.length === 0 ? '' : `${brokersWithVerb(brokerIds, 'is', 'are')} down: `
}

/** Empty if a partition has no leader, which has its own finding. */
function describeLeaders(partitions: readonly Partition[], downBrokers: readonly number[]): string {
  if (partitions.some(hasNoLeader)) return ''
  const waitingCount = partitions.filter(it => downBrokers.includes(it.leaderId)).length
  return waitingCount === 0
    ? 'Every partition still has a leader.'
    : `${countWithVerb(waitingCount, 'partition', 'is', 'are')} waiting for a new leader.`
}

const describeMissingReplicas = ({ length }: readonly Partition[]): string =>
  length === 0 ? '' : `${countWithVerb(length, 'partition', 'is', 'are')} missing a replica.`

const describeNoLeader = (partitions: readonly Partition[], downBrokers: readonly number[]): Draft => ({
  id: 'no-leader',
  role: 'outage',
  harm: Harm.fromState('unavailable', partitions),
  topics: distinct(partitions.map(it => it.topic.name)),
  sentence: `${formatDownBrokersPrefix(partitions, downBrokers)}${countWithVerb(partitions.length, 'partition', 'has', 'have')} no leader.`,
  evidence: `No client can produce to or consume from ${formatPartitions(partitions)}.`,
  cure: 'Start the brokers that have its replicas, above all those that were last in sync. Electing another replica loses the records that it lacks.',
  about: chooseSubject(partitions),
})

const describeUnderMinIsr = (partitions: readonly Partition[], downBrokers: readonly number[]): Draft => ({
  id: 'too-few-in-sync',
  role: 'outage',
  harm: Harm.fromState('unavailable', partitions),
  topics: distinct(partitions.map(it => it.topic.name)),
  sentence: `${formatDownBrokersPrefix(partitions, downBrokers)}${countWithVerb(partitions.length, 'partition', 'rejects', 'reject')} records with acks=all.`,
  evidence: `Fewer replicas of ${formatPartitions(partitions)} are in sync than min.insync.replicas requires.`,
  cure: 'Bring back the brokers with the other replicas. A lower min.insync.replicas lets records through, but keeps fewer copies of them.',
  about: chooseSubject(partitions),
})

const describeBrokerDown = (downBrokers: readonly number[], evidence: string): Draft => ({
  id: 'broker-down',
  role: 'outage',
  level: 'risk',
  harmless: 'This is expected during a restart.',
  sentence: `${brokersWithVerb(downBrokers, 'is', 'are')} down.`,
  evidence,
  cure: 'Start it again before another one fails.',
  about: { kind: 'cluster' },
})

const describeLostDisk = (brokers: readonly number[], evidence: string): Draft => ({
  id: 'disk-lost',
  role: 'outage',
  level: 'risk',
  harmless: 'No records are lost while other replicas have them.',
  sentence: `${brokersWithVerb(brokers, 'has', 'have')} lost a log directory.`,
  evidence,
  cure: 'Repair or replace the disk, then restart the broker.',
  about: { kind: 'cluster' },
})

function describeOutOfSync(partitions: readonly Partition[], failedBrokers: ReadonlySet<number>): Draft {
  const laggingBrokers = sortDistinct(partitions.flatMap(it => listLaggingReplicas(it, failedBrokers)))
  // Producing can only be promised if min.insync.replicas is known, and not every user may read that setting.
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
    evidence: `${brokersWithVerb(laggingBrokers, 'is', 'are')} behind. ${effect}`,
    cure: 'If the broker does not catch up, check its disk, its network and the replication throttles.',
    about: chooseSubject(partitions),
  }
}
