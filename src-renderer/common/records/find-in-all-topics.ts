import type { DecodedPart } from '../../../src-main/contract/views/records.ts'
import { parseTraceId } from '../../../src-main/shared/fields/trace-headers.ts'
import { isJson, minifyJson, parseString } from '../../../src-main/shared/json/json-scanner.ts'
import { queryCharsMax } from '../../../src-main/shared/query/parse-query.ts'
import { formatPlainText } from '../../../src-main/shared/query/query-text.ts'
import { parseHexId } from '../../../src-main/shared/text/hex-bytes.ts'
import { failureOf } from '../../bridge/bridge.ts'
import { findTab } from '../../navigation/tab-layout.ts'
import { openPage, toScope, useTabs } from '../../navigation/tabs.ts'
import { toTopicSetRoute } from '../../navigation/topic-set.ts'
import { bindField, memoryField } from '../../tab-state/tab-state.ts'
import { showToast } from '../../widgets/dialogs/toasts.ts'
import { hexOf } from './bytes-text.ts'
import type { RecordId } from './compare-pair.ts'
import { type PartName, readPart } from './read-part.ts'
import { FailureError } from '../../../src-main/contract/failure.ts'

export const findInAllTopicsLabel = 'Find in all topics'

/** A tracing header stands for its trace id, because the rest of it changes at every hop. A `traceparent` needs no name to be recognized. */
export function toValueQuery(text: string, name = ''): string {
  const traceId = parseTraceId(name, text) ?? parseTraceId('traceparent', text)
  // W3C pads a 64-bit id with zeros, which the hops that use B3 or Jaeger leave out.
  return formatPlainText(traceId?.replace(/^0{16}(?=.{16}$)/, '') ?? text)
}

/** Tells a tab that has the result of the same search to search again. */
export const isSearchDueField = memoryField('messages.isSearchDue', false, { scope: 'visit' })

const tooLong = 'The text is too long for a query.'
const showNoSearch = (detail: string) => showToast({ level: 'error', title: 'Could not search all topics', detail })

/** The search starts from a record, or else only from the connection. */
export function searchAllTopics(start: RecordId | Pick<RecordId, 'connection'>, query: string): void {
  if (query === '') return showNoSearch('There is no text to search for.')
  if (query.length > queryCharsMax) return showNoSearch(tooLong)
  const origin = 'topic' in start && { origin: `${start.topic}:${start.partition}:${start.offset}` }
  openPage({ ...toTopicSetRoute(start.connection, { kind: 'all' }), shown: { query, ...origin } })
  const tab = findTab(useTabs.getState(), useTabs.getState().activeId)
  if (tab !== undefined) bindField(isSearchDueField, toScope(tab.id, tab.history)).set(true)
}

export function findInAllTopics(record: RecordId, query: Promise<string>): void {
  query.then(
    text => searchAllTopics(record, text),
    (error: unknown) => showNoSearch(failureOf(error).message),
  )
}

/** Returns the query for a whole key, value or header. */
export async function loadPartQuery(
  record: RecordId,
  name: PartName,
  part: DecodedPart | null,
  headerName?: string,
): Promise<string> {
  if (part === null) return ''
  if (part.truncated) throw new FailureError({ code: 'REFUSED', message: tooLong })
  if (part.text === null || part.decoder === 'hex') {
    const digits = hexOf(await readPart(record, name))
    // Too few bytes for an id are found only as a row shows them.
    return parseHexId(`0x${digits}`) === undefined ? formatPlainText(digits.replaceAll(/../g, '$& ')) : `0x${digits}`
  }
  const { text } = part
  // Without its quotes, a JSON string is also found where it is plain text.
  const unquoted = text.startsWith('"') && isJson(text) ? parseString(text) : undefined
  return toValueQuery(unquoted ?? (part.language === 'json' ? minifyJson(text) : text), headerName)
}
