import { type FaultContext, isFetch, type RequestFaults } from '../../traffic/faults/request-faults.ts'
import type { Dispatch } from './dispatch.ts'

/** Injects faults into requests. It runs after authentication, so that a fault never responds to an unauthenticated client. */
export function faultyDispatch(dispatch: Dispatch, faults: RequestFaults | undefined, context: FaultContext): Dispatch {
  if (faults === undefined) return dispatch
  const handle: Dispatch['handle'] = (frame, caller) =>
    faults.isOn || isFetch(frame)
      ? faults.handle(frame, caller, context, given => dispatch.handle(given, caller))
      : dispatch.handle(frame, caller)
  return {
    served: dispatch.served,
    handle: (frame, caller) =>
      faults.journal === undefined
        ? handle(frame, caller)
        : faults.journal.handle(frame, caller, context, () => handle(frame, caller)),
  }
}
