import { parseTraceId } from '../../../../src-main/shared/fields/trace-headers.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { TraceSearch } from '../../../navigation/addresses.ts'

export interface RelatedSearch {
  readonly label: string
  readonly search: TraceSearch
}

const shownCharsMax = 40

/**
 * Lists the entries of a record's context menu that search all topics for related records: first by the trace id in its headers, then by
 * other headers, then by its key. Empty and truncated values are left out.
 */
export function listRelatedSearches({ headers, key, timestampMs }: RecordRow): readonly RelatedSearch[] {
  // A record without a timestamp has -1.
  const aroundMs = timestampMs < 0 ? null : timestampMs
  const createSearch = (name: string, text: string, where: TraceSearch['in']): RelatedSearch => ({
    label: `${name}: ${text.length > shownCharsMax ? `${text.slice(0, shownCharsMax)}…` : text}`,
    search: { text, in: where, aroundMs },
  })
  const headerValues = headers.flatMap(({ name, value }) => {
    if (value === null || value.truncated || value.text === '') return []
    return [{ name, text: value.text, traceId: parseTraceId(name, value.text) }]
  })
  const byTraceId = headerValues.flatMap(({ name, traceId }) =>
    traceId === undefined ? [] : createSearch(name, traceId, 'headers'),
  )
  const byOtherHeader = headerValues.filter(it => it.traceId === undefined).map(it => createSearch(it.name, it.text, 'headers'))
  const byKey = key === null || key.truncated || key.text === '' ? [] : [createSearch('key', key.text, 'key')]
  return [...byTraceId, ...byOtherHeader, ...byKey]
}
