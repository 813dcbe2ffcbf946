/** Quotes a string so that a POSIX shell takes it literally. */
export const shellQuoted = (text: string): string => `'${text.replaceAll("'", "'\\''")}'`

/** Formats one argument of a shell command, with quotes only where needed. */
export const shellText = (text: string): string => (/^[\w.:,=/@-]+$/.test(text) ? text : shellQuoted(text))

// oxlint-disable-next-line no-control-regex -- `\p{Cc}` is slower, and this runs for every printed record
const controls = /[\u0000-\u001F\u007F-\u009F\u2028\u2029]/g

/** Escapes control characters, so that what clients have written cannot move the terminal's cursor or start a new line. */
export const withoutControls = (text: string): string =>
  text.replace(controls, character => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`)
