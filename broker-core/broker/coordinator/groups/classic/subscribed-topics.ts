import { WireFormatError } from '../../../../kafka/base/bytes/wire-format-error.ts'
import { decodeVersioned, type MessageOf } from '../../../../kafka/protocol/message.ts'
import {
  consumerProtocolSubscription,
  consumerProtocolType,
  decodeSubscribedTopics,
} from '../../../../kafka/protocol/embedded/consumer-protocol.ts'
import { type ClassicGroup, metadataFor } from './classic-group.ts'

/** Decodes the subscription that a consumer sends as its metadata in JoinGroup. Returns undefined for any other bytes. */
export function decodeClassicSubscription(metadata: Uint8Array): MessageOf<typeof consumerProtocolSubscription> | undefined {
  try {
    return decodeVersioned(consumerProtocolSubscription, metadata)
  } catch (error) {
    // Members may send anything here. A member with unreadable metadata has no known subscription.
    if (error instanceof WireFormatError) return undefined
    throw error
  }
}

/**
 * Returns the topics that any member subscribes to. Each member has metadata for each of its assignors (`protocolName`), and that of the
 * group's assignor counts. Undefined if the members are not consumers, or if the metadata of one is unreadable.
 */
export function subscribedTopicsOf(group: ClassicGroup): ReadonlySet<string> | undefined {
  if (group.protocolType !== consumerProtocolType || group.protocolName === null) return undefined
  const topics = new Set<string>()
  for (const member of group.members.values()) {
    const memberTopics = decodeSubscribedTopics(metadataFor(member, group.protocolName))
    if (memberTopics === undefined) return undefined
    for (const topic of memberTopics) topics.add(topic)
  }
  return topics
}
