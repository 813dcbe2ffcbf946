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
 * The state of the Produce form. When the page opens, the form is filled from the first of these that exists:
 * 1. A record that the user has chosen to edit and resend.
 * 2. The stored draft: what the user last typed for this topic.
 * 3. The prefill: a copy of the newest record in the topic's usual format, such as Avro.
 *
 * `isLoading` is true until the form has been filled or cleared. `isTooLarge` means that the form is too large to be stored as a draft.
 */
export function useProduceForm(connection: string, topic: string) {
  const [form, setForm] = useState<ProduceForm>(emptyProduceForm)
  useRecordToResend(connection, topic, setForm)
  const { prefilledForm, restoredForm, hasUsualFormat, discardPrefill } = useInitialForm(connection, topic, setForm)

  // Every change creates a new form object, so comparing the objects shows where the form's content comes from.
  const isEmptyOrPrefill = form === emptyProduceForm || form === prefilledForm
  // The topic's subjects in the schema registry are only needed for the prefill. With null as its request, `useCall` makes no call.
  const subjectsRequest = isEmptyOrPrefill ? { connection, topic } : null
  const { data: subjects, failure: subjectsFailure } = useCall('records.topicSchemas', subjectsRequest)
  // If the topic has too few records to have a usual format, its subjects decide the format of the key and the value instead.
  // This also applies after `clear`, which makes the empty form the prefill.
  useEffect(() => {
    const hasPrefillLoaded = prefilledForm !== undefined
    const needsSubjects = isEmptyOrPrefill && hasPrefillLoaded && !hasUsualFormat.current
    if (!needsSubjects || !subjects) return
    // The user may have typed since this render. The form then stays as it is.
    setForm(latestForm => (latestForm === form ? withSubjects(form, subjects) : latestForm))
  }, [form, isEmptyOrPrefill, prefilledForm, subjects, hasUsualFormat])

  // Loading ends when the prefill and the subjects have arrived, or when the form has other content, such as the stored draft or a record
  // to resend. That is kept as state, so that loading never starts again.
  const [hasLoaded, setLoaded] = useState(false)
  const hasSubjectsCallEnded = subjects !== undefined || subjectsFailure !== undefined
  const isPrefillComplete = prefilledForm !== undefined && hasSubjectsCallEnded
  const hasOtherContent = !isEmptyOrPrefill
  if (!hasLoaded && (isPrefillComplete || hasOtherContent)) setLoaded(true)

  // Opening the page must not store a draft, so only the user's own changes count.
  const [isEditedByUser, setEditedByUser] = useState(false)
  const formToStore = isEditedByUser ? form : undefined
  const { isTooLarge, forget: forgetStoredDraft } = useStoredDraft(connection, topic, formToStore)
  /** `isAutomatic` is true if the change does not come from the user, but from a field that is setting its own default. */
  const edit = (change: SetStateAction<ProduceForm>, isAutomatic = false) => {
    if (!isAutomatic) setEditedByUser(true)
    setForm(change)
  }
  const clear = () => {
    setEditedByUser(false)
    forgetStoredDraft()
    discardPrefill()
    setLoaded(true)
    setForm(emptyProduceForm)
  }
  return { form, setForm: edit, clear, isRestored: form === restoredForm, isTooLarge, isLoading: !hasLoaded }
}

/** Fills the form whenever another page hands over a record to edit and resend. */
function useRecordToResend(connection: string, topic: string, setForm: SetForm): void {
  const pendingRecord = useProduceDraft(connection, topic)
  useEffect(() => {
    if (pendingRecord === undefined) return
    // Taking the record removes it from the shared store, so that it is applied only once.
    const record = takeProduceDraft(connection, topic)
    if (record !== undefined) setForm(previous => applyDraft(previous, record))
  }, [pendingRecord, connection, topic, setForm])
}

/**
 * Loads the stored draft (`restoredForm`), or else the prefill (`prefilledForm`), and puts it into the form if that is still empty.
 * `prefilledForm` is undefined while it is loading, and stays so if there is a stored draft. If the topic has no record to copy, it is the
 * empty form. `hasUsualFormat` says whether enough of the topic's records have the same format as the copied one.
 */
function useInitialForm(connection: string, topic: string, setForm: SetForm) {
  const [prefilledForm, setPrefilledForm] = useState<ProduceForm | undefined>()
  const [restoredForm, setRestoredForm] = useState<ProduceForm | undefined>()
  const isDiscarded = useRef(false)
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

/** A format counts as the topic's usual one if at least this many of the examined records have it. */
const usualRecordsMin = 3

/** Returns the rows whose value has the most frequent format. In a tie, the format that comes first wins. */
function keepMostFrequentFormat(rows: readonly RecordRow[]): RecordRow[] {
  let largestGroup: RecordRow[] = []
  for (const { value } of rows) {
    const sameFormatRows = rows.filter(other => other.value?.decoder === value?.decoder)
    if (sameFormatRows.length > largestGroup.length) largestGroup = sameFormatRows
  }
  return largestGroup
}

const isCopyable = ({ damage, value, sizeBytes }: RecordRow): boolean =>
  damage === undefined && value !== null && sizeBytes <= prefillBytesMax

/**
 * Loads the newest record that has the topic's most frequent format, or returns undefined if no record can be copied. In the result,
 * `draft` is the record's editable content, and `isUsual` says whether its format counts as the usual one.
 */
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
  // The session would serve further pages, but only the first one is needed.
  void bridge.call('records.close', { session }).catch(() => undefined)
  const copyableRows = firstPage?.rows.filter(isCopyable) ?? []
  const newestFirst = copyableRows.toReversed()
  const sameFormatRows = keepMostFrequentFormat(newestFirst)
  const [row] = sameFormatRows
  if (row === undefined) return undefined
  const record = { connection, topic, partition: row.partition, offset: row.offset }
  const detail = await bridge.call('records.detail', { ...record, inBackground: true }, signal)
  const decoders = { key: 'auto', value: 'auto' } as const
  return { draft: await loadDraft(record, detail, decoders), isUsual: sameFormatRows.length >= usualRecordsMin }
}
