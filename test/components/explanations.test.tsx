import { act, screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { Explanation } from '../../src-main/contract/views/explanations.ts'
import { listQuestionActions } from '../../src-renderer/app/palette/question-actions.ts'
import { bestFirst } from '../../src-renderer/app/palette/word-match.ts'
import { useDiagnosisSubscription } from '../../src-renderer/common/monitoring/diagnosis.ts'
import { ExplanationsBar, useQuestionEntries } from '../../src-renderer/common/monitoring/explanations-bar.tsx'
import type { Route } from '../../src-renderer/navigation/pages.ts'
import { findActiveRoute } from '../../src-renderer/navigation/tabs.ts'
import { Menu } from '../../src-renderer/widgets/controls/menu.tsx'
import { failWith } from './harness/fake-bridge.ts'
import { buildFinding } from '../helpers/data/findings.ts'
import { renderComponent } from './harness/render.tsx'

const route = { kind: 'group', connection: 'local', group: 'billing' } as const
const idle: Explanation = {
  id: 'idle-member',
  question: 'nothing',
  sentence: 'billing-2 has no partition.',
  setting: 'num.partitions',
  lab: 'consumer',
  isNotable: true,
  clients: [],
  groups: ['billing'],
  topics: [],
}
const ordering: Explanation = { ...idle, question: 'out-of-order', sentence: 'orders has 3 partitions.', isNotable: false }
const responses = { 'findings.explain': { explanations: [idle, ordering], missing: ['Client settings are unknown.'] } }
const bar = <ExplanationsBar route={route} findings={[buildFinding()]} topics={['orders']} />
const readAnswers = () => screen.getByRole('region', { name: /^Why/ }).textContent

function search(text: string, activeRoute?: Route) {
  const targets = { connection: 'local', groups: ['audit', 'billing'], topics: ['orders', 'messages-eu'], activeRoute }
  return bestFirst([['', listQuestionActions(text, targets)]], text)[0]?.[1][0]
}

it('shows a notable explanation at once, and the others under their question', async () => {
  const { user } = await renderComponent(bar, responses)
  expect((await screen.findByRole('listitem')).textContent).toBe('billing-2 has no partition. num.partitions See the lab')
  await user.click(screen.getByRole('button', { name: 'out of order?' }))
  expect(screen.getByRole('listitem').textContent).toContain(ordering.sentence)
  expect(readAnswers()).toContain(`Possible causes:${ordering.sentence}`)
  expect(readAnswers()).toContain('Client settings are unknown.')
  await user.keyboard('{Escape}')
  expect(screen.getByRole('listitem').textContent).toContain(idle.sentence)
  await user.click(screen.getByRole('button', { name: 'See the lab' }))
  expect(findActiveRoute()).toEqual({ kind: 'labs', lab: 'consumer' })
})

it.each([
  [false, { isEmpty: false, isCramped: false }, false],
  [false, { isEmpty: true, isCramped: false }, true],
  [true, { isEmpty: false, isCramped: false }, true],
  [true, { isEmpty: false, isCramped: true }, false],
])('with an observed cause: %s, below the list %j, is shown: %s', async (isNotable, list, isShown) => {
  const explained = { 'findings.explain': { explanations: [{ ...idle, isNotable }], missing: [] } }
  // The first bar is always shown, and tells when the response has arrived.
  await renderComponent(
    <>
      {bar}
      <ExplanationsBar route={route} findings={[]} topics={[]} list={list} />
    </>,
    explained,
  )
  if (isNotable) await screen.findAllByRole('listitem')
  expect(screen.getAllByRole('group', { name: 'Common questions' })).toHaveLength(isShown ? 2 : 1)
})

it('shows the usual suspects only under their question', async () => {
  const suspects = [{ id: 'queue-full', cause: 'The queue is full.', logLine: 'Queue full', check: 'Call poll().' }]
  const observation = { ...idle, id: 'sent-some', questions: ['nothing'], library: 'librdkafka', suspects } as const
  const { user } = await renderComponent(bar, {
    'findings.explain': { explanations: [], observations: [observation], missing: [] },
  })
  await user.click(screen.getByRole('button', { name: 'not arriving?' }))
  expect((await screen.findByRole('listitem')).textContent).toBe('The queue is full. Look for Queue full. Call poll().')
  expect(readAnswers()).toContain('Usual suspects with librdkafka')
  await user.click(screen.getByRole('button', { name: 'late?' }))
  expect(screen.queryByRole('listitem')).toBeNull()
})

it('opens a hidden bar from a menu', async () => {
  const TopicMenu = () => (
    <Menu entries={useQuestionEntries('local')}>
      <button type="button">More</button>
    </Menu>
  )
  const { user } = await renderComponent(
    <>
      <TopicMenu />
      <ExplanationsBar route={route} findings={[]} topics={[]} list={{ isEmpty: false, isCramped: true }} />
    </>,
    responses,
  )
  await user.click(screen.getByRole('button', { name: 'More' }))
  await user.keyboard('{ArrowDown}{ArrowRight}{Enter}')
  await screen.findByRole('region', { name: 'Why are records not arriving?' })
})

it('answers a question from the palette with the open finding that causes it', async () => {
  const { user } = await renderComponent(bar, responses)
  await screen.findByRole('listitem')
  act(() => search('duplicates', route)?.run())
  expect(readAnswers()).toContain('polls too late')
  expect(readAnswers()).not.toContain('Nothing that')
  await user.click(screen.getByRole('button', { name: 'still here?' }))
  expect(readAnswers()).not.toContain('polls too late')
  expect(readAnswers()).toContain('Nothing that')
})

it("answers with closed findings about the group and its producers, but not with another group's", async () => {
  const close = (key: string, groups: string[], topic: string) =>
    buildFinding({ key, sentence: `[${key}]`, groups, topics: [topic], closed: { atMs: 1, by: 'departure' } })
  const earlier = [
    close('own', ['billing'], 'orders'),
    close('producer', [], 'orders'),
    close('other group', ['audit'], 'orders'),
    close('other topic', [], 'refunds'),
  ]
  function SubscribedBar() {
    useDiagnosisSubscription('local')
    return bar
  }
  const diagnosis = { asOfMs: 1, verdict: null, alarmCount: 0, adviceCount: 0, findings: [], earlier }
  const { user } = await renderComponent(<SubscribedBar />, { ...responses, 'findings.watch': [diagnosis] })
  await user.click(screen.getByRole('button', { name: 'arriving twice?' }))
  await screen.findByText('[own]')
  expect(readAnswers()).toContain('[producer]')
  expect(readAnswers()).not.toContain('[other')
})

it('gives a healthy group one sentence, before any finding that ended long ago', async () => {
  const earlier = [buildFinding({ sentence: '[old]', groups: ['billing'], closed: { atMs: 1, by: 'recovery' } })]
  const diagnosis = { asOfMs: 1_000_000, verdict: null, alarmCount: 0, adviceCount: 0, findings: [], earlier }
  const healthy = {
    ...idle,
    id: 'consuming',
    sentence: 'billing has no lag.',
    questions: ['nothing'],
    library: null,
    suspects: [],
  } as const
  function SubscribedBar() {
    useDiagnosisSubscription('local')
    return <ExplanationsBar route={route} findings={[]} topics={['orders']} />
  }
  const { user } = await renderComponent(<SubscribedBar />, {
    'findings.explain': { explanations: [], observations: [healthy], missing: [] },
    'findings.watch': [diagnosis],
  })
  await user.click(screen.getByRole('button', { name: 'not arriving?' }))
  await Promise.all([screen.findByText('[old]'), screen.findByText(healthy.sentence)])
  expect(readAnswers()).toMatch(/not arriving\?billing has no lag\. \[old\]/)
})

it('leads with the verdict of a waiting group, instead of an older observation', async () => {
  const verdict = { tone: 'info', main: 'billing is waiting.', rest: '[why]', finding: null } as const
  const waiting = { group: 'billing', topic: 'orders', sinceMs: 1, verdict }
  const old = {
    ...idle,
    id: 'consuming',
    sentence: 'billing has no lag.',
    questions: ['nothing'],
    library: null,
    suspects: [],
  } as const
  const { user } = await renderComponent(<ExplanationsBar route={route} findings={[]} waiting={waiting} topics={['orders']} />, {
    'findings.explain': { explanations: [], observations: [old], missing: ['[loaded]'] },
  })
  await user.click(screen.getByRole('button', { name: 'not arriving?' }))
  await screen.findByText('[loaded]')
  expect(readAnswers()).toMatch(/not arriving\?billing is waiting\. \[why\]\[loaded\]/)
})

it('does not report a failed check as having found nothing', async () => {
  const { user } = await renderComponent(bar, { 'findings.explain': failWith({ code: 'NOT_FOUND', message: 'No such group' }) })
  await user.click(screen.getByRole('button', { name: 'still here?' }))
  await screen.findByText(/No such group/)
  expect(readAnswers()).not.toContain('Nothing that')
})

it.each([
  ['no messages', 'not arriving?', 'audit'],
  ['Why is my consumer not receiving messages?', 'not arriving?', 'audit'],
  ['billing isn’t consuming', 'not arriving?', 'billing'],
  ['twice bill', 'arriving twice?', 'billing'],
  ['slow', 'late?', 'audit'],
  ['orders delay', 'late?', 'orders'],
  ['timeout', 'late?', 'audit'],
  ['out of order', 'out of order?', 'audit'],
  ['not deleted', 'still here?', 'orders'],
  ['retention', 'still here?', 'orders'],
])('finds a question for "%s"', (text, ending, name) => {
  expect(search(text)?.label).toBe(`Why are records ${ending}`)
  expect(search(text)?.hint.split(' ')[0]).toBe(name)
})

it.each(['orders', 'late-orders', 'delete billing', 'latest'])('offers no question for "%s"', text => {
  expect(search(text)).toBeUndefined()
})

it('leaves other questions that start with "why" to the labs and the manual', () => {
  expect(search('why is bill')?.hint).toContain('billing')
  expect(search('Why is Kafka fast?')).toBeUndefined()
})
