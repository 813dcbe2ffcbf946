// A scenario runs an application with and without faults, and compares the results.
// The result of a run consists of parts: the records of each output topic, or the lines that the --result command prints.
// Each record or line becomes an *entry* with named fields. The line `42 | paid` has the fields `column 1` and `column 2`, and a record
// with the JSON value {"id": 42} has the fields `key` and `value.id`.
import { groupedBy } from '../../../../broker-core/kafka/base/grouped-by.ts'
import { type TopicLog, type LocatedRecord, listLoggedRecords } from '../verdicts/run-evidence.ts'
import { addTextAndJsonFields, type ScenarioFields } from '../record-fields.ts'

/** A record of an output topic, or a line of the result command. */
export interface ResultEntry {
  /** The record's key. A line's key is the value of its first field. A line with only one field has the empty string as its key. */
  readonly key: string | undefined
  readonly fields: ScenarioFields
  /** The names of the fields that are strings in JSON. */
  readonly strings?: ReadonlySet<string>
  /** The record with its location. Undefined for a line. */
  readonly located?: LocatedRecord
}

/** The entries of each part, by its name. That is the name of an output topic, or `resultCommandPartName`. */
type RunResult = ReadonlyMap<string, readonly ResultEntry[]>

/** The name of the part with the lines of the result command. No topic can have this name. */
export const resultCommandPartName = 'the output of --result'

export interface ObservedResult {
  readonly parts: RunResult
  /** When the result was first seen as it is now. */
  readonly changedMs: number
  /** Why the result command failed. A database may be locked for a moment, so this is not final. */
  readonly failure?: string | undefined
}

export const listEntries = (result: ObservedResult | undefined, part: string): readonly ResultEntry[] =>
  result?.parts.get(part) ?? []

/** The blank lines, rulers and row counts that database clients print. */
const decorationLine = /^[-+|\s]*$|^\(\d+ rows?\)$/

export const splitLines = (output: string): string[] => output.split(/\r?\n/).filter(line => !decorationLine.test(line))

/** A line is a JSON object, or has columns. */
export function parseLine(line: string): ResultEntry {
  const allFields = line.startsWith('{') ? parseJsonLine(line) : parseColumns(line)
  const fields = keepLeaves(allFields)
  const [firstValue] = fields.values()
  return { key: fields.size > 1 ? firstValue : '', fields, strings: findStrings(allFields, ['line']) }
}

/** Returns the whole text as the field `line`, and each of its JSON fields under a name such as `line.id`. */
function parseJsonLine(line: string): ScenarioFields {
  const fields = new Map<string, string>()
  addTextAndJsonFields(fields, 'line', line)
  return fields
}

const delimiter = /[|\t,;]/

/** Spaces separate columns only in a line without another delimiter. */
function parseColumns(line: string): ScenarioFields {
  const columns = line.trim().split(delimiter.test(line) ? delimiter : / +/)
  return new Map(columns.map((column, index) => [`column ${index + 1}`, column.trim()]))
}

/**
 * Parses the fields named in `jsonFieldNames`, and returns the paths of the strings in them. If `value` is {"id": 42, "city": "Lyon"},
 * the result has only `value.city`.
 */
function findStrings(fields: ScenarioFields, jsonFieldNames: readonly string[]): Set<string> {
  const stringPaths = new Set<string>()
  for (const name of jsonFieldNames) {
    // The call fills both collections, but only `stringPaths` is needed here.
    const unusedFields = new Map<string, string>()
    addTextAndJsonFields(unusedFields, name, fields.get(name), stringPaths)
  }
  return stringPaths
}

/** Removes the whole text of a key, value or line that also has fields of its own: `value` is dropped if there is a `value.id`. */
function keepLeaves(fields: ScenarioFields): ScenarioFields {
  const findParent = (name: string) => /^(?<parent>key|value|line)[.[]/.exec(name)?.groups?.['parent']
  const parents = new Set([...fields.keys()].map(findParent))
  return new Map([...fields].filter(([name]) => !parents.has(name)))
}

export const isStreamsTopic = (topic: string): boolean => /-(changelog|repartition)$/.test(topic)

/**
 * Converts the records that a read_committed consumer sees (`visible`) to entries, by topic. Headers describe a delivery rather than its
 * content, so they are dropped. The exception is the header named by `linkedField`, which says from which input record an output came.
 */
export function collectOutputs(logs: readonly TopicLog[], linkedField: string | undefined): RunResult {
  const outputs = listLoggedRecords(logs, 'visible').filter(it => !isStreamsTopic(it.log.topic))
  const toEntry = (located: LocatedRecord): ResultEntry => {
    const contentFields = [...(located.record.fields ?? [])].filter(
      ([name]) => !name.startsWith('headers') || name === linkedField,
    )
    const allFields = new Map(contentFields)
    return {
      key: allFields.get('key'),
      fields: keepLeaves(allFields),
      strings: findStrings(allFields, ['key', 'value']),
      located,
    }
  }
  return new Map([...groupedBy(outputs, it => it.log.topic)].map(([topic, records]) => [topic, records.map(toEntry)]))
}

/** Adds the time of the last change to a result. If the result command has failed, the previous parts are kept. */
export function trackChanges(
  previous: ObservedResult | undefined,
  current: Omit<ObservedResult, 'changedMs'>,
  nowMs: number,
): ObservedResult {
  if (previous === undefined) return { ...current, changedMs: nowMs }
  const serialize = (parts: RunResult) => JSON.stringify([...parts.values()].flat().map(it => [...it.fields.values()]))
  const parts = current.failure === undefined ? current.parts : previous.parts
  const hasChanged = serialize(parts) !== serialize(previous.parts)
  return { ...current, parts, changedMs: hasChanged ? nowMs : previous.changedMs }
}
