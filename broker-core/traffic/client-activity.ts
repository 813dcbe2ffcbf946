import { mergeByKey } from '../kafka/base/grouped-by.ts'
import type { AccessActivity } from './authentications.ts'
import type { ClientError } from './client-errors.ts'
import type { FaultHits } from './fault-hits.ts'
import type { ObservedClient } from './clients.ts'
import type { CommitActivity } from './commits.ts'
import type { GroupIncidents } from './group-incidents.ts'
import type { ObservedTopology } from './heartbeats.ts'
import type { MetadataActivity } from './metadata-requests.ts'
import type { ObservedMember } from './members.ts'
import type { OffsetActivity } from './offsets.ts'
import type { ProducedTopic } from './produced-topics.ts'
import { mergeRequestTimes, type ProducerActivity } from './producers.ts'
import type { ConsumedTopic } from './consumed-topics.ts'
import { mergeCounts, type Count, type Counts } from './tally.ts'
import type { TransactionalIdActivity } from './transactional-ids.ts'
import type { WrongPort } from './wrong-ports.ts'

/** The observed activity of all clients, as plain data. Rows refer to their client by key; an evicted client is missing from `clients`. */
export interface ClientActivity {
  readonly asOfMs: number
  /** The activity of all merged brokers is complete from this time on. */
  readonly sinceMs: number
  /** When the first of the merged brokers began to observe. */
  readonly startedMs: number
  /** When a broker last resumed after it was not running, for example because the computer slept. 0 if never. */
  readonly resumedMs: number
  /** The number of evicted rows, plus 1 for each running broker whose activity could not be read. */
  readonly forgotten: number
  readonly clients: readonly ObservedClient[]
  readonly produced: readonly ProducedTopic[]
  readonly producers: readonly ProducerActivity[]
  readonly errors: readonly ClientError[]
  readonly faultHits: readonly FaultHits[]
  /** Topics whose partition count was increased, regardless of the scope. */
  readonly grownTopics: readonly string[]
  readonly consumed: readonly ConsumedTopic[]
  readonly members: readonly ObservedMember[]
  /** The topologies of streams groups, regardless of the scope. */
  readonly topologies: readonly ObservedTopology[]
  readonly offsets: readonly OffsetActivity[]
  readonly groupIncidents: readonly GroupIncidents[]
  readonly metadataRequests: readonly MetadataActivity[]
  readonly commits: readonly CommitActivity[]
  readonly transactionalIds: readonly TransactionalIdActivity[]
  /** The authentications at each broker, regardless of the scope. */
  readonly access: readonly AccessActivity[]
  readonly wrongPorts: readonly WrongPort[]
}

/** The fields of `ClientActivity` that are lists of rows. */
type TableName = {
  [Name in keyof ClientActivity]: ClientActivity[Name] extends readonly object[] ? Name : never
}[keyof ClientActivity]
type RowOf<Name extends TableName> = ClientActivity[Name][number]

/** Merges the activity of several brokers. Counts are added up; for everything else, the newest value wins. */
export function mergeActivity(all: readonly ClientActivity[], nowMs: number): ClientActivity {
  const merge = <Name extends TableName>(
    name: Name,
    keyOf: (row: RowOf<Name>) => string,
    mergeTwo: (one: RowOf<Name>, other: RowOf<Name>) => RowOf<Name>,
  ): RowOf<Name>[] =>
    mergeByKey(
      all.flatMap(it => it[name] as readonly RowOf<Name>[]),
      keyOf,
      mergeTwo,
    )
  return {
    asOfMs: nowMs,
    sinceMs: all.length === 0 ? nowMs : Math.max(...all.map(it => it.sinceMs)),
    startedMs: Math.min(nowMs, ...all.map(it => it.startedMs)),
    resumedMs: Math.max(0, ...all.map(it => it.resumedMs)),
    forgotten: all.reduce((sum, it) => sum + it.forgotten, 0),
    clients: merge('clients', it => it.key, mergeClients),
    produced: merge('produced', it => `${it.topic} ${it.client}`, mergeProducedTopics),
    producers: merge('producers', it => it.client, mergeProducers),
    errors: merge('errors', it => it.key, mergeErrors),
    faultHits: merge('faultHits', it => `${it.client} ${it.api} ${it.description}`, mergeCounted),
    grownTopics: [...new Set(all.flatMap(it => it.grownTopics))],
    consumed: merge('consumed', it => `${it.topic} ${it.client} ${it.shareGroup ?? ''}`, mergeConsumedTopics),
    members: merge('members', it => `${it.memberId} ${it.groupId}`, mergeMembers),
    topologies: merge(
      'topologies',
      it => it.groupId,
      (_, other) => other,
    ),
    offsets: merge('offsets', it => `${it.client} ${it.topic} ${it.groupId}`, mergeRows),
    groupIncidents: merge('groupIncidents', it => `${it.client} ${it.groupId}`, mergeRows),
    metadataRequests: merge('metadataRequests', it => it.client, mergeRows),
    commits: merge('commits', it => `${it.client} ${it.memberId} ${it.groupId}`, mergeRows),
    transactionalIds: merge('transactionalIds', it => `${it.client} ${it.transactionalId}`, mergeTransactionalIds),
    access: all.flatMap(it => it.access),
    wrongPorts: merge('wrongPorts', it => `${it.kind} ${it.host} ${it.clientId}`, mergeCounted),
  }
}

interface CountedRow {
  readonly lastMs: number
  readonly counts: Counts<string>
}

function mergeRows<Row extends CountedRow>(one: Row, other: Row): Row {
  const counts: Record<string, Count> = {}
  for (const name in one.counts) counts[name] = mergeCounts(one.counts[name] as Count, other.counts[name] as Count)
  return { ...(other.lastMs > one.lastMs ? other : one), counts }
}

const mergeCounted = <Row extends { readonly count: Count }>(one: Row, other: Row): Row => ({
  ...(other.count.lastMs > one.count.lastMs ? other : one),
  count: mergeCounts(one.count, other.count),
})

/** Returns `one` if both measure the same. */
const pickGreater = <T>(one: T, other: T, measure: (value: T) => number): T => (measure(other) > measure(one) ? other : one)

const mergeClients = (one: ObservedClient, other: ObservedClient): ObservedClient => ({
  ...mergeRows(one, other),
  connections: one.connections + other.connections,
  apis: mergeByKey([...one.apis, ...other.apis], it => it.api, mergeCounted),
  lastClosing: pickGreater(one.lastClosing, other.lastClosing, closing => closing?.atMs ?? 0),
})

function mergeProducedTopics(one: ProducedTopic, other: ProducedTopic): ProducedTopic {
  const first = one.sample
  const second = other.sample
  const partitions = mergeByKey([...first.partitions, ...second.partitions], it => String(it.partition), mergeCounted)
  const gzipTrial = pickGreater(first.gzipTrial, second.gzipTrial, trial => trial?.bytes ?? 0)
  const oldestBatch = pickGreater(one.oldestBatch, other.oldestBatch, batch => batch?.ageMs ?? 0)
  return { ...mergeRows(one, other), oldestBatch, sample: { partitions, keys: [...first.keys, ...second.keys], gzipTrial } }
}

const mergeProducers = (one: ProducerActivity, other: ProducerActivity): ProducerActivity => ({
  ...mergeRows(one, other),
  lastRequests: mergeRequestTimes(one.lastRequests, other.lastRequests),
})

const mergeErrors = (one: ClientError, other: ClientError): ClientError => ({
  ...mergeCounted(one, other),
  persistedMs: Math.max(one.persistedMs, other.persistedMs),
})

const mergeTransactionalIds = (one: TransactionalIdActivity, other: TransactionalIdActivity): TransactionalIdActivity => ({
  ...mergeRows(one, other),
  isConnected: one.isConnected || other.isConnected,
  timeoutMs: one.timeoutMs ?? other.timeoutMs,
  claims: [...one.claims, ...other.claims],
  abortsMs: [...one.abortsMs, ...other.abortsMs],
  fencings: [...one.fencings, ...other.fencings],
})

const mergeConsumedTopics = (one: ConsumedTopic, other: ConsumedTopic): ConsumedTopic => ({
  ...mergeRows(one, other),
  codecsRead: [...new Set([...one.codecsRead, ...other.codecsRead])],
  positions: mergeByKey(
    [...one.positions, ...other.positions],
    it => String(it.partition),
    (first, second) => (second.requestedMs > first.requestedMs ? second : first),
  ),
})

/** A new coordinator has seen only heartbeats, so the settings come from the previous one. */
function mergeMembers(one: ObservedMember, other: ObservedMember): ObservedMember {
  const newest = mergeRows(one, other)
  const older = other.lastMs > one.lastMs ? one : other
  if (newest.rebalanceTimeoutMs !== null) return newest
  const { assigned, assignors, firstMs, instanceId, protocolType, rebalanceTimeoutMs, sessionTimeoutMs, topics } = older
  const settings = { assignors, firstMs, instanceId, protocolType, rebalanceTimeoutMs, sessionTimeoutMs, topics }
  return { ...newest, ...settings, assigned: newest.assigned ?? assigned }
}
