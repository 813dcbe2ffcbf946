import { array } from './schema/array.ts'
import { int16, int32, int64, int8, nullableString, string, uuid } from './schema/primitives.ts'
import { field, type Fields, struct } from './schema/struct.ts'

/** What the messages about the state of share partitions have in common (APIs 83 to 87). */

export const stateBatches = array(struct({ firstOffset: int64, lastOffset: int64, deliveryState: int8, deliveryCount: int16 }))

const byTopic = <F extends Fields>(ofPartition: F) => array(struct({ topicId: uuid, partitions: array(struct(ofPartition)) }))

export const stateRequest = <F extends Fields>(ofPartition: F) =>
  struct({ groupId: string, topics: byTopic({ partition: int32, ...ofPartition }) })

const outcome = { partition: int32, errorCode: int16, errorMessage: field(nullableString, { default: null }) }

export const stateResponse = <F extends Fields>(ofPartition: F) => struct({ results: byTopic({ ...outcome, ...ofPartition }) })
