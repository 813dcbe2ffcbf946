import type { SharedLayout } from '../decoders/decoder.ts'
import { compileAvroPrinter } from './avro-print.ts'
import { JsonOutput } from './json-output.ts'
import { compileProtobufPrinter } from './protobuf-print.ts'

/** Larger values are not printed here, because their JSON might not fit into the output buffer. */
const printedBytesMax = 8_192
/** One output buffer serves all printers, which is safe because printing is synchronous. */
let sharedOutput: JsonOutput | undefined

/**
 * Creates a printer, which quickly turns the Avro or Protobuf values of one schema into compact JSON. The layout describes these values:
 * `type` is their Avro type or Protobuf message, and `start` is the position of the payload, after the schema id.
 * The printer returns the same text as the full decoder. For a large or damaged value it returns undefined, and the caller must then
 * use the full decoder.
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
