// Implements the options `keySchema` and `valueSchema`: converts a test's JSON to and from the schemas of the cluster's registry.
import { isUtf8 } from 'node:buffer'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { badInput, refused } from '../../base/failures.ts'
import type { HttpAddress } from '../../connections/http/http-address.ts'
import { registrySchemas } from '../../connections/registry/registry-schemas.ts'
import type { ParsedOf } from '../../contract/contract.ts'
import { FailureError } from '../../contract/failure.ts'
import { type Decoding, newDecoding } from '../../formats/decoders/decoding.ts'
import { recordParts } from '../../formats/decoders/schemas/schema-ids.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { encodePart, type SerializedRecord } from '../../records/produce/encode-record.ts'
import { decodeIfText } from '../../records/produce/write-check/topic-encoder.ts'
import { WriteCheck } from '../../records/produce/write-check/write-check.ts'
import type { MergedRecord } from '../../records/reading/merge.ts'
import { minifyJson } from '../../shared/json/json-scanner.ts'

type Part = 'key' | 'value'
type EncodeRequest = Pick<ParsedOf<'testCluster.produce'>, 'topic' | 'keySchema' | 'valueSchema'>
type DecodeRequest = Pick<ParsedOf<'testCluster.waitForRecords'>, 'topic' | 'keySchema' | 'valueSchema'>

export interface DecodedRecord extends MergedRecord {
  readonly valueType?: string
}

/** Replaces the JSON in the requested parts with its encoding. Throws at the first record that cannot be encoded. */
export async function encodeRecords<Input extends SerializedRecord>(
  { client, registry }: { readonly client: KafkaClient; readonly registry: HttpAddress },
  request: EncodeRequest,
  records: readonly Input[],
): Promise<Input[]> {
  // The topic is not sampled, so the schema never depends on what a test has produced before, such as a poison record.
  const check = await WriteCheck.open({ client, registry, topic: request.topic, readSample: async () => [] })
  const encoded: Input[] = []
  for (const [index, record] of records.entries())
    try {
      const key = await encodeRecordPart(check, request, 'key', record.key)
      const value = await encodeRecordPart(check, request, 'value', record.value)
      const encodedRecord = { ...record, key, value }
      await check.admit(encodedRecord)
      encoded.push(encodedRecord)
    } catch (error) {
      if (!(error instanceof FailureError)) throw error
      // The clients show only the message.
      const { code, message, hint } = error.failure
      throw new FailureError({ code, message: `records.${index}: ${message}${hint ? `\n${hint}` : ''}` })
    }
  return encoded
}

async function encodeRecordPart(check: WriteCheck, request: EncodeRequest, part: Part, bytes: Uint8Array | null) {
  if (bytes === null) return null
  const option = request[`${part}Schema`] ?? false
  if (option === false) {
    if (part === 'key') await rejectPlainKey(check, request.topic, bytes)
    return bytes
  }
  if (!isUtf8(bytes)) throw badInput(`the ${part} must be JSON to be encoded with a schema, but it is binary data`)
  const text = Buffer.from(bytes).toString()
  const choice = await check.chooseEncoding(part, { ...(option !== true && option), text })
  if (choice.kind === 'plain')
    throw badInput(`the registry has no subject ${request.topic}-${part}`, 'Register it, or choose another subject.')
  const { encoding, encoders } = choice.loaded
  return encodePart({ ...encoding, text: choice.isQuoted ? JSON.stringify(text) : text }, part, encoders)
}

/** It is easy to ask for the value's schema and forget the key's, and the topic's consumers could not read such a record. */
async function rejectPlainKey(check: WriteCheck, topic: string, key: Uint8Array): Promise<void> {
  if (decodeIfText(key) !== undefined && (await check.findSubject('key')).latest !== undefined)
    throw badInput(`the key is plain text, but the registry has the subject ${topic}-key`, 'Encode the key with its schema too.')
}

/** Replaces the requested parts with their JSON. Throws REFUSED at the first record that cannot be decoded. */
export async function decodeRecords(
  registry: HttpAddress,
  request: DecodeRequest,
  records: readonly MergedRecord[],
): Promise<DecodedRecord[]> {
  const { topic } = request
  const parts = recordParts.filter(part => request[`${part}Schema`] === true)
  const decoding = newDecoding({ topic, key: 'auto', value: 'auto', schemas: registrySchemas(registry) })
  await decoding.prepare(records.map(it => it.record))
  return records.map(({ partition, record }) => {
    const decoded = { ...record }
    for (const part of parts) {
      const bytes = record[part]
      if (bytes === null) continue
      const problem = findDecodingProblem(decoding, part, bytes, record)
      if (problem !== undefined)
        throw refused(`cannot decode the ${part} at offset ${record.offset} of ${topic}-${partition}: ${problem}`)
      decoded[part] = Buffer.from(minifyJson(decoding.compact(part, bytes, record)))
    }
    const valueType = request.valueSchema && record.value && decoding.identifySchema('value', record.value, record)?.type
    return { partition, record: decoded, ...(valueType && { valueType }) }
  })
}

/** Without its schema, a decoding falls back to text, a number or hex, none of which may pass for a decoded record. */
function findDecodingProblem(decoding: Decoding, part: Part, bytes: Uint8Array, record: LogRecord): string | undefined {
  const { envelope, failure, misfit } = decoding.whole(part, bytes, record)
  const problem = decoding.findSchemaProblem(part, record) ?? failure ?? undefined
  if (problem !== undefined) return problem
  if (envelope?.id === undefined || envelope.format === undefined) return 'it does not name a schema of the registry'
  return misfit && `it does not match its schema: ${misfit}`
}
