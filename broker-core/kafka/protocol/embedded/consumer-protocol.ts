// The formats that classic consumers embed as opaque bytes in JoinGroup and SyncGroup. None of them has a flexible version.
// An `ignorable` field is silently dropped when an older version is written.
import { Reader } from '../../base/bytes/reader.ts'
import { unlessMalformed } from '../../base/bytes/wire-format-error.ts'
import { message, messageLayout } from '../message.ts'
import { array } from '../schema/array.ts'
import { int32, nullableBytes, nullableString, string } from '../schema/primitives.ts'
import { field, struct } from '../schema/struct.ts'

/** The protocol type of groups that use these formats. */
export const consumerProtocolType = 'consumer'

const topicPartition = struct({
  topic: string,
  partitions: array(int32),
})

/**
 * What a member of a classic consumer group subscribes to.
 * - v1: ownedPartitions
 * - v2: generationId
 * - v3: rackId
 */
export const consumerProtocolSubscription = message({
  name: 'ConsumerProtocolSubscription',
  versions: [0, 3],
  flexibleSince: Number.POSITIVE_INFINITY,
  body: struct({
    topics: array(string),
    userData: field(nullableBytes, { default: null }),
    ownedPartitions: field(array(topicPartition), { since: 1, ignorable: true }),
    generationId: field(int32, { since: 2, default: -1, ignorable: true }),
    rackId: field(nullableString, { since: 3, default: null, ignorable: true }),
  }),
})

/**
 * Reads a subscription's topics as Kafka's coordinator does: as version 0, whatever version it declares. NestJS, for example, declares
 * version 1 but omits its fields. Returns undefined if the bytes are malformed.
 */
export function decodeSubscribedTopics(metadata: Uint8Array): readonly string[] | undefined {
  return unlessMalformed(() => {
    const reader = new Reader(metadata)
    reader.int16()
    return messageLayout(consumerProtocolSubscription, 0).read(reader).topics
  })
}

/**
 * Partitions that a member of a classic consumer group was given.
 * - v1-3: same layout
 */
export const consumerProtocolAssignment = message({
  name: 'ConsumerProtocolAssignment',
  versions: [0, 3],
  flexibleSince: Number.POSITIVE_INFINITY,
  body: struct({
    assignedPartitions: array(topicPartition),
    userData: field(nullableBytes, { default: null }),
  }),
})

/**
 * A member's previous assignment, which the sticky assignor puts into the user data of its subscription. It has no version prefix.
 * - v1: generation
 */
export const stickyAssignorUserData = message({
  name: 'StickyAssignorUserData',
  versions: [0, 1],
  flexibleSince: Number.POSITIVE_INFINITY,
  body: struct({
    previousAssignment: array(topicPartition),
    generation: field(int32, { since: 1, default: -1, ignorable: true }),
  }),
})
