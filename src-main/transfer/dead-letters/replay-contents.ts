// Fetches the key, value and headers that a replay produces again. They are usually those of the dead-letter record itself.
// Some dead-letter records lack the key and value of their *original*, the record that failed, and those of share groups lack its headers.
// The original is then fetched from its topic instead. Consecutive records form a batch, whose originals are fetched together.
import { type LogRecord, sizeOf } from '../../formats/log-record.ts'
import { restorePayload } from '../../records/dead-letters/error-headers.ts'
import { type DeadLetterReader, fetchDeadLetters, type FoundDeadLetter } from './dead-letter-records.ts'
import { hasOwnContent, needsOriginal, withOriginals } from './originals.ts'

interface ReplayContent {
  readonly deadLetter: FoundDeadLetter
  /** The record whose key, value and headers are to be replayed. */
  readonly content: LogRecord
  /** What `content` lacks. Something is missing only if the original is needed, and is gone. */
  readonly missing: 'nothing' | 'headers' | 'everything'
}

/** Yields the content for each of the dead-letter records with these ids, except for those that no longer exist. */
export async function* fetchReplayContents(reader: DeadLetterReader, ids: readonly string[]): AsyncGenerator<ReplayContent> {
  const batch = new OriginalsBatch()
  for await (const deadLetter of fetchDeadLetters(reader, ids)) {
    // If this record cannot join the pending batch, the batch is yielded first, to keep the records in order.
    if (!batch.accepts(deadLetter)) yield* fetchOriginalContents(reader, batch.take())
    if (needsOriginal(deadLetter)) batch.add(deadLetter)
    else yield { deadLetter, content: restorePayload(deadLetter, deadLetter.record), missing: 'nothing' }
  }
  yield* fetchOriginalContents(reader, batch.take())
}

async function* fetchOriginalContents(
  reader: DeadLetterReader,
  deadLetters: readonly FoundDeadLetter[],
): AsyncGenerator<ReplayContent> {
  for await (const { deadLetter, original } of withOriginals(reader, deadLetters)) {
    if (original !== undefined) {
      yield { deadLetter, content: original, missing: 'nothing' }
    } else {
      // The original is gone, but the dead-letter record may have a copy of its key and value.
      yield { deadLetter, content: deadLetter.record, missing: hasOwnContent(deadLetter) ? 'headers' : 'everything' }
    }
  }
}

/** Limits how many dead-letter records and originals are held in memory. */
const inMemoryLimits = { records: 500, bytes: 8_000_000 }

/** Dead-letter records whose originals are in the same topic, and can therefore be fetched together. */
class OriginalsBatch {
  #deadLetters: FoundDeadLetter[] = []
  #bytes = 0

  accepts(deadLetter: FoundDeadLetter): boolean {
    const isFull = this.#deadLetters.length >= inMemoryLimits.records || this.#bytes >= inMemoryLimits.bytes
    const isSameTopic = this.#deadLetters[0]?.origin.topic === deadLetter.origin.topic
    return !isFull && isSameTopic && needsOriginal(deadLetter)
  }

  add(deadLetter: FoundDeadLetter): void {
    this.#deadLetters.push(deadLetter)
    this.#bytes += sizeOf(deadLetter.record)
  }

  /** Returns the records, and empties the batch. */
  take(): FoundDeadLetter[] {
    const deadLetters = this.#deadLetters
    this.#deadLetters = []
    this.#bytes = 0
    return deadLetters
  }
}
