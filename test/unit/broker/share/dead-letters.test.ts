import { describe, expect, it } from 'vitest'
import type { GivenUp } from '../../../../broker-core/broker/share/dead-letter-port.ts'
import { DeadLetterWriter } from '../../../../broker-core/broker/share/dead-letters/dead-letters.ts'
import { rangesFrom } from '../../../../broker-core/broker/share/runs.ts'
import type { KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { batchOf, textOf } from '../../../helpers/clients/broker-requests.ts'
import { createCoordinatorPorts } from '../../../helpers/fakes/coordinator-ports.ts'

const id = { groupId: 'workers', topicId: 'jobs', partition: 5 }
const rejected = (firstOffset: number, lastOffset = firstOffset): GivenUp => ({
  firstOffset,
  lastOffset,
  deliveryCount: 1,
  cause: 'rejected',
})

function scene(
  given: Readonly<Record<string, string>> = {},
  source = batchOf(['a', 'b'.repeat(2_000), 'c'], { baseOffset: 10 }),
) {
  const settings: Record<string, string> = {
    'errors.deadletterqueue.topic.name': 'dlq.jobs',
    'errors.deadletterqueue.topic.name.prefix': 'dlq.',
    'errors.deadletterqueue.group.enable': 'true',
    'errors.deadletterqueue.copy.record.enable': 'true',
    'group.share.delivery.count.limit': '5',
    'max.message.bytes': '1048588',
    ...given,
  }
  const at = createCoordinatorPorts()
  at.metadata.put('dlq.jobs', 3)
  at.metadata.groupConfigs.set('workers', new Map(Object.entries(settings)))
  const seen = {
    error: 'NONE' as KafkaErrorName,
    leads: true,
    rejectsNullValues: false,
    created: [] as unknown[],
    batchSizes: [] as number[],
  }
  const letters: Record<string, unknown>[] = []
  const read = (offset: number) => (offset < 13 ? { chunks: [source], nextOffset: 13 } : { chunks: [], nextOffset: offset })
  const writer = new DeadLetterWriter({
    env: at,
    metadata: at.metadata,
    brokerValue: name => settings[name] ?? null,
    topicConfig: () => settings,
    sourceOf: () => (seen.leads ? { topic: 'jobs', read } : undefined),
    async createTopic(name, configs) {
      seen.created.push([at.metadata.put(name, 1).name, configs])
      return 'NONE'
    },
    async produce(_topic, to, batch) {
      if (seen.error !== 'NONE') return seen.error
      const hasNoValue = [...recordsOf(batch, at.compression)].some(({ value }) => value === null)
      if (seen.rejectsNullValues && hasNoValue) return 'INVALID_RECORD'
      seen.batchSizes.push(batch.length)
      for (const { headers, value } of recordsOf(batch, at.compression))
        letters.push({
          to,
          value: value && textOf(value),
          ...Object.fromEntries(headers.map(one => [one.key, textOf(one.value)])),
        })
      return 'NONE'
    },
  })
  async function pass(seconds: number) {
    for (let turn = 0; turn < 20 * seconds; turn++) await Promise.resolve(at.time.advance(50))
  }
  /** Calls the writer until every record is done, as a share partition does. Returns the last status. */
  async function write(...ranges: readonly GivenUp[]): Promise<string> {
    const result = await writer.write(id, ranges)
    const rest = result.status === 'later' ? [] : rangesFrom(ranges, result.lastOffset + 1)
    return rest.length === 0 ? result.status : await write(...rest)
  }
  return { at, letters, pass, seen, write, writer, values: () => letters.map(letter => letter['value']) }
}

describe('SH-07: dead letters', () => {
  it('are kept with share.version 2 by a group that names a topic', () => {
    const { at, writer } = scene()
    at.metadata.features.set('share.version', 1)
    expect(writer.areKeptBy('workers')).toBe(false)
    at.metadata.features.set('share.version', 2)
    expect([writer.areKeptBy('workers'), writer.areKeptBy('others')]).toEqual([true, false])
  })

  it('say where the record was and why it was given up, and hold no record unless the group says so', async () => {
    const { letters, write } = scene({ 'errors.deadletterqueue.copy.record.enable': 'false' })
    expect(await write(rejected(10))).toBe('written')
    expect(letters).toEqual([
      {
        to: 2,
        value: null,
        '__dlq.errors.topic': 'jobs',
        '__dlq.errors.partition': '5',
        '__dlq.errors.offset': '10',
        '__dlq.errors.group': 'workers',
        '__dlq.errors.delivery.count': '1',
        '__dlq.errors.message': 'Offset rejected by client.',
      },
    ])
  })

  it.each([
    [4, 'Offset rejected by client.'],
    [5, 'Offset delivery count exceeded the threshold.'],
  ])('of an earlier leader tell the reason from %i deliveries', async (deliveryCount, message) => {
    const { letters, write } = scene()
    await write({ ...rejected(10), deliveryCount, cause: 'unknown' })
    expect(letters[0]?.['__dlq.errors.message']).toBe(message)
  })

  it('have only their headers when the record is gone or too large, and come in batches that the topic takes', async () => {
    const { seen, values, write } = scene({ 'max.message.bytes': '600' })
    expect(await write(rejected(9, 13))).toBe('written')
    expect(values()).toEqual([null, 'a', null, 'c', null])
    expect(Math.max(...seen.batchSizes)).toBeLessThanOrEqual(600)
  })

  it('of records that are not adjacent share a batch, each with its own delivery count and cause', async () => {
    const { letters, seen, write } = scene()
    await write(rejected(10), { ...rejected(12), deliveryCount: 5, cause: 'delivery-limit' })
    expect(seen.batchSizes).toHaveLength(1)
    expect(letters.map(it => [it['value'], it['__dlq.errors.delivery.count'], it['__dlq.errors.message']])).toEqual([
      ['a', '1', 'Offset rejected by client.'],
      ['c', '5', 'Offset delivery count exceeded the threshold.'],
    ])
  })

  it('are not lost together with another range that the topic rejects', async () => {
    const { at, seen, values, write } = scene()
    seen.rejectsNullValues = true
    await write(rejected(8), rejected(10), rejected(12), rejected(14))
    expect(values()).toEqual(['a', 'c'])
    expect(at.logged).toEqual([expect.stringContaining('"lastOffset":8'), expect.stringContaining('"firstOffset":14')])
  })

  it('are written for a batch that cannot be decompressed', async () => {
    const { values, write } = scene({}, batchOf(['a'], { baseOffset: 10, compression: 'gzip' }).fill(7, 61))
    expect([await write(rejected(10)), values()]).toEqual(['written', [null]])
  })

  it.each([
    [{ 'errors.deadletterqueue.topic.name': 'dlq.other' }, 'missing'],
    [{ 'errors.deadletterqueue.topic.name': '__consumer_offsets', 'errors.deadletterqueue.topic.name.prefix': '' }, 'internal'],
    [{ 'errors.deadletterqueue.topic.name.prefix': 'dead.' }, 'prefix'],
    [{ 'errors.deadletterqueue.group.enable': 'false' }, 'not-enabled'],
  ])('are lost with %j, and a warning says why', async (settings, reason) => {
    const { at, letters, write } = scene(settings)
    expect([await write(rejected(10)), letters]).toEqual(['lost', []])
    expect(at.logged).toEqual([expect.stringMatching(new RegExp(`^warn coordinator.dead-letters-lost .*"reason":"${reason}"`))])
  })

  it('get their topic if the cluster allows that', async () => {
    const settings = {
      'errors.deadletterqueue.topic.name': 'dlq.new',
      'errors.deadletterqueue.auto.create.topics.enable': 'true',
    }
    const { pass, seen, write } = scene(settings)
    expect((await Promise.all([write(rejected(10)), pass(1)]))[0]).toBe('written')
    expect(seen.created).toEqual([
      ['dlq.new', { 'errors.deadletterqueue.group.enable': 'true', 'message.timestamp.type': 'CreateTime' }],
    ])
  })

  it.each([
    [20, true, ['written', 'written'], ['c', 'a']],
    [40, true, ['later', 'written'], ['a']],
    [20, false, ['later', 'later'], []],
  ])('keep their order while their topic has no leader for %i s (still leader: %s)', async (seconds, leads, fates, written) => {
    const { pass, seen, values, write } = scene()
    seen.error = 'NOT_LEADER_OR_FOLLOWER'
    const calls = Promise.all([write(rejected(12)), write(rejected(10))])
    await pass(seconds)
    Object.assign(seen, { error: 'NONE', leads })
    await pass(3)
    expect([await calls, values()]).toEqual([fates, written])
  })

  it('DISK-56: wait for a full disk', async () => {
    const { pass, seen, write } = scene()
    seen.error = 'POLICY_VIOLATION'
    expect((await Promise.all([write(rejected(10)), pass(40)]))[0]).toBe('later')
  })

  it('wait for later while 64 other share partitions are writing', async () => {
    const { write, writer } = scene()
    const fates = await Promise.all(
      Array.from({ length: 65 }, (_, partition) => writer.write({ ...id, partition }, [rejected(10)])),
    )
    expect([fates.findIndex(({ status }) => status === 'later'), await write(rejected(10))]).toEqual([64, 'written'])
  })
})
