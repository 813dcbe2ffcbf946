import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect } from 'node:tls'
import { Kafka, type KafkaConfig, logLevel } from 'kafkajs'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'
import type { SecurityFaultView, PermissionView } from '../../src-main/contract/views/local-cluster.ts'
import type { Change } from '../../src-main/contract/calls/changes.ts'
import { securedListenerOf } from '../../src-main/local-cluster/security/secured-listener.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { createWithKafkajs } from '../helpers/clients/kafkajs-topic.ts'
import type { Fault } from '../../broker-core/traffic/faults/fault.ts'
import { applyChange } from '../helpers/app/apply-change.ts'

let folder: string
let bench: LocalWorkbench

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  const overrides = { 'group.initial.rebalance.delay.ms': '0', 'offsets.topic.num.partitions': '1' }
  bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(4), overrides, hasRegistry: true })
  await bench.host.start()
  await bench.call('local.addBroker', {})
})
// A call may ask either broker about what the test before has changed.
beforeEach(() => bench.caughtUp())

afterAll(async () => {
  await bench.close()
  rmSync(folder, { recursive: true, force: true })
})

/** A refusal must reach the test, so there is no second try. By itself, kafkajs would give a connection one second. */
const oneTry = { retry: { retries: 0 }, connectionTimeout: 30_000, authenticationTimeout: 30_000 }

function application(config: Partial<KafkaConfig> = {}): Kafka {
  const secured = securedListenerOf(bench.host.shape)
  if (secured === undefined) throw new Error('the cluster is not secured')
  const { bootstrap, ca } = secured
  return new Kafka({
    clientId: 'shop',
    brokers: bootstrap.split(','),
    ssl: { ca },
    logLevel: logLevel.NOTHING,
    ...oneTry,
    sasl: { mechanism: 'scram-sha-512', ...secured.application },
    ...config,
  })
}

/** Writes one message, which both brokers must have. */
async function produce(kafka = application(), topic = 'orders'): Promise<void> {
  const producer = kafka.producer({ allowAutoTopicCreation: false })
  try {
    await producer.connect()
    await producer.send({ topic, messages: [{ value: 'a' }], timeout: 5_000 })
  } finally {
    await producer.disconnect()
  }
}

/** An application: it writes a message, and reads it as a member of a group. Rejects with the first refusal. */
async function runApplication(): Promise<void> {
  const kafka = application()
  const producer = kafka.producer({ allowAutoTopicCreation: false })
  const consumer = kafka.consumer({
    groupId: 'billing',
    maxWaitTimeInMs: 20,
    allowAutoTopicCreation: false,
    retry: { retries: 0 },
  })
  try {
    await producer.connect()
    await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
    await consumer.connect()
    await consumer.subscribe({ topic: 'orders', fromBeginning: true })
    await new Promise<void>((resolve, reject) => {
      consumer.on('consumer.crash', ({ payload }) => reject(payload.error))
      consumer.run({ eachMessage: () => Promise.resolve(resolve()) }).catch(reject)
    })
  } finally {
    await Promise.all([producer.disconnect(), consumer.disconnect()])
  }
}

let changes = 0

/** Replaces all permissions of the application. */
async function allowOnly(permissions: readonly PermissionView[]): Promise<void> {
  const { rules } = await bench.call('access.read', { connection: 'local' })
  const remove = rules?.filter(({ principal }) => principal === 'User:app') ?? []
  await applyChange(bench, { kind: 'access.changeRules', remove })
  await applyChange(bench, { kind: 'access.changeRules', add: [...permissions] })
  // A broker that has this topic has all metadata before it.
  const topic = `after-${(changes += 1)}`
  await bench.call('topics.create', { connection: 'local', topic, partitions: 1, replicationFactor: 2 })
  for (const broker of bench.host.view.value.brokers)
    await expect.poll(() => existsSync(join(folder, `broker-${broker.brokerId}`, `${topic}-0`)), { interval: 5 }).toBe(true)
}

it('a running cluster is secured without a restart, and its plain listener keeps working', async () => {
  expect(await bench.call('local.security', {})).toBeNull()
  await expect(bench.call('local.secure', { names: ['not a name'] })).rejects.toThrow(/neither a host name nor an address/)
  const starts = () => bench.host.view.value.brokers.map(({ startedAtMs }) => startedAtMs)
  const before = starts()
  // Broker 1 leads, also after a restart of the other one.
  await createWithKafkajs(bench.host.bootstrap, { topic: 'orders', replicaAssignment: [{ partition: 0, replicas: [1, 2] }] })

  const view = await bench.call('local.secure', { names: ['kafka.example'] })
  await produce()
  expect({ starts: starts(), toRestart: bench.host.brokersToRestart() }).toEqual({ starts: before, toRestart: [] })
  expect(view).toMatchObject({
    application: 'app',
    administrator: 'admin',
    bootstrap: expect.stringMatching(/^127\.0\.0\.1:\d+,127\.0\.0\.1:\d+$/),
  })
  await runApplication()
  const { text } = await bench.call('local.clientSettings', { client: 'java' })
  expect(text).toBe(readFileSync(join(view.clientFolder, 'java.properties'), 'utf8'))
  expect(await bench.call('local.security', {})).toEqual(view)
})

const shownNames = () =>
  new Promise<string | undefined>((resolve, reject) => {
    const { bootstrap = '', ca } = securedListenerOf(bench.host.shape) ?? {}
    const socket = connect({ host: '127.0.0.1', port: Number(/\d+$/.exec(bootstrap)?.[0]), ca }, () => {
      resolve(socket.getPeerCertificate().subjectaltname)
      socket.destroy()
    }).on('error', reject)
  })

it('a name that is added later is in the certificate at once', async () => {
  await bench.call('local.secure', { names: ['later.example'] })
  expect(await shownNames()).toMatch(/kafka\.example.*later\.example/)
})

const clients = async () => (await bench.call('local.permissions', {})).clients

it('requiring authentication rejects and names applications, while brokers, UI and registry keep working, also after a restart', async () => {
  const plain = new Kafka({
    clientId: 'old',
    brokers: bench.host.bootstrap.split(','),
    logLevel: logLevel.NOTHING,
    ...oneTry,
  })
  const register = async (subject: string) => {
    const { name, password } = bench.host.shape.security?.application ?? {}
    const headers = { 'content-type': 'application/json', authorization: `Basic ${btoa(`${name}:${password}`)}` }
    return (
      await fetch(`${bench.registryUrl}/subjects/${subject}/versions`, {
        method: 'POST',
        headers,
        body: '{"schema":"\\"int\\""}',
      })
    ).status
  }
  await produce(plain)
  expect(await bench.call('local.closePlain', { isClosed: true })).toMatchObject({ isPlainClosed: true })
  await expect
    .poll(() => produce(plain).then(() => [], clients))
    .toContainEqual(
      expect.objectContaining({
        clientId: 'old',
        refusal: expect.objectContaining({ reason: expect.stringMatching(/is closed/) }),
      }),
    )
  await produce()
  await expect.poll(() => register('closed')).toBe(200)
  expect((await bench.call('cluster.snippets', { connection: 'local' }))[0]?.code).toContain('SASL_SSL')
  expect(JSON.stringify(await bench.call('cluster.overview', { connection: 'local' }))).not.toContain(
    bench.host.shape.security?.own.password,
  )
  await bench.call('local.restartBroker', { brokerId: 2 })
  await produce()
  await bench.call('local.closePlain', { isClosed: false })
  await produce(plain)
})

const faultsOn = () => bench.host.faults.list().filter(it => it.ended === null)
const writing = { principal: 'User:app', operation: 'WRITE', resourceType: 'TOPIC', resource: 'orders' }
const denial = { deny: 'WRITE', user: 'app', resource: 'TOPIC:orders' }

it.each<[Fault, SecurityFaultView, RegExp, RegExp]>([
  [{ certificate: 'expired' }, { kind: 'expired-certificate' }, /certificate has expired/, /certificate/],
  [{ certificate: 'wrong-host' }, { kind: 'wrong-host-name' }, /does not match/, /certificate|^$/],
  [{ password: 'changed', user: 'app' }, { kind: 'changed-password', user: 'app' }, /invalid credentials/, /wrong password/],
  [denial, { kind: 'removed-permission', permission: writing }, /Not authorized/, /no permission to write the topic orders/],
])('the fault %j rejects the application until it is removed', async (fault, mishap, error, cause) => {
  const rules = await bench.call('access.read', { connection: 'local' })
  const connected = application({ clientId: 'connected' }).producer()
  await connected.connect()
  const { id } = await bench.call('faults.add', { connection: 'local', fault: { ...fault, for: '1h' } })
  expect(faultsOn()).toMatchObject([{ fault: { for: '1h' }, hits: null }])
  expect((await bench.call('local.permissions', {})).rehearsal).toEqual({ mishap, sinceMs: expect.any(Number), untilMs: null })
  await expect(produce()).rejects.toThrow(error)
  await expect.poll(async () => (await clients()).map(it => it.refusal?.reason ?? '').join('')).toMatch(cause)
  await expect
    .poll(async () => (await clients()).find(it => it.clientId === 'connected')?.connections)
    .toBe(mishap.kind === 'removed-permission' ? 1 : 0)
  expect(await bench.call('access.read', { connection: 'local' })).toEqual(rules)
  await bench.call('faults.remove', { connection: 'local', id })
  expect(faultsOn()).toEqual([])
  await produce()
  await connected.disconnect()
})

it('rejects a fault of security that is invalid, or while another one is active', async () => {
  const add = (fault: Fault) => bench.call('faults.add', { connection: 'local', fault: { ...fault } })
  for (const wrong of [{ deny: 'WRIT' }, { resource: 'ANY:orders' }, { user: 'brokerbench' }])
    await expect(add({ ...denial, ...wrong })).rejects.toMatchObject({ failure: { code: 'BAD_INPUT' } })
  await add(denial)
  await expect(add({ certificate: 'expired' })).rejects.toThrow(/is already active/)
  expect(faultsOn().map(it => it.sentence)).toEqual(['The user app has lost the permission to write the topic orders.'])
  await bench.host.faults.clear()
})

it('quotas are set, changed and deleted', async () => {
  const entity = [{ type: 'user', name: 'etl' } as const, { type: 'client-id', name: null } as const]
  const after = async (limits: Record<string, number | null>, expected: unknown) => {
    await applyChange(bench, { kind: 'access.setQuota', entity, limits })
    await expect.poll(() => bench.call('access.quotas', { connection: 'local' })).toEqual(expected)
  }
  await after({ producer_byte_rate: 1_000 }, [{ entity, limits: { producer_byte_rate: 1_000 } }])
  await after({ producer_byte_rate: null, request_percentage: 2.5 }, [{ entity, limits: { request_percentage: 2.5 } }])
  await after({ request_percentage: null }, [])
  await expect(after({ speed: 1 }, [])).rejects.toThrow(/speed/)
})

it('creates, renews and deletes a delegation token, and reveals its secret only on request', async () => {
  const tokens = async () => {
    const view = await bench.call('access.tokens', { connection: 'local' })
    return view.kind === 'listed' ? view.tokens : undefined
  }
  const { tokenId } = await bench.call('access.createToken', { connection: 'local', owner: 'User:app', renewers: ['User:admin'] })
  await expect.poll(tokens).toMatchObject([{ tokenId, owner: 'User:app', requester: 'User:admin', renewers: ['User:admin'] }])
  await bench.caughtUp()
  const { hmac } = await bench.call('access.tokenSecret', { connection: 'local', tokenId })
  await bench.call('access.renewToken', { connection: 'local', tokenId, periodMs: 60_000 })
  await expect.poll(async () => (await tokens())?.[0]?.expiresMs).toBeLessThan(Date.now() + 120_000)
  expect(JSON.stringify(await tokens())).not.toContain(hmac)
  await bench.call('access.expireToken', { connection: 'local', tokenId })
  await expect.poll(tokens).toEqual([])
  const foreign = await bench.call('access.createToken', { connection: 'local', owner: 'User:app' })
  const expire = () => bench.call('access.expireToken', { connection: 'local', ...foreign }).catch(String)
  await expect.poll(expire).toMatch(/not valid Owner/)
})

it('a new password of the application is in the files for clients', async () => {
  await applyChange(bench, { kind: 'access.setPassword', user: 'app', password: 'another-one' })
  expect((await bench.call('local.clientSettings', { client: 'librdkafka' })).text).toContain('sasl.password=another-one\n')
  await expect.poll(() => produce().then(() => true, String)).toBe(true)
})

it('users are created with a password, and deleted', async () => {
  const names = async () => (await bench.call('access.read', { connection: 'local' })).users?.map(({ name }) => name)
  await applyChange(bench, { kind: 'access.setPassword', user: 'reporting', password: 'secret' })
  await expect.poll(names).toEqual(['admin', 'app', 'reporting'])
  await applyChange(bench, { kind: 'access.removeUser', user: 'reporting' })
  await expect.poll(names).toEqual(['admin', 'app'])
})

async function applyPlanned(change: Change) {
  const plan = await applyChange(bench, change)
  await bench.caughtUp()
  return plan
}

it('undoes a planned ACL, quota and user, and keeps what existed before', async () => {
  const local = { connection: 'local' }
  const read = () => Promise.all([bench.call('access.read', local), bench.call('access.quotas', local)])
  const before = await read()
  expect(before[0].isOpenWithoutAcls).toBe(false)
  const acl = { principal: 'User:etl', operation: 'READ', resourceType: 'TOPIC', resource: 'planned' }
  const changes: Change[] = [
    { kind: 'access.changeRules', add: [acl, ...(before[0].rules ?? [])] },
    { kind: 'access.setQuota', entity: [{ type: 'user', name: 'etl' }], limits: { producer_byte_rate: 1_000 } },
    { kind: 'access.setPassword', user: 'etl', password: 'secret' },
  ]
  for (const change of changes) {
    const { undo } = await applyPlanned(change)
    expect(await read()).not.toEqual(before)
    if (undo.kind === 'possible') await applyPlanned(undo.change)
    expect(await read()).toEqual(before)
  }
})

it('a replaced password cannot be undone, and is neither in the plan nor in the audit log', async () => {
  const password = 'planned-password'
  const plan = await applyPlanned({ kind: 'access.setPassword', user: 'app', password })
  expect(plan.undo.kind).toBe('impossible')
  expect(securedListenerOf(bench.host.shape)?.application.password).toBe(password)
  const logs = readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(it => it.isFile() && join(it.parentPath, it.name).startsWith(join(folder, 'audit')))
    .map(it => readFileSync(join(it.parentPath, it.name), 'utf8'))
  expect(logs.join()).toContain('[hidden]')
  expect(JSON.stringify([plan, logs])).not.toContain(password)
})

it('reads ACLs and users of another cluster with its credentials, and changes them only on a writable connection', async () => {
  const { administrator, bootstrap = '', ca = '' } = securedListenerOf(bench.host.shape) ?? {}
  const { username = '', password = '' } = administrator ?? {}
  const { id: connection } = await bench.call('connections.add', {
    name: 'elsewhere',
    bootstrap: bootstrap.split(','),
    secrets: { password },
    security: { protocol: 'sasl-tls', mechanism: 'SCRAM-SHA-512', username, caPem: ca },
  })
  expect(await bench.call('access.read', { connection })).toEqual(await bench.call('access.read', { connection: 'local' }))
  const add = [
    { principal: 'User:etl', operation: 'READ', resourceType: 'TOPIC', resource: 'etl-', pattern: 'PREFIXED' as const },
  ]
  await expect(applyChange({ ...bench, connection }, { kind: 'access.changeRules', add })).rejects.toThrow(/read-only/)
  await bench.call('connections.update', { connection, readOnly: false })
  await applyChange({ ...bench, connection }, { kind: 'access.changeRules', add })
  const rule = { ...add[0], host: '*', permission: 'ALLOW' }
  const rules = async () => (await bench.call('access.read', { connection })).rules
  await expect.poll(rules).toContainEqual(rule)
  const wrong = [{ ...rule, operation: 'ANY' }] as never
  await expect(applyChange({ ...bench, connection }, { kind: 'access.changeRules', remove: wrong })).rejects.toThrow(
    /is not a valid operation/,
  )
  await applyChange({ ...bench, connection }, { kind: 'access.changeRules', remove: add })
  await expect.poll(rules).not.toContainEqual(rule)
  const { application: user } = securedListenerOf(bench.host.shape) ?? {}
  const security = { protocol: 'sasl-tls', mechanism: 'SCRAM-SHA-512', username: 'app', caPem: ca } as const
  await bench.call('connections.update', { connection, security, secrets: { password: user?.password ?? '' } })
  expect(await bench.call('access.read', { connection })).toMatchObject({ rules: null, areRulesHidden: true })
  await bench.call('connections.remove', { connection })
})

it('examples for the secured listener run as they are', async () => {
  const { application: user, clientFolder } = securedListenerOf(bench.host.shape) ?? {}
  const { text } = await bench.call('local.clientSettings', { client: 'kafkajs' })
  expect(text).toContain(`password: '${user?.password}'`)
  expect(text).toContain(`readFileSync('${clientFolder}/ca.pem')`)
})

it('learns what an application needs: with that set it works, and without any one entry it does not', async () => {
  await allowOnly([])
  await expect(runApplication()).rejects.toThrow(/authorized/i)
  const { refused } = await bench.call('local.permissions', {})
  expect(refused.filter(({ clientId }) => clientId === 'shop')).toMatchObject([
    { principal: 'User:app', resourceType: 'TOPIC', resource: 'orders', clientId: 'shop', host: '127.0.0.1', isDenied: false },
  ])
  await bench.call('local.learnPermissions', { principals: ['User:app'] })
  await runApplication()
  const { learning, smallest } = await bench.call('local.learnPermissions', { principals: [] })
  expect(learning).toEqual([])
  const needed = smallest.filter(({ principal }) => principal === 'User:app')
  expect(needed.map(({ operation: name, resource: of, resourceType }) => `${name} ${resourceType} ${of}`).sort()).toEqual([
    'READ GROUP billing',
    'READ TOPIC orders',
    'WRITE TOPIC orders',
  ])
  await allowOnly(needed)
  await runApplication()
  for (const left of needed) {
    await allowOnly(needed.filter(one => one !== left))
    await expect(runApplication(), `without ${left.operation} ${left.resourceType}`).rejects.toThrow(
      /authorized|group coordinator/i,
    )
  }
  const { administrator, application: user, own } = bench.host.shape.security ?? {}
  const shown = bench.complaints.join('\n')
  expect(shown).toContain('access.refused')
  for (const { password } of [user, administrator, own].flatMap(it => it ?? [])) expect(shown).not.toContain(password)
})

it('learns the permission to create a topic, and that a producer needs no extra permission for idempotence', async () => {
  await bench.call('local.learnPermissions', { principals: ['User:app'] })
  const admin = application().admin()
  await admin.createTopics({ topics: [{ topic: 'own', numPartitions: 1, replicationFactor: 1 }], waitForLeaders: false })
  await admin.disconnect()
  const producer = application({ retry: { retries: 5 } }).producer({ idempotent: true })
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })
  await producer.disconnect()
  const { smallest } = await bench.call('local.learnPermissions', { principals: [] })
  expect(smallest.map(({ operation, resource }) => `${operation} ${resource}`).sort()).toEqual(['CREATE own', 'WRITE orders'])
})
