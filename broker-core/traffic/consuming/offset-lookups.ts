// Observes ListOffsets requests, to tell when a consumer skips to the end of a partition. A Fetch request shows only an offset, and not
// why the consumer chose it. But a consumer with `auto.offset.reset=latest` first looks up the end offset, and then fetches exactly there.
import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { ResponseOf } from '../../kafka/protocol/api.ts'
import type { listOffsets } from '../../kafka/protocol/messages/02-list-offsets.ts'
import type { Client } from '../clients.ts'
import type { Exchange } from '../exchange.ts'
import type { PositionRow } from './positions.ts'

/** Returns a client's fetch positions in a topic, by partition. Undefined if it has not fetched from that topic. */
type FindPositions = (client: Client, topic: string) => ReadonlyMap<number, PositionRow> | undefined

/** The timestamp with which ListOffsets requests the end offset. */
const latestTimestamp = -1
/** Beyond this many entries, the oldest is dropped. */
const endOffsetsMax = 5_000

const toKey = (client: Client, topic: string, partition: number): string => `${client.id} ${topic} ${partition}`

export class OffsetLookups {
  readonly #findPositions: FindPositions
  /** The end offset that each client has last received for each partition. Offset 0 is not stored, since starting there skips nothing. */
  readonly #endOffsets = new Map<string, number>()

  constructor(findPositions: FindPositions) {
    this.#findPositions = findPositions
  }

  /** Whether `offset` is the end offset that the client has last looked up for the partition. */
  isKnownEnd(client: Client, topic: string, partition: number, offset: number): boolean {
    return this.#endOffsets.get(toKey(client, topic, partition)) === offset
  }

  /** Call this for every ListOffsets response. */
  record({ client, request }: Exchange<typeof listOffsets>, response: ResponseOf<typeof listOffsets> | undefined): void {
    for (const { name: topic, partitions } of request.topics) {
      const positions = this.#findPositions(client, topic)
      const results = response?.topics.find(it => it.name === topic)?.partitions ?? []
      const offsetsByPartition = new Map<number, number>(results.map(it => [it.partitionIndex, it.offset]))
      for (const { partitionIndex, timestamp } of partitions) {
        const requestsEnd = timestamp === latestTimestamp
        const offset = offsetsByPartition.get(partitionIndex) ?? 0
        if (requestsEnd && offset > 0) setNewest(this.#endOffsets, toKey(client, topic, partitionIndex), offset, endOffsetsMax)
        // After OFFSET_OUT_OF_RANGE, a position has a pending reset. This lookup reveals whether the consumer resets to the end.
        const pendingReset = positions?.get(partitionIndex)?.pendingReset
        if (pendingReset) pendingReset.isToEnd = requestsEnd
      }
    }
  }
}
