// Searches the target topic of a replay for records that were already replayed, so that they are not sent twice. Such records have a
// header that identifies their dead-letter record. Unlike this app's own list of replays, this also finds those of other users.
import { KafkaClientError } from '../../../broker-core/client/client-error.ts'
import { reasonOf } from '../../base/failures.ts'
import { toReadRange } from '../../records/search/record-selection.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { createChunkHandler, type DeadLetterReader, selectCommitted } from './dead-letter-records.ts'
import { parseReplayHeader } from './error-headers.ts'

const searchedRecordsMax = 200_000
/** The clock of the machine that replayed the records may be behind. */
const clockSkewMarginMs = 3_600_000

export interface TargetSearch {
  /** The time at which each record was replayed, by dead-letter id. */
  readonly replayTimesById: ReadonlyMap<string, number>
  /** Why the search may have missed some replays. Undefined if it was complete. */
  readonly incompleteReason: string | undefined
}

/** Finds the records in `target` that were replayed from `deadLetterTopic` since `sinceMs`. Only the newest records are searched. */
export async function findEarlierReplays(
  target: DeadLetterReader,
  deadLetterTopic: string,
  sinceMs: number,
): Promise<TargetSearch> {
  const replayTimesById = new Map<string, number>()
  try {
    const start = { kind: 'time', timestampMs: Math.max(0, sinceMs - clockSkewMarginMs) } as const
    // Finds the offset ranges of the newest records since `start`, in read_committed mode. `read` then fetches them.
    const selection = await selectCommitted(target, { start, newest: searchedRecordsMax })
    const { ranges, read, olderOffsets: offsetCountBeyondLimit, unreadable: unreadableReason } = selection
    const onChunk = createChunkHandler(target.client, (_partition, records) => {
      for (const { headers, timestampMs } of records) {
        const replayHeader = parseReplayHeader(headers)
        if (replayHeader?.topic === deadLetterTopic) replayTimesById.set(replayHeader.id, timestampMs)
      }
    })
    await read(ranges.map(toReadRange), onChunk)
    const reason =
      offsetCountBeyondLimit > 0 ? `was only searched in its newest ${formatCount(searchedRecordsMax)} records` : unreadableReason
    return { replayTimesById, incompleteReason: reason === null ? undefined : `${target.topic} ${reason}` }
  } catch (error) {
    if (!(error instanceof KafkaClientError) || target.signal.aborted) throw error
    return { replayTimesById, incompleteReason: `${target.topic} could not be searched: ${reasonOf(error)}` }
  }
}
