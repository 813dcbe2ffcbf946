import { deepStrictEqual } from 'node:assert'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import type { GroupSummary } from '../../../../src-main/contract/views/groups.ts'
import type { TopicSummary } from '../../../../src-main/contract/views/topics.ts'
import { toLag } from '../../../../src-main/contract/lag.ts'
import { formatBadge, findItemKey, namesMax, listTreeItems } from '../../../../src-renderer/app/sidebar/tree-items.ts'
import { arrangeGroups, arrangeTopics, findCompactedTopics } from '../../../../src-renderer/app/sidebar/sidebar-names.ts'
import type { TreeInput, TreeItem } from '../../../../src-renderer/app/sidebar/tree-items.ts'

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
  worstLag: null,
  lagGrowthPerSecond: 0,
  lagMs,
  secondsToCatchUp: null,
})
type Change = Partial<TreeInput & { topics: TopicSummary[]; groups: GroupSummary[]; favourites: Set<string> }>

const input = ({
  topics = [topic('orders'), topic('payments'), topic('__consumer_offsets', true)],
  groups = [],
  favourites = new Set(),
  ...change
}: Change): TreeInput => ({
  connection: 'local',
  names: { ...arrangeTopics(topics, groups, favourites), ...arrangeGroups(groups), compactedTopics: findCompactedTopics(topics) },
  marks: { favourites, notes: new Map() },
  filter: '',
  showInternal: false,
  expansion: new Map(),
  limits: new Map(),
  connectionKind: 'local',
  isReadOnly: false,
  currentKey: undefined,
  ...change,
})
const labels = (change: Change) => listTreeItems(input(change)).map(item => item.label)

describe('the tree', () => {
  it('lists seven entries, then topics and groups, and hides internal topics by default', () => {
    expect(labels({}).slice(0, 7)).toEqual(['Overview', 'Lag', 'Clients', 'Schemas', 'Faults', 'Snapshots', 'Cluster'])
    expect(labels({}).slice(7)).toEqual(['Topics', 'orders', 'payments', 'Show internal (1)', 'Groups'])
    expect(labels({ showInternal: true })).toContain('__consumer_offsets')
  })

  it('leaves out Faults and Snapshots for a read-only cluster, unless they are open', () => {
    expect(labels({ isReadOnly: true }).slice(0, 5)).toEqual(['Overview', 'Lag', 'Clients', 'Schemas', 'Cluster'])
    expect(labels({ isReadOnly: true, currentKey: findItemKey({ kind: 'slices', connection: 'local' }) })).toContain('Snapshots')
  })

  it('puts favourites first and collapses sections', () => {
    expect(labels({ favourites: new Set(['payments']) }).slice(8, 10)).toEqual(['payments', 'orders'])
    expect(labels({ expansion: new Map([['topics', false]]) }).slice(7)).toEqual(['Topics', 'Groups'])
  })

  it('lists the current topic even if it is collapsed, internal or beyond the limit', () => {
    const at = (name: string) => findItemKey({ kind: 'produce', connection: 'local', topic: name })
    const topics = Array.from({ length: namesMax + 5 }, (_, index) => topic(`t${index}`))
    expect(labels({ expansion: new Map([['topics', false]]), currentKey: at('orders') }).slice(7)).toEqual([
      'Topics',
      'orders',
      'Groups',
    ])
    expect(labels({ currentKey: at('__consumer_offsets') })).toContain('__consumer_offsets')
    expect(labels({ topics, currentKey: at('t99') })).toContain('t99')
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
  const listTopics = (change: Change) => {
    const all = labels({ topics, groups, ...change })
    return all.slice(all.indexOf('Topics') + 1, all.indexOf('Groups'))
  }

  it('are one entry, which expands', () => {
    expect(listTopics({})).toEqual(['orders', 'shop', 'shop-output'])
    expect(listTopics({ expansion: new Map([['application shop', true]]) })).toEqual([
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

  it('are listed apart if starred', () => {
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
    expect(listTopics({ topics: many, expansion: new Map([['application shop', true]]) }).slice(namesMax + 1)).toEqual([
      '9,800 more…',
      'users',
    ])
  })
})

/** Opens every folder and every row for more names, as a user would. */
function expandAll(change: Change): TreeItem[] {
  const expansion = new Map<string, boolean>()
  const limits = new Map<string, number>()
  const tree = input({ ...change, expansion, limits })
  for (;;) {
    const items = listTreeItems(tree)
    const closed = items.filter(item => item.kind === 'more' || (item.kind === 'folder' && !item.isOpen))
    if (closed.length === 0) return items
    for (const item of closed)
      if (item.kind === 'more') limits.set(item.key, item.nextLimit)
      else expansion.set(item.key, true)
  }
}

const listNames = (items: readonly TreeItem[], kind: string) =>
  items
    .filter(it => it.kind === kind)
    .map(it => it.label)
    .sort()

describe('folders', () => {
  it('lead to every matching name exactly once', () => {
    const unit = fc.constantFrom('a', 'a.', 'a-', 'b_', '.', '-', '-changelog', 'averylongsegment.')
    const nameList = fc.uniqueArray(fc.string({ unit, minLength: 1, maxLength: 6 }), { maxLength: 120, size: 'max' })
    fc.assert(
      fc.property(nameList, fc.constantFrom('', 'b', 'a.a'), (names, filter) => {
        const items = expandAll({
          topics: names.toSorted().map(name => topic(name)),
          groups: names.toSorted().map(name => group(name, 0, null)),
          favourites: new Set(names.slice(0, 2)),
          filter,
        })
        for (const kind of ['topic', 'group'])
          expect(listNames(items, kind)).toEqual(names.filter(it => it.includes(filter)).sort())
        expect(new Set(items.map(item => item.key)).size).toBe(items.length)
        expect(items.filter(({ label, prefix = '' }) => !label.startsWith(prefix) || label === prefix)).toEqual([])
      }),
    )
  })

  it('list few of 20,000 names at a time, and lead to all', () => {
    const names = Array.from({ length: 20_000 }, (_, index) => `prod.team${index % 50}.events${index}`).sort()
    const topics = names.map(name => topic(name))
    expect(labels({ topics, filter: 'events' }).length).toBeLessThan(1_000)
    deepStrictEqual(listNames(expandAll({ topics }), 'topic'), names)
  })
})
