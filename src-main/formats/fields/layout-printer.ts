import type { SharedLayout } from '../decoders/decoder.ts'
import { compileAvroPrinter } from './avro-print.ts'
import { JsonOutput } from './json-output.ts'
import { compileProtobufPrinter } from './protobuf-print.ts'

/** The text of a larger value might not fit into the output. */
const printedBytesMax = 8_192
/** Shared, because printing is synchronous. */
let shared: JsonOutput | undefined

/** Returns a function that gives the same compact JSON as the plain decoder, or undefined for a large or damaged value. */
export function createLayoutPrinter(layout: SharedLayout): (bytes: Uint8Array) => string | undefined {
  let print: ((output: JsonOutput, bytes: Uint8Array, from: number) => boolean) | undefined
  return bytes => {
    if (bytes.length > printedBytesMax) return undefined
    shared ??= new JsonOutput()
    const output = shared
    output.length = 0
    try {
      print ??= layout.format === 'avro' ? compileAvroPrinter(layout.type) : compileProtobufPrinter(layout.type)
      return print(output, bytes, layout.start) ? output.toText() : undefined
    } catch {
      // The plain decoder reports what is wrong, and where.
      return undefined
    }
  }
}
