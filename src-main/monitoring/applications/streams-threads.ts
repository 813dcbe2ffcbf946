// Collects what the local brokers have seen of each thread of a Kafka Streams application, from which its topology is inferred.
// A thread's clients are matched by their ids: "shop-StreamThread-1-consumer" and "shop-StreamThread-1-producer" on one host
// belong together, so the topics that the first consumes are the inputs, and those that the second produces to are the outputs.
// `ClientActivity` is what the brokers have observed, as lists of rows. The field `client` of a row is the `key` of its client.
import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ObservedMember } from '../../../broker-core/traffic/groups/members.ts'
import type { ProducedTopic } from '../../../broker-core/traffic/producing/produced-topics.ts'
import type { ObservedApplication, ObservedKey, ObservedThread } from '../../admin/groups/topology/evidence.ts'
import { modelApplications } from '../../diagnosis/application-model.ts'
import { parseStreamsClientId } from '../../diagnosis/client-ids.ts'

/** Limits the sampled keys of a topic that has many producers. */
const keysPerTopicMax = 128

/** Collects what each stream thread of an application has consumed and produced. Undefined if none of them was observed. */
export function observeStreamsApplication(activity: ClientActivity, group: string): ObservedApplication | undefined {
  const clientsAndGroups = modelApplications(activity)
  const groupClientKeys = new Set(clientsAndGroups.listClients(group).map(it => it.client))
  const clients = activity.clients
    .filter(it => groupClientKeys.has(it.key))
    .map(it => ({ ...it, streamsId: parseStreamsClientId(it.clientId) }))
  // Several applications may have been given the same `client.id`. Only clients that are linked to no other group are used.
  const exclusiveClients = clients.filter(it => clientsAndGroups.findGroupOfProducer(it.key) === group)
  const currentMembers = activity.members.filter(it => it.groupId === group && isStillMember(it))
  const threads = currentMembers.flatMap(member => {
    const consumer = clients.find(it => it.key === member.client)
    if (consumer?.streamsId?.role !== 'consumer') return []
    const producers = exclusiveClients.filter(it => it.streamsId?.role === 'producer' && isSameThread(it, consumer))
    return [observeThread(activity, member, producers)]
  })
  if (threads.length === 0) return undefined
  const usedTopics = new Set([
    ...activity.consumed.filter(it => groupClientKeys.has(it.client)).map(it => it.topic),
    ...threads.flatMap(it => it.outputs.map(output => output.topic)),
  ])
  return { threads, globalTopics: listGlobalTopics(activity, exclusiveClients), keys: collectSampledKeys(activity, usedTopics) }
}

type StreamsClient = ObservedClient & { readonly streamsId: ReturnType<typeof parseStreamsClientId> }

const isStillMember = (member: ObservedMember): boolean => member.end === null

const isSameThread = (one: StreamsClient, other: StreamsClient): boolean =>
  one.host === other.host &&
  one.streamsId?.instance === other.streamsId?.instance &&
  one.streamsId?.thread === other.streamsId?.thread

/** Lists the topics behind global tables and stores, which Kafka Streams reads with a separate consumer. */
function listGlobalTopics({ consumed }: ClientActivity, clients: readonly StreamsClient[]): string[] {
  const globalConsumers = new Set(clients.filter(it => it.streamsId?.role === 'global-consumer').map(it => it.key))
  const rows = consumed.filter(it => globalConsumers.has(it.client) && it.positions.some(position => position.isConnected))
  return [...new Set(rows.map(it => it.topic))].sort()
}

function collectSampledKeys({ produced }: ClientActivity, topics: ReadonlySet<string>): Map<string, ObservedKey[]> {
  const relevantRows = produced.filter(it => topics.has(it.topic))
  return new Map([...groupedBy(relevantRows, it => it.topic)].map(([topic, rows]) => [topic, listKeys(rows)]))
}

/** True if the brokers have seen everything that these producers have sent, so that the first observed output is really the first. */
function isObservedFromStart(
  activity: ClientActivity,
  producers: readonly ObservedClient[],
  produced: readonly ProducedTopic[],
): boolean {
  const isActivityIncomplete = activity.forgotten !== 0
  if (isActivityIncomplete) return false
  const firstWriteMs = Math.min(...produced.map(it => it.counts.records.firstMs))
  // A new producer sends InitProducerId before its first record. Without that request, it may only have reconnected.
  return producers.some(({ apis }) => apis.some(it => it.api === 'InitProducerId' && it.count.firstMs <= firstWriteMs))
}

/** Returns the time of the member's last rebalance. Only what has happened since then describes its current tasks. */
function findRebalancedMs({ members }: ClientActivity, member: ObservedMember): number {
  const isRunningAlongside = (other: ObservedMember) => other !== member && isStillMember(other) && other.lastMs > member.firstMs
  const sharesClientId = members.some(other => other.client === member.client && isRunningAlongside(other))
  // Instances with the same `client.id` cannot be told apart. An infinite time makes all their activity count as outdated.
  if (sharesClientId) return Number.POSITIVE_INFINITY
  return Math.max(member.firstMs, member.counts.joins.lastMs)
}

function observeThread(activity: ClientActivity, member: ObservedMember, producers: readonly ObservedClient[]): ObservedThread {
  const produced = activity.produced.filter(it => producers.some(({ key }) => key === it.client))
  const inputs = activity.consumed.filter(it => it.client === member.client && it.counts.deliveries.total > 0)
  // The times of the first inputs are later compared with those of the first outputs, which only works if no early output was missed.
  const knowsFirstInputs = isObservedFromStart(activity, producers, produced)
  return {
    memberId: member.memberId,
    joinedMs: member.firstMs,
    rebalancedMs: findRebalancedMs(activity, member),
    firstInputsMs: knowsFirstInputs ? new Map(inputs.map(it => [it.topic, it.counts.deliveries.firstMs])) : undefined,
    outputs: produced
      .filter(it => it.lastMs >= member.firstMs)
      .map(({ topic, lastMs, counts, sample }) => ({
        topic,
        firstMs: counts.records.firstMs,
        lastMs,
        activeSeconds: counts.records.seconds,
        partitions: sample.partitions.map(({ partition, count }) => ({ partition, lastMs: count.lastMs })),
      })),
  }
}

/** A sampled key is either text or hexadecimal, and ends with an ellipsis if it is truncated. */
function listKeys(rows: readonly ProducedTopic[]): ObservedKey[] {
  const distinct = new Map(rows.flatMap(it => it.sample.keys).map(it => [`${it.partition} ${it.text}`, it]))
  return [...distinct.values()].slice(0, keysPerTopicMax).map(({ text, partition }) => {
    const withoutEllipsis = text.replace(/…$/, '')
    const hexDigits = /^0x(?<digits>[\da-f]+)$/.exec(withoutEllipsis)?.groups?.digits
    const hex = hexDigits ?? Buffer.from(withoutEllipsis).toString('hex')
    return { hex, isTruncated: withoutEllipsis !== text, partition }
  })
}
