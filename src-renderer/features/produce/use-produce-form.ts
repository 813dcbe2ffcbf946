import { useEffect, useRef, useState, type SetStateAction } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { takeProduceDraft, useProduceDraft } from '../../common/records/produce-draft.ts'
import { loadDraft } from '../../common/records/resend-draft.ts'
import { emptyProduceForm, formFromRecord, applyDraft, type ProduceForm, withSubjects } from './produce-form.ts'
import { readStoredDraft, useStoredDraft } from './stored-draft.ts'

/**
 * The form's state. It starts from the topic's pending draft, its stored draft, or else a copy of the newest record. If the topic has too
 * few records to show its format, its subject is selected instead. `isLoading` is true until the record and the subjects are
 * loaded, or the form is cleared.
 */
export function useProduceForm(connection: string, topic: string) {
  const [form, setForm] = useState<ProduceForm>(emptyProduceForm)
  const pending = useProduceDraft(connection, topic)
  useEffect(() => {
    if (pending === undefined) return
    const draft = takeProduceDraft(connection, topic)
    if (draft !== undefined) setForm(before => applyDraft(before, draft))
  }, [pending, connection, topic])

  // The form as it was prefilled, before any edit.
  const [start, setStart] = useState<ProduceForm | undefined>()
  const [isShown, setShown] = useState(false)
  const [restored, setRestored] = useState<ProduceForm | undefined>()
  // False once the user has cleared the form, so that a record that is still loading does not fill it.
  const wantsNewest = useRef(true)
  const hasUsualFormat = useRef(false)
  useEffect(() => {
    const abort = new AbortController()
    const begin = async () => {
      const stored = await readStoredDraft(connection, topic, abort.signal).catch(() => undefined)
      if (abort.signal.aborted || !wantsNewest.current) return
      if (stored !== undefined) {
        setRestored(stored)
        setForm(before => (before === emptyProduceForm ? stored : before))
        return
      }
      const newest = await loadNewestRecord(connection, topic, abort.signal).catch(() => undefined)
      if (abort.signal.aborted || !wantsNewest.current) return
      const first = newest === undefined ? emptyProduceForm : formFromRecord(newest.draft)
      hasUsualFormat.current = newest?.isUsual === true
      setStart(first)
      setForm(before => (before === emptyProduceForm ? first : before))
    }
    void begin()
    return () => abort.abort()
  }, [connection, topic])

  const isUntouched = form === emptyProduceForm || form === start
  const { data: subjects, failure } = useCall('records.topicSchemas', isUntouched ? { connection, topic } : null)
  useEffect(() => {
    if (isUntouched && start !== undefined && subjects && !hasUsualFormat.current)
      setForm(before => (before === form ? withSubjects(form, subjects) : before))
  }, [form, isUntouched, start, subjects])

  // Opening the page must not store a draft, so only the user's own changes count.
  const [isEdited, setEdited] = useState(false)
  const { isTooLarge, forget } = useStoredDraft(connection, topic, isEdited ? form : undefined)
  const edit = (change: SetStateAction<ProduceForm>, isAutomatic = false) => {
    if (!isAutomatic) setEdited(true)
    setForm(change)
  }
  const clear = () => {
    setEdited(false)
    forget()
    wantsNewest.current = false
    hasUsualFormat.current = false
    setShown(true)
    setStart(emptyProduceForm)
    setForm(emptyProduceForm)
  }
  const isPrefillLoaded = start !== undefined && (subjects !== undefined || failure !== undefined)
  if (!isShown && (isPrefillLoaded || !isUntouched)) setShown(true)
  return { form, setForm: edit, clear, isRestored: form === restored, isTooLarge, isLoading: !isShown }
}

/** Larger records are not used to fill the form. */
const bytesMax = 65_536

/** Fewer records do not establish a format. */
const usualRecordsMin = 3

/** Returns the rows whose value has the most frequent format. In a tie, the format that comes first wins. */
function keepUsualFormat(rows: readonly RecordRow[]): RecordRow[] {
  let usual: RecordRow[] = []
  for (const { value } of rows) {
    const sameFormat = rows.filter(other => other.value?.decoder === value?.decoder)
    if (sameFormat.length > usual.length) usual = sameFormat
  }
  return usual
}

/** The draft of the topic's newest record in its most frequent format, or undefined if there is none to read. */
async function loadNewestRecord(connection: string, topic: string, signal: AbortSignal) {
  const request = {
    connection,
    topic,
    partitions: null,
    start: { kind: 'newest' },
    isolation: 'read-committed',
    firstRows: 20,
  } as const
  const { firstPage, session } = await bridge.call('records.open', { ...request, inBackground: true }, signal)
  void bridge.call('records.close', { session }).catch(() => undefined)
  const rows = firstPage?.rows.filter(one => one.damage === undefined && one.value !== null && one.sizeBytes <= bytesMax) ?? []
  const usual = keepUsualFormat(rows.toReversed())
  const [row] = usual
  if (row === undefined) return undefined
  const record = { connection, topic, partition: row.partition, offset: row.offset }
  const detail = await bridge.call('records.detail', { ...record, inBackground: true }, signal)
  return { draft: await loadDraft(record, detail, { key: 'auto', value: 'auto' }), isUsual: usual.length >= usualRecordsMin }
}
