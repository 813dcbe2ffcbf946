// Reads the `feed` list of a scenario file, which describes the input records of the user's application. There are two kinds of entry:
//
//   { topic: orders, rate: 100, for: 10s }        produces 100 records per second for 10 s
//   { topic: orders, at: 5s, poison: not-json }   produces a single record that the application cannot parse
//
// `YamlFields` wraps one YAML mapping. `whole(name, min, max, default)` reads an integer, `only` rejects all other fields, and
// `refuse(name, message)` throws an error for a field.
import { YamlFields } from '../../base/yaml/yaml-fields.ts'
import { formatCount } from '../../shared/text/numbers.ts'
import { type ScenarioFeed, recordsMax } from './scenario.ts'
import { readDeclaredTopic, requireFormat2, type ScenarioDeclarations } from './declarations.ts'

const recordsPerSecondMax = 10_000

const poisonFeedFields = ['topic', 'at', 'poison']
const allFeedFields = ['topic', 'at', 'rate', 'for', 'value', 'keys', 'aborted', 'backlog', 'poison']

export function readFeedEntry(entry: YamlFields, declared: ScenarioDeclarations): ScenarioFeed {
  entry.only(entry.has('poison') ? poisonFeedFields : allFeedFields)
  requireFormat2(entry, declared.format, ['keys', 'aborted', 'backlog'])
  const commonFields = { topic: readDeclaredTopic(entry, 'topic', declared), atMs: entry.timeMs('at', 0) }
  if (entry.has('poison')) return { ...commonFields, poison: entry.text('poison') }
  return {
    ...commonFields,
    rate: entry.whole('rate', 1, recordsPerSecondMax),
    forMs: entry.timeMs('for'),
    // `{n}` is replaced with the number of each record.
    value: entry.text('value', '{"id": {n}}'),
    // The number of distinct keys. By default, each record has its own.
    keys: entry.has('keys') ? entry.whole('keys', 1, recordsMax) : undefined,
    // Whether the records are produced in transactions that are then aborted.
    isAborted: entry.flag('aborted'),
    // The feed slows down while this many of its records are unprocessed.
    backlog: entry.has('backlog') ? entry.whole('backlog', 1, recordsMax) : undefined,
  }
}

/** Throws if all feeds together produce more records than a run can check. */
export function assertFeedSize(file: YamlFields, feeds: readonly ScenarioFeed[]): void {
  // A feed has either a rate, or a single poison record.
  const recordCount = feeds.reduce((sum, it) => sum + ('rate' in it ? (it.rate * it.forMs) / 1_000 : 1), 0)
  if (recordCount > recordsMax)
    file.refuse('feed', `A scenario can compare at most ${formatCount(recordsMax)} records, and this feeds more.`)
}
