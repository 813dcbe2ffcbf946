import { screen, waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { ClusterStatus } from '../../src-main/contract/views/cluster.ts'
import { useStatusSubscription } from '../../src-renderer/common/cluster/cluster-state.ts'
import { GroupsPage } from '../../src-renderer/features/groups/groups-page.tsx'
import { listGroups } from './harness/groups.ts'
import { listNames } from './harness/large-lists.ts'
import { renderComponent } from './harness/render.tsx'

function PageInShell() {
  useStatusSubscription('local')
  return <GroupsPage connection="local" />
}

const toStatus = (status: Partial<ClusterStatus>) =>
  ({ connection: 'local', reachable: true, asOfMs: 600_000, ...status }) as ClusterStatus
const readRow = (group: string) => screen.getByRole('row', { name: new RegExp(`^${group}`) }).textContent

it('tells groups that are not checked from healthy ones, and applies changes', async () => {
  const { bridge } = await renderComponent(<PageInShell />, {
    'cluster.status': [toStatus({})],
    'groups.lagLines': [],
    'groups.watch': [listGroups({ group: 'healthy' }, { group: 'unread', asOfMs: null, isChecked: false })],
  })
  await screen.findByText('2 groups')
  expect(readRow('healthy')).toContain('none')
  expect(readRow('unread')).toContain('not checked yet')
  expect(screen.queryByText('Updated')).toBeNull()
  const finding = { id: 'member-stuck', level: 'problem', sentence: 'It is stuck.', evidence: '', hasBadge: true } as const
  bridge.emit('groups.watch', { ...listGroups({ group: 'unread', finding }), removed: ['healthy'] })
  await screen.findByText('1 group')
  expect(readRow('unread')).toContain('It is stuck.')
})

it('shows the progress and the ages in a large cluster, and has its visible rows sampled first', async () => {
  const progress = { groups: 300, unreadGroups: 100, lagAsOfMs: 370_000, topicsAsOfMs: 575_000 }
  const asOfMs = Date.now() - 100_000
  const { bridge } = await renderComponent(<PageInShell />, {
    'cluster.status': [toStatus({ progress })],
    'cluster.show': null,
    'groups.lagLines': [],
    'groups.watch': [
      listGroups(
        ...listNames('group')
          .slice(0, 300)
          .map(group => ({ group, asOfMs })),
      ),
    ],
  })
  await screen.findByText('Lag read for 200 of 300 groups…')
  expect(screen.getAllByText(/^2 min.* ago$/).length).toBeGreaterThan(0)
  await waitFor(() => expect(bridge.inputs('cluster.show')[0]?.groups?.length).toBeLessThan(50))
  bridge.emit('cluster.status', toStatus({ progress: { ...progress, unreadGroups: 0 } }))
  await screen.findByText('Lags are up to 4 min old, the topic list up to 30 s.')
})

it.each([
  ['lag>100', ['big', 'partial']],
  ['lag >= 1,000', ['big']],
  ['lag<500', ['small', 'zero']],
  ['lag=0', ['zero']],
  ['lag>0 sm', ['small']],
  ['big lag>', ['big']],
])('filters by %s, and takes no unknown or partial lag for a small one', async (text, expected) => {
  const groups = listGroups(
    { group: 'big', lag: { kind: 'exact', records: 1_000 } },
    { group: 'partial', lag: { kind: 'at-least', records: 200 } },
    { group: 'small', lag: { kind: 'exact', records: 100 } },
    { group: 'zero', lag: { kind: 'exact', records: 0 } },
    { group: 'unread', lag: { kind: 'unknown' } },
  )
  const responses = { 'cluster.status': [toStatus({})], 'groups.lagLines': [], 'groups.watch': [groups] }
  const { user } = await renderComponent(<PageInShell />, responses)
  await user.type(await screen.findByPlaceholderText('Filter groups, e.g. lag>100'), text)
  const names = screen.getAllByRole('row').flatMap(row => row.textContent.match(/^(big|partial|small|zero|unread)/g) ?? [])
  expect(names).toEqual(expected)
})
