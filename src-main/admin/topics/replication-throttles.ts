import { alterConfigs, type ConfigChange } from '../../../broker-core/client/admin/configs.ts'
import { describeCluster } from '../../../broker-core/client/admin/cluster.ts'
import { listReassignments } from '../../../broker-core/client/admin/reassignments.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { toClientError } from '../../base/failures.ts'
import { throttleChanges, throttledReplicas, type MovingPartition } from './throttled-replicas.ts'

/** The time until the next check while a reassignment is running, and after the app has started. */
const checkIntervalMs = 2_000
/** The time until the next check while the cluster cannot be reached or one of its brokers is down. */
const retryAfterMs = 10_000
/** The caller starts its reassignment only after `set`. A check before that would find nothing moving, and remove the new throttles. */
const firstCheckAfterMs = 10_000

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
  /** Sets the throttles, and starts a periodic check that continues until they have been removed. */
  set(connection: string, partitions: readonly MovingPartition[], bytesPerSecond: number, signal: AbortSignal): Promise<void>
  /** Removes the throttles now, unless a reassignment is still running. Throws if that fails. The periodic check then tries again. */
  settle(connection: string): Promise<void>
  /** Stops the periodic checks. The list of throttles is kept for the next start. */
  stop(): void
}

export interface ThrottleSources {
  /** Throws if the connection does not exist or is read-only. */
  client(connection: string): KafkaClient
  readonly memory: ThrottleStore
}

export function createReplicationThrottles(sources: ThrottleSources): ReplicationThrottles {
  return new ThrottleManager(sources)
}

class ThrottleManager implements ReplicationThrottles {
  readonly #sources: ThrottleSources
  readonly #store: ThrottleStore
  /** The timer of each connection's next check. */
  readonly #checkTimers = new Map<string, NodeJS.Timeout>()
  /** The most recently queued action of each connection. */
  readonly #lastActions = new Map<string, Promise<unknown>>()
  #isStopped = false

  constructor(sources: ThrottleSources) {
    this.#sources = sources
    this.#store = sources.memory
    // Throttles may be left over from an earlier run of the app.
    for (const connection of Object.keys(this.#store.read())) this.#scheduleCheck(connection, checkIntervalMs)
  }

  set(connection: string, partitions: readonly MovingPartition[], bytesPerSecond: number, signal: AbortSignal): Promise<void> {
    const applying = this.#runInOrder(connection, () => this.#applyThrottles(connection, partitions, bytesPerSecond, signal))
    return applying.finally(() => this.#scheduleCheck(connection, firstCheckAfterMs))
  }

  settle(connection: string): Promise<void> {
    return this.#runInOrder(connection, () => this.#removeThrottlesIfIdle(connection))
  }

  stop(): void {
    this.#isStopped = true
    for (const timer of this.#checkTimers.values()) clearTimeout(timer)
  }

  async #applyThrottles(connection: string, partitions: readonly MovingPartition[], bytesPerSecond: number, signal: AbortSignal) {
    const client = this.#sources.client(connection)
    const replicasByTopic = throttledReplicas([...partitions, ...(await listMovingPartitions(client, signal))])
    // An empty list of topics fetches only the brokers.
    const { brokers } = await client.refresh([], { signal })
    const before = this.#readResources(connection)
    // The resources are saved first, so that they are cleaned up even if one of the following changes fails.
    this.#saveResources(
      connection,
      new Set([...before.topics, ...replicasByTopic.keys()]),
      new Set([...before.brokers, ...brokers.keys()]),
    )
    for (const [topic, replicas] of replicasByTopic)
      await alter(client, 'topic', topic, throttleChanges.setReplicas(replicas), signal)
    const rates = throttleChanges.setRates(bytesPerSecond)
    for (const brokerId of brokers.keys()) await alter(client, 'broker', String(brokerId), rates, signal)
  }

  /** Removes the throttles if no reassignment is running. If any of them have to stay for now, it schedules the next check. */
  async #removeThrottlesIfIdle(connection: string): Promise<void> {
    const { topics, brokers } = this.#readResources(connection)
    if (topics.length === 0 && brokers.length === 0) return
    const client = this.#sources.client(connection)
    const isReassigning = (await listReassignments(client)).length > 0
    if (isReassigning) return this.#scheduleCheck(connection, checkIntervalMs)
    const downBrokers = await removeThrottles(client, topics, brokers)
    // No topic is throttled any more. Only the brokers that are down remain to be cleaned up.
    this.#saveResources(connection, new Set(), downBrokers)
    if (downBrokers.size > 0) this.#scheduleCheck(connection, retryAfterMs)
  }

  /** A check is a call of `settle`, which is repeated if it fails. It replaces the check that was scheduled before. */
  #scheduleCheck(connection: string, afterMs: number): void {
    if (this.#isStopped) return
    clearTimeout(this.#checkTimers.get(connection))
    const timer = setTimeout(() => {
      this.#checkTimers.delete(connection)
      this.settle(connection).catch(() => this.#scheduleCheck(connection, retryAfterMs))
    }, afterMs)
    timer.unref()
    this.#checkTimers.set(connection, timer)
  }

  /** Runs the actions of a connection one after another, whether or not they fail. */
  #runInOrder(connection: string, action: () => Promise<void>): Promise<void> {
    const previousAction = this.#lastActions.get(connection) ?? Promise.resolve()
    const result = previousAction.then(action)
    const resultWithoutError = result.catch(() => undefined)
    this.#lastActions.set(connection, resultWithoutError)
    return result
  }

  #readResources(connection: string): ThrottledResources[string] {
    return this.#store.read()[connection] ?? { topics: [], brokers: [] }
  }

  /** Replaces the connection's entry in the store, or deletes it if nothing is throttled. */
  #saveResources(connection: string, topics: ReadonlySet<string>, brokers: ReadonlySet<number>): void {
    const { [connection]: _previousEntry, ...otherConnections } = this.#store.read()
    const isEmpty = topics.size === 0 && brokers.size === 0
    const entry = { topics: [...topics], brokers: [...brokers] }
    this.#store.write(isEmpty ? otherConnections : { ...otherConnections, [connection]: entry })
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
