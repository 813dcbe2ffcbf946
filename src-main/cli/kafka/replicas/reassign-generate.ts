import { describeCluster } from '../../../../broker-core/client/admin/cluster.ts'
import { placeReplicas } from '../../../../broker-core/broker/controller/placement.ts'
import { isObject } from '../../../shared/json/is-object.ts'
import { CommandFailure, UsageFailure, expectVisible } from '../../shell/failure.ts'
import { readJsonObject } from '../../shell/read-json.ts'
import { type ReassignContext, currentAssignmentJson, reassignmentJson } from './reassign-partitions.ts'

/** `reassign-partitions --generate`: prints the current and a proposed assignment. Changes nothing. */
export async function generate(context: ReassignContext): Promise<void> {
  const { given, io } = context
  const { 'broker-list': brokerList, 'topics-to-move-json-file': path } = given
  if (path === undefined) throw new UsageFailure('Missing required argument "[topics-to-move-json-file]"')
  if (brokerList === undefined) throw new UsageFailure('Missing required argument "[broker-list]"')
  // An empty item must be invalid, but `Number('')` would be 0.
  const brokerIds = brokerList.split(',').map(id => Number(id.trim() || Number.NaN))
  if (brokerIds.some(id => !Number.isInteger(id)))
    throw new UsageFailure(`--broker-list ${brokerList}: expected a value like 1,2,3`)
  if (new Set(brokerIds).size < brokerIds.length)
    throw new CommandFailure(`Broker list contains duplicate entries: ${brokerList}`)
  const names = readTopicNames(context, path)
  const client = await context.connect({ topics: names })
  const topics = names.map(name => {
    const topic = client.cluster().topics.get(name)
    // A topic that the user may not describe is reported as an authorization error, not as missing.
    expectVisible(name, topic)
    if (topic === undefined || topic.error !== 'NONE') throw new CommandFailure(`Topic ${name} not found.`)
    return topic
  })
  const { brokers } = await describeCluster(client)
  const listedBrokers = brokers.filter(it => brokerIds.includes(it.nodeId))
  const candidates = listedBrokers.map(it => ({
    brokerId: it.nodeId,
    rack: given['disable-rack-aware'] ? null : it.rack,
    fenced: false,
  }))
  const proposed = topics.flatMap(({ name, partitions }) => {
    const requested = {
      partitions: partitions.length,
      replicationFactor: partitions[0]?.replicas.length ?? 1,
      // A random number from 0 to 1 decides at which broker the assignment starts.
      fraction: () => client.env.random.fraction(),
    }
    const placement = placeReplicas(candidates, requested)
    if (!placement.ok) throw new CommandFailure(`${name}: ${placement.message}`)
    return placement.replicas.map((replicas, partition) => ({ topic: name, partition, replicas }))
  })
  const currentJson = await currentAssignmentJson(client, proposed)
  await io.write(`Current partition replica assignment\n${currentJson}\n\n`)
  await io.write(`Proposed partition reassignment configuration\n${reassignmentJson(proposed)}\n`)
}

function readTopicNames({ io }: ReassignContext, path: string): readonly string[] {
  const { topics } = readJsonObject(io, path)
  const names = Array.isArray(topics) ? topics.map((it: unknown) => (isObject(it) ? it['topic'] : undefined)) : []
  const isValid = names.length > 0 && names.every(name => typeof name === 'string')
  if (!isValid) throw new CommandFailure(`${path}: expected a value like {"topics":[{"topic":"orders"}],"version":1}`)
  return [...new Set(names)].sort()
}
