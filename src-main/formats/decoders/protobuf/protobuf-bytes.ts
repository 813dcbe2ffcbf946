import { type FieldType } from './parsing/proto-types.ts'
import { DecodeError } from '../decoder.ts'
import { ByteReader } from '../byte-reader.ts'

const fieldNumberMax = 536_870_911

// The wire types.
const varintType = 0
const fixed64Type = 1
const lengthDelimitedType = 2
const startGroupType = 3
const endGroupType = 4
const fixed32Type = 5

export interface ProtobufTag {
  readonly number: number
  readonly wireType: number
}

/**
 * Tells what a value with this wire type is for the field: an `entry` of a map, a `packed` list or a `single` value. A `mismatch` usually
 * means that the field once had another type.
 */
export function classifyEncoding(field: FieldType, wireType: number): 'entry' | 'packed' | 'single' | 'mismatch' {
  if (field.keyType !== undefined) return wireType === lengthDelimitedType ? 'entry' : 'mismatch'
  if (wireType === field.wireType) return 'single'
  return wireType === lengthDelimitedType && field.isRepeated && field.wireType !== startGroupType ? 'packed' : 'mismatch'
}

/** Reads Protobuf's wire format. `at` is the read position, which the methods advance. Throws DecodeError if the bytes end too early. */
export class ProtobufBytes extends ByteReader {
  /** Reads a varint of up to 64 bits. Returns a bigint only if a number would lose digits. */
  unsigned(): number | bigint {
    const { bytes } = this
    let value = 0
    let scale = 1
    // Up to 7 bytes of 7 bits each fit into a number. A longer varint is read again below, as a bigint.
    for (let at = this.at; scale <= 2 ** 42; at += 1) {
      const byte = bytes[at]
      if (byte === undefined) throw new DecodeError('incomplete')
      value += (byte & 0x7f) * scale
      scale *= 128
      if (byte < 0x80) {
        this.at = at + 1
        return value
      }
    }
    const wide = this.varint()
    return wide <= Number.MAX_SAFE_INTEGER ? Number(wide) : wide
  }

  /** Walks the fields up to `to`. `visit` is called after each tag, and either reads the whole value or leaves it to be skipped. */
  forEachField(to: number, visit: (tag: ProtobufTag, tagFrom: number) => void): void {
    while (this.at < to) {
      const tagFrom = this.at
      const tag = this.tag()
      const valueFrom = this.at
      visit(tag, tagFrom)
      if (this.at === valueFrom) this.pass(tag)
    }
    if (this.at !== to) throw new DecodeError('incomplete')
  }

  /** Skips a length-delimited value or a group, but first lets `read` read its content, which ends at `to`. */
  within<T>(tag: ProtobufTag, read: (to: number) => T): T {
    const { from, to } = this.pass(tag)
    const positionAfterValue = this.at
    this.at = from
    try {
      return read(to)
    } finally {
      this.at = positionAfterValue
    }
  }

  /** Reads a tag, whose lowest 3 bits are the wire type. The others are the field number. */
  tag(): ProtobufTag {
    const tag = Number(this.unsigned())
    const number = Math.floor(tag / 8)
    if (number < 1 || number > fieldNumberMax) throw new DecodeError(`invalid field number ${number}`)
    return { number, wireType: tag % 8 }
  }

  /** Reads a length prefix, and returns the position at which its value ends. */
  end(): number {
    const length = Number(this.unsigned())
    if (length > this.bytes.length - this.at) throw new DecodeError('incomplete')
    return this.at + length
  }

  /** Skips a value and returns its range. For a group, the range excludes the end tag, which is skipped too. */
  pass({ number, wireType }: ProtobufTag): { readonly from: number; readonly to: number } {
    const from = this.at
    if (wireType === lengthDelimitedType) {
      const to = this.end()
      const contentFrom = this.at
      this.at = to
      return { from: contentFrom, to }
    }
    if (wireType === startGroupType) return { from, to: this.#skipGroup(number) }
    if (wireType === varintType) this.unsigned()
    else if (wireType === fixed64Type) this.skip(8)
    else if (wireType === fixed32Type) this.skip(4)
    else
      throw new DecodeError(wireType === endGroupType ? 'a group ends that was never started' : `invalid wire type ${wireType}`)
    return { from, to: this.at }
  }

  /** Skips a group, and returns the position of its end tag. It avoids recursion, because groups can be nested arbitrarily deeply. */
  #skipGroup(number: number): number {
    const openGroups = [number]
    for (;;) {
      const to = this.at
      const tag = this.tag()
      if (tag.wireType === startGroupType) openGroups.push(tag.number)
      else if (tag.wireType !== endGroupType) this.pass(tag)
      else if (openGroups.pop() !== tag.number) throw new DecodeError('a group ends that was never started')
      else if (openGroups.length === 0) return to
    }
  }
}
