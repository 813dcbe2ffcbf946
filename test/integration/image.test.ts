import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { connect } from 'node:net'
import { networkInterfaces } from 'node:os'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { expect, it, onTestFinished } from 'vitest'
import { serverProperties } from '../../packaging/image/settings.mjs'
import { parseJavaProperties } from '../../src-main/shared/text/java-properties.ts'
import { createApiClient } from '../helpers/app/http-api.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { newDataFolder, projectFolder, removeDataFolder } from '../helpers/app/serve-process.ts'

/** The image's settings without any variable, as arguments, with other ports and another directory. */
function defaultsAt(port: number, logs: string): readonly string[] {
  const text = serverProperties({}, undefined, '', () => '').replaceAll(
    /:909([23])/g,
    (_, last: string) => `:${port + Number(last) - 2}`,
  )
  const properties = parseJavaProperties(text).set('log.dirs', logs.replaceAll('\\', '/'))
  return [...properties].map(([name, value]) => `KAFKA_${name.toUpperCase().replaceAll('.', '_')}=${value}`)
}

/** A published port arrives at the container's own address, never at 127.0.0.1. On Linux, all of 127/8 leads to this machine. */
function otherOwnAddress(): string | undefined {
  if (process.platform === 'linux') return '127.0.0.2'
  return Object.values(networkInterfaces())
    .flat()
    .find(it => it?.address === '::1')?.address
}

const started = /^ready node\.id=1 [^]*Transitioning from RECOVERY to RUNNING/m

function startImage(port: number, variables: readonly string[]) {
  const root = newDataFolder()
  const env = { BROKERBENCH_ROOT: root, BROKERBENCH_MAIN: join(projectFolder, 'out', 'main'), TMPDIR: root }
  const entry = join(projectFolder, 'packaging', 'image', 'entry.mjs')
  const child = spawn(process.execPath, [entry, ...defaultsAt(port, join(root, 'data')), ...variables], { env })
  const closed = once(child, 'close')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await closed
    removeDataFolder(root)
  })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()))
  return { child, closed, output: () => output }
}

it('the image listens on all addresses by default, says what Testcontainers waits for, and ends with SIGTERM', async context => {
  const address = otherOwnAddress() ?? context.skip('this machine has no second loopback address')
  const port = await freePortRun(2)
  const { child, output } = startImage(port, [])
  await expect.poll(output).toMatch(started)

  const socket = connect(port, address)
  await once(socket, 'connect')
  socket.destroy()
  const ended = once(child, 'exit')
  child.kill('SIGTERM')
  expect(await ended).toEqual([0, null])
})

const token = 'a-token-of-this-test'

it('with a token, the image offers the HTTP API on all addresses, beside its usual listener', async context => {
  const address = otherOwnAddress() ?? context.skip('this machine has no second loopback address')
  const port = await freePortRun(3)
  const variables = [`BROKERBENCH_API_TOKEN=${token}`, `BROKERBENCH_API_PORT=${port + 2}`, 'KAFKA_NUM_PARTITIONS=2']
  const { closed, output } = startImage(port, variables)
  await expect.poll(output).toMatch(started)
  expect(output()).not.toContain(token)
  const api = `http://${address.includes(':') ? `[${address}]` : address}:${port + 2}/api`
  expect((await createApiClient(api, 'another-token').post('testCluster.reset')).status).toBe(401)

  const { call } = createApiClient(api, token)
  const admin = new Kafka({ brokers: [`127.0.0.1:${port}`], logLevel: logLevel.NOTHING }).admin()
  await call('testCluster.reset', { topics: [{ name: 'orders' }] })
  await call('testCluster.produce', { topic: 'orders', records: [{ partition: 1, value: 'paid' }] })
  await call('local.restartBroker', { brokerId: 1 })
  expect((await admin.describeCluster()).brokers).toEqual([{ nodeId: 1, host: 'localhost', port }])
  expect(await admin.fetchTopicOffsets('orders')).toContainEqual({ partition: 1, offset: '1', low: '0', high: '1' })
  await admin.disconnect()
  await call('testCluster.stop')
  expect(await closed).toEqual([0, null])
})

it('the image does not start with an API that it cannot offer safely', async () => {
  const port = await freePortRun(2)
  const sasl = 'KAFKA_LISTENER_SECURITY_PROTOCOL_MAP=CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,USERS:SASL_PLAINTEXT'
  const listeners = `KAFKA_LISTENERS=PLAINTEXT://:${port},CONTROLLER://:${port + 1},USERS://:${port + 2}`
  const cases = [
    [['BROKERBENCH_API_TOKEN=short'], /at least 16 characters/],
    [[`KAFKA_CONTROLLER_QUORUM_VOTERS=1@localhost:${port + 1},2@localhost:${port + 2}`], /needs a cluster of one node/],
    [
      [sasl, listeners, 'KAFKA_SASL_ENABLED_MECHANISMS=SCRAM-SHA-512'],
      /USERS uses SASL_PLAINTEXT.* remove BROKERBENCH_API_TOKEN: then create topics/,
    ],
  ] as const
  for (const [variables, message] of cases) {
    const { closed, output } = startImage(port, [`BROKERBENCH_API_TOKEN=${token}`, ...variables])
    expect([await closed, output()]).toEqual([[2, null], expect.stringMatching(message)])
  }
})
