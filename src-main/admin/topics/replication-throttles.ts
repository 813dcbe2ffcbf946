import { alterConfigs, type ConfigChange } from '../../../broker-core/client/admin/configs.ts'
import { describeCluster } from '../../../broker-core/client/admin/cluster.ts'
import { listReassignments } from '../../../broker-core/client/admin/reassignments.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { toClientError } from '../../base/failures.ts'
import { throttleChanges, throttledReplicas, type MovingPartition } from './throttled-replicas.ts'

const checkEveryMs = 2_000
/** The interval while the cluster cannot be reached or one of its brokers is down. */
const retryAfterMs = 10_000

/** Topics and brokers on which we have set a throttle, by connection. */
export type ThrottledResources = Readonly<
  Record<string, { readonly topics: readonly string[]; readonly brokers: readonly number[] }>
>

export interface ThrottleStore {
  read(): ThrottledResources
  write(resources: ThrottledResources): void
}

/**
 * Throttles the replication traffic of reassignments with dynamic settings of brokers and topics, as Kafka's own tool does. With
 * that tool, the user has to remove the settings. Here they are removed once no reassignment is running, even if the app was
 * closed in between.
 */
export interface ReplicationThrottles {
  set(connection: string, partitions: readonly MovingPartition[], bytesPerSecond: number, signal: AbortSignal): Promise<void>
  /** Removes the throttles unless a reassignment is still running. Throws if that fails, and retries later. */
  settle(connection: string): Promise<void>
  /** Stops checking. The list of throttles is kept. */
  stop(): void
}

export interface ThrottleSources {
  /** Throws if the connection does not exist or is read-only. */
  client(connection: string): KafkaClient
  readonly memory: ThrottleStore
}

export function createReplicationThrottles(sources: ThrottleSources): ReplicationThrottles {
  const { memory: store } = sources
  const timers = new Map<string, NodeJS.Timeout>()
  const queues = new Map<string, Promise<unknown>>()
  let isStopped = false
  const readResources = (connection: string) => store.read()[connection] ?? { topics: [], brokers: [] }
  const saveResources = (connection: string, topics: ReadonlySet<string>, brokers: ReadonlySet<number>) => {
    const { [connection]: _before, ...others } = store.read()
    const isEmpty = topics.size === 0 && brokers.size === 0
    store.write(isEmpty ? others : { ...others, [connection]: { topics: [...topics], brokers: [...brokers] } })
  }
  /** Runs the actions of a connection one after another, whether or not they fail. */
  const runInOrder = <T>(connection: string, action: () => Promise<T>): Promise<T> => {
    const result = (queues.get(connection) ?? Promise.resolve()).then(action)
    queues.set(
      connection,
      result.catch(() => undefined),
    )
    return result
  }
  const checkLater = (connection: string, afterMs: number) => {
    if (isStopped) return
    clearTimeout(timers.get(connection))
    const timer = setTimeout(() => {
      timers.delete(connection)
      runInOrder(connection, () => settle(connection)).catch(() => checkLater(connection, retryAfterMs))
    }, afterMs)
    timer.unref()
    timers.set(connection, timer)
  }
  async function settle(connection: string): Promise<void> {
    const { topics, brokers } = readResources(connection)
    if (topics.length === 0 && brokers.length === 0) return
    const client = sources.client(connection)
    if ((await listReassignments(client)).length > 0) return checkLater(connection, checkEveryMs)
    const downBrokers = await removeThrottles(client, topics, brokers)
    // No topic is throttled any more. Only the brokers that are down remain to be cleaned up.
    saveResources(connection, new Set(), downBrokers)
    if (downBrokers.size > 0) checkLater(connection, retryAfterMs)
  }

  async function set(connection: string, partitions: readonly MovingPartition[], bytesPerSecond: number, signal: AbortSignal) {
    const client = sources.client(connection)
    const replicasByTopic = throttledReplicas([...partitions, ...(await listMovingPartitions(client, signal))])
    // An empty list of topics fetches only the brokers.
    const { brokers } = await client.refresh([], { signal })
    const before = readResources(connection)
    // The resources are saved first, so that they are cleaned up even if one of the following changes fails.
    saveResources(
      connection,
      new Set([...before.topics, ...replicasByTopic.keys()]),
      new Set([...before.brokers, ...brokers.keys()]),
    )
    for (const [topic, replicas] of replicasByTopic)
      await alter(client, 'topic', topic, throttleChanges.setReplicas(replicas), signal)
    const rates = throttleChanges.setRates(bytesPerSecond)
    for (const brokerId of brokers.keys()) await alter(client, 'broker', String(brokerId), rates, signal)
  }

  // Throttles may be left over from an earlier run of the app.
  for (const connection of Object.keys(store.read())) checkLater(connection, checkEveryMs)
  return {
    // Check later, because the reassignment starts only after this, and an immediate check would find nothing moving.
    set: (connection, ...request) =>
      runInOrder(connection, () => set(connection, ...request)).finally(() => checkLater(connection, retryAfterMs)),
    settle: connection => runInOrder(connection, () => settle(connection)),
    stop() {
      isStopped = true
      for (const timer of timers.values()) clearTimeout(timer)
    },
  }
}

/** Setting a topic's throttled replicas replaces the whole list, so it must also include the partitions that are already moving. */
async function listMovingPartitions(client: KafkaClient, signal: AbortSignal): Promise<MovingPartition[]> {
  const ongoing = await listReassignments(client, { signal })
  return ongoing.map(({ topic, partition, replicas, addingReplicas, removingReplicas }) => ({
    topic,
    partition,
    from: replicas.filter(brokerId => !addingReplicas.includes(brokerId)),
    to: replicas.filter(brokerId => !removingReplicas.includes(brokerId)),
  }))
}

/** Removes the throttles, and returns the brokers that are down. Their settings can only be removed when they are back. */
async function removeThrottles(
  client: KafkaClient,
  topics: readonly string[],
  brokers: readonly number[],
): Promise<ReadonlySet<number>> {
  const cluster = await describeCluster(client)
  // Null fetches all topics.
  const metadata = await client.refresh(null)
  const downBrokers = new Set<number>()
  for (const brokerId of brokers) {
    const broker = cluster.brokers.find(it => it.nodeId === brokerId)
    if (broker?.isFenced === true) downBrokers.add(brokerId)
    else if (broker !== undefined) await alter(client, 'broker', String(brokerId), throttleChanges.removeRates)
  }
  for (const topic of topics) if (metadata.topics.has(topic)) await alter(client, 'topic', topic, throttleChanges.removeReplicas)
  return downBrokers
}

async function alter(
  client: KafkaClient,
  type: 'topic' | 'broker',
  name: string,
  changes: readonly ConfigChange[],
  signal?: AbortSignal,
): Promise<void> {
  const outcome = await alterConfigs(client, { type, name }, changes, signal === undefined ? {} : { signal })
  if (outcome.error !== 'NONE')
    throw toClientError(outcome.error, `could not change the replication throttle of ${type} ${name}: ${outcome.message}`, {
      api: 'IncrementalAlterConfigs',
      ...(type === 'topic' ? { topic: name } : {}),
    })
}
