import { base64Of, exactText, isJsonDocument } from './bytes-text.ts'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'

/** A record with all bytes of its key, value and headers. */
export interface RecordWithBytes {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  /** Null if there is no key. */
  readonly key: Uint8Array | null
  /** Null for a tombstone. */
  readonly value: Uint8Array | null
  readonly headers: readonly { readonly name: string; readonly value: Uint8Array | null }[]
}

export type KeyValueHeaders = Pick<RecordWithBytes, 'key' | 'value' | 'headers'>

/**
 * Formats a record as JSON, in the format that exported files have. A key, value or header that is a JSON document is copied character by
 * character. Other text becomes a string, and bytes that are not text become `{"$base64": …}`.
 */
export function recordEnvelope(record: RecordWithBytes): string {
  const headers = record.headers.map(({ name, value }) => `    [${JSON.stringify(name)}, ${formatBytesAsJson(value)}]`)
  return [
    '{',
    `  "topic": ${JSON.stringify(record.topic)},`,
    `  "partition": ${record.partition},`,
    `  "offset": ${record.offset},`,
    `  "timestampMs": ${record.timestampMs},`,
    `  "key": ${formatBytesAsJson(record.key)},`,
    `  "value": ${formatBytesAsJson(record.value)},`,
    headers.length === 0 ? '  "headers": []' : `  "headers": [\n${headers.join(',\n')}\n  ]`,
    '}',
  ].join('\n')
}

function formatBytesAsJson(bytes: Uint8Array | null): string {
  if (bytes === null) return 'null'
  const text = exactText(bytes)
  if (text === undefined) return `{"$base64": "${base64Of(bytes)}"}`
  // An import would take a `$number` for a protected number.
  return isJsonDocument(text) && !text.includes('"$number"') ? text.trim() : JSON.stringify(text)
}

/** Like `recordEnvelope`, with the position and timestamp from `detail`, and the key, value and headers from `bytes`. */
export const recordAsJson = (detail: RecordDetail, bytes: KeyValueHeaders): string => recordEnvelope({ ...detail, ...bytes })
