import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { Kafka, logLevel, type SASLOptions } from 'kafkajs'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { joinBytes } from '../../broker-core/kafka/base/bytes/join-bytes.ts'
import { encodeRequest } from '../../broker-core/kafka/protocol/frames.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import type { RequestsUpdate, RecordedRequestView } from '../../src-main/contract/views/requests.ts'
import { securedListenerOf } from '../../src-main/local-cluster/security/secured-listener.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const connection = 'local'
let folder: string
let bench: LocalWorkbench

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(4) })
  await bench.host.start()
  await bench.call('topics.create', { connection, topic: 'orders', partitions: 1, replicationFactor: 1 })
  await bench.call('local.secure', {})
})
afterAll(async () => {
  await bench.close()
  rmSync(folder, { recursive: true, force: true })
})

function secured() {
  const listener = securedListenerOf(bench.host.shape)
  if (listener === undefined) throw new Error('the cluster is not secured')
  return listener
}

/** Resolves when the brokers record. */
async function watch(includesOwn: boolean) {
  const abort = new AbortController()
  onTestFinished(() => abort.abort())
  const items = bench.stream('wire.watch', { connection, includesOwn }, abort.signal)[Symbol.asyncIterator]()
  const news: RequestsUpdate[] = []
  const requests = () => news.flatMap(it => it.requests)
  const until = async (isThere: () => boolean) => {
    while (!isThere()) news.push((await items.next()).value as RequestsUpdate)
  }
  await until(() => news.length > 0)
  const fields = () => Promise.all(requests().map(({ id }) => bench.call('wire.fields', { connection, ids: [id] })))
  return {
    news,
    requests,
    until,
    fields,
    untilOne: (isIt: (it: RecordedRequestView) => boolean) => until(() => requests().some(isIt)),
  }
}

async function produce(sasl: SASLOptions): Promise<void> {
  const { bootstrap, ca } = secured()
  const patient = { retry: { retries: 0 }, connectionTimeout: 30_000, authenticationTimeout: 30_000 }
  const kafka = new Kafka({ clientId: 'shop', brokers: [bootstrap], ssl: { ca }, sasl, logLevel: logLevel.NOTHING, ...patient })
  const producer = kafka.producer()
  try {
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  } finally {
    await producer.disconnect()
  }
}

/** SaslHandshake 0, after which the token has no header. Resolves when the broker has answered it or closed the connection. */
function sendBareToken(token: string): Promise<unknown> {
  const { bootstrap, ca } = secured()
  const socket = connect({ host: '127.0.0.1', port: Number(bootstrap.split(':')[1]), ca })
  onTestFinished(() => void socket.destroy())
  socket.write(joinBytes(encodeRequest(saslHandshake, 0, { correlationId: 1, clientId: 'old' }, { mechanism: 'SCRAM-SHA-512' })))
  socket.write(Buffer.concat([Buffer.of(0, 0, 0, token.length), Buffer.from(token)]))
  return new Promise(resolve => socket.resume().on('error', resolve).on('close', resolve))
}

it('shows authentication requests without sending their secrets to the UI', async () => {
  const wire = await watch(true)
  const { application } = secured()
  await expect(produce({ mechanism: 'scram-sha-512', username: application.username, password: 'wrong' })).rejects.toThrow(/SASL/)
  await sendBareToken(`\0app\0${application.password}`)
  await produce({ mechanism: 'scram-sha-512', ...application })
  await wire.untilOne(it => it.api === 'Produce')

  const steps = (clientId: string) =>
    wire.requests().flatMap(it => (it.clientId === clientId ? `${it.api}: ${it.error ?? it.about}` : []))
  expect(steps('old')).toEqual(['SaslHandshake: sign-in with SCRAM-SHA-512', 'No header: sign-in'])
  expect(steps('shop')).toEqual(
    expect.arrayContaining([
      'ApiVersions: what the broker supports',
      'SaslAuthenticate: SASL_AUTHENTICATION_FAILED',
      'SaslAuthenticate: sign-in',
      'Produce: 1 record to orders-0',
    ]),
  )
  const sent = JSON.stringify([wire.news, await wire.fields()])
  const hexOf = (text: string) =>
    Buffer.from(text)
      .toString('hex')
      .replace(/..(?!$)/g, '$& ')
  expect(sent).toContain(hexOf('orders'))
  // The second and third are in every exchange of SCRAM: before the nonce, and before the proof.
  for (const secret of [application.password, 'n=app,r=', 'c=biws,r=']) {
    expect(sent).not.toContain(secret)
    expect(sent).not.toContain(hexOf(secret))
  }
})

it('continues after a broker restart, reports it, and hides its own clients', async () => {
  const wire = await watch(false)
  const sasl = { mechanism: 'scram-sha-512', ...secured().application } as const
  await bench.call('access.read', { connection })
  await produce(sasl)
  await wire.untilOne(it => it.api === 'Produce')
  await bench.host.restartBroker(1)
  await wire.until(() => wire.news.some(it => it.interrupted.includes(1)))
  await produce(sasl)
  await wire.until(() => wire.requests().filter(it => it.api === 'Produce').length === 2)
  expect(new Set(wire.requests().map(it => it.clientId))).toEqual(new Set(['shop']))
  expect((await wire.fields()).flat()).not.toContain(null)
})
