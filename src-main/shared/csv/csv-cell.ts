/** As in RFC 4180. Text that a spreadsheet would treat as a formula gets an apostrophe in front. */
export function csvCell(cell: string | number | null): string {
  const text = typeof cell === 'string' && isFormula(cell) ? `'${cell}` : String(cell ?? '')
  return /[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text
}

/** Long numbers are kept as text, so that they keep their digits. A negative one is not a formula. */
const isFormula = (text: string): boolean => /^[=+\-@\t\r]/.test(text) && !/^-\d+(?:\.\d+)?(?:e[+-]?\d+)?$/i.test(text)
