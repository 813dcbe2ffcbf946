import type { BrokerHandle, RunBroker } from './broker-runner.ts'

/**
 * Delays the client requests of starting brokers until all brokers that are starting are ready, so that the first metadata
 * response lists them all. Example: if broker 1 is ready a second before broker 2, its clients wait for that second.
 */
interface StartBarrier {
  /** Starts a broker behind the barrier. */
  readonly run: RunBroker
  /** Keeps the barrier closed until `work` has ended, for brokers that start meanwhile. */
  during(work: () => Promise<void>): Promise<void>
}

export function startBarrier(run: RunBroker): StartBarrier {
  /** The brokers that are ready but still delay client requests, each with the metadata offset at which it became ready. */
  const readyBrokers = new Map<BrokerHandle, number>()
  /** The number of running calls of `during`. The barrier opens when the last one ends. */
  let pendingCount = 0

  async function during(work: () => Promise<void>): Promise<void> {
    pendingCount += 1
    try {
      await work()
    } finally {
      pendingCount -= 1
      if (pendingCount === 0) admitClients()
    }
  }
  async function recordWhenReady(handle: BrokerHandle): Promise<void> {
    const offset = await handle.ready
    readyBrokers.set(handle, offset)
  }
  function admitClients(): void {
    // At the highest of these offsets, the metadata lists all of these brokers.
    const offset = Math.max(...readyBrokers.values())
    for (const handle of readyBrokers.keys()) handle.admitClients(offset)
    readyBrokers.clear()
  }
  return {
    during,
    run(...args) {
      const handle = run(...args)
      // Whoever started the broker reports its failure.
      during(() => recordWhenReady(handle)).catch(() => undefined)
      return handle
    },
  }
}
