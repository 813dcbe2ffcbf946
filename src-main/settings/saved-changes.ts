// Adds, changes or deletes one entry in the YAML file of saved records and views. People also edit and commit that file, so the parsed
// document is edited in place, which keeps comments and quoting. The result is parsed again to verify that nothing else has changed.
// The file has three lists: `records` to produce, `views` (ways to show a topic), and `searches` (views that consist only of a query).
import { isDeepStrictEqual } from 'node:util'
import { type Document, isMap, isScalar, isSeq, type Node, visit, type YAMLMap, YAMLSeq } from 'yaml'
import { badInput, refused } from '../base/failures.ts'
import { messageOf } from '../base/process/process-end.ts'
import { YamlFields } from '../base/yaml/yaml-fields.ts'
import type { SavedRecord, SavedSearch, AnySavedView } from '../contract/calls/saved.ts'
import { isOnlyQuery, searchToView } from '../shared/fields/saved-view.ts'
import { clusterSections, entriesMax, type Lists, newestFormat, parseAsText, readLists, readRoot } from './saved-format.ts'
import { formatSavedRecord, type YamlEntry } from './saved-record-format.ts'
import { formatView, readView } from './saved-view-format.ts'

/** `before` is null to add an entry, and `after` is null to delete one. */
interface Change<List extends keyof Lists, Entry> {
  readonly list: List
  readonly before: Entry | null
  readonly after: Entry | null
}

type ViewChange = Change<'views', AnySavedView>
export type SavedChange = Change<'records', SavedRecord> | Change<'searches', SavedSearch> | ViewChange

/** Returns the text with one entry added, changed or deleted. The other entries and the comments stay. */
export function changeSaved(text: string, change: SavedChange): string {
  if (change.list === 'views') return changeView(text, change)
  const { list, before, after } = change
  if (list === 'records') return changeEntry(text, list, before && formatSavedRecord(before), after && formatSavedRecord(after))
  return changeEntry(text, list, before && formatView(searchToView(before)), after && formatView(searchToView(after)))
}

/** A view that consists only of a query is stored in the list `searches`. */
function changeView(text: string, { before, after }: ViewChange): string {
  if (after !== null) assertReadable(after)
  const { searches } = readLists(parseAsText(text))
  if (before === null) {
    const list = after !== null && isOnlyQuery(after) ? 'searches' : 'views'
    return changeEntry(text, list, null, after && formatView(after))
  }
  const currentList = searches.some(({ name }) => name === before.name) ? 'searches' : 'views'
  // A search that has become more than a query moves to the views. Any other entry stays in its list.
  const movesToViews = currentList === 'searches' && after !== null && !isOnlyQuery(after)
  if (!movesToViews) return changeEntry(text, currentList, formatView(before), after && formatView(after))
  const withoutSearch = changeEntry(text, 'searches', formatView(before), null)
  return changeEntry(withoutSearch, 'views', null, formatView(after))
}

/** Rejects a view that would make the file invalid. */
function assertReadable(view: AnySavedView): void {
  try {
    readBack(formatView(view))
  } catch (error) {
    throw badInput(messageOf(error))
  }
}

/** `formatView` writes `caseSensitive` as text, but `readView` expects the boolean that loading the file would make of it. */
const readBack = (entry: YamlEntry): AnySavedView =>
  readView(new YamlFields({ ...entry, caseSensitive: entry['caseSensitive'] === 'true' }, [], 'A view'), String(entry['name']))

type YamlLists = Readonly<Record<keyof Lists, readonly YamlEntry[]>>

/** Replaces the entry `before` in a list with `after`. As in a `Change`, one of them is null to add or delete an entry. */
function changeEntry(text: string, list: keyof Lists, before: YamlEntry | null, after: YamlEntry | null): string {
  const parsed = parseAsText(text)
  const lists = formatAll(readLists(parsed))
  const entries = lists[list]
  const isAddition = before === null
  // Adding an entry that the file already has changes nothing.
  const hasNothingToAdd = after === null || entries.some(entry => isDeepStrictEqual(entry, after))
  if (isAddition && hasNothingToAdd) return text
  const index = isAddition ? entries.length : findUnchangedEntry(entries, before)
  assertNameIsFree(lists, list, entries[index], after)
  if (index >= entriesMax) throw refused(`The file already has ${entriesMax} ${list}, which is the limit.`, 'Delete one first.')

  const expectedLists = { ...lists, [list]: entries.toSpliced(index, 1, ...(after === null ? [] : [after])) }
  const { document } = parsed
  const expected = { lists: expectedLists, sections: readClusterSections(document) }
  editList(document, list, index, before, after)
  if (list === 'views' && expectedLists.views.length === 0) document.delete('views')
  document.set('format', String(newestFormat))
  return printVerified(document, expected)
}

interface FileContent {
  readonly lists: YamlLists
  readonly sections: readonly unknown[]
}

function readClusterSections(document: Document): unknown[] {
  const { values } = readRoot(document)
  return clusterSections.map(name => values[name])
}

const formatAll = ({ records, searches, views }: Lists): YamlLists => ({
  records: records.map(formatSavedRecord),
  searches: searches.map(formatView),
  views: views.map(formatView),
})

/** Returns the index of the entry. Throws REFUSED if somebody else has changed or deleted it. */
function findUnchangedEntry(entries: readonly YamlEntry[], wanted: YamlEntry): number {
  const index = entries.findIndex(entry => isDeepStrictEqual(entry, wanted))
  if (index >= 0) return index
  throw refused(`"${String(wanted['name'])}" has changed in the file since it was loaded.`, 'Load it again, or use another name.')
}

function assertNameIsFree(
  lists: YamlLists,
  list: keyof Lists,
  replacedEntry: YamlEntry | undefined,
  newEntry: YamlEntry | null,
): void {
  // A search and a view must not have the same name.
  const namedEntries = list === 'records' ? lists.records : [...lists.searches, ...lists.views]
  const isTaken = namedEntries.some(entry => entry !== replacedEntry && entry['name'] === newEntry?.['name'])
  if (isTaken) throw refused(`The name "${String(newEntry?.['name'])}" is already in use.`)
}

/** Adds, changes or deletes the entry at `index`, in place. */
function editList(document: Document, list: string, index: number, before: YamlEntry | null, after: YamlEntry | null): void {
  if (!isSeq(document.get(list))) document.set(list, new YAMLSeq())
  const entries = document.get(list) as YAMLSeq
  // An empty list is in flow style (`[]`). It changes to block style, so that its entries get lines of their own.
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
function editFields(document: Document, node: YAMLMap, before: YamlEntry, after: YamlEntry): void {
  for (const [name, value] of Object.entries(after)) {
    if (isDeepStrictEqual(value, before[name])) continue
    if (value === undefined) node.delete(name)
    else node.set(name, typeof value === 'string' ? value : createNode(document, value))
  }
}

/** Prints the document, and checks that the text has the expected entries. With YAML anchors, one edit can also change other entries. */
function printVerified(document: Document, expected: FileContent): string {
  // Multi-line text is preferably written as a literal block (`|`). Unusual white space may not survive that, and then needs quotes.
  const text = printIfEntriesMatch(document, 'literal', expected) ?? printIfEntriesMatch(document, 'quoted', expected)
  if (text !== undefined) return text
  throw refused('This change would affect other entries, probably through a YAML anchor.', 'Edit the file by hand.')
}

function printIfEntriesMatch(
  document: Document,
  multiLineStyle: 'literal' | 'quoted',
  expected: FileContent,
): string | undefined {
  const blockQuote = multiLineStyle === 'literal' ? 'literal' : false
  try {
    const text = document.toString({ lineWidth: 0, blockQuote, flowCollectionPadding: false, doubleQuotedAsJSON: true })
    const parsed = parseAsText(text)
    const content = { lists: formatAll(readLists(parsed)), sections: readClusterSections(parsed.document) }
    return isDeepStrictEqual(content, expected) ? text : undefined
  } catch {
    return undefined
  }
}
