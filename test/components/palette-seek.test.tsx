import { screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import { addRecordSearch } from '../../src-renderer/app/palette/record-search.ts'
import { useSeekActions } from '../../src-renderer/app/palette/use-seek-actions.ts'
import { findActiveRoute, openPage } from '../../src-renderer/navigation/tabs.ts'
import { renderComponent } from './harness/render.tsx'
import { listTopics } from './harness/topics.ts'

function Items({ text }: { readonly text: string }) {
  const seek = useSeekActions('local', text)
  const actions = addRecordSearch([], ['Manual', []], { connection: 'local', text, seek }).flatMap(([, items]) => items)
  return actions.map(({ label, hint, run }) => (
    <button key={label} type="button" onClick={run}>
      {label}: {hint}
    </button>
  ))
}

async function renderItems(text: string) {
  const topics = listTopics('orders', 'refunds')
  const changed = topics.changed.map(topic => ({ ...topic, partitionCount: 2 }))
  const rendered = await renderComponent(<Items text={text} />, { 'topics.watch': [{ ...topics, changed }] })
  openPage({ kind: 'topic', connection: 'local', topic: 'orders', view: 'messages' })
  return rendered
}

const [time, search] = [/: records of orders/, /^Find in all topics/]

it.each([
  ['failed: refunds-1@1204', [/^refunds-1 @ 1,204: record$/, search]],
  ['offset 7', [/^orders-0 @ 7/, /^orders-1 @ 7/, search]],
  ['1:39', [/^orders-1 @ 39/, time, search]],
  ['2026-01-08', [time, search]],
  ['1767225600123', [search, time]],
])('offers for %j: %s', async (text, labels) => {
  await renderItems(text)
  const readLabels = () => screen.getAllByRole('button').map(button => button.textContent)
  await expect.poll(readLabels).toEqual(labels.map(label => expect.stringMatching(label)))
})

it.each([
  ['refunds-1@5', { topic: 'refunds', at: { partition: 1, offset: 5 }, shown: { selected: '1:5' } }],
  [
    'refunds 2026-01-01T00:00Z to 2026-01-01T00:01Z',
    { topic: 'refunds', shown: { start: 'between', timestampMs: Date.UTC(2026, 0), untilMs: Date.UTC(2026, 0, 1, 0, 1) } },
  ],
])('opens %j', async (text, route) => {
  const { user } = await renderItems(text)
  await user.click(await screen.findByRole('button', { name: /: record/ }))
  expect(findActiveRoute()).toMatchObject(route)
})
