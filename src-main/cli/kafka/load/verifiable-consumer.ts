import { KafkaConsumer } from '../../../../broker-core/client/consumer/consumer.ts'
import type { PolledBatches } from '../../../../broker-core/client/consumer/consumer-types.ts'
import { consumerProperties } from '../../connection/client-properties.ts'
import { defineCommand } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { pollUntilDone, walkRecords, type Walked } from '../records/consume-records.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { connectionProperties, commandProperties } from '../../shell/properties.ts'

export const verifiableConsumer = defineCommand({
  summary: 'Reads a topic as a member of a group, and prints each event as a line of JSON.',
  options: {
    topic: text('TOPIC', 'the topic'),
    'group-id': text('GROUP', 'the group'),
    'group-protocol': text('PROTOCOL', 'classic or consumer'),
    'group-remote-assignor': text('NAME', 'with the consumer protocol: uniform or range'),
    'group-instance-id': text('ID', 'makes the consumer a static member'),
    'max-messages': integer('COUNT', 'stop after this many records; -1 runs until Ctrl-C'),
    'session-timeout': integer('MS', 'the session timeout'),
    'close-timeout': integer('MS', 'the time allowed for committing and leaving the group on exit (default: 30000)'),
    verbose: flag('print each record'),
    'enable-autocommit': flag('commit every 5 s instead of after each poll'),
    'reset-policy': text('POLICY', 'earliest or latest'),
    'assignment-strategy': text('CLASS', 'such as org.apache.kafka.clients.consumer.RangeAssignor'),
    'consumer.config': text('FILE', 'the same as --command-config'),
  },
  examples: ['--topic orders --group-id checkers --max-messages 100'],
  async run(context) {
    const { given, io } = context
    const { topic, 'group-id': groupId, 'max-messages': maxMessages = -1 } = given
    if (topic === undefined || groupId === undefined) throw new UsageFailure('arguments --topic and --group-id are required')
    const configFile = given['command-config'] ?? given['consumer.config']
    const allProperties = new Map(commandProperties(io, configFile, []))
    const setProperty = (name: string, value: string | number | undefined) =>
      value !== undefined && allProperties.set(name, String(value))
    setProperty('group.id', groupId)
    setProperty('group.protocol', given['group-protocol'])
    setProperty('group.remote.assignor', given['group-remote-assignor'])
    setProperty('group.instance.id', given['group-instance-id'])
    setProperty('session.timeout.ms', given['session-timeout'])
    setProperty('auto.offset.reset', given['reset-policy'] ?? 'earliest')
    setProperty('partition.assignment.strategy', given['assignment-strategy'])
    const { properties, options } = consumerProperties(allProperties, io)
    const client = await context.connect({ topics: [topic], properties: connectionProperties(allProperties), options })
    const printEvent = (name: string, fields: object = {}) =>
      io.write(`${JSON.stringify({ timestamp: Date.now(), name, ...fields })}\n`)
    await printEvent('startup_complete')
    let consumedCount = 0
    /** Prints the events for one partition's polled batches. The result says how far it got, and whether to continue. */
    const printBatches = async (batches: PolledBatches): Promise<Walked> => {
      const recordEvents: object[] = []
      const offsets: number[] = []
      const progress = walkRecords(batches, { compression: client.env.compression, isolation: 'read_uncommitted' }, record => {
        offsets.push(record.offset)
        const { key, value, partition, offset } = record
        if (given.verbose) recordEvents.push({ topic, partition, offset, key: key && String(key), value: value && String(value) })
        consumedCount += 1
        // Returning false stops the consumer. The default of -1 is never reached.
        return consumedCount !== maxMessages
      })
      const minOffset = offsets[0]
      const maxOffset = offsets.at(-1)
      if (maxOffset === undefined) return progress
      for (const recordEvent of recordEvents) await printEvent('record_data', recordEvent)
      const partitions = [{ topic, partition: batches.partition, count: offsets.length, minOffset, maxOffset }]
      await printEvent('records_consumed', { count: offsets.length, partitions })
      return progress
    }
    const consumer = new KafkaConsumer(properties, client)
    let lastCommittedOffsets: readonly object[] = []
    consumer.observe(event => {
      if (event.type === 'committed') lastCommittedOffsets = event.offsets
    })
    consumer.subscribe(topic, {
      onPartitionsAssigned: partitions => printEvent('partitions_assigned', { partitions }),
      onPartitionsRevoked: partitions => printEvent('partitions_revoked', { partitions }),
    })
    // Polls until Ctrl-C or --max-messages, and then commits and closes the consumer.
    await pollUntilDone(consumer, io.signal, printBatches, given['close-timeout'] ?? 30_000)
    await printEvent('offsets_committed', { success: true, offsets: lastCommittedOffsets })
    await printEvent('shutdown_complete')
  },
})
