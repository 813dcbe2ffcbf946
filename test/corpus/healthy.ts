import { appendFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freePortRun } from '../helpers/system/free-ports.ts'
import type { Application } from './application.ts'
import type { Instance, Session } from './recorder/session.ts'

/** How to take an application through its life. A phase that its library lacks is left out. */
interface Lifecycle {
  readonly instances: number
  start(index: number): Instance | Promise<Instance>
  /** Waits until the application is processing new records. */
  isProcessing(instances: readonly Instance[]): Promise<unknown>
  readonly command?: ((command: 'pause' | 'resume', instances: readonly Instance[]) => unknown) | undefined
  readonly hasDeadLetters: boolean
  /** How long to keep recording after the shutdown: longer than the session timeout of members that stay in their group. */
  readonly secondsAfterShutdown?: number
}

async function runLifecycle(session: Session, lifecycle: Lifecycle): Promise<void> {
  const { broker } = session
  for (const topic of ['invoices', 'orders-dlt']) await broker.createTopic(topic)
  session.startPhase('start')
  session.ordersPerSecond = 1
  const instances = await Promise.all(Array.from({ length: lifecycle.instances }, async (_, index) => lifecycle.start(index)))
  await lifecycle.isProcessing(instances)

  session.startPhase('steady state')
  await session.produceOrders(50)
  await session.wait(20)

  session.startPhase('idle')
  session.ordersPerSecond = 0
  await session.wait(35)
  session.ordersPerSecond = 1
  await lifecycle.isProcessing(instances)

  if (lifecycle.command !== undefined) {
    session.startPhase('pause')
    await lifecycle.command('pause', instances)
    await session.wait(40)
    await lifecycle.command('resume', instances)
    await lifecycle.isProcessing(instances)
  }

  if (lifecycle.hasDeadLetters) {
    session.startPhase('retry and dead letter')
    for (let count = 1; count <= 3; count += 1) {
      await session.produceInvalidOrder()
      await session.waitUntil('a dead letter', async () => (await broker.countRecords('orders-dlt')) >= count)
      await session.wait(2)
    }
  }

  session.startPhase('rolling deployment')
  for (const [index, old] of instances.entries()) {
    await old.stop()
    instances[index] = await lifecycle.start(index)
    await lifecycle.isProcessing(instances)
  }

  session.startPhase('shutdown')
  await Promise.all(instances.map(it => it.stop()))
  await session.wait(lifecycle.secondsAfterShutdown ?? 12)
}

/** One of our own programs, which prints a line for each record and takes commands on its standard input. */
function ownProgram(name: string, start: (session: Session, index: number) => Instance, differences: Partial<Lifecycle> = {}) {
  const run = (session: Session) =>
    runLifecycle(session, {
      instances: 2,
      start: index => start(session, index),
      isProcessing(instances) {
        for (const instance of instances) instance.clearOutput()
        return Promise.all(instances.map(it => it.prints(/^consumed/m)))
      },
      command: (command, instances) => instances.forEach(it => it.send(command)),
      hasDeadLetters: true,
      ...differences,
    })
  return { name, run }
}

const streams = (name: string, guarantee: string): Application => ({
  ...ownProgram(name, (session, index) => session.start('streams', guarantee, `state-${index}`), { secondsAfterShutdown: 50 }),
  needsJvm: true,
})

/** Connect's sample configuration for distributed mode, with the default replication factor of 3. */
export const workerProperties = (session: Session, port: number) => ({
  'bootstrap.servers': session.broker.bootstrap,
  listeners: `http://127.0.0.1:${port}`,
  'group.id': 'connect-cluster',
  'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'config.storage.topic': 'connect-configs',
  'offset.storage.topic': 'connect-offsets',
  'status.storage.topic': 'connect-status',
  'offset.flush.interval.ms': 10_000,
  'plugin.discovery': 'service_load',
})

const singleBrokerStorage = {
  'config.storage.replication.factor': 1,
  'offset.storage.replication.factor': 1,
  'status.storage.replication.factor': 1,
}

const connectors = {
  'file-source': { 'connector.class': 'FileStreamSource', file: 'source.txt', topic: 'connect-test' },
  'file-sink': {
    'connector.class': 'FileStreamSink',
    file: 'sink.txt',
    topics: 'orders',
    'key.converter': 'org.apache.kafka.connect.storage.StringConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter.schemas.enable': 'false',
    'errors.tolerance': 'all',
    'errors.deadletterqueue.topic.name': 'orders-dlt',
  },
}

async function runConnect(session: Session): Promise<void> {
  const firstPort = await freePortRun(2)
  const put = (path: string, body = {}) =>
    session.waitUntil(`PUT ${path}`, () => {
      const request = { method: 'PUT', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
      return fetch(`http://127.0.0.1:${firstPort}/connectors/${path}`, request).then(
        response => response.ok,
        () => false,
      )
    })
  const sink = join(session.folder, 'sink.txt')
  writeFileSync(sink, '')
  let created: Promise<unknown> | undefined
  await runLifecycle(session, {
    instances: 2,
    // By default, the tasks of a stopped worker stay unassigned for five minutes.
    start: index =>
      session.startWith('connect', {
        ...workerProperties(session, firstPort + index),
        ...singleBrokerStorage,
        'scheduled.rebalance.max.delay.ms': 20_000,
      }),
    async isProcessing() {
      appendFileSync(join(session.folder, 'source.txt'), 'foo\nbar\n')
      await (created ??= Promise.all(Object.entries(connectors).map(([name, config]) => put(`${name}/config`, config))))
      const { size } = statSync(sink)
      await session.waitUntil('the sink', () => statSync(sink).size > size)
      for (const port of [firstPort, firstPort + 1]) await session.waitUntil('a worker', () => isHealthy(port))
    },
    command: command => Promise.all(Object.keys(connectors).map(name => put(`${name}/${command}`))),
    hasDeadLetters: true,
  })
}

const isHealthy = (port: number): Promise<boolean> =>
  fetch(`http://127.0.0.1:${port}/health`).then(
    response => response.ok,
    () => false,
  )

async function runMirrorMaker(session: Session): Promise<void> {
  const [source, target = session.broker] = session.brokers
  const properties = {
    clusters: 'A, B',
    'A.bootstrap.servers': source?.bootstrap ?? '',
    'B.bootstrap.servers': target.bootstrap,
    'A->B.enabled': true,
    'A->B.topics': '.*',
    'replication.factor': 1,
    'checkpoints.topic.replication.factor': 1,
    'heartbeats.topic.replication.factor': 1,
    'offset-syncs.topic.replication.factor': 1,
    ...singleBrokerStorage,
    'plugin.discovery': 'service_load',
  }
  await runLifecycle(session, {
    instances: 1,
    start: () => session.startWith('mirrorMaker', properties),
    async isProcessing() {
      const before = await target.countRecords('A.orders')
      await session.waitUntil('mirrored records', async () => (await target.countRecords('A.orders')) > before)
    },
    hasDeadLetters: false,
  })
}

export const healthyApplications: readonly Application[] = [
  streams('streams', 'at_least_once'),
  streams('streams-exactly-once', 'exactly_once_v2'),
  { name: 'connect', needsJvm: true, run: runConnect },
  { ...ownProgram('spring-kafka', session => session.start('spring')), needsJvm: true },
  { name: 'mirror-maker', needsJvm: true, clusters: ['source', 'target'], run: runMirrorMaker },
  ownProgram('aiokafka', session => session.start('aiokafka', 'quick_start')),
  ownProgram('sarama', session => session.start('go', 'sarama')),
  ownProgram('kafka-go', session => session.start('go', 'kafka-go'), { command: undefined }),
  ownProgram('kafkajs', session => session.start('kafkajs', 'quickStart')),
]
