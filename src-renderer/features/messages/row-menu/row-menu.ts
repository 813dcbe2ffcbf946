import { type RecordId, isSameRecord, markForCompare, useComparePair } from '../../../common/records/compare-pair.ts'
import { columnsMax, formatColumnTitle } from '../../../../src-main/shared/fields/column-path.ts'
import type { DamagedRecords, RecordRow } from '../../../../src-main/contract/views/records.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { useConnections } from '../../../common/cluster/connections.ts'
import { damagedOffsets, damagedPosition } from '../../../common/records/damage-text.ts'
import { readRecordBytes } from '../../../common/records/read-part.ts'
import { recordResetEntries } from '../../../common/records/record-reset.tsx'
import { loadDraft } from '../../../common/records/resend-draft.ts'
import { setProduceDraft } from '../../../common/records/produce-draft.ts'
import { showKeyHistory } from '../../../common/records/key-history.ts'
import { texts as commonTexts } from '../../../common/texts.ts'
import { openRecordHistory } from '../../../navigation/record-history.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { copyText } from '../../../widgets/input/clipboard.ts'
import type { MenuEntry } from '../../../widgets/controls/menu.tsx'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import type { ReadContext } from '../reading/read-context.ts'
import { type RecordWithBytes, recordEnvelope } from '../../../common/records/record-envelope.ts'
import type { RowPart } from '../grid/message-row.tsx'
import { rowReader, sameKeyQuery } from '../grid/full-rows.ts'
import { clientCode, clientLanguages, copiedText, kcatLine } from './row-copies.ts'
import { requestScan } from '../scan/use-search.ts'
import { texts } from '../texts.ts'
import { columnPaths, pathAt } from './column-paths.ts'
import { listRelatedSearches } from './related-searches.ts'

const words = texts.row

export interface RowMenuOptions {
  readonly context: ReadContext
  readonly row: RecordRow
  /** The cell under the pointer: its `column`, and the position (`at`) of the pointer in the value's text. */
  readonly part: RowPart | null
  /** The paths of the fields that have a column of their own. */
  readonly fields: readonly string[]
  readonly readOnlyReason: string | undefined
  readonly setFields: (fields: readonly string[]) => void
  /** Called when the menu starts a scan, so that a view which does not show matches can switch to one that does. */
  readonly onScan?: () => void
  /** Opens the dialog for copying the record to another topic. */
  readonly onCopyTo?: () => void
}

/** Builds the context menu of a record in the Messages view. */
export function rowMenu(options: RowMenuOptions): readonly MenuEntry[] {
  const { context, row } = options
  const { connection, topic } = context
  const record = { connection, topic, partition: row.partition, offset: row.offset }
  if (row.damage !== undefined) return damagedEntries(row, row.damage)
  // The user can mark two records to compare them.
  const isMarked = useComparePair.getState().records.some(marked => isSameRecord(marked, record))
  return [
    ...clickedFieldEntries(options),
    ...copyEntries(context, row),
    { kind: 'separator' },
    { label: words.resend, disabledReason: options.readOnlyReason, run: () => void resend(context, row) },
    ...(options.onCopyTo === undefined ? [] : [{ label: words.copyTo, run: options.onCopyTo }]),
    // These entries make a group skip or replay the record. They are not offered for a transaction marker (`control`).
    ...(row.control === null ? recordResetEntries(record, options.readOnlyReason) : []),
    keyEntry(options, record),
    { label: commonTexts.recordHistory, run: () => openRecordHistory(connection, record) },
    traceEntry(connection, row),
    {
      label: words.around,
      run: () =>
        openPage({
          kind: 'topic',
          connection,
          topic,
          view: 'messages',
          at: { kind: 'record', partition: row.partition, offset: row.offset },
        }),
    },
    {
      label: isMarked ? words.uncompare : words.compare,
      hint: words.compareKey,
      run: () => markForCompare(record),
    },
    ...addColumnEntries(options),
  ]
}

/** The submenu for the record's key: search, history and the Keys view. */
function keyEntry({ context, row, onScan }: RowMenuOptions, record: RecordId): MenuEntry {
  const { connection, topic } = context
  const noKeyReason = row.key === null ? words.noKey : undefined
  const entries: MenuEntry[] = [
    {
      label: words.sameKey,
      disabledReason: noKeyReason,
      run: () =>
        void showErrors(words.sameKeyFailed, async () => {
          requestScan(connection, topic, await sameKeyQuery(row, rowReader(context, [])))
          onScan?.()
        }),
    },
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

/** The submenu that searches all topics for related records. */
function traceEntry(connection: string, row: RecordRow): MenuEntry {
  const searches = listRelatedSearches(row)
  if (searches.length === 0) return { label: words.trace, disabledReason: words.noTrace, run: () => undefined }
  const entries = searches.map(({ label, search }) => ({ label, run: () => openPage({ kind: 'trace', connection, search }) }))
  return { kind: 'group', label: words.trace, entries }
}

/** A damaged row stands for bytes of the log that cannot be read, so its menu only offers to copy a report. */
function damagedEntries(row: RecordRow, damage: DamagedRecords): readonly MenuEntry[] {
  const text = [words.damage(damagedOffsets(row.offset, damage), row.partition, damage.reason), damagedPosition(damage)]
  const run = () => void copyText(text.filter(Boolean).join('; '), words.copied(words.damageReport))
  return [{ label: words.copyDamage, run }]
}

function copyEntries(context: ReadContext, row: RecordRow): MenuEntry[] {
  const bootstrap = findBootstrapServers(context.connection)
  const entry = (label: string, toText: (record: RecordWithBytes) => string, disabledReason?: string): MenuEntry => ({
    label: words.copy(label),
    disabledReason,
    run: () => void copy(context, row, label, toText),
  })
  return [
    entry(words.asJson, recordEnvelope),
    entry(words.value, record => copiedText(record.value), row.value === null ? words.noValue : undefined),
    entry(words.key, record => copiedText(record.key), row.key === null ? words.noKey : undefined),
    {
      kind: 'group',
      label: words.code,
      entries: [
        ...clientLanguages.map(language => ({
          label: language,
          run: () => void copy(context, row, words.codeOf(language), record => clientCode(record, bootstrap, language)),
        })),
        { label: words.sendWithKcat, run: () => void copy(context, row, words.kcat, record => kcatLine(record, bootstrap)) },
      ],
    },
  ]
}

const findBootstrapServers = (connection: string): string =>
  useConnections
    .getState()
    .connections.find(one => one.id === connection)
    ?.bootstrap.join(',') ?? 'localhost:9092'

/** Offers to remove the clicked field column, whose id is `field PATH`, or to add a column for the clicked field of the value. */
function clickedFieldEntries({ row, part, fields, setFields }: RowMenuOptions): MenuEntry[] {
  const columnPath = part?.column.startsWith('field ') === true ? part.column.slice('field '.length) : null
  if (columnPath !== null)
    return [
      {
        label: words.removeField(formatColumnTitle(columnPath)),
        run: () => setFields(fields.filter(path => path !== columnPath)),
      },
      { kind: 'separator' },
    ]
  // The path of the JSON field under the pointer, if that is in the value.
  const clickedPath =
    part?.column === 'value' && part.at !== null && row.value !== null ? pathAt(row.value.text, part.at) : undefined
  const canAdd = fields.length < columnsMax && clickedPath !== undefined && !fields.includes(clickedPath)
  return canAdd
    ? [
        { label: words.addField(formatColumnTitle(clickedPath)), run: () => setFields([...fields, clickedPath]) },
        { kind: 'separator' },
      ]
    : []
}

function addColumnEntries({ row, fields, setFields }: RowMenuOptions): MenuEntry[] {
  const paths = columnPaths(row).filter(path => !fields.includes(path))
  if (paths.length === 0) return []
  const disabledReason = fields.length < columnsMax ? undefined : words.tooManyColumns(columnsMax)
  const entries = paths.map(path => ({ label: formatColumnTitle(path), disabledReason, run: () => setFields([...fields, path]) }))
  return [{ kind: 'separator' }, { kind: 'group', label: words.addColumn, entries }]
}

async function copy(
  context: ReadContext,
  row: RecordRow,
  what: string,
  toText: (record: RecordWithBytes) => string,
): Promise<void> {
  await showErrors(words.copyFailed, async () => await copyText(toText(await loadWholeRecord(context, row)), words.copied(what)))
}

/** Opens the Produce page with a copy of the record. */
async function resend(context: ReadContext, row: RecordRow): Promise<void> {
  await showErrors(words.resendFailed, async () => {
    const { connection, topic, keyDecoder, valueDecoder } = context
    const record = { connection, topic, partition: row.partition, offset: row.offset }
    const detail = await bridge.call('records.detail', { ...record, keyDecoder, valueDecoder })
    setProduceDraft(connection, topic, await loadDraft(record, detail, { key: keyDecoder, value: valueDecoder }))
    openPage({ kind: 'produce', connection, topic })
  })
}

async function showErrors(title: string, work: () => Promise<void>): Promise<void> {
  try {
    await work()
  } catch (error) {
    toast({ level: 'error', title, detail: failureOf(error).message })
  }
}

/** Loads all bytes of a record, even if the row shows only a part. Throws if the record is too large for the clipboard. */
async function loadWholeRecord({ connection, topic }: ReadContext, { partition, offset }: RecordRow): Promise<RecordWithBytes> {
  const record = { connection, topic, partition, offset }
  const detail = await bridge.call('records.detail', record)
  return { ...detail, ...(await readRecordBytes(record, detail)) }
}
