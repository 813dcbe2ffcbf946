// What the rows of groups say in a cluster that is sampled in turns.
import { expect, it } from 'vitest'
import type { DiagnosisUpdate } from '../../../src-main/contract/views/findings.ts'
import { GroupListBuilder, type WatchedGroups } from '../../../src-renderer/bridge/group-list.ts'
import { type GroupSpec, range } from '../../helpers/clusters/large-cluster/cluster-model.ts'
import {
  type SimulatedLargeCluster,
  simulateLargeWorkbench,
} from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'

interface Watched extends SimulatedLargeCluster {
  readonly list: () => WatchedGroups
  readonly diagnosis: () => DiagnosisUpdate | undefined
  readonly show: (groups: string[]) => Promise<unknown>
}

const billing: GroupSpec = { name: 'billing', topics: ['orders'], members: 1 }

/** The archive makes the cluster large, and the busy groups keep the others from being among the worst. */
function watch(groups: readonly GroupSpec[], play: (watched: Watched) => Promise<void>): Promise<void> {
  const busy = range(26).map(index => ({ name: `busy-${index}`, topics: ['clicks'] }))
  const topics = [
    { name: 'archive', partitions: 7_000 },
    { name: 'clicks', partitions: 1, recordsPerSecond: 100_000 },
    { name: 'invoices', partitions: 12, initialEnd: 10_000 },
    { name: 'orders', partitions: 6, recordsPerSecond: 10 },
  ]
  return simulateLargeWorkbench({ topics, groups: [...busy, ...groups] }, async simulated => {
    const { call, stream, connection } = simulated.workbench
    const abort = new AbortController()
    const builder = new GroupListBuilder()
    let diagnosis: DiagnosisUpdate | undefined
    const read = async <Item>(items: AsyncIterable<Item>, take: (item: Item) => void) => {
      for await (const item of items) take(item)
    }
    void read(stream('groups.watch', { connection }, abort.signal), part => builder.add(part))
    void read(stream('findings.watch', { connection }, abort.signal), update => (diagnosis = update))
    await play({
      ...simulated,
      list: () => builder.current(),
      diagnosis: () => diagnosis,
      show: names => call('cluster.show', { connection, groups: names, topics: [] }),
    }).finally(() => abort.abort())
  })
}

it('counts the groups as unchecked whose offsets a silent broker withholds', () =>
  watch([billing], async ({ cluster, list, diagnosis, waitFor }) => {
    await waitFor(() => expect(list().find('billing')?.isChecked).toBe(true))
    cluster.conditions.slowBroker = { id: 2, delayMs: 600_000 }
    await waitFor(() => expect(list().find('billing')?.lag.kind).not.toBe('exact'), 180_000)
    await waitFor(() => expect(list().find('billing')?.isChecked).toBe(false), 30_000)
    expect(diagnosis()?.verdict?.rest).toMatch(/not been checked yet/)
    cluster.conditions.slowBroker = undefined
    await waitFor(() => expect(list().find('billing')?.isChecked).toBe(true), 300_000)
  }))

it('reads the time lag of the visible rows first, whatever the others have spent', () => {
  const abandoned = range(200).map(
    (index): GroupSpec => ({ name: `old-${index}`, topics: ['invoices'], behavior: 'abandoned', initialLag: 100 + index }),
  )
  return watch(abandoned, async ({ list, show, sleep }) => {
    const visible = abandoned.slice(0, 20).map(it => it.name)
    await sleep(30_000)
    for (let second = 0; second < 30; second += 3) await Promise.all([show(visible), sleep(3_000)])
    expect(visible.filter(name => list().find(name)?.lagMs === null)).toEqual([])
  })
})

it('shows a lower bound for a group that also consumes a topic that the user may not describe', () =>
  watch([{ ...billing, topics: ['orders', 'invoices'] }], async ({ cluster, list, waitFor }) => {
    await waitFor(() => expect(list().find('billing')?.lag.kind).toBe('exact'))
    cluster.conditions.permissions = { topics: ['archive', 'clicks', 'orders'] }
    await waitFor(() => expect(list().find('billing')?.topics).toEqual(['orders']), 600_000)
    await waitFor(() => expect(list().find('billing')?.lag.kind).not.toBe('exact'), 600_000)
  }))

it("does not trust a timestamp that is ahead of this machine's clock", () =>
  watch([{ ...billing, behavior: 'stuck' }], async ({ clock, list, sleep, waitFor }) => {
    clock.jump(-3_600_000)
    await sleep(30_000)
    expect(list().find('billing')).toMatchObject({ lagMs: null })
    await waitFor(() => expect(list().find('billing')?.finding?.id).toBe('member-stuck'), 300_000)
  }))
