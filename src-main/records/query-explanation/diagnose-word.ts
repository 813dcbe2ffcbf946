import { parseQuery } from '../../shared/query/parse-query.ts'
import { normalizeField } from '../../shared/query/query-text.ts'
import type { WatchedQuery } from './query-watch.ts'
import type { Correction, TermDiagnosis } from './term-diagnosis.ts'
import type { WatchedTerm } from './watched-term.ts'

export interface WordCase {
  readonly word: string
  /** Whether it is next to another word. */
  readonly isInText: boolean
  readonly watched: WatchedTerm
  readonly query: WatchedQuery
  /** The fields of the records, each with the JSON of one value. */
  readonly fields: ReadonlyMap<string, string>
  /** `sampled record` or `scanned record`, depending on what is known. */
  readonly recordNoun: string
}

/** Quotes, wildcards and Lucene's modifiers, which are part of a word here. */
const decoration = /^[+'"*%]+|(?:['"*%]|~\d*|\^[\d.]+)+$/g

/** Returns why a word matches none or all of the records. */
export function diagnoseWord(given: WordCase): TermDiagnosis | undefined {
  if (!given.watched.hasMatched) return diagnoseNoMatch(given)
  return given.watched.hasFailed ? undefined : diagnoseAllMatch(given)
}

function replaceWord({ word, query: { text: query } }: WordCase, text: string): Correction | undefined {
  const token = parseQuery(query).tokens.find(({ kind, from, to }) => kind === 'word' && query.slice(from, to) === word)
  return token && { from: token.from, to: token.to, text, label: text }
}

/** Returns the condition that a field's name alone stands for in jq and JavaScript. */
function toTruthTest({ word, fields }: WordCase): string | undefined {
  const field = normalizeField(word.replace(/^!/, ''))
  const example = fields.get(field)
  if (example === undefined) return undefined
  const negation = word.startsWith('!') ? '-' : ''
  const isBoolean = example === 'true' || example === 'false'
  return `${negation}${field}:${isBoolean ? 'true' : '*'}`
}

/** Such as `!debug` and `!="debug"`. */
const negatedWord = /^!=?"?(?<text>[\p{L}\p{N}][^"]*)"?$/u
/** Such as `pay*ed`. */
const wordWithInnerWildcard = /^[^*/]+\*[^*/]+$/

/** Returns the word itself if there is no better guess. */
function guessIntendedTerm(given: WordCase): string {
  const { word } = given
  if (word === 'poison') return 'is:poison'
  const truthTest = toTruthTest(given)
  if (truthTest !== undefined) return truthTest
  const excluded = negatedWord.exec(word)?.groups?.text
  if (excluded !== undefined) return `-${excluded}`
  const stripped = word.replaceAll(decoration, '')
  const bare = /["']/.test(stripped) ? word : stripped
  return wordWithInnerWildcard.test(bare) ? `value:*${bare}*` : bare
}

function diagnoseNoMatch(given: WordCase): TermDiagnosis {
  const { word, recordNoun, query } = given
  const summary = `No ${recordNoun} contains the text “${word}”.${query.settings.caseSensitive ? ' Match case is on.' : ''}`
  const replacement = guessIntendedTerm(given)
  const correction = replacement === word || replacement === '' ? undefined : replaceWord(given, replacement)
  return { summary, correction, isSuspicious: correction !== undefined }
}

function diagnoseAllMatch(given: WordCase): TermDiagnosis {
  const { word, recordNoun, fields } = given
  const summary = `Every ${recordNoun} contains the text “${word}”`
  const field = fields.has(word) ? word : [...fields.keys()].find(name => name.toLowerCase().includes(word.toLowerCase()))
  if (field === undefined || given.isInText) return { summary: `${summary}.`, isSuspicious: false }
  const condition = toTruthTest(given)
  const correction = condition === undefined ? undefined : replaceWord(given, condition)
  return { summary: `${summary}, which is in the name of the field ${field}.`, correction, isSuspicious: true }
}
