import { renderHook, screen, waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import { type SavedFileState, savedView, type SavedView } from '../../src-main/contract/calls/saved.ts'
import { MessagesView } from '../../src-renderer/features/messages/messages-view.tsx'
import { useOwnQueries } from '../../src-renderer/features/messages/views/own-queries.ts'
import { saveUiState, usePreferences } from '../../src-renderer/preferences/preferences.ts'
import { expectAccessible } from './harness/accessibility.ts'
import { neverRespond } from './harness/fake-bridge.ts'
import { renderComponent } from './harness/render.tsx'
import { fill, press } from './harness/steps.ts'

const large = savedView.parse({
  name: 'Large',
  topic: 'orders',
  from: '-1h',
  query: 'total>100',
  columns: ['timestamp', 'total'],
  order: { by: 'total', descending: true },
  valueDecoder: 'cbor',
})

function open(name: string, view: SavedView = large, isChosen = true) {
  const file = { records: [], searches: [], views: [view], warnings: [], path: '/team.yaml', isChosen, problem: null }
  const page = (
    <MessagesView connection="local" topic="orders" at={undefined} shown={{ view: name }} withInspector={list => list} />
  )
  return renderComponent(page, {
    'saved.watch': [file],
    'saved.changeAnyView': null,
    'records.open': neverRespond,
    'records.scan': [],
    'records.histogram': neverRespond,
    'topics.watch': [],
    'topics.detail': neverRespond,
    'records.topicSchemas': neverRespond,
  })
}

const chooseEntry = async (user: Parameters<typeof press>[0], name: string | RegExp) => {
  await press(user, /^Saved views/)
  await user.click(await screen.findByRole('menuitem', { name }))
}

it("changes and saves an open view without touching the user's own columns and decoders", async () => {
  const { bridge, user } = await open('Large')
  saveUiState('fields.local.orders', '["city"]')
  saveUiState('decoders.local.orders', '{"key":"auto","value":"text"}')
  const readLastScan = () => bridge.inputs('records.scan').at(-1)
  await waitFor(() => expect(readLastScan()).toMatchObject({ fields: ['total'], valueDecoder: 'cbor', start: { kind: 'time' } }))
  await press(user, 'View')
  await press(user, 'Columns')
  await user.click(await screen.findByRole('menuitemcheckbox', { name: /^Offset/ }))
  await user.keyboard('{Escape}{Escape}')
  await chooseEntry(user, 'Save this view…')
  await expectAccessible(screen.getByRole('dialog'))
  await press(user, 'Replace view')
  expect(bridge.inputs('saved.changeAnyView')).toEqual([
    { before: large, after: { ...large, columns: ['timestamp', 'offset', 'total'] } },
  ])
  await chooseEntry(user, /^Close Large/)
  await waitFor(() => expect(readLastScan()).toMatchObject({ fields: ['city', 'total'], valueDecoder: 'text' }))
  expect(Object.keys(usePreferences.getState().preferences.window)).toEqual(['fields.local.orders', 'decoders.local.orders'])
})

it.each(['js: true', '/(a+)+$/'])('runs %s from a view only after Enter', async query => {
  const { bridge, user } = await open('Large', { ...large, query })
  await waitFor(() => expect(bridge.inputs('records.open')).not.toEqual([]))
  expect(bridge.inputs('records.scan')).toEqual([])
  await user.keyboard('{Enter}')
  await waitFor(() => expect(bridge.inputs('records.scan')).toHaveLength(1))
})

it.each([
  ['/^A-\\d+/', 1],
  ['js: true', 0],
])('opens %s from the user’s own file with %i searches', async (query, searches) => {
  const { bridge } = await open('Large', { ...large, query }, false)
  await screen.findByDisplayValue(query)
  await waitFor(() => expect([...bridge.inputs('records.open'), ...bridge.inputs('records.scan')]).not.toEqual([]))
  expect(bridge.inputs('records.scan')).toHaveLength(searches)
})

it('trusts a regular expression in a shared file once the user has saved it, until someone changes it', async () => {
  const view = { ...large, query: '/^A-/' }
  const { user } = await open('Large', view)
  const { result } = renderHook(useOwnQueries)
  const file = { isChosen: true } as SavedFileState
  expect(result.current.mustWait(view, file)).toBe(true)
  await chooseEntry(user, 'Save this view…')
  await press(user, 'Replace view')
  await waitFor(() => expect(result.current.mustWait(view, file)).toBe(false))
  expect(result.current.mustWait({ query: '/(a+)+$/' }, file)).toBe(true)
})

it('says that a linked view is missing, and renames and deletes another', async () => {
  const { bridge, user } = await open('Gone')
  await screen.findByText('There is no saved view named Gone')
  await chooseEntry(user, 'Manage views…')
  await press(user, 'Rename Large')
  await fill(user, 'Name', 'Big')
  await press(user, 'Rename view')
  await press(user, 'Delete Large')
  await press(user, 'Delete view')
  expect(bridge.inputs('saved.changeAnyView')).toEqual([
    { before: large, after: { ...large, name: 'Big' } },
    { before: large, after: null },
  ])
})

it('saves no columns that the user has not chosen', async () => {
  const { bridge, user } = await open('Large', { ...large, columns: null, order: null })
  await chooseEntry(user, 'Save this view…')
  await press(user, 'Replace view')
  await press(user, 'View')
  await press(user, 'Columns')
  await user.click(await screen.findByRole('menuitemcheckbox', { name: /^Offset/ }))
  await user.keyboard('{Escape}{Escape}')
  await chooseEntry(user, 'Save this view…')
  await press(user, 'Replace view')
  const plain = { ...large, columns: null, order: null }
  expect(bridge.inputs('saved.changeAnyView').map(({ after }) => after)).toEqual([plain, { ...plain, hiddenColumns: ['offset'] }])
})
