import { parseTraceId } from '../../../../src-main/shared/fields/trace-headers.ts'
import type { RecordRow } from '../../../../src-main/contract/views/records.ts'
import type { TraceSearch } from '../../../navigation/addresses.ts'

export interface RelatedSearch {
  readonly label: string
  readonly search: TraceSearch
}

const shownCharsMax = 40

/** Lists the searches of all topics that a record offers: first by the trace id in its headers, then by other headers, then by its key. */
export function listRelatedSearches({ headers, key, timestampMs }: RecordRow): readonly RelatedSearch[] {
  const aroundMs = timestampMs < 0 ? null : timestampMs
  const start = (name: string, text: string, where: TraceSearch['in']): RelatedSearch => ({
    label: `${name}: ${text.length > shownCharsMax ? `${text.slice(0, shownCharsMax)}…` : text}`,
    search: { text, in: where, aroundMs },
  })
  const named = headers.flatMap(({ name, value }) => {
    if (value === null || value.truncated || value.text === '') return []
    const traceId = parseTraceId(name, value.text)
    return [{ isTrace: traceId !== undefined, start: start(name, traceId ?? value.text, 'headers') }]
  })
  const traces = named.filter(({ isTrace }) => isTrace)
  const others = named.filter(({ isTrace }) => !isTrace)
  const byKey = key === null || key.truncated || key.text === '' ? [] : [start('key', key.text, 'key')]
  return [...[...traces, ...others].map(one => one.start), ...byKey]
}
