// Writes the journal entries for what a producer does during a failure scenario: one for each produced record, and one for each end of a
// transaction. Each writer adds the entries when the request arrives. Its `recordResponse` later fills in their error codes and offsets.
// `recorder.add` returns the *row* of the new entry, and `journal.answer` stores the response in that row.
import type { produce } from '../../kafka/protocol/messages/00-produce.ts'
import type { endTxn } from '../../kafka/protocol/messages/26-end-txn.ts'
import { batchBaseTimestamp, batchProducerEpoch, batchProducerId } from '../../kafka/records/batch-header.ts'
import { openRecords } from '../../kafka/records/record-reader.ts'
import { checksumOf, entryKinds, type JournalEntry, producerOf, recordChecksum } from './journal.ts'
import { absentEntryValues, type EntryWriter, findResultOfTopic, type RequestRecorder } from './request-recorder.ts'

const noError = 0

export const writeProduceEntries: EntryWriter<typeof produce> = ({ topicData, acks, transactionalId }, recorder) => {
  const isTransactional = transactionalId !== null
  const batches = topicData.flatMap(({ name, topicId, partitionData }) => {
    const topic = recorder.internTopic(name, topicId)
    if (topic === undefined) return []
    return partitionData.map(({ index: partition, records }) => {
      const rows = addRecords(records?.chunks[0], { topic, partition, acks }, isTransactional, recorder)
      return { name, topicId, partition, rows }
    })
  })
  return {
    event: batches.length > 0 ? 'produce' : undefined,
    recordResponse({ responses }) {
      const nowMs = recorder.env.clock.nowMs()
      let tookEffect = false
      for (const batch of batches) {
        const result = findResultOfTopic(responses, batch)?.partitionResponses.find(it => it.index === batch.partition)
        if (result === undefined) continue
        const { errorCode, baseOffset } = result
        const hasOffsets = errorCode === noError && baseOffset >= 0
        for (const [offsetDelta, row] of batch.rows.entries())
          recorder.journal.answer(row, errorCode, nowMs, hasOffsets ? baseOffset + offsetDelta : undefined)
        if (errorCode === noError) tookEffect = true
      }
      return { tookEffect }
    },
  }
}

/** Adds an entry for each record of a produced batch, and returns their rows. */
function addRecords(
  batch: Uint8Array | undefined,
  common: Partial<JournalEntry>,
  isTransactional: boolean,
  recorder: RequestRecorder,
): number[] {
  const rows: number[] = []
  if (batch === undefined) return rows
  try {
    const producer = isTransactional
      ? producerOf(batchProducerId(batch, 0), batchProducerEpoch(batch, 0))
      : absentEntryValues.producer
    const cursor = openRecords(batch, 0, recorder.env.compression)
    while (cursor.next() && !recorder.journal.hasOverflowed) {
      const keyBytes = cursor.key()
      const timestamp = batchBaseTimestamp(batch, 0) + cursor.timestampDelta
      const checksum = recordChecksum(cursor)
      const key = keyBytes === null ? absentEntryValues.key : checksumOf(keyBytes)
      rows.push(recorder.add({ ...common, producer, timestamp, checksum, key }))
    }
  } catch {
    // The broker will reject a batch that cannot be decoded.
  }
  return rows
}

export const writeEndTxnEntry: EntryWriter<typeof endTxn> = ({ committed, producerId, producerEpoch }, recorder) => {
  const kind = committed ? entryKinds.commitTransaction : entryKinds.abortTransaction
  const row = recorder.add({ kind, producer: producerOf(producerId, producerEpoch) })
  return {
    event: committed ? 'transaction-end' : undefined,
    recordResponse({ errorCode }) {
      recorder.journal.answer(row, errorCode, recorder.env.clock.nowMs())
      return { tookEffect: errorCode === noError }
    },
  }
}
