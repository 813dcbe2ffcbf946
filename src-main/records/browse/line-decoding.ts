// The members that a line of `browse --json` or of an export gets if a key, value or header is not simply its text, and that let an import
// restore the bytes. For example, a key of eight bytes is printed as `"key":"682"`, with `"decodedAs":{"key":"int64"}`.
// They hold neither a part's content nor a checksum of it, because either would reveal what a user has edited out.
import { crc32 } from 'node:zlib'
import { z } from 'zod'
import type { Envelope } from '../../contract/envelope.ts'
import { otherEncodings } from '../../contract/text-encodings.ts'
import type { RecordSchema } from '../../contract/views/records.ts'
import { extractHex, hex } from '../../formats/decoders/binary.ts'
import type { RegisteredSchema } from '../../formats/decoders/schemas/schemas.ts'
import { isObject } from '../../shared/json/is-object.ts'
import { forEachToken } from '../../shared/json/json-scanner.ts'
import { encodePart } from '../produce/encode-record.ts'

/** The decoders whose text can be encoded again without a schema, also after an edit. */
export const reversibleDecoders = [
  'text',
  'hex',
  'int32',
  'int64',
  'float32',
  'float64',
  'uuid',
  'msgpack',
  'cbor',
  ...otherEncodings,
] as const

export type ReversibleDecoder = (typeof reversibleDecoders)[number]

const decodedAs = z.union([
  z.enum(reversibleDecoders),
  /** JSON that was put on one line. This is its original text, with `_` for each token. */
  z.object({ spacing: z.string() }),
  /** Encoding the text would not give the part's bytes. */
  z.literal('lossy'),
  /** A part whose schema an import might name in another way. These bytes, in hex, preceded its payload. */
  z.object({ prefix: z.hex() }),
  /** Written by 0.8.0: the bytes of a lossy part. They apply only while its text has this checksum. */
  z.object({ base64: z.base64(), textCrc: z.number() }),
  /** Written by 0.8.0: a part with a schema. While its text has the first checksum, encoding it must give bytes with the second. */
  z.object({ textCrc: z.number(), bytesCrc: z.number() }),
])

export const decodedParts = z.object({
  key: decodedAs.optional(),
  value: decodedAs.optional(),
  /** An entry for each header of that name, in order. By name, so that adding or removing another header changes nothing. */
  headers: z.array(z.tuple([z.string(), z.array(decodedAs.nullable())])).optional(),
})

export type DecodedAs = z.infer<typeof decodedAs>

export const hasChecksums = (description: unknown): description is Extract<DecodedAs, { bytesCrc: number }> =>
  isObject(description) && 'bytesCrc' in description

export interface LineDecoding {
  /** With an envelope, the import encodes the text with that schema. */
  readonly keyEnvelope?: Envelope | undefined
  readonly valueEnvelope?: Envelope | undefined
  readonly decodedAs?: z.infer<typeof decodedParts> | undefined
}

/** Throws BAD_INPUT, or returns undefined, if the decoder cannot have printed this text. */
export function reverseDecoder(decoder: ReversibleDecoder, text: string, fieldName: string): Uint8Array | undefined {
  if (decoder !== 'hex' || text.startsWith('0x')) return encodePart({ encoding: decoder, text }, fieldName) ?? undefined
  // A dump has each byte twice, so an edit of only one column must not pass.
  const bytes = Buffer.from(extractHex(text), 'hex')
  return hex.decode(bytes) === text ? bytes : undefined
}

export function extractSpacing(json: string): string {
  let spacing = ''
  let end = 0
  forEachToken(json, (token, at) => {
    spacing += `${json.slice(end, at)}_`
    end = at + token.length
    return true
  })
  return spacing + json.slice(end)
}

/** JSON to which an edit has added or removed tokens stays as it is. */
export function applySpacing(json: string, spacing: string): string {
  const gaps = spacing.split('_')
  let spaced = ''
  let count = 0
  forEachToken(json, token => {
    spaced += (gaps[count++] ?? '') + token
    return true
  })
  return count === gaps.length - 1 ? spaced + gaps[count] : json
}

/** Ignores white space, in which registries differ. */
export const computeSchemaCrc = ({ schema }: RegisteredSchema): number => crc32(schema.replaceAll(/\s/g, ''))

/** A line of `browse --json` names its `schema` anyway, so it has an envelope only if that differs from this one. */
export function deriveEnvelope({ id, subject, version, type }: RecordSchema): Envelope | undefined {
  if (typeof id !== 'number' || typeof subject !== 'string') return undefined
  const message = typeof type === 'string' ? { name: type } : undefined
  return { framing: 'confluent', id: { kind: 'id', value: String(id) }, subject, version: version ?? undefined, message }
}
