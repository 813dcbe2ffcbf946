// Undoes the escapes of URLs, forms and JSON strings. Encoders differ in which characters they escape, so a masked value is searched for
// in the unescaped text, and not by its possible spellings.

/** A URL inside a URL is escaped twice, as in `%2540`. */
const percent = '%(?:25)*'
const nextByte = `${percent}[89ab][\\da-f]`
const percentEscape = `${percent}(?:[0-7][\\da-f]|[cd][\\da-f]${nextByte}|e[\\da-f](?:${nextByte}){2}|f[0-4](?:${nextByte}){3})`
/** So is JSON inside JSON. */
const backslashEscape = String.raw`\\{1,8}(?:u[\da-f]{4}|x[\da-f]{2}|[bfnrt"'/])|\\{2}`
const escapedCharacter = new RegExp(`${percentEscape}|${backslashEscape}|\\+`, 'gi')
const controlCharacters: Readonly<Record<string, string>> = { b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' }

export const hasEscapes = (text: string): boolean => /[%+\\]/.test(text)

/** A plus sign may be a space or itself, so both become a space. */
function decodeCharacter(escape: string): string {
  if (escape.startsWith('%')) {
    const hex = escape.replaceAll(/%(?:25)*(?=\w\w)/g, '')
    return Buffer.from(hex, 'hex').toString().replace('+', ' ')
  }
  const code = escape.replace(/^\\+(?=.)/, '').toLowerCase()
  const character = code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (controlCharacters[code] ?? code)
  return character.replace('+', ' ')
}

export const unescapeText = (text: string): string => text.replaceAll(escapedCharacter, decodeCharacter)

/** How a value reads in unescaped text. The forms differ if the value itself has something like an escape, as `CORP\nina` does. */
export const listUnescapedForms = (value: string): string[] => [...new Set([value.replaceAll('+', ' '), unescapeText(value)])]

/** Replaces the parts of `text` that match `pattern` once they are unescaped. The pattern must have no groups. */
export function replaceUnescaped(text: string, pattern: RegExp | string, replacement: string): string {
  const matches: { readonly from: number; readonly to: number }[] = []
  unescapeText(text).replaceAll(pattern, (match: string, from: number) => {
    matches.push({ from, to: from + match.length })
    return match
  })
  if (matches.length === 0) return text
  const offsets = mapOffsets(text)
  let result = ''
  let copiedTo = 0
  for (const { from, to } of matches) {
    result += text.slice(copiedTo, offsets[from]) + replacement
    copiedTo = offsets[to] ?? text.length
  }
  return result + text.slice(copiedTo)
}

/** Returns the offset in `text` of each character of its unescaped form. */
function mapOffsets(text: string): number[] {
  const offsets: number[] = []
  let at = 0
  for (const { 0: escape, index } of text.matchAll(escapedCharacter)) {
    while (at < index) offsets.push(at++)
    offsets.push(...Array.from({ length: decodeCharacter(escape).length }, () => index))
    at += escape.length
  }
  while (at < text.length) offsets.push(at++)
  return offsets
}
