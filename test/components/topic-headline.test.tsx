import { screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { Diagnosis, Finding } from '../../src-main/contract/views/findings.ts'
import { createGroupsBadge, TopicHeadline } from '../../src-renderer/features/topics/topic-headline.tsx'
import { renderComponent } from './harness/render.tsx'

const createFinding = (level: Finding['level'], sentence: string, about: Finding['about']): Finding => ({
  id: 'example',
  key: sentence,
  level,
  clients: [],
  groups: [],
  topics: ['orders'],
  sentence,
  evidence: '',
  cure: '',
  lines: [],
  cost: null,
  sinceMs: null,
  about,
})
const stuck = createFinding('problem', 'billing is stuck.', { kind: 'group', group: 'billing' })
const slow = createFinding('risk', 'billing is falling behind.', { kind: 'group', group: 'billing' })
const outOfSync = createFinding('risk', 'A replica is out of sync.', { kind: 'topic', topic: 'orders' })

const diagnose = (finding: Finding, ...others: readonly Finding[]): Diagnosis => ({
  asOfMs: 1,
  findings: [finding, ...others],
  alarmCount: 1 + others.length,
  adviceCount: 0,
  verdict: { tone: 'bad', main: finding.sentence, rest: '', finding },
})

it.each([
  ['no group above the messages', diagnose(stuck), true, undefined],
  [
    'a problem of the topic above the messages, even if a group is worse off',
    diagnose(stuck, outOfSync),
    true,
    outOfSync.sentence,
  ],
  ['the group above the groups', diagnose(stuck, outOfSync), false, stuck.sentence],
])('shows %s', async (_, diagnosis, showsOnlyTopicProblems, headline) => {
  await renderComponent(
    <TopicHeadline connection="local" diagnosis={diagnosis} showsOnlyTopicProblems={showsOnlyTopicProblems} />,
  )
  expect(screen.queryByRole('heading')?.textContent.trim()).toBe(headline)
})

it('counts each group that needs attention once in the badge', () => {
  const description = 'billing is stuck.\nbilling is falling behind.'
  expect(createGroupsBadge(diagnose(stuck, slow, outOfSync))).toEqual({ count: 1, tone: 'bad', description })
  expect(createGroupsBadge(diagnose(outOfSync))).toBeUndefined()
  expect(createGroupsBadge({ ...diagnose(slow), alarmCount: 0 })).toBeUndefined()
})
