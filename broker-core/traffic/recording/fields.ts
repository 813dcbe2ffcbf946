// Decodes a recorded request or response for display, as one line for each field. A recording may have only the beginning of a frame.
// The decoding follows the message's layout, which describes one version of a value: as a struct (`parts`), an array (`elements`), a
// nullable struct (`unlessNull`), or else a primitive.
import { Reader } from '../../kafka/base/bytes/reader.ts'
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { readRequestHeader, readResponseHeader } from '../../kafka/protocol/headers.ts'
import { int16, int32, int64Exact, int8 } from '../../kafka/protocol/schema/primitives.ts'
import { struct } from '../../kafka/protocol/schema/struct.ts'
import type { Layout, Records, StructParts } from '../../kafka/protocol/schema/wire.ts'
import { batchHeaderBytes, batchMagic, currentMagic } from '../../kafka/records/batch-header.ts'
import { mayBeShown, mayHaveSecrets } from './secrets.ts'

/** One line of a decoded message. The value of an array is its length, and its elements follow one level deeper. */
interface Field {
  readonly depth: number
  /** As in Kafka's protocol guide, for example `group_id`. */
  readonly name: string
  /** `value` and `hex` are null if the field may be a secret. */
  readonly value: string | null
  readonly hex: string | null
}

export interface MessageFields {
  readonly fields: readonly Field[]
  /** Why the fields end before the message does. `cut` means that the rest was not recorded. */
  readonly end: 'cut' | 'malformed' | null
}

/** The beginning of a frame, without its size field. */
export interface FrameStart {
  readonly bytes: Uint8Array
  readonly sizeBytes: number
}

/** Decodes the recorded part of a request or response into fields with their bytes. Secrets are redacted. */
export function decodeFields(api: Api, version: number, side: 'request' | 'response', frame: FrameStart): MessageFields {
  const walk = new FieldWalk(frame, api)
  try {
    walk.header(reader => (side === 'request' ? readRequestHeader(reader, () => api) : readResponseHeader(reader, api, version)))
    // The body has no name and no line of its own. Its depth of -1 puts its fields at depth 0.
    walk.value('', api[side].layout({ version, flexible: version >= api.flexibleSince }), -1)
    return { fields: walk.fields, end: frame.bytes.length < frame.sizeBytes ? 'cut' : null }
  } catch (error) {
    if (!(error instanceof WireFormatError)) throw error
    return { fields: walk.fields, end: frame.bytes.length < frame.sizeBytes ? 'cut' : 'malformed' }
  }
}

/** For display only. Batches are otherwise read with `records/batch-header.ts`. */
const batchHeader = struct({
  baseOffset: int64Exact,
  batchLength: int32,
  partitionLeaderEpoch: int32,
  magic: int8,
  crc: int32,
  attributes: int16,
  lastOffsetDelta: int32,
  baseTimestamp: int64Exact,
  maxTimestamp: int64Exact,
  producerId: int64Exact,
  producerEpoch: int16,
  baseSequence: int32,
  recordCount: int32,
})

/** Reads a frame from its start, and collects the lines in `fields`. */
class FieldWalk {
  readonly fields: Field[] = []
  /** Its limit is the size of the original frame, not of the recorded bytes, because lengths and counts are validated against it. */
  readonly #reader: Reader
  readonly #api: Api
  readonly #mayHaveSecrets: boolean

  constructor({ bytes, sizeBytes }: FrameStart, api: Api) {
    this.#reader = new Reader(bytes, 0, sizeBytes)
    this.#api = api
    this.#mayHaveSecrets = mayHaveSecrets(api)
  }

  header(read: (reader: Reader) => { readonly correlationId: number }): void {
    const { correlationId } = read(this.#reader)
    const value = `id ${correlationId}`
    // A request header may have unknown tagged fields, which could hold secrets.
    if (this.#mayHaveSecrets) this.fields.push({ depth: 0, name: 'header', value, hex: '' })
    else this.#addLine('header', value, 0, 0)
  }

  /**
   * Reads a value and adds its lines. Returns the value if it is a primitive. `configName` is the preceding `name` field of the same
   * struct, which tells whether the value of a config is a secret.
   */
  value(name: string, layout: Layout<unknown>, depth: number, configName?: string): unknown {
    const reader = this.#reader
    const start = reader.position
    const { elements, parts, unlessNull } = layout
    if (parts !== undefined) return this.#readStruct(name, parts, depth)
    this.#requireRecorded(layout.sizeBytesMin)
    if (unlessNull !== undefined) {
      const isNull = reader.int8() < 0
      this.#addLine(name, isNull ? 'null' : 'present', depth, start)
      return isNull || this.value('', unlessNull, depth)
    }
    if (elements === undefined) return this.#readPrimitive(name, layout, depth, configName)
    const count = elements.readCount(reader)
    this.#addLine(name, count < 0 ? 'null' : String(count), depth, start)
    for (let index = 0; index < count; index++)
      if (elements.layout.parts === undefined) this.#readPrimitive(name, elements.layout, depth + 1, undefined, `[${index}]`)
      else this.value('', elements.layout, depth)
    return undefined
  }

  #readStruct(name: string, { plain, tagged }: StructParts, depth: number): void {
    if (name !== '') this.#addLine(name, '', depth, this.#reader.position)
    let configName: string | undefined
    for (const field of plain) {
      const value = this.value(field.name, field.layout, depth + 1, configName)
      if (field.name === 'name' && typeof value === 'string') configName = value
    }
    if (tagged !== undefined) this.#readTaggedFields(tagged, depth + 1)
  }

  /** Nearly every struct ends with a zero count of tagged fields, which is not shown as a line. */
  #readTaggedFields(knownFields: NonNullable<StructParts['tagged']>, depth: number): void {
    const reader = this.#reader
    this.#requireRecorded(1)
    const start = reader.position
    const count = reader.unsignedVarint()
    if (count > 0) this.#addLine('taggedFields', String(count), depth, start)
    for (let index = 0; index < count; index++) {
      this.#requireRecorded(2)
      const tagStart = reader.position
      const tag = reader.unsignedVarint()
      const sizeBytes = reader.unsignedVarint()
      const field = knownFields.find(it => it.tag === tag)
      if (field === undefined) reader.advance(sizeBytes)
      if (field === undefined && this.#mayHaveSecrets) this.#addRedactedLine(`tag ${tag}`, depth + 1)
      else this.#addLine(`tag ${tag}`, `${sizeBytes} bytes`, depth + 1, tagStart)
      if (field !== undefined) this.value(field.name, field.layout, depth + 1)
    }
  }

  #readPrimitive(name: string, layout: Layout<unknown>, depth: number, configName: string | undefined, label = name): unknown {
    this.#requireRecorded(layout.sizeBytesMin)
    const start = this.#reader.position
    const value = layout.read(this.#reader)
    // A string or number must have been recorded completely. Bytes and records (objects) may be truncated.
    if (typeof value !== 'object') this.#requireRecorded(0)
    if (this.#mayHaveSecrets && !mayBeShown(this.#api, name, value, configName)) this.#addRedactedLine(label, depth)
    else if (isRecords(value)) this.#addRecords(value, depth, start)
    else this.#addLine(label, formatValue(name, value), depth, start)
    return value
  }

  /** Adds the lines for records that have just been read. If the first batch's header was recorded, goes back to decode that too. */
  #addRecords({ chunks: [recordedBytes], sizeBytes }: Records, depth: number, start: number): void {
    const reader = this.#reader
    const end = reader.position
    const hasHeader =
      recordedBytes !== undefined && recordedBytes.length >= batchHeaderBytes && batchMagic(recordedBytes, 0) === currentMagic
    if (hasHeader) reader.position = end - sizeBytes
    this.#addLine('records', `${sizeBytes} bytes`, depth, start)
    if (!hasHeader) return
    this.value('', batchHeader.layout({ version: 0, flexible: false }), depth)
    const restBytes = end - reader.position
    const restStart = reader.advance(restBytes)
    this.#addLine('rest', `${restBytes} bytes`, depth + 1, restStart)
  }

  /** Throws WireFormatError unless the recording reaches this many bytes beyond the current position. */
  #requireRecorded(sizeBytes: number): void {
    if (this.#reader.position + sizeBytes > this.#reader.bytes.length) this.#reader.fail('the bytes end')
  }

  /** The line shows the bytes from `start` up to the current position. */
  #addLine(name: string, value: string, depth: number, start: number): void {
    this.fields.push({
      depth,
      name: toSnakeCase(name),
      value,
      hex: formatHex(this.#reader.bytes.subarray(start, this.#reader.position)),
    })
  }

  #addRedactedLine(name: string, depth: number): void {
    this.fields.push({ depth, name: toSnakeCase(name), value: null, hex: null })
  }
}

const isRecords = (value: unknown): value is Records => typeof value === 'object' && value !== null && 'chunks' in value
const toSnakeCase = (name: string): string => name.replace(/[A-Z]/g, letter => `_${letter.toLowerCase()}`)
const formatHex = (bytes: Uint8Array): string => Array.from(bytes, byte => byte.toString(16).padStart(2, '0')).join(' ')

function formatValue(name: string, value: unknown): string {
  if (typeof value === 'number' && /[eE]rrorCode$/.test(name)) return `${value}, ${value === 0 ? 'none' : errorName(value)}`
  if (typeof value === 'string') return JSON.stringify(value)
  return typeof value === 'object' && value !== null ? 'bytes' : String(value)
}
