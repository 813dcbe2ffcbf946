// Parses the YAML file of saved records and views. The file has a format number and up to three lists of named entries:
//
//   format: 7
//   records: [{ name: New order, topic: orders, value: hello }]   # records to produce
//   views: [{ name: Last hour, topic: orders, from: -1h }]        # ways to show a topic
//   searches: [{ name: Failed, query: status:FAILED }]            # views that consist only of a query
//
// From format 5, it may also describe a cluster. `project` reads those sections, so that a mistake in them does not hide the lists.
import { type Document, isScalar } from 'yaml'
import { badInput } from '../base/failures.ts'
import { messageOf } from '../base/process/process-end.ts'
import { parseYaml } from '../base/yaml/yaml-document.ts'
import { FieldError, YamlFields } from '../base/yaml/yaml-fields.ts'
import type { AnySavedView, TopicSetView, SavedEntries, SavedRecord, SavedView, SavedWarning } from '../contract/calls/saved.ts'
import { savedNameCharsMax } from '../contract/limits.ts'
import { searchToView } from '../shared/fields/saved-view.ts'
import { readRecord } from './saved-record-format.ts'
import { readView } from './saved-view-format.ts'

export const oldestFormat = 1
const formatWithViews = 3
export const formatWithCluster = 5
/** Every change writes this number. */
export const newestFormat = 7
export const clusterSections = ['cluster', 'topics', 'schemas', 'seeds']
const formatNumberMax = 1_000
export const entriesMax = 1_000
/** Lets every entry of a list use the same anchor. */
export const aliasesMax = 2 * entriesMax
export const emptySavedText = `# Saved records and views for Brokerbench.\nformat: ${newestFormat}\n`

type ParsedFile = ReturnType<typeof parseYaml>

/** All scalars are read as text, so that neither reading nor rewriting turns `007` into `7`, or rounds a long id. */
export const parseAsText = (text: string) =>
  parseYaml(text, 'YAML document', { schema: 'failsafe', customTags: ['null'], merge: true })

const clusterNumberFields = ['brokers', 'port', 'registryPort', 'uiPort', 'partitions', 'replicationFactor', 'generate']
const numberFields = ['format', 'partition', 'keyVersion', 'valueVersion', ...clusterNumberFields]
const flagFields = ['tombstone', 'placeholders', 'caseSensitive', 'validateNewSchemas']

/** Converts the few fields that are numbers or booleans. */
function convertScalar(name: unknown, value: unknown): unknown {
  if (typeof value !== 'string') return value
  if (numberFields.includes(String(name)) && /^\d+$/.test(value)) return Number(value)
  const isFlag = flagFields.includes(String(name))
  return isFlag && /^(true|false)$/i.test(value) ? value.toLowerCase() === 'true' : value
}

/** The lists of the file. Views that are only a query are kept under `searches`. */
export interface Lists {
  readonly records: readonly SavedRecord[]
  readonly searches: readonly SavedView[]
  readonly views: readonly AnySavedView[]
}

/** Throws BAD_INPUT with the line of the first error. */
export function parseSaved(text: string): SavedEntries {
  const parsed = parseAsText(text)
  const lists = readLists(parsed)
  const topicSetViews = lists.views.filter((view): view is TopicSetView => view.topics !== undefined)
  return {
    records: lists.records,
    searches: lists.searches.map(({ name, query, caseSensitive }) => ({ name, query, caseSensitive })),
    views: [...lists.views.filter(view => view.topics === undefined), ...lists.searches],
    ...(topicSetViews.length > 0 && { topicSetViews }),
    warnings: listWarnings(parsed, lists),
  }
}

/** A path says where a value is in the file, such as `['records', 0, 'name']`. That of the whole file is empty. */
const rootPath: readonly [] = []

/**
 * Validates the file and reads its lists. A `YamlFields` reads the fields of one mapping. It throws a FieldError with the path of an
 * invalid field, as does its method `refuse`. This function turns the path into a line number.
 */
export function readLists({ document, problem, findLine }: ParsedFile): Lists {
  if (problem !== undefined) throw badInput(`line ${problem.line}: ${problem.message}`)
  try {
    return readRootLists(readRoot(document))
  } catch (error) {
    const errorPath = error instanceof FieldError ? error.path : rootPath
    throw badInput(`line ${findLine(errorPath)}: ${messageOf(error)}`)
  }
}

/** Checks the format number and the top-level keys. Throws FieldError. */
export function readRoot(document: Document): YamlFields {
  const file = new YamlFields(document.toJS({ reviver: convertScalar, maxAliasCount: aliasesMax }), rootPath, 'The file')
  const format = readFormatNumber(file)
  file.only(['format', 'records', 'searches', 'views', ...clusterSections])
  const section = clusterSections.find(name => Object.hasOwn(file.values, name))
  if (section !== undefined && format < formatWithCluster)
    file.refuse(section, `A file with "${section}" needs "format: ${formatWithCluster}".`)
  if (file.has('views') && format < formatWithViews)
    file.refuse('views', `A file with "views" needs "format: ${formatWithViews}".`)
  return file
}

/** Throws FieldError. */
export function readRootLists(file: YamlFields): Lists {
  const records = readList(file, 'records', 'A record', readRecord)
  const searches = readList(file, 'searches', 'A search', readSearch)
  // The UI lists searches and views together, so a view must not have the name of a search.
  const searchNames = searches.map(({ name }) => name)
  return { records, searches, views: readList(file, 'views', 'A view', readView, searchNames) }
}

/** Throws if the format number is missing, is not a whole number, or is too new. */
function readFormatNumber(file: YamlFields): number {
  if (!file.has('format')) file.refuse('format', `A file of saved records and views begins with "format: 1".`)
  const format = file.whole('format', oldestFormat, formatNumberMax)
  if (format > newestFormat) file.refuse('format', `This file has format ${format}, which needs a newer Brokerbench.`)
  return format
}

function listWarnings(parsed: ParsedFile, lists: Lists): SavedWarning[] {
  return (['records', 'searches', 'views'] as const).flatMap(list => {
    // The UI shows searches among the views.
    const listInUi = list === 'records' ? 'records' : 'views'
    return lists[list].flatMap(({ name }, index) =>
      findEntryWarnings(parsed, list, index).map(({ line, message }) => ({
        list: listInUi,
        name,
        message: `line ${line}: ${message}`,
      })),
    )
  })
}

/** Returns the YAML parser's warnings about one entry of a list, and any warning about the quotes of the entry's query. */
function findEntryWarnings({ document, warnings, findLine }: ParsedFile, list: keyof Lists, index: number) {
  const yamlWarnings = warnings.filter(({ path: [listName, entryIndex] }) => listName === list && entryIndex === index)
  const queryPath = [list, index, 'query']
  // The node is needed instead of its value, because only the node tells how the query was quoted.
  const keepsNode = true
  const phraseWarning = findPhraseWarning(document.getIn(queryPath, keepsNode))
  return phraseWarning === undefined ? yamlWarnings : [...yamlWarnings, { line: findLine(queryPath), message: phraseWarning }]
}

/** Warns of `query: "disk full"`. The quotes were probably meant to search for a phrase, but YAML removes them. */
function findPhraseWarning(query: unknown): string | undefined {
  if (!isScalar<string>(query) || query.type !== 'QUOTE_DOUBLE') return undefined
  const isSeveralWords = /^[\p{L}\p{N}]+( [\p{L}\p{N}]+)+$/u.test(query.value)
  const hasOperator = /\b(?:AND|OR|NOT)\b/.test(query.value)
  if (!isSeveralWords || hasOperator) return undefined
  return `YAML drops these quotes, so the words may occur anywhere. For a phrase, write '"${query.value}"'. Otherwise, remove the quotes.`
}

/** Reads one list of the file, and checks that its names are unique. `entryLabel` names an entry in error messages. */
function readList<Entry>(
  file: YamlFields,
  list: string,
  entryLabel: string,
  read: (entry: YamlFields, name: string) => Entry,
  takenNames: readonly string[] = [],
): Entry[] {
  const names = new Set(takenNames)
  return file.list(list, entriesMax).map((item, index) => {
    const entry = new YamlFields(item, [list, index], entryLabel)
    const name = entry.text('name').trim()
    if (name === '' || name.length > savedNameCharsMax) entry.refuse('name', `A name has 1 to ${savedNameCharsMax} characters.`)
    if (names.has(name)) entry.refuse('name', `The name "${name}" is already in use.`)
    names.add(name)
    return read(entry, name)
  })
}

function readSearch(entry: YamlFields, name: string): SavedView {
  const query = entry.only(['name', 'query', 'caseSensitive']).text('query')
  if (query === '') entry.refuse('query', 'A search needs "query".')
  return searchToView({ name, query, caseSensitive: entry.flag('caseSensitive') })
}
