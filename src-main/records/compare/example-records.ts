// The result of comparing two topics lists some examples of each difference, such as "missing: partition 0, offset 17, order-4711".
// The last part is the record's *link*: the key or field by which it is matched with its counterpart in the other topic. The comparison
// keeps only hashes of the links, so the example records are fetched again here.
import type { ComparedRecord } from '../../contract/views/comparison.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { readIntactRecord } from '../reading/one-record.ts'
import { createFieldReader } from '../search/record-field.ts'
import { RecordFields } from '../search/record-fields.ts'
import type { ComparisonTally } from './comparison-tally.ts'
import { toLinkText } from './link-hash.ts'
import type { LinkedTopic } from './linked-topic.ts'
import type { ResolvedTopics } from './resolve-topics.ts'

interface ExampleRecords {
  /** Sorted by partition and offset. */
  readonly records: ComparedRecord[]
  /** The oldest timestamp among the examples that are in flight, and so may still reach the second topic. Infinity if none is known. */
  readonly oldestInFlightMs: number
}

export async function readExampleRecords(examples: ComparisonTally['examples'], topics: ResolvedTopics): Promise<ExampleRecords> {
  const records: ComparedRecord[] = []
  let oldestInFlightMs = Infinity
  for (const example of examples.toSorted((a, b) => a.partition - b.partition || a.offset - b.offset)) {
    const { kind, partition, offset } = example
    // An extra record exists only in the second topic. All other differences are reported at the record in the first.
    const topic = kind === 'extra' ? topics.second : topics.first
    let link: string | null = null
    try {
      const { record } = await readIntactRecord(topic.client, { topic: topic.selection.topic, partition, offset }, topic.signal)
      const hasTimestamp = record.timestampMs > 0
      if (kind === 'inFlight' && hasTimestamp) oldestInFlightMs = Math.min(oldestInFlightMs, record.timestampMs)
      link = await decodeLink(topic, partition, record)
    } catch {
      // A record that can no longer be read is listed without its link.
    }
    topic.signal.throwIfAborted()
    records.push({ ...example, link })
  }
  return { records, oldestInFlightMs }
}

async function decodeLink({ decoding, field }: LinkedTopic, partition: number, record: LogRecord): Promise<string | null> {
  await decoding.prepare([record])
  if (field === 'key') return record.key && decoding.preview('key', record.key, record).text
  const readField = createFieldReader(field, new RecordFields(decoding))
  return toLinkText(readField(partition, record))
}
