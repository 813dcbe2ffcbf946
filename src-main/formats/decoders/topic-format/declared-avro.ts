import type { FormatHint } from '../../../contract/views/records.ts'
import type { LogHeader } from '../../log-record.ts'
import { hex } from '../binary.ts'
import { detectDecoder } from '../decode.ts'
import type { Decoder } from '../decoder.ts'
import { isSelfDescribing } from './guess.ts'

/** Whether a header says that the value is binary Avro, as the serializers of Azure and Spring do. */
export const declaresAvro = (headers: readonly LogHeader[]): boolean =>
  headers.some(
    ({ name, value }) =>
      value !== null && /^content-?type$/i.test(name) && /avro(?!.*json)/i.test(Buffer.from(value).toString('latin1')),
  )

/**
 * For values whose header declares Avro, but whose schema is not available. Shows them in hex, even those of 4 or 8 bytes, which
 * would otherwise be taken for numbers. Values that are recognisable on their own, such as JSON, are left to their decoder.
 */
export const declaredAvro: Decoder = {
  ...hex,
  recognise: bytes => (isSelfDescribing(detectDecoder(bytes)) ? undefined : 'Avro according to its header, without a schema'),
}

export const declaredAvroHint: FormatHint = {
  part: 'value',
  text: 'The values are Avro according to their content-type header, and need their .avsc file as the decoder.',
  current: 'hex',
  choices: [],
}
