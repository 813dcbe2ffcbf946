// Alters the subject of every planned change between its review and its confirmation. A new kind does not compile without a row.
// Covers: src-main/api/planners src-main/admin/transactions/plan-abort.ts
import { appendFileSync, mkdtempSync, readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { alterConfigs } from '../../broker-core/client/admin/configs.ts'
import { connectCluster } from '../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../broker-core/client/kafka-client.ts'
import type { Change, ChangeKind } from '../../src-main/contract/calls/changes.ts'
import { needsNewReview } from '../../src-main/contract/views/changes.ts'
import { applyChange } from '../helpers/app/apply-change.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'
import { createUnannouncedProducer, openTransaction, writeUnannounced } from '../helpers/clients/unannounced-writes.ts'
import { startFakeConnect } from '../helpers/fakes/fake-connect.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const connection = 'local'
let bench: LocalWorkbench
let client: KafkaClient
let connect: Awaited<ReturnType<typeof startFakeConnect>>

beforeAll(async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  bench = await openLocalWorkbench(folder, { brokers: 3, port: await freePortRun(6), hasRegistry: true })
  await bench.start()
  client = await connectCluster({ bootstrap: bench.host.bootstrap, clientId: 'colleague' }, steadyEnv())
  connect = await startFakeConnect()
  await bench.call('connections.update', { connection, connect: { url: connect.url } })
})

afterAll(async () => {
  connect.close()
  await client.close()
  await bench.close()
  rmSync(bench.folder, { recursive: true, force: true })
})

const apply = (change: Change) => applyChange(bench, change)
const plan = (change: Change, id = connection) => bench.call('changes.plan', { connection: id, change })
const describeEffects = async (change: Change, id?: string) => (await plan(change, id)).effects.map(it => it.text).join(' ')

async function createTopic(topic: string, configs: Record<string, string> = {}, replicas = [1, 2, 3]): Promise<void> {
  await bench.call('topics.create', { connection, topic, partitions: 1, assignment: [replicas], configs })
  await bench.caughtUp()
}

const produce = (topic: string, text = 'x') =>
  bench.call('records.produce', { connection, topic, key: { encoding: 'text', text: 'k' }, value: { encoding: 'text', text } })

async function addSegment(topic: string): Promise<void> {
  await produce(topic)
  await bench.call('storage.roll', { connection, topic, partition: 0 })
}

async function recreate(topic: string): Promise<void> {
  await apply({ kind: 'topics.delete', topics: [topic] })
  await createTopic(topic)
}

const commit = (name: string, to: number) =>
  apply({ kind: 'groups.applyReset', group: name, moves: [{ topic: name, partition: 0, to }] })

async function createGroup(name: string): Promise<void> {
  await createTopic(name)
  for (let count = 0; count < 3; count++) await produce(name)
  await commit(name, 1)
}

const reassign = (topic: string, replicas: number[]) =>
  ({ kind: 'topics.reassign', moves: [{ topic, partition: 0, replicas }] }) satisfies Change

/** The throttle keeps the reassignment running. */
async function startReassignment(topic: string): Promise<void> {
  await createTopic(topic, {}, [1])
  for (let count = 0; count < 8; count++) await produce(topic, 'x'.repeat(900_000))
  await apply({ ...reassign(topic, [1, 2]), throttleBytesPerSecond: 1_024 })
}

const register = (subject: string, type: string) =>
  bench.call('registry.register', { connection, subject, type: 'AVRO', schema: `"${type}"` })

async function beginTransaction(topic: string, transactionalId: string) {
  const producer = await openTransaction(client, { topic, partition: 0 }, 'x', transactionalId)
  onTestFinished(() => producer.close().catch(() => undefined))
  const { transactions } = await bench.call('transactions.list', { connection })
  const startedAtMs = transactions.find(it => it.transactionalId === transactionalId)?.startedAtMs ?? null
  return { producer, change: { kind: 'transactions.abort', transactionalId, startedAtMs } satisfies Change }
}

const addConnection = (name: string, readOnly = true) =>
  bench.call('connections.add', { name, bootstrap: [bench.host.bootstrap.split(',')[0] as string], readOnly })
const otherAddress = () => [bench.host.bootstrap.split(',')[1] as string]

interface Row {
  readonly change: Change
  readonly connection?: string
  /** What the cluster or another window does while the dialog is open. */
  readonly alter: () => unknown
}

async function replacedSnapshot(kind: 'snapshots.restore' | 'snapshots.remove', name: string): Promise<Row> {
  const { savedAtMs } = await bench.call('snapshots.save', { name })
  return { change: { kind, name, savedAtMs }, alter: () => bench.call('snapshots.save', { name, replaces: true }) }
}

function withBrokerStopped(change: Change): Row {
  onTestFinished(async () => void (await bench.call('local.startBroker', { brokerId: 3 })))
  return { change, alter: () => bench.call('local.stopBroker', { brokerId: 3 }) }
}

function withConnector(change: Change, state: string, alter: () => unknown): Row {
  connect.connector.state = state
  return { change, alter }
}

const connector = 'sink'
const editConnector = () => (connect.connector.config.topics += '-2')

/** Each row gets a name for its topic, group or user. Those that disturb the whole cluster come last. */
const rows: Record<ChangeKind, (name: string) => Row | Promise<Row>> = {
  async 'topics.alterConfig'(topic) {
    await createTopic(topic)
    const setTo = (value: string): Change => ({ kind: 'topics.alterConfig', topic, set: { 'max.message.bytes': value } })
    return { change: setTo('3000000'), alter: () => apply(setTo('2000000')) }
  },
  async 'topics.addPartitions'(topic) {
    await createTopic(topic)
    const growTo = (total: number): Change => ({ kind: 'topics.addPartitions', topic, total })
    return { change: growTo(3), alter: () => apply(growTo(2)) }
  },
  async 'topics.empty'(topic) {
    await createTopic(topic)
    return { change: { kind: 'topics.empty', topics: [topic] }, alter: () => produce(topic) }
  },
  async 'topics.delete'(topic) {
    await createTopic(topic)
    return { change: { kind: 'topics.delete', topics: [topic] }, alter: () => recreate(topic) }
  },
  'topics.recreate': topic => ({
    change: { kind: 'topics.recreate', topics: [{ topic, assignment: [[1]], configs: {} }] },
    alter: () => createTopic(topic),
  }),
  async 'topics.reassign'(topic) {
    await createTopic(topic)
    return { change: reassign(topic, [1, 2]), alter: () => apply(reassign(topic, [3, 2, 1])) }
  },
  async 'topics.changeThrottle'(topic) {
    await startReassignment(topic)
    onTestFinished(async () => void (await apply({ kind: 'topics.cancelReassignment', partitions: null })))
    const throttleTo = (throttleBytesPerSecond: number): Change => ({
      kind: 'topics.changeThrottle',
      topic,
      throttleBytesPerSecond,
    })
    return { change: throttleTo(4_096), alter: () => apply(throttleTo(2_048)) }
  },
  async 'topics.cancelReassignment'(topic) {
    await startReassignment(topic)
    const change: Change = { kind: 'topics.cancelReassignment', partitions: [{ topic, partition: 0 }] }
    return { change, alter: () => apply(change) }
  },
  async 'groups.applyReset'(name) {
    await createGroup(name)
    const change: Change = { kind: 'groups.applyReset', group: name, moves: [{ topic: name, partition: 0, to: 0 }] }
    return { change, alter: () => apply({ kind: 'topics.empty', topics: [name] }) }
  },
  async 'groups.deleteOffsets'(name) {
    await createGroup(name)
    return { change: { kind: 'groups.deleteOffsets', group: name, topic: name }, alter: () => commit(name, 2) }
  },
  async 'groups.delete'(name) {
    await createGroup(name)
    return { change: { kind: 'groups.delete', group: name }, alter: () => commit(name, 2) }
  },
  'groups.changeSetting'(group) {
    const setTo = (value: string): Change => ({
      kind: 'groups.changeSetting',
      group,
      name: 'share.record.lock.duration.ms',
      value,
    })
    return { change: setTo('20000'), alter: () => apply(setTo('25000')) }
  },
  'access.setQuota'(name) {
    const limitTo = (rate: number): Change => ({
      kind: 'access.setQuota',
      entity: [{ type: 'user', name }],
      limits: { producer_byte_rate: rate },
    })
    return { change: limitTo(5_000), alter: () => apply(limitTo(3_000)) }
  },
  'access.setPassword'(user) {
    const change: Change = { kind: 'access.setPassword', user, password: 'secret' }
    return { change, alter: () => apply(change) }
  },
  async 'access.removeUser'(user) {
    await apply({ kind: 'access.setPassword', user, password: 'secret' })
    const change: Change = { kind: 'access.removeUser', user }
    return { change, alter: () => apply(change) }
  },
  async 'registry.setLevel'(subject) {
    await register(subject, 'int')
    const setTo = (level: 'FULL' | 'NONE'): Change => ({ kind: 'registry.setLevel', subject, level })
    return { change: setTo('FULL'), alter: () => apply(setTo('NONE')) }
  },
  async 'registry.delete'(subject) {
    await register(subject, 'int')
    return {
      change: { kind: 'registry.delete', subject, version: null, isPermanent: false },
      alter: () => register(subject, 'long'),
    }
  },
  'connect.save': () =>
    withConnector(
      { kind: 'connect.save', connector, isNew: false, config: { ...connect.connector.config, topics: 'other' } },
      'RUNNING',
      editConnector,
    ),
  'connect.delete': () => withConnector({ kind: 'connect.delete', connector }, 'RUNNING', editConnector),
  'connect.stop': () => withConnector({ kind: 'connect.stop', connector }, 'PAUSED', () => (connect.connector.state = 'RUNNING')),
  'connect.resetOffsets': () =>
    withConnector({ kind: 'connect.resetOffsets', connector }, 'STOPPED', () => connect.connector.offset++),
  'connect.alterOffsets': () =>
    withConnector(
      { kind: 'connect.alterOffsets', connector, offsets: [{ partition: '{"file":"a"}', offset: '{"position":0}' }] },
      'STOPPED',
      () => connect.connector.offset++,
    ),
  async 'transactions.abort'(topic) {
    await createTopic(topic)
    const { producer, change } = await beginTransaction(topic, topic)
    const alter = async () => {
      await producer.commitTransaction()
      producer.beginTransaction()
      await producer.send({ topic, value: 'next' })
      expect((await plan(change)).blocked).toBe('This transaction has already ended.')
    }
    return { change, alter }
  },
  async 'transactions.abortHanging'(topic) {
    await createTopic(topic)
    const name = 'transaction.partition.verification.enable'
    await alterConfigs(client, { type: 'broker', name: '' }, [{ name, operation: 'set', value: 'false' }])
    const producer = await createUnannouncedProducer(client, topic)
    await expect.poll(() => writeUnannounced(client, { topic, partition: 0 }, producer, 'x')).toBe('NONE')
    const change: Change = {
      kind: 'transactions.abortHanging',
      producerId: producer.producerId,
      partitions: [{ topic, partition: 0, startOffset: 0 }],
    }
    return { change, alter: () => apply(change) }
  },
  async 'storage.applyRetention'(topic) {
    await createTopic(topic, { 'retention.bytes': '0' })
    await addSegment(topic)
    return { change: { kind: 'storage.applyRetention', topic, partition: 0 }, alter: () => addSegment(topic) }
  },
  async 'storage.compact'(topic) {
    await createTopic(topic, { 'cleanup.policy': 'compact' })
    await addSegment(topic)
    return { change: { kind: 'storage.compact', topic, partition: 0 }, alter: () => addSegment(topic) }
  },
  async 'connections.update'(name) {
    const { id } = await addConnection(name)
    const alter = () => bench.call('connections.update', { connection: id, bootstrap: otherAddress() })
    return { connection: id, change: { kind: 'connections.update', patch: { readOnly: false } }, alter }
  },
  async 'connections.remove'(name) {
    const { id } = await addConnection(name)
    const alter = () => bench.call('connections.update', { connection: id, bootstrap: otherAddress() })
    return { connection: id, change: { kind: 'connections.remove' }, alter }
  },
  'snapshots.restore': name => replacedSnapshot('snapshots.restore', name),
  'snapshots.remove': name => replacedSnapshot('snapshots.remove', name),
  'local.reset': topic => ({ change: { kind: 'local.reset', savesSnapshot: false }, alter: () => createTopic(topic) }),
  'sampleShop.stop'() {
    const change: Change = { kind: 'sampleShop.stop' }
    onTestFinished(async () => void (await apply(change)))
    return { change, alter: () => bench.call('sampleShop.start', { connection, ordersPerSecond: 1 }) }
  },
  'local.emptyBroker': topic => ({
    change: { kind: 'local.emptyBroker', brokerId: 2 },
    alter: () => createTopic(topic, {}, [2]),
  }),
  'local.stopBroker': () => withBrokerStopped({ kind: 'local.stopBroker', brokerId: 2 }),
  'local.killBroker': () => withBrokerStopped({ kind: 'local.killBroker', brokerId: 2 }),
  'local.stop': () => withBrokerStopped({ kind: 'local.stop' }),
  async 'local.closePlain'() {
    await bench.call('local.secure', {})
    const alter = async () => {
      const newcomer = await connectCluster({ bootstrap: bench.host.bootstrap, clientId: 'newcomer' }, steadyEnv())
      onTestFinished(() => newcomer.close())
    }
    return { change: { kind: 'local.closePlain', isClosed: true }, alter }
  },
  async 'access.changeRules'(resource) {
    await bench.call('local.secure', {})
    const change: Change = {
      kind: 'access.changeRules',
      add: [{ principal: 'User:ann', operation: 'READ', resourceType: 'TOPIC', resource }],
    }
    return { change, alter: () => apply(change) }
  },
}

describe('a review', () => {
  it('of an abort names the transaction that will still block consumers', async () => {
    await createTopic('blocked')
    const first = await beginTransaction('blocked', 'first')
    const second = await beginTransaction('blocked', 'second')
    const effects = await describeEffects(first.change)
    expect(effects).toContain('Consumers of blocked-0 will still wait for the open transaction of second.')
    expect(effects).not.toContain('can continue')
    await apply(first.change)
    expect(await describeEffects(second.change)).toContain('Consumers of blocked-0 can continue')
    await second.producer.commitTransaction()
    const readReasons = async () => {
      const { events } = await bench.call('timeline.window', { connection, fromMs: 0, toMs: Date.now() })
      return events.map(it => it.reason)
    }
    await expect.poll(readReasons).toContain('it was aborted in Brokerbench')
  })

  it('of a restore names the topics whose retention will change', async () => {
    await createTopic('kept')
    await createTopic('chosen', { 'retention.ms': '86400000' })
    for (const topic of ['kept', 'chosen']) await produce(topic)
    const { name, savedAtMs } = await bench.call('snapshots.save', { name: 'with records' })
    const effects = await describeEffects({ kind: 'snapshots.restore', name, savedAtMs })
    expect(effects).toMatch(/will set retention\.ms=-1 on [^.]*kept/)
    expect(effects).not.toContain('chosen')
  })

  it('of a connection warns of what another window has changed, and of the end of its permission to write', async () => {
    const { id, ...base } = await addConnection('edited', false)
    await bench.call('connections.update', { connection: id, name: 'renamed' })
    expect(await describeEffects({ kind: 'connections.update', patch: { colour: 'info' }, base }, id)).not.toContain('elsewhere')
    expect(await describeEffects({ kind: 'connections.update', patch: { name: 'mine' }, base }, id)).toContain(
      'Name has been changed elsewhere',
    )
    expect((await plan({ kind: 'connections.update', patch: { name: 'LOCAL' } }, id)).blocked).toContain('already a connection')
    const { differences } = await applyChange(
      { ...bench, connection: id },
      { kind: 'connections.update', patch: { bootstrap: otherAddress() }, base },
    )
    expect(differences).toContainEqual({ name: 'Read-only', before: 'no', after: 'yes', level: 'warning' })
    await expect(bench.call('topics.create', { connection: id, topic: 'denied', partitions: 1 })).rejects.toThrow('is read-only')
  })

  it('of a connection names the TLS, login and Kafka Connect that it drops', async () => {
    const { id } = await addConnection('secured')
    const security = { protocol: 'sasl-tls', mechanism: 'PLAIN', username: 'zoe' } as const
    await bench.call('connections.update', { connection: id, security, connect: { url: 'http://127.0.0.1:1' } })
    const effects = await describeEffects({ kind: 'connections.update', patch: { security: null, connect: null } }, id)
    for (const loss of ['TLS will be turned off', 'SASL login will be removed', 'Connect address'])
      expect(effects).toContain(loss)
  })

  it('of anything but an offset reset is not open to an agent', async () => {
    const change: Change = { kind: 'connections.update', patch: { readOnly: false } }
    await expect(bench.callAsMcp('changes.plan', { connection, change })).rejects.toThrow('only the UI')
  })
})

it('an import stops if its file or its topic has changed since the preview', async () => {
  await createTopic('imported')
  const request = { connection, topic: 'imported', path: join(bench.folder, 'records.jsonl'), format: 'jsonl' } as const
  const importAfter = async (alter: () => unknown) => {
    const { sizeBytes, modifiedMs, targetId } = await bench.call('transfer.preview', request)
    await alter()
    const reviewed = { sizeBytes, modifiedMs, targetId }
    for await (const _progress of bench.stream('transfer.import', { ...request, reviewed }, new AbortController().signal))
      continue
  }
  writeFileSync(request.path, '{"value":"a"}\n')
  await expect(importAfter(() => appendFileSync(request.path, '{"value":"b"}\n'))).rejects.toThrow(
    'has changed from 14 B to 28 B',
  )
  await expect(importAfter(() => utimesSync(request.path, 1, 1))).rejects.toThrow('has been modified')
  await expect(importAfter(() => recreate('imported'))).rejects.toThrow('the target imported has been recreated')
  await importAfter(() => undefined)
  expect((await plan({ kind: 'topics.empty', topics: ['imported'] })).differences).toMatchObject([{ before: 'up to 2 records' }])
})

it('a plan has the id of each topic that it changes', async () => {
  await createTopic('identified')
  const readIds = async () => (await plan({ kind: 'topics.empty', topics: ['identified', 'missing'] })).topicIds
  const earlierIds = await readIds()
  expect(earlierIds).toEqual([['identified', expect.any(String)]])
  await recreate('identified')
  expect(await readIds()).not.toEqual(earlierIds)
})

it('a reset from a file names the topic or partition that does not exist', async () => {
  await createTopic('listed')
  const planFor = (topic: string, partition: number) =>
    bench.call('groups.planReset', {
      connection,
      group: 'listed',
      target: { kind: 'offsets', offsets: [{ topic, partition, offset: 0 }] },
    })
  await expect(planFor('listed', 1)).rejects.toThrow('listed has no partition 1')
  await expect(planFor('unlisted', 0)).rejects.toThrow('the topic unlisted does not exist')
  expect((await planFor('listed', 0)).rows).toHaveLength(1)
})

it('the planned deletion of a missing topic is rejected', async () => {
  await expect(apply({ kind: 'topics.delete', topics: ['missing'] })).rejects.toThrow('No such topic exists')
  expect(JSON.parse(readFileSync(join(bench.folder, 'audit.jsonl'), 'utf8').trim().split('\n').at(-1) ?? '')).toMatchObject({
    target: 'topics missing',
    outcome: 'failed',
  })
})

it.each(Object.keys(rows) as ChangeKind[])('%s stops if its subject has changed since the review', async kind => {
  const { change, alter, connection: id = connection } = await rows[kind](kind.replace('.', '-').toLowerCase())
  await bench.caughtUp()
  // The control: left alone, the reviewed plan can be applied.
  const { fingerprint } = await vi.waitFor(
    async () => {
      const reviewed = await plan(change, id)
      expect(reviewed).toMatchObject({ blocked: null, differences: expect.arrayContaining([expect.anything()]) })
      expect(needsNewReview(reviewed.fingerprint, (await plan(change, id)).fingerprint)).toBe(false)
      return reviewed
    },
    { timeout: 20_000 },
  )
  await alter()
  await bench.caughtUp()
  expect(await bench.call('changes.apply', { connection: id, change, fingerprint })).toMatchObject({ outcome: 'stale' })
})
