import { Copy, GitCompareArrows, Pencil, ScanSearch } from 'lucide-react'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import { base64Of, exactText, hexOf } from '../../common/records/bytes-text.ts'
import { isSameRecord, markForCompare, useComparePair, type RecordId } from '../../common/records/compare-pair.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import type { DecoderChoices } from '../../common/decoders/decoder-choice.ts'
import { openInProduce } from '../../common/records/produce-draft.ts'
import { readPart, readPartText, readRecordParts, type PartName } from '../../common/records/read-part.ts'
import { loadDraft } from '../../common/records/resend-draft.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { copyText } from '../../widgets/input/clipboard.ts'
import { Grow } from '../../widgets/layout/layout.tsx'
import { Menu, type MenuEntry } from '../../widgets/controls/menu.tsx'
import { showFailure } from '../../widgets/dialogs/toasts.ts'
import { recordAsJson } from '../../common/records/record-envelope.ts'
import { listSaveEntries } from './save-part.ts'
import { texts } from './texts.ts'
import styles from './inspector.module.css'
import { findInAllTopics, findInAllTopicsLabel, loadPartQuery } from '../../common/records/find-in-all-topics.ts'

const words = texts.bar
/** The Headers tab offers the search for all of them. */
const menuHeadersMax = 20

interface RecordActionsProps {
  readonly record: RecordId
  /** Undefined until this record is loaded. */
  readonly detail: RecordDetail | undefined
  /** The decoders that the user has chosen for the key and the value. */
  readonly choices: DecoderChoices
  readonly offersResend: boolean
}

/** A record's buttons: edit and resend it, mark it for a comparison with another, find its key or a header elsewhere, and copy it. */
export function RecordActions({ record, detail, choices, offersResend }: RecordActionsProps) {
  const { records: markedRecords } = useComparePair()
  const readOnlyReason = useReadOnlyReason(record.connection)
  const damagedReason = detail?.damage === undefined ? undefined : words.damaged
  const unavailableReason = detail === undefined ? words.loading : damagedReason
  const isMarked = markedRecords.some(marked => isSameRecord(marked, record))
  const compareLabel = markedRecords.length === 1 && !isMarked ? words.compareWithMarked : words.compare
  return (
    <div className={styles.actions}>
      {offersResend && (
        <Button
          aria-label={words.resend}
          title={words.resend}
          disabledReason={unavailableReason ?? readOnlyReason}
          onClick={() => detail !== undefined && void editAndResend(record, detail, choices)}
        >
          <Pencil aria-hidden />
          <span className={styles.resendLabel}>{words.resend}</span>
        </Button>
      )}
      <Button
        aria-label={compareLabel}
        isPressed={isMarked}
        title={isMarked ? words.markedHint : words.compareHint}
        onClick={() => markForCompare(record)}
      >
        <GitCompareArrows aria-hidden />
        <span className={styles.compareLabel}>{compareLabel}</span>
      </Button>
      <Grow />
      <Menu align="end" entries={detail === undefined ? [] : listFindEntries(record, detail)}>
        <IconButton tone="plain" label={findInAllTopicsLabel} disabledReason={unavailableReason}>
          <ScanSearch aria-hidden />
        </IconButton>
      </Menu>
      <Menu align="end" entries={detail === undefined ? [] : recordCopyEntries(record, detail, choices)}>
        <IconButton tone="plain" label={words.copy} disabledReason={unavailableReason}>
          <Copy aria-hidden />
        </IconButton>
      </Menu>
    </div>
  )
}

function listFindEntries(record: RecordId, { key, headers }: RecordDetail): MenuEntry[] {
  const toEntry = (label: string, name: PartName, part: RecordDetail['key']) => ({
    label,
    disabledReason: part === null ? texts.copy.isNull(name === 'key' ? name : 'value') : undefined,
    run: () => findInAllTopics(record, loadPartQuery(record, name, part, label)),
  })
  return [
    toEntry(words.key, 'key', key),
    ...headers.slice(0, menuHeadersMax).map(({ name, value }, header) => toEntry(name, { header }, value)),
  ]
}

type BytesAsText = (bytes: Uint8Array) => string | Promise<string>

/** The copy menu of a record. Keys and values are copied as they were written, not as they are formatted here. */
function recordCopyEntries(record: RecordId, detail: RecordDetail, choices: DecoderChoices): MenuEntry[] {
  const { key, value } = detail
  const copyEntry = (part: 'key' | 'value', content: RecordDetail['value'], toText: BytesAsText, label: string) => ({
    label,
    disabledReason: content === null ? texts.copy.isNull(part) : undefined,
    run: () => copyPart(record, part, toText, label),
  })
  // `detail` has only the beginning of a long text, so that is loaded again in full.
  const loadDecodedText = async (part: 'key' | 'value') =>
    detail[part]?.truncated === true ? await readPartText(record, part, choices[part]) : detail[part]?.text
  // Bytes that are not text are copied in decoded form, or else as hex.
  const toBestText = (part: 'key' | 'value') => async (bytes: Uint8Array) =>
    exactText(bytes) ?? (await loadDecodedText(part)) ?? hexOf(bytes)
  return [
    copyEntry('value', value, toBestText('value'), texts.copy.value),
    {
      label: texts.copy.asShown,
      disabledReason: value === null || value.text === null ? texts.copy.notDecoded : undefined,
      run: () => void copyResult(async () => (await loadDecodedText('value')) ?? '', texts.copy.asShown),
    },
    copyEntry('key', key, toBestText('key'), texts.copy.key),
    {
      label: texts.copy.json,
      run: () => void copyResult(async () => recordAsJson(detail, await readRecordParts(record, detail)), texts.copy.record),
    },
    { kind: 'separator' },
    copyEntry('value', value, hexOf, texts.copy.valueHex),
    copyEntry('value', value, base64Of, texts.copy.valueBase64),
    copyEntry('key', key, hexOf, texts.copy.keyHex),
    { kind: 'separator' },
    ...listSaveEntries(record, detail),
  ]
}

/** Copies a header as it was written, or decoded if it is not text. */
export const copyHeader = (record: RecordId, header: number): void =>
  copyPart(
    record,
    { header },
    async bytes => exactText(bytes) ?? (await readPartText(record, { header }, 'auto')),
    texts.copy.value,
  )

const copyPart = (record: RecordId, part: PartName, toText: BytesAsText, label: string): void =>
  void copyResult(async () => await toText(await readPart(record, part)), label)

async function copyResult(loadText: () => Promise<string>, label: string): Promise<void> {
  try {
    await copyText(await loadText(), texts.copy.copied(label))
  } catch (error) {
    showFailure(texts.copy.failed, error)
  }
}

/** Opens the Produce page with a copy of this record in its original format. Unedited parts are sent byte for byte. */
async function editAndResend(record: RecordId, detail: RecordDetail, choices: DecoderChoices): Promise<void> {
  try {
    openInProduce(record, await loadDraft(record, detail, choices))
  } catch (error) {
    showFailure(texts.bar.resendFailed, error)
  }
}
