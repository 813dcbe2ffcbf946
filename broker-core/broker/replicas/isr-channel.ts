import { groupedBy } from '../../kafka/base/grouped-by.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import { errorName, type KafkaErrorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../kafka/protocol/api.ts'
import { alterPartition } from '../../kafka/protocol/messages/56-alter-partition.ts'
import type { IsrChange, IsrChangeResult, IsrChannel } from '../replication/ports.ts'

interface IsrChannelOptions {
  readonly brokerId: number
  brokerEpoch(): number
  readonly controller: ControllerChannel
  readonly timeoutMs: number
}

interface PendingChange {
  readonly change: IsrChange
  readonly resolve: (result: IsrChangeResult) => void
  readonly reject: (error: unknown) => void
}

type Response = ResponseOf<typeof alterPartition>
type PartitionResponse = Response['topics'][number]['partitions'][number]

/** After these errors the leader waits for newer metadata; all other errors are retried. */
const finalErrors: ReadonlySet<KafkaErrorName> = new Set<KafkaErrorName>([
  'UNKNOWN_TOPIC_ID',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'FENCED_LEADER_EPOCH',
  'INVALID_UPDATE_VERSION',
  'INELIGIBLE_REPLICA',
  'NEW_LEADER_ELECTED',
  'INVALID_REQUEST',
])

/**
 * Sends the ISR changes of this broker's partitions to the controller (REPL-05). Only one AlterPartition request is in flight, and later
 * changes go together in the next one. The queue needs no limit, because each partition has at most one pending change.
 */
export function isrChannel(options: IsrChannelOptions): IsrChannel {
  let waiting: PendingChange[] = []
  let isSending = false
  const sendUntilEmpty = async () => {
    while (waiting.length > 0) {
      const sent = waiting
      waiting = []
      await send(options, sent)
    }
    isSending = false
  }
  return {
    alterIsr: change =>
      new Promise((resolve, reject) => {
        waiting.push({ change, resolve, reject })
        if (isSending) return
        isSending = true
        // Send in a microtask, so that other changes that are made in the meantime join this request.
        void Promise.resolve().then(sendUntilEmpty)
      }),
  }
}

async function send(options: IsrChannelOptions, sent: readonly PendingChange[]): Promise<void> {
  try {
    const response = await options.controller.send(alterPartition, buildRequest(options, sent), { timeoutMs: options.timeoutMs })
    for (const pending of sent) pending.resolve(findResult(pending.change, response))
  } catch (error) {
    for (const pending of sent) pending.reject(error)
  }
}

function buildRequest(options: IsrChannelOptions, sent: readonly PendingChange[]): RequestOf<typeof alterPartition> {
  const allChanges = sent.map(({ change }) => change)
  const topics = [...groupedBy(allChanges, change => change.topicId)].map(([topicId, changes]) => ({
    topicId,
    partitions: changes.map(change => ({
      partitionIndex: change.partition,
      leaderEpoch: change.leaderEpoch,
      // Newer versions of the request use `newIsrWithEpochs` instead.
      newIsr: [],
      newIsrWithEpochs: change.newIsr,
      leaderRecoveryState: change.leaderRecoveryState,
      partitionEpoch: change.partitionEpoch,
    })),
  }))
  return { brokerId: options.brokerId, brokerEpoch: options.brokerEpoch(), topics }
}

function findResult(change: IsrChange, response: Response): IsrChangeResult {
  if (response.errorCode !== 0) return { ok: false, error: errorName(response.errorCode), retriable: true }
  const partition = response.topics
    .find(topic => topic.topicId === change.topicId)
    ?.partitions.find(candidate => candidate.partitionIndex === change.partition)
  if (partition === undefined) return { ok: false, error: 'UNKNOWN_SERVER_ERROR', retriable: true }
  return partition.errorCode === 0 ? toSuccess(partition) : toFailure(errorName(partition.errorCode))
}

const toSuccess = ({ isr, leaderId, leaderEpoch, partitionEpoch }: PartitionResponse): IsrChangeResult => ({
  ok: true,
  isr,
  leader: leaderId,
  leaderEpoch,
  partitionEpoch,
})

const toFailure = (error: KafkaErrorName): IsrChangeResult => ({ ok: false, error, retriable: !finalErrors.has(error) })
