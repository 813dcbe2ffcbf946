import { act, fireEvent, render, screen, waitFor } from '@testing-library/react'
import { useState } from 'react'
import { expect, it, onTestFinished, vi } from 'vitest'
import { toLag } from '../../src-main/contract/lag.ts'
import type { PastLag } from '../../src-main/contract/views/past-lag.ts'
import { ActiveTab } from '../../src-renderer/bridge/active.ts'
import { TimeChart } from '../../src-renderer/charts/time-chart.tsx'
import { PastLagNote } from '../../src-renderer/common/monitoring/past-lag-note.tsx'
import { usePastLag, usePastLags } from '../../src-renderer/common/monitoring/use-past-lag.ts'
import { LagExplanationPanel } from '../../src-renderer/features/groups/lag/lag-explanation-panel.tsx'
import { texts } from '../../src-renderer/features/groups/texts.ts'
import { useWaitingRecords } from '../../src-renderer/features/groups/waiting-records.tsx'
import { TimelinePage } from '../../src-renderer/features/timeline/timeline-page.tsx'
import { findActiveRoute, openPage, toScope, useTabs } from '../../src-renderer/navigation/tabs.ts'
import { TabScopeContext } from '../../src-renderer/tab-state/tab-state.ts'
import { RecentEventsStrip } from '../../src-renderer/timeline/recent-strip.tsx'
import { useToasts } from '../../src-renderer/widgets/dialogs/toasts.ts'
import { foreignConnection } from './harness/connections.ts'
import { failWith, neverRespond, type Responses } from './harness/fake-bridge.ts'
import { renderComponent } from './harness/render.tsx'

const connection = foreignConnection.id
const stream = 'groups.watchPastLag'
const always = { fromMs: 0, toMs: Number.MAX_SAFE_INTEGER }
const unknowns = { lagMs: null, committedPerSecond: null, appendedPerSecond: null, lags: [] }

function toPast(minutesAgo: readonly number[], rest: Partial<PastLag> = {}): PastLag {
  const samples = minutesAgo.map(minutes => ({ ...unknowns, atMs: Date.now() - minutes * 60_000, lag: toLag(1) }))
  const history = { group: '', partitions: [], restartsAtMs: [], samples }
  return {
    ...always,
    history,
    events: [],
    stalls: [],
    possibleStalls: [],
    activity: [],
    skips: [],
    omissions: [],
    remainingBytes: null,
    isDone: true,
    ...rest,
  }
}

function Chart({ groups }: { readonly groups: readonly string[] }) {
  const [spanMs, setSpanMs] = useState(900_000)
  const pasts = usePastLags(connection, groups, { spanMs, zoom: null })
  return (
    <>
      <button type="button" onClick={() => setSpanMs(3_600_000)}>
        Longer
      </button>
      <p>{pasts[0]?.history?.samples.length} samples</p>
      <PastLagNote connection={connection} pasts={pasts} range={always} />
    </>
  )
}

function Tab({ groups }: { readonly groups: readonly string[] }) {
  const [isActive, setActive] = useState(true)
  return (
    <ActiveTab value={isActive}>
      <button type="button" onClick={() => setActive(!isActive)}>
        Switch
      </button>
      <Chart groups={groups} />
    </ActiveTab>
  )
}

const renderTab = (groups: readonly string[], responses: Responses) =>
  renderComponent(<Tab groups={groups} />, responses, { connections: [foreignConnection] })
const click = async (name: string | RegExp) => void fireEvent.click(await screen.findByRole('button', { name }))

it('keeps the line while a longer range is loading, and stops reading in a hidden tab', async () => {
  const { bridge } = await renderTab(['a'], { [stream]: [toPast([10, 5])] })
  await screen.findByText('2 samples')
  bridge.respond({ [stream]: [] })
  await click('Longer')
  await waitFor(() => expect(bridge.inputs(stream).map(it => it.toMs - it.fromMs)).toEqual([960_000, 3_660_000]))
  await act(async () => bridge.emit(stream, toPast([5], { isDone: false })))
  expect(screen.getByText(/samples/).textContent).toBe('2 samples')
  bridge.emit(stream, toPast([20, 10, 5], { isDone: false }))
  await screen.findByText('3 samples')
  await click('Switch')
  await waitFor(() => expect(bridge.isRunning(stream)).toBe(false))
})

it('downloads beyond the budget only with consent, which covers one range', async () => {
  const overBudget = toPast([], { remainingBytes: 5e7, omissions: [{ ...always, reason: 'budget', message: 'Too large' }] })
  const { bridge } = await renderTab(['a', 'b'], {
    [stream]: ({ group, bytesMax }) => [group === 'a' && bytesMax === null ? overBudget : toPast([1])],
  })
  await screen.findByText('a: Too large.')
  await click(/^Download about \d/)
  await screen.findByText('1 samples')
  await click('Longer')
  await screen.findByText('a: Too large.')
  expect(bridge.inputs(stream).map(it => `${it.group} ${it.bytesMax}`)).toEqual([
    'a null',
    'b null',
    'a 50000000',
    'a null',
    'b null',
  ])
})

it('retries a failure on request, and says in one line what is missing', async () => {
  const { bridge } = await renderTab(['a'], { [stream]: failWith({ code: 'UNREACHABLE', message: 'No broker' }) })
  await screen.findByText('No broker.')
  const omissions = [
    { ...always, reason: 'estimated', message: 'Estimated.' },
    { ...always, reason: 'denied', message: 'Denied.' },
  ] as const
  bridge.respond({ [stream]: [toPast([], { omissions })] })
  await click('Retry')
  expect((await screen.findByText(/^Denied\./)).textContent).toMatch(/^Denied\. To avoid .*Background lag history/)
  await click('1 more')
  await screen.findByText(/^Denied\. Estimated\./)
})

function Moment() {
  const waiting = useWaitingRecords('local')
  return (
    <>
      <button type="button" onClick={() => waiting.open('ledger', [], 1_000.4)}>
        Moment
      </button>
      {waiting.dialog}
    </>
  )
}

it('offers the topics that had lag, and opens their waiting records beside an open tab', async () => {
  const partitions = [
    { topic: 'accounts', partition: 0, committed: 0, endOffset: 12 },
    { topic: 'refunds', partition: 2, committed: 5, endOffset: 15 },
    { topic: 'refunds', partition: 1, committed: 1, endOffset: 4 },
  ]
  await renderComponent(<Moment />, { 'groups.waitingAt': { atMs: 1_000, partitions, missing: [] } })
  const work = { kind: 'topic', connection: 'local', topic: 'refunds', view: 'messages', shown: { draft: 'failed' } } as const
  openPage(work)
  await click('Moment')
  await click('refunds 13 records in 2 partitions')
  const opened = { ...work, shown: { start: 'offset', offset: '1:1..3 2:5..14' } }
  expect(useTabs.getState().tabs.map(tab => tab.history.route)).toEqual([work, opened])
})

it.each([
  [[], /^No records were waiting for ledger/],
  [['Denied.'], /^Cannot show what was waiting for ledger/],
])('tells an empty result from an unknown one: %j', async (missing, title) => {
  await renderComponent(<Moment />, { 'groups.waitingAt': { atMs: 1_000, partitions: [], missing } })
  await click('Moment')
  await screen.findAllByText(title)
  expect(useTabs.getState().tabs).toEqual([])
})

it('shows one toast for the latest click, and none for a cancelled one', async () => {
  const { bridge } = await renderComponent(<Moment />, { 'groups.waitingAt': neverRespond })
  const shown: string[][] = []
  onTestFinished(useToasts.subscribe(({ toasts }) => void shown.push(toasts.map(it => it.detail))))
  await click('Moment')
  for (const detail of ['First.', 'Second.']) {
    bridge.respond({ 'groups.waitingAt': { atMs: 1_000, partitions: [], missing: [detail] } })
    await click('Moment')
    await screen.findAllByText(detail)
  }
  expect(shown).toEqual([['First.'], ['Second.']])
})

const zoom = { fromMs: 600_000, toMs: 700_000 }
const noEvents = { asOfMs: 0, events: [], total: 0, counts: {}, oldestMs: null }

function Explanation() {
  const past = usePastLag('local', 'a', { spanMs: 900_000, zoom })
  return <LagExplanationPanel connection="local" group="a" range={zoom} records={[]} past={past} />
}

/** A member leaves at 400 s, and the lag rises from then on. */
function rebuildIncident({ fromMs, toMs }: typeof zoom): PastLag[] {
  const isRequested = ({ atMs }: { readonly atMs: number }) => atMs >= fromMs && atMs <= toMs
  const samples = [0, 20, 40, 190, 200, 300].map(lag => ({ ...unknowns, atMs: (400 + lag) * 1_000, lag: toLag(lag) }))
  const events = [{ atMs: 400_000, kind: 'left', summary: 'a-1 left' } as const].filter(isRequested)
  const stalls = [{ group: 'a', topic: 't', partition: 3, offset: 7, fromMs: Math.max(fromMs, 400_000), untilMs: toMs }]
  return [toPast([], { history: { ...toPast([]).history, samples: samples.filter(isRequested) }, events, stalls })]
}

it('explains a linked range with what led up to it', async () => {
  await renderComponent(<Explanation />, {
    [stream]: rebuildIncident,
    'findings.group': null,
    'timeline.window': noEvents,
  })
  await screen.findByText('a-1 left')
  await screen.findByText(/1 partition stalled, for up to 5 min/)
  screen.getByText(texts.explanation.openRecord)
})

it('does not offer the record of a stall if it has been deleted', async () => {
  const respond = (range: typeof zoom) =>
    rebuildIncident(range).map(past => ({ ...past, stalls: past.stalls.map(it => ({ ...it, isDeleted: true as const })) }))
  await renderComponent(<Explanation />, { [stream]: respond, 'findings.group': null, 'timeline.window': noEvents })
  await screen.findByText(/1 partition stalled/)
  expect(screen.queryByText(texts.explanation.openRecord)).toBeNull()
})

it('leads from a timeline without events to the group’s rebuilt past', async () => {
  const filter = { group: 'a' }
  openPage({ kind: 'timeline', connection, filter, range: zoom })
  const { id, history } = useTabs.getState().tabs[0] ?? expect.fail('no tab')
  await renderComponent(
    <TabScopeContext value={toScope(id, history)}>
      <TimelinePage connection={connection} filter={filter} />
      <RecentEventsStrip connection={connection} />
    </TabScopeContext>,
    {
      'timeline.window': noEvents,
      'timeline.follow': [],
      'timeline.gaps': [],
      'timeline.lag': neverRespond,
      'cluster.overview': neverRespond,
    },
    { connections: [foreignConnection] },
  )
  await screen.findByText('Show all events')
  screen.getByLabelText(/^Time range: /)
  screen.getByText('No events were recorded while connected')
  await click('Open the group')
  expect(findActiveRoute()).toMatchObject({ kind: 'group', group: 'a', range: zoom })
})

it('updates the tooltip of a chart that has appeared under a resting pointer', () => {
  const toChart = () => <TimeChart label="Lag" series={[]} range={zoom} formatValue={String} />
  const { container, rerender, unmount } = render(toChart())
  onTestFinished(unmount)
  const onMove = vi.fn<(clientX: number) => void>()
  container.addEventListener('mousemove', event => onMove(event.clientX))
  fireEvent.mouseEnter(screen.getByRole('group'), { clientX: 70 })
  rerender(toChart())
  expect(onMove.mock.calls).toEqual([[70]])
})
