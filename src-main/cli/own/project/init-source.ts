// Reads the topics and schemas of a running cluster for `init`. Whatever is left out gets a note.
import { topicConfigProblem } from '../../../../broker-core/kafka/model/topic-config-checks.ts'
import { reasonOf } from '../../../base/failures.ts'
import { isReservedTopic } from '../../../base/internal-topics.ts'
import { orFailure } from '../../../connections/registry/client.ts'
import type { DeclaredTopic } from '../../../settings/project/cluster-description.ts'
import { entriesMax } from '../../../settings/saved-format.ts'
import { CommandCluster } from '../../connection/command-cluster.ts'
import type { CommandContext } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { repeatableOption, text } from '../../shell/options.ts'
import { parseTopics } from '../records/selection-options.ts'
import { type ClusterReader, openClusterReader, type SourceTopic } from './init-reader.ts'
import { fetchProjectSchemas } from './init-schemas.ts'

export const initSourceOptions = {
  topic: repeatableOption(
    'NAME',
    'take only these topics, separated by commas, and their subjects; a final * matches any ending',
  ),
  registry: text('URL', 'the schema registry of the cluster'),
}

type Note = (text: string) => void

export async function readSourceCluster(context: CommandContext<typeof initSourceOptions>) {
  const { given, io } = context
  // The positional argument of `init` is a folder.
  const patterns = parseTopics({ given, rest: [] })
  const notes: string[] = []
  const note: Note = sentence => void notes.push(sentence)
  const reader = await openClusterReader(await CommandCluster.find(context))
  const topics = await declareTopics(reader, chooseTopics(reader.topics, patterns, note), note)
  // An interrupted request must not pass for configs that cannot be read.
  io.signal.throwIfAborted()
  const { schemas: schemaReader } = reader
  if (schemaReader === null) return { topics, schemas: [], notes: [...notes, 'No schemas were read. That needs --registry URL.'] }
  const subjectsOfTopics = new Set(topics.flatMap(({ name }) => [`${name}-key`, `${name}-value`]))
  const isWanted = (subject: string) => patterns.length === 0 || subjectsOfTopics.has(subject)
  const schemas = await orFailure('read the schemas', () => fetchProjectSchemas(schemaReader, isWanted, note))
  return { topics, schemas, notes }
}

const namesShownMax = 5
const formatNames = (names: readonly string[]): string =>
  `${names.slice(0, namesShownMax).join(', ')}${names.length > namesShownMax ? ` and ${names.length - namesShownMax} more` : ''}`

const matches = (name: string, pattern: string) =>
  pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern

function chooseTopics(all: readonly SourceTopic[], patterns: readonly string[], note: Note): SourceTopic[] {
  const topics = all.filter(it => !it.internal && !isReservedTopic(it.name)).sort((a, b) => (a.name < b.name ? -1 : 1))
  const unmatched = patterns.find(pattern => !topics.some(it => matches(it.name, pattern)))
  if (unmatched !== undefined) throw new CommandFailure(`--topic ${unmatched} matches no topic that a project can declare`)
  const toolTopics = patterns.length === 0 ? topics.map(it => it.name).filter(name => name.startsWith('_')) : []
  if (toolTopics.length > 0)
    note(`Left out ${formatNames(toolTopics)}: a leading "_" marks a tool's own topic. --topic '*' takes all.`)
  const chosen = topics.filter(({ name }) =>
    patterns.length === 0 ? !name.startsWith('_') : patterns.some(it => matches(name, it)),
  )
  if (chosen.length <= entriesMax) return chosen
  throw new CommandFailure(`A project can have ${entriesMax} topics, but there are ${chosen.length}. Choose some with --topic.`)
}

/** These depend on the source's brokers or its tiered storage. */
const sourceOnlyConfig = /^min\.insync\.replicas$|^(local\.retention|remote)\.|\.throttled\.replicas$/

async function declareTopics(reader: ClusterReader, topics: readonly SourceTopic[], note: Note): Promise<DeclaredTopic[]> {
  if (topics.length === 0) return []
  if (topics.some(it => it.replicationFactor > 1)) note('Left out the replication factors: the project has one broker.')
  const results = await reader.fetchConfigs(topics.map(it => it.name)).catch((error: unknown) => {
    note(`Left out all topic configs: ${reasonOf(error)}.`)
    return []
  })
  const topicsByOmission = new Map<string, string[]>()
  const declared = topics.map(({ name: topic, partitionCount }) => {
    const omit = (what: string) => topicsByOmission.set(what, [...(topicsByOmission.get(what) ?? []), topic])
    const result = results.find(it => it.topic === topic)
    if (result?.problem !== undefined) omit(`the configs (${result.problem})`)
    if (partitionCount === 0) omit('the partition count (the cluster did not report it)')
    const configs: Record<string, string> = {}
    const overrides = result?.configs.filter(it => it.source === 'topic') ?? []
    for (const { name, value } of overrides.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      if (value !== null && !sourceOnlyConfig.test(name) && topicConfigProblem(name, value) === undefined) configs[name] = value
      else omit(`${name} (it does not apply to the project's broker)`)
    }
    return { name: topic, partitions: partitionCount === 0 ? undefined : partitionCount, configs }
  })
  for (const [what, names] of topicsByOmission) note(`Left out ${what} for ${formatNames(names)}.`)
  return declared
}
