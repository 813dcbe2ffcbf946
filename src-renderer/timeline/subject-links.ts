import type { TimelineEvent, TimelineKind } from '../../src-main/contract/views/timeline.ts'
import type { Route } from '../navigation/pages.ts'
import type { TopicView } from '../navigation/topic-address.ts'
import type { StoragePart } from '../navigation/storage-part.ts'
import { formatSeekPosition } from '../../src-main/shared/seek/seek-target.ts'
import { toInspectorRoute } from '../navigation/record-route.ts'

export interface SubjectLink {
  readonly kind: 'topic' | 'group' | 'broker' | 'transaction' | 'record'
  readonly name: string
  readonly route: Route
}

/** The view of a topic that explains an event of this kind. */
const topicViews: Readonly<Partial<Record<TimelineKind, TopicView>>> = {
  configuration: 'config',
  retention: 'storage',
  compaction: 'storage',
  disk: 'storage',
  rebalance: 'consumers',
  topic: 'messages',
}

const topicsMax = 5

/**
 * Returns links to the group, transaction, topics, record and broker that a timeline event is about, most important first. Where possible, they
 * point to the exact transaction, rebalance, partition or segment.
 */
export function subjectLinks(connection: string, event: TimelineEvent): SubjectLink[] {
  const { topic, group, brokerId, transactionalId } = event
  const topics = new Set(topic === null ? event.topics : [topic, ...event.topics])
  return [
    ...(group === null ? [] : [groupLink(connection, group, event)]),
    ...(transactionalId === null ? [] : [transactionLink(connection, transactionalId, event)]),
    ...[...topics].slice(0, topicsMax).map(name => topicLink(connection, name, event)),
    ...listRecordLinks(connection, event),
    ...(brokerId === null
      ? []
      : [
          { kind: 'broker' as const, name: String(brokerId), route: { kind: 'overview' as const, connection, broker: brokerId } },
        ]),
  ]
}

const getEndMs = ({ atMs, untilMs }: TimelineEvent): number => untilMs ?? atMs

function groupLink(connection: string, group: string, event: TimelineEvent): SubjectLink {
  const at = event.kind === 'rebalance' ? { rebalanceMs: getEndMs(event) } : {}
  return { kind: 'group', name: group, route: { kind: 'group', connection, group, ...at } }
}

const transactionLink = (connection: string, transactionalId: string, event: TimelineEvent): SubjectLink => ({
  kind: 'transaction',
  name: transactionalId,
  route: { kind: 'transactions', connection, chosen: { transactionalId, atMs: getEndMs(event) } },
})

function listRecordLinks(connection: string, { topic, partition, offset }: TimelineEvent): SubjectLink[] {
  if (topic === null || partition === null || offset === null) return []
  const position = { topic, partition, offset }
  return [{ kind: 'record', name: formatSeekPosition(position), route: toInspectorRoute(connection, position) }]
}

function topicLink(connection: string, name: string, event: TimelineEvent): SubjectLink {
  const view = topicViews[event.kind] ?? 'partitions'
  const route = { kind: 'topic', connection, topic: name, view } as const
  const partition = name === event.topic ? event.partition : null
  if (partition === null) return { kind: 'topic', name, route }
  const link = { kind: 'topic', name: `${name}-${partition}`, route } as const
  // Only these two views can select a `part` of the topic.
  if (view === 'storage') return { ...link, route: { ...route, part: locateInStorage(event, partition) } }
  if (view === 'partitions') return { ...link, route: { ...route, part: { partition } } }
  return link
}

/** Returns the replica and the segment that an event is about. Retention affects all replicas alike, so it selects no broker. */
const locateInStorage = ({ kind, brokerId, offset }: TimelineEvent, partition: number): StoragePart => ({
  partition,
  ...(brokerId === null || kind === 'retention' ? {} : { broker: brokerId }),
  ...(offset === null ? {} : { segment: offset }),
})
