import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { GroupPartition } from '../../../../src-main/contract/views/groups.ts'
import type { StreamsTopology, Subtopology } from '../../../../src-main/contract/views/topology.ts'
import { nodeMinHeightPx } from '../../../../src-renderer/charts/flow/flow-layout.ts'
import { shortenRepartitionTopic, shortenStoreName } from '../../../../src-renderer/features/groups/topology/short-names.ts'
import { buildGraph, chooseDrawn, type GraphNode } from '../../../../src-renderer/features/groups/topology/topology-graph.ts'
import { layoutTopology } from '../../../../src-renderer/features/groups/topology/topology-layout.ts'
import {
  describeTopic,
  findBottleneck,
  findMissingSources,
  indexTopics,
  listUnconnectedNodes,
} from '../../../../src-renderer/features/groups/topology/topology-state.ts'

const subtopology = (id: number, sources: readonly string[], sinks: readonly string[] = []): Subtopology => ({
  id: String(id),
  sources,
  sinks: sinks.map(topic => ({ topic, isGuess: false })),
  stores: [],
  processors: [],
})

describe('the drawing', () => {
  /** Any subtopology may produce to any topic, so there are cycles, fan-ins and long arrows. */
  const topologies = fc.array(fc.uniqueArray(fc.nat(9), { maxLength: 3 }), { minLength: 1, maxLength: 8 }).map(all =>
    all.map((sinks, id) =>
      subtopology(
        id,
        [`t${id}`, `u${id}`],
        sinks.map(it => `t${it}`),
      ),
    ),
  )
  const label = (node: GraphNode) => (node.kind === 'topic' ? node.topic : node.id)

  it('has exactly the edges of the topology, and each topic once', () => {
    fc.assert(
      fc.property(topologies, all => {
        const { columns, edges } = buildGraph(all)
        const expected = all.flatMap(({ id, sources, sinks }) => [
          ...sources.map(topic => `${topic} > subtopology ${id}`),
          ...sinks.map(({ topic }) => `subtopology ${id} > ${topic}`),
        ])
        expect(edges.map(it => `${label(it.from)} > ${label(it.to)}`).sort()).toEqual(expected.sort())
        for (const { from, to } of edges) expect(columns.get(to)).not.toBe(columns.get(from))
        expect(new Set([...columns.keys()].map(label)).size).toBe(columns.size)
      }),
    )
  })

  it('lets no box cover another box or an arrow', () => {
    fc.assert(
      fc.property(topologies, all => {
        const { centers, routes } = layoutTopology(buildGraph(all))
        for (const { slots } of routes)
          expect(slots.map(it => Math.abs(it.column - (slots[0]?.column ?? 0)))).toEqual([...slots.keys()])
        const covered = [...centers].filter(([slot, y]) =>
          [...centers].some(
            ([box, boxY]) =>
              box !== slot &&
              box.node !== undefined &&
              box.column === slot.column &&
              Math.abs(boxY - y) <= (slot.node === undefined ? nodeMinHeightPx / 2 : nodeMinHeightPx),
          ),
        )
        expect(covered).toEqual([])
      }),
    )
  })

  it('points all arrows right if there is no cycle, whatever the order of the ids', () => {
    const { columns } = buildGraph([subtopology(0, ['b']), subtopology(1, ['a'], ['b'])])
    expect([...columns.keys()].map(label)).toEqual(['a', 'subtopology 1', 'b', 'subtopology 0'])
  })

  it('puts both topics of a foreign-key join between its subtopologies', () => {
    const left = subtopology(0, ['orders', 'response'], ['registration', 'out'])
    const { columns } = buildGraph([left, subtopology(1, ['customers', 'registration'], ['response'])])
    expect(Object.fromEntries([...columns].map(([node, column]) => [label(node), column]))).toEqual({
      customers: 0,
      'subtopology 1': 1,
      registration: 2,
      response: 2,
      orders: 2,
      'subtopology 0': 3,
      out: 4,
    })
  })

  it('draws one arrow from a global store to each subtopology that reads it', () => {
    const globalStores = [{ name: 'titles', isGuess: true }]
    const all = [0, 1].map(id => ({ ...subtopology(id, []), globalStores }))
    const { edges, columns } = buildGraph(all, [{ name: 'titles', changelog: 'pages', isGuess: false }])
    expect(edges.map(it => [it.from.kind, it.to.id, it.isGuess])).toEqual([
      ['store', 'subtopology 0', true],
      ['store', 'subtopology 1', true],
    ])
    expect(columns.size).toBe(3)
  })

  it.each([
    ['KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-0000000013', 'FK subscription 13'],
    ['KSTREAM-AGGREGATE-STATE-STORE-0000000003', 'aggregate 3'],
    ['KSTREAM-JOINTHIS-0000000004-store', 'jointhis 4'],
    ['orders-STATE-STORE-0000000000', 'orders table'],
    ['counts', 'counts'],
  ])('labels the store %s as %s', (name, expected) => {
    expect(shortenStoreName(name)).toBe(expected)
  })

  it('draws a dynamic sink as an output', () => {
    const { columns } = buildGraph([{ ...subtopology(0, ['a']), hasDynamicSink: true }])
    expect([...columns.keys()].map(it => it.kind)).toEqual(['topic', 'subtopology', 'dynamic-sink'])
  })

  it.each([
    ['shop-counts-repartition', 'counts'],
    ['shop-KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-0000000005-topic', 'FK registration 5'],
    ['shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000013-topic', 'FK response 13'],
    ['shop-owners-subscription-response-topic', 'owners-response'],
  ])('labels %s as %s', (topic, expected) => {
    expect(shortenRepartitionTopic('shop', topic)).toBe(expected)
  })

  it.each([
    ['a chain', (id: number) => [`t${id + 1}`], '100', [96, 97, 98, 99, 100, 101, 102, 103]],
    ['a distant consumer', (id: number) => (id === 5 ? ['t150'] : []), '5', [5, 6, 7, 8, 9, 10, 11, 150]],
    ['no connections', () => [], '198', [192, 193, 194, 195, 196, 197, 198, 199]],
  ])('shows the surroundings of one of 200 subtopologies with %s', (_, sinks, selected, expected) => {
    const all = Array.from({ length: 200 }, (_, id) => subtopology(id, [`t${id}`], sinks(id)))
    expect(chooseDrawn(all, selected).map(it => Number(it.id))).toEqual(expected)
  })
})

describe('what stands out', () => {
  const build = (missing: readonly string[] = []): StreamsTopology => ({
    isInferred: false,
    subtopologies: [subtopology(0, ['a'], ['b-repartition']), subtopology(1, ['b-repartition'], ['out'])],
    otherStores: [],
    repartitionTopics: ['b-repartition'],
    topics: ['a', 'b-repartition', 'out'].map(name => ({
      name,
      isMissing: missing.includes(name),
      partitionCount: 2,
      perSecond: null,
    })),
    tasks: [],
  })
  type Input = readonly [memberId: string | null, lag: number | null, lagMs: number | null]
  const toPartition = (topic: string, [memberId, lag, lagMs]: Input): GroupPartition => ({
    topic,
    partition: 0,
    committed: lag && 0,
    startOffset: 0,
    endOffset: lag ?? 10,
    lag,
    lagMs,
    memberId,
    metadata: null,
  })

  it.each<[string, Input, Input, string[], string[] | undefined]>([
    ['the oldest record, not the highest lag', ['x', 9_000, 40_000], ['y', 50, 90_000], [], ['1']],
    ['the highest lag if an age is unknown', ['x', 9_000, null], ['y', 50, 90_000], [], ['0']],
    ['only the slow one on a shared thread', ['x', 900, 60_000], ['x', 500, 20_000], [], ['0']],
    ['none of those that lag about equally', ['x', 900, 60_000], ['x', 500, 31_000], [], []],
    ['not what only awaits its commit', ['x', 900, 2_000], ['x', 500, 50_000], ['a-0'], ['1']],
    ['nothing within the default commit interval', ['x', 900, 29_000], ['x', 500, 29_000], [], undefined],
    ['nothing if the application is stopped', [null, 900, 60_000], [null, 500, 50_000], [], undefined],
    ['nothing without a known lag', ['x', null, null], ['y', 0, 0], [], undefined],
  ])('is %s', (_, first, second, keepingUp, expected) => {
    const partitions = [toPartition('a', first), toPartition('b-repartition', second)]
    expect(findBottleneck(build(), partitions, keepingUp)?.subtopologies).toEqual(expected)
  })

  it('is a missing source topic, not the topics that are missing because of it', () => {
    expect(findMissingSources(build(['a', 'b-repartition', 'out']))).toMatchObject({ topics: ['a'], subtopologies: ['0'] })
    expect(findMissingSources(build(['b-repartition', 'out']))).toBeUndefined()
  })

  it('is never an internal topic of a foreign-key join, which the next start creates', () => {
    const name = 'shop-KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-0000000013-topic'
    const subtopologies = [subtopology(0, ['a'], [name]), subtopology(1, [name])]
    const topics = [{ name, isMissing: true, partitionCount: null, perSecond: null }]
    expect(findMissingSources({ ...build(), subtopologies, topics, repartitionTopics: [name] })).toBeUndefined()
  })

  it('shows the partition counts of inputs while no task is assigned, and the topic of a global store', () => {
    const store = { name: 'countries', changelog: 'out', isGuess: false }
    const stopped = { ...build(), otherStores: [store] }
    const tasks = [{ memberId: 'x', subtopology: '0', partition: 0, role: 'active', restore: null }] as const
    const topics = indexTopics(stopped, [toPartition('a', ['x', 5, 0])])
    expect(describeTopic(stopped, topics.get('a'))).toBe('2 partitions · lag 5')
    expect(describeTopic({ ...stopped, tasks }, topics.get('a'))).toBe('rate unknown · lag 5')
    expect(describeTopic(stopped, topics.get('out'), store)).toBe('out · rate unknown')
  })

  it('lists an output without an arrow, and names the subtopologies that it may come from', () => {
    const unattributed = ['b-repartition', 'out'].map(topic => ({ topic, candidates: ['0', '1'] }))
    const topology = { ...build(), isInferred: true, unattributed }
    expect(listUnconnectedNodes(topology)).toMatchObject([
      { title: 'Outputs whose subtopology is unknown', nodes: [{ topic: 'out' }] },
    ])
    expect(describeTopic(topology, indexTopics(topology, []).get('out'))).toBe('rate unknown · subtopology 0 or 1')
  })

  it('never takes an unknown lag for zero', () => {
    const lags = [...indexTopics(build(), [toPartition('a', ['x', null, null])]).values()].map(it => it.lag?.kind)
    expect(lags).toEqual(['unknown', 'unknown', undefined])
  })
})
