import { describe, expect, it, onTestFinished } from 'vitest'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { errorCode, type KafkaErrorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import { produce } from '../../../broker-core/kafka/protocol/messages/00-produce.ts'
import { initProducerId } from '../../../broker-core/kafka/protocol/messages/22-init-producer-id.ts'
import { addPartitionsToTxn } from '../../../broker-core/kafka/protocol/messages/24-add-partitions-to-txn.ts'
import { addOffsetsToTxn } from '../../../broker-core/kafka/protocol/messages/25-add-offsets-to-txn.ts'
import { endTxn } from '../../../broker-core/kafka/protocol/messages/26-end-txn.ts'
import { txnOffsetCommit } from '../../../broker-core/kafka/protocol/messages/28-txn-offset-commit.ts'
import { scriptedCluster, type ScriptedCluster } from '../../helpers/fakes/scripted-cluster.ts'
import { type Appended, batchIn, type Verdict, verdictReply } from './scripted-produce.ts'

async function producing(judge: (batch: Appended) => Verdict) {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('t', { leaderId: 1, leaderEpoch: 1 })
  cluster.answer(initProducerId, () => ({ ...initProducerId.response.zero, producerId: 100, producerEpoch: 0 }))
  const appended: Appended[] = []
  cluster.answer(produce, (body, { nodeId }) => {
    const batch = batchIn(body, nodeId)
    const verdict = judge(batch)
    if (verdict === 'NONE') appended.push(batch)
    return verdictReply(cluster, verdict, appended.length - 1)
  })
  const client = cluster.client()
  onTestFinished(() => client.close())
  return { cluster, client, appended }
}

function transactional(client: KafkaClient): KafkaProducer {
  const producer = new KafkaProducer({ 'transactional.id': 'x', 'linger.ms': 1 }, client)
  onTestFinished(() => producer.close())
  return producer
}

const record = (value: string) => ({ topic: 't', partition: 0, value })

describe('transactions', () => {
  it('a transaction with a failed batch can only be aborted, and the next one starts normally', async () => {
    const { cluster, client } = await producing(({ values }) => (values.includes('bad') ? 'INVALID_TIMESTAMP' : 'NONE'))
    answerTransactions(cluster)
    const producer = transactional(client)
    await expect(producer.send(record('early'))).rejects.toMatchObject({ code: 'INVALID_TXN_STATE' })
    producer.beginTransaction()
    expect(() => producer.beginTransaction()).toThrow('a transaction is open')
    await expect(producer.send(record('bad'))).rejects.toMatchObject({ code: 'INVALID_TIMESTAMP' })
    await expect(producer.commitTransaction()).rejects.toMatchObject({ code: 'INVALID_TXN_STATE' })
    await producer.abortTransaction()
    // Requesting a new identity aborted the transaction, so EndTxn is neither needed nor allowed.
    expect([cluster.count(initProducerId), cluster.count(endTxn)]).toEqual([2, 0])
    producer.beginTransaction()
    await producer.send(record('good'))
    await producer.commitTransaction()
    expect(cluster.count(endTxn)).toBe(1)
    await producer.close()
  })

  it('TXN-26: in a transaction, it only uses versions that need no finalized transaction.version', async () => {
    const { cluster, client } = await producing(() => 'NONE')
    answerTransactions(cluster)
    const producer = transactional(client)
    producer.beginTransaction()
    await producer.send(record('value'))
    await producer.sendOffsetsToTransaction([{ topic: 't', partition: 0, offset: 1 }], { groupId: 'g' })
    await producer.commitTransaction()
    const versions = new Map(cluster.heard.map(({ api, version }) => [api, version]))
    const inside = ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'Produce', 'TxnOffsetCommit', 'EndTxn']
    expect(inside.map(api => [api, versions.get(api)])).toEqual([
      ['AddPartitionsToTxn', 3],
      ['AddOffsetsToTxn', 4],
      ['Produce', 11],
      ['TxnOffsetCommit', 4],
      ['EndTxn', 4],
    ])
    await producer.close()
  })

  it('TXN-22, TXN-23: with transaction.version 2, partitions and offsets join automatically, and each transaction ends with a new epoch', async () => {
    const { cluster, client, appended } = await producing(() => 'NONE')
    answerTransactions(cluster)
    cluster.finalized.set('transaction.version', 2)
    cluster.answer(endTxn, ({ producerId, producerEpoch }) => ({
      ...endTxn.response.zero,
      producerId,
      producerEpoch: producerEpoch + 1,
    }))
    const producer = transactional(client)
    for (const end of ['commit', 'abort', 'commit'] as const) {
      producer.beginTransaction()
      await producer.send(record(end))
      if (end === 'commit') await producer.sendOffsetsToTransaction([{ topic: 't', partition: 0, offset: 1 }], { groupId: 'g' })
      await (end === 'commit' ? producer.commitTransaction() : producer.abortTransaction())
    }
    const versions = new Map(cluster.heard.map(({ api, version }) => [api, version]))
    const inside = ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'Produce', 'TxnOffsetCommit', 'EndTxn']
    expect(inside.map(api => versions.get(api))).toEqual([undefined, undefined, 12, 5, 5])
    expect(appended.map(({ header }) => [header.producerEpoch, header.baseSequence])).toEqual([
      [0, 0],
      [1, 0],
      [2, 0],
    ])
    await producer.close()
  })

  it('one that ran into its timeout can be aborted, and the next one begins with a new epoch', async () => {
    let isLate = true
    const { cluster, client, appended } = await producing(() => (isLate ? 'INVALID_PRODUCER_EPOCH' : 'NONE'))
    answerTransactions(cluster)
    cluster.finalized.set('transaction.version', 2)
    cluster.answer(endTxn, () => ({ ...endTxn.response.zero, producerId: 100, producerEpoch: 1 }))
    const producer = transactional(client)
    producer.beginTransaction()
    await expect(producer.send(record('late'))).rejects.toMatchObject({ code: 'INVALID_PRODUCER_EPOCH', fatal: false })
    await producer.abortTransaction()
    isLate = false
    producer.beginTransaction()
    await producer.send(record('next'))
    await producer.commitTransaction()
    expect(appended.map(({ header }) => [header.producerEpoch, header.baseSequence])).toEqual([[1, 0]])
  })

  it.each(['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'] as const)(
    'the producer is of no more use when the coordinator answers %s',
    async refusal => {
      const { cluster, client } = await producing(() => 'NONE')
      answerTransactions(cluster)
      cluster.answer(endTxn, () => ({ ...endTxn.response.zero, errorCode: errorCode(refusal satisfies KafkaErrorName) }))
      const producer = transactional(client)
      producer.beginTransaction()
      await producer.send(record('late'))
      await expect(producer.commitTransaction()).rejects.toMatchObject({ code: 'PRODUCER_FENCED', fatal: true })
      await expect(producer.abortTransaction()).rejects.toMatchObject({ code: 'PRODUCER_FENCED' })
      expect(() => producer.beginTransaction()).toThrow('There is a newer producer')
    },
  )
})

function answerTransactions(cluster: ScriptedCluster): void {
  cluster.answer(addPartitionsToTxn, body => ({
    ...addPartitionsToTxn.response.zero,
    resultsByTopicV3AndBelow: body.v3AndBelowTopics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map(partitionIndex => ({ partitionIndex, partitionErrorCode: 0 })),
    })),
  }))
  cluster.answer(addOffsetsToTxn, () => addOffsetsToTxn.response.zero)
  cluster.answer(txnOffsetCommit, body => ({
    throttleTimeMs: 0,
    topics: body.topics.map(({ name, topicId, partitions }) => ({
      name,
      topicId,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, errorCode: 0 })),
    })),
  }))
  cluster.answer(endTxn, () => endTxn.response.zero)
}
