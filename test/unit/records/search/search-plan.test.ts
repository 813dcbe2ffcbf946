import { expect, it } from 'vitest'
import { aroundTimesMax } from '../../../../src-main/contract/calls/search.ts'
import type { LookupSource, MeasuredTopic } from '../../../../src-main/records/topic-set/measure-topics.ts'
import { SearchPlan } from '../../../../src-main/records/topic-set/search-plan.ts'
import type { ReadableTopic } from '../../../../src-main/records/topic-set/topic-pass.ts'

const minuteMs = 60_000

const createTopic = (topic: string, hasFailed = false): MeasuredTopic => ({
  selected: { label: topic, selection: { topic }, hasFailed } as ReadableTopic,
  ranges: [{ topic, partition: 0, fromOffset: 0, toOffset: 1_000, untilOffset: 1_000, bytesPerOffset: 10 }],
  late: [],
  isSizeKnown: true,
})
const createPlan = (...topics: MeasuredTopic[]) =>
  new SearchPlan(topics, { budgetBytes: 2_000, shareBytes: 900, aroundMs: [] }, {} as LookupSource)

it('keeps the earliest times of the matches, in whichever order they arrive', () => {
  const times = Array.from({ length: aroundTimesMax * 2 }, (_, index) => index * minuteMs)
  for (const arriving of [times, times.toReversed()]) {
    const plan = createPlan(createTopic('clicks'))
    for (const timeMs of arriving) plan.noteMatch(timeMs)
    expect(plan.report().aroundMs).toEqual(times.slice(0, aroundTimesMax))
  }
})

it('reads nothing around a match without a timestamp', () => {
  const plan = createPlan(createTopic('clicks'))
  plan.noteMatch(-1)
  expect(plan.report().aroundMs).toEqual([])
})

it('stops all topics when they have used up the budget together', () => {
  const plan = createPlan(createTopic('clicks'), createTopic('views'))
  plan.noteDownload('clicks', 1_500)
  expect([plan.isOverBudget('clicks'), plan.isOverBudget('views')]).toEqual([false, false])
  plan.noteDownload('views', 500)
  expect([plan.isOverBudget('clicks'), plan.isOverBudget('views')]).toEqual([true, true])
})

it('does not claim to have searched a part of a topic that could not be read', () => {
  const plan = createPlan(createTopic('clicks'), createTopic('denied', true))
  expect(plan.report().partial?.topics).toEqual(['clicks'])
})
