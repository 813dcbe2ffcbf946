import { describe, expect, it } from 'vitest'
import { once } from '../../src-main/base/once.ts'
import { bulk } from '../helpers/project/bulk.ts'
import { describeHeadline, isUnknownRare, judgeHistories } from './history-judge.ts'
import { readRecording, storedRecordings } from './recording.ts'
import { replay } from './replay/replay.ts'
import { situations } from './situations.ts'

/** A correct application, one that retries a record, and one that loses a record. */
const quickNames = ['consumer-protocol', 'retry-by-seek', 'killed-after-auto-commit']
const testedSituations = situations.filter(({ name }) => bulk(quickNames.includes(name), true))

const cases = testedSituations.map(situation => ({
  name: situation.name,
  cause: situation.keyRecord.cause,
  score: once(async () => {
    const { checkpoints } = await replay(readRecording(storedRecordings, situation.name))
    return judgeHistories(situation, checkpoints)
  }),
}))

describe('the headlines of record histories agree with the log of the application', () => {
  it.each(cases)('$name', async ({ cause, score }) => {
    const { violations } = await score()

    const described = violations.map(it => `${it.rule}: ${describeHeadline(it)}`)
    expect(described, cause).toEqual([])
  })

  it('at most a tenth are unknown', async () => {
    const scores = await Promise.all(cases.map(it => it.score()))

    const details = scores.map(({ unknown, headlines }, index) => `${cases[index]?.name}: ${unknown} of ${headlines}`)
    expect(isUnknownRare(scores), details.join('\n')).toBe(true)
  })
})
