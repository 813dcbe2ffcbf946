import { describe, expect, it, onTestFinished } from 'vitest'
import { errorCode } from '../../../../broker-core/kafka/model/kafka-errors.ts'
import { listOffsets } from '../../../../broker-core/kafka/protocol/messages/02-list-offsets.ts'
import { fetchResetPartitions, planResetRow } from '../../../../src-main/admin/groups/reset-plan.ts'
import { scriptedCluster } from '../../../helpers/fakes/scripted-cluster.ts'

const partition = { topic: 'orders', partition: 0, committed: 50, startOffset: 10, endOffset: 100, atTime: undefined }

describe('the target of a reset', () => {
  it.each([
    [{ kind: 'offset', offset: 60 }, 60, null],
    [{ kind: 'offset', offset: 5 }, 10, '5 is before the start: using the start'],
    [{ kind: 'offset', offset: 500 }, 100, '500 is past the end: using the end'],
    [{ kind: 'shift', by: -200 }, 10, '-150 is before the start: using the start'],
  ] as const)('%j: to %i, %s', (target, to, note) => {
    expect(planResetRow(partition, target)).toMatchObject({ from: 50, to, delta: to - 50, lagAfter: 100 - to, note })
  })

  it('mentions a committed offset past the end', () => {
    const past = { ...partition, committed: 190 }
    expect(planResetRow(past, { kind: 'latest' })).toMatchObject({ from: 190, to: 100, delta: -90, note: '190 is past the end' })
  })

  it('by time is the first record at or after it, or the end with a note', () => {
    const target = { kind: 'time', timestampMs: 1 } as const
    expect(planResetRow({ ...partition, atTime: 70 }, target)).toMatchObject({ to: 70, note: null })
    expect(planResetRow({ ...partition, atTime: -1 }, target)).toMatchObject({
      to: 100,
      note: 'no record at or after that time: using the end',
    })
  })

  it('without a committed offset, a shift uses the start, with a note', () => {
    expect(planResetRow({ ...partition, committed: null }, { kind: 'shift', by: 5 })).toMatchObject({
      from: null,
      delta: null,
      to: 10,
      note: 'no committed offset: using the start',
    })
  })
})

it('plans no reset to a time that a broker cannot look up', async () => {
  const cluster = await scriptedCluster(1)
  cluster.topics.set('orders', { leaderId: 1, leaderEpoch: 1 })
  const unknownTime = 2_000
  cluster.answer(listOffsets, ({ topics }) => {
    const code = errorCode(topics[0]?.partitions[0]?.timestamp === unknownTime ? 'UNSUPPORTED_FOR_MESSAGE_FORMAT' : 'NONE')
    const partitions = [{ partitionIndex: 0, errorCode: code, timestamp: -1, offset: 5, leaderEpoch: 1 }]
    return { throttleTimeMs: 0, topics: [{ name: 'orders', partitions }] }
  })
  const client = cluster.client({})
  onTestFinished(() => client.close())
  const resetTo = (timestampMs: number) =>
    fetchResetPartitions(client, { topicPartitions: [{ topic: 'orders', partition: 0 }], committed: [], timestampMs })
  expect(await resetTo(1_000)).toMatchObject([{ atTime: 5, committed: null }])
  await expect(resetTo(unknownTime)).rejects.toMatchObject({ code: 'UNSUPPORTED_FOR_MESSAGE_FORMAT' })
})
