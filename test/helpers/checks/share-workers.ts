import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { incrementalAlterConfigs } from '../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterPartitionReassignments } from '../../../broker-core/kafka/protocol/messages/45-alter-partition-reassignments.ts'
import { describeShareGroupOffsets } from '../../../broker-core/kafka/protocol/messages/90-describe-share-group-offsets.ts'
import { batchOf, createBrokerRequester, createTopic, describeTopic, leaderPort, produceTo } from '../clients/broker-requests.ts'
import { eventually } from '../waiting/eventually.ts'
import { startCluster, type InProcessCluster } from '../clusters/in-process-cluster.ts'
import { JsonProcess, until } from '../clients/json-process.ts'

/**
 * `sync` and `async` say how a worker commits. It does what a value asks for: `accept`, `reject`, `renew` (and then accept), `release`
 * (once) or `poison` (release always). `limit` is `sync` with at most two records per fetch. `implicit` leaves accepting to the client,
 * and `hold` keeps its first records.
 */
type Mode = 'sync' | 'async' | 'limit' | 'implicit' | 'hold'

/** A program that takes the brokers, the name of topic and group, and a mode, and closes its consumer when its input ends. */
type CommandLine = () => readonly [string, ...string[]]

const properties = {
  'group.share.heartbeat.interval.ms': '500',
  'group.share.min.heartbeat.interval.ms': '500',
  'group.share.delivery.count.limit': '3',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
}

const accepted = (count: number): string[] => Array.from({ length: count }, () => 'accept')
const deliveries = (count: number, delivery: number): string[] => accepted(count).map((_, offset) => `${offset}#${delivery}`)

/** Defines the tests that each client's share consumer has to pass on three of our brokers. */
export function testShareWorkers(commandLine: CommandLine, { hasRecordLimit }: { hasRecordLimit: boolean }): void {
  let cluster: InProcessCluster
  beforeAll(async () => {
    cluster = await startCluster({ properties })
  })
  afterAll(() => cluster.close())
  const queueOf = (values: readonly string[]) =>
    openQueue(
      cluster.bootstrap.map(({ port }) => port),
      commandLine,
      values,
    )

  it.each(['sync', 'async'] as const)('SH-04, SH-14: accepts, releases and rejects, committing %s', async mode => {
    const queue = await queueOf(['accept', 'release', 'reject', 'poison', 'renew', 'accept'])
    const worker = queue.start(mode)
    await worker.until('a commit is confirmed', () => worker.confirmations > 0)
    await queue.untilDone()
    expect(await worker.close()).toEqual(['0#1', '1#1', '1#2', '2#1', '3#1', '3#2', '3#3', '4#1', '5#1'])
    expect(worker.errors).toEqual([])
  })

  it('accepts by polling again', async () => {
    const queue = await queueOf(accepted(10))
    const worker = queue.start('implicit')
    await queue.untilDone()
    expect(await worker.close()).toEqual(deliveries(10, 1))
    expect(worker.errors).toEqual([])
  })

  if (hasRecordLimit)
    it('SH-16: gets no more records than it asks for', async () => {
      const queue = await queueOf(accepted(9))
      const worker = queue.start('limit')
      await queue.untilDone()
      expect(await worker.close()).toEqual(deliveries(9, 1))
      expect(worker.largestPoll).toBeLessThanOrEqual(2)
    })

  it('SH-12: releases its records to the next member when it closes', async () => {
    const queue = await queueOf(accepted(5))
    const first = queue.start('hold')
    await first.until('it holds all records', () => first.received.length === 5)
    await first.close()
    const second = queue.start('sync')
    await queue.untilDone()
    expect(await second.close()).toEqual(deliveries(5, 2))
  })

  it('SH-20: follows the leader, which does not hand out again what was accepted', async () => {
    const queue = await queueOf(accepted(5))
    const worker = queue.start('sync')
    await queue.untilDone()
    await queue.moveLeader()
    await queue.write(accepted(5))
    await queue.untilDone()
    expect(await worker.close()).toEqual(deliveries(10, 1))
  })
}

async function openQueue(ports: readonly number[], commandLine: CommandLine, values: readonly string[]) {
  const [port = 0] = ports
  const name = `queue-${crypto.randomUUID()}`
  const talk = createBrokerRequester()
  onTestFinished(() => talk.close())
  const configs = [{ name: 'share.auto.offset.reset', value: 'earliest', configOperation: 0 }]
  const resources = [{ resourceType: 32, resourceName: name, configs }]
  await talk.call(port, incrementalAlterConfigs, { resources, validateOnly: false })
  let topic = await createTopic(talk, port, { name })

  async function write(batch: readonly string[]): Promise<void> {
    const attempt = () => produceTo(talk, leaderPort(topic), topic, batchOf(batch))
    await eventually(async () => (await attempt()).error === 'NONE' || undefined, 'the leader takes records')
  }
  /** Only the group's coordinator knows the lag. */
  async function isDone(): Promise<true | undefined> {
    const groups = [{ groupId: name, topics: [{ topicName: name, partitions: [0] }] }]
    const answers = await Promise.all(ports.map(one => talk.call(one, describeShareGroupOffsets, { groups })))
    const partitions = answers.flatMap(answer => answer.groups[0]?.topics[0]?.partitions ?? [])
    return partitions.some(({ errorCode, lag }) => errorCode === 0 && lag === 0) || undefined
  }
  async function moveLeader(): Promise<void> {
    const replicas = topic.brokers.map(({ nodeId }) => nodeId).filter(id => id !== topic.partitions[0]?.leaderId)
    const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }]
    await talk.call(port, alterPartitionReassignments, { ...alterPartitionReassignments.request.zero, topics })
    topic = await eventually(async () => {
      const found = await describeTopic(talk, port, name)
      return replicas.includes(found?.partitions[0]?.leaderId ?? -1) ? found : undefined
    }, 'the leader has moved')
  }

  await write(values)
  const bootstrap = ports.map(one => `127.0.0.1:${one}`).join()
  const start = (mode: Mode) => new Worker([...commandLine(), bootstrap, name, mode])
  return { write, moveLeader, start, untilDone: () => eventually(isDone, 'the lag is 0') }
}

class Worker {
  readonly #process: JsonProcess
  /** As `offset#delivery`. */
  readonly received: string[] = []
  readonly errors: unknown[] = []
  confirmations = 0
  largestPoll = 0

  constructor([command, ...args]: readonly [string, ...string[]]) {
    this.#process = new JsonProcess(command, args, line => this.#handle(line))
    onTestFinished(async () => void (await this.#process.kill()))
  }

  #handle({ offset, delivery, among, confirmed, error }: Readonly<Record<string, unknown>>): void {
    if (offset !== undefined) this.received.push([offset, delivery].join('#'))
    if (among !== undefined) this.largestPoll = Math.max(this.largestPoll, Number(among))
    if (confirmed === true) this.confirmations++
    if (error !== undefined) this.errors.push(error)
  }

  until(what: string, holds: () => boolean): Promise<void> {
    return until(what, holds, () => `${this.received.join(' ')} ${JSON.stringify(this.errors)} ${this.#process.stderr}`)
  }

  /** Resolves with all that it has received, sorted. */
  async close(): Promise<string[]> {
    expect(await this.#process.finish(), this.#process.stderr).toBe(0)
    return this.received.toSorted()
  }
}
