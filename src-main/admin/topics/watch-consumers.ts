// Streams consumer lag to the UI, for all topics or for the groups of one topic. The values come from the sampler, which polls the cluster
// in the background. After a poll, only the changed rows are sent, in parts of limited size.
import { pauseUnlessAborted, type Time } from '../../base/scheduling/time.ts'
import { createTimeSlicer } from '../../base/scheduling/time-slicer.ts'
import type { ConsumerRow, ListChanges, TopicLagsPart } from '../../contract/views/topics.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import { describeMissingGroups, listConsumerRows, selectConsumers } from './topic-consumers.ts'
import { TopicLagIndex } from './topic-lag-index.ts'

/** Small enough for the UI to process quickly. */
const rowsPerPart = 500
const topicLagsIntervalMs = 6_000
/** A large cluster is polled bit by bit, topics on screen first. Its updates are small and frequent, so that new rows fill in quickly. */
const largeClusterTopicLagsIntervalMs = 2_000
const consumersIntervalMs = 3_000

/** Yields the groups and lag of all topics, then their changes. For a large cluster, rates are sent only for the topics on screen. */
export async function* watchTopicLags(
  sampler: ClusterSampler,
  time: Time,
  signal: AbortSignal,
): AsyncGenerator<TopicLagsPart, void> {
  // The index remembers what was sent, so that `update` returns only the differences.
  const index = new TopicLagIndex()
  // The loop runs for the latest poll, and then for each newer one.
  for await (const { asOfMs, failure } of sampler.now.read(signal)) {
    const isBeforeFirstPoll = asOfMs === 0 && failure === null
    if (isBeforeFirstPoll) continue
    const isLargeCluster = sampler.budget.isLimited
    // If the sampler may not know all groups, this tells the UI why.
    const missingGroups = describeMissingGroups(sampler)
    const changes = await index.update(selectConsumers(sampler), createTimeSlicer(time))
    const rates = isLargeCluster ? sampler.topicRates(sampler.onScreen.topics.list()) : sampler.topicRates()
    for (const part of splitChanges({ asOfMs, ...changes, ...missingGroups })) {
      const isLastPart = part.isWhole
      yield isLastPart ? { ...part, rates } : part
    }
    await pauseUnlessAborted(time.timers, isLargeCluster ? largeClusterTopicLagsIntervalMs : topicLagsIntervalMs, signal)
  }
}

/** Yields the groups that consume a topic, then their changes. */
export async function* watchTopicConsumers(
  sampler: ClusterSampler,
  topic: string,
  time: Time,
  signal: AbortSignal,
): AsyncGenerator<ListChanges<ConsumerRow>, void> {
  // A group's revision changes whenever the sampler has new values for it.
  let revisions = new Map<string, number>()
  for await (const { asOfMs, failure } of sampler.now.read(signal)) {
    // Tells the sampler that the topic is on screen, so that it is polled first.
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

/** Splits an update into parts, and sets `isWhole` on the last. Without changes, one empty part confirms that the list is up to date. */
function splitChanges<Row>({ changed, removed, ...commonFields }: Omit<ListChanges<Row>, 'isWhole'>): ListChanges<Row>[] {
  const partCount = Math.max(1, Math.ceil(changed.length / rowsPerPart))
  return Array.from({ length: partCount }, (_, index) => ({
    ...commonFields,
    changed: changed.slice(index * rowsPerPart, (index + 1) * rowsPerPart),
    removed: index === 0 ? removed : [],
    isWhole: index === partCount - 1,
  }))
}
