import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchBaseOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { openRecords, RecordCursor } from '../../../broker-core/kafka/records/record-reader.ts'
import { hasSecretName, secretsInside } from '../../shared/connector-secrets.ts'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import { sampleNewestByPartition } from '../../records/reading/newest-records.ts'
import { countDataRecords, isUnreadable, type TakenBatches } from './read-topic.ts'
import { CandidateSearch } from './secret-candidates.ts'
import type { SliceContext } from './slice-source.ts'

const configKeyPattern = /^(?:session-key$|(?:connector|task|commit|target-state)-.)/
const configValuePattern = /^\{\s*"(?:properties|tasks|state|state\.v2|key|algorithm|creation-timestamp)"\s*:/

/** Leaves out the topics in which Kafka Connect stores its connectors' passwords. They can have any name, but only one partition. */
export async function withoutConnectConfigs(
  { client, signal, note }: SliceContext,
  topics: readonly string[],
): Promise<string[]> {
  const text = (bytes: Uint8Array | null) => Buffer.from(bytes?.subarray(0, 100) ?? []).toString()
  const others: string[] = []
  for (const name of topics) {
    const { partitions } = await client.topic(name, { signal })
    const { taken = [] } = partitions.length === 1 ? await sampleNewestByPartition(client, name, { count: 20, signal }) : {}
    const isConfig = taken.some(
      ({ record }) => configKeyPattern.test(text(record.key)) && configValuePattern.test(text(record.value)),
    )
    if (isConfig)
      note(`${name} is left out, because Kafka Connect stores the passwords of connectors in it. Name it to include it.`)
    else others.push(name)
  }
  return others
}

/** Looks for passwords and tokens in the records of an unmasked slice. It remembers the first location in each topic, never the value. */
export class SecretFinder {
  readonly #compression: Compression
  readonly #locations = new Map<string, string>()
  readonly #search = new CandidateSearch()
  #searching = Promise.resolve()

  constructor(compression: Compression) {
    this.#compression = compression
  }

  /** Resolves once the search of these batches has begun, so that it runs while they are written. */
  async see(taken: TakenBatches): Promise<void> {
    await this.#searching
    if (this.#locations.has(taken.topic)) return
    this.#searching = this.#find(taken)
    // The rejection is handled when the promise is awaited later.
    this.#searching.catch(() => undefined)
  }

  close(): void {
    this.#search.close()
  }

  /** Returns notes for the user. The field names of binary records are only in their schemas. */
  async describe(schemas: readonly SlicedSchema[]): Promise<string[]> {
    await this.#searching
    const advice = 'Use --anonymize before you share this slice.'
    const inSchemas = schemas.flatMap(({ id, type, schema }) => {
      const names = type === 'JSON' ? [] : schema.matchAll(/"name"\s*:\s*"(\w+)"|\b(?:string|bytes) (\w+) *=/g)
      const field = Array.from(names, match => match[1] ?? match[2] ?? '').find(hasSecretName)
      return field === undefined ? [] : [`The field ${field} of schema ${id} looks like a password or other secret. ${advice}`]
    })
    const inRecords = [...this.#locations].map(
      ([topic, location]) => `${topic} has values that look like passwords or other secrets, first in ${location}. ${advice}`,
    )
    return [...inRecords, ...inSchemas]
  }

  async #find({ topic, partition, batches }: TakenBatches): Promise<void> {
    const blocks = batches.flatMap(batch => (countDataRecords(batch) === 0 ? [] : (ifReadable(() => this.#open(batch)) ?? [])))
    const { ends, candidates } = await this.#search.search(blocks.map(it => it.bytes))
    const { bytes } = this.#search
    for (const [index, { baseOffset, recordCount }] of blocks.entries()) {
      const start = ends[index - 1] ?? 0
      const end = ends[index] as number
      const position = candidates[index]?.find(it => hasSecretAt(bytes.subarray(start, end), it - start))
      if (position === undefined) continue
      const cursor = new RecordCursor(bytes, start, end, recordCount)
      while (ifReadable(() => cursor.next()) === true)
        if (cursor.end > position)
          return void this.#locations.set(topic, `partition ${partition} at offset ${baseOffset + cursor.offsetDelta}`)
    }
  }

  #open(batch: Uint8Array) {
    const { bytes, end, recordCount } = openRecords(batch, 0, this.#compression)
    return { bytes: bytes.subarray(end), recordCount, baseOffset: batchBaseOffset(batch, 0) }
  }
}

function hasSecretAt(block: Buffer, position: number): boolean {
  const isPrivateKey = block.toString('latin1', position, position + 11) === 'PRIVATE KEY'
  const text = block.toString('latin1', isPrivateKey ? Math.max(0, position - 30) : position, position + 320)
  return secretsInside(text.replaceAll('\\', '')).length > 0
}

function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    if (isUnreadable(error)) return undefined
    throw error
  }
}
