import type { FrameServer, Recording } from '../../traffic/recording/recording.ts'
import type { Dispatch, RequestOrigin } from './dispatch.ts'

/**
 * Wraps a listener's `Dispatch`, which turns each request frame into a response frame, so that the client traffic is recorded. This must be
 * the outermost wrapper, so that the recording also includes SASL authentication, unsupported versions and throttling by quotas.
 */
export function recordedDispatch(dispatch: Dispatch, recording: Recording): Dispatch {
  // The recording passes each frame on to this object, and uses `apis` to decode it.
  const server: FrameServer<RequestOrigin> = {
    apis: new Map(dispatch.served.map(({ api }) => [api.key, api])),
    handle: (frame, caller) => dispatch.handle(frame, caller),
    // After SaslHandshake v0, the next frames are raw SASL tokens without a request header.
    awaitsBareToken: caller => dispatch.awaitsBareToken?.(caller) ?? false,
  }
  return { served: dispatch.served, handle: (frame, caller) => recording.handle(server, frame, caller) }
}
