import type { SharedLayout } from '../decoders/decoder.ts'
import { compileAvroPrinter } from './avro-print.ts'
import { JsonOutput } from './json-output.ts'
import { compileProtobufPrinter } from './protobuf-print.ts'

/** Larger values are not printed here, because their JSON might not fit into the output buffer. */
const printedBytesMax = 8_192
/** One output buffer serves all printers, which is safe because printing is synchronous. */
let sharedOutput: JsonOutput | undefined

/**
 * Returns a fast way to turn Avro or Protobuf values into compact JSON. The layout has their schema type, and the position at
 * which the payload starts after the schema id. The function returns the same text as the full decoder, or undefined for a
 * large or damaged value, which the caller then passes to that decoder.
 */
export function createLayoutPrinter(layout: SharedLayout): (bytes: Uint8Array) => string | undefined {
  // Compiled on first use. It writes the JSON into `output`, and returns whether it has succeeded.
  let print: ((output: JsonOutput, bytes: Uint8Array, from: number) => boolean) | undefined
  return bytes => {
    if (bytes.length > printedBytesMax) return undefined
    sharedOutput ??= new JsonOutput()
    const output = sharedOutput
    output.length = 0
    try {
      print ??= layout.format === 'avro' ? compileAvroPrinter(layout.type) : compileProtobufPrinter(layout.type)
      return print(output, bytes, layout.start) ? output.toText() : undefined
    } catch {
      // The full decoder reports what is wrong, and where.
      return undefined
    }
  }
}
