// The equivalent of kafka-share-consumer-perf-test, with the same options and output format.
import type { ShareReader } from '../../../../broker-core/client/share/share-reader.ts'
import { defineCommand } from '../../shell/command.ts'
import { ConsumerMeter, megabytes, meterOptions, type MeterReading, speeds } from './consumer-meter.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { commandProperties } from '../../shell/properties.ts'
import { connectToShare } from '../records/share-reading.ts'

const membersMax = 1_000
const pollTimeoutMs = 100

export const shareConsumerPerfTest = defineCommand({
  summary: 'Measures the throughput of a share group.',
  options: {
    ...meterOptions,
    group: text('GROUP', 'the share group (default: perf-share-consumer)'),
    'fetch-size': integer('BYTES', 'the maximum size of a fetch response (default: 1048576)'),
    threads: integer('COUNT', 'the number of members, which all run in one thread (default: 1)'),
    'show-consumer-stats': flag('print a line for each member'),
  },
  examples: ['--topic load --num-records 100000 --threads 2'],
  async run(context) {
    const { given, io } = context
    const { topic, threads = 1, group: groupId = 'perf-share-consumer' } = given
    if (topic === undefined) throw new UsageFailure('Missing required argument "[topic]"')
    if (threads < 1 || threads > membersMax) throw new UsageFailure(`--threads must be from 1 to ${membersMax}`)
    // The meter runs the members' poll loops until enough records have arrived. A reading is a time with the records and bytes so far.
    const meter = new ConsumerMeter(context)
    const properties = new Map(
      commandProperties(io, given['command-config'] ?? given['consumer.config'], given['command-property']),
    )
    properties.set('fetch.max.bytes', String(given['fetch-size'] ?? 1_048_576))
    const clientId = properties.get('client.id') ?? 'perf-share-consumer-client'
    properties.set('client.id', clientId)
    const { join } = await connectToShare(context, { topic, groupId }, properties)
    if (!given['hide-header'])
      await io.write('start.time, end.time, data.consumed.in.MB, MB.sec, nMsg.sec, data.consumed.in.nMsg, fetch.time.ms\n')
    const formatLine = (before: MeterReading, now: MeterReading): string =>
      [
        meter.date(before.atMs),
        meter.date(now.atMs),
        megabytes(now.bytes),
        ...speeds(before, now),
        now.count,
        now.atMs - before.atMs,
      ].join(', ')
    const start = { atMs: Date.now(), count: 0, bytes: 0 }
    const members = Array.from({ length: threads }, () => join())
    const runMember = (member: ShareReader, index: number) =>
      meter.read(
        () => pollAndAccept(member, io.signal),
        (before, now) => `${formatLine(before, now)} for share consumer ${index + 1}`,
      )
    const finalReadings = await Promise.all(members.map(runMember)).finally(() => Promise.all(members.map(it => it.close())))
    const endMs = Math.max(...finalReadings.map(it => it.atMs))
    const readingsToPrint = given['show-consumer-stats'] ? finalReadings : []
    for (const [index, reading] of readingsToPrint.entries()) {
      const memberClientId = threads === 1 ? clientId : `${clientId}-${index + 1}`
      const name = `${index + 1} having client id ${memberClientId}`
      await io.write(`Share consumer ${name} consumption metrics- ${formatLine(start, { ...reading, atMs: endMs })}\n`)
    }
    // Warns if fewer records have arrived than were requested.
    meter.warnIfShort()
    const sum = (part: 'count' | 'bytes'): number => finalReadings.reduce((total, it) => total + it[part], 0)
    await io.write(`${formatLine(start, { atMs: endMs, count: sum('count'), bytes: sum('bytes') })}\n`)
  },
})

async function pollAndAccept(member: ShareReader, signal: AbortSignal) {
  const polled = await member.poll(pollTimeoutMs, signal)
  for (const batch of polled) for (const record of batch.records) batch.acknowledge(record, 'accept')
  return polled.flatMap(it => it.records)
}
