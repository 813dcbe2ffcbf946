// Finds out whether an offset once held a record that was lost in a leader change. The record is identified by its leader epoch.
// Example: the leader of epoch 3 appended a record at offset 50, and failed before it was replicated. In the new leader's log, epoch 3
// ends before offset 50. So epoch 3 is *lost* at that offset, which may now hold a different record.
import type { KafkaClient, RetryOptions } from '../../../broker-core/client/kafka-client.ts'
import type { PartitionPosition } from '../../contract/views/findings.ts'
import { wasTruncatedAt } from './read-log-state.ts'
import type { LogAtOffset, RecordEvidence } from './record-evidence.ts'

interface LostEpochQuery {
  readonly position: PartitionPosition
  /** The epoch of the record that the user has asked about, if it is known. */
  readonly requestedEpoch: number | null
  /** What the log holds at the offset now. */
  readonly log: LogAtOffset
  /** The requests that the brokers have observed for the offset. */
  readonly observed: RecordEvidence['observed']
  /** Called if an epoch cannot be checked, which then does not count as lost. It may throw to end the search. */
  readonly onFailure: (error: unknown) => null
}

/** Kafka's value for an unknown leader epoch. */
const noEpoch = -1

/** Returns the earlier leader epochs that had a record at the offset, which a later leader has truncated. */
export async function findLostEpochs(client: KafkaClient, query: LostEpochQuery, options: RetryOptions): Promise<number[]> {
  const lostEpochs: number[] = []
  for (const epoch of listEpochsToCheck(client, query)) {
    const wasTruncated = await wasTruncatedAt(client, query.position, epoch, options).catch(query.onFailure)
    if (wasTruncated) lostEpochs.push(epoch)
  }
  return lostEpochs
}

/** Lists the past epochs that are known to have had a record at the offset, except for the epoch of the record that is there now. */
function listEpochsToCheck(client: KafkaClient, { position, requestedEpoch, log, observed }: LostEpochQuery): number[] {
  const appendedEpochs = observed.brokers.flatMap(broker => broker.appends.map(append => append.source.leaderEpoch))
  const knownEpochs = new Set([...appendedEpochs, requestedEpoch ?? noEpoch])
  const currentEpoch = client.cluster().topics.get(position.topic)?.partitions[position.partition]?.leaderEpoch ?? noEpoch
  return [...knownEpochs].filter(epoch => epoch > noEpoch && epoch < currentEpoch && epoch !== log.leaderEpoch)
}
