import type { Compression } from '../../../broker-core/kafka/env/codec.ts'
import { batchBaseOffset } from '../../../broker-core/kafka/records/batch-header.ts'
import { openRecords } from '../../../broker-core/kafka/records/record-reader.ts'
import { hasSecretName, secretsInside } from '../../contract/connector-secrets.ts'
import type { SlicedSchema } from '../../contract/slice-contents.ts'
import { sampleNewestByPartition } from '../../records/reading/newest-records.ts'
import { countRecords, isUnreadable, type TakenBatches } from './read-topic.ts'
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

/** Finds candidates quickly, in the text of a whole batch. `secretsInside` then decides. */
const candidatePattern =
  /(?:passw(?:or)?d|passphrase|pwd|secret|token|(?:api|access|private)[._-]?key)\\*["']?\s?[=:]|:\/\/[^\s/@:"]{0,100}:[^\s"/]{1,200}@|PRIVATE KEY|(?:Bearer|Basic) \w/gi
const candidatesPerBatchMax = 200

/** Looks for passwords and tokens in the records of an unmasked slice. It remembers the first location in each topic, never the value. */
export class SecretFinder {
  readonly #compression: Compression
  readonly #locations = new Map<string, string>()

  constructor(compression: Compression) {
    this.#compression = compression
  }

  see({ topic, partition, batches }: TakenBatches): void {
    for (const batch of batches) {
      if (this.#locations.has(topic) || countRecords(batch) === 0) continue
      try {
        const offset = this.#find(batch)
        if (offset !== undefined) this.#locations.set(topic, `partition ${partition} at offset ${offset}`)
      } catch (error) {
        if (!isUnreadable(error)) throw error
      }
    }
  }

  /** Returns notes for the user. The field names of binary records are only in their schemas. */
  describe(schemas: readonly SlicedSchema[]): string[] {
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

  #find(batch: Uint8Array): number | undefined {
    const cursor = openRecords(batch, 0, this.#compression)
    const { buffer, byteOffset, length } = cursor.bytes
    const text = Buffer.from(buffer, byteOffset, length).toString('latin1')
    let candidates = 0
    for (const { index } of text.matchAll(candidatePattern)) {
      if (++candidates > candidatesPerBatchMax) break
      const start = text.startsWith('PRIVATE KEY', index) ? Math.max(0, index - 30) : index
      if (secretsInside(text.slice(start, index + 320).replaceAll('\\', '')).length === 0) continue
      while (cursor.next()) if (cursor.end > index) return batchBaseOffset(batch, 0) + cursor.offsetDelta
    }
    return undefined
  }
}
