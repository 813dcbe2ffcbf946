// Unclean recovery (KIP-966, LEAD-07 in docs/rules) elects a leader for a partition of which no replica is known to have all
// committed records. Each broker reports the end of its log in its heartbeats, and the replica with the most complete log is
// elected. Example: after a power failure, broker 1 reports epoch 4 and offset 900, broker 2 epoch 5 and offset 850, and broker 3
// epoch 5 and offset 870. Broker 3 is elected: the later epoch wins, and then the higher offset.

import type { ControllerState } from '../controller.ts'
import type { PartitionImage, TopicImage } from '../image.ts'
import type { LogEndReport } from '../log-end-reports.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { changeRecordFor, findLastLeader, needsUncleanRecovery } from '../partition-change.ts'
import { changeContext, partitionsWhere } from './decision.ts'

/** A replica that has reported its log end in the partition's current leader epoch. */
interface Candidate extends LogEndReport {
  readonly brokerId: number
}

/**
 * Returns the metadata records for the elections that a heartbeat of `brokerId` makes possible. `reports` has the log ends in that
 * heartbeat, and is undefined for a broker that does not support such reports.
 */
export function uncleanRecoveryRecords(
  state: ControllerState,
  brokerId: number,
  reports: readonly LogEndReport[] | undefined,
): MetadataRecord[] {
  return reports === undefined ? electAsLastLeader(state, brokerId) : electByLogEnds(state, reports)
}

/** Without reports there are no logs to compare. As in Kafka, the broker is elected for the partitions that it led last. */
function electAsLastLeader(state: ControllerState, brokerId: number): MetadataRecord[] {
  const partitionsLedLast = partitionsWhere(
    state.image,
    partition => needsUncleanRecovery(partition) && findLastLeader(partition) === brokerId,
  )
  return [...partitionsLedLast].flatMap(({ topic, partition }) => elect(state, topic, partition, brokerId))
}

function electByLogEnds(state: ControllerState, reports: readonly LogEndReport[]): MetadataRecord[] {
  return reports.flatMap(report => {
    const topic = state.image.topicsById.get(report.topicId)
    const partition = topic?.partitions[report.partition]
    if (topic === undefined || partition === undefined || !needsUncleanRecovery(partition)) return []
    return elect(state, topic, partition, chooseLeader(state, topic, partition))
  })
}

/** Returns the record that makes `leader` the partition's leader, or no record if nothing changes. */
function elect(
  state: ControllerState,
  topic: TopicImage,
  partition: PartitionImage,
  leader: number | undefined,
): MetadataRecord[] {
  if (leader === undefined || !partition.replicas.includes(leader)) return []
  // `online` is the normal kind of election. Unlike an `unclean` one, it never falls back to an arbitrary live replica.
  const context = changeContext(state, topic, { election: 'online' })
  const record = changeRecordFor(partition, context, { recoveredLeader: leader })
  return record === undefined ? [] : [record]
}

/** Returns the broker to elect, or undefined to wait for more reports. */
function chooseLeader(state: ControllerState, topic: TopicImage, partition: PartitionImage): number | undefined {
  const candidates = listCandidates(state, topic, partition)
  const lastLeaderId = findLastLeader(partition)
  // If the last leader is unknown, any replica could be the most complete one, so all of them must report.
  if (lastLeaderId === undefined)
    return candidates.length === partition.replicas.length ? findMostComplete(candidates) : undefined
  // Otherwise, the last leader's report is always required.
  const lastLeader = candidates.find(candidate => candidate.brokerId === lastLeaderId)
  if (lastLeader === undefined) return undefined
  // Wait for the other replicas too, except for those whose brokers have been unregistered.
  const registeredReplicas = partition.replicas.filter(brokerId => state.image.brokers.has(brokerId))
  const areReportsMissing = candidates.length < registeredReplicas.length
  if (areReportsMissing && !canStopWaitingForFollowers(state, lastLeader)) return undefined
  // The last leader is listed first, so that it wins a tie.
  return findMostComplete([lastLeader, ...candidates])
}

/** The brokers' heartbeat sessions remember the latest report of each replica. */
const listCandidates = ({ sessions }: ControllerState, { topicId }: TopicImage, partition: PartitionImage): Candidate[] =>
  partition.replicas.flatMap(brokerId => {
    const report = sessions.logEnd(brokerId, topicId, partition.partition)
    return report?.leaderEpoch === partition.leaderEpoch ? [{ ...report, brokerId }] : []
  })

/**
 * The election may go ahead without the followers' reports if the last leader knows of no lost records, and has been back for one session
 * timeout. That delay lets followers that start at about the same time report, in case the leader's loss went unnoticed.
 */
const canStopWaitingForFollowers = ({ sessions, defaults }: ControllerState, lastLeader: Candidate): boolean =>
  !lastLeader.hasLostRecords && sessions.ageMs(lastLeader.brokerId) >= defaults.sessionTimeoutMs

/** Returns the broker id of the candidate with the most complete log. Among equals, the first one wins. */
const findMostComplete = (candidates: readonly Candidate[]): number =>
  candidates.reduce((best, other) => (isMoreComplete(other, best) ? other : best)).brokerId

/**
 * Normally the later epoch wins, then the higher `endOffset`, and then the log that has lost no records.
 * `endOffset` is usually the real end of the log, `logEndOffset`. But a log that lacks records before its end, as after losing a
 * segment, reports only the end of its committed part. That lets an intact replica win against it.
 */
function isMoreComplete(report: LogEndReport, other: LogEndReport): boolean {
  // If neither log is intact, the higher real end wins. A shorter log would assign offsets again that have already been used.
  const areBothDamaged = report.hasLostRecords && other.hasLostRecords
  if (areBothDamaged && report.logEndOffset !== other.logEndOffset) return report.logEndOffset > other.logEndOffset
  // A log whose records have all expired has no epoch (-1), but its end offset still counts.
  const haveEpochs = report.lastEpoch >= 0 && other.lastEpoch >= 0
  if (haveEpochs && report.lastEpoch !== other.lastEpoch) return report.lastEpoch > other.lastEpoch
  if (report.endOffset !== other.endOffset) return report.endOffset > other.endOffset
  return other.hasLostRecords && !report.hasLostRecords
}
