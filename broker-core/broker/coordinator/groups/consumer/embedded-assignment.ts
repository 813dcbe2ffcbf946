import { Reader } from '../../../../kafka/base/bytes/reader.ts'
import { WireFormatError } from '../../../../kafka/base/bytes/wire-format-error.ts'
import { consumerProtocolAssignment } from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { decodeVersioned, encodeVersioned } from '../../../../kafka/protocol/message.ts'
import type { CoordinatorMetadata } from '../../ports.ts'
import type { TopicIdPartitions, Owned, TargetAssignment } from '../common/members.ts'

/** An assignment in the format of the classic consumer protocol, in the version of the member's own subscription. */
export function embeddedAssignment(
  owned: Owned | TargetAssignment,
  subscription: Uint8Array | undefined,
  metadata: Pick<CoordinatorMetadata, 'topicById'>,
): Uint8Array {
  const assignedPartitions = [...owned].flatMap(([topicId, partitions]) => {
    const topic = metadata.topicById(topicId)?.name
    return topic === undefined ? [] : [{ topic, partitions: [...partitions.keys()].toSorted((a, b) => a - b) }]
  })
  const [versionMin, versionMax] = consumerProtocolAssignment.versions
  const version = subscription === undefined || subscription.length < 2 ? versionMin : new Reader(subscription).int16()
  const known = Math.min(Math.max(version, versionMin), versionMax)
  return encodeVersioned(consumerProtocolAssignment, known, { assignedPartitions, userData: null })
}

/** Undefined when the bytes are not an assignment. */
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

export const withTopicIds = (
  named: readonly { readonly topic: string; readonly partitions: readonly number[] }[],
  metadata: Pick<CoordinatorMetadata, 'topic'>,
): readonly TopicIdPartitions[] =>
  named.flatMap(({ topic, partitions }) => {
    const topicId = metadata.topic(topic)?.topicId
    return topicId === undefined ? [] : [{ topicId, partitions }]
  })
