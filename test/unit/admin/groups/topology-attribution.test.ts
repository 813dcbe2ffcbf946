import { expect, it } from 'vitest'
import { attributeTopics } from '../../../../src-main/admin/groups/topology/attribute-topics.ts'
import type { TopologyEvidence, ObservedThread } from '../../../../src-main/admin/groups/topology/evidence.ts'

interface ThreadOptions extends Partial<ObservedThread> {
  /** Such as `0_1`. */
  readonly tasks: readonly string[]
  /** It has produced to partition 0 of this topic at 2,000 ms. */
  readonly topic: string
}

function buildEvidence(sources: readonly (readonly string[])[], threads: readonly ThreadOptions[] = []): TopologyEvidence {
  const toThread = (options: ThreadOptions, index: number): ObservedThread => ({
    memberId: `m${index}`,
    joinedMs: 0,
    rebalancedMs: 0,
    firstInputsMs: undefined,
    outputs: [
      { topic: options.topic, firstMs: 2_000, lastMs: 2_000, activeSeconds: 1, partitions: [{ partition: 0, lastMs: 2_000 }] },
    ],
    ...options,
  })
  const toTask = (id: string, memberId: string) =>
    ({ memberId, subtopology: id.slice(0, 1), partition: Number(id.slice(2)), role: 'active', restore: null }) as const
  return {
    group: 'app',
    inputsBySubtopology: new Map(sources.map((topics, id) => [String(id), topics])),
    subtopologyByInput: new Map(sources.flatMap((topics, id) => topics.map(topic => [topic, String(id)]))),
    tasks: threads.flatMap((thread, index) => thread.tasks.map(id => toTask(id, `m${index}`))),
    countPartitions: () => 2,
    observed: { threads: threads.map(toThread), globalTopics: [], keys: new Map() },
  }
}

const inputs = (aMs: number, bMs: number) => new Map(Object.entries({ a: aMs, b: bMs }))

it.each<[string, Omit<ThreadOptions, 'topic'>[], string[]]>([
  ['is proven by a thread with one subtopology', [{ tasks: ['1_0', '1_1'] }], ['1']],
  ['is not proven by records from before a rebalance', [{ tasks: ['1_0'], rebalancedMs: 3_000 }], ['0|1|2?']],
  ['can have two producers', [{ tasks: ['0_0'] }, { tasks: ['2_0'] }], ['0', '2']],
  ['is not credited to what two threads have in common', [{ tasks: ['0_0', '1_0'] }, { tasks: ['1_1', '2_0'] }], ['0|1|2?']],
  ['cannot precede its input', [{ tasks: ['0_0', '1_0'], firstInputsMs: inputs(1_000, 90_000) }], ['0?']],
  [
    'may have moved since an earlier run',
    [{ tasks: ['0_0', '1_0'], firstInputsMs: inputs(1_000, 90_000), joinedMs: 80_000 }],
    ['0|1?'],
  ],
])('an output %s', (_, threads, expected) => {
  const evidence = buildEvidence(
    [['a'], ['b'], ['c']],
    threads.map(it => ({ ...it, topic: 'out' })),
  )
  expect(attributeTopics(evidence, [], []).sinks.map(it => it.candidates.join('|') + (it.isGuess ? '?' : ''))).toEqual(expected)
})

it('a changelog partition is written by the task with its number', () => {
  const topic = 'app-counts-changelog'
  const evidence = buildEvidence([['a'], ['b']], [{ tasks: ['0_1', '1_0'], topic }])
  expect(attributeTopics(evidence, [topic], []).stores).toEqual([{ topic, candidates: ['1'], isGuess: false }])
})

it.each([
  [['app-a-repartition'], ['0']],
  [
    ['app-a-repartition', 'app-b-repartition'],
    ['0', '1'],
  ],
])('a table that is joined with %j is fed by %j', (topics, candidates) => {
  const { sinks } = attributeTopics(buildEvidence([['orders'], ['customers', ...topics]]), [], topics)
  expect(sinks.at(-1)?.candidates).toEqual(candidates)
})

it('a named foreign-key join connects its two tables', () => {
  const topics = ['app-owners-subscription-registration-topic', 'app-owners-subscription-response-topic']
  const evidence = buildEvidence([['other'], ['pets', ...topics.slice(1)], ['owners', ...topics.slice(0, 1)]])
  const { sinks, stores } = attributeTopics(evidence, ['app-owners-subscription-store-changelog'], topics)
  expect([...sinks, ...stores].map(it => it.candidates)).toEqual([['1'], ['2'], ['2']])
})
