// Helpers for the controller's decisions. A decision is its result for one request: the metadata records to append, and the response.
import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { ChangeContext, Election } from '../partition-change.ts'
import { hasDirectory } from '../broker-directories.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import { elrFeature } from '../feature-levels.ts'
import type { BrokerRegistration, MetadataImage, PartitionImage, TopicImage } from '../image.ts'
import { allowsUncleanElection, minInsyncReplicasOf } from '../topic-settings.ts'

/** The error with which the controller rejects a request. */
export interface Refusal {
  readonly error: KafkaErrorName
  readonly message: string
}

export const refusal = (error: KafkaErrorName, message: string = errorMessage(error)): Refusal => ({ error, message })

export const isRefusal = (value: unknown): value is Refusal => typeof value === 'object' && value !== null && 'error' in value

/** Converts a refusal to the error fields of a response. */
export const refusalFields = (rejection: Refusal): { errorCode: number; errorMessage: string | null } => ({
  errorCode: errorCode(rejection.error),
  errorMessage: rejection.message,
})

/** A decision that only responds, and appends no metadata records. */
export const replyOnly = <Reply>(reply: Reply): ControllerDecision<Reply> => ({ records: [], reply })

/** Whether the broker counts as alive in elections: registered, not fenced, not stopping. */
export const isActiveBroker = (broker: BrokerRegistration | undefined): boolean =>
  broker !== undefined && !broker.fenced && !broker.inControlledShutdown

/** Whether eligible leader replicas (ELR, KIP-966) are enabled. */
export const hasElrFeature = (image: MetadataImage): boolean => (image.features.get(elrFeature) ?? 0) >= 1

/**
 * Collects what is needed to elect leaders for one topic's partitions. The metadata image does not include the current decision yet, so
 * `options` can name a broker that this decision makes active (`alive`), or one that it takes out of service (`removed`).
 */
export function changeContext(
  state: Pick<ControllerState, 'image' | 'defaults'>,
  topic: TopicImage,
  options: { readonly election?: Election; readonly alive?: number; readonly removed?: number } = {},
): ChangeContext {
  const { image, defaults } = state
  const isUncleanAllowed = allowsUncleanElection(image, defaults, topic.name)
  return {
    topicId: topic.topicId,
    minInsyncReplicas: minInsyncReplicasOf(image, defaults, topic.name),
    hasElr: hasElrFeature(image),
    // An `online` election keeps a working leader, and otherwise picks an in-sync replica.
    election: options.election ?? (isUncleanAllowed ? 'unclean' : 'online'),
    isAcceptableLeader(brokerId, directoryId) {
      const broker = image.brokers.get(brokerId)
      if (brokerId === options.removed || broker === undefined || !hasDirectory(broker, directoryId)) return false
      return brokerId === options.alive || isActiveBroker(broker)
    },
  }
}

/** Every matching partition, topic by topic. */
export function* partitionsWhere(
  image: MetadataImage,
  matches: (partition: PartitionImage) => boolean,
): Generator<{ topic: TopicImage; partition: PartitionImage }> {
  for (const topic of image.topicsById.values()) {
    for (const partition of topic.partitions) if (matches(partition)) yield { topic, partition }
  }
}

/** Returns an error unless a broker's request has the epoch of that broker's current registration. */
export function brokerEpochProblem(image: MetadataImage, brokerId: number, brokerEpoch: number): KafkaErrorName | undefined {
  const broker = image.brokers.get(brokerId)
  if (broker === undefined) return 'BROKER_ID_NOT_REGISTERED'
  return broker.brokerEpoch === brokerEpoch ? undefined : 'STALE_BROKER_EPOCH'
}
