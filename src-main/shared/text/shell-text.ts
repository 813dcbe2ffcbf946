/** Quotes a string so that a POSIX shell takes it literally. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

/** Formats one argument of a shell command, with quotes only where needed. */
export const shellText = (text: string): string => (/^[\w.:,=/@-]+$/.test(text) ? text : shellQuoted(text))

/** C1 controls, Unicode's line separators, and the controls that override the text direction. A class such as `\p{Cc}` would be slower. */
const nonAsciiRanges = String.raw`\u0080-\u009F\u2028-\u202E\u2066-\u2069`
const nonAsciiControls = new RegExp(`[${nonAsciiRanges}]`, 'g')
const controls = new RegExp(String.raw`[\u0000-\u001F\u007F${nonAsciiRanges}]`, 'g')

const controlsWithinLines = new RegExp(String.raw`[\u0000-\u0008\u000B-\u001F\u007F${nonAsciiRanges}]`, 'g')

const toEscape = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/** Escapes control characters, so that what clients have written cannot move the terminal's cursor, start a new line or reorder one. */
export const withoutControls = (text: string): string => text.replace(controls, toEscape)

/** Like `withoutControls`, for a text whose line feeds and tabs are its own layout. */
export const withoutControlsInLines = (text: string): string => text.replace(controlsWithinLines, toEscape)

/** False only if `withoutControls` would not change this UTF-8. */
export function mayHaveControls(bytes: Uint8Array): boolean {
  for (let at = 0; at < bytes.length; at += 1) {
    const byte = bytes[at] as number
    if (byte >= 0x20 && byte < 0x7f) continue
    if (byte <= 0x7f) return true
    // These start U+0080 to U+009F, and U+2000 to U+207F.
    if (byte === 0xc2 && (bytes[at + 1] as number) < 0xa0) return true
    if (byte === 0xe2 && (bytes[at + 1] as number) <= 0x81) return true
  }
  return false
}

/** Suits any output: lines and tabs stay, and JSON keeps its value, since it can have these characters only in strings. */
export const withoutNonAsciiControls = (text: string): string => text.replace(nonAsciiControls, toEscape)
