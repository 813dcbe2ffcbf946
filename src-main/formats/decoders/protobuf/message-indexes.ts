// Reads and writes the message indexes of the Confluent wire format. They follow the schema id, and say which message of the schema a
// Protobuf value is: `[1, 0]` is the first message nested in the second message of the file.
import { DecodeError } from '../decoder.ts'
import { ProtobufBytes } from './protobuf-bytes.ts'
import { ProtobufOutput } from './protobuf-output.ts'

export interface MessageIndexes {
  readonly path: readonly number[]
  /** How many bytes the indexes take. The message starts after them. */
  readonly size: number
}

const indexesMax = 100

/** Reads a count and that many indexes, all as zigzag varints; a single zero means the first message. Throws DecodeError. */
export function readMessageIndexes(bytes: Uint8Array): MessageIndexes {
  const reader = new ProtobufBytes(bytes)
  const readNumber = () => {
    const zigzag = Number(reader.unsigned())
    // Zigzag encodes negative numbers as odd ones. All of them are invalid here, so -1 stands for any of them.
    return zigzag % 2 === 0 ? zigzag / 2 : -1
  }
  const count = readNumber()
  if (count < 0 || count > indexesMax) throw new DecodeError('invalid message index')
  const path = count === 0 ? [0] : Array.from({ length: count }, readNumber)
  return { path, size: reader.at }
}

export function writeMessageIndexes(path: readonly number[]): Uint8Array {
  const out = new ProtobufOutput()
  const isFirstMessage = path.length === 1 && path[0] === 0
  const numbers = isFirstMessage ? [0] : [path.length, ...path]
  // Zigzag encoding doubles a number that is not negative.
  for (const number of numbers) out.varint(number * 2)
  return out.written()
}
