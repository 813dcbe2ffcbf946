import { Reader } from '../../kafka/base/bytes/reader.ts'
import { unlessMalformed } from '../../kafka/base/bytes/wire-format-error.ts'
import { Writer } from '../../kafka/base/bytes/writer.ts'
import type { TopicPartition } from '../../kafka/model/ids.ts'
import { stickyAssignorUserData } from '../../kafka/protocol/embedded/consumer-protocol.ts'
import { messageLayout } from '../../kafka/protocol/message.ts'
import { groupByTopic } from '../admin/group-by-topic.ts'
import type { AssignorName } from './assignors.ts'

/** The last partitions of a member and the generation in which it had them; -1 if unknown. */
export interface Holdings {
  readonly owned: readonly TopicPartition[]
  readonly generation: number
}

/**
 * Data that Java's assignors exchange in addition to the subscription. Members with `sticky` give up everything before they join,
 * so only this data contains their previous partitions. For `cooperative-sticky`, it contains the generation, which leaders
 * before Kafka 3.2 need.
 */
export function userDataFor(assignor: AssignorName, { owned, generation }: Holdings): Uint8Array | null {
  const to = new Writer()
  if (assignor === 'cooperative-sticky') {
    to.int32(generation)
    return to.finishBytes()
  }
  if (assignor !== 'sticky' || owned.length === 0) return null
  const previousAssignment = groupByTopic(owned).map(([topic, some]) => ({ topic, partitions: some.map(it => it.partition) }))
  messageLayout(stickyAssignorUserData, 1).write(to, { previousAssignment, generation })
  return to.finishBytes()
}

/** Reads the data of any client. Unreadable data counts as empty. */
export function readStickyUserData(userData: Uint8Array | null): Holdings {
  for (const version of userData === null ? [] : [1, 0]) {
    const data = unlessMalformed(() => messageLayout(stickyAssignorUserData, version).read(new Reader(userData as Uint8Array)))
    if (data === undefined) continue
    const owned = data.previousAssignment.flatMap(({ topic, partitions }) => partitions.map(partition => ({ topic, partition })))
    return { owned, generation: data.generation }
  }
  return { owned: [], generation: -1 }
}

export function readCooperativeGeneration(userData: Uint8Array | null): number {
  return userData === null || userData.length < 4 ? -1 : new Reader(userData).int32()
}
