import { expect, it } from 'vitest'
import { partitionOfKey } from '../../../../../broker-core/client/producer/partitioners.ts'
import { isAcknowledgedOrFailed, RecordFollower } from '../../../../../src-main/learning/labs/producer/record-follower.ts'

const at = { topic: 't', partition: 3, batch: 7 }
const bytesOf = (text: string) => new TextEncoder().encode(text)

function following(key: string | null) {
  let nowMs = 100
  const producer = { number: 1, batchSize: 1_000, acks: 'all', partitions: 6, partitioner: 'byKey', compression: 'lz4' } as const
  const follower = new RecordFollower(producer, { key, value: { order: 1 } }, () => (nowMs += 1))
  follower.intercepted('trace: lab-1')
  if (key !== null) follower.serializedKey(bytesOf(key))
  follower.serializedValue(bytesOf('{"order":1}'))
  return follower
}

it('records every step of its own record, and of no other', () => {
  const follower = following('customer-1')
  follower.onEvent(1, { type: 'recordAppended', ...at, records: 2, bytes: 300 })
  follower.onEvent(1, { type: 'recordAppended', ...at, records: 3, bytes: 400 })
  follower.onEvent(2, { type: 'batchClosed', ...at, reason: 'full', records: 9, bytes: 900 })
  follower.onEvent(1, { type: 'batchClosed', ...at, partition: 4, reason: 'full', records: 9, bytes: 900 })
  expect(follower.view.value.collected).toBeNull()
  follower.onEvent(1, { type: 'batchClosed', ...at, reason: 'linger', records: 3, bytes: 400 })
  const batches = [4, 3].map(partition => ({ ...at, partition, records: 3, bytes: 100 + partition, baseSequence: 0 }))
  follower.onEvent(1, { type: 'requestSent', request: 1, brokerId: 2, batches })
  expect(isAcknowledgedOrFailed(follower.view.value)).toBe(false)
  follower.delivered(undefined, { topic: 't', partition: 3, offset: 41, timestamp: 0 })

  const { placed, collected, sent, acknowledged } = follower.view.value
  expect(placed).toMatchObject({ partition: 3, because: 'key' })
  expect(((placed?.hash ?? 0) & 0x7fffffff) % 6).toBe(partitionOfKey(bytesOf('customer-1'), 6))
  expect(collected).toMatchObject({ because: 'linger', place: 2, records: 3, bytes: 400 })
  expect(sent).toMatchObject({ brokerId: 2, batches: 2, bytes: 103, compression: 'lz4' })
  expect(acknowledged).toMatchObject({ offset: 41, acks: 'all' })
  expect(isAcknowledgedOrFailed(follower.view.value)).toBe(true)
})

it('explains the partition of a record without a key', () => {
  const follower = following(null)
  follower.onEvent(1, { type: 'recordAppended', ...at, records: 1, bytes: 300 })
  expect(follower.view.value).toMatchObject({ serialized: { key: null }, placed: { because: 'sticky', hash: null } })
})
