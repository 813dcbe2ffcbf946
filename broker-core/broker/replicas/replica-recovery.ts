// The broker's side of recovering from lost records. At startup, each log lists the offset ranges that it has lost in `log.missing`.
// A range is either a gap, which has records after it, or a missing end of the log.
// Example: a follower has lost the segment with offsets 100 to 199, which leaves a gap in its log. It truncates to 100 and fetches
// from the leader again. When it is back in the ISR, the repair is finished, and `log.records-recovered` is logged. If the replica
// becomes leader instead, nobody can supply the records, and `log.records-lost` is logged.
// If no replica of a partition is known to be complete, the partition needs unclean recovery (KIP-966): each broker reports where its
// log ends, and the controller elects the most complete replica.

import type { Logger } from '../../kafka/env/logger.ts'
import type { PartitionImage } from '../controller/image.ts'
import type { LogEndReport } from '../controller/log-end-reports.ts'
import { noLeader } from '../controller/metadata-records.ts'
import { needsUncleanRecovery } from '../controller/partition-change.ts'
import type { Partition } from '../replication/partition.ts'
import { describeRanges, isGap, type MissingRange } from '../storage/recovery/missing-ranges.ts'

interface ReplicaRecoveryOptions {
  readonly nodeId: number
  readonly logger: Logger
  /** Sends the log ends to the controller. `reports` returns the current ones whenever it is called. */
  reportLogEnds(reports: () => readonly LogEndReport[]): void
}

/** What is remembered about a replica while it has missing records. */
interface Repair {
  /** The last leader epoch in which the partition needed unclean recovery; undefined if it has not needed one. */
  readonly uncleanRecoveryEpoch: number | undefined
}

/** How many partitions a warning names. */
const listedPartitionsMax = 3
const noEpoch = -1

/**
 * Tracks each replica with missing records until they are recovered or known to be lost (DISK-42). It also reports log ends to
 * the controller while a partition needs unclean recovery (LEAD-07).
 */
export class ReplicaRecovery {
  readonly #options: ReplicaRecoveryOptions
  readonly #awaitingElection = new Set<Partition>()
  /** The replicas with missing records. */
  readonly #damagedReplicas = new Map<Partition, Repair>()

  constructor(options: ReplicaRecoveryOptions) {
    this.#options = options
  }

  /** To be called after the replica has applied `state`, and before it fetches from a new leader. */
  update(replica: Partition, state: PartitionImage): void {
    if (replica.log.missing.length > 0) this.#advanceRepair(replica, state)
    if (!needsUncleanRecovery(state)) {
      this.#awaitingElection.delete(replica)
      return
    }
    this.#awaitingElection.add(replica)
    this.#options.reportLogEnds(this.#listLogEnds)
  }

  forget(replica: Partition): void {
    this.#awaitingElection.delete(replica)
    this.#damagedReplicas.delete(replica)
  }

  /**
   * Warns of the damaged replicas that may get their records back from another replica. There is one warning for all of them,
   * because a lost directory can hold thousands.
   */
  warnOfMissingRecords(): void {
    const replicas = [...this.#damagedReplicas.keys()].filter(replica => replica.assignment.replicas.length > 1)
    if (replicas.length === 0) return
    const descriptions = replicas
      .slice(0, listedPartitionsMax)
      .map(({ topic, partition, log }) => `${topic}-${partition} (${describeRanges(log.missing)})`)
    this.#options.logger.write('warn', 'log.records-missing', {
      partitions: descriptions.join(', '),
      more: replicas.length - descriptions.length,
    })
  }

  readonly #listLogEnds = (): LogEndReport[] =>
    [...this.#awaitingElection].filter(replica => !replica.isOffline).map(describeLogEnd)

  /** A repair ends when the replica is the leader or in the ISR, because it will then get no more of its missing records back. */
  #advanceRepair(replica: Partition, state: PartitionImage): void {
    const { nodeId } = this.#options
    const earlierEpoch = this.#damagedReplicas.get(replica)?.uncleanRecoveryEpoch
    const repair = { uncleanRecoveryEpoch: needsUncleanRecovery(state) ? state.leaderEpoch : earlierEpoch }
    this.#damagedReplicas.set(replica, repair)
    if (state.leader === noLeader) return
    if (state.leader === nodeId) return this.#finishRepair(replica, findLostAtLeader(replica))
    if (state.isr.includes(nodeId)) return this.#finishRepair(replica, findLostAtFollower(replica, repair))
    // This follower is out of sync. A missing end comes back through normal fetching, but a gap does not.
    if (replica.log.missing.some(isGap)) this.#refetchFromFirstGap(replica)
  }

  /** Truncates the log, so that fetching resumes at the gap. Any records that this removes are kept in a backup directory. */
  #refetchFromFirstGap(replica: Partition): void {
    const { logger } = this.#options
    const backupDirectory = replica.truncateToFirstGap()
    if (backupDirectory !== undefined)
      logger.write('warn', 'log.refetching', { topic: replica.topic, partition: replica.partition, directory: backupDirectory })
  }

  #finishRepair(replica: Partition, lostRanges: readonly MissingRange[]): void {
    const { logger } = this.#options
    const { topic, partition } = replica
    if (lostRanges.length === 0) logger.write('info', 'log.records-recovered', { topic, partition })
    else logger.write('error', 'log.records-lost', { topic, partition, offsets: describeRanges(lostRanges) })
    replica.log.resolveMissingRanges()
    this.#damagedReplicas.delete(replica)
  }
}

function describeLogEnd({ topicId, partition, leaderEpoch, log }: Partition): LogEndReport {
  const lastGap = log.missing.findLast(isGap)
  // A log with a gap reports only its committed part, so that an intact replica which has that part wins the election.
  // That part ends at the high watermark, but is never taken to end before the last gap does.
  const endOffset = lastGap === undefined ? log.logEndOffset : Math.max(log.highWatermark, lastGap.to)
  const lastEpoch = log.epochOfOffset(endOffset - 1) ?? noEpoch
  return {
    topicId,
    partition,
    leaderEpoch,
    lastEpoch,
    endOffset,
    logEndOffset: log.logEndOffset,
    hasLostRecords: log.missing.length > 0,
  }
}

/** Returns the ranges that a new leader still lacks. It may have fetched some of the missing records while it was a follower. */
function findLostAtLeader({ log }: Partition): MissingRange[] {
  return log.missing.flatMap(range => {
    if (isGap(range)) return [range]
    const from = Math.max(range.from, log.logEndOffset)
    // For an `open-end` range it is unknown how far the log once reached, so it can never be shown to be complete.
    const isStillMissing = range.kind === 'open-end' || from < range.to
    return isStillMissing ? [{ ...range, from }] : []
  })
}

/**
 * Returns the ranges that a follower still lacks when it is in sync again. A leader from a clean election has all committed
 * records. A leader from unclean recovery has only the records below the offset at which its own epoch began.
 */
function findLostAtFollower({ log }: Partition, { uncleanRecoveryEpoch }: Repair): MissingRange[] {
  if (uncleanRecoveryEpoch === undefined) return []
  // The election raised the leader epoch, so the new leader's epoch begins where this one ends.
  const { endOffset } = log.endOffsetOfEpoch(uncleanRecoveryEpoch)
  const isEpochKnown = endOffset >= 0
  const recoveredEnd = isEpochKnown ? endOffset : log.logEndOffset
  return log.missing
    .filter(range => range.to > recoveredEnd)
    .map(range => ({ ...range, from: Math.max(range.from, recoveredEnd) }))
}
