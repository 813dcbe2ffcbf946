import { type Compression, CompressionError } from '../../../kafka/env/codec.ts'
import { batchHeaderBytes, batchIsControl } from '../../../kafka/records/batch-header.ts'
import { batchesIn } from '../../../kafka/records/batch-iterator.ts'
import { type RecordToWrite, recordSizeBytes } from '../../../kafka/records/batch-writer.ts'
import { CorruptRecords, recordsOf, type RecordView } from '../../../kafka/records/record-reader.ts'
import type { GivenUp } from '../dead-letter-port.ts'

/** The log in which the records were given up. */
export interface SourceLog {
  readonly topic: string
  /** Whole batches from this offset or the next one that is left; none at the end of the log, or if the disk has failed. */
  read(fromOffset: number): { readonly chunks: readonly Uint8Array[]; readonly nextOffset: number }
}

export interface LettersPlan extends GivenUp {
  readonly cause: keyof typeof causeTexts
  readonly groupId: string
  readonly partition: number
  readonly source: SourceLog
  /** errors.deadletterqueue.copy.record.enable */
  readonly copiesRecords: boolean
  /** Of a batch with one letter, and of one with several. */
  readonly letterBytesMax: number
  readonly batchBytesMax: number
  readonly nowMs: number
}

/** Kafka's texts, which applications compare. */
const causeTexts = { rejected: 'Offset rejected by client.', 'delivery-limit': 'Offset delivery count exceeded the threshold.' }

/**
 * SH-07: the dead letters for the first offsets of the plan, as many as fit in one batch and at least one. A letter has only its
 * headers if its record is gone, unreadable, or too large for the topic.
 */
export function nextLetters(plan: LettersPlan, compression: Compression): RecordToWrite[] {
  const originals = originalsOf(plan, compression)
  const letters: RecordToWrite[] = []
  let bytes = batchHeaderBytes
  let original = plan.copiesRecords ? originals.next().value : undefined
  for (let offset = plan.firstOffset; offset <= plan.lastOffset; offset++) {
    while (original !== undefined && original.offset < offset) original = originals.next().value
    const letter = letterOf(plan, offset, original?.offset === offset ? original : undefined)
    bytes += recordSizeBytes(letter, letters.length)
    if (bytes > plan.batchBytesMax && letters.length > 0) break
    letters.push(letter)
  }
  return letters
}

const encoder = new TextEncoder()

function letterOf(plan: LettersPlan, offset: number, original: RecordView | undefined): RecordToWrite {
  const facts = {
    topic: plan.source.topic,
    partition: plan.partition,
    offset,
    group: plan.groupId,
    'delivery.count': plan.deliveryCount,
    message: causeTexts[plan.cause],
  }
  const headers = Object.entries(facts).map(([name, value]) => ({
    key: `__dlq.errors.${name}`,
    value: encoder.encode(`${value}`),
  }))
  const bare = { timestampMs: plan.nowMs, key: null, value: null, headers }
  if (original === undefined) return bare
  const whole = { ...bare, key: original.key, value: original.value }
  return batchHeaderBytes + recordSizeBytes(whole, 0) <= plan.letterBytesMax ? whole : bare
}

function* originalsOf(
  { firstOffset, lastOffset, source }: LettersPlan,
  compression: Compression,
): Generator<RecordView, undefined> {
  for (let offset = firstOffset; offset <= lastOffset; ) {
    const { chunks, nextOffset } = source.read(offset)
    if (nextOffset <= offset) return
    for (const chunk of chunks) for (const batch of batchesIn(chunk)) yield* readableRecords(batch, compression)
    offset = nextOffset
  }
}

function* readableRecords(batch: Uint8Array, compression: Compression): Generator<RecordView> {
  try {
    if (!batchIsControl(batch, 0)) yield* recordsOf(batch, compression)
  } catch (error) {
    // That may be the very reason why the records were given up.
    if (!(error instanceof CorruptRecords || error instanceof CompressionError)) throw error
  }
}
