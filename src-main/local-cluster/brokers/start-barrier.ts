import type { BrokerHandle, RunBroker } from './broker-runner.ts'

/** Lets brokers serve clients once none is starting anymore. Stopped brokers take no part, so they delay nothing. */
interface StartBarrier {
  readonly run: RunBroker
  /** Brokers that start meanwhile also hold their clients until `work` has ended. */
  during(work: () => Promise<void>): Promise<void>
}

export function startBarrier(run: RunBroker): StartBarrier {
  /** The brokers that are ready but hold their clients, each with the metadata offset at which it became ready. */
  const waiting = new Map<BrokerHandle, number>()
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
  async function holdWhenReady(handle: BrokerHandle): Promise<void> {
    const offset = await handle.ready
    waiting.set(handle, offset)
  }
  function admitClients(): void {
    // At the highest of these offsets, the metadata lists all of these brokers.
    const offset = Math.max(...waiting.values())
    for (const handle of waiting.keys()) handle.admitClients(offset)
    waiting.clear()
  }
  return {
    during,
    run(...args) {
      const handle = run(...args)
      // Whoever started the broker reports its failure.
      during(() => holdWhenReady(handle)).catch(() => undefined)
      return handle
    },
  }
}
