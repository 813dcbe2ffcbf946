import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { FailureError } from '../../contract/failure.ts'
import type { ClusterHost } from '../../local-cluster/cluster-host.ts'
import { emptyCluster } from '../../local-cluster/data/cluster-content.ts'
import { createBoundedQueue, type BoundedQueue } from './bounded-queue.ts'
import { openRunTools, type RunTools } from '../../local-cluster/run-tools.ts'
import { practiceBrokers, type PracticeCluster } from './practice-cluster.ts'

/** Yields what happens in a lab, until the lab ends or the signal of its tools aborts. */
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
  readonly abort: AbortController
  /** Resolves when the run is cleaned up; never rejects. */
  ended: Promise<void>
}

/** Long enough to switch to another tab and back. */
const idleTimeoutMs = 30_000
/** The number of items buffered for the UI. A lab that gets further ahead has to wait. */
const waitingMax = 1_000

export function createLabRoom(cluster: PracticeCluster): LabRoom {
  const visitors = countVisitors(() => void cluster.close())
  const openEmpty = createEmptyOpener(cluster)
  let current: Run | undefined
  const cancelCurrent = async (reason: string) => {
    current?.abort.abort(new FailureError({ code: 'CANCELLED', message: reason }))
    await current?.ended
  }
  return {
    async *run<Item>(lab: Lab<Item>, signal: AbortSignal) {
      visitors.enter()
      const run: Run = { abort: new AbortController(), ended: Promise.resolve() }
      const leave = () => run.abort.abort(signal.reason)
      signal.addEventListener('abort', leave, { once: true })
      const before = cancelCurrent('Another lab was started, and only one runs at a time.')
      const items = createBoundedQueue<Item>(waitingMax)
      run.ended = before.then(() => runOnce(openEmpty, lab, run.abort.signal, items)).finally(visitors.leave)
      current = run
      try {
        yield* items.read()
      } finally {
        signal.removeEventListener('abort', leave)
        leave()
      }
    },
    keepAlive(signal) {
      if (signal.aborted) return
      visitors.enter()
      signal.addEventListener('abort', visitors.leave, { once: true })
      cluster.open().catch(() => undefined)
    },
    async close() {
      visitors.forget()
      await cancelCurrent('Brokerbench is closing.')
      await cluster.close()
    },
  }
}

function countVisitors(allGone: () => void) {
  let count = 0
  let timer: NodeJS.Timeout | undefined
  return {
    enter() {
      clearTimeout(timer)
      count += 1
    },
    leave() {
      count -= 1
      if (count === 0) timer = setTimeout(allGone, idleTimeoutMs).unref()
    },
    forget: () => clearTimeout(timer),
  }
}

/** Never rejects: errors are passed on through `items`. */
async function runOnce<Item>(
  openEmpty: () => Promise<ClusterHost>,
  lab: Lab<Item>,
  signal: AbortSignal,
  items: BoundedQueue<Item>,
): Promise<void> {
  try {
    signal.throwIfAborted()
    const brokers = await openEmpty()
    const tools = openRunTools(brokers, signal)
    try {
      for await (const item of lab(tools)) {
        await items.push(item, signal)
        signal.throwIfAborted()
      }
      signal.throwIfAborted()
      items.end()
    } catch (error) {
      items.end(signal.aborted ? signal.reason : error)
    }
    await tools.close()
    // Faults would also hit the user who browses the records. If this fails, the next run tries again.
    await brokers.faults.clear().catch(() => undefined)
  } catch (error) {
    items.end(error)
  }
}

/** A run's records and dead brokers stay until the next run needs the cluster, so that the user can inspect them. */
function createEmptyOpener(cluster: PracticeCluster): () => Promise<ClusterHost> {
  let used: ClusterHost | undefined
  return async () => {
    const brokers = await cluster.open()
    if (brokers === used) {
      cluster.renewConnection(brokers)
      // If the brokers cannot be cleaned up, they are replaced.
      await tidyUp(brokers).catch(() => cluster.close())
      cluster.renewConnection(brokers)
    }
    used = await cluster.open()
    return used
  }
}

/** Restores what every lab starts with: three running brokers with nothing in them. */
async function tidyUp(brokers: ClusterHost): Promise<void> {
  const { length } = brokers.view.value.brokers
  brokers.setProperties({})
  await brokers.faults.clear()
  if (length !== practiceBrokers || brokers.brokersToRestart().length > 0) return await recreateBrokers(brokers)
  await brokers.start()
  await emptyBrokers(brokers)
  // Labs reuse the names of topics and groups, so earlier requests would end up in the history of new records.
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
