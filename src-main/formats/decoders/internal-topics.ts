// Decodes the records of Kafka's internal topics, such as `__consumer_offsets`, into JSON.
import { decodeGroupRecord } from '../../../broker-core/kafka/protocol/persisted/group/group-record.ts'
import { decodeShareRecord } from '../../../broker-core/kafka/protocol/persisted/share/share-record.ts'
import { decodeTransactionRecord } from '../../../broker-core/kafka/protocol/persisted/transaction/transaction-record.ts'
import { DecodeError, type Decoder } from './decoder.ts'
import { structuredDecoder } from './structured.ts'
import { formatValueAsJson } from './value-text.ts'

interface InternalRecord {
  readonly type: string
  readonly key: unknown
  readonly value: unknown
}

/** Returns undefined for an unknown record type. With a null value, only the key is parsed. */
type RecordParser = (key: Uint8Array, value: Uint8Array | null) => InternalRecord | undefined

const parsersByTopic: Readonly<Record<string, RecordParser>> = {
  __consumer_offsets: decodeGroupRecord,
  __transaction_state: decodeTransactionRecord,
  __share_group_state: decodeShareRecord,
}

export const hasInternalDecoder = (topic: string): boolean => Object.hasOwn(parsersByTopic, topic)

/**
 * If `key` is null, returns the decoder for the topic's keys. Otherwise, returns the decoder for the value of the record with that key,
 * because the key determines the type of the value. Returns undefined if the topic is not an internal one.
 */
export function internalDecoder(topic: string, key: Uint8Array | null): Decoder | undefined {
  const parser = Object.hasOwn(parsersByTopic, topic) ? parsersByTopic[topic] : undefined
  if (parser === undefined) return undefined
  return structuredDecoder({
    name: 'internal',
    recognise: bytes => `record of ${topic}: ${parseRecord(parser, key, bytes).type}`,
    read(bytes) {
      const record = parseRecord(parser, key, bytes)
      return formatValueAsJson(key === null ? { type: record.type, ...(record.key as object) } : record.value)
    },
  })
}

/** If `key` is null, `bytes` is a key. Otherwise, `bytes` is the value that belongs to `key`. */
function parseRecord(parser: RecordParser, key: Uint8Array | null, bytes: Uint8Array): InternalRecord {
  const record = key === null ? parser(bytes, null) : parser(key, bytes)
  if (record === undefined) throw new DecodeError('unknown record type')
  return record
}
