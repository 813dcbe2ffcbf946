// Decodes a recorded request or response for display, as one line for each field. A recording may have only the beginning of a frame.
// The decoding follows the message's `Layout`, which describes one version of a value. A struct's layout has `parts` (its fields), and an
// array's has `elements`. A nullable struct's has `unlessNull`, the layout of the struct itself. Any other layout is that of a primitive.
import { Reader } from '../../kafka/base/bytes/reader.ts'
import { WireFormatError } from '../../kafka/base/bytes/wire-format-error.ts'
import { errorName } from '../../kafka/model/kafka-errors.ts'
import type { Api } from '../../kafka/protocol/api.ts'
import { readRequestHeader, readResponseHeader } from '../../kafka/protocol/headers.ts'
import { int16, int32, int64Exact, int8 } from '../../kafka/protocol/schema/primitives.ts'
import { struct } from '../../kafka/protocol/schema/struct.ts'
import type { Elements, Layout, Records, StructParts } from '../../kafka/protocol/schema/wire.ts'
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
  const isCut = frame.bytes.length < frame.sizeBytes
  try {
    walk.readHeader(reader =>
      side === 'request' ? readRequestHeader(reader, () => api) : readResponseHeader(reader, api, version),
    )
    const bodyLayout = api[side].layout({ version, flexible: version >= api.flexibleSince })
    walk.readFields(bodyLayout, /* depth */ 0)
    return { fields: walk.fields, end: isCut ? 'cut' : null }
  } catch (error) {
    // The walk throws a WireFormatError both for invalid bytes and at the end of the recorded ones. The lines up to there are kept.
    if (!(error instanceof WireFormatError)) throw error
    return { fields: walk.fields, end: isCut ? 'cut' : 'malformed' }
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

const varintBytesMin = 1

type TaggedFields = NonNullable<StructParts['tagged']>

interface PrimitiveNames {
  /** The name of the field, or of the array that contains the value. It decides whether the value is a secret, and how it is formatted. */
  readonly name: string
  /** What the line is called: the same as `name`, or an index such as `[0]`. */
  readonly label: string
  /** The preceding `name` field of the same struct, if there is one. */
  readonly configName?: string | undefined
}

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

  readHeader(read: (reader: Reader) => { readonly correlationId: number }): void {
    const { correlationId } = read(this.#reader)
    const value = `id ${correlationId}`
    // A request header may have unknown tagged fields, which could hold secrets. Its bytes are then left out.
    if (this.#mayHaveSecrets) this.fields.push({ depth: 0, name: 'header', value, hex: '' })
    else this.#addLine('header', value, /* depth */ 0, /* start */ 0)
  }

  /** Reads the fields of a struct, and adds their lines at `depth`. It adds no line for the struct itself. */
  readFields(structLayout: Layout<unknown>, depth: number): void {
    const { plain: untaggedFields, tagged: taggedFields } = structLayout.parts as StructParts
    // In the struct of a config, the field `name` tells whether the `value` after it is a secret.
    let configName: string | undefined
    for (const field of untaggedFields) {
      const value = this.#readField(field.name, field.layout, depth, configName)
      if (field.name === 'name' && typeof value === 'string') configName = value
    }
    if (taggedFields !== undefined) this.#readTaggedFields(taggedFields, depth)
  }

  /** Adds a line for the field at `depth`, and the lines of its content below it. Returns the value only if it is a primitive. */
  #readField(name: string, layout: Layout<unknown>, depth: number, configName?: string): unknown {
    const { elements, parts, unlessNull } = layout
    if (parts !== undefined) {
      this.#addLine(name, '', depth, this.#reader.position)
      return this.readFields(layout, depth + 1)
    }
    this.#requireRecorded(layout.sizeBytesMin)
    if (unlessNull !== undefined) return this.#readNullableStruct(name, unlessNull, depth)
    if (elements !== undefined) return this.#readArray(name, elements, depth)
    return this.#readPrimitive(layout, depth, { name, label: name, configName })
  }

  /** A nullable struct begins with a marker byte, which is negative for null. */
  #readNullableStruct(name: string, structLayout: Layout<unknown>, depth: number): void {
    const start = this.#reader.position
    const isNull = this.#reader.int8() < 0
    this.#addLine(name, isNull ? 'null' : 'present', depth, start)
    if (!isNull) this.readFields(structLayout, depth + 1)
  }

  /** Structs in an array are shown just by their fields. Primitives are labelled `[0]`, `[1]` and so on. */
  #readArray(name: string, elements: Elements, depth: number): void {
    const start = this.#reader.position
    const count = elements.readCount(this.#reader)
    this.#addLine(name, count < 0 ? 'null' : String(count), depth, start)
    const hasStructs = elements.layout.parts !== undefined
    for (let index = 0; index < count; index++)
      if (hasStructs) this.readFields(elements.layout, depth + 1)
      else this.#readPrimitive(elements.layout, depth + 1, { name, label: `[${index}]` })
  }

  /** Nearly every struct ends with a zero count of tagged fields, which is not shown as a line. */
  #readTaggedFields(knownFields: TaggedFields, depth: number): void {
    this.#requireRecorded(varintBytesMin)
    const start = this.#reader.position
    const count = this.#reader.unsignedVarint()
    if (count > 0) this.#addLine('taggedFields', String(count), depth, start)
    for (let index = 0; index < count; index++) this.#readTaggedField(knownFields, depth + 1)
  }

  /** A tagged field has two varints, its tag and its size, and then its value. */
  #readTaggedField(knownFields: TaggedFields, depth: number): void {
    const reader = this.#reader
    this.#requireRecorded(2 * varintBytesMin)
    const start = reader.position
    const tag = reader.unsignedVarint()
    const sizeBytes = reader.unsignedVarint()
    const knownField = knownFields.find(it => it.tag === tag)
    if (knownField !== undefined) {
      this.#addLine(`tag ${tag}`, `${sizeBytes} bytes`, depth, start)
      this.#readField(knownField.name, knownField.layout, depth)
      return
    }
    // An unknown field cannot be decoded, so the line of its tag includes the bytes of its value.
    reader.advance(sizeBytes)
    if (this.#mayHaveSecrets) this.#addRedactedLine(`tag ${tag}`, depth)
    else this.#addLine(`tag ${tag}`, `${sizeBytes} bytes`, depth, start)
  }

  #readPrimitive(layout: Layout<unknown>, depth: number, { name, label, configName }: PrimitiveNames): unknown {
    this.#requireRecorded(layout.sizeBytesMin)
    const start = this.#reader.position
    const value = layout.read(this.#reader)
    // A string or number is only shown if its end was recorded too. Bytes and records, which are objects, may be truncated.
    if (typeof value !== 'object') this.#requireRecorded(/* furtherBytes */ 0)
    if (this.#mayHaveSecrets && !mayBeShown(this.#api, name, value, configName)) this.#addRedactedLine(label, depth)
    else if (isRecords(value)) this.#addRecords(value, depth, start)
    else this.#addLine(label, formatValue(name, value), depth, start)
    return value
  }

  /** Adds the lines for records that have just been read. If the first batch's header was recorded, goes back to decode that too. */
  #addRecords({ chunks: [recordedBytes], sizeBytes }: Records, depth: number, start: number): void {
    const hasHeader =
      recordedBytes !== undefined && recordedBytes.length >= batchHeaderBytes && batchMagic(recordedBytes, 0) === currentMagic
    if (!hasHeader) return this.#addLine('records', `${sizeBytes} bytes`, depth, start)
    // The bytes are divided among a line for the length prefix, the lines of the header, and one line for all the rest.
    const reader = this.#reader
    const recordsEnd = reader.position
    reader.position = recordsEnd - sizeBytes
    this.#addLine('records', `${sizeBytes} bytes`, depth, start)
    // `version` is that of an API. It makes no difference to a batch header.
    this.readFields(batchHeader.layout({ version: 0, flexible: false }), depth + 1)
    const restBytes = recordsEnd - reader.position
    const restStart = reader.advance(restBytes)
    this.#addLine('rest', `${restBytes} bytes`, depth + 1, restStart)
  }

  /** Throws WireFormatError unless the recording reaches this many bytes beyond the current position. */
  #requireRecorded(furtherBytes: number): void {
    if (this.#reader.position + furtherBytes > this.#reader.bytes.length) this.#reader.fail('the bytes end')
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
