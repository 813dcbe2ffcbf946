import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished } from 'vitest'
import type { DescribedStreamsGroup } from '../../../broker-core/client/admin/streams-group.ts'
import { startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { startBrokerProcesses } from '../../helpers/clusters/broker-processes.mjs'
import { runCli } from '../../helpers/app/run-cli.ts'
import { compileJava } from '../../helpers/clients/kafka-jars.mjs'

interface Brokers {
  readonly bootstrap: string
  kill(nodeId: number): unknown
  restart(nodeId: number): Promise<unknown>
}

/** By user and window: the count after each update, and the last sum. */
type Totals = Record<string, { counts: number[]; sum: number }>

const properties = {
  'default.replication.factor': '3',
  'min.insync.replicas': '2',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '2',
  'group.streams.min.heartbeat.interval.ms': '500',
  'group.streams.heartbeat.interval.ms': '500',
  'group.streams.min.session.timeout.ms': '10000',
  'group.streams.session.timeout.ms': '10000',
  'group.streams.num.standby.replicas': '1',
}
const pollOptions = { timeout: 240_000, interval: 100 }
const ordersPerRound = 200
const ordersPerBatch = 20
const startMs = Date.now() - 3_600_000

/** Every tenth payment comes too late for the join. */
const orders = Array.from({ length: 4 * ordersPerRound }, (_, at) => ({
  id: `order-${at}`,
  user: `user-${at % 7}`,
  amount: (at * 37) % 101,
  orderedMs: startMs + at * 1_000,
  paidMs: startMs + at * 1_000 + (at % 10 === 3 ? 6_000 : 2_000),
}))
const listPaid = (count: number) => orders.slice(0, count).filter(order => order.paidMs - order.orderedMs <= 5_000)

function addUpdate(totals: Totals, key: string, count: number, sum: number): void {
  totals[key] = { counts: [...(totals[key]?.counts ?? []), count], sum }
}

function computeTotals(): Totals {
  const totals: Totals = {}
  for (const { user, amount, paidMs } of listPaid(orders.length)) {
    const key = `${user}@${paidMs - (paidMs % 60_000)}`
    addUpdate(totals, key, (totals[key]?.counts.length ?? 0) + 1, (totals[key]?.sum ?? 0) + amount)
  }
  return totals
}

async function startOurs(): Promise<Brokers> {
  const cluster = await startBrokerProcesses({ properties })
  onTestFinished(() => cluster.stop())
  return {
    bootstrap: cluster.bootstrap,
    kill: nodeId => cluster.nodes[nodeId - 1]?.end('SIGKILL'),
    restart: async nodeId => cluster.nodes[nodeId - 1]?.start(),
  }
}

async function startKafka(): Promise<Brokers> {
  const kafka = await startApacheKafka(3, { overrides: Object.entries(properties).map(entry => entry.join('=')) })
  onTestFinished(() => kafka.close())
  return kafka
}

function startClient(javaArguments: readonly string[], bootstrap: string) {
  const client = spawn('java', [...javaArguments, bootstrap], { stdio: ['pipe', 'pipe', 'ignore'] })
  onTestFinished(() => void client.kill('SIGKILL'))
  const totals: Totals = {}
  let updateCount = 0
  let sentCount = 0
  createInterface({ input: client.stdout }).on('line', line => {
    const [key = '', count, sum] = line.split(' ')
    addUpdate(totals, key, Number(count), Number(sum))
    updateCount++
  })
  const awaitUpdates = (orderCount = sentCount) =>
    expect.poll(() => updateCount, pollOptions).toBeGreaterThanOrEqual(listPaid(orderCount).length)
  /** Returns while the last batches are still being processed, so that a kill interrupts a transaction. */
  async function sendRound(): Promise<void> {
    for (const { id, user, amount, orderedMs, paidMs } of orders.slice(sentCount, sentCount + ordersPerRound)) {
      client.stdin.write(`orders ${orderedMs} ${id} ${user}\npayments ${paidMs} ${id} ${amount}\n`)
      if (++sentCount % ordersPerBatch === 0) await awaitUpdates(Math.max(0, sentCount - 2 * ordersPerBatch))
    }
  }
  return { totals, sendRound, awaitUpdates }
}

function watchGroup(bootstrap: string) {
  const describeGroup = async (flag: string) =>
    (await runCli(`streams-groups --bootstrap-server ${bootstrap} --describe --group paid-orders ${flag}`.split(' '))).stdout
  async function describeTasks(): Promise<string> {
    const { groupState, members = [] } = JSON.parse((await describeGroup('--json')) || '{}') as Partial<DescribedStreamsGroup>
    const counts = members.map(({ assignment }) =>
      [assignment.activeTasks, assignment.standbyTasks].map(tasks => tasks.flatMap(ids => ids.partitions).length).join('+'),
    )
    return [groupState, ...counts].join(' ')
  }
  return {
    awaitStandbys: () => expect.poll(describeTasks, { ...pollOptions, interval: 1_000 }).toBe('Stable 2+2 2+2'),
    findCoordinator: async () => Number(/\((\d+)\)/.exec(await describeGroup('--state'))?.[1]),
  }
}

it.for([
  ['our brokers', startOurs],
  ['Apache Kafka', startKafka],
] as const)(
  'an exactly-once application with a join, windows and standbys has exact totals on %s, while instances and brokers are killed',
  { timeout: 900_000 },
  async ([, startBrokers]) => {
    const folder = mkdtempSync(join(tmpdir(), 'brokerbench-streams-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    const program = compileJava(join(import.meta.dirname, 'streams-groups', 'PaidOrders.java'), 'PaidOrders')
    onTestFinished(program.remove)
    const { bootstrap, kill, restart } = await startBrokers()
    for (const topic of ['orders', 'payments', 'totals'])
      await runCli(`topics --bootstrap-server ${bootstrap} --create --topic ${topic} --partitions 2`.split(' '))
    const startInstance = (name: string) => {
      const instance = program.start(bootstrap, join(folder, name))
      onTestFinished(async () => void (await instance.end('SIGKILL')))
      return instance
    }
    const first = startInstance('first')
    const second = startInstance('second')
    const client = startClient(program.javaArguments, bootstrap)
    const group = watchGroup(bootstrap)
    await group.awaitStandbys()

    await client.sendRound()
    await first.end('SIGKILL')
    await client.awaitUpdates()
    startInstance('first')
    await group.awaitStandbys()

    const coordinator = await group.findCoordinator()
    await client.sendRound()
    await kill(coordinator)
    await client.awaitUpdates()
    await restart(coordinator)
    await group.awaitStandbys()

    const nextCoordinator = await group.findCoordinator()
    await client.sendRound()
    await Promise.all([second.end('SIGKILL'), kill(nextCoordinator)])
    startInstance('without-state')
    await client.sendRound()
    await client.awaitUpdates()
    await group.awaitStandbys()
    expect(client.totals).toEqual(computeTotals())
  },
)
