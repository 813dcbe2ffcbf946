import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { type RunningBroker, startBroker } from '../../../../broker-core/broker/cluster/broker.ts'
import { brokerConfig } from '../../../../broker-core/broker/config/broker-config.ts'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { caughtUp } from '../../waiting/caught-up.ts'
import { freePorts } from '../../system/free-ports.ts'
import { steadyEnv } from '../../waiting/steady-env.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../../app/workbench-in-process.ts'
import { readTlsFixture } from '../../data/tls-fixtures.ts'

interface HiddenOptions {
  readonly brokers?: number
  /** What a broker tells clients, given the port at which it listens for them. */
  readonly advertises: (nodeId: number, port: number) => string
  /** With SASL, the user is zoe and her password s3cret, for PLAIN. The certificate is for localhost and *.kafka.example. */
  readonly protocol?: 'PLAINTEXT' | 'SSL' | 'SASL_PLAINTEXT'
  /** Further broker configs. */
  readonly overrides?: Readonly<Record<string, string>>
}

const security = {
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': readTlsFixture('server-key'),
  'ssl.keystore.certificate.chain': readTlsFixture('server-certificate'),
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'listener.name.outside.scram-sha-256.sasl.jaas.config': 'org.apache.kafka.common.security.scram.ScramLoginModule required;',
  'listener.name.outside.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required user_zoe="s3cret";',
}

/** Brokers in this thread that advertise other addresses than those at which they listen. One more can be added. */
export async function hiddenCluster({ brokers = 1, advertises, protocol = 'PLAINTEXT', overrides }: HiddenOptions) {
  const [controllerPort, ...free] = await freePorts(2 * brokers + 3)
  const [ports, inside] = [free.slice(0, brokers + 1), free.slice(brokers + 1)]
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  const running: RunningBroker[] = []
  onTestFinished(async () => {
    await Promise.all(running.map(broker => broker.kill()))
    rmSync(folder, { recursive: true, force: true })
  })
  async function add(): Promise<void> {
    const [id, port = 0, own] = [running.length + 1, ports[running.length], `INSIDE://127.0.0.1:${inside[running.length]}`]
    const properties = {
      'node.id': String(id),
      'process.roles': id === 1 ? 'broker,controller' : 'broker',
      listeners: `${own},OUTSIDE://127.0.0.1:${port}${id === 1 ? `,CONTROLLER://127.0.0.1:${controllerPort}` : ''}`,
      'advertised.listeners': `${own},OUTSIDE://${advertises(id, port)}`,
      'listener.security.protocol.map': `INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,OUTSIDE:${protocol}`,
      'inter.broker.listener.name': 'INSIDE',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      'log.dirs': join(folder, `broker-${id}`),
      ...security,
      ...overrides,
    }
    const config = brokerConfig(new Map(Object.entries(properties)), () => {})
    const broker = await startBroker(config, steadyEnv({ write: () => {} }))
    running.push(broker)
    await broker.ready
    await caughtUp(inside.slice(0, running.length))
  }
  while (running.length < brokers) await add()
  return { ports, insidePorts: inside, add, caughtUp: () => caughtUp(inside.slice(0, running.length)) }
}

/** A workbench without a cluster of its own. Its opened connection is never used. */
export function emptyWorkbench(): WorkbenchInProcess {
  const workbench = openWorkbenchOn('127.0.0.1:1')
  onTestFinished(() => workbench.close())
  return workbench
}

/** The step of the connection test that fails. */
export const failedStep = async ({ call }: WorkbenchInProcess, input: InputOf<'connections.test'>) =>
  (await call('connections.test', input)).find(step => step.state === 'failed')

/** Creates a topic on this broker, and returns the values that a worker reads after one was written. */
export async function roundTrip({ call }: WorkbenchInProcess, connection: string, topic: string, nodeId = 1) {
  await call('topics.create', { connection, topic, partitions: 1, assignment: [[nodeId]] })
  await call('records.produce', { connection, topic, value: { encoding: 'text', text: `for ${topic}` } })
  const reading = { connection, topic, partitions: null, start: { kind: 'oldest' }, isolation: 'read-uncommitted' } as const
  return (await call('records.open', { ...reading, firstRows: 10 })).firstPage?.rows.map(row => row.value?.text)
}
