// Handles values whose content-type header says that they are Avro, but that have no schema id. Without the schema they cannot be
// decoded, so they are shown in hex, with a hint that tells the user what is missing.
import type { FormatHint } from '../../../contract/views/records.ts'
import type { LogHeader } from '../../log-record.ts'
import { hex } from '../binary.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { isSelfDescribing } from './guess.ts'

/** Whether a header says that the value is binary Avro, as the serializers of Azure and Spring do. */
export const declaresAvro = (headers: readonly LogHeader[]): boolean =>
  headers.some(({ name, value }) => value !== null && /^content-?type$/i.test(name) && isBinaryAvroType(value))

/** Matches `avro/binary` and `application/vnd.order.v1+avro`, but not Avro's JSON encoding, `application/avro+json`. */
const isBinaryAvroType = (contentType: Uint8Array): boolean => /avro(?!.*json)/i.test(Buffer.from(contentType).toString('latin1'))

/**
 * For values whose header declares Avro, but whose schema is not available. Shows them in hex, even those of 4 or 8 bytes, which
 * would otherwise be taken for numbers. Values that are recognisable on their own, such as JSON, are left to their decoder.
 */
export const declaredAvro: Decoder = {
  ...hex,
  // Returns the reason for using this decoder, or undefined to leave the value to another one.
  recognise: bytes => (isSelfDescribing(detectDecoder(bytes)) ? undefined : 'Avro according to its header, without a schema'),
}

/** A hint normally offers other decoders (`choices`) in place of the `current` one. Here, only the user's schema file can help. */
export const declaredAvroHint: FormatHint = {
  part: 'value',
  text: 'The values are Avro according to their content-type header, and need their .avsc file as the decoder.',
  current: 'hex',
  choices: [],
}
