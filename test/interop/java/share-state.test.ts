import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startBroker } from '../../../broker-core/broker/cluster/broker.ts'
import { brokerConfig } from '../../../broker-core/broker/config/broker-config.ts'
import { remoteStore } from '../../../broker-core/broker/coordinator/share-state/remote-store.ts'
import type { ShareStateChange } from '../../../broker-core/broker/coordinator/share-state/store.ts'
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { findCoordinator } from '../../../broker-core/kafka/protocol/messages/10-find-coordinator.ts'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { createBrokerRequester, createTopic } from '../../helpers/clients/broker-requests.ts'
import { eventually } from '../../helpers/waiting/eventually.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`share-state: ${missing}\n`)

const settings = {
  'share.coordinator.state.topic.num.partitions': '3',
  'share.coordinator.snapshot.update.records.per.snapshot': '7',
}
const talk = createBrokerRequester()
let [folder, port, topicId] = ['', 0, '']
const store = remoteStore((api, request) => talk.call(port, api, request))

async function ours() {
  const properties = {
    ...settings,
    'node.id': '1',
    'process.roles': 'broker,controller',
    listeners: `PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 100}`,
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.voters': `1@127.0.0.1:${port + 100}`,
    'log.dirs': join(folder, 'node-1', 'data'),
    'offsets.topic.replication.factor': '1',
  }
  const broker = await startBroker(
    brokerConfig(new Map(Object.entries(properties)), () => undefined),
    steadyEnv(),
  )
  await broker.ready
  return broker
}

async function found(key: string, version = 6) {
  const request = { ...findCoordinator.request.zero, keyType: 2, coordinatorKeys: [key] }
  return errorName((await talk.call(port, findCoordinator, request, version)).coordinators[0]!.errorCode)
}

const idsOf = (groupId: string) => Array.from({ length: 8 }, (_, partition) => ({ groupId, topicId, partition }))
const loaded = (groupId: string) =>
  eventually(async () => {
    await found(`${groupId}:${topicId}:0`)
    const answers = await Promise.all(idsOf(groupId).map(id => store.summary(id)))
    return answers.every(answer => answer.error === 'NONE') || undefined
  }, 'the share coordinators have loaded')

const stateOf = (groupId: string) =>
  Promise.all(idsOf(groupId).map(async id => withoutMessages([await store.read(id, 3), await store.summary(id)])))
const withoutMessages = (answers: readonly object[]) => answers.map(answer => ({ ...answer, message: undefined }))

/** Changes with overlapping batches, which are the same in every run. */
function* changes(seed: number): Generator<ShareStateChange> {
  const below = (limit: number) => (seed = (seed * 48_271) % 2_147_483_647) % limit
  for (let step = 0, startOffset = 0; step < 25; step++, startOffset += below(3)) {
    const stateBatches = Array.from({ length: below(4) }, () => {
      const firstOffset = below(80)
      return { firstOffset, lastOffset: firstOffset + below(12), deliveryState: [0, 2, 3, 4][below(4)]!, deliveryCount: below(4) }
    })
    yield { stateEpoch: 5, leaderEpoch: 3, startOffset, deliveryCompleteCount: below(9), stateBatches }
  }
}

async function play(groupId: string) {
  await loaded(groupId)
  const id = { groupId, topicId, partition: 0 }
  const change = { stateEpoch: 5, leaderEpoch: 3, startOffset: 10, deliveryCompleteCount: 2, stateBatches: [] }
  const answers: Record<string, object> = {}
  const steps: Record<string, () => Promise<object>> = {
    'read too early': () => store.read(id, 0),
    'write too early': () => store.write(id, change),
    'summary too early': () => store.summary(id),
    'delete too early': () => store.delete(id),
    'unknown partition': () => store.initialize({ ...id, partition: 8 }, change),
    'negative partition': () => store.initialize({ ...id, partition: -1 }, change),
    'unknown topic': () => store.summary({ ...id, topicId: 'AAAAAAAAAAAAAAAAAAAAEA' }),
    'no group': () => store.summary({ ...id, groupId: '' }),
    initialize: () => store.initialize(id, { stateEpoch: 5, startOffset: -1 }),
    'first summary': () => store.summary(id),
    'older initialize': () => store.initialize(id, { stateEpoch: 4, startOffset: 7 }),
    'initialize without an epoch': () => store.initialize(id, { stateEpoch: -1, startOffset: 7 }),
    'read without an epoch': () => store.read(id, -1),
    'write without an epoch': () => store.write(id, { ...change, stateEpoch: -1 }),
    read: () => store.read(id, 3),
    'summary after read': () => store.summary(id),
    'older read': () => store.read(id, 2),
    'older leader': () => store.write(id, { ...change, leaderEpoch: 2 }),
    'older state': () => store.write(id, { ...change, stateEpoch: 4 }),
    'both older': () => store.write(id, { ...change, stateEpoch: 4, leaderEpoch: 2 }),
    write: () => store.write(id, change),
    'summary after write': () => store.summary(id),
    'same start, lower count': () => store.write(id, { ...change, deliveryCompleteCount: 1 }).then(() => store.summary(id)),
    'earlier start': () => store.write(id, { ...change, startOffset: 4, deliveryCompleteCount: 7 }).then(() => store.summary(id)),
    'no start': () => store.write(id, { ...change, startOffset: -1, deliveryCompleteCount: 6 }).then(() => store.summary(id)),
    'newer leader writes': () => store.write(id, { ...change, leaderEpoch: 4 }).then(() => store.summary(id)),
    'newer state writes': () => store.write(id, { ...change, leaderEpoch: 4, stateEpoch: 6 }).then(() => store.summary(id)),
    'initialize again': () => store.initialize(id, { stateEpoch: 6, startOffset: 2 }).then(() => store.read(id, 3)),
    'older read after that': () => store.read(id, 2),
    delete: () => store.delete(id).then(() => store.summary(id)),
    'key without topic': async () => [await found('g:0')],
    'key with a bad id': async () => [await found('g:t:0')],
    'key with colons': async () => [await found(`a:b:${topicId}:0`)],
    'key without group': async () => [await found(`:${topicId}:0`)],
    'key in version 5': async () => [await found(`g:${topicId}:0`, 5)],
  }
  for (const [name, step] of Object.entries(steps)) answers[name] = withoutMessages([await step()])
  for (const other of idsOf(groupId).slice(1)) {
    await store.initialize(other, { stateEpoch: 5, startOffset: 0 })
    await store.read(other, 3)
    for (const next of changes(other.partition)) expect(await store.write(other, next)).toEqual({ error: 'NONE' })
  }
  return { answers, state: await stateOf(groupId) }
}

describe.runIf(missing === undefined)('SH-05: the share coordinator beside Apache Kafka’s, on one directory', () => {
  let byUs: Awaited<ReturnType<typeof play>>
  let byKafka: typeof byUs
  let oursInKafka: typeof byUs.state

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'brokerbench-share-state-'))
    port = await freePortRun(101)
    const broker = await ours()
    topicId = (await createTopic(talk, port, { name: 'jobs', partitions: 8, replicationFactor: 1 })).topicId
    byUs = await play('ours').finally(() => broker.stop())
    const kafka = await startApacheKafka(1, { folder, port, overrides: Object.entries(settings).map(entry => entry.join('=')) })
    try {
      byKafka = await play('kafka')
      oursInKafka = await loaded('ours').then(() => stateOf('ours'))
    } finally {
      kafka.close()
    }
  })

  afterAll(() => {
    talk.close()
    rmSync(folder, { recursive: true, force: true })
  })

  it('answers as Kafka does', () => expect(byUs.answers).toEqual(byKafka.answers))

  it('combines overlapping batches as Kafka does', () => expect(byUs.state).toEqual(byKafka.state))

  it('writes a log in which Kafka finds the same state', () => expect(oursInKafka).toEqual(byUs.state))

  it('finds the same state in the log that Kafka wrote', async () => {
    const broker = await ours()
    const state = await loaded('kafka')
      .then(() => stateOf('kafka'))
      .finally(() => broker.stop())
    expect(state).toEqual(byKafka.state)
  })

  it('writes records that Kafka’s dump-log decodes', () => {
    const files = [0, 1, 2].map(at => join(folder, 'node-1', 'data', `__share_group_state-${at}`, `${'0'.repeat(20)}.log`))
    const tool = join(import.meta.dirname, '../../peers/kafka/tool')
    const { stdout } = spawnSync(tool, ['dump-log', '--share-group-state-decoder', '--files', files.join()], { encoding: 'utf8' })
    const ourLines = stdout.split('\n').filter(line => line.includes('"groupId":"ours"'))
    expect(ourLines.filter(line => line.includes('"stateBatches":[')).length).toBeGreaterThan(7 * 25)
    expect(ourLines.filter(line => !line.includes('"stateBatches":['))).toEqual([expect.stringContaining('<DELETE>')])
  })
})
