import { groupedBy } from '../../../broker-core/kafka/base/grouped-by.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { ObservedClient } from '../../../broker-core/traffic/clients.ts'
import type { ObservedMember } from '../../../broker-core/traffic/members.ts'
import type { ProducedTopic } from '../../../broker-core/traffic/produced-topics.ts'
import type { ObservedApplication, ObservedKey, ObservedThread } from '../../admin/groups/topology/evidence.ts'
import { modelApplications } from './application-model.ts'
import { parseStreamsClientId } from './client-ids.ts'

/** Limits the sampled keys of a topic that has many producers. */
const keysPerTopicMax = 128

/** Collects what each stream thread of an application has consumed and produced. Undefined if none of them was observed. */
export function observeStreamsApplication(activity: ClientActivity, group: string): ObservedApplication | undefined {
  const model = modelApplications(activity)
  const linked = new Set(model.listClients(group).map(it => it.client))
  const clients = activity.clients.filter(it => linked.has(it.key)).map(it => ({ ...it, id: parseStreamsClientId(it.clientId) }))
  // Several applications may have been given the same `client.id`.
  const exclusive = clients.filter(it => model.findGroupOfProducer(it.key) === group)
  const threads = activity.members.flatMap(member => {
    if (member.groupId !== group || member.end !== null) return []
    const consumer = clients.find(it => it.key === member.client)
    if (consumer?.id?.role !== 'consumer') return []
    const { instance, thread } = consumer.id
    const ofSameThread = exclusive.filter(
      ({ id, host }) => id?.instance === instance && id.thread === thread && host === consumer.host,
    )
    const producers = ofSameThread.filter(it => it.id?.role === 'producer')
    return [observeThread(activity, member, producers)]
  })
  if (threads.length === 0) return undefined
  const globalConsumers = new Set(exclusive.filter(it => it.id?.role === 'global-consumer').map(it => it.key))
  const globalTopics = activity.consumed
    .filter(it => globalConsumers.has(it.client) && it.positions.some(position => position.isConnected))
    .map(it => it.topic)
  const used = new Set([
    ...activity.consumed.filter(it => linked.has(it.client)).map(it => it.topic),
    ...threads.flatMap(it => it.outputs.map(output => output.topic)),
  ])
  const produced = groupedBy(
    activity.produced.filter(it => used.has(it.topic)),
    it => it.topic,
  )
  return {
    threads,
    globalTopics: [...new Set(globalTopics)].sort(),
    keys: new Map([...produced].map(([topic, rows]) => [topic, listKeys(rows)])),
  }
}

function observeThread(activity: ClientActivity, member: ObservedMember, producers: readonly ObservedClient[]): ObservedThread {
  const produced = activity.produced.filter(it => producers.some(({ key }) => key === it.client))
  const firstWriteMs = Math.min(...produced.map(it => it.counts.records.firstMs))
  // A new producer requests its id first, whereas one that merely reconnects may still have older records to send.
  const isNew = producers.some(({ apis }) => apis.some(it => it.api === 'InitProducerId' && it.count.firstMs <= firstWriteMs))
  // Instances with the same `client.id` cannot be told apart, so nothing may be concluded from the tasks of one of them.
  const overlaps = (other: ObservedMember) => other.end === null && other.lastMs > member.firstMs
  const isShared = activity.members.some(other => other !== member && other.client === member.client && overlaps(other))
  const inputs = activity.consumed.filter(it => it.client === member.client && it.counts.deliveries.total > 0)
  const isObservedFromStart = isNew && activity.forgotten === 0
  return {
    memberId: member.memberId,
    joinedMs: member.firstMs,
    rebalancedMs: isShared ? Number.POSITIVE_INFINITY : Math.max(member.firstMs, member.counts.joins.lastMs),
    firstInputsMs: isObservedFromStart ? new Map(inputs.map(it => [it.topic, it.counts.deliveries.firstMs])) : undefined,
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
    const start = text.replace(/…$/, '')
    const hex = /^0x(?<digits>[\da-f]+)$/.exec(start)?.groups?.digits ?? Buffer.from(start).toString('hex')
    return { hex, isTruncated: start !== text, partition }
  })
}
