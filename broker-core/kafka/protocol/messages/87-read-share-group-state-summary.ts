import { api } from '../api.ts'
import { int32, int64 } from '../schema/primitives.ts'
import { field } from '../schema/struct.ts'
import { stateRequest, stateResponse } from '../share-state-parts.ts'

/**
 * A group coordinator reads the start offsets of share partitions (KIP-932).
 * - v1: response deliveryCompleteCount (KIP-1226)
 */
export const readShareGroupStateSummary = api({
  key: 87,
  name: 'ReadShareGroupStateSummary',
  versions: [0, 1],
  flexibleSince: 0,
  listeners: ['broker'],
  request: stateRequest({ leaderEpoch: int32 }),
  response: stateResponse({
    stateEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount: field(int32, { since: 1, ignorable: true, default: -1 }),
  }),
})
