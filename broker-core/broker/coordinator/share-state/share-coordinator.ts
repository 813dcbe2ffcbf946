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
 * The share partitions whose partition of `__share_group_state` this broker leads. All others get NOT_COORDINATOR, and nothing is
 * tried again.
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
    perform() {},
    limits: { ...defaultShardLimits, commitTimeoutMs: settings.writeTimeoutMs },
  })
  const stopTidying = keepTidy(shards, ports, settings.pruneIntervalMs)
  return {
    ...requests(shards, metadata),
    leadership: shards,
    close() {
      stopTidying()
      shards.close()
    },
  }
}

const refusal = (error: KafkaErrorName) => ({ error }) as StoreAnswer<never>
const commandOf = (request: ShareStateRequest) => (ticket: number) => ({ ticket: ticket as Ticket<never>, request })

function requests(shards: ShareShards, metadata: CoordinatorMetadata): ShareStateStore {
  function ifKnown<Value>(id: SharePartitionId, run: (key: string) => Promise<StoreAnswer<Value>>): Promise<StoreAnswer<Value>> {
    if (id.partition < 0) return Promise.resolve({ error: 'INVALID_REQUEST', message: 'The partition is negative.' })
    const isKnown = id.partition < (metadata.topicById(id.topicId)?.partitionCount ?? 0)
    return isKnown ? run(shareKey(id)) : Promise.resolve({ error: 'UNKNOWN_TOPIC_OR_PARTITION' })
  }
  const ask = <Value>(request: ShareStateRequest & { readonly id: SharePartitionId }) =>
    ifKnown<Value>(request.id, key => shards.ask<StoreAnswer<Value>>(key, commandOf(request), refusal))
  return {
    read: (id, leaderEpoch) => ask({ kind: 'read', id, leaderEpoch }),
    write: (id, change) => ask({ kind: 'write', id, change }),
    initialize: (id, start) => ask({ kind: 'initialize', id, start }),
    delete: id => ask({ kind: 'delete', id }),
    summary: id => ifKnown(id, key => shards.query(key, states => summaryOf(states.get(key)), refusal)),
  }
}

/** As in Kafka, it is no error to ask for a share partition that was never initialized. */
const summaryOf = (state: SharePartitionState | undefined): StoreAnswer<ShareStateSummary> => ({
  error: 'NONE',
  stateEpoch: state?.stateEpoch ?? 0,
  leaderEpoch: state?.leaderEpoch ?? 0,
  startOffset: state?.startOffset ?? -1,
  deliveryCompleteCount: state?.deliveryCompleteCount ?? -1,
})

/** Forgets deleted topics at once, and again before each pruning, for those that were deleted while a shard could not write. */
function keepTidy(shards: ShareShards, { metadata, timers }: Ports, intervalMs: number): () => void {
  const isGone = (topicId: string): boolean => metadata.topicById(topicId) === undefined
  const forget = (shard: ShareShard) => shard.ask<StoreAnswer>(commandOf({ kind: 'forget-topics', isGone }), refusal)
  const unwatch = metadata.watchTopics(({ deleted }) => {
    if (deleted.length > 0) for (const shard of shards.all()) void forget(shard)
  })
  const tidy = (): void => {
    cancel = timers.after(intervalMs, tidy)
    for (const shard of shards.all()) void forget(shard).then(() => prune(shard, shard.log))
  }
  let cancel = timers.after(intervalMs, tidy)
  return () => {
    cancel()
    unwatch()
  }
}

/** SH-21: once each share partition has a new snapshot, nothing before these is needed. A log of snapshots only is left alone. */
async function prune(shard: ShareShard, log: FactLog): Promise<void> {
  const neededCount = await shard.query(
    states => states.size,
    () => Infinity,
  )
  const endOffset = log.logEndOffset
  if (endOffset - log.logStartOffset <= neededCount) return
  const { error } = await shard.ask<StoreAnswer>(commandOf({ kind: 'snapshot-all' }), refusal)
  if (error === 'NONE') log.deleteBefore(endOffset)
}
