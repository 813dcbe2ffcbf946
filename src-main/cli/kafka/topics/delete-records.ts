import { deleteRecordsBefore } from '../../../../broker-core/client/admin/delete-records.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { text } from '../../shell/options.ts'
import { partitionEntries, readJsonObject, findDuplicatePartitions } from '../../shell/read-json.ts'

export const deleteRecords = defineCommand({
  summary: 'Deletes the records of partitions below an offset.',
  options: {
    'offset-json-file': text(
      'FILE',
      '{"partitions":[{"topic":"orders","partition":0,"offset":100}],"version":1}; offset -1 deletes all',
    ),
  },
  examples: ['--offset-json-file offsets.json'],
  async run(context) {
    const { given, io } = context
    const path = given['offset-json-file']
    if (path === undefined) throw new UsageFailure('Missing required argument "[offset-json-file]"')
    const requested = partitionEntries(readJsonObject(io, path), path).map(({ topic, partition, offset }) => {
      if (!Number.isSafeInteger(offset))
        throw new CommandFailure(`${path}: ${topic}-${partition} needs a whole number as "offset"`)
      return { topic, partition, beforeOffset: offset as number }
    })
    const duplicates = findDuplicatePartitions(requested)
    if (duplicates.length > 0)
      throw new CommandFailure(`Offset json file contains duplicate topic partitions: ${duplicates.join(',')}`)
    const client = await context.connect({ topics: [...new Set(requested.map(it => it.topic))] })
    if (!given.json) await io.write('Executing records delete operation\n')
    const outcomes = await deleteRecordsBefore(client, requested)
    if (given.json) return io.write(`${JSON.stringify(outcomes, null, 2)}\n`)
    const lines = outcomes.map(({ topic, partition, error, message, logStartOffset }) =>
      error === 'NONE'
        ? `partition: ${topic}-${partition}\tlow_watermark: ${logStartOffset}`
        : `partition: ${topic}-${partition}\terror: ${message}`,
    )
    await io.write(`Records delete operation completed:\n${lines.map(line => `${line}\n`).join('')}`)
  },
})
