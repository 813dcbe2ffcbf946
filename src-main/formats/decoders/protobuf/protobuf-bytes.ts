import { type FieldType } from './proto-types.ts'
import { DecodeError } from '../decoder.ts'
import { ByteReader } from '../byte-reader.ts'

const fieldNumberMax = 536_870_911

export interface ProtobufTag {
  readonly number: number
  readonly wireType: number
}

/** How a value with this wire type encodes the field. `mismatch` usually means that the field once had another type. */
export function classifyEncoding(field: FieldType, wireType: number): 'entry' | 'packed' | 'single' | 'mismatch' {
  if (field.keyType !== undefined) return wireType === 2 ? 'entry' : 'mismatch'
  if (wireType === field.wireType) return 'single'
  return wireType === 2 && field.isRepeated && field.wireType !== 3 ? 'packed' : 'mismatch'
}

/** Reads Protobuf's wire format. Throws DecodeError when the bytes end too early. */
export class ProtobufBytes extends ByteReader {
  /** An unsigned integer of up to 64 bits; a bigint if a number would lose digits. */
  unsigned(): number | bigint {
    const { bytes } = this
    let value = 0
    let scale = 1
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
    const after = this.at
    this.at = from
    try {
      return read(to)
    } finally {
      this.at = after
    }
  }

  tag(): ProtobufTag {
    const tag = Number(this.unsigned())
    const number = Math.floor(tag / 8)
    if (number < 1 || number > fieldNumberMax) throw new DecodeError(`invalid field number ${number}`)
    return { number, wireType: tag % 8 }
  }

  /** Reads a length, and returns the position at which the following bytes end. */
  end(): number {
    const length = Number(this.unsigned())
    if (length > this.bytes.length - this.at) throw new DecodeError('incomplete')
    return this.at + length
  }

  /** Skips a value and returns its range. For a group, the range excludes the end tag, which is skipped too. */
  pass({ number, wireType }: ProtobufTag): { readonly from: number; readonly to: number } {
    const from = this.at
    if (wireType === 2) {
      const to = this.end()
      const begin = this.at
      this.at = to
      return { from: begin, to }
    }
    if (wireType === 3) return { from, to: this.#passGroup(number) }
    if (wireType === 0) this.unsigned()
    else if (wireType === 1) this.skip(8)
    else if (wireType === 5) this.skip(4)
    else throw new DecodeError(wireType === 4 ? 'a group ends that was never started' : `invalid wire type ${wireType}`)
    return { from, to: this.at }
  }

  /** Does not use recursion, because groups may be nested as deeply as there are bytes. */
  #passGroup(number: number): number {
    const open = [number]
    for (;;) {
      const to = this.at
      const tag = this.tag()
      if (tag.wireType === 3) open.push(tag.number)
      else if (tag.wireType !== 4) this.pass(tag)
      else if (open.pop() !== tag.number) throw new DecodeError('a group ends that was never started')
      else if (open.length === 0) return to
    }
  }
}
