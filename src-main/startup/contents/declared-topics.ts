import { createTopics, describeTopics, type TopicToCreate } from '../../../broker-core/client/admin/topics.ts'
import { topicConfigsProblem } from '../../../broker-core/kafka/model/topic-config-checks.ts'
import { topicNameProblem } from '../../../broker-core/kafka/model/topic-name.ts'
import { badInput } from '../../base/failures.ts'
import type { ClusterContents, DeclaredTopic } from '../../settings/project/cluster-description.ts'
import { plural } from '../../shared/text/numbers.ts'
import { type ApplyContext, prefixOrigin } from './contents-target.ts'

export interface CheckedTopic {
  readonly topic: TopicToCreate
  readonly origin?: string | undefined
  readonly isSeeded?: boolean
}

const rejectTopic = ({ topic, origin }: CheckedTopic, problem: string) =>
  badInput(prefixOrigin(origin, `could not create topic ${topic.name}: ${problem}`))

/** A seed implies its topic, and a topic of the bundle replaces a declared one. Throws BAD_INPUT. */
export function listDeclaredTopics(
  { topics, seeds }: ClusterContents,
  bundledTopics: readonly TopicToCreate[],
  brokers: number | undefined,
): CheckedTopic[] {
  const byName = new Map(topics.map(it => [it.name, it]))
  for (const { topic: name, origin } of seeds) if (!byName.has(name)) byName.set(name, { name, origin })
  for (const { name } of bundledTopics) byName.delete(name)
  const seeded = new Set(seeds.map(it => it.topic))
  return [...byName.values()].map(it => ({ ...checkTopic(it, brokers ?? Infinity), isSeeded: seeded.has(it.name) }))
}

function checkTopic({ name, partitions, replicationFactor, configs = {}, origin }: DeclaredTopic, brokers: number): CheckedTopic {
  const topic = {
    name,
    ...(partitions !== undefined && { partitions }),
    ...(replicationFactor !== undefined && { replicationFactor }),
    configs: Object.fromEntries(Object.entries(configs).map(([config, value]) => [config, String(value)])),
  }
  const checked = { topic, origin }
  const problem = topicNameProblem(name) ?? topicConfigsProblem(topic.configs)
  if (problem !== undefined) throw rejectTopic(checked, problem)
  if (replicationFactor !== undefined && replicationFactor > brokers)
    throw rejectTopic(checked, `its replication factor is ${replicationFactor}, but the cluster has ${plural(brokers, 'broker')}`)
  return checked
}

/** Has the controller validate the missing topics, and returns the function that creates them and updates the others. */
export async function planTopics(
  topics: readonly CheckedTopic[],
  context: ApplyContext,
  { updatesExisting } = { updatesExisting: true },
): Promise<() => Promise<void>> {
  const names = topics.map(it => it.topic.name)
  const existing = new Set((await describeTopics(context.client, names)).map(it => it.name))
  const missing = topics.filter(it => !existing.has(it.topic.name))
  const { created: valid, conflicting } = await createMissing(missing, context, { validateOnly: true })
  return async () => {
    const creatable = missing.filter(it => valid.has(it.topic.name))
    const { created, conflicting: lateConflicts } = await createMissing(creatable, context, { validateOnly: false })
    for (const name of created) context.report.changes.push(`Created topic ${name}.`)
    const others = topics.filter(
      ({ topic: { name } }) => !created.has(name) && !conflicting.has(name) && !lateConflicts.has(name),
    )
    if (updatesExisting && others.length > 0) await (await import('./update-topics.ts')).updateTopics(others, context)
  }
}

/** A topic that an application has auto-created in the meantime is neither created nor conflicting. */
async function createMissing(
  topics: readonly CheckedTopic[],
  { client, report, hasLocalHistory }: ApplyContext,
  options: { readonly validateOnly: boolean },
) {
  const requested = topics.map(it => it.topic)
  const results = requested.length === 0 ? [] : await createTopics(client, requested, options)
  const conflicting = new Set<string>()
  for (const { name, error, message } of results) {
    if (error === 'NONE' || error === 'TOPIC_ALREADY_EXISTS') continue
    const rejection = rejectTopic(topics.find(it => it.topic.name === name) as CheckedTopic, message || error)
    if (!hasLocalHistory) throw rejection
    report.skipped.push(rejection.message)
    conflicting.add(name)
  }
  return { created: new Set(results.filter(it => it.error === 'NONE').map(it => it.name)), conflicting }
}
