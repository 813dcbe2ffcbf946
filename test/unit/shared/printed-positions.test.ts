import { expect, it } from 'vitest'
import { describeProduced } from '../../../src-main/cli/own/records/produce-output.ts'
import { describePosition } from '../../../src-main/chaos/scenarios/verdicts/verdict.ts'
import { describePoisonCount } from '../../../src-main/records/browse/poison-watch.ts'
import { formatSeekPosition, parseSeekTarget } from '../../../src-main/shared/seek/seek-target.ts'
import { texts as appTexts } from '../../../src-renderer/app/texts.ts'
import { texts as groupTexts } from '../../../src-renderer/features/groups/texts.ts'
import { ackText } from '../../../src-renderer/features/produce/send-list.tsx'
import { texts as topicTexts } from '../../../src-renderer/features/topics/texts.ts'
import { texts as transactionTexts } from '../../../src-renderer/features/transactions/texts.ts'

const allTopics = new Map(Object.entries({ orders: 4, 'orders-3': 4, payments: 4 }))
const position = { topic: 'orders', partition: 3, offset: 41_200 }
const { topic, partition, offset } = position
const name = formatSeekPosition(position)

const parse = (text: string, defaultTopic: string, topics = allTopics) =>
  parseSeekTarget(text, { topics, defaultTopic, timeZone: 'UTC', nowMs: 0 }).positions

const range = { partition, records: 1, firstOffset: offset, lastOffset: offset }

it.each([
  describeProduced({ topic, records: 1, unconfirmed: 0, partitions: [range] } as Parameters<typeof describeProduced>[0]),
  describePoisonCount({ count: 1, first: { ...position, timestampMs: 0, reason: 'It is not JSON.' } }),
  describePoisonCount({ count: 2, first: { ...position, timestampMs: 0, reason: 'It is not JSON.' } }),
  describePosition({ topic, partition } as Parameters<typeof describePosition>[0], offset),
  groupTexts.lag.stoppedAt(name),
  transactionTexts.detail.steps.records(2, name),
  'orders  3:41200',
])('reads back “%s” while another topic is open', text => {
  expect(parse(text, 'payments')).toEqual([position])
})

// These forms would mean the topic `orders-3` if there were one, so prefer `formatSeekPosition`.
it.each([
  'the record at offset 41200 of orders-3 is not UTF-8 text',
  'orders-3: 2 segments deleted (4 MB), now starts at offset 41,200',
])('reads back the sentence “%s”', text => {
  expect(parse(text, 'payments', new Map(Object.entries({ orders: 4, payments: 4 })))).toEqual([position])
})

it.each([
  ackText({ partition, offset, latencyMs: 3 } as Parameters<typeof ackText>[0]),
  appTexts.savedRecords.position(partition, offset),
  topicTexts.compare.position(partition, offset),
  'partition 3: 1 record, offset 41200',
  'offset 41,200 of partition 3',
  '3:41200',
])('reads back “%s” in its topic', text => {
  expect(parse(text, topic)).toEqual([position])
})
