// Covers: src-main/transfer/dead-letters/
import { createHash } from 'node:crypto'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { openWorkbenchOn } from '../helpers/app/workbench-in-process.ts'
import { createTopicClient } from '../helpers/clients/topic-client.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { bytesOf, type Sample } from '../helpers/data/recorded-dead-letters.ts'

let cluster: Awaited<ReturnType<typeof startCluster>>
beforeAll(async () => {
  cluster = await startCluster({ brokers: 1 })
})
afterAll(() => cluster.close())

const original: Sample = {
  partition: 0,
  key: bytesOf('K'),
  value: bytesOf('{"id":1}'),
  headers: [{ name: 'a', value: bytesOf('b') }],
}

/** What Kafka Streams writes if its producer rejects a record. */
function createStreamsDeadLetter(topic: string, offset: number, stacktrace = 'a.RecordTooLargeException: no'): Sample {
  const fields = Object.entries({ topic, partition: '0', offset: String(offset), stacktrace })
  const headers = fields.map(([name, text]) => ({ name: `__streams.errors.${name}`, value: bytesOf(text) }))
  return { partition: 0, key: null, value: null, headers }
}

async function setUp(topic: string, deadLetters: readonly Sample[], configs = {}) {
  const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join()
  const topics = createTopicClient(bootstrap)
  await Promise.all([topics.create(topic, 1, configs), topics.create(`${topic}-dlq`, 1)])
  await topics.write(topic, [original])
  await topics.write(`${topic}-dlq`, deadLetters)
  const workbench = openWorkbenchOn(bootstrap)
  onTestFinished(() => workbench.close())
  const { connection } = workbench
  await workbench.call('connections.update', { connection, readOnly: false })
  const at = { connection, topic: `${topic}-dlq` }
  const { signal } = new AbortController()
  const rows = []
  for await (const chunk of workbench.stream('deadLetters.read', at, signal)) rows.push(...chunk.letters)
  const selection = { ...at, letters: rows.map(it => it.id) }
  async function replay() {
    let last
    for await (last of workbench.stream('deadLetters.send', selection, signal));
    return last
  }
  return { topics, workbench, at, rows, selection, replay }
}

it('replays the original of a dead letter without content, and skips it if there is none', async () => {
  const { topics, workbench, at, replay } = await setUp(
    'empty',
    [0, 7].map(offset => createStreamsDeadLetter('empty', offset)),
  )
  expect(await replay()).toEqual({ sent: 1, leftOut: { 'original-gone': 1 } })
  const replayed = (await topics.read('empty')).slice(1)
  const decode = (bytes: Uint8Array | null) => bytes && new TextDecoder().decode(bytes)
  expect(replayed.map(({ key, value, headers }) => [decode(key), decode(value), ...headers.map(it => it.name)])).toEqual([
    ['K', '{"id":1}', 'a', 'brokerbench.dead-letter'],
  ])
  expect((await workbench.call('deadLetters.sent', at)).flatMap(it => it.letters)).toHaveLength(1)
})

it('closes the dead letter of an original that was resent', async () => {
  const { workbench, at, selection, replay } = await setUp('resent', [createStreamsDeadLetter('resent', 0)])
  const source = { ...at, topic: 'resent' }
  const findOpen = () => workbench.call('deadLetters.findOpen', { ...source, partition: 0, offset: 0 })
  const [letter = ''] = selection.letters
  const resent = await workbench.call('records.produce', {
    ...source,
    key: { encoding: 'text', text: 'K' },
    value: { encoding: 'json', text: '{"id":2}' },
  })
  await expect.poll(findOpen).toEqual([{ topic: 'resent-dlq', partition: 0, offset: 0, id: letter }])
  await workbench.call('deadLetters.close', { ...at, letter, resent })
  expect(await findOpen()).toEqual([])
  expect(await replay()).toEqual({ sent: 0, leftOut: { sent: 1 } })
})

it('gives advice that a replay can follow', async () => {
  const keyless = { ...createStreamsDeadLetter('compacted', 0), value: bytesOf('{"id":1}') }
  const { workbench, selection } = await setUp('compacted', [keyless], { 'cleanup.policy': 'compact' })
  const { rejected } = await workbench.call('deadLetters.plan', selection)
  expect(rejected).toMatchObject([{ hint: expect.stringMatching(/^Replay to a topic that is not compacted/) }])
})

it('groups Python tracebacks by their exception, and still knows the id of their former cause', async () => {
  const heading = 'Traceback (most recent call last):'
  const errors = ["KeyError: 'zip'", 'ValueError: no', "KeyError: 'zip'"]
  const { rows } = await setUp(
    'python',
    errors.map(error => createStreamsDeadLetter('python', 0, `${heading}\n  File "a.py"\n${error}\n`)),
  )
  expect(rows.map(it => it.cause === rows[0]?.cause)).toEqual([true, false, true])
  const former = { writer: 'Kafka Streams', exception: '', message: heading, topic: 'python', reader: null }
  expect(rows[1]?.formerCause).toBe(createHash('sha256').update(JSON.stringify(former)).digest('hex').slice(0, 12))
})
