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
const namedMax = 3

/**
 * The broker's side of recovering from lost records. It reports log ends while the controller has to compare them (LEAD-07), and tracks
 * each replica with missing records (DISK-42) until it has fetched them again, or it is clear that no replica has them.
 */
export class ReplicaRecovery {
  readonly #options: ReplicaRecoveryOptions
  readonly #awaitingElection = new Set<Partition>()
  /** The replicas with missing records, and the leader epoch in which their partition last needed unclean recovery, if it did. */
  readonly #damaged = new Map<Partition, number | undefined>()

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
    this.#damaged.delete(replica)
  }

  /** One warning for all replicas that depend on the others, because a lost directory can hold thousands. */
  warnOfMissingRecords(): void {
    const replicas = [...this.#damaged.keys()].filter(replica => replica.assignment.replicas.length > 1)
    if (replicas.length === 0) return
    const named = replicas
      .slice(0, namedMax)
      .map(({ topic, partition, log }) => `${topic}-${partition} (${describeRanges(log.missing)})`)
    this.#options.logger.write('warn', 'log.records-missing', {
      partitions: named.join(', '),
      more: replicas.length - named.length,
    })
  }

  readonly #listLogEnds = (): LogEndReport[] =>
    [...this.#awaitingElection].filter(replica => !replica.isOffline).map(describeLogEnd)

  #advanceRepair(replica: Partition, state: PartitionImage): void {
    const { nodeId, logger } = this.#options
    const recoveryEpoch = needsUncleanRecovery(state) ? state.leaderEpoch : this.#damaged.get(replica)
    this.#damaged.set(replica, recoveryEpoch)
    if (state.leader === noLeader) return
    if (state.leader === nodeId) return this.#finishRepair(replica, findLostAtLeader(replica))
    if (state.isr.includes(nodeId)) return this.#finishRepair(replica, findLostAtFollower(replica, recoveryEpoch))
    if (!replica.log.missing.some(isGap)) return
    const directory = replica.truncateToFirstGap()
    if (directory !== undefined)
      logger.write('warn', 'log.refetching', { topic: replica.topic, partition: replica.partition, directory })
  }

  #finishRepair(replica: Partition, gone: readonly MissingRange[]): void {
    const { logger } = this.#options
    const { topic, partition } = replica
    if (gone.length === 0) logger.write('info', 'log.records-recovered', { topic, partition })
    else logger.write('error', 'log.records-lost', { topic, partition, offsets: describeRanges(gone) })
    replica.log.settleMissing()
    this.#damaged.delete(replica)
  }
}

function describeLogEnd({ topicId, partition, leaderEpoch, log }: Partition): LogEndReport {
  const lastGap = log.missing.findLast(isGap)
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
