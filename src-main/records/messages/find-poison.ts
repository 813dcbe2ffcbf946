// Marks "poison" records: those whose key or value does not have the format that the topic usually has, and may therefore break its
// consumers. Example: a plain text value in a topic of Avro records.
import { formatPoison } from '../../shared/wording/poison-text.ts'
import type { Poison } from '../../contract/views/records.ts'
import { type PoisonCheck, toPoison } from '../../formats/decoders/topic-format/poison-check.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { keyAndValue, type PayloadPart } from '../reading/missing-schemas.ts'

type Check = Pick<PoisonCheck, 'checkFormat'>

/** Transaction markers and damaged bytes were not written by a producer, so they have no format to break. */
export function checkPart(record: LogRecord, part: PayloadPart, decoding: Check): ReturnType<Check['checkFormat']> | undefined {
  const bytes = record[part]
  const isData = bytes !== null && record.control === null && record.damage === undefined
  return isData ? decoding.checkFormat(part, bytes, record) : undefined
}

/** Says what is wrong with the key and the value. Empty if nothing is. */
export const describePoison = (record: LogRecord, decoding: Check): string =>
  keyAndValue
    .flatMap(part => {
      const poison = toPoison(checkPart(record, part, decoding))
      return poison === undefined ? [] : formatPoison(part, poison)
    })
    .join(' ')

/** Adds the verdict to what a row or the inspector shows of a key or value. */
export function markPoison<Shown extends { readonly poison?: Poison }>(
  shown: Shown | null,
  record: LogRecord,
  part: PayloadPart,
  decoding: Check,
): Shown | null {
  const poison = toPoison(checkPart(record, part, decoding))
  return shown === null || poison === undefined ? shown : { ...shown, poison }
}
