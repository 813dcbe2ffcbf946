import { screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import { SideTree } from '../../src-renderer/app/sidebar/sidebar-tree.tsx'
import { listGroups } from './harness/groups.ts'
import { renderComponent } from './harness/render.tsx'
import { listTopics } from './harness/topics.ts'

it('expands the internal topics of a Streams application by mouse, and collapses them by keyboard', async () => {
  const { user } = await renderComponent(<SideTree />, {
    'topics.watch': [listTopics('orders', 'shippers-a-changelog', 'shippers-a-repartition')],
    'groups.watch': [listGroups({ group: 'shippers' })],
    'marks.watch': [],
    'app.prepareWorker': null,
  })
  const changelog = { name: /^shippers-a-changelog/ }
  const entry = await screen.findByRole('treeitem', { name: 'shippers: 2 internal topics of Kafka Streams', expanded: false })
  expect(screen.queryByRole('treeitem', changelog)).toBeNull()
  await user.click(entry)
  expect(screen.getByRole('treeitem', changelog).getAttribute('aria-level')).toBe('3')
  await user.keyboard('{ArrowLeft}')
  expect(screen.queryByRole('treeitem', changelog)).toBeNull()
})
