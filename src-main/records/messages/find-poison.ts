// Marks "poison" records: those whose key or value does not have the format that the topic usually has, and may therefore break its
// consumers. Example: a plain text value in a topic of Avro records.
import { formatPoison } from '../../shared/wording/poison-text.ts'
import type { Poison } from '../../contract/views/records.ts'
import { type PoisonCheck, toPoison } from '../../formats/decoders/topic-format/poison-check.ts'
import type { LogRecord } from '../../formats/log-record.ts'
import { keyAndValue, type PayloadPart } from '../reading/missing-schemas.ts'

type FormatChecker = Pick<PoisonCheck, 'checkFormat'>

/** Compares the key or the value with the topic's usual format. Returns undefined if it is fine, null, a transaction marker or damaged. */
export function checkPart(
  record: LogRecord,
  part: PayloadPart,
  checker: FormatChecker,
): ReturnType<FormatChecker['checkFormat']> | undefined {
  const bytes = record[part]
  const isData = bytes !== null && record.control === null && record.damage === undefined
  return isData ? checker.checkFormat(part, bytes, record) : undefined
}

/** Says what is wrong with the key and the value. Empty if nothing is. */
export const describePoison = (record: LogRecord, checker: FormatChecker): string =>
  keyAndValue
    .flatMap(part => {
      const poison = toPoison(checkPart(record, part, checker))
      return poison === undefined ? [] : formatPoison(part, poison)
    })
    .join(' ')

/** `shown` is a key or value as the message list or the inspector displays it. If it is poison, returns a copy that says why. */
export function markPoison<Shown extends { readonly poison?: Poison }>(
  shown: Shown | null,
  record: LogRecord,
  part: PayloadPart,
  checker: FormatChecker,
): Shown | null {
  const poison = toPoison(checkPart(record, part, checker))
  return shown === null || poison === undefined ? shown : { ...shown, poison }
}
