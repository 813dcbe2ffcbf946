// Reads and edits the YAML file of saved records and views. The file has a format number and up to three lists of named
// entries: `records` to produce, `views` of a topic, and `searches`, which are views that consist only of a query. For example:
// `{ format: 1, records: [{ name: New order, topic: orders, value: hello }], searches: [{ name: Failed, query: status:FAILED }] }`
// A part is the key or the value of a record or header. An edit keeps the comments and the other entries as they were written.
import { isDeepStrictEqual } from 'node:util'
import { type Document, isMap, isScalar, isSeq, type Node, visit, type YAMLMap, YAMLSeq } from 'yaml'
import { badInput, refused } from '../base/failures.ts'
import { messageOf } from '../base/process/process-end.ts'
import { parseYaml } from '../base/yaml/yaml-document.ts'
import { FieldError, YamlFields } from '../base/yaml/yaml-fields.ts'
import { topicName } from '../contract/calls/common.ts'
import { partEncodings, produceOne } from '../contract/calls/records.ts'
import type { SavedEntries, SavedRecord, SavedSearch, SavedView, SavedWarning } from '../contract/calls/saved.ts'
import { savedNameCharsMax } from '../contract/limits.ts'
import { isOnlyQuery, searchToView } from '../shared/fields/saved-view.ts'
import { formatView, readView } from './saved-view-format.ts'

/** A file gets a higher format number only when it needs it, so that earlier releases can still read the files that do not. */
const formatWithVersions = 2
const formatWithViews = 3
const oldestFormat = 1
const newestFormat = formatWithViews
/** The value of the YAML library's option `blockQuote` that puts multi-line text into quotes. */
const noBlocks = false
const entriesMax = 1_000
const formatNumberMax = 1_000
const partitionMax = 1_000_000
const schemaVersionMax = 2_147_483_647
export const emptySavedText = `# Saved records and views for Brokerbench.\nformat: 1\n`

type ParsedFile = ReturnType<typeof parseYaml>
type Part = SavedRecord['key']
/** An entry as it is written. Fields that have their default are undefined. */
type WrittenEntry = Readonly<Record<string, unknown>>

/** All scalars are read as text, so that neither reading nor rewriting turns `007` into `7`, or rounds a long id. */
const parseAsText = (text: string) => parseYaml(text, 'YAML document', { schema: 'failsafe', customTags: ['null'] })

/** Converts the few fields that are not text. */
function convertScalar(name: unknown, value: unknown): unknown {
  if (typeof value !== 'string') return value
  if (['format', 'partition', 'keyVersion', 'valueVersion'].includes(String(name)) && /^\d+$/.test(value)) return Number(value)
  const isFlag = name === 'tombstone' || name === 'placeholders' || name === 'caseSensitive'
  return isFlag && /^(true|false)$/i.test(value) ? value.toLowerCase() === 'true' : value
}

/** The lists of the file. Views that are only a query are kept under `searches`, which earlier releases can read. */
interface Lists {
  readonly records: readonly SavedRecord[]
  readonly searches: readonly SavedView[]
  readonly views: readonly SavedView[]
}

/** Throws BAD_INPUT with the line of the first error. */
export function parseSaved(text: string): SavedEntries {
  const parsed = parseAsText(text)
  const lists = readLists(parsed)
  return {
    records: lists.records,
    searches: lists.searches.map(({ name, query, caseSensitive }) => ({ name, query, caseSensitive })),
    views: [...lists.views, ...lists.searches],
    warnings: listWarnings(parsed, lists),
  }
}

function readLists({ document, problem, findLine }: ParsedFile): Lists {
  if (problem !== undefined) throw badInput(`line ${problem.line}: ${problem.message}`)
  try {
    const file = new YamlFields(document.toJS({ reviver: convertScalar }), [], 'The file')
    if (!file.has('format')) file.refuse('format', `A file of saved records and views begins with "format: 1".`)
    const format = file.whole('format', oldestFormat, formatNumberMax)
    if (format > newestFormat) file.refuse('format', `This file has format ${format}, which needs a newer Brokerbench.`)
    file.only(['format', 'records', 'searches', 'views'])
    if (file.has('views') && format < formatWithViews)
      file.refuse('views', `A file with "views" needs "format: ${formatWithViews}".`)
    const records = readList(file, 'records', 'A record', readRecord)
    const searches = readList(file, 'searches', 'A search', readSearch)
    return { records, searches, views: readList(file, 'views', 'A view', readView, searches) }
  } catch (error) {
    throw badInput(`line ${findLine(error instanceof FieldError ? error.path : [])}: ${messageOf(error)}`)
  }
}

/** Lists the warnings about each entry. Those about searches are reported as being about views, as which the UI shows them. */
function listWarnings({ document, warnings, findLine }: ParsedFile, lists: Lists): SavedWarning[] {
  return (['records', 'searches', 'views'] as const).flatMap(list =>
    lists[list].flatMap(({ name }, index) => {
      const entryWarnings = warnings.filter(({ path }) => path[0] === list && path[1] === index)
      const queryPath = [list, index, 'query']
      // The node is needed instead of its value, because only the node tells how the query was quoted.
      const keepsNode = true
      const phraseWarning = findPhraseWarning(document.getIn(queryPath, keepsNode))
      const allWarnings =
        phraseWarning === undefined ? entryWarnings : [...entryWarnings, { line: findLine(queryPath), message: phraseWarning }]
      return allWarnings.map(({ line, message }) => ({
        list: list === 'records' ? list : 'views',
        name,
        message: `line ${line}: ${message}`,
      }))
    }),
  )
}

/** Warns of `query: "disk full"`. Plain words need no quotes in YAML, so the quotes were probably meant to make a phrase. */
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
  entriesWithReservedNames: readonly SavedView[] = [],
): Entry[] {
  const names = new Set(entriesWithReservedNames.map(({ name }) => name))
  return file.list(list, entriesMax).map((item, index) => {
    const entry = new YamlFields(item, [list, index], entryLabel)
    const name = entry.text('name').trim()
    if (name === '' || name.length > savedNameCharsMax) entry.refuse('name', `A name has 1 to ${savedNameCharsMax} characters.`)
    if (names.has(name)) entry.refuse('name', `The name "${name}" is already in use.`)
    names.add(name)
    return read(entry, name)
  })
}

const partFields = (part: string): string[] => [`${part}Encoding`, `${part}Schema`, `${part}Version`, `${part}Message`, part]
const deliveryFields = ['partition', 'acks', 'compression', 'placeholders']

function readRecord(entry: YamlFields, name: string): SavedRecord {
  entry.only(['name', 'topic', ...partFields('key'), 'headers', ...partFields('value'), 'tombstone', ...deliveryFields])
  const topic = entry.text('topic')
  if (!topicName.safeParse(topic).success) entry.refuse('topic', 'A topic name has 1 to 249 letters, digits, ".", "_" and "-".')
  // A tombstone must be explicit, so that a forgotten value does not delete a key.
  const hasEitherValueOrTombstone = entry.has('value') !== entry.flag('tombstone')
  if (!hasEitherValueOrTombstone) entry.refuse('value', 'A record needs either "value" or "tombstone: true".')
  const acks = entry.word('acks', ['all', '1', '0'], 'all')
  return {
    name,
    topic,
    key: readPart(entry, 'key'),
    value: readPart(entry, 'value'),
    headers: entry.list('headers', entriesMax).map((item, index) => {
      const header = new YamlFields(item, [...entry.path, 'headers', index], 'A header').only(['name', ...partFields('value')])
      return { name: header.text('name'), value: readPart(header, 'value') }
    }),
    partition: entry.has('partition') ? entry.whole('partition', 0, partitionMax) : null,
    acks: acks === 'all' ? acks : (Number(acks) as 0 | 1),
    compression: entry.word('compression', produceOne.shape.compression.unwrap().options, 'none'),
    fillPlaceholders: !entry.has('placeholders') || entry.flag('placeholders'),
  }
}

function readPart(entry: YamlFields, part: 'key' | 'value'): Part {
  if (!entry.has(part)) return null
  const text = entry.text(part)
  const encoding = entry.word(`${part}Encoding`, partEncodings, 'text')
  const schemaField = `${part}Schema`
  const message = entry.has(`${part}Message`) ? { message: { name: entry.text(`${part}Message`) } } : {}
  const version = entry.has(`${part}Version`) ? { version: entry.whole(`${part}Version`, 1, schemaVersionMax) } : {}
  if (encoding === 'registry') return { encoding, text, subject: entry.text(schemaField), ...version, ...message }
  if (encoding === 'schema') return { encoding, text, schema: `schema:${entry.text(schemaField)}` }
  if (encoding === 'custom') return { encoding, text, decoder: entry.text(schemaField) }
  if (entry.has(schemaField))
    entry.refuse(schemaField, `"${schemaField}" needs "${part}Encoding" to be registry, schema or custom.`)
  return { encoding, text }
}

function readSearch(entry: YamlFields, name: string): SavedView {
  const query = entry.only(['name', 'query', 'caseSensitive']).text('query')
  if (query === '') entry.refuse('query', 'A search needs "query".')
  return searchToView({ name, query, caseSensitive: entry.flag('caseSensitive') })
}

const omitDefault = <T>(value: T, defaultValue: T): T | undefined => (value === defaultValue ? undefined : value)

const formatPart = (name: 'key' | 'value', part: Part): WrittenEntry => ({
  [`${name}Encoding`]: omitDefault(part?.encoding, 'text'),
  [`${name}Schema`]: part?.subject ?? part?.decoder ?? part?.schema?.slice('schema:'.length),
  [`${name}Version`]: part?.version?.toString(),
  [`${name}Message`]: part?.message?.name,
  [name]: part?.text,
})

function formatRecord(entry: SavedRecord): WrittenEntry {
  const headers = entry.headers.map(({ name, value }) => ({ name, ...formatPart('value', value) }))
  return {
    name: entry.name,
    topic: entry.topic,
    partition: entry.partition?.toString(),
    acks: omitDefault(String(entry.acks), 'all'),
    compression: omitDefault(entry.compression, 'none'),
    placeholders: entry.fillPlaceholders ? undefined : 'false',
    ...formatPart('key', entry.key),
    headers: headers.length === 0 ? undefined : headers,
    ...formatPart('value', entry.value),
    tombstone: entry.value === null ? 'true' : undefined,
  }
}

/** `before` is null to add an entry, and `after` is null to delete one. */
interface Change<List extends keyof Lists, Entry> {
  readonly list: List
  readonly before: Entry | null
  readonly after: Entry | null
}

export type SavedChange = Change<'records', SavedRecord> | Change<'searches', SavedSearch> | Change<'views', SavedView>

/** Returns the text with one entry added, changed or deleted. The other entries and the comments stay. */
export function changeSaved(text: string, { list, before, after }: SavedChange): string {
  if (list === 'records') return changeEntry(text, list, before && formatRecord(before), after && formatRecord(after))
  if (list === 'views') return changeView(text, before, after)
  return changeEntry(text, list, before && formatView(searchToView(before)), after && formatView(searchToView(after)))
}

function changeView(text: string, before: SavedView | null, after: SavedView | null): string {
  if (after !== null) assertReadable(after)
  const isSearch = readLists(parseAsText(text)).searches.some(({ name }) => name === before?.name)
  const currentList = isSearch ? 'searches' : 'views'
  const targetList = after !== null && isOnlyQuery(after) ? 'searches' : 'views'
  if (before === null) return changeEntry(text, targetList, null, after && formatView(after))
  // A search that has become more than a query moves to the views. Any other entry stays in its list.
  const movesToViews = after !== null && isSearch && targetList !== currentList
  if (!movesToViews) return changeEntry(text, currentList, formatView(before), after && formatView(after))
  const withoutSearch = changeEntry(text, currentList, formatView(before), null)
  return changeEntry(withoutSearch, targetList, null, formatView(after))
}

/** Rejects a view that would make the file invalid. */
function assertReadable(view: SavedView): void {
  try {
    readView(new YamlFields({ ...formatView(view), caseSensitive: view.caseSensitive }, [], 'A view'), view.name)
  } catch (error) {
    throw badInput(messageOf(error))
  }
}

type WrittenLists = Readonly<Record<keyof Lists, readonly WrittenEntry[]>>

function changeEntry(text: string, list: keyof Lists, before: WrittenEntry | null, after: WrittenEntry | null): string {
  const parsed = parseAsText(text)
  const lists = formatAll(readLists(parsed))
  const entries = lists[list]
  const addsNothing = after === null || entries.some(entry => isDeepStrictEqual(entry, after))
  if (before === null && addsNothing) return text
  const index = before === null ? entries.length : findUnchangedEntry(entries, before)
  assertNameIsFree(lists, list, entries[index], after)
  if (index >= entriesMax) throw refused(`The file already has ${entriesMax} ${list}, which is the limit.`, 'Delete one first.')

  const expectedLists = { ...lists, [list]: entries.toSpliced(index, 1, ...(after === null ? [] : [after])) }
  const { document } = parsed
  editList(document, list, index, before, after)
  updateFormat(document, list, expectedLists)
  return printVerified(document, expectedLists)
}

/** Returns the index of the entry. Throws REFUSED if somebody else has changed or deleted it. */
function findUnchangedEntry(entries: readonly WrittenEntry[], wanted: WrittenEntry): number {
  const index = entries.findIndex(entry => isDeepStrictEqual(entry, wanted))
  if (index >= 0) return index
  throw refused(`"${String(wanted['name'])}" has changed in the file since it was loaded.`, 'Load it again, or use another name.')
}

function assertNameIsFree(
  lists: WrittenLists,
  list: keyof Lists,
  replacedEntry: WrittenEntry | undefined,
  newEntry: WrittenEntry | null,
): void {
  // A search and a view must not have the same name.
  const namedEntries = list === 'records' ? lists.records : [...lists.searches, ...lists.views]
  const isTaken = namedEntries.some(entry => entry !== replacedEntry && entry['name'] === newEntry?.['name'])
  if (isTaken) throw refused(`The name "${String(newEntry?.['name'])}" is already in use.`)
}

/** Prints the document, and checks that the text has the expected entries. With YAML anchors, one edit can also change other entries. */
function printVerified(document: Document, expectedLists: WrittenLists): string {
  // Multi-line text is preferably written as a literal block (`|`). Unusual white space may not survive that, and then needs quotes.
  const text = printIfEntriesMatch(document, 'literal', expectedLists) ?? printIfEntriesMatch(document, noBlocks, expectedLists)
  if (text !== undefined) return text
  throw refused('This change would affect other entries, probably through a YAML anchor.', 'Edit the file by hand.')
}

/** Raises the format if the entries need it. Deleting the last view lowers it again, so that earlier releases can read the file. */
function updateFormat(document: Document, changedList: keyof Lists, { records, views }: WrittenLists): void {
  const hasVersions = records.some(record => (record['keyVersion'] ?? record['valueVersion']) !== undefined)
  const neededByRecords = hasVersions ? formatWithVersions : oldestFormat
  const neededFormat = views.length > 0 ? formatWithViews : neededByRecords
  const isLastViewGone = changedList === 'views' && views.length === 0
  if (isLastViewGone) document.delete('views')
  if (isLastViewGone || neededFormat > Number(document.get('format'))) document.set('format', String(neededFormat))
}

const formatAll = ({ records, searches, views }: Lists): WrittenLists => ({
  records: records.map(formatRecord),
  searches: searches.map(formatView),
  views: views.map(formatView),
})

function printIfEntriesMatch(document: Document, blockQuote: 'literal' | false, expectedLists: WrittenLists): string | undefined {
  try {
    const text = document.toString({ lineWidth: 0, blockQuote, flowCollectionPadding: false, doubleQuotedAsJSON: true })
    return isDeepStrictEqual(formatAll(readLists(parseAsText(text))), expectedLists) ? text : undefined
  } catch {
    return undefined
  }
}

/** Adds, changes or deletes the entry at `index`, in place. */
function editList(
  document: Document,
  list: string,
  index: number,
  before: WrittenEntry | null,
  after: WrittenEntry | null,
): void {
  if (!isSeq(document.get(list))) document.set(list, new YAMLSeq())
  const entries = document.get(list) as YAMLSeq
  // An empty list is written as `[]`, which must not put its first entry on one line.
  if (entries.items.length === 0) entries.flow = false
  const node = entries.items[index]
  if (after === null) entries.delete(index)
  else if (before !== null && isMap(node)) editFields(document, node, before, after)
  else entries.items[index] = createNode(document, after)
}

/** Lists of names and numbers are written on one line. */
function createNode(document: Document, value: unknown): Node {
  const node = document.createNode(value, { aliasDuplicateObjects: false })
  visit(node, {
    Seq(_key, list) {
      list.flow = list.items.every(isScalar)
    },
  })
  return node
}

/** Touches only the fields that differ, so that the others keep their comments and quotes. */
function editFields(document: Document, node: YAMLMap, before: WrittenEntry, after: WrittenEntry): void {
  for (const [name, value] of Object.entries(after)) {
    if (isDeepStrictEqual(value, before[name])) continue
    if (value === undefined) node.delete(name)
    else node.set(name, typeof value === 'string' ? value : createNode(document, value))
  }
}
