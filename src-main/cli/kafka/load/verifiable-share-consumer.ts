// Implements the equivalent of kafka-verifiable-share-consumer.sh. It consumes a topic in a share group, and prints what it has received
// and acknowledged as lines of JSON, which a test can check.
import { alterConfigs } from '../../../../broker-core/client/admin/configs.ts'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import type { SharedRecords, ShareReader } from '../../../../broker-core/client/share/share-reader.ts'
import type { AcknowledgementResult } from '../../../../broker-core/client/share/share-session.ts'
import type { AcknowledgeType } from '../../../../broker-core/client/share/share-types.ts'
import { defineCommand } from '../../shell/command.ts'
import { UsageFailure, expectDone } from '../../shell/failure.ts'
import { flag, text, integer } from '../../shell/options.ts'
import { commandProperties } from '../../shell/properties.ts'
import { connectToShare } from '../records/share-reading.ts'

const pollMs = 1_000

export const verifiableShareConsumer = defineCommand({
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
    const { emit, flush } = createEventBuffer(output => io.write(output))
    emit('startup_complete')
    const strategy = options['offset-reset-strategy']?.toLowerCase() ?? ''
    if (strategy !== '') {
      await setOffsetResetStrategy(client, groupId, strategy)
      emit('offset_reset_strategy_set', { offsetResetStrategy: strategy })
    }
    let acknowledgedCount = 0
    const printsCountsByType = options['ack-pattern'] !== undefined
    // The consumer calls this whenever a broker has responded to acknowledgements. The loop below ends once enough have succeeded.
    const onAcknowledged = (results: readonly AcknowledgementResult[]) => {
      for (const event of results.map(toAcknowledgedEvent).filter(it => it.count > 0)) {
        emit('offsets_acknowledged', printsCountsByType ? event : { ...event, ackTypeCounts: undefined })
        if (event.success) acknowledgedCount += event.count
      }
    }
    const consumer = join(onAcknowledged)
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
        // `commit` sends the acknowledgements. In the mode `auto`, the next poll sends them.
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

/** `emit` adds an event, and `flush` writes those added so far. Some events come from a callback, so buffering keeps them in order. */
function createEventBuffer(write: (output: string) => Promise<void>) {
  const lines: string[] = []
  const emit = (name: string, fields: object = {}): void => {
    lines.push(`${JSON.stringify({ timestamp: Date.now(), name, ...fields })}\n`)
  }
  return { emit, flush: () => write(lines.splice(0).join('')) }
}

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

/**
 * Acknowledges each record with the type that its offset selects from the pattern. `renew` only extends a record's lock, so such a record
 * is acknowledged again in another round, with the pattern's next type.
 * Example: with `accept,renew,reject`, offset 0 is accepted, offset 1 is renewed and then rejected, and offset 2 is rejected.
 */
async function acknowledge(consumer: ShareReader, polled: readonly SharedRecords[], pattern: readonly AcknowledgeType[]) {
  let pending = polled.flatMap(partitionRecords => partitionRecords.records.map(record => ({ partitionRecords, record })))
  for (let round = 0; pending.length > 0; round++) {
    const typeAt = (offset: number) => pattern[(offset + round) % pattern.length] ?? 'accept'
    for (const { partitionRecords, record } of pending) partitionRecords.acknowledge(record, typeAt(record.offset))
    pending = pending.filter(it => typeAt(it.record.offset) === 'renew')
    // Send the renewals before those records are acknowledged again.
    if (pending.length > 0) await consumer.commit()
  }
}

async function setOffsetResetStrategy(client: KafkaClient, groupId: string, strategy: string): Promise<void> {
  const change = { name: 'share.auto.offset.reset', operation: 'set', value: strategy } as const
  expectDone(await alterConfigs(client, { type: 'group', name: groupId }, [change]))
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

/** Lists the acknowledged offsets one by one. The type `gap` marks offsets without a record, so those are left out. */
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
