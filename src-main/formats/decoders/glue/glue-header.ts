// Reads the header that AWS Glue's serializers put before the payload of each value. It has 18 bytes:
//
//   byte 0        03, the version of the header
//   byte 1        00 if the payload is uncompressed, or 05 for zlib
//   bytes 2 - 17  the UUID of a schema version
//
// All functions expect a value that has this header.
import { dashedUuid } from '../../../base/hex.ts'
import { glueHeaderBytes } from '../../../contract/decoders.ts'
import type { Envelope } from '../../../contract/envelope.ts'
import { runChain } from '../chain.ts'
import { glueZlib } from '../schemas/write-envelope.ts'

const compressionAt = 1
const versionIdAt = 2

export const readGlueVersionId = (bytes: Uint8Array): string => dashedUuid(bytes.subarray(versionIdAt, glueHeaderBytes))

export const isGlueCompressed = (bytes: Uint8Array): boolean => bytes[compressionAt] === glueZlib

/** For a preview in the table of records, a payload may be decompressed to at most this size. */
export const gluePreviewBytesMax = 1_048_576

/** Removes the header, and decompresses the rest if necessary, to at most `bytesMax`. Throws DecodeError. */
export function extractGluePayload(bytes: Uint8Array, bytesMax?: number): Uint8Array {
  const skipHeader = `skip-${glueHeaderBytes}`
  return runChain(bytes, isGlueCompressed(bytes) ? [skipHeader, 'inflate'] : [skipHeader], bytesMax)
}

/** Describes the header, for display and for writing the value again. */
export const readGlueEnvelope = (bytes: Uint8Array): Envelope => ({
  framing: 'glue',
  id: { kind: 'glue-version', value: readGlueVersionId(bytes) },
  ...(isGlueCompressed(bytes) && { compression: 'zlib' }),
})
