import { expect, it } from 'vitest'
import type { WatchCondition } from '../../../src-main/contract/calls/watches.ts'
import type { WatchState } from '../../../src-main/contract/views/watches.ts'
import type { ClusterSpec } from '../../helpers/clusters/large-cluster/cluster-model.ts'
import { simulateLargeWorkbench } from '../../helpers/clusters/large-cluster/simulate-large-cluster.ts'

const spec: ClusterSpec = {
  brokers: 1,
  topics: [{ name: 'orders', partitions: 2, recordsPerSecond: 100 }],
  groups: [
    { name: 'busy', topics: ['orders'] },
    { name: 'billing', topics: ['orders'], behavior: 'stuck', initialLag: 10 },
  ],
}
const conditions: readonly WatchCondition[] = [
  { kind: 'problem' },
  { kind: 'caught-up', group: 'busy' },
  { kind: 'caught-up', group: 'billing' },
  { kind: 'lag', group: 'busy', limit: 300 },
]

it('watches a remote cluster that no window shows, and reports each event once', () =>
  simulateLargeWorkbench(spec, async ({ workbench: { call, stream, connection }, sleep }) => {
    for (const condition of conditions) await call('watches.start', { connection, id: JSON.stringify(condition), condition })
    await sleep(360_000)
    const states = stream('watches.state', {}, new AbortController().signal)[Symbol.asyncIterator]()
    const { notifications } = (await states.next()).value as WatchState
    expect(notifications.map(({ title }) => title).toSorted(), JSON.stringify(notifications)).toEqual([
      'The lag of busy is above 300',
      'billing needs attention',
      'busy has caught up',
    ])
  }))
