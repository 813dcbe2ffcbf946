// Masking replaces the private values of a record with pseudonyms, and keeps the others. The masker notes an *outcome* for each value. It
// uses them to show a preview, to count the masked and kept values of each field for the report, and to find *copies*: masked values that
// also occur inside a kept one, such as a customer's name in a comment.
import type { LeafType } from '../pseudonyms/domain.ts'
import type { AsciiType, FieldNode, FieldTally } from '../survey/field-node.ts'

/** What happened to one value of the current record. */
interface DecodedOutcome {
  readonly isDecoded: true
  /** The value's field. `node.isMasked` says whether the field was chosen for masking. */
  readonly node: FieldNode
  readonly before: string
  /** Undefined if the value was kept. */
  readonly after: string | undefined
  /** `opaque` means bytes that could not be decoded, and `schema id` a header that names the record's schema. Both are kept. */
  readonly type: LeafType | 'enum or boolean' | 'opaque' | 'schema id'
}

/** An ASCII value that a fast path handled as raw bytes, without decoding. It was replaced if its field is masked, and otherwise kept. */
interface AsciiOutcome {
  readonly isDecoded: false
  readonly node: FieldNode
  readonly type: AsciiType
  readonly bytes: Buffer
  readonly from: number
  readonly to: number
}

export type MaskingOutcome = DecodedOutcome | AsciiOutcome

/** Adds a value to the counts of its field. */
export function countOutcome(outcome: MaskingOutcome, tally: FieldTally): void {
  if (outcome.isDecoded) countDecoded(outcome, tally)
  else countAscii(outcome.node, tally)
}

/**
 * A kept value normally gets a privacy check, which tests whether it looks like an email address, a card number or the like. The fast path
 * only handles kept values that would pass that check, so here it is counted without being run.
 */
function countAscii({ isMasked }: FieldNode, tally: FieldTally): void {
  if (isMasked) {
    tally.masked += 1
  } else {
    tally.kept += 1
    tally.stats.privacyChecks += 1
  }
}

/** A value can count as both masked and kept. For example, in a kept comment, a copy of a customer's name is replaced. */
function countDecoded(outcome: DecodedOutcome, tally: FieldTally): void {
  const wasChanged = outcome.after !== undefined
  if (wasChanged) tally.masked += 1
  if (isWhollyOrPartlyKept(outcome)) countKept(outcome, tally)
}

function isWhollyOrPartlyKept({ node, before, after, type }: DecodedOutcome): boolean {
  if (!node.isMasked || type === 'schema id') return true
  // In a masked field, any other value counts as kept only if it is unchanged and could reveal something.
  return after === undefined && !hasOnlyPunctuation(before)
}

/** Matches the pseudonym of an email address. It is removed before the privacy check, which would take it for a real address. */
const emailPseudonymPattern = /[A-Za-z]{15}@example\.invalid/g

/** Counts a kept value, and runs the privacy check on it if its type can hold private data and can be read. */
function countKept({ before, after, type }: DecodedOutcome, tally: FieldTally): void {
  tally.kept += 1
  if (type === 'opaque') tally.stats.warning = 'it cannot be decoded, so it was not checked'
  else if (type === 'enum or boolean' || type === 'schema id') tally.stats.enumsAndBooleans += 1
  else tally.stats.checkPrivacy(after?.replace(emailPseudonymPattern, '') ?? before)
}

/** A text without letters and digits has no pseudonym, and reveals nothing. */
export const hasOnlyPunctuation = (text: string): boolean => !/[\p{L}\d]/u.test(text)
