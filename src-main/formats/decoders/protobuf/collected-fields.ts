// Collects the fields of one Protobuf message while it is being decoded. In the bytes, fields may come in any order, and a field may occur
// several times with other fields in between. So the JSON of a field is complete only when the whole message has been read.
import type { TextBudget } from '../avro/avro-cursor.ts'
import type { FieldType } from './parsing/proto-types.ts'

/** What has been read so far for a field of the schema. */
export interface CollectedField {
  /** The JSON of the last value. For a repeated field, the JSON of all values, separated by commas. */
  text: string
  /** Only for a map: the JSON of each value, by the JSON of its key. */
  entries?: Map<string, string>
  /** Only for a non-repeated message: the byte ranges of its occurrences. Protobuf merges them, so they are decoded together at the end. */
  messageRanges?: { readonly from: number; readonly to: number }[]
}

/** A field that the schema lacks, or declares with another wire type. */
interface UnknownField {
  /** The field's number as a JSON key, such as `"7"`. */
  readonly key: string
  /** The JSON of all values, separated by commas. */
  text: string
  /** How often the field has occurred. */
  count: number
}

export class CollectedFields {
  /** By field number. */
  readonly known = new Map<number, CollectedField>()
  /** By field number. Created on first use. */
  unknown: Map<number, UnknownField> | undefined
  /** The number of the field that is set, by the name of its oneof. Created on first use. */
  #selectedByOneof: Map<string, number> | undefined
  /** Limits the length of the decoded text. Each new field claims the length of its key, which throws if the limit is exceeded. */
  readonly #textBudget: TextBudget

  constructor(textBudget: TextBudget) {
    this.#textBudget = textBudget
  }

  get size(): number {
    return this.known.size + (this.unknown?.size ?? 0)
  }

  /** Registers an occurrence of the field, and returns the object to which the caller adds the value. */
  addKnown({ number, key, oneof }: FieldType): CollectedField {
    const existing = this.known.get(number)
    if (existing !== undefined) return existing
    if (oneof !== undefined) this.#selectOneofField(oneof, number)
    this.#textBudget.claim(key.length)
    const created: CollectedField = { text: '' }
    this.known.set(number, created)
    return created
  }

  /** Only one field of a oneof can be set, and the last one in the message wins. So this discards the one that was read before. */
  #selectOneofField(oneof: string, number: number): void {
    this.#selectedByOneof ??= new Map()
    const previousNumber = this.#selectedByOneof.get(oneof)
    if (previousNumber !== undefined) this.known.delete(previousNumber)
    this.#selectedByOneof.set(oneof, number)
  }

  /** Like `addKnown`, for an unknown field. */
  addUnknown(number: number): UnknownField {
    this.unknown ??= new Map()
    const existing = this.unknown.get(number)
    if (existing !== undefined) {
      existing.count += 1
      return existing
    }
    const created: UnknownField = { key: `"${number}"`, text: '', count: 1 }
    this.#textBudget.claim(created.key.length)
    this.unknown.set(number, created)
    return created
  }
}

/** Adds the JSON of a value to the comma-separated values of a repeated or unknown field. */
export function appendFieldValue(field: { text: string }, json: string): void {
  field.text += field.text === '' ? json : `,${json}`
}
