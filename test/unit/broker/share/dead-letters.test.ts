import { describe, expect, it } from 'vitest'
import type { GivenUp } from '../../../../broker-core/broker/share/dead-letter-port.ts'
import { DeadLetterWriter } from '../../../../broker-core/broker/share/dead-letters/dead-letters.ts'
import type { KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { recordsOf } from '../../../../broker-core/kafka/records/record-reader.ts'
import { batchOf, textOf } from '../../../helpers/broker-conversation.ts'
import { ground } from '../coordinator/ground.ts'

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
  const at = ground()
  at.metadata.put('dlq.jobs', 3)
  at.metadata.groupConfigs.set('workers', new Map(Object.entries(settings)))
  const seen = { error: 'NONE' as KafkaErrorName, leads: true, created: [] as unknown[], batchSizes: [] as number[] }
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
  return { at, letters, pass, seen, writer, values: () => letters.map(letter => letter['value']) }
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
    const { letters, writer } = scene({ 'errors.deadletterqueue.copy.record.enable': 'false' })
    expect(await writer.write(id, rejected(10))).toBe('written')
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
    const { letters, writer } = scene()
    await writer.write(id, { ...rejected(10), deliveryCount, cause: 'unknown' })
    expect(letters[0]?.['__dlq.errors.message']).toBe(message)
  })

  it('have only their headers when the record is gone or too large, and come in batches that the topic takes', async () => {
    const { seen, values, writer } = scene({ 'max.message.bytes': '600' })
    expect(await writer.write(id, rejected(9, 13))).toBe('written')
    expect(values()).toEqual([null, 'a', null, 'c', null])
    expect(Math.max(...seen.batchSizes)).toBeLessThanOrEqual(600)
  })

  it('are written for a batch that cannot be decompressed', async () => {
    const { values, writer } = scene({}, batchOf(['a'], { baseOffset: 10, compression: 'gzip' }).fill(7, 61))
    expect([await writer.write(id, rejected(10)), values()]).toEqual(['written', [null]])
  })

  it.each([
    [{ 'errors.deadletterqueue.topic.name': 'dlq.other' }, 'missing'],
    [{ 'errors.deadletterqueue.topic.name': '__consumer_offsets', 'errors.deadletterqueue.topic.name.prefix': '' }, 'internal'],
    [{ 'errors.deadletterqueue.topic.name.prefix': 'dead.' }, 'prefix'],
    [{ 'errors.deadletterqueue.group.enable': 'false' }, 'not-enabled'],
  ])('are lost with %j, and a warning says why', async (settings, reason) => {
    const { at, letters, writer } = scene(settings)
    expect([await writer.write(id, rejected(10)), letters]).toEqual(['lost', []])
    expect(at.logged).toEqual([expect.stringMatching(new RegExp(`^warn coordinator.dead-letters-lost .*"reason":"${reason}"`))])
  })

  it('get their topic if the cluster allows that', async () => {
    const settings = {
      'errors.deadletterqueue.topic.name': 'dlq.new',
      'errors.deadletterqueue.auto.create.topics.enable': 'true',
    }
    const { pass, seen, writer } = scene(settings)
    expect((await Promise.all([writer.write(id, rejected(10)), pass(1)]))[0]).toBe('written')
    expect(seen.created).toEqual([
      ['dlq.new', { 'errors.deadletterqueue.group.enable': 'true', 'message.timestamp.type': 'CreateTime' }],
    ])
  })

  it.each([
    [20, true, ['written', 'written'], ['c', 'a']],
    [40, true, ['later', 'written'], ['a']],
    [20, false, ['later', 'later'], []],
  ])('keep their order while their topic has no leader for %i s (still leader: %s)', async (seconds, leads, fates, written) => {
    const { pass, seen, values, writer } = scene()
    seen.error = 'NOT_LEADER_OR_FOLLOWER'
    const calls = Promise.all([writer.write(id, rejected(12)), writer.write(id, rejected(10))])
    await pass(seconds)
    Object.assign(seen, { error: 'NONE', leads })
    await pass(3)
    expect([await calls, values()]).toEqual([fates, written])
  })

  it('wait for later while 64 other share partitions are writing', async () => {
    const { writer } = scene()
    const fates = await Promise.all(
      Array.from({ length: 65 }, (_, partition) => writer.write({ ...id, partition }, rejected(10))),
    )
    expect([fates.indexOf('later'), await writer.write(id, rejected(10))]).toEqual([64, 'written'])
  })
})
