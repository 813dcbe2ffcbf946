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
export function brokersDown({ brokers, local, topics }: ClusterState): number[] {
  if (local !== null) return local.brokers.filter(it => it.state === 'stopped' || it.state === 'failed').map(it => it.brokerId)
  return listHolders(topics).filter(id => brokers?.includes(id) === false)
}

const listHolders = oncePer((topics: readonly TopicState[]): number[] => {
  const holders = new Set<number>()
  for (const { partitions } of topics) for (const { replicas } of partitions) for (const id of replicas) holders.add(id)
  return ascending(holders)
})

/** Finds what is wrong with brokers and replicas, in the whole cluster or `only` for one topic. */
export function findPartitionProblems(cluster: ClusterState, only?: TopicState): Draft[] {
  const allDown = brokersDown(cluster)
  const partitions = partitionsOf(only === undefined ? cluster.topics : [only], allDown)
  const concerned = (ids: readonly number[]) => (only === undefined ? ids : holdersOf(partitions, ids))
  const down = concerned(allDown)
  const lostDisk = concerned(cluster.brokersWithLostDisk)
  const leaderless = partitions.filter(hasNoLeader)
  const led = partitions.filter(it => !hasNoLeader(it))
  const refusing = led.filter(refusesWrites)
  const isNamed = holdersOf([...leaderless, ...refusing], down).length === down.length
  const explained = new Set([...down, ...lostDisk])
  const lagging = led.filter(it => !refusesWrites(it) && it.replicas.some(id => !it.isr.includes(id) && !explained.has(id)))
  const leaders = leaderless.length === 0 ? leadersText(led, down) : ''
  return [
    leaderless.length > 0 && noLeader(leaderless, down),
    refusing.length > 0 && tooFewInSync(refusing, down),
    !isNamed && brokerDown(down, `${leaders} ${missingText(led.filter(it => holdersOf([it], down).length > 0))}`.trim()),
    lostDisk.length > 0 && diskLost(lostDisk, leaders),
    lagging.length > 0 && outOfSync(lagging, explained),
  ].filter(it => it !== false)
}

/** Counts the unhealthy partitions. */
export function partitionHealth(cluster: ClusterState): Omit<ClusterHealth, 'notPreferred'> {
  const partitions = partitionsOf(cluster.topics, brokersDown(cluster))
  return {
    offline: partitions.filter(hasNoLeader).length,
    underMinIsr: partitions.filter(refusesWrites).length,
    underReplicated: partitions.filter(it => it.working.length < it.replicas.length).length,
  }
}

/** Leaves out healthy partitions, of which there may be 100,000. */
function partitionsOf(topics: readonly TopicState[], down: readonly number[]): Partition[] {
  const cached = getCachedPartitions(topics)
  if (cached.down === down.join()) return cached.partitions
  cached.down = down.join()
  cached.partitions = topics.flatMap(topic =>
    topic.partitions
      .filter(it => it.leaderId < 0 || it.replicas.some(id => down.includes(id) || !it.isr.includes(id)))
      .map(({ partition, leaderId, replicas, isr }) => ({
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

const holdersOf = (partitions: readonly Partition[], ids: readonly number[]): number[] =>
  ids.filter(id => partitions.some(it => it.replicas.includes(id)))

/** A crashed broker stays the leader until the controller misses its heartbeats. Without another in-sync replica, it has no successor. */
const hasNoLeader = ({ leaderId, working }: Partition): boolean => leaderId < 0 || working.length === 0

/** Brokers cap min.insync.replicas at the replication factor (PROD-08). */
const refusesWrites = ({ topic, working, replicas }: Partition): boolean =>
  working.length < Math.min(topic.minInSync ?? 0, replicas.length)

const namesOf = (partitions: readonly Partition[]): string => formatList(partitions.map(it => `${it.topic.name}-${it.partition}`))

function subjectOf([first, ...others]: readonly Partition[]): Subject {
  const topic = first?.topic.name ?? ''
  return others.every(it => it.topic.name === topic) ? { kind: 'topic', topic } : { kind: 'cluster' }
}

function causeText(partitions: readonly Partition[], down: readonly number[]): string {
  const holders = holdersOf(partitions, down)
  return holders.length === 0 ? '' : `${brokersWithVerb(holders, 'is', 'are')} down: `
}

function leadersText(partitions: readonly Partition[], down: readonly number[]): string {
  const waiting = partitions.filter(it => down.includes(it.leaderId)).length
  return waiting === 0
    ? 'Every partition still has a leader.'
    : `${countWithVerb(waiting, 'partition', 'is', 'are')} waiting for a new leader.`
}

const missingText = ({ length }: readonly Partition[]): string =>
  length === 0 ? '' : `${countWithVerb(length, 'partition', 'is', 'are')} missing a replica.`

const noLeader = (partitions: readonly Partition[], down: readonly number[]): Draft => ({
  id: 'no-leader',
  role: 'outage',
  harm: Harm.fromState('unavailable', partitions),
  topics: distinct(partitions.map(it => it.topic.name)),
  sentence: `${causeText(partitions, down)}${countWithVerb(partitions.length, 'partition', 'has', 'have')} no leader.`,
  evidence: `No client can produce to or consume from ${namesOf(partitions)}.`,
  cure: 'Start the brokers that have its replicas, above all those that were last in sync. Electing another replica loses the records that it lacks.',
  about: subjectOf(partitions),
})

const tooFewInSync = (partitions: readonly Partition[], down: readonly number[]): Draft => ({
  id: 'too-few-in-sync',
  role: 'outage',
  harm: Harm.fromState('unavailable', partitions),
  topics: distinct(partitions.map(it => it.topic.name)),
  sentence: `${causeText(partitions, down)}${countWithVerb(partitions.length, 'partition', 'rejects', 'reject')} records with acks=all.`,
  evidence: `Fewer replicas of ${namesOf(partitions)} are in sync than min.insync.replicas requires.`,
  cure: 'Bring back the brokers with the other replicas. A lower min.insync.replicas lets records through, but keeps fewer copies of them.',
  about: subjectOf(partitions),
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
  const behind = ascending(partitions.flatMap(it => it.replicas.filter(id => !it.isr.includes(id) && !explained.has(id))))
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
    about: subjectOf(partitions),
  }
}
