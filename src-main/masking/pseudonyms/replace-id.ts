// Chooses the pseudonym of an id, or of any other text without a known format. Each letter is replaced by a letter and each digit by a
// digit, so `ORD-00017` may become `KXA-00042`. The characters that are allowed at a position are its *alphabet*, and all texts that can be
// built from the alphabets are the id's *shape*. The `Original` has the id as `text`, and two things that restrict its pseudonym:
// - Its `domain` is the group of fields in which equal values get equal pseudonyms. If it `mustBeUnique`, different values stay different.
// - If the id is a record key, its `partitionFilter` accepts only the pseudonyms that hash to the same partition.
// Users join masked data with that of earlier runs, so no change in this file may alter a pseudonym.
import { restoreClasses } from './character-classes.ts'
import { drawTexts, findAcceptable, mustKeepPartition, pickWidenedIfNeeded, type Original } from './pick-candidate.ts'
import { replacePlainNumber, withoutRange } from './replace-number.ts'
import { createTextShape, listPlainAlphabets } from './same-shape.ts'

export function replacePlainId(original: Original): string {
  const { text, partitionFilter } = original
  if (/[\u0080-\uffff]/.test(text)) return replaceNonAsciiId(original)
  // Ids such as `C-1044` and `C-1045` normally still share a prefix after masking. Record keys cannot: with a fixed prefix, there may
  // be too few numbers that hash to the right partition, and some keys would become equal.
  const withSharedPrefix = mustKeepPartition(partitionFilter) ? undefined : replacePrefixedId(original)
  if (withSharedPrefix !== undefined) return withSharedPrefix
  const shape = createTextShape(text, listPlainAlphabets(text))
  const hasNoAlternative = shape.size === 1
  // A short key gets more digits, because its partition would otherwise nearly reveal it.
  return hasNoAlternative ? text : pickWidenedIfNeeded(original, shape, listPlainAlphabets)
}

/** The pseudonym of a non-ASCII id is drawn at random, so two ids could get the same one. This minimum length makes that unlikely. */
const nonAsciiIdCharsMin = 12

/** Draws an ASCII pseudonym. `restoreClasses` then puts accents or emoji where the original has them: `Zoë` → `Kwb` → `Kwà`. */
function replaceNonAsciiId(original: Original): string {
  const { text, domain } = original
  const padded = domain.mustBeUnique ? text.padEnd(nonAsciiIdCharsMin, 'a') : text
  const nextAscii = drawTexts(original, listPlainAlphabets(padded))
  return findAcceptable(() => restoreClasses(text, nextAscii()), original)
}

const prefixedIdPattern = /^(?<prefix>[A-Za-z]+[-_:#/ ]?)(?<zeros>0*)(?<number>[1-9]\d{0,39})$/

/** In ids such as C-1044 and ORD-00017, the prefix and the number are replaced separately, so that the ids still share a prefix. */
function replacePrefixedId(original: Original): string | undefined {
  const match = prefixedIdPattern.exec(original.text)
  if (match === null) return undefined
  const { prefix, zeros, number } = match.groups as Record<'prefix' | 'zeros' | 'number', string>
  const maskedPrefix = replacePlainId({ ...original, text: prefix })
  const maskedNumber = replacePlainNumber({ ...original, text: number, domain: withoutRange(original.domain) })
  return maskedPrefix + zeros + maskedNumber
}
