import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { createDispatch, type RequestOrigin } from '../../../broker-core/broker/server/dispatch.ts'
import type { Handler } from '../../../broker-core/broker/server/handler.ts'
import { recordedDispatch } from '../../../broker-core/broker/server/recorded-dispatch.ts'
import { errorCode } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import { decodeResponse } from '../../../broker-core/kafka/protocol/frames.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { fetch } from '../../../broker-core/kafka/protocol/messages/01-fetch.ts'
import { offsetCommit } from '../../../broker-core/kafka/protocol/messages/08-offset-commit.ts'
import { joinGroup } from '../../../broker-core/kafka/protocol/messages/11-join-group.ts'
import { heartbeat } from '../../../broker-core/kafka/protocol/messages/12-heartbeat.ts'
import { apiVersions } from '../../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { createTopics } from '../../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { describeConfigs } from '../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { alterConfigs } from '../../../broker-core/kafka/protocol/messages/33-alter-configs.ts'
import { saslAuthenticate } from '../../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { createDelegationToken } from '../../../broker-core/kafka/protocol/messages/38-create-delegation-token.ts'
import { renewDelegationToken } from '../../../broker-core/kafka/protocol/messages/39-renew-delegation-token.ts'
import { shareGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/76-share-group-heartbeat.ts'
import { incrementalAlterConfigs } from '../../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { alterUserScramCredentials } from '../../../broker-core/kafka/protocol/messages/51-alter-user-scram-credentials.ts'
import { envelope } from '../../../broker-core/kafka/protocol/messages/58-envelope.ts'
import { streamsGroupHeartbeat } from '../../../broker-core/kafka/protocol/messages/88-streams-group-heartbeat.ts'
import { allApis } from '../../../broker-core/kafka/protocol/registry.ts'
import { decodeFields } from '../../../broker-core/traffic/recording/fields.ts'
import { recordedBytesMax } from '../../../broker-core/traffic/recording/recorded-request.ts'
import { Ring } from '../../../broker-core/traffic/recording/ring.ts'
import { mayHaveSecrets } from '../../../broker-core/traffic/recording/secrets.ts'
import { createTopology } from '../../helpers/clients/streams-member.ts'
import { summarizeRequest } from '../../../broker-core/traffic/recording/summary.ts'
import { leaseMs, recordedAtOnce, recordedPerSecond } from '../../../broker-core/traffic/recording/watcher.ts'
import { RequestBuffer } from '../../../src-main/monitoring/requests/request-monitor.ts'
import { batchOf, text } from '../../helpers/clients/broker-requests.ts'
import { createFakeTraffic } from '../../helpers/fakes/fake-traffic.ts'
import { requestContent } from '../../helpers/data/frame-content.ts'
import { emptyFrames, recordedFrames } from '../../helpers/data/frame-samples.ts'

/** A recording listener that responds to every API with whatever the test provides. */
function listener() {
  const { traffic, pass } = createFakeTraffic()
  const state = { answer: (): unknown => undefined, awaitsToken: false, connections: 0 }
  const handlers = allApis.map(
    (api): Handler => ({ api: api === envelope ? { ...api, listeners: ['broker'] } : api, handle: () => state.answer() }),
  )
  const inner = createDispatch({ handlers, listenerKind: 'broker', traffic, logger: { write() {} }, bug() {} })
  const dispatch = recordedDispatch({ ...inner, awaitsBareToken: () => state.awaitsToken }, traffic.recording)
  function connect(clientId: string) {
    state.connections += 1
    const peer: RequestOrigin = {
      connectionId: state.connections,
      listener: 'L',
      principal: 'User:ANONYMOUS',
      remoteAddress: `127.0.0.1:${state.connections}`,
      isClosed: () => false,
    }
    const send = (frame: Uint8Array, answer: () => unknown = () => undefined) => {
      state.answer = answer
      return dispatch.handle(frame, peer)
    }
    const frameOf = <A extends Api>(api: A, version: number, request: Partial<RequestOf<A>>) =>
      requestContent(api, version, { correlationId: 7, clientId }, { ...api.request.zero, ...request })
    const ask = <A extends Api>(api: A, version: number, request: Partial<RequestOf<A>>, response: Partial<ResponseOf<A>> = {}) =>
      send(frameOf(api, version, request), () => ({ ...api.response.zero, ...response }))
    return { send, frameOf, ask }
  }
  const take = (keys: string[] | null = null, watcherId = 1) => traffic.recorded(watcherId, keys)
  /** In the form that the UI receives. */
  const shown = () => {
    const kept = new RequestBuffer()
    return take().requests.map((recorded, id) => ({ ...kept.add(id, 1, recorded), ...kept.fields(id), recorded }))
  }
  return { connect, pass, shown, state, take, traffic }
}

function watched() {
  const it = listener()
  it.take()
  return { ...it, client: it.connect('shop') }
}

const recordsOf = (bytes: Uint8Array) => ({ chunks: [bytes], sizeBytes: bytes.length })
const topicId = 'A'.repeat(22)
const writing = (batch: Uint8Array) => ({
  acks: -1,
  topicData: [{ name: 'orders', topicId, partitionData: [{ index: 2, records: recordsOf(batch) }] }],
})
const fetchAnswer = (...partitions: { bytes?: Uint8Array; error?: number }[]) => ({
  responses: [
    {
      topic: 'orders',
      topicId,
      partitions: partitions.map(({ bytes, error = 0 }, partitionIndex) => ({
        partitionIndex,
        errorCode: error,
        highWatermark: 0,
        lastStableOffset: 0,
        logStartOffset: 0,
        divergingEpoch: { epoch: -1, endOffset: -1 },
        currentLeader: { leaderId: -1, leaderEpoch: -1 },
        snapshotId: { endOffset: -1, epoch: -1 },
        abortedTransactions: null,
        preferredReadReplica: -1,
        records: bytes === undefined ? null : recordsOf(bytes),
      })),
    },
  ],
})

describe('recording', () => {
  it('runs only while a watcher keeps polling', () => {
    const { connect, pass, take, traffic } = listener()
    const beat = () => connect('shop').ask(heartbeat, 4, { groupId: 'billing' })
    void beat()
    expect(take()).toEqual({ isFirst: true, requests: [], dropped: 0 })
    pass(leaseMs)
    void beat()
    expect(take()).toMatchObject({ isFirst: false, requests: [{ about: 'group billing', clientId: 'shop' }] })
    pass(leaseMs + 1)
    void beat()
    expect(take()).toMatchObject({ isFirst: true, requests: [] })
    traffic.endRecording(1)
    void beat()
    expect(take()).toMatchObject({ isFirst: true, requests: [] })
  })

  it('gives each watcher the requests of its clients, starting with ApiVersions, but never those of other nodes', () => {
    const { connect, take } = listener()
    const shop = [JSON.stringify(['shop', '127.0.0.1', '', 'kgo'])]
    take(shop, 1)
    take(null, 2)
    for (const clientId of ['shop', 'shop-2', 'broker-1-fetcher-0']) {
      const client = connect(clientId)
      void client.ask(apiVersions, 3, { clientSoftwareName: 'kgo', clientSoftwareVersion: '1' })
      void client.ask(heartbeat, 4, { groupId: 'g' })
    }
    void connect('shop').ask(heartbeat, 4, { groupId: 'of another library' })
    expect(take(shop, 1).requests.map(it => it.about)).toEqual(['kgo 1', 'group g'])
    expect(take(null, 2).requests.map(it => it.clientId)).toEqual(['shop', 'shop', 'shop-2', 'shop-2', 'shop'])
  })

  it('samples heavy traffic, counts the rest as dropped, and still records a quiet client', () => {
    const { client, connect, pass, take } = watched()
    const flood = () => Array.from({ length: 2 * recordedAtOnce }, () => void client.ask(heartbeat, 4, {}))
    flood()
    void connect('quiet').ask(heartbeat, 4, {})
    pass(1_000)
    const { requests, dropped } = take()
    expect(requests.at(-1)?.clientId).toBe('quiet')
    expect(requests.length).toBeLessThanOrEqual(recordedAtOnce)
    expect(requests.length + dropped).toBe(2 * recordedAtOnce + 1)
    flood()
    expect(take().requests.length).toBe(recordedPerSecond - 1)
  })

  it('keeps the original bytes, and separates working time from waiting time', async () => {
    const { client, pass, shown } = watched()
    const frame = client.frameOf(produce, 9, writing(batchOf(['a', 'b'])))
    const before = Uint8Array.from(frame)
    const reply = client.send(frame, () => {
      frame.fill(0, 4, 8)
      pass(2)
      return Promise.resolve().then(() => (pass(5), produce.response.zero))
    })
    await reply
    expect(shown()).toMatchObject([
      { api: 'Produce', about: '2 records to orders-2', workMs: 2, tookMs: 7, recorded: { request: { bytes: before } } },
    ])
  })

  it('keeps the beginning of a large response, and finds an error at its end', () => {
    const { client, shown } = watched()
    const large = batchOf(['x'.repeat(1_000_000)])
    void client.ask(fetch, 12, {}, fetchAnswer({ bytes: large }, { error: errorCode('OFFSET_OUT_OF_RANGE') }))
    const [request] = shown()
    expect(request).toMatchObject({ about: '2 partitions of orders', error: 'OFFSET_OUT_OF_RANGE', response: { end: 'cut' } })
    expect(request?.responseBytes).toBeGreaterThan(large.length)
    expect(request?.recorded.response).toHaveProperty('bytes.buffer.byteLength', recordedBytesMax)
    expect(request?.response?.fields).toContainEqual({ depth: 3, name: 'record_count', value: '1', hex: '00 00 00 01' })
  })

  it('marks only routine requests as routine', () => {
    const { client, shown } = watched()
    const wrongLeader = () => client.ask(fetch, 12, {}, fetchAnswer({ error: errorCode('NOT_LEADER_OR_FOLLOWER') }))
    void client.ask(heartbeat, 4, {})
    void client.ask(heartbeat, 4, {}, { errorCode: errorCode('UNKNOWN_MEMBER_ID') })
    void client.ask(fetch, 12, {}, fetchAnswer({}))
    void client.ask(fetch, 12, {}, fetchAnswer({}, { bytes: batchOf(['a']) }))
    void client.ask(joinGroup, 5, {}, { errorCode: errorCode('MEMBER_ID_REQUIRED') })
    void wrongLeader()
    void wrongLeader()
    void client.ask(shareGroupHeartbeat, 1, { memberEpoch: 1 })
    void client.ask(shareGroupHeartbeat, 1, { memberEpoch: 0 })
    const routine = ['heartbeat', null, 'empty-fetch', null, 'expected-error', 'expected-error', null, 'heartbeat', null]
    expect(shown().map(it => it.routine)).toEqual(routine)
  })

  it('shows unsupported versions', () => {
    const { client, shown } = watched()
    const inVersion = (frame: Uint8Array, version: number) => frame.with(3, version)
    void client.send(inVersion(client.frameOf(apiVersions, 3, {}), 99))
    expect(() => client.send(inVersion(client.frameOf(produce, 3, {}), 2))).toThrow('no handler')
    const [tooNew, tooOld] = shown()
    expect(tooNew).toMatchObject({
      version: 99,
      error: 'UNSUPPORTED_VERSION',
      routine: 'expected-error',
      response: { end: null },
    })
    expect(tooOld).toMatchObject({ api: 'Produce', version: 2, closedFor: 'no handler for API 0 version 2', response: null })
  })
})

describe('secrets', () => {
  const secret = 'hunter2-hunter2'
  const bytes = text(secret)
  /** As text or as hex. */
  function expectNoSecret(shown: unknown): void {
    const all = JSON.stringify(shown, (_, value: unknown) =>
      value instanceof Uint8Array ? Buffer.from(value).toString() : value,
    )
    expect(all).not.toContain('hunter')
    expect(all).not.toContain('68 75 6e 74')
  }
  const configs = [
    { name: 'retention.ms', value: '1234', configOperation: 0 },
    { name: 'listener.name.a.ssl.key.password', value: secret, configOperation: 0 },
    { name: 'a.plugin.setting', value: secret, configOperation: 0 },
  ]
  const resource = { resourceType: 4, resourceName: '1' }
  const refusal = { ...resource, errorCode: errorCode('INVALID_CONFIG'), errorMessage: `Invalid value ${secret}` }
  const described = configs.map(it => ({
    ...it,
    readOnly: false,
    configSource: 1,
    isSensitive: false,
    synonyms: [{ ...it, source: 1 }],
    configType: 0,
    documentation: null,
  }))
  const upsertion = { name: 'alice', mechanism: 1, iterations: 4_096, salt: bytes, saltedPassword: bytes }
  const topic = { name: 'orders', numPartitions: 1, replicationFactor: 1, assignments: [], configs }
  const changelog = {
    name: 'counts',
    partitions: 0,
    replicationFactor: 0,
    topicConfigs: [{ key: 'a.plugin.setting', value: secret }],
  }
  const subtopologies = createTopology('g', ['orders']).subtopologies.map(it => ({ ...it, stateChangelogTopics: [changelog] }))
  const status = [{ statusCode: 3, statusDetail: `Invalid value ${secret}` }]

  it.each<[string, Api, object, object]>([
    ['SaslAuthenticate', saslAuthenticate, { authBytes: bytes }, { authBytes: bytes, errorMessage: secret }],
    ['AlterConfigs', alterConfigs, { resources: [{ ...resource, configs }] }, { responses: [refusal] }],
    ['IncrementalAlterConfigs', incrementalAlterConfigs, { resources: [{ ...resource, configs }] }, { responses: [refusal] }],
    ['DescribeConfigs', describeConfigs, {}, { results: [{ ...refusal, configs: described }] }],
    ['CreateTopics', createTopics, { topics: [topic] }, {}],
    ['StreamsGroupHeartbeat', streamsGroupHeartbeat, { topology: { epoch: 0, subtopologies } }, { status }],
    ['AlterUserScramCredentials', alterUserScramCredentials, { upsertions: [upsertion] }, {}],
    ['CreateDelegationToken', createDelegationToken, {}, { hmac: bytes, tokenId: secret }],
    ['RenewDelegationToken', renewDelegationToken, { hmac: bytes }, {}],
    ['Envelope', envelope, { requestData: bytes }, { responseData: bytes }],
  ])('of %s are shown neither as fields nor as bytes, and their size is hidden', (name, api, request, response) => {
    const { client, shown } = watched()
    const version = api.versions[1]
    void client.ask(api, version, request, response)
    const [one] = shown()
    expect(one).toMatchObject({ api: name, request: { end: null }, response: { end: null } })
    expect([one?.requestBytes, one?.responseBytes]).toContain(null)
    expectNoSecret(one)
  })

  it('of an API that is not on the allowlist are hidden', () => {
    const frame = watched().client.frameOf(heartbeat, 4, { groupId: secret })
    expectNoSecret(decodeFields({ ...heartbeat, name: 'New' }, 4, 'request', { bytes: frame, sizeBytes: frame.length }))
  })

  it('leave the values of other settings readable', () => {
    const { client, shown } = watched()
    void client.ask(alterConfigs, 2, { resources: [{ ...resource, configs }] })
    const values = shown()[0]?.request?.fields.filter(it => it.name === 'value')
    expect(values?.map(it => it.value)).toEqual(['"1234"', null, null])
  })

  it('are hidden in raw SASL tokens, and in frames that cannot be decoded', () => {
    const { client, shown, state } = watched()
    const refused = (frame: Uint8Array) => expect(() => client.send(frame)).toThrow(/handler|malformed/)
    const signIn = client.frameOf(saslAuthenticate, 1, { authBytes: text(secret + secret) })
    refused(signIn.subarray(0, -3))
    refused(signIn.with(3, 9))
    // As a header, this has a client id of 33 bytes.
    refused(text(`\0abcdefg\0!${secret.repeat(3)}`))
    state.awaitsToken = true
    void client.ask(heartbeat, 4, { groupId: secret })
    const all = shown()
    expect(all.map(it => it.requestBytes)).toEqual([null, null, null, null])
    expectNoSecret(all)
  })
})

describe('fields', () => {
  const samples = [...recordedFrames(), ...emptyFrames()]

  it('are listed with their bytes', () => {
    const { client, shown } = watched()
    const partitions = [{ partitionIndex: 0, committedOffset: 31_884, committedLeaderEpoch: -1, committedMetadata: null }]
    void client.ask(offsetCommit, 9, { groupId: 'g', topics: [{ name: 'ab', topicId, partitions }] })
    const [request] = shown()
    expect(request?.about).toBe('ab-0 @ 31,884')
    expect(request?.request?.fields.slice(5, 10).map(it => Object.values(it))).toEqual([
      [0, 'topics', '1', '02'],
      [1, 'name', '"ab"', '03 61 62'],
      [1, 'partitions', '1', '02'],
      [2, 'partition_index', '0', '00 00 00 00'],
      [2, 'committed_offset', '31884', '00 00 00 00 00 00 7c 8c'],
    ])
  })

  it('cover the frames of every API and version, except for the zeros that end their structs', () => {
    const withoutZeros = (hex: string) => hex.split(' ').filter(it => it !== '00' && it !== '')
    for (const { api, version, side, frame } of samples.filter(it => it.api !== apiVersions)) {
      const { fields, end } = decodeFields(api, version, side, { bytes: frame, sizeBytes: frame.length })
      expect(end, `${api.name} ${version} ${side}`).toBeNull()
      if (mayHaveSecrets(api)) continue
      const whole = Buffer.from(frame).toString('hex').replace(/../g, '$& ')
      expect(withoutZeros(fields.map(it => it.hex).join(' ')), `${api.name} ${version} ${side}`).toEqual(withoutZeros(whole))
      if (side === 'response') summarizeRequest(api, api.request.zero, decodeResponse(api, version, frame).body, () => undefined)
    }
  })

  it('of a truncated frame are a prefix of those of the whole frame', () => {
    fc.assert(
      fc.property(fc.constantFrom(...recordedFrames()), fc.nat(), ({ api, version, side, frame }, at) => {
        const names = (bytes: Uint8Array) =>
          decodeFields(api, version, side, { bytes, sizeBytes: frame.length }).fields.map(it => it.name)
        const cut = names(frame.subarray(0, at % frame.length))
        expect(cut).toEqual(names(frame).slice(0, cut.length))
      }),
      { numRuns: 1_000 },
    )
  })

  it('are recorded for malformed requests too, which only the dispatcher rejects', () => {
    const requests = samples.filter(it => it.side === 'request')
    fc.assert(
      fc.property(fc.constantFrom(...requests), fc.nat(), fc.nat(255), ({ frame }, at, byte) => {
        const { client, shown } = watched()
        try {
          void client.send(frame.with(at % frame.length, byte))
        } catch (error) {
          if ((error as Error).name !== 'ConnectionMustClose') throw error
        }
        expect(shown().length).toBeLessThanOrEqual(1)
      }),
      { numRuns: 1_000 },
    )
  })
})

it('a ring drops its oldest items at either limit, and counts them', () => {
  const ring = new Ring<string>(3, 10)
  for (const [id, item] of ['a', 'b', 'c', 'd'].entries()) ring.add(id, item, 1)
  expect([ring.all(), ring.get(0), ring.dropped]).toEqual([['b', 'c', 'd'], undefined, 1])
  ring.add(4, 'large', 9)
  expect([ring.all(), ring.dropped]).toEqual([['d', 'large'], 3])
})
