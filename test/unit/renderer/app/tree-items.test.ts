import { describe, expect, it } from 'vitest'
import type { GroupSummary } from '../../../../src-main/contract/views/groups.ts'
import type { TopicSummary } from '../../../../src-main/contract/views/topics.ts'
import { toLag } from '../../../../src-main/contract/lag.ts'
import { formatBadge, findItemKey, namesMax, treeItems } from '../../../../src-renderer/app/sidebar/tree-items.ts'
import type { TreeInput } from '../../../../src-renderer/app/sidebar/tree-items.ts'

const topic = (name: string, internal = false): TopicSummary => ({
  name,
  internal,
  topicId: null,
  partitionCount: 1,
  replicationFactor: 1,
  records: 12_345,
  sizeBytes: null,
  hasGaps: false,
  recordsInPerSecond: null,
  cleanupPolicy: null,
  retentionMs: null,
  health: 'ok',
  errors: [],
})
const group = (name: string, totalLag: number, lagMs: number | null): GroupSummary => ({
  group: name,
  state: 'Stable',
  type: 'classic',
  protocolType: 'consumer',
  memberCount: 1,
  coordinatorId: 1,
  topics: [],
  lag: toLag(totalLag),
  totalLag,
  worstLag: null,
  lagGrowthPerSecond: 0,
  lagMs,
  secondsToCatchUp: null,
})
const input = (change: Partial<TreeInput>): TreeInput => ({
  connection: 'local',
  topics: [topic('orders'), topic('payments'), topic('__consumer_offsets', true)],
  groups: [],
  favourites: new Set(),
  notes: new Map(),
  showInternal: false,
  collapsedSections: [],
  expandedApplications: new Set(),
  connectionKind: 'local',
  currentKey: undefined,
  ...change,
})
const labels = (change: Partial<TreeInput>) => treeItems(input(change)).map(item => item.label)

describe('the tree', () => {
  it('lists seven entries, then topics and groups, and hides internal topics by default', () => {
    expect(labels({}).slice(0, 7)).toEqual(['Overview', 'Lag', 'Clients', 'Schemas', 'Faults', 'Snapshots', 'Cluster'])
    expect(labels({}).slice(7)).toEqual(['Topics', 'orders', 'payments', 'Show internal (1)', 'Groups'])
    expect(labels({ showInternal: true })).toContain('__consumer_offsets')
  })

  it('puts favourites first and collapses sections', () => {
    expect(labels({ favourites: new Set(['payments']) }).slice(8, 10)).toEqual(['payments', 'orders'])
    expect(labels({ collapsedSections: ['topics'] }).slice(7)).toEqual(['Topics', 'Groups'])
  })

  it('lists the current topic even if it is collapsed, internal or beyond the limit', () => {
    const at = (name: string) => findItemKey({ kind: 'produce', connection: 'local', topic: name })
    const topics = Array.from({ length: namesMax + 5 }, (_, index) => topic(`t${index}`))
    expect(labels({ collapsedSections: ['topics'], currentKey: at('orders') }).slice(7)).toEqual(['Topics', 'orders', 'Groups'])
    expect(labels({ currentKey: at('__consumer_offsets') })).toContain('__consumer_offsets')
    expect(labels({ topics, currentKey: at('t204') })).toContain('t204')
  })

  it('gives each group a lag badge, for when it has a finding', () => {
    expect([12, 2_500, 0].map(toLag).map(formatBadge)).toEqual(['12', '2,500', '!'])
  })

  it('limits the number of names, and says how many more there are', () => {
    const topics = Array.from({ length: namesMax + 5 }, (_, index) => topic(`t${index}`))
    expect(labels({ topics })).toContain('5 more…')
    expect(labels({ topics }).filter(label => /^t\d/.test(label))).toHaveLength(namesMax)
  })
})

describe('the internal topics of a Streams application', () => {
  const internal = ['shop-a-changelog', 'shop-a-repartition', 'shop-join-subscription-response-topic']
  const topics = ['orders', ...internal, 'shop-output'].map(name => topic(name))
  const groups = [group('shop', 0, null)]
  const listTopics = (change: Partial<TreeInput>) => {
    const all = labels({ topics, groups, ...change })
    return all.slice(all.indexOf('Topics') + 1, all.indexOf('Groups'))
  }

  it('are one entry, which expands', () => {
    expect(listTopics({})).toEqual(['orders', 'shop', 'shop-output'])
    expect(listTopics({ expandedApplications: new Set(['application shop']) })).toEqual([
      'orders',
      'shop',
      ...internal,
      'shop-output',
    ])
  })

  it('stay apart unless a group that Streams could use has the application ID', () => {
    for (const others of [[], [group('sho', 0, null)], [{ ...group('shop', 0, null), type: 'share' }]])
      expect(listTopics({ groups: others })).toEqual(['orders', ...internal, 'shop-output'])
  })

  it('belong to the application with the longest matching ID', () => {
    const both = [...internal, 'shop-v2-a-changelog', 'shop-v2-b-changelog'].map(name => topic(name))
    expect(listTopics({ topics: both, groups: [...groups, group('shop-v2', 0, null)] })).toEqual(['shop', 'shop-v2'])
  })

  it('are listed while open or starred', () => {
    expect(listTopics({ currentKey: 'topic shop-a-repartition' })).toEqual([
      'orders',
      'shop',
      'shop-a-repartition',
      'shop-output',
    ])
    expect(listTopics({ favourites: new Set(['shop-a-changelog']) })).toEqual([
      'shop-a-changelog',
      'orders',
      'shop',
      'shop-output',
    ])
  })

  it('take one row of the limit, and have a limit of their own', () => {
    const many = [...Array.from({ length: 10_000 }, (_, index) => topic(`shop-${index}-changelog`)), topic('users')]
    expect(listTopics({ topics: many })).toEqual(['shop', 'users'])
    expect(listTopics({ topics: many, expandedApplications: new Set(['application shop']) }).slice(namesMax + 1)).toEqual([
      '9,800 more…',
      'users',
    ])
  })
})
