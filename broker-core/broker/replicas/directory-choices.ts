import type { CancelTimer, Timers } from '../../kafka/env/clock.ts'
import type { Logger } from '../../kafka/env/logger.ts'
import type { ControllerChannel } from '../controller/controller-channel.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../kafka/protocol/api.ts'
import { assignReplicasToDirs } from '../../kafka/protocol/messages/73-assign-replicas-to-dirs.ts'

/** The log directory that this broker has chosen for one of its replicas. */
export interface DirectoryChoice {
  readonly topicId: string
  readonly partition: number
  readonly directoryId: string
}

interface DirectoryChoicesOptions {
  readonly brokerId: number
  brokerEpoch(): number
  readonly controller: ControllerChannel
  readonly timers: Timers
  readonly logger: Logger
  readonly timeoutMs: number
}

/** KIP-858: reports to the controller which directory holds a replica, so that it knows what is lost with a disk. */
interface DirectoryChoices {
  /** Queues a choice to be reported. It replaces an older choice for the same replica that has not been sent yet. */
  chosen(choice: DirectoryChoice): void
  close(): void
}

const retryMs = 500
const choicesPerRequestMax = 2_000

/** Sends one request at a time, and later choices wait for the next one. The queue has at most one entry per replica. */
export function directoryChoices(options: DirectoryChoicesOptions): DirectoryChoices {
  const unsent = new Map<string, DirectoryChoice>()
  /** True from the moment that `sendUnsent` is scheduled until it has ended. */
  let isSending = false
  let isClosed = false
  let cancelRetry: CancelTimer = () => {}
  const hasChoicesToSend = () => unsent.size > 0 && !isClosed

  async function sendUnsent(): Promise<void> {
    while (hasChoicesToSend()) {
      const choices = [...unsent.values()].slice(0, choicesPerRequestMax)
      for (const choice of choices) unsent.delete(keyOf(choice))
      const isAccepted = await send(options, choices)
      if (isAccepted) continue
      // The request failed, so its choices are queued again, unless a newer one has arrived in the meantime.
      for (const choice of choices) if (!unsent.has(keyOf(choice))) unsent.set(keyOf(choice), choice)
      await new Promise<void>(resolve => (cancelRetry = options.timers.after(retryMs, resolve)))
    }
    isSending = false
  }
  return {
    chosen(choice) {
      unsent.set(keyOf(choice), choice)
      if (isSending || isClosed) return
      isSending = true
      // Sending is deferred, so that choices that are made together share a request.
      void Promise.resolve().then(sendUnsent)
    },
    close() {
      isClosed = true
      cancelRetry()
    },
  }
}

/**
 * Returns false if the request must be sent again. Errors for single partitions are ignored: such a partition was deleted or moved, as
 * newer metadata will show.
 */
async function send(options: DirectoryChoicesOptions, choices: readonly DirectoryChoice[]): Promise<boolean> {
  const { brokerId, controller, logger, timeoutMs } = options
  const request = { brokerId, brokerEpoch: options.brokerEpoch(), directories: groupByDirectoryAndTopic(choices) }
  try {
    const response = await controller.send(assignReplicasToDirs, request, { timeoutMs })
    if (response.errorCode === 0) return true
    logger.write('warn', 'replica-directories.refused', { broker: brokerId, error: errorName(response.errorCode) })
  } catch (error) {
    logger.write('debug', 'replica-directories.send-failed', { broker: brokerId, error: String(error) })
  }
  return false
}

function groupByDirectoryAndTopic(choices: readonly DirectoryChoice[]): RequestOf<typeof assignReplicasToDirs>['directories'] {
  const byDirectory = new Map<string, Map<string, { partitionIndex: number }[]>>()
  for (const { directoryId, topicId, partition } of choices) {
    const topics = byDirectory.get(directoryId) ?? new Map<string, { partitionIndex: number }[]>()
    byDirectory.set(directoryId, topics)
    const partitions = topics.get(topicId) ?? []
    topics.set(topicId, partitions)
    partitions.push({ partitionIndex: partition })
  }
  return [...byDirectory].map(([id, topics]) => ({
    id,
    topics: [...topics].map(([topicId, partitions]) => ({ topicId, partitions })),
  }))
}

const keyOf = (choice: DirectoryChoice) => `${choice.topicId}:${choice.partition}`
