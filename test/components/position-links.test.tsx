import { screen, within } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { Finding, PartitionPosition } from '../../src-main/contract/views/findings.ts'
import type { GroupDetail, GroupPartition } from '../../src-main/contract/views/groups.ts'
import { FindingEvidence } from '../../src-renderer/common/monitoring/finding-evidence.tsx'
import { OffsetsView } from '../../src-renderer/features/groups/offsets-view.tsx'
import { PartitionsView } from '../../src-renderer/features/topics/partitions/partitions-view.tsx'
import { toInspectorRoute } from '../../src-renderer/navigation/record-route.ts'
import { findTab } from '../../src-renderer/navigation/tab-layout.ts'
import { useTabs } from '../../src-renderer/navigation/tabs.ts'
import { groupSummary } from './group-summary.ts'
import { expectAccessible } from './harness/accessibility.ts'
import { clusterOverview, localCluster } from './harness/cluster.ts'
import { renderComponent } from './harness/render.tsx'
import { press } from './harness/steps.ts'
import { describeTopic, listTopics } from './harness/topics.ts'

const atOffset = (offset: number): PartitionPosition => ({ topic: 'orders', partition: 0, offset })

function readRoute() {
  const layout = useTabs.getState()
  return findTab(layout, layout.activeId)?.history.route
}

const expectOpened = (offset: number) => expect(readRoute()).toMatchObject(toInspectorRoute('local', atOffset(offset)))

function renderOffsets(offsets: Partial<GroupPartition> = {}) {
  const partition = { topic: 'orders', partition: 0, committed: 137, startOffset: 20, endOffset: 500, lag: 363, ...offsets }
  const detail = { summary: groupSummary, partitions: [partition] } as unknown as GroupDetail
  return renderComponent(<OffsetsView connection="local" detail={detail} />, {})
}

it.each([
  ['137', 137],
  ['20', 20],
  ['500', 499],
])('opens a record from the offset %s of a group', async (name, offset) => {
  const { user } = await renderOffsets()
  await press(user, name)
  expectOpened(offset)
})

it('selects a row on a click beside its links, and opens its committed offset on Enter', async () => {
  const { user } = await renderOffsets()
  const routeBefore = readRoute()
  await user.click(screen.getByText('363'))
  screen.getByRole('row', { selected: true })
  expect(readRoute()).toEqual(routeBefore)
  await expectAccessible(screen.getByRole('grid'))
  await user.keyboard('{Enter}')
  expectOpened(137)
})

it.each([
  ['a group that has caught up', { committed: 500 }, ['20', '500']],
  ['a committed offset past the end', { committed: 600 }, ['20', '500']],
  ['an empty partition', { startOffset: 500 }, []],
  ['unknown bounds', { startOffset: null, endOffset: null }, ['137']],
])('links only offsets that lead to a record, with %s', async (_, offsets, links) => {
  await renderOffsets(offsets)
  const row = screen.getByRole('row', { name: /orders/ })
  expect(
    within(row)
      .queryAllByRole('button')
      .map(it => it.textContent),
  ).toEqual(links)
})

it.each([
  ['20', 20],
  ['500', 499],
  ['480', 480],
])('opens a record from the offset %s of a partition', async (name, offset) => {
  const detail = describeTopic('orders', 1)
  const partitions = detail.partitions.map(it => ({ ...it, startOffset: 20, endOffset: 500, lastStableOffset: 480 }))
  const { user } = await renderComponent(<PartitionsView connection="local" topic="orders" partition={undefined} />, {
    'local.watch': [localCluster],
    'cluster.overview': clusterOverview,
    'topics.watch': [listTopics('orders')],
    'topics.detail': { ...detail, partitions },
    'topics.reassignments': [[]],
  })
  await user.click(await screen.findByRole('button', { name }))
  expectOpened(offset)
})

it.each([
  ['It is stuck at old-orders-0 @ 12, orders-0 @ 120 and orders-0 @ 12.', ''],
  ['It has failed 5 times.', ' See orders-0 @ 12.'],
])('links the record of a finding with the evidence “%s”', async (evidence, addition) => {
  const finding = { evidence, about: { kind: 'group', group: 'billing', records: [atOffset(12)] } } as unknown as Finding
  const { user } = await renderComponent(
    <p role="note">
      <FindingEvidence connection="local" finding={finding} />
    </p>,
    {},
  )
  const note = screen.getByRole('note')
  expect(note.textContent).toBe(evidence + addition)
  await user.click(within(note).getByRole('button'))
  expectOpened(12)
})
