import { api } from '../api.ts'
import { int32, int64 } from '../schema/primitives.ts'
import { stateRequest, stateResponse } from '../share-state-parts.ts'

/** Sent by the group coordinator to the share coordinator, to initialize the state of share partitions (KIP-932). */
export const initializeShareGroupState = api({
  key: 83,
  name: 'InitializeShareGroupState',
  versions: [0, 0],
  flexibleSince: 0,
  listeners: ['broker'],
  request: stateRequest({ stateEpoch: int32, startOffset: int64 }),
  response: stateResponse({}),
})
