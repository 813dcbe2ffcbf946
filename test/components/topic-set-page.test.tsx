import { act, screen, waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import { create } from 'zustand'
import type { ScanProgress } from '../../src-main/contract/views/search.ts'
import { createGap } from '../../src-main/shared/gaps.ts'
import { listPlanGaps } from '../../src-main/shared/plan-gaps.ts'
import { MessagesView } from '../../src-renderer/features/messages/messages-view.tsx'
import { saveUiState } from '../../src-renderer/preferences/preferences.ts'
import { discardState, TabScopeContext } from '../../src-renderer/tab-state/tab-state.ts'
import { row } from '../helpers/data/record-rows.ts'
import { localConnection } from './harness/connections.ts'
import { renderComponent } from './harness/render.tsx'

const scope = { tabId: 'tab', page: 'page', visit: 'visit' }
const fromMs = Date.UTC(2026, 0)
const range = { topic: 'orders', partition: 0, fromOffset: 0, toOffset: 10 }
const match = row(0, 3, { topic: 'orders', timestampMs: fromMs })
const progress: ScanProgress = {
  kind: 'progress',
  partitions: [{ ...range, nextOffset: 0 }],
  remaining: [range],
  topicCount: 2,
  offsetsTotal: 10,
  offsetsDone: 0,
  scanned: 0,
  matched: 0,
  undecodable: 0,
  firstProblem: null,
  bytes: 0,
  tookMs: 1,
  coverage: { gaps: [] },
  explanation: { terms: [], hints: [] },
}

async function startSearch() {
  const useMounted = create(() => ({ isMounted: true }))
  const link = {
    connection: 'staging',
    topics: { kind: 'all' },
    at: undefined,
    shown: { query: 'A-1', origin: 'orders:0:3' },
  } as const
  const Page = () => useMounted().isMounted && <MessagesView {...link} withInspector={list => list} />
  const rendered = await renderComponent(
    <TabScopeContext value={scope}>
      <Page />
    </TabScopeContext>,
    {
      'topics.watch': [],
      'saved.watch': [],
      'topicSet.scan': [],
      'topicSet.histogram': { fromMs, toMs: fromMs, bucketMs: 1, counts: [], total: 0, missing: [] },
    },
    { connections: [{ ...localConnection, id: 'staging' }] },
  )
  await waitFor(() => expect(rendered.bridge.isRunning('topicSet.scan')).toBe(true))
  return { ...rendered, setMounted: (isMounted: boolean) => act(() => useMounted.setState({ isMounted })) }
}

const rest = { topic: 'clicks', partition: 0, fromOffset: 0, toOffset: 5_000 }
const plan = { partial: { topics: ['clicks'], records: 5_000, bytes: 1e9 }, late: null, plannedBytes: 1, aroundMs: [fromMs] }
const plannedEnd = {
  ...progress,
  kind: 'done',
  reason: 'range-done',
  message: null,
  remaining: [rest],
  offsetsTotal: 5_010,
  offsetsDone: 10,
  scanned: 10,
  plan,
  coverage: { gaps: listPlanGaps(plan) },
} as const

it('names the topics that it has read in part, and adds the matches of the rest on request', async () => {
  const { bridge, user } = await startSearch()
  expect(bridge.inputs('topicSet.scan')).toMatchObject([{ plan: {}, origin: { topic: 'orders', partition: 0, offset: 3 } }])
  bridge.emit('topicSet.scan', { kind: 'hits', rows: [match] })
  bridge.emit('topicSet.scan', plannedEnd)
  await screen.findByText(/^The topic clicks was searched only in part, which leaves out up to 5,000 records \(about 1/)
  expect(screen.queryByRole('button', { name: 'Search newer records' })).toBeNull()
  screen.getByTitle('1 found in 10 records')
  await user.click(screen.getByRole('button', { name: 'Search the rest' }))
  await waitFor(() => expect(bridge.inputs('topicSet.scan')[1]).toMatchObject({ ranges: [rest], plan: { extent: 'range' } }))
  bridge.emit('topicSet.scan', { kind: 'hits', rows: [{ ...match, topic: 'clicks' }] })
  bridge.emit('topicSet.scan', { ...plannedEnd, remaining: [], plan: { ...plan, partial: null }, coverage: { gaps: [] } })
  await screen.findByText('2 matches in 2 topics.')
  expect(screen.queryByText(/searched only in part/)).toBeNull()
})

it('claims no more than it has searched, and reads the same parts for a narrower query', async () => {
  const { bridge, user } = await startSearch()
  bridge.emit('topicSet.scan', plannedEnd)
  await screen.findByText('No matches in the records that were searched')
  const box = screen.getAllByRole('combobox')[0] as HTMLElement
  await user.type(box, ' paid{Enter}')
  await waitFor(() => expect(bridge.inputs('topicSet.scan')[1]).toMatchObject({ plan: { aroundMs: [fromMs] }, origin: {} }))
  await user.clear(box)
  await user.type(box, 'B-2{Enter}')
  await waitFor(() => expect(bridge.inputs('topicSet.scan').at(-1)).toMatchObject({ plan: { aroundMs: [] }, origin: undefined }))
})

it('searches again with a changed decoder', async () => {
  const { bridge } = await startSearch()
  act(() => saveUiState('decoders.staging.orders', '{"key":"auto","value":"hex"}'))
  await waitFor(() =>
    expect(bridge.inputs('topicSet.scan')[1]?.decoders).toEqual([{ topic: 'orders', keyDecoder: 'auto', valueDecoder: 'hex' }]),
  )
})

it('shows early matches and gaps at once, and resumes with room for the matches that it will find again', async () => {
  const { bridge, user } = await startSearch()
  const gaps = ['a', 'b', 'c', 'd', 'e'].map(topic => createGap('unreachable', { topic, detail: 'it has no leader' }))
  bridge.emit('topicSet.scan', { ...progress, earlyRows: [match], coverage: { gaps } })
  await screen.findByText('1 match in 1 topic so far.')
  screen.getByText(/no leader \(also affected: b, c, d and 1 more\)/)
  bridge.emit('topicSet.scan', { kind: 'hits', rows: [match, { ...match, topic: 'payments' }] })
  await screen.findByText('2 matches in 2 topics so far.')
  await user.click(screen.getByRole('button', { name: 'Stop' }))
  await user.click(await screen.findByRole('button', { name: 'Resume' }))
  await waitFor(() => expect(bridge.inputs('topicSet.scan')[1]).toMatchObject({ ranges: [range], hitsMax: 1_001 }))
})

it('finishes without the topics that failed, names all of them, and keeps the longest wait', async () => {
  const { bridge } = await startSearch()
  const gaps = ['a', 'b', 'c', 'd', 'e'].map(topic => createGap('unreachable', { topic, detail: 'it has no leader' }))
  bridge.emit('topicSet.scan', { kind: 'hits', rows: [match, { ...match, topic: 'payments', timestampMs: fromMs + 40 }] })
  bridge.emit('topicSet.scan', { ...progress, kind: 'done', reason: 'cluster-failed', message: '', coverage: { gaps } })
  await screen.findByText(/^Done, except for 5 topics/)
  screen.getByText(/The longest wait was 40 ms.*may have further matches/)
  screen.getByText('a, b, c, d, e')
  screen.getByTitle(/^2 found in \d+ records?$/)
})

it('continues a search while its page is unmounted, and cancels it with its tab', async () => {
  const { bridge, setMounted } = await startSearch()
  setMounted(false)
  bridge.emit('topicSet.scan', { kind: 'hits', rows: [match] })
  setMounted(true)
  await screen.findByText('1 match in 1 topic so far.')
  expect(bridge.inputs('topicSet.scan')).toHaveLength(1)
  setMounted(false)
  discardState((_, entry) => entry.isSaved)
  await waitFor(() => expect(bridge.isRunning('topicSet.scan')).toBe(false))
})
