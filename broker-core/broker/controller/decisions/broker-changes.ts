// Builds the metadata records that the controller writes when a broker's state changes: it is fenced or unfenced, shuts down, or loses
// a log directory. Each affected partition gets a change record, which includes the election of a new leader if one is needed.
import type { ControllerState } from '../controller.ts'
import type { BrokerRegistration, PartitionImage, TopicImage } from '../image.ts'
import { type BrokerRegistrationChangeRecord, type MetadataRecord, noLeader } from '../metadata-records.ts'
import { type ChangeContext, changeRecordFor, type WantedChange } from '../partition-change.ts'
import { changeContext, partitionsWhere } from './decision.ts'

/** For the flags `fenced` and `inControlledShutdown`, 0 means no change, 1 sets the flag, and -1 clears it. */
export function registrationChange(
  broker: Pick<BrokerRegistration, 'brokerId' | 'brokerEpoch'>,
  change: Partial<BrokerRegistrationChangeRecord>,
): BrokerRegistrationChangeRecord {
  return {
    type: 'BrokerRegistrationChangeRecord',
    brokerId: broker.brokerId,
    brokerEpoch: broker.brokerEpoch,
    fenced: 0,
    inControlledShutdown: 0,
    logDirs: [],
    cordonedLogDirs: null,
    ...change,
  }
}

type State = Pick<ControllerState, 'image' | 'defaults'>

/** REPL-20: removes the broker from every ISR and leadership. */
export function fenceRecords(state: State, broker: BrokerRegistration): MetadataRecord[] {
  return [registrationChange(broker, { fenced: 1 }), ...brokerRemovalRecords(state, broker.brokerId)]
}

/** Unfences the broker, and tries to elect a leader for each leaderless partition of which it has a replica. */
export function unfenceRecords(state: State, broker: BrokerRegistration): MetadataRecord[] {
  const records: MetadataRecord[] = [registrationChange(broker, { fenced: -1 })]
  const leaderless = partitionsWhere(
    state.image,
    partition => partition.leader === noLeader && partition.replicas.includes(broker.brokerId),
  )
  // `alive` lets the election count the broker as unfenced, although the metadata image doesn't show that yet.
  appendPartitionChanges(records, leaderless, topic => changeContext(state, topic, { alive: broker.brokerId }))
  return records
}

/** REPL-19: like fencing, but the broker continues to serve until no client needs it. */
export function controlledShutdownRecords(state: State, broker: BrokerRegistration): MetadataRecord[] {
  const registrationRecords: MetadataRecord[] = broker.inControlledShutdown
    ? []
    : [registrationChange(broker, { inControlledShutdown: 1 })]
  return [...registrationRecords, ...brokerRemovalRecords(state, broker.brokerId)]
}

/** LEAD-06: removes the broker from every ISR and ELR (eligible leader replicas), because it may have lost unflushed records. */
export function uncleanShutdownRecords(state: State, brokerId: number): MetadataRecord[] {
  const records: MetadataRecord[] = []
  const affected = partitionsWhere(
    state.image,
    partition => partition.isr.includes(brokerId) || partition.eligibleLeaderReplicas.includes(brokerId),
  )
  appendPartitionChanges(
    records,
    affected,
    topic => changeContext(state, topic, { removed: brokerId }),
    partition => ({ isr: partition.isr.filter(replica => replica !== brokerId), uncleanShutdownReplicas: [brokerId] }),
  )
  return records
}

/** Partition changes that remove `brokerId` from ISRs and leaderships. */
export function brokerRemovalRecords(state: State, brokerId: number): MetadataRecord[] {
  const records: MetadataRecord[] = []
  const affected = partitionsWhere(state.image, partition => partition.isr.includes(brokerId) || partition.leader === brokerId)
  appendPartitionChanges(
    records,
    affected,
    topic => changeContext(state, topic, { removed: brokerId }),
    partition => ({ isr: partition.isr.filter(replica => replica !== brokerId) }),
  )
  return records
}

/** DISK-38: removes the broker's replicas in these directories from their ISR and ELR, as after an unclean shutdown. */
export function offlineDirectoryRecords(state: State, brokerId: number, directoryIds: ReadonlySet<string>): MetadataRecord[] {
  const records: MetadataRecord[] = []
  const isAffected = (partition: PartitionImage): boolean => {
    const directory = partition.directories[partition.replicas.indexOf(brokerId)]
    const isInIsrOrElr = partition.isr.includes(brokerId) || partition.eligibleLeaderReplicas.includes(brokerId)
    return isInIsrOrElr && directory !== undefined && directoryIds.has(directory)
  }
  appendPartitionChanges(
    records,
    partitionsWhere(state.image, isAffected),
    topic => changeContext(state, topic, { removed: brokerId }),
    partition => ({ isr: partition.isr.filter(replica => replica !== brokerId), uncleanShutdownReplicas: [brokerId] }),
  )
  return records
}

/**
 * Appends a record to `records` for each partition that changes. The context of a topic says which brokers may become leader.
 * Without `requestChange`, only the election of a leader is attempted.
 */
function appendPartitionChanges(
  records: MetadataRecord[],
  partitions: Iterable<{ topic: TopicImage; partition: PartitionImage }>,
  createContext: (topic: TopicImage) => ChangeContext,
  requestChange: (partition: PartitionImage) => WantedChange = () => ({}),
): void {
  let current: { topic: TopicImage; context: ChangeContext } | undefined
  for (const { topic, partition } of partitions) {
    if (current?.topic !== topic) current = { topic, context: createContext(topic) }
    const record = changeRecordFor(partition, current.context, requestChange(partition))
    if (record !== undefined) records.push(record)
  }
}

export function hasLeaderships(state: Pick<ControllerState, 'image'>, brokerId: number): boolean {
  for (const _ of partitionsWhere(state.image, partition => partition.leader === brokerId)) return true
  return false
}
