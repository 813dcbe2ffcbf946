import { type ReactNode, useCallback, useState } from 'react'
import type { ImportParseOptions, ImportPreview } from '../../../../src-main/contract/views/transfer.ts'
import { isSkippable } from '../../../../src-main/shared/import-format.ts'
import { useCall, type CallState } from '../../../bridge/use-call.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { Checkbox } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { RetryableFailure, Skeleton } from '../../../widgets/display/states.tsx'
import { useDebounced } from '../../../widgets/use-debounced.ts'
import { SuggestField } from '../../../widgets/controls/suggest-field.tsx'
import { FileChoice } from '../../../common/files/file-choice.tsx'
import { importFormats, type ImportFormat } from './file-names.ts'
import { EncodingSelect, ImportChoices } from './import-choices.tsx'
import { ImportPreviewView } from './import-preview.tsx'
import { ImportRunActions, ImportRunStates } from './import-runs.tsx'
import { ImportTopics } from './import-topics.tsx'
import { formatListTitle } from '../reading/read-context.ts'
import { findUnfinishedTransfer, startTransfer, useTransferRuns } from './transfer-runs.ts'
import { texts } from './texts.ts'
import styles from './transfer.module.css'
import {
  buildImportRequest,
  buildStartRequest,
  chooseImportFormat,
  emptyImportForm,
  importDisabledReason,
  type ImportForm,
  type ImportTarget,
  listImportTargets,
  loadingPreview,
  type ShownPreview,
  withImportFile,
  withoutImportedTopics,
  writesToOpenTopic,
} from './import-form.ts'

const importTexts = texts.import

export interface ImportDialogProps {
  readonly connection: string
  readonly topic: string
  /** A file that was dropped on the topic. */
  readonly file?: File
  readonly onClose: () => void
}

const formWidthPx = 940
const progressWidthPx = 600
/** The debounce delay between typing and loading the preview. */
const debounceMs = 300

/**
 * Asks for a file, shows a preview of the records and lets users correct how the file is read. Then shows the progress. The import
 * continues if the dialog is closed. If an import into this topic was interrupted, it is shown first.
 */
export function ImportDialog({ connection, topic, file, onClose }: ImportDialogProps) {
  const timeZone = useTimeZone()
  const [form, setForm] = useState<ImportForm>(emptyImportForm)
  const [runIds, setRunIds] = useState<readonly string[]>([])
  // The dropped file is uploaded once, and not again when the form returns after a failed import.
  const [pendingFile, setPendingFile] = useState(file)
  if (pendingFile !== undefined && form.path !== '') setPendingFile(undefined)
  const allRuns = useTransferRuns()
  const findUnfinishedId = (target: string) => findUnfinishedTransfer(allRuns, 'import', connection, target)?.id
  // After a restart, the runs may arrive when the dialog is already open.
  const unfinishedId = findUnfinishedId(topic)
  if (runIds.length === 0 && unfinishedId !== undefined) setRunIds([unfinishedId])
  // The running or finished imports, one for each target topic.
  const runs = runIds.flatMap(id => allRuns.find(run => run.id === id) ?? [])
  const showsForm = runs.length === 0
  const request = showsForm ? buildImportRequest({ connection, topic }, form, timeZone) : null
  const debouncedRequest = useDebounced(request, debounceMs)
  const preview = useCall('transfer.preview', debouncedRequest)
  // `debouncedRequest` is null for a moment after each change to the form. There is no preview for that change yet.
  const currentPreview = debouncedRequest === null ? loadingPreview : preview
  const [otherPreviews, setOtherPreviews] = useState<ReadonlyMap<string, ShownPreview | undefined>>(new Map())
  const setOtherPreview = useCallback(
    (otherTopic: string, shown: ShownPreview | undefined) => setOtherPreviews(current => new Map(current).set(otherTopic, shown)),
    [],
  )
  const targets = listImportTargets(form, { topic, ...currentPreview }, otherPreviews)
  const disabledReason = importDisabledReason(form, topic, targets)
  const start = () => {
    if (request === null || disabledReason !== undefined) return
    // A file of several topics also goes to others, whose interrupted imports have not been shown yet.
    const unfinishedIds = targets.flatMap(it => findUnfinishedId(it.topic) ?? [])
    if (unfinishedIds.length > 0) return setRunIds(unfinishedIds)
    const requests = targets.flatMap(target => (target.data ? [buildStartRequest(request, target.topic, target.data)] : []))
    setRunIds(requests.map(it => startTransfer({ kind: 'import', ...it })))
  }
  const returnToForm = () => {
    const imported = runs.filter(run => run.phase === 'done').map(run => formatListTitle(run.request))
    // The rejected record may be beyond the part of a large file that the preview has read.
    const readsAll = form.readsAll || runs.some(run => run.failure?.rejection !== undefined)
    setForm({ ...withoutImportedTopics(form, topic, imported), readsAll })
    setRunIds([])
  }
  const topics = preview.data?.topics
  return (
    <Dialog
      title={importTexts.title(topic)}
      isOpen
      onClose={onClose}
      widthPx={showsForm ? formWidthPx : progressWidthPx}
      onSubmit={start}
      actions={
        showsForm ? (
          <Button key="import" tone="primary" submits disabledReason={disabledReason}>
            {importLabel(targets)}
          </Button>
        ) : (
          <ImportRunActions runs={runs} onRunIds={setRunIds} onAgain={returnToForm} onClose={onClose} />
        )
      }
    >
      {showsForm ? (
        <ImportFields
          file={pendingFile}
          form={form}
          onForm={setForm}
          preview={preview}
          hasFile={request !== null}
          targets={targets}
        >
          {request !== null && topics !== undefined && (
            <ImportTopics request={request} topics={topics} form={form} onForm={setForm} onOtherPreview={setOtherPreview} />
          )}
        </ImportFields>
      ) : (
        <ImportRunStates runs={runs} topic={topic} />
      )}
    </Dialog>
  )
}

/** The button names the number of records if each preview has read the whole file without a problem. */
function importLabel(targets: readonly ImportTarget[]): string {
  const isCountKnown = targets.length > 0 && targets.every(({ data }) => data?.problem === null && data.counts.isWhole)
  const records = targets.reduce((sum, { data }) => sum + (data?.counts.records ?? 0), 0)
  return isCountKnown ? importTexts.startCount(records) : importTexts.start
}

interface ImportFieldsProps {
  readonly file: File | undefined
  readonly form: ImportForm
  readonly onForm: (form: ImportForm) => void
  readonly preview: CallState<ImportPreview>
  readonly hasFile: boolean
  readonly targets: readonly ImportTarget[]
  /** The choice of topics, if the file has several. */
  readonly children: ReactNode
}

function ImportFields({ file, form, onForm, preview, hasFile, targets, children }: ImportFieldsProps) {
  const format = chooseImportFormat(form)
  const overrideParsing = (parseOverrides: Partial<ImportParseOptions>) =>
    onForm({ ...form, parseOverrides: { ...form.parseOverrides, ...parseOverrides } })
  return (
    <>
      <div className={styles.fileRow}>
        <FileChoice initialFile={file} onPath={path => onForm(withImportFile(form, { path }))}>
          <PathField path={form.path} onChange={path => onForm(withImportFile(form, { path }))} />
        </FileChoice>
        <div className={styles.field}>
          <span className="muted">{texts.transfer.format}</span>
          <Select
            label={texts.transfer.format}
            value={format}
            options={importFormats}
            onChange={next => onForm(withImportFile(form, { format: next }))}
          />
        </div>
      </div>
      {children}
      {hasFile && <ParsedFile preview={preview} format={format} form={form} onChange={overrideParsing} />}
      <WriteChoices form={form} onForm={onForm} targets={targets} />
    </>
  )
}

const partitionOptions = (['auto', 'keep', 'by-key'] as const).map(value => ({ value, ...importTexts.partitionChoices[value] }))

/** A choice that only some files need appears with the preview that calls for it, and stays once it has been changed. */
function WriteChoices({ form, onForm, targets }: Pick<ImportFieldsProps, 'form' | 'onForm' | 'targets'>) {
  const rejections = targets.flatMap(({ data }) => data?.failure?.rejection ?? [])
  const renderCheckbox = (name: 'keepTimestamp' | 'encode' | 'isConfirmed' | 'skipsRefused') => (
    <Checkbox label={importTexts[name]} checked={form[name]} onChange={checked => onForm({ ...form, [name]: checked })} />
  )
  return (
    <div className={styles.choiceRow}>
      <div className={styles.field}>
        <span className="muted" aria-hidden>
          {importTexts.partitions}
        </span>
        <Select
          label={importTexts.partitions}
          value={form.partitions}
          options={partitionOptions}
          onChange={partitions => onForm({ ...form, partitions })}
        />
      </div>
      {renderCheckbox('keepTimestamp')}
      {(!form.encode || targets.some(({ data }) => data?.encodeAs !== undefined)) && renderCheckbox('encode')}
      {(form.skipsRefused || rejections.some(it => isSkippable(it.code))) && renderCheckbox('skipsRefused')}
      {(form.isConfirmed || rejections.some(it => it.canConfirm)) && renderCheckbox('isConfirmed')}
    </div>
  )
}

interface ParsedFileProps {
  readonly preview: CallState<ImportPreview>
  readonly format: ImportFormat
  readonly form: ImportForm
  readonly onChange: (parseOverrides: Partial<ImportParseOptions>) => void
}

/** Shows the parse options and the first records, or why the file could not be parsed. */
function ParsedFile({ preview: { data, failure, reload }, format, form, onChange }: ParsedFileProps) {
  if (data !== undefined && failure === undefined)
    return (
      <>
        <ImportChoices format={format} preview={data} onChange={onChange} />
        {writesToOpenTopic(form, data) && <ImportPreviewView preview={data} onRetry={() => void reload()} />}
      </>
    )
  if (failure === undefined) return <Skeleton lines={5} />
  return (
    <>
      {/* Another encoding may help if the text cannot be read. */}
      {failure.code === 'BAD_INPUT' && (
        <EncodingSelect encoding={form.parseOverrides.encoding ?? null} sample={failure.invalidBytes} onChange={onChange} />
      )}
      <RetryableFailure
        failure={failure.invalidBytes === undefined ? failure : { ...failure, hint: importTexts.chooseEncoding }}
        readsFile
        onRetry={() => void reload()}
      />
    </>
  )
}

/** Suggests files that were exported from this window. */
function PathField({ path, onChange }: { readonly path: string; readonly onChange: (path: string) => void }) {
  const runs = useTransferRuns()
  const exportedPaths = runs
    .filter(run => run.request.kind === 'export' && run.phase === 'done')
    .flatMap(run => run.progress?.path ?? [])
  return (
    <SuggestField
      label={texts.transfer.file}
      value={path}
      onChange={onChange}
      mono
      suggestions={[...new Set(exportedPaths)]}
      autoFocus
      hint={importTexts.pathHint}
    />
  )
}
