// Turns the user's edits of a topic's configuration into a list of changes, builds the request from it, and afterwards checks which
// changes the brokers have applied.
import type { ConfigEntryView } from '../../../../src-main/contract/views/topics.ts'
import { listItems } from '../../../common/configs/config-rules.ts'

/** New values by property. Null restores the inherited value. */
export type ConfigChanges = Readonly<Record<string, string | null>>

export interface ChangeLine {
  readonly name: string
  readonly before: string | null
  readonly after: string | null
  readonly isReset: boolean
}

/** Lists the changes that have an effect, sorted by name. */
export function listChanges(entries: readonly ConfigEntryView[], changes: ConfigChanges): ChangeLine[] {
  const lines = entries.flatMap(entry => {
    const change = changes[entry.name]
    if (change === undefined || !isChange(entry, change)) return []
    const isReset = change === null
    return [{ name: entry.name, before: entry.value, after: isReset ? entry.inherited : change, isReset }]
  })
  return lines.sort((a, b) => (a.name < b.name ? -1 : 1))
}

/** Setting the value that a topic already inherits counts as a change, because the topic then stops following the inherited value. */
function isChange(entry: ConfigEntryView, change: string | null): boolean {
  const isSetOnTopic = entry.source === 'topic'
  if (change === null) return isSetOnTopic
  return !isSetOnTopic || entry.value !== change
}

/** Builds the input for `topics.alterConfig`. */
export function buildAlterInput(lines: readonly ChangeLine[]): { set: Record<string, string>; reset: string[] } {
  const set: Record<string, string> = {}
  for (const line of lines) if (!line.isReset) set[line.name] = line.after ?? ''
  return { set, reset: lines.filter(line => line.isReset).map(line => line.name) }
}

/** Returns the properties that don't have their new value yet. */
export function findUnapplied(entries: readonly ConfigEntryView[], lines: readonly ChangeLine[]): string[] {
  const findEntry = (name: string) => entries.find(entry => entry.name === name)
  return lines.filter(line => !isApplied(line, findEntry(line.name))).map(line => line.name)
}

/** Brokers hide a sensitive value, so it is assumed to be applied. */
function isApplied(line: ChangeLine, entry: ConfigEntryView | undefined): boolean {
  if (line.isReset) return entry?.source !== 'topic'
  return entry !== undefined && (entry.sensitive || hasValue(entry, line.after))
}

/** Compares parsed values, because brokers report a value in their own format, such as `1.0E-4` for `0.0001`. */
function hasValue({ type, value }: ConfigEntryView, expected: string | null): boolean {
  if (value === null || expected === null) return value === expected
  return parseValue(type, value.trim()) === parseValue(type, expected.trim())
}

function parseValue(type: ConfigEntryView['type'], text: string): string | number | bigint {
  if (type === 'double') return Number(text)
  if (type === 'list') return [...new Set(listItems(text))].join()
  if (type === 'boolean') return text.toLowerCase()
  const isInteger = type !== 'string' && /^[+-]?\d+$/.test(text)
  return isInteger ? BigInt(text) : text
}
