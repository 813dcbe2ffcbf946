import { api } from '../api.ts'
import { stateRequest, stateResponse } from '../share-state-parts.ts'

/** A group coordinator has the state of share partitions deleted (KIP-932). */
export const deleteShareGroupState = api({
  key: 86,
  name: 'DeleteShareGroupState',
  versions: [0, 0],
  flexibleSince: 0,
  listeners: ['broker'],
  request: stateRequest({}),
  response: stateResponse({}),
})
