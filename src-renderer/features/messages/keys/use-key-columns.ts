import { useMemo } from 'react'
import type { KeyRow } from '../../../../src-main/contract/views/keys.ts'
import { showKeyHistory } from '../../../common/records/key-history.ts'
import type { StreamsLayout } from '../../../../src-main/contract/decoders.ts'
import { keyColumns } from './key-columns.tsx'
import type { KeyList } from './use-key-rows.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { useNow } from '../../../widgets/display/states.tsx'
import type { Column } from '../../../widgets/table/column.ts'
import { useColumnLayout, type ColumnChoice } from '../../../widgets/table/use-column-layout.ts'
import { zoneOffsetMs } from '../../../widgets/display/time.ts'
import { textPattern } from '../grid/highlight.tsx'
import { detectFormats } from '../grid/row-formats.ts'
import { isAllToday, isNumericField } from '../grid/shown-rows.ts'
import type { ScanFilter } from '../../../common/query-box/query-draft.ts'
import { buildHighlight } from '../scan/filter-draft.ts'

/** How often to check whether the rows are still from today. */
const dateCheckIntervalMs = 60_000
/** The limit for the name under which a column layout is stored. */
const storageKeyCharsMax = 180

interface KeyColumnsInput {
  readonly connection: string
  readonly topic: string
  /** The loaded rows, each with the latest record of one key. */
  readonly list: KeyList | null
  /** The fields of the record values that get their own columns. */
  readonly fields: readonly string[]
  /** Whether the table shows how the keys have changed since an earlier time. */
  readonly isCompared: boolean
  /** Whether the columns of the fields replace the column with the whole value. */
  readonly fieldsReplaceValue: boolean
  /** Older records were removed, so a key without an earlier value is not necessarily new. */
  readonly mayLackEarlierValues: boolean
  /** The text that listed keys must contain. */
  readonly keySearchText: string
  readonly filter: ScanFilter | null
}

interface KeyColumns {
  readonly all: readonly Column<KeyRow>[]
  /** The user's stored layout of these columns, such as their widths. */
  readonly choice: ColumnChoice<KeyRow>
}

/** The columns of the keys table. The objects are stable while rows are loaded. */
export function useKeyColumns(input: KeyColumnsInput): KeyColumns {
  const { connection, topic, list, fields, isCompared, fieldsReplaceValue, mayLackEarlierValues, keySearchText, filter } = input
  const timeZone = useTimeZone()
  const nowMs = useNow(dateCheckIntervalMs)
  // The summary is turned into JSON so that it compares by value. New rows then rebuild the columns only if the summary has changed.
  const summaryJson = useMemo(() => JSON.stringify(summarizeRows(list, fields, nowMs, timeZone)), [list, fields, nowMs, timeZone])
  const all = useMemo(() => {
    const highlight = filter === null ? null : buildHighlight(filter)
    return keyColumns({
      ...(JSON.parse(summaryJson) as RowSummary),
      timeZone,
      fields,
      isCompared,
      fieldsReplaceValue,
      mayLackEarlierValues,
      highlight,
      keyHighlight: textPattern(keySearchText) ?? highlight,
      onHistory: ({ partition, offset }) => showKeyHistory({ connection, topic, partition, offset }),
    })
  }, [
    connection,
    topic,
    timeZone,
    summaryJson,
    fields,
    isCompared,
    fieldsReplaceValue,
    mayLackEarlierValues,
    keySearchText,
    filter,
  ])
  const columnSetName = chooseColumnSetName(isCompared, fieldsReplaceValue)
  return { all, choice: useColumnLayout(`${columnSetName}.${topic}`.slice(0, storageKeyCharsMax), all) }
}

/** What the columns need to know about the loaded rows. */
interface RowSummary {
  readonly formats: ReturnType<typeof detectFormats>
  readonly numericFields: readonly string[]
  /** Whether all rows are from today. The date is then left out. */
  readonly isShortTime: boolean
  /** The format of the keys, if Kafka Streams wrote them. */
  readonly layout: StreamsLayout | null
}

function summarizeRows(list: KeyList | null, fields: readonly string[], nowMs: number, timeZone: string): RowSummary {
  const rows = [...(list?.rows.values() ?? [])].map(({ record }) => record)
  const streamsKey = rows.find(({ key }) => key?.streamsKey !== undefined)?.key?.streamsKey
  return {
    formats: detectFormats(rows),
    numericFields: fields.filter((_, index) => isNumericField(rows, index)),
    isShortTime: isAllToday(rows, nowMs, zoneOffsetMs(nowMs, timeZone)),
    layout: streamsKey?.layout ?? null,
  }
}

/** Each set of columns has its own stored widths. */
function chooseColumnSetName(isCompared: boolean, fieldsReplaceValue: boolean): string {
  if (isCompared) return fieldsReplaceValue ? 'change-fields' : 'changes'
  return fieldsReplaceValue ? 'key-fields' : 'keys'
}
