import { api } from '../api.ts'
import { int32, int64 } from '../schema/primitives.ts'
import { field } from '../schema/struct.ts'
import { stateBatches, stateRequest, stateResponse } from '../share-state-parts.ts'

/**
 * The leader of a partition stores what a share group has done with it (KIP-932).
 * - v1: request deliveryCompleteCount (KIP-1226)
 */
export const writeShareGroupState = api({
  key: 85,
  name: 'WriteShareGroupState',
  versions: [0, 1],
  flexibleSince: 0,
  listeners: ['broker'],
  request: stateRequest({
    stateEpoch: int32,
    leaderEpoch: int32,
    startOffset: int64,
    deliveryCompleteCount: field(int32, { since: 1, ignorable: true, default: -1 }),
    stateBatches,
  }),
  response: stateResponse({}),
})
