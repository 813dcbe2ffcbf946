import { alterConfigs } from '../../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { SharedRecords, ShareReader } from '../../../../broker-core/client/share/share-reader.ts'
import type { AcknowledgementResult } from '../../../../broker-core/client/share/share-session.ts'
import type { AcknowledgeType } from '../../../../broker-core/client/share/share-types.ts'
import { command } from '../../shell/command.ts'
import { UsageFailure, expectDone } from '../../shell/failure.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { commandProperties } from '../../shell/properties.ts'
import { connectToShare } from '../records/share-reading.ts'

const pollMs = 1_000

export const verifiableShareConsumer = command({
  summary: 'Reads a topic as a member of a share group, and prints each event as a line of JSON.',
  options: {
    topic: text('TOPIC', 'the topic'),
    'group-id': text('GROUP', 'the share group'),
    'max-messages': integer('COUNT', 'stop after this many records are acknowledged; -1 runs until Ctrl-C'),
    verbose: flag('print each record'),
    'acknowledgement-mode': text('MODE', 'auto (with the next fetch), sync or async'),
    'ack-pattern': text(
      'TYPE,…',
      'accept, release, reject or renew, applied round-robin by offset; needs the mode sync or async',
    ),
    'offset-reset-strategy': text('STRATEGY', 'earliest or latest: sets share.auto.offset.reset of the group'),
  },
  examples: ['--topic jobs --group-id checkers --offset-reset-strategy earliest --max-messages 100'],
  async run(context) {
    const { given: options, io } = context
    const { topic, 'group-id': groupId, 'max-messages': maxMessages = -1 } = options
    if (topic === undefined || groupId === undefined) throw new UsageFailure('arguments --topic and --group-id are required')
    const mode = options['acknowledgement-mode']?.toLowerCase() ?? 'auto'
    if (!['auto', 'sync', 'async'].includes(mode))
      throw new UsageFailure(`--acknowledgement-mode ${mode}: write auto, sync or async`)
    const pattern = parseAckPattern(options['ack-pattern'] ?? '', mode)
    const inlineProperties: string[] = []
    const properties = commandProperties(io, options['command-config'], inlineProperties)
    const { client, join } = await connectToShare(context, { topic, groupId }, properties)
    // Acknowledgement results arrive between polls, so all lines are buffered to keep their order.
    const lines: string[] = []
    const emit = (name: string, fields: object = {}) =>
      void lines.push(`${JSON.stringify({ timestamp: Date.now(), name, ...fields })}\n`)
    const flush = () => io.write(lines.splice(0).join(''))
    emit('startup_complete')
    const strategy = options['offset-reset-strategy']?.toLowerCase() ?? ''
    if (strategy !== '')
      emit('offset_reset_strategy_set', { offsetResetStrategy: await setOffsetResetStrategy(client, groupId, strategy) })
    let acknowledgedCount = 0
    // Joins the share group. The callback receives the broker's responses to acknowledgements.
    const consumer = join(results => {
      for (const event of results.map(toAcknowledgedEvent).filter(it => it.count > 0)) {
        emit('offsets_acknowledged', options['ack-pattern'] === undefined ? { ...event, ackTypeCounts: undefined } : event)
        if (event.success) acknowledgedCount += event.count
      }
    })
    const isDone = (): boolean => io.signal.aborted || (maxMessages >= 0 && acknowledgedCount >= maxMessages)
    try {
      while (!isDone()) {
        await flush()
        const polled = await consumer.poll(pollMs, io.signal)
        if (polled.length === 0) continue
        if (options.verbose) for (const record of toRecordEvents(polled)) emit('record_data', record)
        emit('records_consumed', toConsumedEvent(polled))
        await flush()
        await acknowledge(consumer, polled, pattern)
        if (mode === 'sync') await consumer.commit()
        if (mode === 'async') void consumer.commit()
      }
    } finally {
      await consumer.close()
      emit('shutdown_complete')
      await flush()
    }
  },
})

function parseAckPattern(input: string, mode: string): readonly AcknowledgeType[] {
  if (input.trim() === '') return ['accept']
  if (mode === 'auto') throw new UsageFailure("--ack-pattern requires --acknowledgement-mode to be 'sync' or 'async', not 'auto'")
  const pattern = input.split(',').map(word => {
    const type = (['accept', 'release', 'reject', 'renew'] as const).find(it => it === word.trim().toLowerCase())
    if (type === undefined) throw new UsageFailure(`--ack-pattern ${word}: write accept, release, reject or renew`)
    return type
  })
  if (pattern.every(type => type === 'renew')) throw new UsageFailure('--ack-pattern needs another type besides renew')
  return pattern
}

/** Acknowledges each record with the type that its offset selects from the pattern. After `renew`, it repeats that with the next type. */
async function acknowledge(consumer: ShareReader, polled: readonly SharedRecords[], pattern: readonly AcknowledgeType[]) {
  let pending = polled.flatMap(partitionRecords => partitionRecords.records.map(record => ({ partitionRecords, record })))
  for (let step = 0; pending.length > 0; step++) {
    const typeAt = (offset: number) => pattern[(offset + step) % pattern.length] ?? 'accept'
    for (const { partitionRecords, record } of pending) partitionRecords.acknowledge(record, typeAt(record.offset))
    pending = pending.filter(it => typeAt(it.record.offset) === 'renew')
    if (pending.length > 0) await consumer.commit()
  }
}

async function setOffsetResetStrategy(client: KafkaClient, name: string, value: string): Promise<string> {
  expectDone(await alterConfigs(client, { type: 'group', name }, [{ name: 'share.auto.offset.reset', operation: 'set', value }]))
  return value
}

const decodeText = (bytes: Uint8Array | null): string | null => bytes && Buffer.from(bytes).toString()

const toRecordEvents = (polled: readonly SharedRecords[]): readonly object[] =>
  polled
    .flatMap(it => it.records)
    .map(({ key, value, topic, partition, offset }) => ({
      key: decodeText(key),
      value: decodeText(value),
      topic,
      partition,
      offset,
    }))

function toConsumedEvent(polled: readonly SharedRecords[]): object {
  const partitions = polled.map(({ records }) => ({
    topic: records[0]?.topic,
    partition: records[0]?.partition,
    count: records.length,
    offsets: records.map(it => it.offset),
  }))
  return { count: partitions.reduce((sum, it) => sum + it.count, 0), partitions }
}

function toAcknowledgedEvent({ topic, partition, acknowledgements, error }: AcknowledgementResult) {
  const acknowledged = acknowledgements
    .filter(it => it.type !== 'gap')
    .flatMap(({ firstOffset, lastOffset, type }) =>
      Array.from({ length: lastOffset - firstOffset + 1 }, (_, index) => ({
        offset: firstOffset + index,
        type: type.toUpperCase(),
      })),
    )
  const ackTypeCounts: Record<string, number> = {}
  for (const { type } of acknowledged) ackTypeCounts[type] = (ackTypeCounts[type] ?? 0) + 1
  const count = acknowledged.length
  const partitions = [{ topic, partition, count, offsets: acknowledged.map(it => it.offset) }]
  return { count, partitions, error: error?.detail, success: error === undefined, ackTypeCounts }
}
