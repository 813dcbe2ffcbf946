// The counterpart of kafka-console-share-consumer.sh. `context.given` holds the parsed command-line options.
import type { ShareReader, SharedRecords } from '../../../../broker-core/client/share/share-reader.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { resolveGroupId } from '../../connection/client-properties.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, text, repeatableOption, integer } from '../../shell/options.ts'
import { OutputBuffer } from '../../shell/output-buffer.ts'
import { commandProperties } from '../../shell/properties.ts'
import type { PrintRecord } from './record-format.ts'
import { selectFormat, formatOptions } from './record-formats.ts'
import { connectToShare } from './share-reading.ts'

const options = {
  topic: text('TOPIC', 'the topic to read'),
  group: text('GROUP', 'the share group (default: console-share-consumer)'),
  'max-messages': integer('COUNT', 'stop after this many records'),
  'timeout-ms': integer('MS', 'stop after this long without records'),
  reject: flag('reject each record, so that it is not delivered again'),
  release: flag('release each record, so that it is delivered again'),
  'reject-message-on-error': flag('reject records that cannot be printed, and continue'),
  ...formatOptions,
  'command-property': repeatableOption(
    'NAME=VALUE',
    'a property of a Kafka share consumer: max.poll.records, share.acquire.mode, …',
  ),
  'consumer-property': repeatableOption('NAME=VALUE', 'the name of --command-property before Kafka 4.2'),
  'consumer-config': text('FILE', 'the same as --command-config'),
  'enable-systest-events': flag('print shutdown_complete at the end'),
}

type Context = CommandContext<typeof options>

export const consoleShareConsumer = defineCommand({
  summary: 'Consumes and prints records as a member of a share group.',
  options,
  examples: ['--topic jobs --group workers --formatter-property print.delivery=true'],
  async run(context) {
    const { given, io } = context
    if (given.topic === undefined) throw new UsageFailure('--topic is a required argument')
    if (given.reject && given.release) throw new UsageFailure('At most one of --reject and --release may be specified.')
    const file = given['command-config'] ?? given['consumer-config']
    const properties = commandProperties(io, file, [...given['consumer-property'], ...given['command-property']])
    const groupId = resolveGroupId(given.group, properties.get('group.id'), '--consumer-config') ?? 'console-share-consumer'
    const print = selectFormat(given, io)
    const consumer = (await connectToShare(context, { topic: given.topic, groupId }, properties)).join()
    const printedCount = await printAll(context, consumer, print).finally(() => consumer.close())
    io.printError(`Processed a total of ${printedCount} messages`)
    if (given['enable-systest-events']) await io.write('shutdown_complete\n')
  },
})

/** An option that is missing or negative means no limit. */
const toLimit = (value: number | undefined): number => (value === undefined || value < 0 ? Number.POSITIVE_INFINITY : value)

async function printAll(context: Context, consumer: ShareReader, print: PrintRecord): Promise<number> {
  const { given, io } = context
  const recordsMax = toLimit(given['max-messages'])
  const output = new OutputBuffer(io)
  let count = 0
  while (count < recordsMax) {
    const polled = await consumer.poll(toLimit(given['timeout-ms']), io.signal)
    if (polled.length === 0) break
    for (const delivery of polled) {
      const records = delivery.records.slice(0, recordsMax - count)
      await printAndAcknowledge(context, { ...delivery, records }, print, output)
      count += records.length
    }
  }
  return count
}

/** Acknowledges records only after they have been written, so that none is lost when the output fails. */
async function printAndAcknowledge(
  { given, io }: Context,
  delivery: SharedRecords,
  print: PrintRecord,
  output: OutputBuffer,
): Promise<void> {
  const acknowledgeType = given.reject ? 'reject' : given.release ? 'release' : 'accept'
  const printedRecords = []
  try {
    for (const record of delivery.records) {
      try {
        // If `print` throws, `addWhole` discards the partial line.
        output.addWhole(() => print({ ...record, leaderEpoch: undefined, headers: () => [...record.headers] }, output))
        printedRecords.push(record)
      } catch (error) {
        if (!given['reject-message-on-error']) throw error
        io.printError(`${record.topic}-${record.partition} at offset ${record.offset}: ${(error as Error).message}`)
        delivery.acknowledge(record, 'reject')
      }
    }
  } finally {
    await output.flush()
    for (const record of printedRecords) delivery.acknowledge(record, acknowledgeType)
  }
}
