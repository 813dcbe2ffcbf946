// Streams lists of consumers to the UI. Each new poll of the sampler yields the changed rows, split into *parts*, of which the last has
// `isWhole` set. In a large cluster (`budget.isLimited`), each poll covers only some topics and groups, and prefers those on screen.
import { pauseUnlessAborted, type Time } from '../../base/scheduling/time.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import type { ConsumerRow, ListChanges, TopicLagsPart } from '../../contract/views/topics.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import { describeMissingGroups, listConsumerRows, selectConsumers } from './topic-consumers.ts'
import { TopicLagIndex } from './topic-lag-index.ts'

/** Small enough for the UI to process quickly. */
const rowsPerPart = 500
const lagsIntervalMs = 6_000
/** In a large cluster, few lags change at a time, and rows that were scrolled into view are waiting for theirs. */
const largeLagsIntervalMs = 2_000
const consumersIntervalMs = 3_000

/** Yields the groups and lag of all topics, then their changes. A large cluster only has the rates of the topics on screen. */
export async function* watchTopicLags(
  sampler: ClusterSampler,
  time: Time,
  signal: AbortSignal,
): AsyncGenerator<TopicLagsPart, void> {
  const index = new TopicLagIndex()
  for await (const { asOfMs, failure } of sampler.now.read(signal)) {
    const isBeforeFirstPoll = asOfMs === 0 && failure === null
    if (isBeforeFirstPoll) continue
    const { isLimited } = sampler.budget
    const missingGroups = describeMissingGroups(sampler)
    const changes = await index.update(selectConsumers(sampler), createTimeSlicer(time))
    const rates = sampler.topicRates(isLimited ? sampler.onScreen.topics.list() : undefined)
    for (const part of splitChanges({ asOfMs, ...changes, ...missingGroups })) yield part.isWhole ? { ...part, rates } : part
    await pauseUnlessAborted(time.timers, isLimited ? largeLagsIntervalMs : lagsIntervalMs, signal)
  }
}

/** Yields the groups that consume a topic, then their changes. */
export async function* watchTopicConsumers(
  sampler: ClusterSampler,
  topic: string,
  time: Time,
  signal: AbortSignal,
): AsyncGenerator<ListChanges<ConsumerRow>, void> {
  let revisions = new Map<string, number>()
  for await (const { asOfMs, failure } of sampler.now.read(signal)) {
    // Tells the sampler that the topic is on screen.
    sampler.show({ topics: [topic] })
    const isBeforeFirstPoll = asOfMs === 0 && failure === null
    if (isBeforeFirstPoll) continue
    const missingGroups = describeMissingGroups(sampler)
    const sample = selectConsumers(sampler, topic)
    const previousRevisions = revisions
    revisions = new Map(sample.groups.map(it => [it.group, it.revision]))
    const changedGroups = sample.groups.filter(it => previousRevisions.get(it.group) !== it.revision)
    const changed = await listConsumerRows(topic, { ...sample, groups: changedGroups }, createTimeSlicer(time))
    const removed = [...previousRevisions.keys()].filter(group => !revisions.has(group))
    yield* splitChanges({ asOfMs, changed, removed, ...missingGroups })
    await pauseUnlessAborted(time.timers, consumersIntervalMs, signal)
  }
}

/** Returns one part even without changes, to confirm that the list is up to date. */
function splitChanges<Row>({ changed, removed, ...commonFields }: Omit<ListChanges<Row>, 'isWhole'>): ListChanges<Row>[] {
  const partCount = Math.max(1, Math.ceil(changed.length / rowsPerPart))
  return Array.from({ length: partCount }, (_, index) => ({
    ...commonFields,
    changed: changed.slice(index * rowsPerPart, (index + 1) * rowsPerPart),
    removed: index === 0 ? removed : [],
    isWhole: index === partCount - 1,
  }))
}
