import { KafkaClientError } from '../../../../broker-core/client/client-error.ts'
import { electLeaders } from '../../../../broker-core/client/admin/reassignments.ts'
import type { TopicPartition } from '../../../../broker-core/kafka/model/ids.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure, permissionNotes } from '../../shell/failure.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { partitionEntries, readJsonObject, findDuplicatePartitions } from '../../shell/read-json.ts'

const options = {
  'election-type': text('TYPE', 'preferred: elect the first replica; unclean: elect any live replica, which may lose data'),
  'all-topic-partitions': flag('every partition that needs an election'),
  topic: text('TOPIC', 'with --partition: one partition'),
  partition: integer('NUMBER', 'the partition of --topic'),
  'path-to-json-file': text('FILE', '{"partitions":[{"topic":"orders","partition":0}]}'),
  'admin.config': text('FILE', 'the same as --command-config'),
}

type Context = CommandContext<typeof options>

export const leaderElection = defineCommand({
  summary: 'Triggers preferred or unclean leader elections.',
  options,
  examples: ['--election-type preferred --all-topic-partitions'],
  async run(context) {
    const { given, io } = context
    const type = given['election-type']?.toUpperCase()
    if (type === undefined) throw new UsageFailure('Missing required option(s): election-type')
    if (type !== 'PREFERRED' && type !== 'UNCLEAN')
      throw new UsageFailure(`Cannot parse argument '${given['election-type']}' of option election-type`)
    const partitions = selectPartitions(context)
    const configFile = given['command-config'] ?? given['admin.config']
    const client = await context.connect(configFile === undefined ? {} : { configFile })
    const outcomes = await electLeaders(client, partitions, { unclean: type === 'UNCLEAN' }).catch((error: unknown) => {
      const isUnauthorized = error instanceof KafkaClientError && error.code === 'CLUSTER_AUTHORIZATION_FAILED'
      if (!isUnauthorized) throw error
      throw new CommandFailure(
        'Not authorized to perform leader election',
        undefined,
        permissionNotes(error.code, { api: 'ElectLeaders' }),
      )
    })
    if (given.json) await io.write(`${JSON.stringify(outcomes, null, 2)}\n`)
    const formatPartition = (it: TopicPartition) => `${it.topic}-${it.partition}`
    const listNamesWithError = (error: string) => outcomes.filter(it => it.error === error).map(formatPartition)
    const elected = listNamesWithError('NONE')
    const notNeeded = listNamesWithError('ELECTION_NOT_NEEDED')
    if (!given.json && elected.length > 0)
      await io.write(`Successfully completed leader election (${type}) for partitions ${elected.join(', ')}\n`)
    if (!given.json && notNeeded.length > 0)
      await io.write(`Valid replica already elected for partitions ${notNeeded.join(', ')}\n`)
    const failed = outcomes.filter(it => it.error !== 'NONE' && it.error !== 'ELECTION_NOT_NEEDED')
    for (const it of failed)
      io.printError(`Error completing leader election (${type}) for partition: ${formatPartition(it)}: ${it.message}`)
    if (failed.length > 0) throw new CommandFailure(`${failed.length} replica(s) could not be elected`)
  },
})

/** Returns the partitions that the command's options (`given`) select. Null means all partitions. */
function selectPartitions({ given, io }: Context): readonly TopicPartition[] | null {
  const { topic, partition, 'all-topic-partitions': all, 'path-to-json-file': path } = given
  if ([topic !== undefined, all, path !== undefined].filter(Boolean).length !== 1)
    throw new UsageFailure(
      'One and only one of the following options is required: topic, all-topic-partitions, path-to-json-file',
    )
  if (all) return null
  if (path !== undefined) {
    const partitions = partitionEntries(readJsonObject(io, path), path).map(it => ({ topic: it.topic, partition: it.partition }))
    const duplicates = findDuplicatePartitions(partitions)
    if (duplicates.length > 0)
      throw new CommandFailure(`Replica election data contains duplicate partitions: ${duplicates.join(',')}`)
    return partitions
  }
  if (partition === undefined) throw new UsageFailure('Missing required option(s): partition')
  return [{ topic: topic ?? '', partition }]
}
