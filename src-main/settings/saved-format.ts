// Reads and edits the YAML file of saved records and views. An edit keeps the comments and the other entries as they were written.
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

/** A file gets a later format only when it needs it, so that earlier releases can share the others. */
const formatWithVersions = 2
const formatWithViews = 3
const newestFormat = formatWithViews
const entriesMax = 1_000
export const emptySavedText = `# Saved records and views for Brokerbench.\nformat: 1\n`

type ParsedFile = ReturnType<typeof parseYaml>
type Part = SavedRecord['key']
/** An entry as it is written. Fields that have their default are undefined. */
type Written = Readonly<Record<string, unknown>>

/** All scalars are read as text, so that neither reading nor rewriting turns `007` into `7`, or rounds a long id. */
const parseAsText = (text: string) => parseYaml(text, 'YAML document', { schema: 'failsafe', customTags: ['null'] })

/** Converts the few fields that are not text. */
function reviveField(name: unknown, value: unknown): unknown {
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
    const file = new YamlFields(document.toJS({ reviver: reviveField }), [], 'The file')
    if (!file.has('format')) file.refuse('format', `A file of saved records and views begins with "format: 1".`)
    const format = file.whole('format', 1, 1_000)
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

function listWarnings({ document, warnings, findLine }: ParsedFile, lists: Lists): SavedWarning[] {
  return (['records', 'searches', 'views'] as const).flatMap(list =>
    lists[list].flatMap(({ name }, index) => {
      const own = warnings.filter(({ path }) => path[0] === list && path[1] === index)
      const queryPath = [list, index, 'query']
      const phrase = checkPhrase(document.getIn(queryPath, true))
      const all = phrase === undefined ? own : [...own, { line: findLine(queryPath), message: phrase }]
      return all.map(({ line, message }) => ({
        list: list === 'records' ? list : 'views',
        name,
        message: `line ${line}: ${message}`,
      }))
    }),
  )
}

/** Warns of a query in double quotes. Plain words need no quotes in YAML, so they were probably meant to make a phrase. */
function checkPhrase(query: unknown): string | undefined {
  if (!isScalar<string>(query) || query.type !== 'QUOTE_DOUBLE') return undefined
  const isSeveralWords = /^[\p{L}\p{N}]+( [\p{L}\p{N}]+)+$/u.test(query.value)
  const hasOperator = /\b(?:AND|OR|NOT)\b/.test(query.value)
  if (!isSeveralWords || hasOperator) return undefined
  return `YAML drops these quotes, so the words may occur anywhere. For a phrase, write '"${query.value}"'. Otherwise, remove the quotes.`
}

function readList<Entry>(
  file: YamlFields,
  list: string,
  what: string,
  read: (entry: YamlFields, name: string) => Entry,
  others: readonly SavedView[] = [],
): Entry[] {
  const names = new Set(others.map(({ name }) => name))
  return file.list(list, entriesMax).map((item, index) => {
    const entry = new YamlFields(item, [list, index], what)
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
  // A forgotten value must not delete a key.
  if (entry.has('value') === entry.flag('tombstone')) entry.refuse('value', 'A record needs either "value" or "tombstone: true".')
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
    partition: entry.has('partition') ? entry.whole('partition', 0, 1_000_000) : null,
    acks: acks === 'all' ? acks : (Number(acks) as 0 | 1),
    compression: entry.word('compression', produceOne.shape.compression.unwrap().options, 'none'),
    fillPlaceholders: !entry.has('placeholders') || entry.flag('placeholders'),
  }
}

function readPart(entry: YamlFields, part: 'key' | 'value'): Part {
  if (!entry.has(part)) return null
  const text = entry.text(part)
  const encoding = entry.word(`${part}Encoding`, partEncodings, 'text')
  const schema = `${part}Schema`
  const message = entry.has(`${part}Message`) ? { message: { name: entry.text(`${part}Message`) } } : {}
  const version = entry.has(`${part}Version`) ? { version: entry.whole(`${part}Version`, 1, 2_147_483_647) } : {}
  if (encoding === 'registry') return { encoding, text, subject: entry.text(schema), ...version, ...message }
  if (encoding === 'schema') return { encoding, text, schema: `schema:${entry.text(schema)}` }
  if (encoding === 'custom') return { encoding, text, decoder: entry.text(schema) }
  if (entry.has(schema)) entry.refuse(schema, `"${schema}" needs "${part}Encoding" to be registry, schema or custom.`)
  return { encoding, text }
}

function readSearch(entry: YamlFields, name: string): SavedView {
  const query = entry.only(['name', 'query', 'caseSensitive']).text('query')
  if (query === '') entry.refuse('query', 'A search needs "query".')
  return searchToView({ name, query, caseSensitive: entry.flag('caseSensitive') })
}

const omitDefault = <T>(value: T, defaultValue: T): T | undefined => (value === defaultValue ? undefined : value)

const formatPart = (name: 'key' | 'value', part: Part): Written => ({
  [`${name}Encoding`]: omitDefault(part?.encoding, 'text'),
  [`${name}Schema`]: part?.subject ?? part?.decoder ?? part?.schema?.slice('schema:'.length),
  [`${name}Version`]: part?.version?.toString(),
  [`${name}Message`]: part?.message?.name,
  [name]: part?.text,
})

function formatRecord(entry: SavedRecord): Written {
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
  const from = isSearch ? 'searches' : 'views'
  const to = after !== null && isOnlyQuery(after) ? 'searches' : 'views'
  if (before === null) return changeEntry(text, to, null, after && formatView(after))
  // A search that has become more than a query moves to the views. Any other entry stays in its list.
  const moves = after !== null && isSearch && to !== from
  if (!moves) return changeEntry(text, from, formatView(before), after && formatView(after))
  const withoutSearch = changeEntry(text, from, formatView(before), null)
  return changeEntry(withoutSearch, to, null, formatView(after))
}

function assertReadable(view: SavedView): void {
  try {
    readView(new YamlFields({ ...formatView(view), caseSensitive: view.caseSensitive }, [], 'A view'), view.name)
  } catch (error) {
    throw badInput(messageOf(error))
  }
}

type WrittenLists = Readonly<Record<keyof Lists, readonly Written[]>>

function changeEntry(text: string, list: keyof Lists, before: Written | null, after: Written | null): string {
  const parsed = parseAsText(text)
  const lists = formatAll(readLists(parsed))
  const entries = lists[list]
  const addsNothing = after === null || entries.some(entry => isDeepStrictEqual(entry, after))
  if (before === null && addsNothing) return text
  const index = before === null ? entries.length : entries.findIndex(entry => isDeepStrictEqual(entry, before))
  if (index < 0)
    throw refused(
      `"${String(before?.['name'])}" has changed in the file since it was loaded.`,
      'Load it again, or use another name.',
    )
  // Searches and views share their names.
  const namedEntries = list === 'records' ? entries : [...lists.searches, ...lists.views]
  const others = namedEntries.filter(entry => entry !== entries[index])
  if (others.some(entry => entry['name'] === after?.['name']))
    throw refused(`The name "${String(after?.['name'])}" is already in use.`)
  if (index >= entriesMax) throw refused(`The file already has ${entriesMax} ${list}, which is the limit.`, 'Delete one first.')
  const expected = { ...lists, [list]: entries.toSpliced(index, 1, ...(after === null ? [] : [after])) }
  const { document } = parsed
  editList(document, list, index, before, after)
  updateFormat(document, list, expected)
  // Text with unusual white space may not survive as a block. With anchors, one edit can also change other entries.
  for (const blockQuote of ['literal', false] as const) {
    const result = printIfEqual(document, blockQuote, expected)
    if (result !== undefined) return result
  }
  throw refused('This change would affect other entries, probably through a YAML anchor.', 'Edit the file by hand.')
}

/** Raises the format if the entries need it. Deleting the last view lowers it again, so that earlier releases can read the file. */
function updateFormat(document: Document, changed: keyof Lists, { records, views }: WrittenLists): void {
  const hasVersions = records.some(record => (record['keyVersion'] ?? record['valueVersion']) !== undefined)
  const neededByRecords = hasVersions ? formatWithVersions : 1
  const needed = views.length > 0 ? formatWithViews : neededByRecords
  const isLastViewGone = changed === 'views' && views.length === 0
  if (isLastViewGone) document.delete('views')
  if (isLastViewGone || needed > Number(document.get('format'))) document.set('format', String(needed))
}

const formatAll = ({ records, searches, views }: Lists): WrittenLists => ({
  records: records.map(formatRecord),
  searches: searches.map(formatView),
  views: views.map(formatView),
})

function printIfEqual(document: Document, blockQuote: 'literal' | false, expected: WrittenLists): string | undefined {
  try {
    const text = document.toString({ lineWidth: 0, blockQuote, flowCollectionPadding: false, doubleQuotedAsJSON: true })
    return isDeepStrictEqual(formatAll(readLists(parseAsText(text))), expected) ? text : undefined
  } catch {
    return undefined
  }
}

function editList(document: Document, list: string, index: number, before: Written | null, after: Written | null): void {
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
function editFields(document: Document, node: YAMLMap, before: Written, after: Written): void {
  for (const [name, value] of Object.entries(after)) {
    if (isDeepStrictEqual(value, before[name])) continue
    if (value === undefined) node.delete(name)
    else node.set(name, typeof value === 'string' ? value : createNode(document, value))
  }
}
