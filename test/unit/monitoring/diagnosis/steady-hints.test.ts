import { expect, it } from 'vitest'
import type { FindingLevel } from '../../../../src-main/contract/views/findings.ts'
import { SteadyHints } from '../../../../src-main/monitoring/diagnosis/collectors/steady-hints.ts'
import { found } from './cluster/situations.ts'

const of = (level: FindingLevel) => found(level, level, { kind: 'cluster' })

it('holds a hint whose rate dips below its threshold, drops it later, and holds no other finding', () => {
  const hints = new SteadyHints()
  const looks = [
    [0, ['risk', 'hint']],
    [12, []],
    [14, ['hint']],
    [33, []],
    [34, []],
  ] as const
  const seen = looks.map(([seconds, levels]) => hints.update(levels.map(of), seconds * 1_000).map(it => it.id))
  expect(seen).toEqual([['risk', 'hint'], ['hint'], ['hint'], ['hint'], []])
})
