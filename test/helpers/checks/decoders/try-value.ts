import { detailCharsMax, previewCharsMax } from '../../../../src-main/contract/limits.ts'
import { DecodeError } from '../../../../src-main/formats/decoders/decoder.ts'
import type { HostileValue } from './hostile-values.ts'

/** Does everything with a value that a window, a search or an export does. Throws for results that they could not handle. */
export function tryValue({ reader: { decoding, part, around }, bytes }: HostileValue): void {
  const preview = decoding.preview(part, bytes, around)
  check(preview.text.length <= previewCharsMax && preview.sizeBytes === bytes.length, 'the preview')
  const whole = decoding.whole(part, bytes, around)
  check(whole.text === null ? whole.failure !== null : whole.text.length <= detailCharsMax, 'the detail')
  for (const read of [decoding.text, decoding.compact, decoding.spans]) {
    try {
      read(part, bytes, around)
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error
    }
  }
  check(typeof decoding.isBinary(part, bytes, around) === 'boolean', 'isBinary')
  check(typeof decoding.isUnreadable(part, bytes, around) === 'boolean', 'isUnreadable')
}

function check(holds: boolean, what: string): void {
  if (!holds) throw new Error(`${what} is not as promised`)
}

export const inWords = ({ reader, bytes }: HostileValue): string => `${reader.name}: ${Buffer.from(bytes).toString('hex')}`
