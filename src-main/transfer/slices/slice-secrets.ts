// Keeps users from sharing secrets by accident in a slice, which is a file with an extract of a cluster's records and schemas.
import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchBaseOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { openRecords, RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { hasSecretName, secretsInside } from '../../shared/connector-secrets.ts'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import { sampleNewestByPartition } from '../../records/reading/newest-records.ts'
import { countDataRecords, isUnreadable, type TakenBatches } from './read-topic.ts'
import { CandidateSearch } from './secret-candidates.ts'
import type { SliceContext } from './slice-source.ts'

// How the keys and values in Kafka Connect's config topic start, such as `connector-orders` and `{"properties":`.
const configKeyPattern = /^(?:session-key$|(?:connector|task|commit|target-state)-.)/
const configValuePattern = /^\{\s*"(?:properties|tasks|state|state\.v2|key|algorithm|creation-timestamp)"\s*:/

/** Captures the name of an Avro field (`"name": "token"`) or a Protobuf field (`string token =`). */
const fieldNamePattern = /"name"\s*:\s*"(\w+)"|\b(?:string|bytes) (\w+) *=/g

/** Leaves out the topics in which Kafka Connect stores its connectors' passwords. They can have any name, but only one partition. */
export async function withoutConnectConfigs(
  { client, signal, note }: SliceContext,
  topics: readonly string[],
): Promise<string[]> {
  const decodeStart = (bytes: Uint8Array | null) => Buffer.from(bytes?.subarray(0, 100) ?? []).toString()
  const keptTopics: string[] = []
  for (const name of topics) {
    const { partitions } = await client.topic(name, { signal })
    const { taken: samples = [] } =
      partitions.length === 1 ? await sampleNewestByPartition(client, name, { count: 20, signal }) : {}
    const isConfig = samples.some(
      ({ record }) => configKeyPattern.test(decodeStart(record.key)) && configValuePattern.test(decodeStart(record.value)),
    )
    if (isConfig)
      note(`${name} is left out, because Kafka Connect stores the passwords of connectors in it. Name it to include it.`)
    else keptTopics.push(name)
  }
  return keptTopics
}

/** Looks for passwords and tokens in the records of an unmasked slice. It remembers the first location in each topic, never the value. */
export class SecretFinder {
  readonly #compression: Compression
  readonly #locations = new Map<string, string>()
  readonly #candidateSearch = new CandidateSearch()
  #runningSearch = Promise.resolve()

  constructor(compression: Compression) {
    this.#compression = compression
  }

  /** Starts to search these batches, after the previous search. It doesn't await the result, so the caller can write them meanwhile. */
  async see(taken: TakenBatches): Promise<void> {
    await this.#runningSearch
    if (this.#locations.has(taken.topic)) return
    this.#runningSearch = this.#findFirstSecret(taken)
    // The rejection is handled when the promise is awaited later.
    this.#runningSearch.catch(() => undefined)
  }

  close(): void {
    this.#candidateSearch.close()
  }

  /** Returns the warnings for the user. Avro and Protobuf records don't contain their field names, so their schemas are checked too. */
  async describe(schemas: readonly SlicedSchema[]): Promise<string[]> {
    await this.#runningSearch
    const advice = 'Use --anonymize before you share this slice.'
    const inSchemas = schemas.flatMap(({ id, type, schema }) => {
      const names = type === 'JSON' ? [] : schema.matchAll(fieldNamePattern)
      const field = Array.from(names, match => match[1] ?? match[2] ?? '').find(hasSecretName)
      return field === undefined ? [] : [`The field ${field} of schema ${id} looks like a password or other secret. ${advice}`]
    })
    const inRecords = [...this.#locations].map(
      ([topic, location]) => `${topic} has values that look like passwords or other secrets, first in ${location}. ${advice}`,
    )
    return [...inRecords, ...inSchemas]
  }

  async #findFirstSecret({ topic, partition, batches }: TakenBatches): Promise<void> {
    // A block is the uncompressed records of one batch.
    const blocks = batches.flatMap(batch =>
      countDataRecords(batch) === 0 ? [] : (unlessCorrupt(() => this.#decompress(batch)) ?? []),
    )
    // The search concatenates the blocks in its `bytes`. For each block, it returns where the block ends and where a secret may start.
    const { ends, candidates } = await this.#candidateSearch.search(blocks.map(it => it.bytes))
    const { bytes } = this.#candidateSearch
    for (const [index, { baseOffset, recordCount }] of blocks.entries()) {
      const start = ends[index - 1] ?? 0
      const end = ends[index] as number
      const position = candidates[index]?.find(it => hasSecretAt(bytes.subarray(start, end), it - start))
      if (position === undefined) continue
      // Find the record that contains the position.
      const cursor = new RecordCursor(bytes, start, end, recordCount)
      while (unlessCorrupt(() => cursor.next()) === true)
        if (cursor.end > position) {
          this.#locations.set(topic, `partition ${partition} at offset ${baseOffset + cursor.offsetDelta}`)
          return
        }
    }
  }

  #decompress(batch: Uint8Array) {
    // Before the first record is read, the cursor's `end` is where the records start.
    const { bytes, end: recordsStart, recordCount } = openRecords(batch, 0, this.#compression)
    return { bytes: bytes.subarray(recordsStart), recordCount, baseOffset: batchBaseOffset(batch, 0) }
  }
}

/** Checks the text at a candidate position. For a PEM key, it also includes the `-----BEGIN` before the match. */
function hasSecretAt(block: Buffer, position: number): boolean {
  const isPrivateKey = block.toString('latin1', position, position + 11) === 'PRIVATE KEY'
  const text = block.toString('latin1', isPrivateKey ? Math.max(0, position - 30) : position, position + 320)
  // Backslashes are removed so that JSON inside a JSON string is recognized too.
  return secretsInside(text.replaceAll('\\', '')).length > 0
}

function unlessCorrupt<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (isUnreadable(error)) return undefined
    throw error
  }
}
