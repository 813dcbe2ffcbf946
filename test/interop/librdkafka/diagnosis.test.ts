import { afterAll, beforeAll, describe, it, type TestContext, vi } from 'vitest'
import { alterGroupOffsets } from '../../../broker-core/client/admin/group-offsets.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { JsonProcess } from '../../helpers/clients/json-process.ts'
import { newDataFolder, removeDataFolder } from '../../helpers/app/serve-process.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../../helpers/app/workbench-in-process.ts'
import { program, pythonPath } from './python.ts'

const connection = 'local'
const patiently = { interval: 250, timeout: 200_000 }
const folder = newDataFolder()
const watching = new AbortController()
/** The ids of the findings about each group, each time that one appeared. */
const raised = new Map<string, string[]>()
let bench: LocalWorkbench
let bootstrap: string
let client: KafkaClient
let producer: KafkaProducer

beforeAll(async () => {
  bench = await openLocalWorkbench(folder, { brokers: 1, port: 0, overrides: { 'offsets.topic.num.partitions': '1' } })
  await bench.host.start()
  bootstrap = `127.0.0.1:${bench.host.view.value.brokers[0]?.port}`
  client = createClient({ bootstrap, clientId: 'writer' }, steadyEnv())
  producer = new KafkaProducer({}, client)
  void noteFindings()
})
afterAll(async () => {
  watching.abort()
  await producer?.close()
  await client?.close()
  await bench?.close()
  removeDataFolder(folder)
})

async function noteFindings(): Promise<void> {
  let before = new Set<string>()
  for await (const { findings } of bench.stream('findings.watch', { connection }, watching.signal)) {
    for (const { about, id, key } of findings) if (about.kind === 'group' && !before.has(key)) raised.get(about.group)?.push(id)
    before = new Set(findings.map(it => it.key))
  }
}

/** A topic of two partitions that get 3 records a second each, and a group of the same name. */
async function scene({ expect, onTestFinished }: TestContext, name: string) {
  const ids: string[] = []
  raised.set(name, ids)
  await bench.call('topics.create', { connection, topic: name, partitions: 2 })
  const send = (partition: number, by = producer) => by.send({ topic: name, partition, key: null, value: text('job') })
  const timer = setInterval(() => void Promise.allSettled([send(0), send(1)]), 333)
  onTestFinished(() => clearInterval(timer))
  const diagnosis = () => bench.call('findings.group', { connection, group: name })
  const said = async () => {
    const verdict = (await diagnosis())?.verdict
    return `${verdict?.main} ${verdict?.rest}`
  }
  return {
    ids,
    send,
    stopProducing: () => clearInterval(timer),
    diagnosis,
    says: (pattern: RegExp) => expect.poll(said, patiently).toMatch(pattern),
    /** Until each of so many members has been seen to commit for a while. */
    async settles(members: number) {
      const sinceMs = Date.now()
      const steady = async () =>
        Date.now() - sinceMs < 25_000 ? 0 : (await diagnosis())?.members.filter(it => it.commitsEveryMs !== null).length
      await expect.poll(steady, patiently).toBe(members)
    },
    start(clientId: string, habits: object = {}, settings: object = {}): JsonProcess {
      const all = { 'bootstrap.servers': bootstrap, 'client.id': clientId, ...settings }
      const args = [program('application.py'), name, JSON.stringify(all), JSON.stringify(habits)]
      const application = new JsonProcess(pythonPath, args, () => undefined)
      onTestFinished(async () => void (await application.kill()))
      return application
    },
  }
}

const keepsUp = /^The group is keeping up\./

// Each test mostly waits for librdkafka's intervals and timeouts.
vi.setConfig({ maxConcurrency: 10 })

describe.concurrent('what is said about consumers on librdkafka', () => {
  it('commits once a minute', async context => {
    const { ids, says, start } = await scene(context, 'rare')
    start('rare-1', {}, { 'auto.commit.interval.ms': 60_000 })
    await says(/^The group is keeping up\. .* Last commit interval: (5\d s|1 min)/)
    context.expect(ids).toEqual([])
  })

  it('is killed', async context => {
    const { ids, says, settles, start } = await scene(context, 'crash')
    start('crash-1')
    const victim = start('crash-2')
    await settles(2)
    await victim.kill()
    await says(/^crash-2 disconnected without leaving crash\. .* In \d+ s, another member will take over/)
    await says(keepsUp)
    context.expect(ids).toEqual(['member-gone'])
  })

  it('catches up after a reset', async context => {
    const { ids, says, send, settles, start } = await scene(context, 'again')
    await Promise.all(Array.from({ length: 1_200 }, (_, index) => send(index % 2)))
    const first = [start('again-1'), start('again-2')]
    await settles(2)
    await Promise.all(first.map(it => it.finish()))
    await alterGroupOffsets(
      client,
      'again',
      [0, 1].map(partition => ({ topic: 'again', partition, offset: 0 })),
    )
    start('again-1', { seconds: 0.03 })
    await says(/^The group is catching up\./)
    await says(keepsUp)
    context.expect(ids).toEqual([])
  })

  it('reads too slowly', async context => {
    const { ids, says, start } = await scene(context, 'slow')
    start('slow-1', { seconds: 0.4 })
    await context.expect.poll(() => ids, patiently).toEqual(['group-behind'])
    await says(/^slow is falling behind\. It consumes 2(\.\d)? of [56](\.\d)? records\/s/)
  })

  it('retries one record for ever', async context => {
    const { diagnosis, says, start } = await scene(context, 'retry')
    start('retry-1', { retries: [1, 70] })
    await says(/^retry-1 keeps retrying retry-1 @ 70\./)
    await context.expect.poll(async () => (await diagnosis())?.standing, patiently).toMatchObject([{ partition: 1, offset: 70 }])
  })

  it('blocks in one record', async context => {
    const { diagnosis, says, start } = await scene(context, 'block')
    start('block-1', { blocks: [1, 70] })
    await says(/^block is stuck on 2 partitions\. No commits from block-1 for/)
    context.expect((await diagnosis())?.standing).toContainEqual(context.expect.objectContaining({ partition: 1, offset: 70 }))
  })

  it('waits behind an open transaction', async context => {
    const { ids, says, send, settles, start } = await scene(context, 'held')
    start('held-1')
    await settles(1)
    const billing = new KafkaProducer({ 'transactional.id': 'billing', 'transaction.timeout.ms': 300_000 }, client)
    billing.beginTransaction()
    await send(0, billing)
    await says(/^An open transaction is blocking held-0\. billing last produced [34]\d s ago/)
    await billing.commitTransaction()
    await billing.close()
    await says(keepsUp)
    context.expect(ids).toEqual(['held-by-transaction'])
  })

  it('is left with only the records of an aborted transaction', async context => {
    const { ids, says, send, settles, start, stopProducing } = await scene(context, 'aborted')
    start('aborted-1')
    await settles(1)
    stopProducing()
    const shop = new KafkaProducer({ 'transactional.id': 'shop', 'transaction.timeout.ms': 300_000 }, client)
    shop.beginTransaction()
    await send(0, shop)
    await says(/^An open transaction is blocking aborted-0\./)
    await shop.abortTransaction()
    await shop.close()
    await says(keepsUp)
    context.expect(ids).toEqual(['held-by-transaction'])
  })

  it('joins and leaves every 12 s', async context => {
    const { ids, says, start } = await scene(context, 'restless')
    start('steady')
    start('guest', { stays: 8 })
    await says(/^restless keeps rebalancing\./)
    await context.expect.poll(() => ids, patiently).toEqual(['rebalances-repeat'])
  })

  it('reads without joining', async context => {
    const { diagnosis, ids, says, start } = await scene(context, 'alone')
    start('alone-1', { assigns: 2 })
    await says(keepsUp)
    context.expect((await diagnosis())?.members).toEqual([])
    context.expect(ids).toEqual([])
  })
})
