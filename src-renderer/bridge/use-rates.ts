import { useState } from 'react'
import { liveHistoryMs } from '../../src-main/contract/limits.ts'
import type { BrokerRate, RateSample } from '../../src-main/contract/views/cluster.ts'
import { useStream } from './use-stream.ts'

/** One sample per second. When there are more, the oldest are dropped. */
const samplesMax = liveHistoryMs / 1_000

/** The throughput of all brokers, starting with the history that the main process has recorded. */
export function useRates(connection: string): readonly RateSample[] {
  const [samples, setSamples] = useState<readonly RateSample[]>([])
  const append = (newSamples: readonly RateSample[]) => setSamples(before => [...before, ...newSamples].slice(-samplesMax))
  // The stream sends the whole history again each time it is opened.
  const clearOnOpen = () => setSamples([])
  useStream('cluster.rates', { connection }, append, clearOnOpen)
  return samples
}

/** Returns the latest rates, or none if they are stale. */
export function currentRates(samples: readonly RateSample[], nowMs: number, maxAgeMs = 20_000): readonly BrokerRate[] {
  const last = samples.at(-1)
  return last === undefined || nowMs - last.atMs > maxAgeMs ? [] : last.brokers
}
