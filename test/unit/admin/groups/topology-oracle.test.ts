import { readFileSync } from 'node:fs'
import { brotliDecompressSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import type { TopologyDescription } from '../../../../broker-core/client/admin/streams-group.ts'
import type { ClientActivity } from '../../../../broker-core/traffic/client-activity.ts'
import type { Count } from '../../../../broker-core/traffic/tally.ts'
import { readReportedTopology } from '../../../../src-main/admin/groups/topology/reported-topology.ts'
import { formatInferredTopology, formatTopology } from '../../../../src-main/cli/kafka/groups/topology-text.ts'
import {
  type ClassicGroup,
  inferRecorded,
  listDescribedEdges,
  listEdges,
  recordingFile,
  type TopologyRecording,
} from '../../../helpers/data/streams-topology.ts'

const recording = JSON.parse(brotliDecompressSync(readFileSync(recordingFile)).toString()) as TopologyRecording
const activity = recording.activity as ClientActivity
const groups = ['single', 'threaded', 'visits'] as const

function listMissingEdges(group: ClassicGroup, observed: ClientActivity | undefined): string[] {
  const drawn = listEdges(inferRecorded({ ...recording, activity: observed }, group), group)
  const described = listDescribedEdges(recording, group)
  expect(drawn.filter(it => !described.includes(it))).toEqual([])
  return described.filter(it => !drawn.includes(it))
}

describe('the inferred topology has no edge that Topology#describe() lacks', () => {
  it.each([
    ['single', []],
    ['threaded', []],
    ['visits', ['0 produces flagged']],
  ] as const)('and connects %s, except for %j', (group, missing) => {
    expect(listMissingEdges(group, activity)).toEqual(missing)
  })

  it('and connects what names reveal on a cluster whose requests are not observed', () => {
    expect(listMissingEdges('single', undefined)).toEqual([
      '2 produces KTABLE-AGGREGATE-STATE-STORE-0000000010-repartition',
      '2 stores title-counts',
      '3 produces histogram',
      '4 produces named-orders',
    ])
  })

  it.each([
    ['once', 'firstMs', 1],
    ['all the time', 'lastMs', 20],
  ] as const)('if an output that begins at a flush by chance is written %s', (_, end, seconds) => {
    const flushes = activity.produced.find(it => it.topic === 'visits-visits-changelog')?.counts.records as Count
    const records = { ...flushes, lastMs: flushes[end], seconds }
    const produced = activity.produced.map(it =>
      it.topic === 'flagged' ? { ...it, lastMs: records.lastMs, counts: { ...it.counts, records } } : it,
    )
    expect(listMissingEdges('visits', { ...activity, produced })).toEqual(['0 produces flagged'])
  })

  const withoutKeys = activity.produced.map(it => ({ ...it, sample: { ...it.sample, keys: [] } }))
  const isInput = (topic: string) => ['clicks', 'orders', 'customers'].includes(topic)
  it.each<[string, Partial<ClientActivity>]>([
    ['no keys were sampled', { produced: withoutKeys }],
    ['the inputs are produced elsewhere', { produced: activity.produced.filter(it => !isInput(it.topic)) }],
    ['rows were evicted', { forgotten: 1, consumed: activity.consumed.filter(it => it.topic !== 'clicks') }],
    ['the start was not observed', { clients: activity.clients.map(it => ({ ...it, apis: [] })), consumed: [] }],
  ])('if %s', (_, changes) => {
    for (const group of groups)
      expect(listMissingEdges(group, undefined)).toEqual(
        expect.arrayContaining(listMissingEdges(group, { ...activity, ...changes })),
      )
  })
})

describe('a classic application', () => {
  it('lists an ambiguous output with its candidates, and the topic of its global table', () => {
    expect(inferRecorded(recording, 'visits').unattributed).toEqual([{ topic: 'flagged', candidates: ['0', '1', '2'] }])
    expect(inferRecorded(recording, 'single').globalTopics).toEqual(['pages'])
  })

  it('is printed by the CLI with its guesses marked', () => {
    const text = formatInferredTopology(inferRecorded({ ...recording, activity: undefined }, 'single'))
    expect(text).toContain('Sub-topology: 0\n    Source: clicks\n    Sink: single-by-title-repartition (inferred)\n')
    expect(text).toContain('Producer unknown: single-KTABLE-AGGREGATE-STATE-STORE-0000000010-repartition (candidates: 0, 2)')
  })
})

describe('a streams group', () => {
  const topology = readReportedTopology(recording.streamsGroup)

  it('has exactly the edges of Topology#describe()', () => {
    expect(listEdges(topology, 'modern')).toEqual(listDescribedEdges(recording, 'modern'))
  })

  it('connects its only global store to the subtopology that has a global join', () => {
    const readers = topology.subtopologies.flatMap(({ id, globalStores = [] }) => globalStores.map(it => ({ id, ...it })))
    expect(readers).toEqual([{ id: '0', name: 'titles', isGuess: true }])
  })

  it('is printed by the CLI with the ids of Topology#describe()', () => {
    const listTitles = (text = '') => text.match(/Sub-topology: .*/g)?.sort()
    const text = formatTopology(recording.streamsGroup.topologyDescription as TopologyDescription)
    expect(listTitles(text)).toEqual(listTitles(recording.descriptions.modern))
  })
})
