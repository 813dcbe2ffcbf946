import { expect, it } from 'vitest'
import type { DiagnosisUpdate } from '../../../src-main/contract/views/findings.ts'
import type { GroupListPart, LagItem } from '../../../src-main/contract/views/groups.ts'
import { GroupListBuilder } from '../../../src-renderer/bridge/group-list.ts'
import { companyCluster } from '../../helpers/clusters/large-cluster/company-cluster.ts'
import { simulateLargeWorkbench } from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'
import { readGroupList } from '../../helpers/app/watched-lists.ts'
import { knownRecords } from '../../../src-main/contract/lag.ts'

const archiver = 'data-lake-archiver'
const countBytes = (value: unknown): number => JSON.stringify(value).length

/** The array grows as the items arrive. */
function collect<Item>(items: AsyncIterable<Item>): Item[] {
  const collected: Item[] = []
  const read = async () => {
    for await (const item of items) collected.push(item)
  }
  void read()
  return collected
}

function assemble(parts: readonly GroupListPart[]) {
  const builder = new GroupListBuilder()
  for (const part of parts) builder.add(part)
  return builder.current()
}

it('a large cluster sends the UI only what it shows, and what has changed', () => {
  // Either subscription starts the polling, and the other may be up to 100 ms later (see `simulateWorkbench`). Without this latency,
  // the groups could already have been read by then.
  const link = { roundTripMs: 100, megabitsPerSecond: 1_000 }
  const spec = { ...companyCluster(0.05, { hasGroupOnEveryTopic: true }), link }
  return simulateLargeWorkbench(spec, async ({ cluster, workbench: { call, stream, connection }, waitFor, sleep }) => {
    const abort = new AbortController()
    const parts = collect(stream('groups.watch', { connection }, abort.signal))
    const updates = collect<DiagnosisUpdate>(stream('findings.watch', { connection, groupFindingsMax: 10 }, abort.signal))
    await waitFor(() => expect(assemble(parts).groups).toHaveLength(spec.groups.length))
    expect(parts[0]).toMatchObject({ isWhole: false, changed: { length: 500, 0: { asOfMs: null, isChecked: false } } })
    await waitFor(() => expect(assemble(parts).groups.filter(it => !it.isChecked)).toEqual([]), 300_000)

    // Every group keeps its finding, although only ten findings are sent.
    await waitFor(() => expect(updates.at(-1)?.omitted?.findings).toBeGreaterThan(5), 300_000)
    const { findings, alarmCount } = (await stream('findings.watch', { connection }, abort.signal)[Symbol.asyncIterator]().next())
      .value as DiagnosisUpdate
    await sleep(1_100)
    const last = updates.at(-1)
    expect(last).toMatchObject({ keys: { length: 10 }, omitted: { findings: findings.length - 10 } })
    expect((last?.alarmCount ?? 0) + (last?.omitted?.alarms ?? 0)).toBe(alarmCount)
    const marked = assemble(parts).groups.filter(it => it.finding !== null)
    expect(new Set(marked.map(it => it.group))).toEqual(new Set(findings.flatMap(it => it.groups)))

    const [partCount, updateCount] = [parts.length, updates.length]
    const { groups } = await readGroupList({ stream, connection })
    await sleep(12_000)
    expect(countBytes(parts.slice(partCount))).toBeLessThan(2 * countBytes(groups))
    expect(parts.slice(partCount).flatMap(it => it.changed.filter(change => 'topics' in change))).toEqual([])
    const later = updates.slice(updateCount)
    expect(later.flatMap(it => it.findings).length).toBeLessThan(later.flatMap(it => it.keys).length)
    expect(assemble(parts).find(archiver)?.topics).toHaveLength(spec.topics.length)

    const request = { connection, group: archiver, isAbridged: true }
    await call('groups.detail', request)
    await waitFor(async () => expect((await call('groups.detail', request)).summary.memberCount).toBe(3), 300_000)
    const bytesBefore = cluster.traffic().responseBytes
    const detail = await call('groups.detail', request)
    expect(cluster.traffic().responseBytes).toBe(bytesBefore)
    expect(detail).toMatchObject({ partitions: { length: 500 }, abridged: { partitions: 5_000, committedTopics: 500 } })
    const sum = (numbers: readonly number[]) => numbers.reduce((total, it) => total + it, 0)
    const totals = detail.members.flatMap(it => it.totals ?? [])
    expect(sum(totals.map(it => it.partitions))).toBe(5_000)
    expect(sum(totals.map(({ lag }) => (lag.kind === 'exact' ? lag.records : 0)))).toBe(knownRecords(detail.summary.lag))
    expect(Math.max(...detail.partitions.map(it => it.lag ?? 0))).toBe(detail.summary.worstLag?.lag)
    expect(countBytes(detail)).toBeLessThan(150_000)
    expect(countBytes(await call('findings.group', request))).toBeLessThan(40_000)
    const lagItems = collect<LagItem>(stream('groups.lag', request, abort.signal))
    await waitFor(() => expect(lagItems[0]).toMatchObject({ history: { partitions: { length: 500 }, omittedPartitions: 4_500 } }))
    expect((await call('groups.detail', { connection, group: archiver })).partitions).toHaveLength(5_000)
    abort.abort()
  })
})

it('a small cluster sends an idle group once', () => {
  const topics = [{ name: 'orders', partitions: 2 }]
  const groups = [{ name: 'billing', topics: ['orders'], behavior: 'caught-up' as const }]
  return simulateLargeWorkbench({ topics, groups }, async ({ workbench: { stream, connection }, sleep }) => {
    const abort = new AbortController()
    const parts = collect(stream('groups.watch', { connection }, abort.signal))
    collect(stream('findings.watch', { connection }, abort.signal))
    await sleep(15_000)
    expect(assemble(parts).groups).toMatchObject([{ topics: ['orders'], isChecked: true, finding: null, memberCount: 1 }])
    parts.length = 0
    await sleep(5_000)
    expect(parts).toEqual([])
    abort.abort()
  })
})
