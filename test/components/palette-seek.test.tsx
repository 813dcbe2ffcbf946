import { act, screen } from '@testing-library/react'
import { useState } from 'react'
import { expect, it } from 'vitest'
import { setPaletteOpen } from '../../src-renderer/app/overlays.ts'
import { Palette } from '../../src-renderer/app/palette/palette.tsx'
import { addRecordSearch } from '../../src-renderer/app/palette/record-search.ts'
import { useSeekActions } from '../../src-renderer/common/seek/use-seek-actions.ts'
import { findActiveRoute, openPage, useActiveRoute } from '../../src-renderer/navigation/tabs.ts'
import { foreignConnection, localConnection } from './harness/connections.ts'
import { neverRespond } from './harness/fake-bridge.ts'
import { renderComponent } from './harness/render.tsx'
import { describeTopic, listTopics } from './harness/topics.ts'

function Items({ text, connection = 'local' }: { readonly text: string; readonly connection?: string }) {
  const route = useActiveRoute()
  const [nowMs] = useState(Date.now)
  const seek = useSeekActions(connection, { text, defaultTopic: route?.kind === 'topic' ? route.topic : undefined, nowMs })
  const actions = addRecordSearch([], ['Manual', []], { connection, text, seek }).flatMap(([, items]) => items)
  return actions.map(({ label, hint, run }) => (
    <button key={label} type="button" onClick={run}>
      {label}: {hint}
    </button>
  ))
}

async function renderItems(text: string) {
  const topics = listTopics('orders', 'refunds')
  const changed = topics.changed.map(topic => ({ ...topic, partitionCount: 2 }))
  const detail = describeTopic('orders', 2)
  const partitions = detail.partitions.map(it => ({ ...it, endOffset: 10 + 10 * it.partition }))
  const rendered = await renderComponent(<Items text={text} />, {
    'topics.watch': [{ ...topics, changed }],
    'topics.detail': { ...detail, partitions },
  })
  openPage({ kind: 'topic', connection: 'local', topic: 'orders', view: 'messages' })
  return rendered
}

const [time, search] = [/: records of orders/, /^Find in all topics/]

it.each([
  ['failed: refunds-1@1204', [/^refunds-1 @ 1204: record$/, search]],
  ['offset 7', [/^orders-0 @ 7/, /^orders-1 @ 7/, search]],
  ['offset 10', [/^orders-1 @ 10/, search]],
  ['offset 20', [search]],
  ['failed on invoices partition 1 offset 4', [search, /^orders-1 @ 4: if the open topic is meant/]],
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
  ['refunds-1@5..9', { topic: 'refunds', shown: { start: 'offset', offset: '1:5..9' } }],
  ['10..19', { topic: 'orders', shown: { start: 'offset', offset: '0:10..19 1:10..19' } }],
  [
    'refunds 2026-01-01T00:00Z to 2026-01-01T00:01Z',
    { topic: 'refunds', shown: { start: 'between', timestampMs: Date.UTC(2026, 0), untilMs: Date.UTC(2026, 0, 1, 0, 1) } },
  ],
])('opens %j', async (text, route) => {
  const { user } = await renderItems(text)
  await user.click(await screen.findByRole('button', { name: /: record/ }))
  expect(findActiveRoute()).toMatchObject(route)
})

it('offers a record of the local cluster, and connects to no other', async () => {
  const watched: string[] = []
  const connections = [localConnection, foreignConnection, { ...foreignConnection, id: 'unopened' }]
  const watchTopics = ({ connection }: { readonly connection: string }) => {
    watched.push(connection)
    return [listTopics(connection === 'local' ? 'invoices' : 'orders')]
  }
  const items = <Items text="invoices-0@4" connection={foreignConnection.id} />
  const { user } = await renderComponent(items, { 'topics.watch': watchTopics }, { connections })
  await user.click(await screen.findByRole('button', { name: `invoices-0 @ 4: on ${localConnection.name}` }))
  expect(findActiveRoute()).toMatchObject({ connection: 'local', topic: 'invoices' })
  expect(watched).not.toContain('unopened')
})

it('keeps the lines of a pasted log apart', async () => {
  const { user } = await renderComponent(<Palette />, {
    'topics.watch': [listTopics('orders', 'refunds')],
    'marks.watch': [],
    'saved.watch': [],
    'sampleShop.watch': [],
    'snapshots.watch': [],
    'registry.subjects': neverRespond,
    'local.security': neverRespond,
    'app.prepareWorker': neverRespond,
  })
  act(() => {
    openPage({ kind: 'topic', connection: 'local', topic: 'orders', view: 'messages' })
    setPaletteOpen(true)
  })
  await user.click(await screen.findByRole('combobox'))
  await user.paste('Seeking to offset 77 for partition orders-0\nBackoff exhausted for refunds-0@5\n')
  await screen.findByRole('option', { name: /^refunds-0 @ 5/ })
  await screen.findByRole('option', { name: /^orders-0 @ 77/ })
})

it('puts a record before a page whose name matches the words of its error', () => {
  const action = { label: 'orders-1 @ 4', hint: 'record', run: () => undefined }
  const seek = { records: [action], alternatives: [], time: undefined, problems: [], namesPosition: true }
  const text = 'cannot read orders-1 at offset 4'
  const sections = addRecordSearch([['Pages', [{ ...action, label: text }]]], ['Manual', []], { connection: 'local', text, seek })
  expect(sections[0]?.[1][0]).toBe(action)
})
