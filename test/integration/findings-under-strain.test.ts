import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { expect, it, onTestFinished } from 'vitest'
import { produce } from '../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { encodeRequest } from '../../broker-core/kafka/protocol/frames.ts'
import { encodeBatch } from '../../broker-core/kafka/records/batch-writer.ts'
import { mapConcurrently } from '../../src-main/base/scheduling/async.ts'
import type { Cluster } from '../../src-main/library/test-cluster/index.ts'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const env = steadyEnv()

/** `acks=1` on a replicated topic is a finding that names each client. */
function weakWrite(clientId: string, sizeBytes = 10): readonly Uint8Array[] {
  const record = { key: null, value: new Uint8Array(sizeBytes), timestampMs: Date.now(), headers: [] }
  const batch = encodeBatch({ records: [record] }, env)
  const partitionData = [{ index: 0, records: { chunks: [batch], sizeBytes: batch.length } }]
  const topicData = [{ name: 'orders', topicId: '', partitionData }]
  return encodeRequest(
    produce,
    9,
    { correlationId: 1, clientId },
    { transactionalId: null, acks: 1, timeoutMs: 60_000, topicData },
  )
}

/** Sends one request on a new connection, which stays open, and resolves with the size of its response. */
async function sendAlone(port: number, request: readonly Uint8Array[], sockets: Socket[]): Promise<number> {
  const socket = connect({ host: '127.0.0.1', port }).on('error', () => undefined)
  sockets.push(socket)
  socket.write(Buffer.concat(request))
  let [sizeBytes, readBytes] = [Number.POSITIVE_INFINITY, -4]
  await new Promise<void>((resolve, reject) => {
    socket.once('close', () => reject(new Error('the broker has closed the connection')))
    socket.on('data', (bytes: Buffer) => {
      if (readBytes < 0) sizeBytes = bytes.readInt32BE(0)
      readBytes += bytes.length
      if (readBytes >= sizeBytes) resolve()
    })
  })
  return sizeBytes
}

async function start(properties: Record<string, number> = {}) {
  const cluster = await startLibraryCluster({ brokers: 3, topics: ['orders'], properties })
  const sockets: Socket[] = []
  const closeAll = () => Promise.all(sockets.splice(0).map(it => it.closed || once(it.destroy(), 'close'))).then(() => undefined)
  onTestFinished(closeAll)
  const leader = await leaderOf(cluster)
  const port = Number(cluster.bootstrap.split(',')[leader - 1]?.split(':')[1])
  const named = async () => (await cluster.findings()).filter(it => it.id === 'weak-acks').flatMap(it => it.clients)
  return { cluster, leader, named, closeAll, send: (request: readonly Uint8Array[]) => sendAlone(port, request, sockets) }
}

async function leaderOf({ bootstrap }: Cluster): Promise<number> {
  const { stdout } = await runCli(['topics', '-b', bootstrap, '--describe', '--topic', 'orders'])
  return Number(/Leader: (\d)/.exec(stdout)?.[1])
}

const upTo = (count: number): number[] => Array.from({ length: count }, (_, index) => index)

it('remembers the newest of 5,000 connections that each have a client id of their own, also after a restart', async () => {
  const { cluster, leader, named, send } = await start()
  await mapConcurrently(upTo(5_000), 100, async index => {
    await send(weakWrite(`client-${index}`))
    if (index % 1_000 === 0) await cluster.findings()
  })
  const before = await named()
  expect(before.length).toBeLessThanOrEqual(1_000)
  expect(before).toContain('client-4999')
  expect(before).not.toContain('client-0')

  await cluster.restartBroker(leader)
  expect(await named()).toEqual(before)
  await cluster.reset()
  expect(await cluster.findings()).toEqual([])
})

it('counts 5,000 connections with one client id as one client, and loses none of their records when the broker is killed', async () => {
  const { cluster, leader, send } = await start()
  await mapConcurrently(upTo(5_000), 100, async () => void (await send(weakWrite('shop'))))
  await cluster.killBroker(leader)
  const found = (await cluster.findings()).filter(it => it.id === 'weak-acks')
  expect(found).toMatchObject([{ clients: ['shop'], evidence: expect.stringContaining('5,000 records') }])
})

it('names ten clients with one id once, and keeps an id that is HTML as text, cut to 200 characters', async () => {
  const { cluster, named, send, closeAll } = await start()
  const html = '<img src=x onerror="alert(1)">'
  await Promise.all([...upTo(10).map(() => html), 'x'.repeat(30_000)].map(clientId => send(weakWrite(clientId))))
  await closeAll()
  expect((await named()).sort()).toEqual([html, `${'x'.repeat(199)}…`])
  expect((await cluster.findings()).filter(it => it.level === 'problem')).toEqual([])
  expect((await runCli(['doctor', '-b', cluster.bootstrap])).stdout).toContain(`risk: ${html} uses acks=`)
})

it('finds no problem in a response of 100 MB', async () => {
  const { cluster, send } = await start({ 'fetch.max.bytes': 200_000_000 })
  for (const _ of upTo(101)) await send(weakWrite('writer', 1_000_000))
  const place = { partition: 0, currentLeaderEpoch: -1, fetchOffset: 0, lastFetchedEpoch: -1, logStartOffset: -1 }
  const unused = { replicaDirectoryId: '', highWatermark: -1 }
  const topics = [{ topic: 'orders', topicId: '', partitions: [{ ...place, ...unused, partitionMaxBytes: 200_000_000 }] }]
  const request = { ...fetch.request.zero, maxWaitMs: 500, minBytes: 1, maxBytes: 200_000_000, topics }
  const read = () => send(encodeRequest(fetch, 12, { correlationId: 1, clientId: 'reader' }, request))
  await expect.poll(read, { interval: 1_000 }).toBeGreaterThan(100_000_000)
  expect((await cluster.findings()).filter(it => it.level === 'problem')).toEqual([])
})
