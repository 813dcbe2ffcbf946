import { describe, expect, it } from 'vitest'
import type { DescribedStreamsGroup } from '../../../../broker-core/client/admin/streams-group.ts'
import {
  inferTopology,
  isStreamsApplication,
  listInternalTopics,
} from '../../../../src-main/admin/groups/topology/inferred-topology.ts'
import { readReportedTopology } from '../../../../src-main/admin/groups/topology/reported-topology.ts'
import type { GroupSummary } from '../../../../src-main/contract/views/groups.ts'
import { createTopology } from '../../../helpers/clients/streams-member.ts'

/** Written by Kafka Streams 4.4. Its `Topology.describe()` had the sources that the first test expects. */
const recorded = Buffer.from(
  [
    'AAMAAAAEAAZjbGlja3MAAAABAAAAAAAYc2hvcC1ieS11c2VyLXJlcGFydGl0aW9uAAAAAQAAAAAAGnNob3AtY291bnRyaWVzLXJlcGFydGl0aW9uAAAAAQAAAAAA',
    'BXVzZXJzAAAAAQAAAAAAAADBAAAACwAAAAsAAAAEAAAAAAAAAAAAAAAAAAAAAQAAAAAAAAAAAAAAAgAAAAAAAAAAAAAAAQAAAAAAAAAAAAAAAgAAAAIAAAABAAAA',
    'AAAAAAEAGnNob3AtY291bnRyaWVzLXJlcGFydGl0aW9uAAAAAQAAAAEAAAABAAAAAAAAAAIAGHNob3AtYnktdXNlci1yZXBhcnRpdGlvbgAAAAEABXVzZXJzAAAA',
    'AQAAAAAAAAAAAAAAAAAAAAB//////////w==',
  ].join(''),
  'base64',
)
const internalTopics = [
  'shop-by-user-repartition',
  'shop-countries-repartition',
  'shop-countries-changelog',
  'shop-profiles-changelog',
]
const unobserved = { countPartitions: () => 2, observed: undefined }
const infer = (memberAssignment: Uint8Array) =>
  inferTopology({
    ...unobserved,
    group: 'shop',
    members: [{ memberId: 'a', memberAssignment }],
    committedTopics: ['clicks'],
    internalTopics,
  })

describe('a classic application', () => {
  it('takes subtopologies and tasks from the assignments', () => {
    const { subtopologies, tasks } = infer(recorded)
    expect(subtopologies.map(it => [it.id, ...it.sources])).toEqual([
      ['0', 'clicks'],
      ['1', 'shop-by-user-repartition', 'users'],
      ['2', 'shop-countries-repartition'],
    ])
    expect(tasks.map(it => `${it.role} ${it.subtopology}_${it.partition}`)).toEqual([
      'active 0_0',
      'active 1_0',
      'active 2_0',
      'standby 2_1',
      'standby 1_1',
    ])
  })

  it('marks what names suggest as a guess, and omits an edge that has several candidates', () => {
    const { subtopologies, otherStores } = infer(recorded)
    expect(subtopologies.flatMap(it => it.sinks)).toEqual([])
    expect(subtopologies.map(it => it.stores)).toEqual([
      [],
      [],
      [{ name: 'countries', changelog: 'shop-countries-changelog', isGuess: true }],
    ])
    expect(otherStores.map(it => it.name)).toEqual(['profiles'])
  })

  it.each([0, 40, 150, 200])('falls back to the committed topics if the assignment ends after %i bytes', length => {
    expect(infer(recorded.subarray(0, length))).toMatchObject({ subtopologies: [{ id: '', sources: ['clicks'] }], tasks: [] })
  })

  const topics = ['shop-a-changelog', 'shop-v2-a-changelog', 'shop-changelog', 'shop-orders', 'shopping-a-changelog']
  const names = { cluster: { topics: new Map(topics.map(it => [it, {}])) }, groups: [{ group: 'shop' }, { group: 'shop-v2' }] }

  it('does not claim the topics of an application with a longer id', () => {
    expect(listInternalTopics('shop', names)).toEqual(['shop-a-changelog'])
  })

  it.each(['shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000013-topic', 'shop-owners-subscription-registration-topic'])(
    'takes %s for a repartition topic',
    topic => {
      const internalTopics = listInternalTopics('shop', { cluster: { topics: new Map([[topic, {}]]) }, groups: [] })
      const { repartitionTopics } = inferTopology({
        ...unobserved,
        group: 'shop',
        members: [],
        committedTopics: ['a', topic],
        internalTopics,
      })
      expect(repartitionTopics).toEqual([topic])
    },
  )

  it.each([
    ['other', 'classic', 'stream', true],
    ['shop', 'classic', null, true],
    ['shop', 'classic', 'range', false],
    ['other', 'classic', null, false],
    ['shop', 'consumer', null, false],
    ['other', 'streams', null, true],
  ])('recognizes %s (%s, assignor %s): %s', (group, type, assignor, expected) => {
    expect(isStreamsApplication({ summary: { group, type } as GroupSummary, assignor }, names)).toBe(expected)
  })
})

describe('a streams group', () => {
  it('has the repartition topics that its coordinator reports, and a dynamic sink where a sink has no topic', () => {
    const node = { name: 'node', sourceTopics: [], sinkTopic: null, stores: [], successors: [] }
    const subtopologies = [2, 3].map((nodeType, id) => ({ subtopologyId: String(id), nodes: [{ ...node, nodeType }] }))
    const topologyDescription = { subtopologies, globalStores: [] }
    const group = { groupId: 'shop', topology: createTopology('shop', ['a']), topologyDescription, members: [] }
    expect(readReportedTopology(group as unknown as DescribedStreamsGroup)).toMatchObject({
      repartitionTopics: ['shop-counts-repartition'],
      subtopologies: [{ hasDynamicSink: false }, { hasDynamicSink: true }],
    })
  })

  it.each([
    [40, 100, { offset: 40, endOffset: 100 }],
    [0, 100, { offset: 0, endOffset: 100 }],
    [40, undefined, null],
    [-2, 100, null],
    [40, 2 ** 63, null],
    [40, Number.POSITIVE_INFINITY, null],
  ])('reads the offsets %s of %s as %j', (offset, endOffset, restore) => {
    const report = (value: number | undefined) =>
      value === undefined ? [] : [{ subtopologyId: '0', partition: 1, offset: value }]
    const assignment = { activeTasks: [], standbyTasks: [], warmupTasks: [{ subtopologyId: '0', partitions: [1] }] }
    const members = [{ memberId: 'a', assignment, taskOffsets: report(offset), taskEndOffsets: report(endOffset) }]
    const { tasks } = readReportedTopology({ topology: null, members } as unknown as DescribedStreamsGroup)
    expect(tasks).toEqual([{ memberId: 'a', subtopology: '0', partition: 1, role: 'warm-up', restore }])
  })
})
