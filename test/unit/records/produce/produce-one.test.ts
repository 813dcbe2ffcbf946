import { expect, it, onTestFinished } from 'vitest'
import { errorCode, type KafkaErrorName } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { initProducerId } from '../../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { describeConfigs } from '../../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { readBatchHeader } from '../../../../broker-core/kafka/records/batch-header.ts'
import { contract } from '../../../../src-main/contract/contract.ts'
import type { FailureError } from '../../../../src-main/contract/failure.ts'
import { produceOne } from '../../../../src-main/records/produce/produce-one.ts'
import { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'
import { mockRegistry } from '../../../helpers/fakes/mock-registry.ts'
import { scriptedCluster, zeroTopicId } from '../../../helpers/fakes/scripted-cluster.ts'
import { createMetadataClient, openEmptyCheck } from '../../../helpers/app/write-check.ts'

/** Sends one record to a leader that responds to each attempt with one of these errors. Returns what the leader received. */
async function sent(verdicts: readonly KafkaErrorName[], ofIdentity: KafkaErrorName = 'NONE') {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  cluster.answer(describeConfigs, () => describeConfigs.response.zero)
  const identity = ofIdentity === 'NONE' ? { producerId: 100, producerEpoch: 0 } : {}
  cluster.answer(initProducerId, () => ({ ...initProducerId.response.zero, errorCode: errorCode(ofIdentity), ...identity }))
  const batches: { readonly producerId: number; readonly baseSequence: number }[] = []
  cluster.answer(produce, (body, { count }) => {
    const bytes = body.topicData[0]?.partitionData[0]?.records?.chunks[0] ?? new Uint8Array(0)
    const { producerId, baseSequence } = readBatchHeader(bytes)
    batches.push({ producerId, baseSequence })
    const error = errorCode(verdicts[count - 1] ?? 'NONE')
    const partition = { ...partitionZero, errorCode: error, baseOffset: error === 0 ? 7 : -1 }
    const topic = { name: 't', topicId: zeroTopicId, partitionResponses: [partition] }
    return { ...produce.response.zero, responses: [topic] }
  })
  const client = cluster.client()
  onTestFinished(() => client.close())
  const input = { connection: 'c', topic: 't', key: null, value: { text: 'a', encoding: 'text' } }
  const order = contract['records.produce'].input.parse(input)
  const { signal } = new AbortController()
  const { offset } = await produceOne(client, order, { nowMs: () => 1, signal, check: await openEmptyCheck(client) })
  return { offset, batches }
}

const partitionZero = {
  index: 0,
  logAppendTimeMs: -1,
  logStartOffset: 0,
  recordErrors: [],
  errorMessage: null,
  currentLeader: { leaderId: -1, leaderEpoch: -1 },
}

it('IDEM: a record that is sent again after a lost response has the same sequence number, so it is written once', async () => {
  const numbered = { producerId: 100, baseSequence: 0 }
  expect(await sent(['NOT_ENOUGH_REPLICAS_AFTER_APPEND'])).toEqual({ offset: 7, batches: [numbered, numbered] })
})

it('is sent without a sequence number if the user lacks the permission', async () => {
  const plain = { producerId: -1, baseSequence: -1 }
  expect(await sent([], 'CLUSTER_AUTHORIZATION_FAILED')).toEqual({ offset: 7, batches: [plain] })
})

it('names the latest version of a schema if a resent record fits only that', async () => {
  const toVersion = (...names: string[]) => ({
    id: names.length,
    subject: 't-value',
    version: names.length,
    schema: JSON.stringify({ type: 'record', name: 'A', fields: names.map(name => ({ name, type: 'int' })) }),
  })
  const { url } = await mockRegistry([toVersion('a'), toVersion('a', 'b')])
  const client = createMetadataClient()
  const registry = { url, username: null, password: null }
  const check = await WriteCheck.open({ client, topic: 't', registry, readSample: () => Promise.resolve([]) })
  const envelope = { framing: 'confluent', id: { kind: 'id', value: '1' }, subject: 't-value', version: 1 }
  const findHint = (text: string) => {
    const value = { encoding: 'registry', text, envelope }
    const request = contract['records.produce'].input.parse({ connection: 'local', topic: 't', value })
    const options = { nowMs: () => 0, signal: new AbortController().signal, check }
    return produceOne(client, request, options).catch((error: unknown) => (error as FailureError).failure.hint)
  }
  expect(await findHint('{"a":1,"b":2}')).toContain('fits version 2 of t-value')
  expect(await findHint('{"a":1,"c":2}')).toBeUndefined()
})
