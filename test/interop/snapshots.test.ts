import { Partitioners } from 'kafkajs'
import { expect, it } from 'vitest'
import { startFaultyCluster } from '../helpers/clusters/faulty-cluster.ts'
import { kcat } from '../helpers/clients/kcat.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const partitioned = { createPartitioner: Partitioners.DefaultPartitioner }

it('a snapshot under load is of one instant on all brokers, and has all that was acknowledged', async () => {
  const { cluster, connected, kafka } = await startFaultyCluster({
    brokers: 3,
    topics: [{ name: 'orders', partitions: 6, replicationFactor: 1 }],
  })
  const producer = await connected(kafka('shop').producer({ ...partitioned, retry: { retries: 0 } }))
  const state = { acknowledged: 0, isOver: false }
  // Each number is written after the one before it was acknowledged, and to another broker. So only one instant has no gaps.
  const writing = (async () => {
    for (; !state.isOver; state.acknowledged += 1) {
      const message = { key: String(state.acknowledged), value: 'x'.repeat(20_000), partition: state.acknowledged % 6 }
      await producer.send({ topic: 'orders', messages: [message] })
    }
  })()
  const atLeast: number[] = []
  for (const turn of [0, 1, 2]) {
    await expect.poll(() => state.acknowledged).toBeGreaterThan((atLeast.at(-1) ?? 0) + 100)
    atLeast.push(state.acknowledged)
    await cluster.snapshot(`turn ${turn}`)
  }
  state.isOver = true
  await writing
  for (const [turn, count] of atLeast.entries()) {
    await cluster.restore(`turn ${turn}`)
    const { stdout } = await kcat([
      '-b',
      cluster.bootstrap,
      '-C',
      '-e',
      '-q',
      '-t',
      'orders',
      '-f',
      '%k\n',
      '-X',
      'check.crcs=true',
    ])
    const numbers = stdout
      .trim()
      .split('\n')
      .map(Number)
      .sort((a, b) => a - b)
    expect(numbers.length).toBeGreaterThanOrEqual(count)
    expect(numbers).toEqual([...numbers.keys()])
  }
})

it('brokers may be paused, killed or stopped while it is saved', async () => {
  const { cluster, faults, read, write } = await startFaultyCluster({ brokers: 3, topics: ['orders'] })
  const large = 'x'.repeat(300_000)
  await write(large)
  await cluster.stopBroker(3)
  await write('saved')
  await cluster.killBroker(2)
  await faults.add({ broker: 1, pause: true })
  await cluster.snapshot('troubled')
  for (const _ of [1, 2]) {
    await cluster.restore('troubled')
    await write('later')
    expect((await read()).map(it => it.slice(0, 5))).toEqual(['xxxxx', 'saved', 'later'])
  }
})

it('schemas, transactions, share groups and ACLs come back, and no producer id is given twice', async () => {
  const { cluster, connected, kafka, read, write } = await startFaultyCluster({
    topics: ['orders'],
    schemaRegistry: true,
    security: true,
  })
  const ours = async (line: string) => (await runCli([...line.split(' '), '--bootstrap-server', cluster.bootstrap])).stdout
  const headers = { 'content-type': 'application/json' }
  const register = (subject: string) =>
    fetch(`${cluster.schemaRegistryUrl}/subjects/${subject}/versions`, {
      method: 'POST',
      headers,
      body: '{"schema":"\\"int\\""}',
    })
  const work = () => ours('console-share-consumer --group workers --topic orders --max-messages 1')
  async function newProducerId(transactionalId: string) {
    const transaction = await (await connected(kafka('shop').producer({ ...partitioned, transactionalId }))).transaction()
    await transaction.send({ topic: 'orders', messages: [{ value: 'aborted' }] })
    await transaction.abort()
    return Number(new RegExp(`${transactionalId}\\s+\\d+\\s+(\\d+)`).exec(await ours('transactions list'))?.[1])
  }
  await ours('configs --alter --entity-type groups --entity-name workers --add-config share.auto.offset.reset=earliest')
  await register('saved')
  await write('first')
  expect(await work()).toBe('first\n')
  await write('second')
  await newProducerId('saved')
  const rules = await ours('acls --list')
  await cluster.snapshot('seeded')

  await cluster.restartBroker(1)
  expect(await work()).toBe('second\n')
  await ours('acls --add --allow-principal User:later --operation Read --topic orders')
  expect(await ours('acls --list')).not.toBe(rules)
  const lost = await newProducerId('lost')
  await expect.poll(async () => (await register('later')).status).toBe(200)
  await cluster.restore('seeded')

  expect(await (await fetch(`${cluster.schemaRegistryUrl}/subjects`)).json()).toEqual(['saved'])
  expect([await read(), await work(), await ours('acls --list')]).toEqual([['first', 'second'], 'second\n', rules])
  expect(await ours('transactions list')).toMatch(/^(?!.*lost).*saved/s)
  expect(await newProducerId('fresh')).toBeGreaterThan(lost)
  await cluster.reset()
  await cluster.restore('seeded')
  expect(await read()).toEqual(['first', 'second'])
  await expect(cluster.restore('none')).rejects.toThrow('there is no snapshot “none”')
})
