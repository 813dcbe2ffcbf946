import { pbkdf2Sync } from 'node:crypto'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { errorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { createTopics } from '../../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { createDelegationToken } from '../../../../broker-core/kafka/protocol/messages/38-create-delegation-token.ts'
import { describeDelegationToken } from '../../../../broker-core/kafka/protocol/messages/41-describe-delegation-token.ts'
import { describeUserScramCredentials } from '../../../../broker-core/kafka/protocol/messages/50-describe-user-scram-credentials.ts'
import { alterUserScramCredentials } from '../../../../broker-core/kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { RequestTimeout } from '../../../../broker-core/kafka/wire/connection-errors.ts'
import { openConnection, type OutboundConnection } from '../../../../broker-core/kafka/wire/outbound-connection.ts'
import { eventually } from '../../waiting/eventually.ts'
import { freePorts } from '../../system/free-ports.ts'
import { steadyEnv } from '../../waiting/steady-env.ts'
import { keySet, pems, scramUsers, type Credential } from './credentials.ts'
import { setups, type Setup } from './setups.ts'

/** Resolves with the function that stops the node, or with undefined when it refuses its settings. */
type StartNode = (properties: Readonly<Record<string, string>>) => Promise<(() => Promise<void>) | undefined>

/** By `setup` (whether it starts) and by `setup / listener / credential` (who the client is, and what it may do). */
export type Answers = Record<string, string>

export const recordedAnswers = join(import.meta.dirname, '../../../fixtures/sign-in/answers.json')

const env = steadyEnv()
const host = '127.0.0.1'
const options = { clientId: 'table', requestTimeoutMs: 60_000 }

/** Starts a node for each setup, and shows each of its listeners all their credentials. */
export async function playSignIns(start: StartNode): Promise<Answers> {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-sign-in-'))
  const answers: Answers = {}
  try {
    writeFileSync(join(folder, 'keys.json'), JSON.stringify(keySet))
    for (const [name, setup] of Object.entries(setups)) {
      const ports = await freePorts(Object.keys(setup.listeners).length + 3)
      const stop = await start(propertiesOf(setup, ports, folder))
      answers[name] = stop === undefined ? 'does not start' : 'starts'
      if (stop !== undefined) Object.assign(answers, await attempts(name, setup, ports).finally(stop))
    }
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
  return answers
}

function propertiesOf({ listeners, properties }: Setup, ports: readonly number[], folder: string): Record<string, string> {
  const [inside, controller, nowhere, ...others] = ports
  const entries = Object.entries(listeners)
  const addresses = [
    `INSIDE://${host}:${inside}`,
    ...entries.map(([name], at) => `${name.toUpperCase()}://${host}:${others[at]}`),
  ]
  const protocols = entries.map(([name, { protocol }]) => `${name.toUpperCase()}:${protocol}`)
  const ofListeners = entries.flatMap(([name, { own = {} }]) =>
    Object.entries(own).map(([property, value]) => [`listener.name.${name}.${property}`, value] as const),
  )
  const places = new Map([
    ['KEYS', pathToFileURL(join(folder, 'keys.json')).href],
    ['NOWHERE', `http://${host}:${nowhere}/keys`],
  ])
  const own = [...Object.entries(properties ?? {}), ...ofListeners].map(([name, value]) => [name, places.get(value) ?? value])
  return {
    'node.id': '1',
    'process.roles': 'broker,controller',
    listeners: `${addresses.join()},CONTROLLER://${host}:${controller}`,
    'advertised.listeners': addresses.join(),
    'listener.security.protocol.map': `INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,${protocols.join()}`,
    'inter.broker.listener.name': 'INSIDE',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@${host}:${controller}`,
    'log.dirs': mkdtempSync(join(folder, 'data-')),
    'log.cleaner.dedupe.buffer.size': '2097152',
    'num.network.threads': '1',
    'delegation.token.secret.key': 'key-of-tokens',
    'connection.failed.authentication.delay.ms': '0',
    ...Object.fromEntries(own),
  }
}

async function attempts(setupName: string, { listeners }: Setup, ports: readonly number[]): Promise<Answers> {
  const [inside = 0, , , ...others] = ports
  if ('scram' in listeners) await addScramUsers(inside)
  const answers: Answers = {}
  for (const [at, [name, { credentials = {}, protocol }]] of Object.entries(listeners).entries()) {
    const asked = Object.entries(credentials).map(async ([credential, shown]) => [
      `${setupName} / ${name} / ${credential}`,
      await attempt(others[at] ?? 0, protocol.endsWith('SSL'), shown),
    ])
    Object.assign(answers, Object.fromEntries(await Promise.all(asked)))
  }
  return answers
}

export async function addScramUsers(port: number): Promise<void> {
  const connection = await openConnection({ host, port }, options, env)
  const [salt, iterations] = [Buffer.from('salt'), 4096]
  const upsertions = scramUsers.map(name => {
    const saltedPassword = pbkdf2Sync(`${name}-secret`, salt, iterations, 32, 'sha256')
    return { name, mechanism: 1, iterations, salt, saltedPassword }
  })
  await connection.call(alterUserScramCredentials, 0, { deletions: [], upsertions })
  await eventually(async () => {
    const { results } = await connection.call(describeUserScramCredentials, 0, { users: null })
    return results.length === scramUsers.length || undefined
  }, 'the broker knows the users')
  connection.close()
}

async function attempt(port: number, hasTls: boolean, { sasl, tls }: Credential): Promise<string> {
  const security = { ...(sasl === undefined ? {} : { sasl }), ...(hasTls ? { tls: { caPem: pems['root'] ?? '', ...tls } } : {}) }
  let connection: OutboundConnection | undefined
  try {
    connection = await openConnection({ host, port }, { ...options, ...security }, env)
    return await ask(connection)
  } catch (error) {
    if (error instanceof RequestTimeout) throw error
    return 'refused'
  } finally {
    connection?.close()
  }
}

/** The owner of a new delegation token is the name under which the broker knows the client. Version 2 is that of older clients. */
async function ask(connection: OutboundConnection): Promise<string> {
  const topics = [{ name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  const created = await connection.call(createTopics, 7, { topics, timeoutMs: 30_000, validateOnly: true })
  const token = await connection.call(createDelegationToken, 2, { ...createDelegationToken.request.zero, maxLifetimeMs: -1 })
  const user = token.errorCode === 0 ? `${token.principalType}:${token.principalName}` : errorName(token.errorCode)
  const described = await connection.call(describeDelegationToken, 2, {
    owners: [{ principalType: 'User', principalName: 'alice' }],
  })
  return `${user}; CreateTopics: ${errorName(created.topics[0]?.errorCode ?? -1)}; DescribeDelegationToken: ${errorName(described.errorCode)}`
}
