// Finds the poison records among those that `browse` and MCP print. The verdict is the UI's. This file only avoids its two costs: the download
// of a sample of the topic, and a second decoding of every record.
import { isUtf8 } from 'node:buffer'
import { customNameOf } from '../../contract/decoders.ts'
import type { SharedLayout } from '../../formats/decoders/decoder.ts'
import type { Decoding } from '../../formats/decoders/decoding.ts'
import { findFieldMismatch } from '../../formats/decoders/protobuf/parsing/field-checks.ts'
import { isNamedInHeaders } from '../../formats/decoders/schemas/find-decoders.ts'
import { isNumberSize } from '../../formats/decoders/schemas/schema-ids.ts'
import { glueVersionByte } from '../../formats/decoders/schemas/write-envelope.ts'
import type { RecordToDecode } from '../../formats/decoders/topic-format/guess.ts'
import { inexactDecoders } from '../../formats/decoders/topic-format/poison-check.ts'
import { notSampled, type UsualFormats } from '../../formats/decoders/topic-format/usual-format-cache.ts'
import { isJsonText } from '../../formats/json/json-bytes.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { describePoison } from '../messages/find-poison.ts'
import { keyAndValue, type PayloadPart } from '../reading/missing-schemas.ts'
import { formatSeekPosition } from '../../shared/seek/seek-target.ts'

/** What printing has shown about a key or value. It is `unknown` if the output doesn't have that part. */
export type DecodeResult = 'decoded' | 'failed' | 'unknown'

const isValidJson = (bytes: Uint8Array): boolean => isJsonText(bytes) && isUtf8(bytes)

/** The magic bytes of all registries are at most this. */
const magicByteMax = glueVersionByte

/** Next to this many records, the sample is a small download. */
const comparedRecordsMax = 1_000

/** Judges the records of one topic. */
export class PoisonWatch {
  readonly #decoding: Decoding
  readonly #maySkipSample: boolean
  #isKeySuspect: SuspectTest
  #isValueSuspect: SuspectTest
  #preparedCount = 0

  /** A scan that workers may share must not skip the sample, or its verdicts would depend on which records each of them gets first. */
  constructor(decoding: Decoding, { maySkipSample = false }: { readonly maySkipSample?: boolean }) {
    this.#decoding = decoding
    this.#maySkipSample = maySkipSample
    this.#isKeySuspect = createSuspectTest(decoding, 'key', notSampled)
    this.#isValueSuspect = createSuspectTest(decoding, 'value', notSampled)
  }

  /**
   * Takes records before `describe` does, and returns whether they have led to a sample of the topic. Until then, a record is poison only
   * if it contradicts a chosen decoder or its own schema.
   */
  async prepare(records: readonly LogRecord[]): Promise<boolean> {
    this.#preparedCount += records.length
    const isSmall = this.#maySkipSample && this.#preparedCount <= comparedRecordsMax
    if (isSmall && !(await needsSample(records, this.#decoding))) return false
    const usualFormats = await this.#decoding.loadUsualFormats()
    this.#isKeySuspect = createSuspectTest(this.#decoding, 'key', usualFormats)
    this.#isValueSuspect = createSuspectTest(this.#decoding, 'value', usualFormats)
    return true
  }

  /** Returns why the record is poison, or an empty string. Only a suspect record gets the UI's whole check. */
  describe(record: LogRecord, key: DecodeResult, value: DecodeResult): string {
    const isSuspect = this.#isKeySuspect(record.key, record, key) || this.#isValueSuspect(record.value, record, value)
    return isSuspect ? describePoison(record, this.#decoding) : ''
  }
}

type SuspectTest = (bytes: Uint8Array | null, record: LogRecord, result: DecodeResult) => boolean

function createSuspectTest(decoding: Decoding, part: PayloadPart, usualFormats: UsualFormats): SuspectTest {
  const { choice } = decoding.origin
  const decoder = choice[part]
  const isExact = !inexactDecoders.has(decoder)
  const usual = usualFormats[part]
  const shortcuts = decoding.shortcuts[part]
  const expectsAvroJson = 'avroEncoding' in usual && usual.avroEncoding === 'JSON'
  return (bytes, record, result) => {
    if (bytes === null || bytes.length === 0) return false
    if (result === 'failed') return true
    if (isExact) return isSuspectForDecoder(decoder, bytes, result)
    if (usual.kind === 'json')
      return !isValidJson(bytes) || decoder === 'avro' || decoder === 'protobuf' || isNamedInHeaders(choice, part, record)
    const envelope = shortcuts.findEnvelope(bytes, record.headers)
    if (envelope === undefined)
      return usual.kind === 'framed' || (bytes[0] as number) <= magicByteMax || isNamedInHeaders(choice, part, record)
    const wasDecodedWithSchema = result === 'decoded' && decoder !== 'hex' && !isNumberSize(bytes.length)
    return !wasDecodedWithSchema || expectsAvroJson || mayViolateSchema(envelope.layout, bytes)
  }
}

/** For bytes that have been decoded. That proves a match for Avro, but the Protobuf decoder also accepts invalid UTF-8. */
function mayViolateSchema(layout: SharedLayout, bytes: Uint8Array): boolean {
  if (layout.format === 'avro') return false
  try {
    const mismatch = findFieldMismatch(layout.type, bytes, layout.start)
    return mismatch !== undefined && mismatch.isSkipped !== true
  } catch {
    // The decoder does not enter a damaged message that a later field replaces.
    return true
  }
}

/** These decoders also validate what they have decoded. */
const validatingDecoder = /(?:^|>)(?:json$|subject$|schema:)/

function isSuspectForDecoder(decoder: string, bytes: Uint8Array, result: DecodeResult): boolean {
  if (decoder === 'json') return !isValidJson(bytes)
  // A custom decoder may keep state, so a further call could change the output.
  if (result === 'unknown') return customNameOf(decoder) === undefined
  return validatingDecoder.test(decoder)
}

/** Whether these records justify sampling their topic. They don't if they are intact, and have the format of its oldest records. */
async function needsSample(records: readonly LogRecord[], decoding: Decoding): Promise<boolean> {
  const listFormats = (part: PayloadPart, compared: readonly RecordToDecode[]) =>
    compared.flatMap(record => {
      const bytes = record[part]
      if (bytes === null || bytes.length === 0) return []
      const { kind } = decoding.classify(part, bytes, record)
      // The schemas of the oldest records need not be loaded.
      return kind === 'unknown' ? 'framed' : kind
    })
  if (listFormats('value', records).some(kind => kind.startsWith('broken'))) return true
  const compared = [...records, ...(await decoding.origin.format.readOldestRecords())]
  return keyAndValue.some(part => new Set(listFormats(part, compared)).size > 1)
}

interface PoisonRecord {
  readonly topic: string
  readonly partition: number
  readonly offset: number
  readonly timestampMs: number
  readonly reason: string
}

export interface PoisonCount {
  readonly count: number
  /** The oldest, so that it doesn't depend on the order in which partitions are read. */
  readonly first: PoisonRecord
}

const compareAge = (a: PoisonRecord, b: PoisonRecord): number =>
  a.timestampMs - b.timestampMs || a.topic.localeCompare(b.topic, 'en') || a.partition - b.partition || a.offset - b.offset

export const addPoisonCounts = (sum: PoisonCount | undefined, next: PoisonCount): PoisonCount =>
  sum === undefined
    ? next
    : { count: sum.count + next.count, first: compareAge(sum.first, next.first) <= 0 ? sum.first : next.first }

export function describePoisonCount({ count, first }: PoisonCount): string {
  const { reason } = first
  const position = formatSeekPosition(first)
  return count === 1
    ? `1 of these records is a poison record: ${position}. ${reason} To list such records, use --query is:poison`
    : `${formatCount(count)} of these records are poison records. The first is ${position}. ${reason} To list them, use --query is:poison`
}
