import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import {
  Admin,
  type CommittedAcknowledgements,
  deserializers,
  Producer,
  RecordDeserializationError,
  ShareConsumer,
  type ShareConsumerProperties,
  type ShareConsumerRecord,
} from '../../src-main/library/client/index.ts'
import type { Cluster, startCluster } from '../../src-main/library/test-cluster/index.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

const library = (await import(join(projectFolder, 'out', 'main', 'library.js'))) as { startCluster: typeof startCluster }

let cluster: Cluster
let admin: Admin
const servers = () => ({ 'bootstrap.servers': cluster.bootstrap, logger: null })
const explicit = { 'share.acknowledgement.mode': 'explicit' } as const
const patiently = { timeout: 30_000 }

beforeAll(async () => {
  cluster = await library.startCluster({ properties: { 'group.share.min.record.lock.duration.ms': '1000' } })
  admin = new Admin(servers())
})
afterAll(async () => {
  await admin?.close()
  await cluster?.stop()
})

type Worker = ShareConsumer<Uint8Array, string>

/** A topic with one batch of these values, and a share group of the same name that starts at its beginning. */
async function queue(name: string, values: readonly string[], settings: Record<string, string> = {}) {
  await admin.createTopics([{ name, numPartitions: 1 }])
  await admin.incrementalAlterConfigs({ type: 'group', name }, { 'share.auto.offset.reset': 'earliest', ...settings })
  await using producer = new Producer(servers())
  await Promise.all(values.map(value => producer.send({ topic: name, value })))
  return (properties: Partial<ShareConsumerProperties<Uint8Array, string>> = {}): Worker => {
    const reading = { 'group.id': name, 'value.deserializer': deserializers.string, 'fetch.max.wait.ms': 20 }
    const worker = new ShareConsumer({ ...servers(), ...reading, ...properties })
    onTestFinished(() => worker.close())
    worker.subscribe(name)
    return worker
  }
}

const shown = (records: readonly ShareConsumerRecord<Uint8Array, string>[]) =>
  records.map(it => `${it.value}${it.deliveryCount}`).join(' ')
const next = async (worker: Worker) => shown(await worker.poll(30_000))
const lagOf = async (group: string) => (await admin.listShareGroupOffsets(group))[0]?.lag
const at = (topic: string, offset: number) => ({ topic, partition: 0, offset })

describe('a share consumer that acknowledges implicitly', () => {
  it('accepts the records of a poll with the next one, and none with close', async () => {
    const worker = await queue('implicit', ['a', 'b', 'c'])
    const first = worker({ 'max.poll.records': 2 })
    expect([await next(first), await next(first), first.acquisitionLockTimeoutMs()]).toEqual(['a1 b1', 'c1', 30_000])
    expect(() => first.acknowledge(at('implicit', 2))).toThrow('set share.acknowledgement.mode to explicit')
    await first.close()
    await expect(first.poll()).rejects.toMatchObject({ code: 'CLOSED' })
    const second = worker()
    expect(await next(second)).toBe('c2')
    expect(await second.commitSync()).toEqual([{ topic: 'implicit', partition: 0, offsets: [2], error: undefined }])
  })

  it('accepts neither the record at which a loop throws nor those after it', async () => {
    const worker = (await queue('loop', ['a', 'b', 'c']))()
    const failing = async () => {
      for await (const { value } of worker) if (value === 'b') throw new Error('jammed')
    }
    await expect(failing()).rejects.toThrow('jammed')
    await worker.commitSync()
    const seen = []
    for await (const record of worker) if (seen.push(record) === 2) await worker.close()
    expect(shown(seen)).toBe('c1 b2')
    expect(await admin.listShareGroupOffsets('loop')).toEqual([{ topic: 'loop', partition: 0, startOffset: 1, lag: 1 }])
  })
})

describe('a share consumer that acknowledges explicitly', () => {
  it('accepts, releases, rejects and renews, and polls only when each record is acknowledged', async () => {
    const worker = (await queue('explicit', ['a', 'b', 'c', 'd']))(explicit)
    expect(await next(worker)).toBe('a1 b1 c1 d1')
    for (const [offset, type] of (['accept', 'release', 'reject'] as const).entries())
      worker.acknowledge(at('explicit', offset), type)
    await expect(worker.poll()).rejects.toThrow('offset 3 of explicit-0 is not')
    worker.acknowledge(at('explicit', 3), 'renew')
    expect(await worker.commitSync()).toMatchObject([{ offsets: [0, 1, 2, 3], error: undefined }])
    expect(() => worker.acknowledge(at('explicit', 0))).toThrow('does not hold the record at offset 0')
    expect(await next(worker)).toBe('d1')
    worker.acknowledge(at('explicit', 3))
    expect([await next(worker), await lagOf('explicit')]).toEqual(['b2', 1])
  })

  it('releases a record that cannot be deserialized, unless it is rejected, and continues', async () => {
    const worker = (await queue('json', ['"a"', '{', '"c"']))({ ...explicit, 'value.deserializer': deserializers.json })
    const seen: string[] = []
    while (seen.length < 4) {
      const polled = await worker.poll(30_000).catch((error: unknown) => {
        if (!(error instanceof RecordDeserializationError)) throw error
        seen.push(`${String(error.record.value)}${error.record.deliveryCount}`)
        if (error.record.deliveryCount === 2) worker.acknowledge(error.record, 'reject')
        return []
      })
      for (const record of polled) worker.acknowledge(record)
      if (polled.length > 0) seen.push(shown(polled))
    }
    await worker.commitSync()
    expect([seen, await lagOf('json')]).toEqual([['a1', '{1', 'c1', '{2'], 0])
  })

  it('reports acknowledgements after the lock expired, and does not repeat a record whose renewal failed', async () => {
    const worker = await queue('late', ['a', 'b'], { 'share.record.lock.duration.ms': '1000' })
    const [warnings, results] = [[] as string[], [] as CommittedAcknowledgements[]]
    const slow = worker({ ...explicit, logger: { warn: text => warnings.push(text) } })
    expect([await next(slow), slow.acquisitionLockTimeoutMs()]).toEqual(['a1 b1', 1_000])
    expect(await next(worker())).toBe('a2 b2')
    slow.acknowledge(at('late', 0))
    expect(await slow.commitSync()).toMatchObject([{ offsets: [0], error: { code: 'INVALID_RECORD_STATE' } }])
    slow.setAcknowledgementCommitCallback(result => results.push(result))
    slow.acknowledge(at('late', 1), 'renew')
    expect(shown(await slow.poll(0))).not.toContain('b1')
    expect(results).toMatchObject([{ offsets: [1], error: { code: 'INVALID_RECORD_STATE' } }])
    expect(warnings).toEqual([expect.stringContaining('their records may come again')])
  })
})

it('locks no more than max.poll.records in the mode record_limit', async () => {
  const worker = await queue('limit', ['a', 'b', 'c'])
  const strict = { 'share.acquire.mode': 'record_limit', 'max.poll.records': 1 } as const
  expect([await next(worker(strict)), await next(worker(strict))]).toEqual(['a1', 'b1'])
})

it('follows a new subscription, creates its topic, and ends a poll on wakeup', async () => {
  const worker = (await queue('moving', ['a']))()
  expect(await next(worker)).toBe('a1')
  worker.subscribe(['elsewhere'])
  const polling = worker.poll(600_000)
  await expect.poll(() => admin.listTopics(), patiently).toContain('elsewhere')
  worker.wakeup()
  expect([await polling, await lagOf('moving')]).toEqual([[], 0])
})

it('lists, describes, moves and deletes share groups, and no others', async () => {
  const worker = await queue('managed', ['a', 'b'])
  const member = worker()
  await next(member)
  await admin.alterConsumerGroupOffsets('readers', [at('managed', 0)])
  expect((await admin.listShareGroups()).filter(it => ['managed', 'readers'].includes(it))).toEqual(['managed'])
  expect(await admin.describeShareGroup('managed')).toMatchObject({ members: [{ assignment: [{ topic: 'managed' }] }] })
  await expect(admin.alterShareGroupOffsets('managed', [at('managed', 1)])).rejects.toMatchObject({ code: 'NON_EMPTY_GROUP' })
  await member.unsubscribe()
  await admin.alterShareGroupOffsets('managed', [at('managed', 1)])
  member.subscribe('managed')
  expect(await next(member)).toBe('b1')
  await member.close()
  await admin.deleteShareGroupOffsets('managed', ['managed'])
  expect(await admin.listShareGroupOffsets('managed')).toEqual([])
  await expect(admin.deleteShareGroups(['readers', 'managed'])).rejects.toMatchObject({ code: 'GROUP_ID_NOT_FOUND' })
  expect((await admin.listGroups()).filter(it => ['managed', 'readers'].includes(it))).toEqual(['readers'])
})

it.each([
  [{ 'auto.offset.reset': 'earliest' }, /setting of the group.*--add-config share.auto.offset.reset=/],
  [{ 'share.record.lock.duration.ms': 1 }, /setting of the group.*--add-config share.record.lock.duration.ms=/],
  [{ 'enable.auto.commit': false }, /see share.acknowledgement.mode/],
  [{ 'share.acknowledgment.mode': 'explicit' }, /Did you mean share.acknowledgement.mode/],
  [{ 'group.id': '' }, /group.id is missing/],
])('refuses %o', (properties, message) => {
  expect(() => new ShareConsumer({ ...servers(), 'group.id': 'g', ...properties })).toThrow(message)
})
