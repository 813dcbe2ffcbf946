// Runs the labs, which are interactive lessons, on a temporary "practice cluster". The "lab room" manages that cluster: it starts the
// cluster on demand, empties it before each run, and stops it when nobody has used it for a while.
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { emptyCluster } from '../../local-cluster/data/cluster-content.ts'
import { createBoundedQueue, type BoundedQueue } from './bounded-queue.ts'
import { openRunTools, type RunTools } from '../../local-cluster/run-tools.ts'
import { practiceBrokers, type PracticeCluster } from './practice-cluster.ts'

/** A lab gets `tools` for using the cluster, and yields updates for the UI until it ends or `tools.signal` aborts. */
export type Lab<Item> = (tools: RunTools) => AsyncIterable<Item>

export interface LabRoom {
  /** Runs a lab on the practice cluster. Only one runs at a time: a new run cancels the previous one, with a reason. */
  run<Item>(lab: Lab<Item>, signal: AbortSignal): AsyncGenerator<Item, void>
  /** Keeps the cluster running until the signal aborts. It stops `idleTimeoutMs` after the last viewer has left. */
  keepAlive(signal: AbortSignal): void
  /** Stops the current run and the cluster. */
  close(): Promise<void>
}

interface Run {
  readonly cancellation: AbortController
  /** Resolves when the run is cleaned up; never rejects. */
  readonly ended: Promise<void>
}

/** Long enough to switch to another tab and back. */
const idleTimeoutMs = 30_000
/** The number of items buffered for the UI. A lab that gets further ahead has to wait. */
const bufferedItemsMax = 1_000

export function createLabRoom(cluster: PracticeCluster): LabRoom {
  const usage = createUsageCounter(() => void cluster.close())
  const openEmptyCluster = createEmptyClusterOpener(cluster)
  let latestRun: Run | undefined
  /** Resolves when the run has cleaned up, so that the cluster is free again. */
  const cancelLatestRun = async (reason: string) => {
    latestRun?.cancellation.abort(new FailureError({ code: 'CANCELLED', message: reason }))
    await latestRun?.ended
  }
  return {
    async *run<Item>(lab: Lab<Item>, signal: AbortSignal) {
      usage.enter()
      const cancellation = new AbortController()
      const cancelThisRun = () => cancellation.abort(signal.reason)
      signal.addEventListener('abort', cancelThisRun, { once: true })
      const previousRunEnded = cancelLatestRun('Another lab was started, and only one runs at a time.')
      // The lab runs in the background and pushes its updates into this queue. This generator only passes them on to the caller.
      const items = createBoundedQueue<Item>(bufferedItemsMax)
      const ended = previousRunEnded.then(() => runOnce(openEmptyCluster, lab, cancellation.signal, items)).finally(usage.leave)
      latestRun = { cancellation, ended }
      try {
        yield* items.read()
      } finally {
        signal.removeEventListener('abort', cancelThisRun)
        // If the caller has stopped reading early, the lab is still running.
        cancelThisRun()
      }
    },
    keepAlive(signal) {
      if (signal.aborted) return
      usage.enter()
      signal.addEventListener('abort', usage.leave, { once: true })
      // This only starts the cluster in advance. A failure appears in the cluster's view, and the next run tries again.
      cluster.open().catch(() => undefined)
    },
    async close() {
      usage.cancelIdleTimer()
      await cancelLatestRun('Brokerbench is closing.')
      await cluster.close()
    },
  }
}

/** Counts the runs and viewers that are using the cluster. Calls `onIdle` when there has been none for `idleTimeoutMs`. */
function createUsageCounter(onIdle: () => void) {
  let count = 0
  let timer: NodeJS.Timeout | undefined
  return {
    enter() {
      clearTimeout(timer)
      count += 1
    },
    leave() {
      count -= 1
      if (count === 0) timer = setTimeout(onIdle, idleTimeoutMs).unref()
    },
    cancelIdleTimer: () => clearTimeout(timer),
  }
}

/** Runs the lab, and pushes its updates into `items`. Never rejects: `items.end(error)` makes the reader of the queue throw instead. */
async function runOnce<Item>(
  openEmptyCluster: () => Promise<ClusterHost>,
  lab: Lab<Item>,
  signal: AbortSignal,
  items: BoundedQueue<Item>,
): Promise<void> {
  try {
    signal.throwIfAborted()
    const brokers = await openEmptyCluster()
    const tools = openRunTools(brokers, signal)
    try {
      for await (const item of lab(tools)) {
        await items.push(item, signal)
        signal.throwIfAborted()
      }
      signal.throwIfAborted()
      items.end()
    } catch (error) {
      // After a cancellation, the lab's own error is only a consequence. The cleanup below runs in either case.
      items.end(signal.aborted ? signal.reason : error)
    }
    await tools.close()
    // Clear the lab's injected faults, which would disturb a user who browses its records. If this fails, the next run tries again.
    await brokers.faults.clear().catch(() => undefined)
  } catch (error) {
    // The lab could not be started, or the cleanup has failed. A queue that has already ended ignores this error.
    items.end(error)
  }
}

/**
 * Returns a function that opens the cluster, and empties it if an earlier run has used it. A run's records and dead brokers stay until
 * then, so that the user can inspect them.
 */
function createEmptyClusterOpener(cluster: PracticeCluster): () => Promise<ClusterHost> {
  let lastUsedBrokers: ClusterHost | undefined
  return async () => {
    const brokers = await cluster.open()
    // `open` returns the same object as long as the cluster keeps running. Any other object is a new cluster, which is empty.
    const hasDataOfEarlierRun = brokers === lastUsedBrokers
    if (hasDataOfEarlierRun) {
      // The app's connection gets a new id before and after the cleanup, so that a link to an old record never shows one of the next run.
      cluster.renewConnection(brokers)
      // If the cleanup fails, the cluster is closed, and `open` below starts a new one.
      await restoreInitialState(brokers).catch(() => cluster.close())
      cluster.renewConnection(brokers)
    }
    lastUsedBrokers = await cluster.open()
    return lastUsedBrokers
  }
}

/** Restores what every lab starts with: three running brokers with nothing in them. */
async function restoreInitialState(brokers: ClusterHost): Promise<void> {
  const brokerCount = brokers.view.value.brokers.length
  brokers.setProperties({})
  await brokers.faults.clear()
  // Emptying the brokers is not enough if the last lab has changed their number, or if their properties only change with a restart.
  const needsNewBrokers = brokerCount !== practiceBrokers || brokers.brokersToRestart().length > 0
  if (needsNewBrokers) return await recreateBrokers(brokers)
  await brokers.start()
  await emptyBrokers(brokers)
  // Forget the recorded requests. Labs reuse topic and group names, so old requests would show up in the history of new records.
  await brokers.traffic.forget()
}

/** Replaces the brokers with new, empty ones. The old ones are killed, since they have nothing to save. */
export async function recreateBrokers(brokers: ClusterHost): Promise<void> {
  const running = brokers.view.value.brokers.filter(({ state }) => state === 'running')
  await Promise.all(running.map(({ brokerId }) => brokers.broker(brokerId).kill()))
  await brokers.reset()
}

async function emptyBrokers({ bootstrap }: ClusterHost): Promise<void> {
  const client = createClient({ bootstrap, clientId: 'brokerbench-labs' }, nodeEnv())
  try {
    await emptyCluster(client)
  } finally {
    await client.close()
  }
}
