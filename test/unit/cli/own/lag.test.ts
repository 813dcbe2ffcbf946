import { expect, it } from 'vitest'
import { explainLags } from '../../../../src-main/cli/own/lag/lag.ts'
import { toLag } from '../../../../src-main/contract/lag.ts'
import { diagnoseGroup } from '../../../../src-main/monitoring/diagnosis/groups/diagnose-group.ts'
import { one } from '../../monitoring/diagnosis/group-samples.ts'

it('the table and the explanation state the same lag, although records arrive in between', async () => {
  const diagnoses = {
    keepOnly: () => undefined,
    listGroupsWithFindings: async () => new Set<string>(),
    diagnoseSince: async () => diagnoseGroup(one([0, 9_500, 'a'])),
  }
  const row = { group: 'g', topic: 't', lag: toLag(7_075), partitions: 1 }
  expect(await explainLags([row], 0, diagnoses, new AbortController().signal)).toEqual({
    rows: [{ ...row, lag: toLag(9_500) }],
    reasons: [expect.stringContaining('9,500 records')],
  })
})

it('explains the groups with findings or the highest lag, and counts the others', async () => {
  const diagnoses = {
    keepOnly: () => undefined,
    listGroupsWithFindings: async () => new Set(['g0']),
    diagnoseSince: async () => diagnoseGroup(one([0, 9_500, 'a'])),
  }
  const rows = Array.from({ length: 102 }, (_, lag) => ({ group: `g${lag}`, topic: 't', lag: toLag(lag), partitions: 1 }))
  const { reasons } = await explainLags(rows, 0, diagnoses, new AbortController().signal)
  expect(reasons.slice(0, 2).map(it => it.split(':')[0])).toEqual(['g0', 'g3'])
  expect(reasons.at(-1)).toContain('not explained: 2 groups')
})

it('explains the ten highest lags of one kind, and summarizes the others in one line', async () => {
  const diagnoses = {
    keepOnly: () => undefined,
    listGroupsWithFindings: async () => new Set<string>(),
    diagnoseSince: async (group: string) => ({
      ...diagnoseGroup(one([0, Number(group), 'a'])),
      verdict: { tone: 'info', main: group === '1' ? 'Rare.' : `Common for ${group} s.`, rest: '', finding: null } as const,
    }),
  }
  const rows = Array.from({ length: 30 }, (_, index) => ({ group: `${index + 1}`, topic: 't', lag: toLag(1), partitions: 1 }))
  const { reasons } = await explainLags(rows, 0, diagnoses, new AbortController().signal)
  expect(reasons).toEqual([
    '1: Rare.',
    ...rows.slice(-10).map(({ group }) => `${group}: Common for ${group} s.`),
    '20 and 18 similar groups (choose one with --group): Common for 20 s.',
  ])
})
