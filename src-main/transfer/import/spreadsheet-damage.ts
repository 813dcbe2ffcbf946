// A spreadsheet program changes some cells when it opens and saves a table, and the original text cannot be restored.
import { isJson } from '../../shared/json/json-scanner.ts'

/** Excel cuts off longer cells. */
const cellCharsMax = 32_767

/** Matches a long number that a spreadsheet has rounded, such as `1.23457E+18`. */
export const isRoundedNumber = (text: string): boolean => /^-?\d(?:[.,]\d+)?E\+0?[1-9]\d$/.test(text)

/** Also matches the spelling of pandas and R, such as `1.2e+18`. Without a fraction or a sign, as in `1e18`, it may be a hash. */
export const isRoundedKey = (text: string): boolean => /^-?\d(?:[.,]\d+e\+?|e\+)0?[1-9]\d$/i.test(text)

const exactAlternative = 'If it is correct, import it from a JSON file'

/** Rounding gives different records the same key. */
export function rejectRoundedKey(text: string): void {
  if (isRoundedKey(text))
    throw new Error(
      `a spreadsheet has rounded the key to ${text}. Open the original data with that column formatted as text, and save it again. ${exactAlternative}`,
    )
}

export function rejectTruncatedCell(text: string): void {
  if (text.length === cellCharsMax && !isJson(text))
    throw new Error(`a cell has exactly 32,767 characters, which is where a spreadsheet cuts text off. ${exactAlternative}`)
}
