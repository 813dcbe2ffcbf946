import { type FaultContext, isFetch, type RequestFaults } from '../../traffic/faults/request-faults.ts'
import type { Dispatch } from './dispatch.ts'

/**
 * Wraps a broker's request dispatcher, to inject the faults that the user has set up, such as delays and errors. It runs after
 * authentication, so that a fault never responds to an unauthenticated client.
 */
export function faultyDispatch(dispatch: Dispatch, faults: RequestFaults | undefined, context: FaultContext): Dispatch {
  if (faults === undefined) return dispatch
  // A Fetch is passed to `faults` even while none is active, because a fault may begin while the Fetch is waiting for records.
  const handleWithFaults: Dispatch['handle'] = (frame, caller) =>
    faults.isOn || isFetch(frame)
      ? faults.handle(frame, caller, context, forwardedFrame => dispatch.handle(forwardedFrame, caller))
      : dispatch.handle(frame, caller)
  return {
    served: dispatch.served,
    // While a failure scenario is running, its journal records the requests and the responses that the clients get.
    handle: (frame, caller) =>
      faults.journal === undefined
        ? handleWithFaults(frame, caller)
        : faults.journal.handle(frame, caller, context, () => handleWithFaults(frame, caller)),
  }
}
