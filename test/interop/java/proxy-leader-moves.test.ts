// Each program of `through-proxy` writes the time to the topic of its name, reads that topic in a group, and prints what it reads. The
// brokers listen on 127.0.0.1 and advertise 127.0.0.2, where a relay counts the requests of these programs. Only the proxy has a mapping.
import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { describe, expect, it, onTestFinished } from 'vitest'
import { mappedNetwork, parseAddressMapping } from '../../../broker-core/kafka/env/address-mapping.ts'
import { electLeaders } from '../../../broker-core/kafka/protocol/messages/43-elect-leaders.ts'
import { alterPartitionReassignments } from '../../../broker-core/kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { createFrameSplitter } from '../../../broker-core/kafka/wire/frame-splitter.ts'
import { tryReadHeader } from '../../../broker-core/traffic/recording/recorded-request.ts'
import { startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { createBrokerRequester, createTopic, describeTopic } from '../../helpers/clients/broker-requests.ts'
import { eventually } from '../../helpers/waiting/eventually.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { proxyTo } from '../../helpers/clusters/scripted-proxy.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { pythonPath } from '../librdkafka/python.ts'
import { compileJava, kafkaToolsMissing } from '../../helpers/clients/kafka-jars.mjs'

const askedMoves = process.env.LEADER_MOVES
const advertisedHost = '127.0.0.2'
const sources = join(import.meta.dirname, 'through-proxy')
const goMissing = spawnSync('go', ['version']).error && 'franz-go needs go, which is not on the PATH'

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

/** The requests of the programs at the advertised addresses, by client id. */
async function countRequestsAt(ports: readonly number[]): Promise<Record<string, number>> {
  const counts: Record<string, number> = {}
  const count = (frame: Uint8Array) => {
    const clientId = tryReadHeader(frame)?.clientId ?? ''
    if (clientId.startsWith('app-')) counts[clientId] = (counts[clientId] ?? 0) + 1
  }
  for (const port of ports) {
    const server = createServer({ noDelay: true }, client => {
      const [broker, splitter] = [connect({ host: '127.0.0.1', port, noDelay: true }), createFrameSplitter()]
      client.on('data', bytes => splitter.push(bytes, count))
      client.on('error', () => broker.destroy()).pipe(broker)
      broker.on('error', () => client.destroy()).pipe(client)
    })
    await once(server.listen(port, advertisedHost), 'listening')
    onTestFinished(() => void server.close())
  }
  return counts
}

async function ourBrokers(port: number): Promise<void> {
  const cluster = await startCluster({
    brokers: 2,
    properties: { 'controller.quorum.voters': `1@127.0.0.1:${port + 2},2@127.0.0.1:${port + 3}` },
    propertiesOf: id => ({
      listeners: `PLAINTEXT://127.0.0.1:${port + id - 1},CONTROLLER://127.0.0.1:${port + id + 1}`,
      'advertised.listeners': `PLAINTEXT://${advertisedHost}:${port + id - 1}`,
      'offsets.topic.num.partitions': '2',
    }),
  })
  onTestFinished(() => cluster.close())
}

/** For port 0, Kafka advertises the one that it listens on. */
async function apacheKafka(port: number): Promise<void> {
  const folder = newFolder()
  writeFileSync(join(folder, 'cluster-id'), 'UHJveHlMZWFkZXJNb3Zlcw')
  const small = ['offsets.topic.num.partitions=2', 'share.coordinator.state.topic.num.partitions=2']
  const overrides = [`advertised.listeners=PLAINTEXT://${advertisedHost}:0`, 'group.initial.rebalance.delay.ms=0', ...small]
  const kafka = await startApacheKafka(2, { folder, port, overrides })
  onTestFinished(() => kafka.close())
}

/** Starts the programs, and returns the lines of each. */
async function startPrograms(bootstrap: string, names: readonly string[]): Promise<Map<string, readonly string[]>> {
  const franz = join(newFolder(), 'echo')
  await promisify(execFile)('go', ['build', '-o', franz, '.'], { cwd: sources })
  const java = compileJava(join(sources, 'Echo.java'), 'Echo')
  onTestFinished(java.remove)
  const commands: Record<string, string[]> = {
    librdkafka: [pythonPath, join(sources, 'echo.py')],
    kafkajs: [process.execPath, join(sources, 'echo.mjs')],
    'franz-go': [franz],
  }
  function start(name: string): readonly string[] {
    const [command, ...args] = commands[name] ?? []
    if (command === undefined) {
      const program = java.start(bootstrap, name)
      onTestFinished(async () => void (await program.end()))
      return program.lines
    }
    const [child, lines] = [spawn(command, [...args, bootstrap, name], { stdio: ['ignore', 'pipe', 'inherit'] }), [] as string[]]
    createInterface({ input: child.stdout }).on('line', line => lines.push(line))
    onTestFinished(() => void child.kill('SIGKILL'))
    return lines
  }
  return new Map(names.map(name => [name, start(name)]))
}

/** Resolves when each has read a record that it wrote from now on. */
async function allGoOn(programs: ReadonlyMap<string, readonly string[]>): Promise<void> {
  const sinceMs = Date.now()
  const behind = () => [...programs].filter(([, lines]) => !(Number(lines.at(-1)) >= sinceMs)).map(([name]) => name)
  await expect.poll(behind, { timeout: 120_000, interval: 20 }).toEqual([])
}

async function topicsAt(port: number, names: readonly string[]) {
  const talk = createBrokerRequester()
  onTestFinished(() => talk.close())
  for (const name of names) await eventually(() => createTopic(talk, port, { name, replicationFactor: 2 }), `${name} is created`)
  return async function moveLeaders(): Promise<void> {
    const leaders = () => Promise.all(names.map(async name => (await describeTopic(talk, port, name))?.partitions[0]?.leaderId))
    const wanted = (await leaders()).map(id => (id === 1 ? 2 : 1))
    const topics = wanted.map((id, at) => ({
      name: names[at] ?? '',
      partitions: [{ partitionIndex: 0, replicas: [id, 3 - id] }],
    }))
    await talk.call(port, alterPartitionReassignments, { ...alterPartitionReassignments.request.zero, topics })
    const topicPartitions = names.map(topic => ({ topic, partitions: [0] }))
    const elected = async () => {
      await talk.call(port, electLeaders, { ...electLeaders.request.zero, topicPartitions })
      return await leaders()
    }
    await expect.poll(elected).toEqual(wanted)
  }
}

const everywhere = ['java', 'librdkafka', 'kafkajs', 'franz-go']

const clusters = [{ title: 'our brokers', startBrokers: ourBrokers, names: everywhere }]
// Apache Kafka takes minutes, so it runs only when LEADER_MOVES is set.
if (askedMoves !== undefined)
  clusters.push({ title: 'Apache Kafka', startBrokers: apacheKafka, names: [...everywhere, 'java-share'] })
const moves = Number(askedMoves ?? 100)

describe.each(clusters)('$title', ({ title, startBrokers, names }) => {
  it(`no request goes round the proxy while each leader moves ${moves} times`, { timeout: 900_000 }, async ({ skip }) => {
    const missing = kafkaToolsMissing() ?? goMissing
    skip(missing !== undefined, missing)
    const port = await freePortRun(4)
    const wentRound = await countRequestsAt([port, port + 1])
    await startBrokers(port)
    const moveLeaders = await topicsAt(port, names)
    const env = steadyEnv()
    const network = mappedNetwork(env.network, [parseAddressMapping(`${advertisedHost}=127.0.0.1`)])
    const { proxy, bootstrap } = await proxyTo([{ host: '127.0.0.1', port }], {}, { ...env, network })
    const programs = await startPrograms(bootstrap, names)
    await allGoOn(programs)

    for (let move = 0; move < moves; move += 1) {
      await moveLeaders()
      await allGoOn(programs)
    }

    const clients = proxy.addresses().flatMap(({ nodeId }) => proxy.traffic(nodeId).activity('all').clients)
    const passed = clients.reduce((sum, it) => sum + it.counts.requests.total, 0)
    process.stdout.write(`${title}: ${passed} requests through the proxy, and round it ${JSON.stringify(wentRound)}\n`)
    expect(wentRound).toEqual({})
  })
})
