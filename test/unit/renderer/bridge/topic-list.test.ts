import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { noMetadata } from '../../../../broker-core/client/metadata/cluster-metadata.ts'
import type { TopicSummary } from '../../../../src-main/contract/views/topics.ts'
import type { ConnectionMonitor } from '../../../../src-main/sampling/connection-monitor.ts'
import { startSampler } from '../../../../src-main/sampling/cluster-sampler.ts'
import { createFakeProbe } from '../../../helpers/fakes/fake-probe.ts'
import { createTopicDetailsCache } from '../../../../src-main/sampling/topics/topic-details-cache.ts'
import { diffTopicList, topicsPerPart, watchTopics } from '../../../../src-main/admin/topics/list-topics.ts'
import { topicListBuilder } from '../../../../src-renderer/bridge/topic-list.ts'
import { ManualTime } from '../../../helpers/waiting/manual-time.ts'

const topic = (name: string, records: number | null): TopicSummary => ({
  name,
  topicId: null,
  internal: false,
  partitionCount: 1,
  replicationFactor: 1,
  records,
  sizeBytes: 0,
  hasGaps: false,
  recordsInPerSecond: 0,
  cleanupPolicy: null,
  retentionMs: null,
  health: 'ok',
  errors: [],
})
const round = { asOfMs: 1, missing: [], failure: null, removed: [] }
const byName = (a: TopicSummary, b: TopicSummary) => (a.name < b.name ? -1 : 1)

it('starts sending a long list before the offsets of its topics are known', async () => {
  const names = Array.from({ length: topicsPerPart + 1 }, (_, index) => `t${9_999 - index}`)
  const topics = new Map(
    names.map(name => [name, { name, topicId: name, isInternal: false, error: 'NONE', partitions: [] } as const]),
  )
  const probe = createFakeProbe({ metadata: () => Promise.resolve({ ...noMetadata, topics }) })
  const time = new ManualTime()
  const ports = { clock: time, timers: time }
  const sampler = startSampler({ probe, ...ports })
  const facts = createTopicDetailsCache({ client: {} as KafkaClient, sampler, ...ports, hasConfigs: true })
  const monitor = { client: { env: ports }, sampler, topicDetails: facts } as unknown as ConnectionMonitor
  const { value } = await watchTopics(monitor, sampler.stopped).next()
  sampler.stop()
  expect([value?.changed.map(({ name }) => name), value?.isWhole]).toEqual([names.toSorted().slice(0, topicsPerPart), false])
})

describe('the changes of the topic list', () => {
  it('add up to the current topics', () => {
    const lists = fc.array(fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd', 'e.f', '__g'), fc.option(fc.nat(3))), {
      maxLength: 12,
    })
    fc.assert(
      fc.property(lists, rounds => {
        const known = new Map<string, TopicSummary>()
        const list = topicListBuilder()
        for (const one of rounds) {
          const now = Object.entries(one)
            .map(([name, records]) => topic(name, records))
            .sort(byName)
          const removed = [...known.keys()].filter(name => !(name in one))
          for (const part of diffTopicList(known, now, { ...round, removed })) list.add(part)
          expect(list.current().topics).toEqual(now)
        }
      }),
    )
  })

  it('come in parts of limited size, without topics that stayed the same', () => {
    const known = new Map<string, TopicSummary>()
    const many = Array.from({ length: topicsPerPart + 1 }, (_, at) => topic(`t${String(at).padStart(5, '0')}`, 0))
    const first = diffTopicList(known, many, round)
    expect(first.map(part => [part.changed.length, part.isWhole])).toEqual([
      [topicsPerPart, false],
      [1, true],
    ])
    expect(diffTopicList(known, many, round).map(part => [part.changed, part.removed, part.isWhole])).toEqual([[[], [], true]])
    const list = topicListBuilder()
    for (const part of first) list.add(part)
    const before = list.current().topics
    for (const part of diffTopicList(known, [topic('t00000', 5), ...many.slice(1)], round)) list.add(part)
    const after = list.current().topics
    expect(after[0]).not.toBe(before[0])
    expect(after[1]).toBe(before[1])
  })
})
