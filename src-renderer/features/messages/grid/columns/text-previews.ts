// Shortens a value without fields, so that its cell starts with what tells the record apart.
import type { RecordRow } from '../../../../../src-main/contract/views/records.ts'
import { groupedBy } from '../../../../common/grouped-by.ts'
import { readRowFields } from './row-fields.ts'

/** By topic, the parts of long texts that begin alike. A part is null if it differs between the sampled rows. */
export type SharedParts = Readonly<Record<string, readonly (string | null)[]>>

/** A shorter text fits into its cell. */
const longTextCharsMin = 60
/** A sentence is easier to read with its first few words. */
const sharedWordsCharsMin = 24
/** FIX separates its fields with U+0001. */
const afterDelimiter = /(?<=[|;\p{Cc}])(?<![\r\n])/u
const delimitedPartsMin = 5
const clockTime = /\d\d:\d\d:\d\d/

const isDelimited = (text: string): boolean => text.split(afterDelimiter, delimitedPartsMin).length === delimitedPartsMin
const splitParts = (text: string): string[] => text.split(isDelimited(text) ? afterDelimiter : /(?<=[ ,>/])/)

function compareTexts(texts: readonly string[]): (string | null)[] {
  if (new Set(texts).size < 2) return []
  const [first = [], ...others] = texts.map(splitParts)
  const shared = first.map((part, index) => (others.every(parts => parts[index] === part) ? part : null))
  if (shared[0] === null) return []
  if (texts.every(isDelimited)) return shared
  const start = shared.slice(0, Math.max(0, shared.indexOf(null)))
  return start.join('').length < sharedWordsCharsMin ? [] : start
}

export function findSharedParts(sample: readonly RecordRow[]): SharedParts {
  const rows = sample.filter(row => (row.value?.text.length ?? 0) >= longTextCharsMin && readRowFields(row).value === null)
  const byTopic = [...groupedBy(rows, row => row.topic ?? '')]
  return Object.fromEntries(byTopic.map(([topic, group]) => [topic, compareTexts(group.map(row => row.value?.text ?? ''))]))
}

/** A timestamp, the level, and then the thread or logger up to a separator, if there is one. */
const logLine =
  /^\[?\d[\d\-/:.,TZ+ ]{7,34}\]? +(?:\[[^\]]*\] +)?\[?(TRACE|DEBUG|INFO|WARN|WARNING|ERROR|FATAL)\]?(?: +(?:\d+|-{3}|\[[^\]]*\]|\w+(?:\.[\w$]+)+))*(?: +[:-])? +/

/** Returns the text without what says little, or null if it is best shown as it is. */
export function shortenText(row: RecordRow, sharedParts: SharedParts, highlight: RegExp | null): string | null {
  if (row.value === null || row.value.poison !== undefined) return null
  const { text } = row.value
  const [prefix, level] = logLine.exec(text) ?? []
  if (prefix !== undefined) return `${level} …${text.slice(prefix.length)}`
  const topic = row.topic ?? ''
  const shared = (Object.hasOwn(sharedParts, topic) && sharedParts[topic]) || []
  const [start] = shared
  if (typeof start !== 'string' || !text.startsWith(start)) return null
  const isOmitted = (part: string, index: number) =>
    (part === shared[index] || (shared[index] === null && clockTime.test(part) && !part.includes(' '))) &&
    (highlight === null || part.search(highlight) < 0)
  const parts = splitParts(text).map((part, index) => (isOmitted(part, index) ? '…' : part))
  return parts.every(part => part === '…')
    ? null
    : parts
        .join('')
        .replaceAll(/…+/g, '…')
        .replaceAll(/\p{Cc}/gu, ' ')
}
