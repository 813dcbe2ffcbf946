import { readFileSync } from 'node:fs'
import { basename } from 'node:path'
import { decodeText } from '../../../shared/text/decode-text.ts'
import { DecodeError } from '../decoder.ts'
import { fingerprintBytes } from '../schemas/local-decoder.ts'
import { readSchemas } from '../schemas/local-schemas.ts'
import type { CustomDecoder } from './custom-decoder.ts'

/** Decodes with the schema in an `.avsc` file: bare values, the single-object encoding, or values after a schema id. Throws DecodeError. */
export function openAvroFile(path: string): CustomDecoder {
  const fileName = basename(path)
  const schemas = readSchemas([{ path: fileName, text: readText(path) }])
  const name = schemas.schemas.find(({ type, topic }) => type === 'AVRO' && topic !== null)?.name ?? ''
  const main = schemas.named(name)
  const encode = schemas.encoder(name)
  if (main === undefined || encode === undefined)
    throw new DecodeError(`${fileName}: ${schemas.problems[0]?.message ?? 'not an Avro schema'}`)
  return {
    fileName,
    load: () => ({ canEncode: true }),
    decode(bytes) {
      const named = schemas.ofFingerprint(bytes)
      // Avro has no field tags, so another schema's value may decode without an error, under the wrong names.
      if (named === undefined && bytes[0] === 0xc3 && main.layout?.(bytes)?.start === fingerprintBytes)
        throw new DecodeError(`was written with another schema than ${fileName}: the fingerprints differ`)
      const decoder = named ?? main
      return { kind: 'json', bytes: Buffer.from((decoder.compact ?? decoder.decode)(bytes)) }
    },
    envelope: bytes => (schemas.ofFingerprint(bytes) ?? main).envelope?.(bytes),
    encode: (json, _context, schema = name) => (schemas.encoder(schema) ?? encode)(json),
    close: () => undefined,
  }
}

function readText(path: string): string {
  try {
    return decodeText(readFileSync(path)).text
  } catch (error) {
    throw new DecodeError(`cannot read ${path}: ${(error as Error).message}`)
  }
}
