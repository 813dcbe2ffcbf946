// A KIP-848 consumer group can also have members that use the classic protocol. These exchange assignments as bytes that are embedded in
// their requests and responses, and that name topics instead of topic ids. This file converts between the two forms.
import { Reader } from '../../../../kafka/base/bytes/reader.ts'
import { WireFormatError } from '../../../../kafka/base/bytes/wire-format-error.ts'
import { consumerProtocolAssignment } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { decodeVersioned, encodeVersioned } from '../../../../kafka/protocol/message.ts'
import type { CoordinatorMetadata } from '../../ports.ts'
import type { TopicIdPartitions, Owned, TargetAssignment } from '../common/members.ts'

/** Encodes a member's partitions (by topic id) for the classic protocol, in the version of the member's own encoded subscription. */
export function embeddedAssignment(
  partitionsByTopicId: Owned | TargetAssignment,
  subscription: Uint8Array | undefined,
  metadata: Pick<CoordinatorMetadata, 'topicById'>,
): Uint8Array {
  const assignedPartitions = [...partitionsByTopicId].flatMap(([topicId, partitions]) => {
    const topic = metadata.topicById(topicId)?.name
    return topic === undefined ? [] : [{ topic, partitions: [...partitions.keys()].toSorted((a, b) => a - b) }]
  })
  const [versionMin, versionMax] = consumerProtocolAssignment.versions
  // An encoded subscription starts with its version, as an int16.
  const subscriptionVersion =
    subscription === undefined || subscription.length < 2 ? versionMin : new Reader(subscription).int16()
  const supportedVersion = Math.min(Math.max(subscriptionVersion, versionMin), versionMax)
  return encodeVersioned(consumerProtocolAssignment, supportedVersion, { assignedPartitions, userData: null })
}

/** Decodes a classic assignment. Returns undefined if the bytes are invalid. */
export function partitionsInAssignment(
  bytes: Uint8Array,
  metadata: Pick<CoordinatorMetadata, 'topic'>,
): readonly TopicIdPartitions[] | undefined {
  if (bytes.length === 0) return []
  try {
    return withTopicIds(decodeVersioned(consumerProtocolAssignment, bytes).assignedPartitions, metadata)
  } catch (error) {
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}

/** Replaces topic names with their ids, and drops unknown topics. */
export const withTopicIds = (
  partitionsByName: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  metadata: Pick<CoordinatorMetadata, 'topic'>,
): readonly TopicIdPartitions[] =>
  partitionsByName.flatMap(({ topic, partitions }) => {
    const topicId = metadata.topic(topic)?.topicId
    return topicId === undefined ? [] : [{ topicId, partitions }]
  })
