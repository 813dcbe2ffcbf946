import { useEffect, useRef, useState, type SetStateAction } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { takeProduceDraft, useProduceDraft } from '../../common/records/produce-draft.ts'
import { loadDraft } from '../../common/records/resend-draft.ts'
import { emptyProduceForm, formFromRecord, applyDraft, type ProduceForm, withSubjects } from './produce-form.ts'
import { readStoredDraft, useStoredDraft } from './stored-draft.ts'

/**
 * The state of the Produce form. It is filled from the first of these that exists:
 * 1. A pending draft: a record that the user has chosen to edit and resend.
 * 2. The stored draft: what the user last typed for this topic.
 * 3. The "prefill": a copy of the newest record. If the topic has too few records to show its format, its subjects are selected.
 *
 * `isLoading` is true until the form has been filled or cleared.
 */
export function useProduceForm(connection: string, topic: string) {
  const [form, setForm] = useState<ProduceForm>(emptyProduceForm)
  const pendingDraft = useProduceDraft(connection, topic)
  useEffect(() => {
    if (pendingDraft === undefined) return
    const draft = takeProduceDraft(connection, topic)
    if (draft !== undefined) setForm(previous => applyDraft(previous, draft))
  }, [pendingDraft, connection, topic])

  // The form as it was prefilled, before any edit.
  const [prefilledForm, setPrefilledForm] = useState<ProduceForm | undefined>()
  const [isReady, setReady] = useState(false)
  // The form as it was read from the stored draft.
  const [restoredForm, setRestoredForm] = useState<ProduceForm | undefined>()
  // False once the user has cleared the form, so that a record that is still loading does not fill it.
  const mayPrefill = useRef(true)
  // Whether the copied record's format is shared by enough records to be trusted.
  const hasUsualFormat = useRef(false)
  useEffect(() => {
    const abort = new AbortController()
    const loadInitialForm = async () => {
      const storedForm = await readStoredDraft(connection, topic, abort.signal).catch(() => undefined)
      if (abort.signal.aborted || !mayPrefill.current) return
      if (storedForm !== undefined) {
        setRestoredForm(storedForm)
        setForm(previous => (previous === emptyProduceForm ? storedForm : previous))
        return
      }
      const newestRecord = await loadNewestRecord(connection, topic, abort.signal).catch(() => undefined)
      if (abort.signal.aborted || !mayPrefill.current) return
      const initialForm = newestRecord === undefined ? emptyProduceForm : formFromRecord(newestRecord.draft)
      hasUsualFormat.current = newestRecord?.isUsual === true
      setPrefilledForm(initialForm)
      setForm(previous => (previous === emptyProduceForm ? initialForm : previous))
    }
    void loadInitialForm()
    return () => abort.abort()
  }, [connection, topic])

  const isUntouched = form === emptyProduceForm || form === prefilledForm
  const { data: subjects, failure } = useCall('records.topicSchemas', isUntouched ? { connection, topic } : null)
  // Selects the topic's subjects in the prefill, unless its records have already shown which format to use.
  useEffect(() => {
    if (isUntouched && prefilledForm !== undefined && subjects && !hasUsualFormat.current)
      setForm(previous => (previous === form ? withSubjects(form, subjects) : previous))
  }, [form, isUntouched, prefilledForm, subjects])

  // Opening the page must not store a draft, so only the user's own changes count.
  const [isEdited, setEdited] = useState(false)
  const { isTooLarge, forget: forgetStoredDraft } = useStoredDraft(connection, topic, isEdited ? form : undefined)
  const edit = (change: SetStateAction<ProduceForm>, isAutomatic = false) => {
    if (!isAutomatic) setEdited(true)
    setForm(change)
  }
  const clear = () => {
    setEdited(false)
    forgetStoredDraft()
    mayPrefill.current = false
    hasUsualFormat.current = false
    setReady(true)
    setPrefilledForm(emptyProduceForm)
    setForm(emptyProduceForm)
  }
  const isPrefillLoaded = prefilledForm !== undefined && (subjects !== undefined || failure !== undefined)
  if (!isReady && (isPrefillLoaded || !isUntouched)) setReady(true)
  return { form, setForm: edit, clear, isRestored: form === restoredForm, isTooLarge, isLoading: !isReady }
}

/** Larger records are not used to fill the form. */
const prefillBytesMax = 65_536

/** This many of the newest records are examined. */
const sampleRows = 20

/** Fewer records do not establish a format. */
const usualRecordsMin = 3

/** Returns the rows whose value has the most frequent format. In a tie, the format that comes first wins. */
function keepUsualFormat(rows: readonly RecordRow[]): RecordRow[] {
  let usualRows: RecordRow[] = []
  for (const { value } of rows) {
    const sameFormatRows = rows.filter(other => other.value?.decoder === value?.decoder)
    if (sameFormatRows.length > usualRows.length) usualRows = sameFormatRows
  }
  return usualRows
}

/** The draft of the topic's newest record in its most frequent format, or undefined if there is none to read. */
async function loadNewestRecord(connection: string, topic: string, signal: AbortSignal) {
  const request = {
    connection,
    topic,
    partitions: null,
    start: { kind: 'newest' },
    isolation: 'read-committed',
    firstRows: sampleRows,
  } as const
  const { firstPage, session } = await bridge.call('records.open', { ...request, inBackground: true }, signal)
  void bridge.call('records.close', { session }).catch(() => undefined)
  const usableRows =
    firstPage?.rows.filter(
      candidate => candidate.damage === undefined && candidate.value !== null && candidate.sizeBytes <= prefillBytesMax,
    ) ?? []
  const newestFirst = usableRows.toReversed()
  const usualRows = keepUsualFormat(newestFirst)
  const [row] = usualRows
  if (row === undefined) return undefined
  const record = { connection, topic, partition: row.partition, offset: row.offset }
  const detail = await bridge.call('records.detail', { ...record, inBackground: true }, signal)
  return { draft: await loadDraft(record, detail, { key: 'auto', value: 'auto' }), isUsual: usualRows.length >= usualRecordsMin }
}
