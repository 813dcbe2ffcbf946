// Produces the timeline events of a remote cluster. The sampler, which polls metadata and offsets, supplies leader, ISR, broker and topic
// changes and rebalances. Configs, transactions and the controller quorum are polled here.
// Events reach the timeline as reports. A report's `similar` says how a burst of such events is combined into one. Its `span` names an
// ongoing event: "broker 2 is gone" opens the span `gone 2`, and `{ finished: 'gone 2' }` ends it when the broker is back.
import { toSentence } from '../../contract/coverage.ts'
import { formatDuration, plural } from '../../shared/text/numbers.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import type { ClusterSampler } from '../../sampling/cluster-sampler.ts'
import { detectMissedElections, type ClusterSnapshot, createQuorumPoll } from './inferred-events.ts'
import { fromRebalance } from './group-events.ts'
import type { Timeline } from './timeline.ts'
import type { ClusterEvent, ClusterEventKind } from '../../contract/views/cluster.ts'
import type { TimelineKind } from '../../contract/views/timeline.ts'
import { newEvent, type EventEnd, type ReportedEvent, type NewEvent, reportSkipped, settingChange } from './reported-event.ts'
import { describeConfigs, type ConfigResource, type DescribedConfigs } from '../../../broker-core/client/admin/configs.ts'
import type { ClusterMetadata } from '../../../broker-core/client/metadata/cluster-metadata.ts'
import { reasonOf } from '../../base/failures.ts'
import { TransactionPoll } from './transaction-poll.ts'

const configsEveryMs = 30_000
const quorumEveryMs = 10_000
/** Topics and transactional ids are polled a few at a time. A turn is one pass over all of them. The UI mentions a longer turn. */
const longTurnMs = 120_000

/** A remote cluster and its sampler. */
export interface SampledCluster {
  readonly polling: KafkaClient
  readonly sampler: ClusterSampler
}

export interface TimelineSources {
  /** Polls what is due. */
  read(): void
  /** What the sources miss or see late, as sentences. */
  listGaps(): readonly string[]
}

/** Feeds a remote cluster's timeline with the sampler's events, and with changes to configs, transactions and the quorum. */
export function startSamplerSources(timeline: Timeline, cluster: SampledCluster, nowMs: () => number): TimelineSources {
  const { polling: client, sampler } = cluster
  const { stopped, now: latestSample } = sampler
  void followFeed(timeline, sampler.events.read(stopped), 'cluster change', fromClusterChange)
  void followFeed(timeline, sampler.rebalances.read(stopped), 'rebalance', it => [fromRebalance(it)])
  void followElections(timeline, sampler)
  const pollConfigs = createConfigPoll(client)
  const transactions = new TransactionPoll(client)
  const pollQuorum = createQuorumPoll(client)
  const polls = [
    createPoll(
      'Config changes',
      () => configsEveryMs,
      atMs => pollConfigs(latestSample.value.cluster, atMs, stopped),
    ),
    createPoll(
      'Transactions',
      () => transactions.intervalMs,
      atMs => transactions.run(atMs, stopped),
    ),
    createPoll(
      'Re-elections of the controller',
      () => quorumEveryMs,
      atMs => pollQuorum(atMs, stopped),
    ),
  ]
  return {
    read() {
      const isClusterResponding = latestSample.value.asOfMs > 0 && latestSample.value.failure === null
      if (isClusterResponding) for (const poll of polls) poll.runIfDue(nowMs(), timeline)
    },
    listGaps: () => [
      ...describeTurn('topic’s configs are', Math.ceil(latestSample.value.cluster.topics.size / topicsAtOnce) * configsEveryMs),
      ...describeTurn('transactional id is', transactions.turnMs),
      ...polls.flatMap(poll => poll.listGaps()),
    ],
  }
}

const describeTurn = (subject: string, turnMs: number): string[] =>
  turnMs > longTurnMs ? [`Each ${subject} checked about every ${formatDuration(turnMs)}.`] : []

/** Adds the sampler's events to the timeline. The sampler keeps only the newest, so a gap in their ids means that some were missed. */
async function followFeed<Item extends { readonly id: number; readonly atMs: number }>(
  timeline: Timeline,
  items: AsyncIterable<Item>,
  noun: string,
  toReports: (item: Item) => readonly (ReportedEvent | EventEnd)[],
): Promise<void> {
  let lastId = 0
  for await (const item of items) {
    const missedCount = item.id - lastId - 1
    if (missedCount > 0) timeline.add(reportSkipped(plural(missedCount, noun), item.atMs))
    lastId = item.id
    timeline.add(...toReports(item))
  }
}

async function followElections(timeline: Timeline, { now: latestSample, stopped }: ClusterSampler): Promise<void> {
  let before: ClusterSnapshot | undefined
  for await (const sample of latestSample.read(stopped)) {
    const hasNewMetadata = sample.asOfMs !== 0 && sample.cluster.topics !== before?.cluster.topics
    if (!hasNewMetadata) continue
    if (before !== undefined) for (const election of detectMissedElections(before, sample)) timeline.add(election)
    before = sample
  }
}

/** Runs the work at most once per interval, and never concurrently. `listGaps` describes a failure until a later run succeeds. */
function createPoll(
  subject: string,
  intervalMs: () => number,
  work: (atMs: number) => Promise<readonly (ReportedEvent | EventEnd)[]>,
) {
  let isRunning = false
  let lastMs = Number.NEGATIVE_INFINITY
  let gaps: readonly string[] = []
  async function run(nowMs: number, timeline: Timeline): Promise<void> {
    try {
      for (const report of await work(nowMs)) timeline.add(report)
      gaps = []
    } catch (error) {
      gaps = [toSentence(`${subject} may be missing: ${reasonOf(error)}`)]
    }
    isRunning = false
  }
  return {
    listGaps: () => gaps,
    runIfDue(nowMs: number, timeline: Timeline): void {
      if (isRunning || nowMs - lastMs < intervalMs()) return
      isRunning = true
      lastMs = nowMs
      void run(nowMs, timeline)
    },
  }
}

const kindAndLevelByChange: Readonly<Record<ClusterEventKind, readonly [TimelineKind, NewEvent['level']]>> = {
  'leader-elected': ['election', 'info'],
  'leader-lost': ['election', 'error'],
  'isr-shrunk': ['in-sync', 'warning'],
  'isr-grown': ['in-sync', 'info'],
  'replicas-changed': ['replicas', 'info'],
  'broker-gone': ['broker', 'warning'],
  'broker-came': ['broker', 'info'],
  'controller-changed': ['cluster', 'info'],
  'topic-created': ['topic', 'info'],
  'topic-deleted': ['topic', 'info'],
  'partitions-added': ['topic', 'info'],
  unreachable: ['cluster', 'error'],
  reachable: ['cluster', 'info'],
}

const unreachableSpan = 'unreachable'
const goneSpan = ({ brokerId }: ClusterEvent): string => `gone ${brokerId}`

/** Converts a change that the sampler detected between two polls. The sampler cannot know the cause. */
function fromClusterChange(change: ClusterEvent): (ReportedEvent | EventEnd)[] {
  const { atMs, sinceMs, reason, topic, partition, brokerId, count } = change
  if (change.kind === 'reachable') return [{ finished: unreachableSpan, atMs }]
  const [kind, level] = kindAndLevelByChange[change.kind]
  // Use the past tense, because the event stays on the timeline after it has ended.
  const text = capitalize(change.text).replace('cannot be reached', 'could not be reached')
  const event = newEvent(kind, text, { atMs, sinceMs, level, reason, topic, partition, brokerId, count })
  const similar = { key: `${change.kind} ${brokerId} ${reason}`, text: (changes: number) => describeMany(change, changes) }
  const report = { event, similar }
  if (change.kind === 'unreachable') return [{ ...report, span: unreachableSpan }]
  if (change.kind === 'broker-gone') return [{ ...report, span: goneSpan(change) }]
  if (change.kind !== 'broker-came') return [report]
  // `ending` is appended to the text of the open span. If there is no such span, the `otherwise` report is added instead.
  return [{ finished: goneSpan(change), atMs, ending: ' and came back', otherwise: report }]
}

/** A sentence begins with a capital letter, unless it begins with the name of a partition. */
const capitalize = (text: string): string =>
  /^(broker|topic|the) /.test(text) ? `${text.charAt(0).toUpperCase()}${text.slice(1)}` : text

/** The text of an event that combines `count` changes like this one. */
function describeMany({ kind, brokerId }: ClusterEvent, count: number): string {
  const partitions = plural(count, 'partition')
  switch (kind) {
    case 'leader-elected':
      return `Broker ${brokerId} leads ${plural(count, 'more partition')}`
    case 'leader-lost':
      return `${partitions} without a leader`
    case 'isr-shrunk':
      return `Broker ${brokerId} fell out of sync for ${partitions}`
    case 'isr-grown':
      return `Broker ${brokerId} is in sync again for ${partitions}`
    case 'replicas-changed':
      return `${partitions} reassigned`
    case 'topic-created':
      return `${plural(count, 'topic')} created`
    case 'topic-deleted':
      return `${plural(count, 'topic')} deleted`
    case 'partitions-added':
      return `${plural(count, 'topic')} with more partitions`
    case 'controller-changed':
      return `The controller moved ${count} times`
    default:
      return `${count} broker changes`
  }
}

/** The number of topics whose configs are read per poll, which transfers about 4.5 kB/s. If there are more, they take turns. */
const topicsAtOnce = 100

/** Dynamically set configs, by name. Sensitive ones have a null value. */
type Settings = ReadonlyMap<string, string | null>

const dynamicSources: ReadonlySet<string> = new Set(['topic', 'broker', 'brokersDefault'])

/** The key under which the settings of the cluster-wide broker defaults are remembered, next to those of the topics. */
const brokerDefaultsKey = 'broker '
/** In DescribeConfigs, an empty broker name stands for the cluster-wide defaults. */
const brokerDefaults: ConfigResource = { type: 'broker', name: '' }

/** Returns a function that polls topic and broker configs and reports what has changed. */
export function createConfigPoll(
  client: KafkaClient,
): (cluster: ClusterMetadata, atMs: number, signal: AbortSignal) => Promise<ReportedEvent[]> {
  const lastSettings = new Map<string, { readonly settings: Settings; readonly atMs: number }>()
  const takeNextTopics = createTopicRotation()

  return async (cluster, atMs, signal) => {
    const topics = [...cluster.topics.values()].map(({ name, topicId }) => ({ key: `${topicId} ${name}`, name }))
    const existingKeys = new Set([brokerDefaultsKey, ...topics.map(it => it.key)])
    for (const key of lastSettings.keys()) if (!existingKeys.has(key)) lastSettings.delete(key)
    const topicsToRequest = takeNextTopics(topics)
    const resources: ConfigResource[] = [brokerDefaults, ...topicsToRequest.map(({ name }) => ({ type: 'topic' as const, name }))]
    const described = await describeConfigs(client, resources, { signal, timeoutMs: 5_000, synonyms: false })
    // Brokers list denied resources last, so results are matched by name.
    const keyByTopic = new Map(topicsToRequest.map(({ name, key }) => [name, key]))
    return described.flatMap(result => {
      const { resource, error } = result
      if (error !== 'NONE') return []
      const key = resource.type === 'broker' ? brokerDefaultsKey : (keyByTopic.get(resource.name) ?? '')
      const before = lastSettings.get(key)
      const after = toSettings(result)
      lastSettings.set(key, { settings: after, atMs })
      return before === undefined ? [] : reportChanges(resource, before.settings, after, { sinceMs: before.atMs, atMs })
    })
  }
}

interface KeyedTopic {
  /** Includes the topic id, because a recreated topic is a different topic. */
  readonly key: string
  readonly name: string
}

/** Returns a function that picks the next `topicsAtOnce` topics, and starts over once all have been picked. */
function createTopicRotation(): (topics: readonly KeyedTopic[]) => KeyedTopic[] {
  // An index would skip some topics, because their order in the metadata changes.
  const pickedKeys = new Set<string>()
  return topics => {
    const startsOver = topics.length <= topicsAtOnce || topics.every(it => pickedKeys.has(it.key))
    if (startsOver) pickedKeys.clear()
    const nextTopics = topics.filter(it => !pickedKeys.has(it.key)).slice(0, topicsAtOnce)
    for (const { key } of nextTopics) pickedKeys.add(key)
    return nextTopics
  }
}

const toSettings = ({ configs }: DescribedConfigs): Settings =>
  new Map(configs.filter(it => dynamicSources.has(it.source)).map(it => [it.name, it.isSensitive ? null : it.value]))

interface Times {
  readonly sinceMs: number
  readonly atMs: number
}

function reportChanges({ type, name }: ConfigResource, before: Settings, after: Settings, times: Times): ReportedEvent[] {
  const subject = type === 'topic' ? `Topic ${name}` : 'Broker (default)'
  const names = new Set([...before.keys(), ...after.keys()])
  return [...names]
    .filter(it => before.get(it) !== after.get(it) || before.has(it) !== after.has(it))
    .map(config => {
      // `settingChange` takes null for a removed config. A sensitive config has no visible value, and is passed as ''.
      const value = after.has(config) ? (after.get(config) ?? '') : null
      const text = `${subject}: ${settingChange(config, before.get(config) ?? undefined, value)}`
      const event = newEvent('configuration', text, { ...times, topic: type === 'topic' ? name : null })
      return { event, similar: { key: `config ${subject}`, text: count => `${subject}: ${plural(count, 'setting')} changed` } }
    })
}
