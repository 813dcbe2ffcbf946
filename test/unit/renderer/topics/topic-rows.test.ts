import { describe, expect, it } from 'vitest'
import type { TopicLag, TopicSummary } from '../../../../src-main/contract/views/topics.ts'
import { toLag } from '../../../../src-main/contract/lag.ts'
import { buildTopicRows } from '../../../../src-renderer/features/topics/list/topic-rows.ts'

const topic = (name: string, internal = false): TopicSummary => ({
  name,
  topicId: null,
  internal,
  partitionCount: 1,
  replicationFactor: 1,
  records: 0,
  sizeBytes: 0,
  recordsInPerSecond: 0,
  hasGaps: false,
  cleanupPolicy: null,
  retentionMs: null,
  health: 'ok',
  errors: [],
})

const toLags = (lag: TopicLag) => ({ byTopic: new Map([[lag.topic, lag]]), isComplete: true })

describe('topic list rows', () => {
  it('have groups once these are loaded, and hide internal topics', () => {
    const topics = [topic('a'), topic('__consumer_offsets', true)]
    expect(buildTopicRows(topics, undefined, false).map(row => [row.topic.name, row.groupCount])).toEqual([['a', null]])
    const lags = toLags({
      topic: 'a',
      groupCount: 2,
      readers: [{ group: 'g', total: toLag(7), lagMs: 0 }],
    })
    expect(buildTopicRows(topics, lags, true).map(row => [row.topic.name, row.groupCount, row.slowestGroups])).toEqual([
      ['a', 2, [{ group: 'g', total: toLag(7), lagMs: 0 }]],
      ['__consumer_offsets', 0, []],
    ])
  })

  it('stay the same objects while nothing changes', () => {
    const topics = [topic('a'), topic('b')]
    const before = buildTopicRows(topics, undefined, false)
    const after = buildTopicRows([topics[0] as TopicSummary, topic('b')], undefined, false)
    expect(after[0]).toBe(before[0])
    expect(after[1]).not.toBe(before[1])
  })

  it('change when any of their consumer groups does', () => {
    const topics = [topic('a')]
    const rowWith = (lag: number) => {
      const readers = [
        { group: 'slow', total: toLag(9), lagMs: 0 },
        { group: 'quick', total: toLag(lag), lagMs: 0 },
      ]
      return buildTopicRows(topics, toLags({ topic: 'a', groupCount: 2, readers }), false)[0]
    }
    const first = rowWith(1)
    expect(rowWith(1)).toBe(first)
    expect(rowWith(2)?.slowestGroups[1]?.total).toEqual(toLag(2))
  })
})
