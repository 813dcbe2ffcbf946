import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { startBroker, type RunningBroker } from '../../../broker-core/broker/cluster/broker.ts'
import type { Env } from '../../../broker-core/kafka/env/env.ts'
import type { Logger } from '../../../broker-core/kafka/env/logger.ts'
import type { RequestFaults } from '../../../broker-core/traffic/faults/request-faults.ts'
import { withLateRetention } from '../../../src-main/local-cluster/cluster-shape.ts'
import { freePorts } from '../system/free-ports.ts'
import { steadyEnv } from '../waiting/steady-env.ts'
import { caughtUp } from '../waiting/caught-up.ts'

/** The brokers of one cluster, all in this thread, each with its own ports and directory. The app runs them in worker threads. */
export interface InProcessCluster {
  readonly bootstrap: readonly { readonly host: string; readonly port: number }[]
  readonly dataFolder: string
  broker(nodeId: number): RunningBroker | undefined
  start(nodeId: number): Promise<RunningBroker>
  stop(nodeId: number): Promise<void>
  kill(nodeId: number): Promise<void>
  /** Resolves when every running node knows of all changes that the controller has confirmed. */
  caughtUp(): Promise<void>
  /** Stops all brokers and removes the data. */
  close(): Promise<void>
  /** The warnings and errors that all brokers have logged so far. */
  readonly complaints: readonly string[]
}

export interface ClusterOptions {
  readonly brokers?: number
  /** More nodes, with the next ids, that are brokers only. They run after `start`. */
  readonly observers?: number
  readonly properties?: Readonly<Record<string, string>>
  /** Keeps Kafka's first retention check after 30 s. By default it is postponed, as in a test cluster. */
  readonly hasEarlyRetention?: boolean
  /** Properties of single nodes. */
  readonly propertiesOf?: (nodeId: number) => Readonly<Record<string, string>>
  /** The environment of this node, for tests that inject faults. */
  readonly envOf?: (nodeId: number, env: Env) => Env
  /** Applied to the requests of all nodes. */
  readonly faults?: RequestFaults
}

/** Three partitions give every broker a coordinator. The default of 50 creates 150 logs for each internal topic. */
export const smallInternalTopics = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
}

export async function startCluster(options: ClusterOptions = {}): Promise<InProcessCluster> {
  const count = options.brokers ?? 3
  const ports = await freePorts(count * 2 + (options.observers ?? 0))
  const dataFolder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  const running = new Map<number, RunningBroker>()
  const complaints: string[] = []
  const voters = Array.from({ length: count }, (_, index) => `${index + 1}@127.0.0.1:${ports[count + index]}`).join(',')

  const portOf = (nodeId: number) => (nodeId <= count ? ports[nodeId - 1] : ports[count + nodeId - 1])
  const isController = (nodeId: number) => nodeId <= count
  const propertiesOf = (nodeId: number) =>
    new Map<string, string>(
      Object.entries({
        'node.id': String(nodeId),
        'process.roles': isController(nodeId) ? 'broker,controller' : 'broker',
        listeners: [
          `PLAINTEXT://127.0.0.1:${portOf(nodeId)}`,
          ...(isController(nodeId) ? [`CONTROLLER://127.0.0.1:${ports[count + nodeId - 1]}`] : []),
        ].join(),
        'controller.listener.names': 'CONTROLLER',
        'controller.quorum.voters': voters,
        'log.dirs': join(dataFolder, `broker-${nodeId}`),
        'default.replication.factor': String(Math.min(3, count)),
        'offsets.topic.replication.factor': String(Math.min(3, count)),
        'transaction.state.log.replication.factor': String(Math.min(3, count)),
        'transaction.state.log.min.isr': String(Math.min(2, count)),
        'group.initial.rebalance.delay.ms': '0',
        ...options.properties,
        ...options.propertiesOf?.(nodeId),
      }),
    )

  async function start(nodeId: number): Promise<RunningBroker> {
    const logger: Logger = {
      write(level, event, fields) {
        if (process.env.BROKER_LOG !== undefined) console.error(`[${nodeId}] ${level} ${event}`, JSON.stringify(fields ?? {}))
        if (level === 'warn' || level === 'error')
          complaints.push(`[${nodeId}] ${level} ${event} ${JSON.stringify(fields ?? {})}`)
      },
    }
    const env = steadyEnv(logger)
    const properties = propertiesOf(nodeId)
    const broker = await startBroker(
      brokerConfig(options.hasEarlyRetention ? properties : withLateRetention(properties), () => {}),
      options.envOf?.(nodeId, env) ?? env,
      {},
      options.faults,
    )
    running.set(nodeId, broker)
    void broker.failed.then(error => complaints.push(`[${nodeId}] failed: ${error.stack ?? error.message}`))
    return broker
  }
  async function end(nodeId: number, how: 'stop' | 'kill'): Promise<void> {
    const broker = running.get(nodeId)
    running.delete(nodeId)
    await broker?.[how]()
  }

  // A node that is only a controller has no port for clients.
  const allCaughtUp = () => caughtUp([...running.values()].map(node => (node.port < 0 ? node.controllerPort : node.port)))
  try {
    const started = await Promise.all(Array.from({ length: count }, (_, index) => start(index + 1)))
    await Promise.all(started.map(broker => broker.ready))
    // A ready broker may not know yet that the others are ready. A test's custom listeners may require authentication.
    if (count > 1 && options.propertiesOf?.(1)['listeners'] === undefined) await allCaughtUp()
  } catch (error) {
    await Promise.all([...running.values()].map(broker => broker.kill()))
    rmSync(dataFolder, { recursive: true, force: true })
    throw error
  }
  return {
    bootstrap: Array.from({ length: count + (options.observers ?? 0) }, (_, index) => ({
      host: '127.0.0.1',
      port: portOf(index + 1) ?? 0,
    })),
    dataFolder,
    complaints,
    broker: nodeId => running.get(nodeId),
    start,
    stop: nodeId => end(nodeId, 'stop'),
    kill: nodeId => end(nodeId, 'kill'),
    caughtUp: allCaughtUp,
    async close() {
      await Promise.all([...running.keys()].map(nodeId => end(nodeId, 'kill')))
      rmSync(dataFolder, { recursive: true, force: true })
    },
  }
}
