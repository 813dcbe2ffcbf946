import { act, screen, waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import { create } from 'zustand'
import type { ScanProgress } from '../../src-main/contract/views/search.ts'
import { createGap } from '../../src-main/shared/gaps.ts'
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
  const link = { connection: 'staging', topics: { kind: 'all' }, at: undefined, shown: { query: 'A-1' } } as const
  const Page = () => useMounted().isMounted && <MessagesView {...link} withInspector={list => list} />
  const rendered = await renderComponent(
    <TabScopeContext value={scope}>
      <Page />
    </TabScopeContext>,
    {
      'topics.watch': [],
      'saved.watch': [],
      'topicSet.scan': [],
      'topicSet.plan': { fromMs, periodMs: 3_600_000, rest: { records: 5_000, bytes: 2 ** 30 } },
      'topicSet.histogram': { fromMs, toMs: fromMs, bucketMs: 1, counts: [], total: 0, missing: [] },
    },
    { connections: [{ ...localConnection, id: 'staging' }] },
  )
  await waitFor(() => expect(rendered.bridge.isRunning('topicSet.scan')).toBe(true))
  return { ...rendered, setMounted: (isMounted: boolean) => act(() => useMounted.setState({ isMounted })) }
}

it('searches only the planned period until the user requests the rest, with the chosen decoders', async () => {
  const { bridge, user } = await startSearch()
  await screen.findByText(/covers the last 1 h.*5,000 older records \(about 1/)
  await user.click(screen.getByRole('button', { name: 'Search all records' }))
  await waitFor(() =>
    expect(bridge.inputs('topicSet.scan').map(it => it.start)).toMatchObject([
      { kind: 'time', timestampMs: fromMs },
      { kind: 'oldest' },
    ]),
  )
  act(() => saveUiState('decoders.staging.orders', '{"key":"auto","value":"hex"}'))
  await waitFor(() =>
    expect(bridge.inputs('topicSet.scan')[2]?.decoders).toEqual([{ topic: 'orders', keyDecoder: 'auto', valueDecoder: 'hex' }]),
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
})

it('continues a search while its page is unmounted, and cancels it with its tab', async () => {
  const { bridge, setMounted } = await startSearch()
  setMounted(false)
  bridge.emit('topicSet.scan', { kind: 'hits', rows: [match] })
  setMounted(true)
  await screen.findByText('1 match in 1 topic so far.')
  expect([bridge.inputs('topicSet.plan').length, bridge.inputs('topicSet.scan').length]).toEqual([1, 1])
  setMounted(false)
  discardState((_, entry) => entry.isSaved)
  await waitFor(() => expect(bridge.isRunning('topicSet.scan')).toBe(false))
})
