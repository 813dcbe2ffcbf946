/** A placeholder `{{name arguments}}` in templates of `records.produceMany`. It is evaluated for each record. */
export interface Placeholder {
  readonly name: string
  /** The syntax with arguments. Those in brackets are optional. */
  readonly usage: string
  readonly help: string
}

export const placeholders: readonly Placeholder[] = [
  { name: 'counter', usage: 'counter [FIRST] [STEP]', help: 'Counts up from FIRST (1) by STEP (1).' },
  { name: 'random', usage: 'random FROM TO', help: 'A whole number between FROM and TO, inclusive.' },
  { name: 'decimal', usage: 'decimal FROM TO [DIGITS]', help: 'A decimal number with DIGITS (2) decimal places.' },
  { name: 'pick', usage: 'pick ONE|TWO|…', help: 'One of the given values.' },
  { name: 'uuid', usage: 'uuid', help: 'A random UUID.' },
  { name: 'hex', usage: 'hex BYTES', help: 'Random bytes as hex digits.' },
  { name: 'letters', usage: 'letters COUNT', help: 'Random letters and digits.' },
  { name: 'boolean', usage: 'boolean', help: 'true or false.' },
  { name: 'now', usage: 'now', help: 'The current time in ISO 8601 format.' },
  { name: 'epoch', usage: 'epoch', help: 'The current time in milliseconds since 1970.' },
  { name: 'firstName', usage: 'firstName', help: 'A first name.' },
  { name: 'lastName', usage: 'lastName', help: 'A last name.' },
  { name: 'email', usage: 'email', help: 'An email address at example.org.' },
  { name: 'city', usage: 'city', help: 'A city.' },
  { name: 'country', usage: 'country', help: 'A two-letter country code.' },
  { name: 'word', usage: 'word', help: 'A word.' },
  { name: 'sentence', usage: 'sentence [WORDS]', help: 'A sentence of WORDS (8) words.' },
  { name: 'line', usage: 'line', help: 'The current line of the file, when sending from a file.' },
]

/** Matches `{{name arguments}}`, whether or not the name is known. */
export const placeholderPattern = /\{\{\s*([A-Za-z]+)(\s[^{}]*)?\}\}/g

export const hasPlaceholder = (text: string): boolean => text.search(placeholderPattern) >= 0
