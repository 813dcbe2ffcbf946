// The share coordinator (KIP-932) stores the delivery state of share partitions in `__share_group_state`. A "shard" runs its state
// machine for one partition of that topic. `ask` sends a shard a command, and `query` only reads its state. The last argument of both
// builds the response if the shard itself fails, for example with NOT_COORDINATOR.
import type { KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ShareStateRecord } from '../../../kafka/protocol/persisted/share/share-record.ts'
import type { CoordinatorMetadata, FactLog, PartitionLeadership } from '../ports.ts'
import type { Ticket } from '../runtime/machine.ts'
import { partitionFor } from '../runtime/partitioner.ts'
import { defaultShardLimits, type Shard, type ShardPorts } from '../runtime/shard.ts'
import { Shards } from '../runtime/shards.ts'
import { type ShareStateCommand, shareStateMachine, type ShareStateRequest } from './machine.ts'
import type { ShareStateSettings } from './settings.ts'
import { shareKey, shareStateTopic } from './share-key.ts'
import type { SharePartitionState, ShareStates } from './state.ts'
import type { SharePartitionId, ShareStateStore, ShareStateSummary, StoreAnswer } from './store.ts'

/**
 * Serves the share partitions whose state is in a partition of `__share_group_state` that this broker leads. A request for any other
 * gets NOT_COORDINATOR, and is not retried here.
 */
export interface ShareCoordinator extends ShareStateStore {
  readonly leadership: PartitionLeadership
  close(): void
}

type Ports = ShardPorts & { readonly metadata: CoordinatorMetadata }
type ShareShard = Shard<ShareStates, ShareStateCommand, ShareStateRecord, never>
type ShareShards = Shards<ShareStates, ShareStateCommand, ShareStateRecord, never>

export function startShareCoordinator(ports: Ports, settings: ShareStateSettings): ShareCoordinator {
  const { metadata } = ports
  const machine = shareStateMachine(settings.updatesPerSnapshot)
  const shards: ShareShards = new Shards({
    machine: () => machine,
    ports,
    partitionOf(key) {
      const topic = metadata.topic(shareStateTopic)
      return topic && partitionFor(key, topic.partitionCount)
    },
    // This state machine has no side effects to perform.
    perform() {},
    limits: { ...defaultShardLimits, commitTimeoutMs: settings.writeTimeoutMs },
  })
  const stopCleanup = startCleanup(shards, ports, settings.pruneIntervalMs)
  return {
    ...createStore(shards, metadata),
    leadership: shards,
    close() {
      stopCleanup()
      shards.close()
    },
  }
}

const toErrorResponse = (error: KafkaErrorName) => ({ error }) as StoreAnswer<never>
/** A command is a request with a ticket: the id that the shard assigns to it, and by which the state machine addresses the response. */
const toCommandFactory = (request: ShareStateRequest) => (ticket: number) => ({ ticket: ticket as Ticket<never>, request })

function createStore(shards: ShareShards, metadata: CoordinatorMetadata): ShareStateStore {
  function ifPartitionExists<Value>(
    id: SharePartitionId,
    run: (key: string) => Promise<StoreAnswer<Value>>,
  ): Promise<StoreAnswer<Value>> {
    if (id.partition < 0) return Promise.resolve({ error: 'INVALID_REQUEST', message: 'The partition is negative.' })
    const isKnown = id.partition < (metadata.topicById(id.topicId)?.partitionCount ?? 0)
    return isKnown ? run(shareKey(id)) : Promise.resolve({ error: 'UNKNOWN_TOPIC_OR_PARTITION' })
  }
  const send = <Value>(request: ShareStateRequest & { readonly id: SharePartitionId }) =>
    ifPartitionExists<Value>(request.id, key => shards.ask<StoreAnswer<Value>>(key, toCommandFactory(request), toErrorResponse))
  return {
    read: (id, leaderEpoch) => send({ kind: 'read', id, leaderEpoch }),
    write: (id, change) => send({ kind: 'write', id, change }),
    initialize: (id, start) => send({ kind: 'initialize', id, start }),
    delete: id => send({ kind: 'delete', id }),
    summary: id => ifPartitionExists(id, key => shards.query(key, states => summarize(states.get(key)), toErrorResponse)),
  }
}

/** As in Kafka, a share partition that was never initialized has a summary with default values, instead of an error. */
const summarize = (state: SharePartitionState | undefined): StoreAnswer<ShareStateSummary> => ({
  error: 'NONE',
  stateEpoch: state?.stateEpoch ?? 0,
  leaderEpoch: state?.leaderEpoch ?? 0,
  startOffset: state?.startOffset ?? -1,
  deliveryCompleteCount: state?.deliveryCompleteCount ?? -1,
})

/**
 * Removes the state of a topic as soon as it is deleted, and prunes each shard's log periodically. The removal is repeated before each
 * pruning, in case a shard could not write the first time. Returns a function that stops both.
 */
function startCleanup(shards: ShareShards, { metadata, timers }: Ports, intervalMs: number): () => void {
  const isGone = (topicId: string): boolean => metadata.topicById(topicId) === undefined
  const removeDeletedTopics = (shard: ShareShard) =>
    shard.ask<StoreAnswer>(toCommandFactory({ kind: 'forget-topics', isGone }), toErrorResponse)
  const unwatch = metadata.watchTopics(({ deleted }) => {
    if (deleted.length > 0) for (const shard of shards.all()) void removeDeletedTopics(shard)
  })
  const cleanUp = (): void => {
    cancelTimer = timers.after(intervalMs, cleanUp)
    for (const shard of shards.all()) void removeDeletedTopics(shard).then(() => prune(shard, shard.log))
  }
  let cancelTimer = timers.after(intervalMs, cleanUp)
  return () => {
    cancelTimer()
    unwatch()
  }
}

/**
 * Writes a new snapshot of each share partition, and then deletes all earlier records (SH-21). A log with no more than one record per
 * share partition is left alone, because it would not get shorter.
 */
async function prune(shard: ShareShard, log: FactLog): Promise<void> {
  const sharePartitionCount = await shard.query<number | 'shard-failed'>(
    states => states.size,
    () => 'shard-failed',
  )
  if (sharePartitionCount === 'shard-failed') return
  const endOffset = log.logEndOffset
  const recordCount = endOffset - log.logStartOffset
  if (recordCount <= sharePartitionCount) return
  const { error } = await shard.ask<StoreAnswer>(toCommandFactory({ kind: 'snapshot-all' }), toErrorResponse)
  if (error === 'NONE') log.deleteBefore(endOffset)
}
