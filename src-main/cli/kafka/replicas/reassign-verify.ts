// The actions `--verify`, `--cancel` and `--list` of `reassign-partitions`, with the output of Kafka's tool. `given` holds the parsed
// command-line options, and the *targets* are the replica lists in the user's reassignment JSON file.
import { alterConfigs } from '../../../../broker-core/client/admin/configs.ts'
import { alterReassignments, listReassignments, type Reassignment } from '../../../../broker-core/client/admin/reassignments.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { throttleChanges } from '../../../admin/topics/throttled-replicas.ts'
import { expectDone } from '../../shell/failure.ts'
import { type ReassignContext, type TargetReplicas, readTargets } from './reassign-partitions.ts'
import { sortPartitions } from '../../shell/topic-pattern.ts'

const isSamePartition = (a: TopicPartition, b: TopicPartition): boolean => a.topic === b.topic && a.partition === b.partition

/** `reassign-partitions --verify`: prints the progress and removes throttles when it is complete. */
export async function verify(context: ReassignContext): Promise<void> {
  const { given, io } = context
  const targets = readTargets(context)
  const client = await context.connect({ topics: null })
  const ongoing = await listReassignments(client)
  const states = targets.map(it => ({ ...it, state: describeStatus(client, it, ongoing) }))
  if (given.json) await io.write(`${JSON.stringify(states, null, 2)}\n`)
  else await io.write(`Status of partition reassignment:\n${states.map(it => `${it.state}\n`).join('')}\n`)
  if (ongoing.length > 0 || given['preserve-throttles']) return
  await clearThrottles(client, context, targets)
}

function describeStatus(
  client: KafkaClient,
  { topic, partition, replicas }: TargetReplicas,
  ongoing: readonly Reassignment[],
): string {
  const name = `${topic}-${partition}`
  if (ongoing.some(it => isSamePartition(it, { topic, partition })))
    return `Reassignment of partition ${name} is still in progress.`
  const actual = client.cluster().topics.get(topic)?.partitions[partition]?.replicas ?? []
  return actual.join() === replicas.join()
    ? `Reassignment of partition ${name} is completed.`
    : `There is no active reassignment of partition ${name}, but replica set is ${actual.join(',')} rather than ${replicas.join(',')}.`
}

async function clearThrottles(
  client: KafkaClient,
  { given, io }: ReassignContext,
  targets: readonly TargetReplicas[],
): Promise<void> {
  // These are lists of config changes that delete the throttle settings.
  const { removeRates, removeDirectoryRate, removeReplicas } = throttleChanges
  const brokers = [...client.cluster().brokers.keys()].sort((a, b) => a - b)
  const topics = [...new Set(targets.map(it => it.topic))].filter(topic => client.cluster().topics.has(topic))
  if (!given.json)
    await io.write(`Clearing broker-level throttles on broker${brokers.length === 1 ? '' : 's'} ${brokers.join(',')}\n`)
  for (const id of brokers)
    expectDone(await alterConfigs(client, { type: 'broker', name: String(id) }, [...removeRates, ...removeDirectoryRate]))
  if (!given.json)
    await io.write(`Clearing topic-level throttles on topic${topics.length === 1 ? '' : 's'} ${topics.join(',')}\n\n`)
  for (const name of topics) expectDone(await alterConfigs(client, { type: 'topic', name }, removeReplicas))
}

/** `reassign-partitions --cancel`: stops the moves and discards the copied data. */
export async function cancel(context: ReassignContext): Promise<void> {
  const { given, io } = context
  const targets = readTargets(context)
  const client = await context.connect({ topics: null })
  const ongoing = (await listReassignments(client)).filter(it => targets.some(target => isSamePartition(target, it)))
  // Null replicas cancel a partition's reassignment.
  const cancellations = ongoing.map(({ topic, partition }) => ({ topic, partition, replicas: null }))
  const outcomes = cancellations.length === 0 ? [] : await alterReassignments(client, cancellations)
  for (const outcome of outcomes) expectDone(outcome)
  const names = ongoing.map(it => `${it.topic}-${it.partition}`)
  const pluralSuffix = names.length === 1 ? '' : 's'
  await io.write(
    names.length === 0
      ? 'None of the specified partition reassignments are active.\n'
      : `Successfully cancelled partition reassignment${pluralSuffix} for: ${names.join(',')}\n`,
  )
  if (!given['preserve-throttles']) await clearThrottles(client, context, targets)
}

export async function list(context: ReassignContext): Promise<void> {
  const { given, io } = context
  const reassignments = await listReassignments(await context.connect())
  if (given.json) return io.write(`${JSON.stringify(reassignments, null, 2)}\n`)
  if (reassignments.length === 0) return io.write('No partition reassignments found.\n')
  const lines = sortPartitions(reassignments).map(it => {
    const changes = [
      it.addingReplicas.length > 0 ? ` adding: ${it.addingReplicas.join(',')}.` : '',
      it.removingReplicas.length > 0 ? ` removing: ${it.removingReplicas.join(',')}.` : '',
    ]
    return `${it.topic}-${it.partition}: replicas: ${it.replicas.join(',')}.${changes.join('')}\n`
  })
  await io.write(`Current partition reassignments:\n${lines.join('')}`)
}
