import { screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { Finding, GroupDiagnosis } from '../../src-main/contract/views/findings.ts'
import type { GroupDetail } from '../../src-main/contract/views/groups.ts'
import { GroupHead } from '../../src-renderer/features/groups/group-head.tsx'
import { buildTopicRows } from '../../src-renderer/features/groups/topic-lags.tsx'
import { renderComponent } from './harness/render.tsx'

const verdict = { tone: 'info', main: 'billing is waiting.', rest: '', finding: null } as const
const advice = {
  id: 'commit-per-record',
  key: 'k',
  level: 'hint',
  sentence: '[advice]',
  sinceMs: null,
  about: { kind: 'cluster' },
} as Finding

it.each([
  [{ upstream: { group: 'enricher', isLinked: true } }, ['Open enricher']],
  [{ upstream: { group: 'enricher', isLinked: false } }, ['Open payments', 'Open enricher']],
  [{}, ['Open payments']],
])('links a waiting group with %j upstream instead of to a record, and lists its advice', async (link, names) => {
  const waiting = { group: 'billing', topic: 'payments', sinceMs: 1, verdict, ...link }
  const nextRecord = { topic: 'payments', partition: 0, offset: 5 }
  await renderComponent(
    <GroupHead
      connection="local"
      group="billing"
      verdict={verdict}
      findings={[advice]}
      waiting={waiting}
      nextRecord={nextRecord}
    />,
    {},
  )
  expect(screen.getAllByRole('button', { name: /^Open/ }).map(it => it.textContent)).toEqual(names)
  expect(screen.getByRole('list', { name: 'Other findings' }).textContent).toContain('[advice]')
})

it('sums by topic without taking an unknown lag for zero, or listed partitions for all', () => {
  const partitions = [
    { topic: 'a', lag: 5, lagMs: 9 },
    { topic: 'a', lag: null, lagMs: null },
  ]
  const detail = { summary: { topics: ['b', 'a'] }, partitions } as unknown as GroupDetail
  const lag = { kind: 'at-least', records: 5 } as const
  const diagnosis = { topicLags: [{ topic: 'a', lag }] } as unknown as GroupDiagnosis
  expect(buildTopicRows(detail, diagnosis)).toEqual([
    { topic: 'a', lag, partitionCount: 2, lagMs: 9 },
    { topic: 'b', lag: { kind: 'unknown' }, partitionCount: null, lagMs: null },
  ])
  const [row] = buildTopicRows({ ...detail, abridged: {} } as GroupDetail, diagnosis)
  expect(row).toEqual({ topic: 'a', lag, partitionCount: null, lagMs: null })
})
