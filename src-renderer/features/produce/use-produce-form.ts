import { useEffect, useRef, useState, type SetStateAction } from 'react'
import type { RecordRow } from '../../../src-main/contract/views/records.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { takeProduceDraft, useProduceDraft } from '../../common/records/produce-draft.ts'
import { loadDraft } from '../../common/records/resend-draft.ts'
import { emptyProduceForm, formFromRecord, applyDraft, type ProduceForm, withSubjects } from './produce-form.ts'
import { readStoredDraft, useStoredDraft } from './stored-draft.ts'

type SetForm = (change: SetStateAction<ProduceForm>) => void

/**
 * The state of the Produce form. It is filled from the first of these that exists:
 * 1. A record that the user has chosen to edit and resend.
 * 2. The stored draft: what the user last typed for this topic.
 * 3. A copy of the newest record. If the topic has too few records to show its format, its registry subjects are selected.
 *
 * `isLoading` is true until the form has been filled or cleared. `isTooLarge` means that the form is too large to be stored as a draft.
 */
export function useProduceForm(connection: string, topic: string) {
  const [form, setForm] = useState<ProduceForm>(emptyProduceForm)
  useRecordToResend(connection, topic, setForm)
  const { prefilledForm, restoredForm, hasUsualFormat, discardPrefill } = useInitialForm(connection, topic, setForm)

  // Every change creates a new form object, so comparing the objects shows whether anything has changed.
  const isUntouched = form === emptyProduceForm || form === prefilledForm
  // With null as its input, the call is not made.
  const { data: subjects, failure } = useCall('records.topicSchemas', isUntouched ? { connection, topic } : null)
  // Selects the topic's subjects in the prefilled form, unless its records have already shown which format to use.
  useEffect(() => {
    if (isUntouched && prefilledForm !== undefined && subjects && !hasUsualFormat.current)
      setForm(previous => (previous === form ? withSubjects(form, subjects) : previous))
  }, [form, isUntouched, prefilledForm, subjects, hasUsualFormat])

  const [isReady, setReady] = useState(false)
  const isPrefillLoaded = prefilledForm !== undefined && (subjects !== undefined || failure !== undefined)
  if (!isReady && (isPrefillLoaded || !isUntouched)) setReady(true)

  // Opening the page must not store a draft, so only the user's own changes count.
  const [isEditedByUser, setEditedByUser] = useState(false)
  const { isTooLarge, forget: forgetStoredDraft } = useStoredDraft(connection, topic, isEditedByUser ? form : undefined)
  /** `isAutomatic` marks a default that a field has filled in without the user. */
  const edit = (change: SetStateAction<ProduceForm>, isAutomatic = false) => {
    if (!isAutomatic) setEditedByUser(true)
    setForm(change)
  }
  const clear = () => {
    setEditedByUser(false)
    forgetStoredDraft()
    discardPrefill()
    setReady(true)
    setForm(emptyProduceForm)
  }
  return { form, setForm: edit, clear, isRestored: form === restoredForm, isTooLarge, isLoading: !isReady }
}

/** Fills the form whenever another page hands over a record to edit and resend. */
function useRecordToResend(connection: string, topic: string, setForm: SetForm): void {
  const pendingDraft = useProduceDraft(connection, topic)
  useEffect(() => {
    if (pendingDraft === undefined) return
    const draft = takeProduceDraft(connection, topic)
    if (draft !== undefined) setForm(previous => applyDraft(previous, draft))
  }, [pendingDraft, connection, topic, setForm])
}

/** Loads the stored draft (`restoredForm`), or else a copy of the newest record (`prefilledForm`), into the form if it is still empty. */
function useInitialForm(connection: string, topic: string, setForm: SetForm) {
  const [prefilledForm, setPrefilledForm] = useState<ProduceForm | undefined>()
  const [restoredForm, setRestoredForm] = useState<ProduceForm | undefined>()
  const isDiscarded = useRef(false)
  // Whether enough of the newest records have the copied record's format, such as Avro, to treat it as the topic's usual one.
  const hasUsualFormat = useRef(false)
  useEffect(() => {
    const abort = new AbortController()
    const isNoLongerWanted = () => abort.signal.aborted || isDiscarded.current
    const fillIfEmpty = (next: ProduceForm) => setForm(previous => (previous === emptyProduceForm ? next : previous))
    const loadInitialForm = async () => {
      const storedForm = await readStoredDraft(connection, topic, abort.signal).catch(() => undefined)
      if (isNoLongerWanted()) return
      if (storedForm !== undefined) {
        setRestoredForm(storedForm)
        fillIfEmpty(storedForm)
        return
      }
      const newestRecord = await loadNewestRecord(connection, topic, abort.signal).catch(() => undefined)
      if (isNoLongerWanted()) return
      const initialForm = newestRecord === undefined ? emptyProduceForm : formFromRecord(newestRecord.draft)
      hasUsualFormat.current = newestRecord?.isUsual === true
      setPrefilledForm(initialForm)
      fillIfEmpty(initialForm)
    }
    void loadInitialForm()
    return () => abort.abort()
  }, [connection, topic, setForm])
  /** Called when the user clears the form, so that a record that is still loading does not fill it again. */
  const discardPrefill = () => {
    isDiscarded.current = true
    hasUsualFormat.current = false
    setPrefilledForm(emptyProduceForm)
  }
  return { prefilledForm, restoredForm, hasUsualFormat, discardPrefill }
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
  const decoders = { key: 'auto', value: 'auto' } as const
  return { draft: await loadDraft(record, detail, decoders), isUsual: usualRows.length >= usualRecordsMin }
}
