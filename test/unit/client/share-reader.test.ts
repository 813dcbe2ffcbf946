import * as fc from 'fast-check'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Canceller } from '../../../broker-core/client/canceller.ts'
import { acquiredRecords } from '../../../broker-core/client/share/acquired-records.ts'
import { ShareReader } from '../../../broker-core/client/share/share-reader.ts'
import type { AcknowledgementResult } from '../../../broker-core/client/share/share-session.ts'
import { errorCode, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { RequestOf } from '../../../broker-core/kafka/protocol/api.ts'
import { shareGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/76-share-group-heartbeat.ts'
import { shareFetch } from '../../../broker-core/kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../../broker-core/kafka/protocol/messages/79-share-acknowledge.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { env } from '../../helpers/system/loopback.ts'
import { scriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { ScriptedLog } from '../../helpers/fakes/scripted-log.ts'

const topicId = 'AAAAAAAAAAEAAAAAAAAAAg'
const { signal } = new Canceller()

/** A topic with the records a, b, a transaction marker and c. Each fetch that is not refused acquires all of them. */
async function scripted() {
  const cluster = await scriptedCluster(2)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1, topicId })
  const log = new ScriptedLog()
  log.append(['a', 'b'], { transactional: true, producerId: 7, producerEpoch: 0, baseSequence: 0 })
  log.end(7, true)
  log.append(['c'])
  const refusals = { session: [] as KafkaErrorName[], partition: [] as KafkaErrorName[], heartbeat: [] as KafkaErrorName[] }
  cluster.answer(shareGroupHeartbeat, () => ({
    ...shareGroupHeartbeat.response.zero,
    errorCode: errorCode(refusals.heartbeat.shift() ?? 'NONE'),
    memberEpoch: 1,
    heartbeatIntervalMs: 5_000,
    assignment: { topicPartitions: [{ topicId, partitions: [0] }] },
  }))
  cluster.answer(shareFetch, (_, { count }) => {
    const [bytes, code] = [Buffer.concat(log.batches), errorCode(refusals.partition.shift() ?? 'NONE')]
    const partition = {
      partitionIndex: 0,
      errorCode: code,
      errorMessage: null,
      acknowledgeErrorCode: code,
      acknowledgeErrorMessage: null,
      currentLeader: { leaderId: -1, leaderEpoch: -1 },
      records: { chunks: [bytes], sizeBytes: bytes.length },
      acquiredRecords: code === 0 ? [{ firstOffset: 0, lastOffset: 3, deliveryCount: count }] : [],
    }
    const responses = [{ topicId, partitions: [partition] }]
    return { ...shareFetch.response.zero, errorCode: errorCode(refusals.session.shift() ?? 'NONE'), responses }
  })
  cluster.answer(shareAcknowledge, () => shareAcknowledge.response.zero)
  /** Each request of a session as `broker api epoch first-last:type …`. */
  const requests = () =>
    cluster.heard
      .filter(it => /^Share(Fetch|Acknowledge)/.test(it.api))
      .map(({ nodeId, api, body }) => {
        const { shareSessionEpoch, topics } = body as RequestOf<typeof shareAcknowledge>
        const batches = topics.flatMap(it => it.partitions).flatMap(it => it.acknowledgementBatches)
        const ranges = batches.map(it => `${it.firstOffset}-${it.lastOffset}:${it.acknowledgeTypes.join()}`)
        return [nodeId, api, shareSessionEpoch, ...ranges].join(' ')
      })
  const server = ['--bootstrap-server', `127.0.0.1:${cluster.servers[0]?.port}`]
  return { cluster, refusals, requests, server }
}

async function member() {
  const script = await scripted()
  const client = script.cluster.client()
  onTestFinished(() => client.close())
  const results: AcknowledgementResult[] = []
  const consumer = new ShareReader(client, {
    groupId: 'g',
    topics: ['t'],
    rackId: null,
    waitMs: 10,
    bytesMin: 1,
    bytesMax: 1_000,
    recordsMax: 5,
    isStrict: false,
    acknowledged: some => results.push(...some),
  })
  async function acceptAll(): Promise<readonly number[]> {
    const polled = await consumer.poll(5_000, signal)
    for (const shared of polled) for (const record of shared.records) shared.acknowledge(record, 'accept')
    return polled.flatMap(it => it.records.map(record => record.offset))
  }
  return { ...script, consumer, acceptAll, errors: () => results.map(it => it.error?.code) }
}

describe('a share consumer', () => {
  it('acknowledges with the next fetch, markers as gaps, and closes its session before it leaves', async () => {
    const { cluster, consumer, acceptAll, requests, errors } = await member()
    expect([await acceptAll(), await acceptAll()]).toEqual([
      [0, 1, 3],
      [0, 1, 3],
    ])
    await consumer.close()
    const acknowledged = '0-1:1 2-2:0 3-3:1'
    expect(requests()).toEqual(['1 ShareFetch 0', `1 ShareFetch 1 ${acknowledged}`, `1 ShareAcknowledge -1 ${acknowledged}`])
    expect(errors()).toEqual([undefined, undefined])
    expect(cluster.heard.at(-1)).toMatchObject({ api: 'ShareGroupHeartbeat', body: { memberEpoch: -1 } })
  })

  it('opens a new session when the broker has lost it, and reports the acknowledgements that went with it', async () => {
    const { consumer, acceptAll, refusals, requests, errors } = await member()
    await acceptAll()
    refusals.session.push('SHARE_SESSION_NOT_FOUND')
    expect(await acceptAll()).toEqual([0, 1, 3])
    expect([requests().at(-1), errors()]).toEqual(['1 ShareFetch 0', ['SHARE_SESSION_NOT_FOUND']])
    await consumer.close()
  })

  it('follows a partition to its new leader', async () => {
    const { cluster, consumer, acceptAll, refusals, requests, errors } = await member()
    await acceptAll()
    cluster.topics.set('t', { leaderId: 2, leaderEpoch: 2, topicId })
    refusals.partition.push('NOT_LEADER_OR_FOLLOWER')
    await acceptAll()
    expect([requests().at(-1), errors()]).toEqual(['2 ShareFetch 0', ['NOT_LEADER_OR_FOLLOWER']])
    await consumer.close()
  })

  it('throws what no retry can mend', async () => {
    const { consumer, acceptAll, refusals } = await member()
    refusals.partition.push('TOPIC_AUTHORIZATION_FAILED')
    await expect(acceptAll()).rejects.toMatchObject({ code: 'TOPIC_AUTHORIZATION_FAILED' })
    await consumer.close()
  })

  it('accounts for each acquired offset once, as a record or in a gap', () => {
    const offsets = fc.uniqueArray(fc.integer({ min: 0, max: 40 }), { minLength: 2 }).map(all => all.toSorted((a, b) => a - b))
    const between = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, at) => first + at)
    const property = fc.property(offsets, offsets, (stored, edges) => {
      const log = new ScriptedLog()
      log.append(stored.map(String), { deltas: stored })
      const ranges = edges.flatMap((lastOffset, at) =>
        at % 2 === 1 ? [{ firstOffset: edges[at - 1] ?? 0, lastOffset, deliveryCount: 1 }] : [],
      )
      const acquired = ranges.flatMap(it => between(it.firstOffset, it.lastOffset))
      const { records, gaps } = acquiredRecords({ topic: 't', partition: 0 }, Buffer.concat(log.batches), ranges, env)
      expect(records.map(it => it.offset)).toEqual(acquired.filter(it => stored.includes(it)))
      expect(gaps.flatMap(it => between(it.firstOffset, it.lastOffset))).toEqual(acquired.filter(it => !stored.includes(it)))
    })
    fc.assert(property, { seed: 932 })
  })
})

describe('console-share-consumer', () => {
  const words = ['console-share-consumer', '--topic', 't', '--max-messages', '1']

  it('acknowledges only what it has printed', async () => {
    const { server, requests } = await scripted()
    const { stdout } = await runCli([...words, ...server, '--release', '--formatter-property', 'print.delivery=true'])
    expect([stdout, requests().at(-1)]).toEqual(['Delivery:1\ta\n', '1 ShareAcknowledge -1 0-0:2 2-2:0'])
  })

  it('rejects a record that cannot be printed, and prints no part of it', async () => {
    const { server, requests } = await scripted()
    const failing = ['--value-deserializer', 'LongDeserializer', '--formatter-property', 'print.offset=true']
    const { stdout } = await runCli([...words, ...server, ...failing, '--reject-message-on-error'])
    expect([stdout, requests().at(-1)]).toEqual(['', '1 ShareAcknowledge -1 0-0:3 2-2:0'])
  })

  it.each(['no such request', 'share.version 0'])('says that a cluster has no share groups: %s', async reason => {
    const { cluster, server, refusals } = await scripted()
    if (reason === 'no such request') cluster.versions.set(shareGroupHeartbeat.name, null)
    else refusals.heartbeat.push('UNSUPPORTED_VERSION')
    const { status, stderr } = await runCli([...words, ...server])
    expect([status, stderr]).toEqual([1, expect.stringContaining('This cluster has no share groups')])
  })
})
