import { type RecordId, isSameRecord, markForCompare, useComparePair } from '../../../common/records/compare-pair.ts'
import type { DamagedRecords, RecordRow } from '../../../../src-main/contract/views/records.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { damagedOffsets, damagedPosition } from '../../../common/records/damage-text.ts'
import { listReplayActions } from '../../../common/records/dead-letter.ts'
import { recordResetEntries } from '../../../common/records/record-reset.tsx'
import { loadDraft } from '../../../common/records/resend-draft.ts'
import { openInProduce } from '../../../common/records/produce-draft.ts'
import { showKeyHistory } from '../../../common/records/key-history.ts'
import { texts as commonTexts } from '../../../common/texts.ts'
import { openRecordHistory } from '../../../navigation/record-history.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { copyText } from '../../../widgets/input/clipboard.ts'
import type { MenuEntry } from '../../../widgets/controls/menu.tsx'
import type { ReadContext } from '../reading/read-context.ts'
import type { RowPart } from '../grid/message-row.tsx'
import { rowReader, sameKeyQuery } from '../grid/full-rows.ts'
import { texts } from '../texts.ts'
import { buildFindEntry } from './find-entry.ts'
import { listAddColumnEntries, listClickedFieldEntries } from './column-entries.ts'
import { listRecordCopyEntries } from './copy-entries.ts'
import { showErrors } from './show-errors.ts'
import type { Route } from '../../../navigation/pages.ts'
import type { QueryDraft } from '../../../../src-main/shared/query/query-text.ts'

const words = texts.row

export interface RowMenuOptions {
  readonly context: ReadContext
  readonly row: RecordRow
  /** The cell under the pointer: its `column`, and the position (`at`) of the pointer in the value's text. */
  readonly part: RowPart | null
  /** The paths of the fields that have a column of their own. */
  readonly fields: readonly string[]
  readonly setFields: (fields: readonly string[]) => void
  /** Why the connection allows no changes, or undefined if it allows them. */
  readonly readOnlyReason: string | undefined
  /** The commands for the cell under the pointer. */
  readonly cellEntries: { readonly copy?: MenuEntry; readonly filter?: MenuEntry }
  /** The records that were selected with Shift or Ctrl. */
  readonly selected?: readonly Pick<RecordRow, 'topic' | 'partition' | 'offset'>[]
  /** Searches the topic, and shows the matches. */
  readonly onSearch: (query: QueryDraft) => void
  /** Shows the record's history without leaving the list. */
  readonly onHistory?: () => void
  /** Opens the dialog for copying the record to another topic. */
  readonly onCopyTo?: () => void
}

/** Builds the context menu of a record in the Messages view. */
export function rowMenu(options: RowMenuOptions): readonly MenuEntry[] {
  const { context, row } = options
  const { connection, topic } = context
  const record = { connection, topic, partition: row.partition, offset: row.offset }
  if (row.damage !== undefined) return damagedEntries(row, row.damage)
  const isTransactionMarker = row.control !== null
  const groupsMenu: MenuEntry = { kind: 'group', label: 'Groups', entries: recordResetEntries(record, options.readOnlyReason) }
  const resendEntry = { label: words.resend, disabledReason: options.readOnlyReason, run: () => void resend(context, row) }
  return [
    ...(row.deadLetter === undefined ? [] : listReplayActions(record, row.deadLetter, options.readOnlyReason)),
    ...(options.cellEntries.filter === undefined ? [] : [options.cellEntries.filter]),
    buildFindEntry(context, row, options.part),
    ...listClickedFieldEntries(options),
    buildCopyMenu(options),
    ...(row.deadLetter === undefined ? [resendEntry] : []),
    keyEntry(options, record),
    ...(isTransactionMarker ? [] : [groupsMenu]),
    { label: commonTexts.recordHistory, run: options.onHistory ?? (() => openRecordHistory(connection, record)) },
    { label: words.around, run: () => openPage(toSurroundingRoute(record)) },
    compareEntry(options, record),
    ...listAddColumnEntries(options),
  ]
}

function buildCopyMenu({ context, row, cellEntries, onCopyTo }: RowMenuOptions): MenuEntry {
  const entries = listRecordCopyEntries(context, row)
  if (cellEntries.copy !== undefined) entries.unshift(cellEntries.copy)
  if (onCopyTo !== undefined) entries.push({ kind: 'separator' }, { label: words.copyTo, run: onCopyTo })
  return { kind: 'group', label: 'Copy', entries }
}

function toSurroundingRoute({ connection, topic, partition, offset }: RecordId): Route {
  return { kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } }
}

/** Compares two selected records at once. Otherwise it marks one, so that the other can be in any topic or cluster. */
function compareEntry({ selected = [] }: RowMenuOptions, record: RecordId): MenuEntry {
  if (selected.length === 2) {
    const records = selected.map(position => ({ ...record, ...position }))
    return { label: words.compareSelected, run: () => useComparePair.setState({ records }) }
  }
  const isMarked = useComparePair.getState().records.some(marked => isSameRecord(marked, record))
  return { label: isMarked ? words.uncompare : words.compare, run: () => markForCompare(record) }
}

/** The submenu for the record's key: search, history and the Keys view. */
function keyEntry({ context, row, onSearch }: RowMenuOptions, record: RecordId): MenuEntry {
  const { connection, topic } = context
  const noKeyReason = row.key === null ? words.noKey : undefined
  const searchForKey = async () => {
    // The row may show only the start of a long key, so building the query may need to read the record.
    onSearch(await sameKeyQuery(row, rowReader(context, [])))
  }
  const entries: MenuEntry[] = [
    { label: words.sameKey, disabledReason: noKeyReason, run: () => void showErrors(words.sameKeyFailed, searchForKey) },
    {
      label: words.keyHistory,
      disabledReason: noKeyReason,
      run: () => showKeyHistory(record),
    },
    {
      label: words.keysThen,
      disabledReason: row.timestampMs < 0 ? words.noTime : undefined,
      // The Keys view at a time includes only earlier records, so choose a time just after this one.
      run: () => openPage({ kind: 'topic', connection, topic, view: 'keys', moments: { at: justAfter(row.timestampMs) } }),
    },
  ]
  return { kind: 'group', label: words.keys, entries }
}

const justAfter = (timestampMs: number) => ({ kind: 'time', timestampMs: timestampMs + 1 }) as const

/** A damaged row stands for bytes of the log that cannot be read, so its menu only offers to copy a report. */
function damagedEntries(row: RecordRow, damage: DamagedRecords): readonly MenuEntry[] {
  const text = [words.damage(damagedOffsets(row.offset, damage), row.partition, damage.reason), damagedPosition(damage)]
  const run = () => void copyText(text.filter(Boolean).join('; '), words.copied(words.damageReport))
  return [{ label: words.copyDamage, run }]
}

/** Opens the Produce page with a copy of the record. */
async function resend(context: ReadContext, row: RecordRow): Promise<void> {
  await showErrors(words.resendFailed, async () => {
    const { connection, topic, keyDecoder, valueDecoder } = context
    const record = { connection, topic, partition: row.partition, offset: row.offset }
    const detail = await bridge.call('records.detail', { ...record, keyDecoder, valueDecoder })
    openInProduce(record, await loadDraft(record, detail, { key: keyDecoder, value: valueDecoder }))
  })
}
