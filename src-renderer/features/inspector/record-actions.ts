import { failureOf } from '../../bridge/bridge.ts'
import type { RecordDetail } from '../../../src-main/contract/views/records.ts'
import type { DecoderChoices } from '../../common/decoder-choice.ts'
import { localSchemas, resendDraft } from '../../common/resend-draft.ts'
import { setProduceDraft } from '../../common/produce-draft.ts'
import { openPage } from '../../navigation/tabs.ts'
import { copyText } from '../../widgets/clipboard.ts'
import type { MenuEntry } from '../../widgets/menu.tsx'
import { toast } from '../../widgets/toasts.ts'
import { base64Of, draftText, exactText, hexOf } from '../../common/bytes-text.ts'
import type { RecordId } from '../../common/compare-pair.ts'
import { recordAsJson } from './envelope.ts'
import { readPart, readRecordBytes } from './read-part.ts'
import type { PartName } from './read-part.ts'
import { texts } from './texts.ts'

const words = texts.copy

/** The copy menu of a record. Keys and values are copied as they were written, not as they are formatted here. */
export function recordCopyEntries(record: RecordId, detail: RecordDetail): MenuEntry[] {
  const { key, value } = detail
  const of = (part: 'key' | 'value', shown: RecordDetail['value'], as: (bytes: Uint8Array) => string, what: string) => ({
    label: what,
    disabledReason: shown === null ? words.isNull(part) : undefined,
    run: () => copyPart(record, part, as, what),
  })
  const text = (shown: RecordDetail['value']) => (bytes: Uint8Array) => exactText(bytes) ?? shown?.text ?? hexOf(bytes)
  return [
    of('value', value, text(value), words.value),
    {
      label: words.asShown,
      disabledReason: value === null || value.text === null ? words.notDecoded : undefined,
      run: () => void copyText(value?.text ?? '', words.copied(words.asShown)),
    },
    of('key', key, text(key), words.key),
    {
      label: words.json,
      run: () => void copying(async () => recordAsJson(detail, await readRecordBytes(record, detail)), words.record),
    },
    { kind: 'separator' },
    of('value', value, hexOf, words.valueHex),
    of('value', value, base64Of, words.valueBase64),
    of('key', key, hexOf, words.keyHex),
  ]
}

const copyPart = (record: RecordId, part: PartName, as: (bytes: Uint8Array) => string, what: string): void =>
  void copying(async () => as(await readPart(record, part)), what)

async function copying(make: () => Promise<string>, what: string): Promise<void> {
  try {
    await copyText(await make(), words.copied(what))
  } catch (error) {
    showFailure(words.failed, error)
  }
}

/** Opens the Produce page with a copy of this record in its own format. Parts that nobody changes are sent byte for byte. */
export async function editAndResend(record: RecordId, detail: RecordDetail, choices: DecoderChoices): Promise<void> {
  try {
    const { topic } = record
    const [bytes, schemas] = await Promise.all([readRecordBytes(record, detail), localSchemas()])
    const draftOf = (name: 'key' | 'value') =>
      resendDraft(bytes[name], { topic, name, part: detail[name], choice: choices[name] }, schemas)
    setProduceDraft(record.connection, record.topic, {
      partition: detail.partition,
      key: draftOf('key'),
      value: draftOf('value'),
      headers: bytes.headers.map(({ name, value }) => ({ name, value: value === null ? null : draftText(value) })),
    })
    openPage({ kind: 'produce', connection: record.connection, topic: record.topic })
  } catch (error) {
    showFailure(texts.bar.resendFailed, error)
  }
}

function showFailure(title: string, error: unknown): void {
  const { message, hint } = failureOf(error)
  toast({ level: 'error', title, detail: hint === undefined ? message : `${message} ${hint}` })
}
