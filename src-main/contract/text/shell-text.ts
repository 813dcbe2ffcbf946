/** Quotes a string so that a POSIX shell takes it literally. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

/** Formats one argument of a shell command, with quotes only where needed. */
export const shellText = (text: string): string => (/^[\w.:,=/@-]+$/.test(text) ? text : shellQuoted(text))

/** Escapes control characters, so that what clients have written cannot move the terminal's cursor or start a new line. */
export const withoutControls = (text: string): string =>
  text.replace(/[\p{Cc}\u2028\u2029]/gu, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
