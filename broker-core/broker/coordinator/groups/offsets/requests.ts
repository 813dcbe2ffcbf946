// The group coordinator's entry points for the requests on committed offsets.
// A *shard* is the state machine for a group's partition of `__consumer_offsets`. `ask` sends it a command, whose `ticket` identifies the
// waiting request, and `query` only reads. Their last argument builds the response for an error of the shard, such as NOT_COORDINATOR.

import type { KafkaErrorName } from '../../../../kafka/model/kafka-errors.ts'
import type { CommitOffsetsCommand, CommitReply, CompleteTransactionCommand, DeleteOffsetsCommand } from '../commands.ts'
import type { GroupShards } from '../machine.ts'
import { fetchOffsetsIn, type FetchedOffsets, type OffsetsToFetch } from './fetch.ts'

/** A command without the fields that the coordinator adds. */
type RequestFor<Command> = Omit<Command, 'kind' | 'ticket'>

export interface GroupOffsetRequests {
  /** Returns either one error for the whole request, or one per offset in the order of the request. */
  commitOffsets(request: RequestFor<CommitOffsetsCommand>): Promise<CommitReply>
  fetchOffsets(request: OffsetsToFetch): Promise<FetchedOffsets>
  deleteOffsets(request: RequestFor<DeleteOffsetsCommand>): Promise<CommitReply>
  /** WriteTxnMarkers for one partition of `__consumer_offsets`: commits or drops the producer's pending offsets, and writes the marker. */
  endTransaction(partition: number, marker: RequestFor<CompleteTransactionCommand>): Promise<KafkaErrorName>
}

const errorAsReply = (error: KafkaErrorName): KafkaErrorName => error

export function createGroupOffsetRequests(shards: GroupShards): GroupOffsetRequests {
  return {
    commitOffsets: request =>
      shards.ask<CommitReply>(request.groupId, ticket => ({ ...request, kind: 'commit-offsets', ticket }), errorAsReply),
    fetchOffsets: request =>
      shards.query<FetchedOffsets>(
        request.groupId,
        state => fetchOffsetsIn(state, request),
        error => ({ error, topics: [] }),
      ),
    deleteOffsets: request =>
      shards.ask<CommitReply>(request.groupId, ticket => ({ ...request, kind: 'delete-offsets', ticket }), errorAsReply),
    endTransaction(partition, marker) {
      const shard = shards.shard(partition)
      if (shard === undefined) return Promise.resolve<KafkaErrorName>('NOT_LEADER_OR_FOLLOWER')
      return shard.ask<KafkaErrorName>(ticket => ({ ...marker, kind: 'complete-transaction', ticket }), errorAsReply)
    },
  }
}
