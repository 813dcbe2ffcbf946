import { defineCommand, type CommandContext, chosenAction } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { partitionEntries, readJsonObject, findDuplicatePartitions } from '../../shell/read-json.ts'
import { sortPartitions } from '../../shell/topic-pattern.ts'
import { describeLogDirectories } from '../../../../broker-core/client/admin/log-directories.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'

interface Assignment extends TopicPartition {
  readonly replicas: readonly number[]
}

/** Formats an assignment for `--reassignment-json-file`. */
export const reassignmentJson = (
  assignments: readonly Assignment[],
  directoryOf: (topicPartition: Assignment, brokerId: number) => string = () => 'any',
): string =>
  JSON.stringify({
    version: 1,
    partitions: assignments.map(it => ({
      topic: it.topic,
      partition: it.partition,
      replicas: it.replicas,
      log_dirs: it.replicas.map(id => directoryOf(it, id)),
    })),
  })

/** The current assignment with log directories, for a rollback. */
export async function currentAssignmentJson(client: KafkaClient, partitions: readonly TopicPartition[]): Promise<string> {
  const assignments = partitions.map(({ topic, partition }) => ({
    topic,
    partition,
    replicas: client.cluster().topics.get(topic)?.partitions[partition]?.replicas ?? [],
  }))
  const topics = [...new Set(partitions.map(it => it.topic))]
  const directories = await describeLogDirectories(client, { topics })
  const paths = new Map(
    directories.flatMap(({ brokerId, path, replicas }) => replicas.map(it => [`${brokerId} ${it.topic}-${it.partition}`, path])),
  )
  return reassignmentJson(assignments, (it, brokerId) => paths.get(`${brokerId} ${it.topic}-${it.partition}`) ?? 'any')
}

const options = {
  generate: flag('propose an assignment for the partitions of topics'),
  execute: flag('start moving partitions'),
  verify: flag('show the progress, and remove the throttles when it is complete'),
  cancel: flag('cancel the reassignments'),
  list: flag('list the active reassignments'),
  'reassignment-json-file': text('FILE', '{"version":1,"partitions":[{"topic":"orders","partition":0,"replicas":[1,2]}]}'),
  'topics-to-move-json-file': text('FILE', 'with --generate: {"topics":[{"topic":"orders"}],"version":1}'),
  'broker-list': text('1,2,3', 'with --generate: the brokers to use'),
  'disable-rack-aware': flag('with --generate: do not spread replicas over racks'),
  throttle: integer('BYTES', 'bytes per second that may be copied between brokers'),
  'replica-alter-log-dirs-throttle': integer('BYTES', 'bytes per second that may be copied between directories of a broker'),
  additional: flag('with --execute: add to the active reassignments'),
  'preserve-throttles': flag('leave the throttles as they are'),
  'disallow-replication-factor-change': flag('reject a change of the replication factor'),
  timeout: integer('MS', 'accepted for compatibility, and ignored'),
}

export type ReassignContext = CommandContext<typeof options>

const actions = {
  generate: async (context: ReassignContext) => (await import('./reassign-generate.ts')).generate(context),
  execute: async (context: ReassignContext) => (await import('./reassign-execute.ts')).execute(context),
  verify: async (context: ReassignContext) => (await import('./reassign-verify.ts')).verify(context),
  cancel: async (context: ReassignContext) => (await import('./reassign-verify.ts')).cancel(context),
  list: async (context: ReassignContext) => (await import('./reassign-verify.ts')).list(context),
}

export const reassignPartitions = defineCommand({
  summary: 'Moves partitions to other brokers.',
  options,
  examples: ['--generate --topics-to-move-json-file topics.json --broker-list 1,2,3'],
  errorPrefix: 'Error: ',
  async run(context) {
    const action = chosenAction(actions, context.given, '--generate, --execute, --verify, --cancel, --list.')
    await actions[action](context)
  },
})

/** The new replicas of one partition. */
export interface TargetReplicas {
  readonly topic: string
  readonly partition: number
  readonly replicas: readonly number[]
  /** The log directory of each replica, or `any`. */
  readonly directories: readonly string[]
}

/** Reads the file of `--reassignment-json-file`. */
export function readTargets({ given, io }: ReassignContext): readonly TargetReplicas[] {
  const path = given['reassignment-json-file']
  if (path === undefined) throw new UsageFailure('Missing required argument "[reassignment-json-file]"')
  const targets = partitionEntries(readJsonObject(io, path), path).map(({ topic, partition, replicas, log_dirs: dirs }) => {
    const name = `${topic}-${partition}`
    if (!Array.isArray(replicas) || !replicas.every(Number.isInteger))
      throw new CommandFailure(`${path}: ${name} needs "replicas", a list of broker ids`)
    if (replicas.length === 0) throw new CommandFailure(`Partition replica list cannot be empty for ${name}`)
    if (new Set(replicas).size < replicas.length)
      throw new CommandFailure(`Partition replica lists may not contain duplicate entries: ${name}`)
    const directories = Array.isArray(dirs) ? dirs.map(String) : replicas.map(() => 'any')
    if (directories.length !== replicas.length)
      throw new CommandFailure(
        `Size of replicas list ${replicas.length} is different from size of log dirs list ${directories.length} for partition ${name}`,
      )
    return { topic, partition, replicas: replicas as readonly number[], directories }
  })
  if (targets.length === 0) throw new CommandFailure('Partition reassignment list cannot be empty')
  const duplicates = findDuplicatePartitions(targets)
  if (duplicates.length > 0)
    throw new CommandFailure(`Partition reassignment contains duplicate topic partitions: ${duplicates.join(',')}`)
  return sortPartitions(targets)
}
