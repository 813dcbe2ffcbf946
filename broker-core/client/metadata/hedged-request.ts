// A *hedged* request is sent to a second source if the first one is slow, and the first response wins. Example with a delay of
// 500 ms: broker A hangs, so after 500 ms the request also goes to broker B. B responds, its response is returned, and
// `onOvertaken` is called for A.

import type { Timers } from '../../kafka/env/clock.ts'

export interface HedgedRequest<Source, Reply> {
  /** Resolves with undefined if this source has failed and the next one should be tried. A rejection fails the whole request. */
  readonly send: (source: Source) => Promise<Reply | undefined>
  /** After this time the request is also sent to the next source. With undefined, the next one waits until this one has failed. */
  readonly hedgeAfterMs: (source: Source) => number | undefined
  /** Whether any bytes have arrived since the last check. If so, hedging is postponed, to avoid competing for bandwidth. */
  readonly hasReceivedSinceLastCheck: () => boolean
  /** Called for each source that is still silent when a later one has responded. */
  readonly onOvertaken: (source: Source) => void
  readonly timers: Timers
}

/** Tries the sources in order, without waiting long for a slow one. Returns the first response, or undefined if all of them fail. */
export function sendHedged<Source, Reply>(
  sources: readonly Source[],
  { send, hedgeAfterMs, hasReceivedSinceLastCheck, onOvertaken, timers }: HedgedRequest<Source, Reply>,
): Promise<Reply | undefined> {
  return new Promise((resolve, reject) => {
    const untriedSources = [...sources]
    // In the order in which their requests were sent.
    const inFlight: Source[] = []
    let cancelTimer: (() => void) | undefined
    const stop = () => {
      cancelTimer?.()
      untriedSources.length = 0
      inFlight.length = 0
    }
    function onReply(source: Source, reply: Reply | undefined): void {
      const hasEnded = !inFlight.includes(source)
      if (hasEnded) return
      const position = inFlight.indexOf(source)
      const earlierSources = inFlight.slice(0, position)
      inFlight.splice(position, 1)
      const hasFailed = reply === undefined
      if (hasFailed) return tryNext()
      for (const slowerSource of earlierSources) onOvertaken(slowerSource)
      stop()
      resolve(reply)
    }
    function tryNextAfter(waitMs: number): void {
      cancelTimer = timers.after(waitMs, () => (hasReceivedSinceLastCheck() ? tryNextAfter(waitMs) : tryNext()))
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
