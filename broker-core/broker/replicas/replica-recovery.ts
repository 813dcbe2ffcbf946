// The broker's side of recovering from lost records. At startup, each log lists the offset ranges that it has lost in
// `log.missing`. A *gap* is such a range with records after it; other ranges are at the end of the log.
// Example: a follower has lost the segment with offsets 100 to 199. It truncates to 100 and fetches from the leader again. When
// it is back in the ISR, the repair is finished, and `log.records-recovered` is logged. If the replica becomes leader instead,
// nobody can supply the records, and `log.records-lost` is logged. Ids such as LEAD-07 refer to docs/rules.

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

/** How many partitions a warning names. */
const listedPartitionsMax = 3

/**
 * Tracks each replica with missing records until they are recovered or known to be lost (DISK-42). It also reports log ends to
 * the controller while a partition needs unclean recovery (LEAD-07).
 */
export class ReplicaRecovery {
  readonly #options: ReplicaRecoveryOptions
  readonly #awaitingElection = new Set<Partition>()
  /** The replicas with missing records, and the leader epoch in which their partition last needed unclean recovery, if it did. */
  readonly #damagedReplicas = new Map<Partition, number | undefined>()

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

  #advanceRepair(replica: Partition, state: PartitionImage): void {
    const { nodeId, logger } = this.#options
    const recoveryEpoch = needsUncleanRecovery(state) ? state.leaderEpoch : this.#damagedReplicas.get(replica)
    this.#damagedReplicas.set(replica, recoveryEpoch)
    if (state.leader === noLeader) return
    if (state.leader === nodeId) return this.#finishRepair(replica, findLostAtLeader(replica))
    if (state.isr.includes(nodeId)) return this.#finishRepair(replica, findLostAtFollower(replica, recoveryEpoch))
    if (!replica.log.missing.some(isGap)) return
    const directory = replica.truncateToFirstGap()
    if (directory !== undefined)
      logger.write('warn', 'log.refetching', { topic: replica.topic, partition: replica.partition, directory })
  }

  #finishRepair(replica: Partition, lostRanges: readonly MissingRange[]): void {
    const { logger } = this.#options
    const { topic, partition } = replica
    if (lostRanges.length === 0) logger.write('info', 'log.records-recovered', { topic, partition })
    else logger.write('error', 'log.records-lost', { topic, partition, offsets: describeRanges(lostRanges) })
    replica.log.settleMissing()
    this.#damagedReplicas.delete(replica)
  }
}

function describeLogEnd({ topicId, partition, leaderEpoch, log }: Partition): LogEndReport {
  const lastGap = log.missing.findLast(isGap)
  // A log with a gap reports only its committed part, so that an intact replica which has that part wins the election.
  const endOffset = lastGap === undefined ? log.logEndOffset : Math.max(log.highWatermark, lastGap.to)
  const lastEpoch = log.epochOfOffset(endOffset - 1) ?? -1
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
    return range.kind === 'open-end' || from < range.to ? [{ ...range, from }] : []
  })
}

/**
 * Returns the ranges that a follower still lacks when it is in sync again. A leader from a clean election has all committed
 * records. One from unclean recovery has only those below the offset where its epoch began.
 */
function findLostAtFollower({ log }: Partition, recoveryEpoch: number | undefined): MissingRange[] {
  if (recoveryEpoch === undefined) return []
  const { endOffset } = log.endOffsetOfEpoch(recoveryEpoch)
  const recoveredEnd = endOffset < 0 ? log.logEndOffset : endOffset
  return log.missing
    .filter(range => range.to > recoveredEnd)
    .map(range => ({ ...range, from: Math.max(range.from, recoveredEnd) }))
}
