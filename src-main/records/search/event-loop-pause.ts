// Keeps a process responsive during a long loop over records. A slow filter could otherwise block the event loop for many seconds, and the
// process could neither answer liveness pings nor send its results. The loop therefore pauses about every 50 ms:
//   for (const record of records) {
//     match(record)
//     if (pause.isDue()) await pause.take()
//   }
import type { Clock } from '../../../broker-core/kafka/env/clock.ts'

const pauseIntervalMs = 50
/** The clock isn't read for every record, because that takes longer than a fast filter. */
const recordsPerClockRead = 32

export interface EventLoopPause {
  /** Counts one record, and returns whether it is time for a pause. */
  isDue(): boolean
  /** Lets the event loop run once. */
  take(): Promise<void>
}

export function createEventLoopPause(clock: Clock): EventLoopPause {
  let recordsSincePause = 0
  let lastPauseMs = clock.monotonicMs()
  return {
    isDue() {
      recordsSincePause += 1
      // The time is checked for each of the first records after a pause, to notice a slow filter early.
      const readsClock = recordsSincePause <= recordsPerClockRead || recordsSincePause % recordsPerClockRead === 0
      return readsClock && clock.monotonicMs() - lastPauseMs >= pauseIntervalMs
    },
    async take() {
      await new Promise(resolve => setImmediate(resolve))
      recordsSincePause = 0
      lastPauseMs = clock.monotonicMs()
    },
  }
}
