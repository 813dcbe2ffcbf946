import { Reader } from '../../kafka/base/bytes/reader.ts'
import { unlessMalformed } from '../../kafka/base/bytes/wire-format-error.ts'
import { Writer } from '../../kafka/base/bytes/writer.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { stickyAssignorUserData } from '../../kafka/protocol/embedded/consumer-protocol.ts'
import { messageLayout } from '../../kafka/protocol/message.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import type { AssignorName } from './assignors.ts'

/** The partitions that a member last owned, and the generation in which it owned them. The generation is -1 if it is unknown. */
export interface Holdings {
  readonly owned: readonly TopicPartition[]
  readonly generation: number
}

/** Version 1 of the `sticky` data adds the generation. The bytes do not say which version they are, so a reader tries both. */
const newestVersion = 1
const versionsNewestFirst = [newestVersion, 0]

/**
 * Encodes the user data of a subscription, as Java's assignors do. Members with `sticky` give up everything before they join,
 * so only this data contains their previous partitions. For `cooperative-sticky`, it contains the generation, which leaders
 * before Kafka 3.2 need.
 */
export function userDataFor(assignor: AssignorName, { owned, generation }: Holdings): Uint8Array | null {
  const writer = new Writer()
  if (assignor === 'cooperative-sticky') {
    writer.int32(generation)
    return writer.finishBytes()
  }
  if (assignor !== 'sticky' || owned.length === 0) return null
  const previousAssignment = groupByTopic(owned).map(([topic, ownedOfTopic]) => ({
    topic,
    partitions: ownedOfTopic.map(it => it.partition),
  }))
  messageLayout(stickyAssignorUserData, newestVersion).write(writer, { previousAssignment, generation })
  return writer.finishBytes()
}

/** Decodes the `sticky` data of any client. Unreadable data counts as empty. */
export function readStickyUserData(userData: Uint8Array | null): Holdings {
  if (userData === null) return { owned: [], generation: -1 }
  for (const version of versionsNewestFirst) {
    const data = unlessMalformed(() => messageLayout(stickyAssignorUserData, version).read(new Reader(userData)))
    if (data === undefined) continue
    const owned = data.previousAssignment.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })))
    return { owned, generation: data.generation }
  }
  return { owned: [], generation: -1 }
}

/** Decodes the `cooperative-sticky` data. Returns -1 if it has no generation. */
export function readCooperativeGeneration(userData: Uint8Array | null): number {
  return userData === null || userData.length < 4 ? -1 : new Reader(userData).int32()
}
