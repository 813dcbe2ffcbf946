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
 * Returns the elections that the heartbeat of `brokerId` makes possible. `reports` is undefined for a broker that never sends
 * any. As in Kafka, that broker is elected for the partitions that it led last.
 */
export function uncleanRecoveryRecords(
  state: ControllerState,
  brokerId: number,
  reports: readonly LogEndReport[] | undefined,
): MetadataRecord[] {
  if (reports === undefined) {
    const partitionsLedLast = partitionsWhere(
      state.image,
      partition => needsUncleanRecovery(partition) && findLastLeader(partition) === brokerId,
    )
    return [...partitionsLedLast].flatMap(({ topic, partition }) => elect(state, topic, partition, brokerId))
  }
  return reports.flatMap(report => {
    const topic = state.image.topicsById.get(report.topicId)
    const partition = topic?.partitions[report.partition]
    if (topic === undefined || partition === undefined || !needsUncleanRecovery(partition)) return []
    return elect(state, topic, partition, chooseLeader(state, topic, partition))
  })
}

function elect(
  state: ControllerState,
  topic: TopicImage,
  partition: PartitionImage,
  leader: number | undefined,
): MetadataRecord[] {
  if (leader === undefined || !partition.replicas.includes(leader)) return []
  const record = changeRecordFor(partition, changeContext(state, topic, { election: 'online' }), { recoveredLeader: leader })
  return record === undefined ? [] : [record]
}

/**
 * Returns the broker to elect, or undefined to wait for more reports. It always waits for the last leader. It waits for the other
 * replicas too, unless the last leader knows of no loss and has been back for a session timeout.
 */
function chooseLeader(state: ControllerState, { topicId }: TopicImage, partition: PartitionImage): number | undefined {
  const { defaults, image, sessions } = state
  const candidates = partition.replicas.flatMap((brokerId): Candidate[] => {
    const report = sessions.logEnd(brokerId, topicId, partition.partition)
    return report?.leaderEpoch === partition.leaderEpoch ? [{ ...report, brokerId }] : []
  })
  const lastLeaderId = findLastLeader(partition)
  const hasEveryReplicaReported = candidates.length === partition.replicas.length
  if (lastLeaderId === undefined) return hasEveryReplicaReported ? findMostComplete(candidates) : undefined
  const lastLeader = candidates.find(candidate => candidate.brokerId === lastLeaderId)
  if (lastLeader === undefined) return undefined
  const registeredReplicas = partition.replicas.filter(brokerId => image.brokers.has(brokerId))
  const hasAllReports = candidates.length >= registeredReplicas.length
  // A loss can go unnoticed, so brokers that start together get some time to report even if the last leader looks intact.
  const trustsLastLeader = !lastLeader.hasLostRecords && sessions.ageMs(lastLeaderId) >= defaults.sessionTimeoutMs
  // The last leader is listed first, so that it wins a tie.
  return hasAllReports || trustsLastLeader ? findMostComplete([lastLeader, ...candidates]) : undefined
}

/** Returns the broker id of the candidate with the most complete log. Among equals, the first one wins. */
const findMostComplete = (candidates: readonly Candidate[]): number =>
  candidates.reduce((best, other) => (isMoreComplete(other, best) ? other : best)).brokerId

function isMoreComplete(report: LogEndReport, other: LogEndReport): boolean {
  // If both logs have lost records, the longer one wins, so that no offset is used twice. `logEndOffset` is the real end of a
  // log, whereas `endOffset` covers only the committed part of a log with a gap.
  if (report.hasLostRecords && other.hasLostRecords && report.logEndOffset !== other.logEndOffset)
    return report.logEndOffset > other.logEndOffset
  // A log whose records have all expired has no epoch, but its end offset still counts.
  const haveEpochs = report.lastEpoch >= 0 && other.lastEpoch >= 0
  if (haveEpochs && report.lastEpoch !== other.lastEpoch) return report.lastEpoch > other.lastEpoch
  if (report.endOffset !== other.endOffset) return report.endOffset > other.endOffset
  return other.hasLostRecords && !report.hasLostRecords
}
