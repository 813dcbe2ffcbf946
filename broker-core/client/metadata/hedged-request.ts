// A *hedged* request is sent to a second source if the first one is slow, and the first response wins. Example with a delay of
// 500 ms: broker A hangs, so after 500 ms the request also goes to broker B. B responds, its response is returned, and
// `onOvertaken` is called for A.

import type { Timers } from '../../kafka/env/clock.ts'

export interface HedgedRequest<Source, Reply> {
  /** Resolves with undefined if the next source is to be tried. A rejection ends the search. */
  readonly send: (source: Source) => Promise<Reply | undefined>
  /** After this time the request is also sent to the next source. With undefined, the next one waits until this one has failed. */
  readonly hedgeAfterMs: (source: Source) => number | undefined
  /** Whether a response has been arriving since the last call. The next source then waits, or it would compete for the link. */
  readonly isArriving: () => boolean
  /** Called for each source that is still silent when a later one has responded. */
  readonly onOvertaken: (source: Source) => void
  readonly timers: Timers
}

/** Tries the sources in order, without waiting long for a slow one. Returns the first response, or undefined if all of them fail. */
export function sendHedged<Source, Reply>(
  sources: readonly Source[],
  { send, hedgeAfterMs, isArriving, onOvertaken, timers }: HedgedRequest<Source, Reply>,
): Promise<Reply | undefined> {
  return new Promise((resolve, reject) => {
    const untriedSources = [...sources]
    const inFlight: Source[] = []
    let cancelTimer: (() => void) | undefined
    const stop = () => {
      cancelTimer?.()
      untriedSources.length = 0
      inFlight.length = 0
    }
    function onReply(source: Source, reply: Reply | undefined): void {
      const index = inFlight.indexOf(source)
      // The search has already ended.
      if (index < 0) return
      inFlight.splice(index, 1)
      if (reply === undefined) return tryNext()
      for (const slowerSource of inFlight.slice(0, index)) onOvertaken(slowerSource)
      stop()
      resolve(reply)
    }
    function tryNextAfter(waitMs: number): void {
      cancelTimer = timers.after(waitMs, () => (isArriving() ? tryNextAfter(waitMs) : tryNext()))
    }
    function tryNext(): void {
      cancelTimer?.()
      const source = untriedSources.shift()
      if (source === undefined) {
        if (inFlight.length === 0) resolve(undefined)
        return
      }
      inFlight.push(source)
      const waitMs = untriedSources.length === 0 ? undefined : hedgeAfterMs(source)
      if (waitMs !== undefined) tryNextAfter(waitMs)
      send(source).then(
        reply => onReply(source, reply),
        (error: unknown) => {
          stop()
          reject(error)
        },
      )
    }
    tryNext()
  })
}
