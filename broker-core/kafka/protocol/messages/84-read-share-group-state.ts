import { api } from '../api.ts'
import { int32, int64 } from '../schema/primitives.ts'
import { stateBatches, stateRequest, stateResponse } from '../share-state-parts.ts'

/** The leader of a partition reads what a share group has done with it (KIP-932). */
export const readShareGroupState = api({
  key: 84,
  name: 'ReadShareGroupState',
  versions: [0, 0],
  flexibleSince: 0,
  listeners: ['broker'],
  request: stateRequest({ leaderEpoch: int32 }),
  response: stateResponse({ stateEpoch: int32, startOffset: int64, stateBatches }),
})
