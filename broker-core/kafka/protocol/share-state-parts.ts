// The schemas that the share coordinator's APIs 83 to 87, such as ReadShareGroupState, have in common. Their requests and responses list
// partitions by topic, and differ only in the fields of each partition.
import { array } from './schema/array.ts'
import { int16, int32, int64, int8, nullableString, string, uuid } from './schema/primitives.ts'
import { field, type Fields, struct } from './schema/struct.ts'

/** Ranges of offsets whose records have the same delivery state and delivery count. */
export const stateBatches = array(struct({ firstOffset: int64, lastOffset: int64, deliveryState: int8, deliveryCount: int16 }))

const createTopicArray = <F extends Fields>(partitionFields: F) =>
  array(struct({ topicId: uuid, partitions: array(struct(partitionFields)) }))

export const stateRequest = <F extends Fields>(partitionFields: F) =>
  struct({ groupId: string, topics: createTopicArray({ partition: int32, ...partitionFields }) })

const partitionResultFields = { partition: int32, errorCode: int16, errorMessage: field(nullableString, { default: null }) }

export const stateResponse = <F extends Fields>(partitionFields: F) =>
  struct({ results: createTopicArray({ ...partitionResultFields, ...partitionFields }) })
