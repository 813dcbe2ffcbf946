/** Escaping of CSV cells, so that their text survives a round trip through a spreadsheet. */

/**
 * The prefix of a cell that holds binary data in Base64. An empty string is written as this prefix alone, because a spreadsheet would
 * turn `""` into an empty cell, and an empty cell means null (a tombstone).
 */
export const base64Mark = 'base64:'

/**
 * A spreadsheet evaluates a cell such as `=1+1`, so it is escaped with an apostrophe: `'=1+1`. A text that already looks escaped gets
 * one more (`''=1+1`), so that an import can always remove exactly one.
 */
const needsEscapePattern = /^'*[=+\-@\t\r]/

/** Whether a spreadsheet would treat the text as a formula. */
export const isFormula = (text: string): boolean => /^[=+\-@\t\r]/.test(text)

/** Whether the first character is an apostrophe that `escapeFormula` would have added. */
export const isEscapedFormula = (text: string): boolean => text.startsWith("'") && needsEscapePattern.test(text)

export const escapeFormula = (text: string): string => (needsEscapePattern.test(text) ? `'${text}` : text)
