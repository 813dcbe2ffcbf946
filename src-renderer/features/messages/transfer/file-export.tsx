import { useState, type ReactNode } from 'react'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { guessImportFormat } from '../../../../src-main/shared/import-format.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { isDesktop } from '../../../bridge/port.ts'
import { FailureText } from '../../../widgets/display/states.tsx'
import { useAction } from '../../../widgets/use-action.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { useTimeZone } from '../../../preferences/use-appearance.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { formatTime } from '../../../widgets/display/time.ts'
import { exportsFolderOf } from '../../../common/files/file-transfer.ts'
import type { ListSource } from '../reading/read-context.ts'
import { fileName, type FileFormat, type ReadingFormat, readingFormats } from './file-names.ts'
import { ExportSummary, type ShownTable, toLayoutRequest } from './table-layout.tsx'
import { TransferActions, TransferState } from './transfer-progress.tsx'
import { describeTopics, isFileExistsError, startTransfer, useTransferRun } from './transfer-runs.ts'
import { texts } from './texts.ts'
import styles from './transfer.module.css'

const words = texts.transfer
const purposes = ['reading', 'importing'] as const

/** What to export, without the file. */
export type ExportRequest = Omit<InputOf<'transfer.export'>, FileOption> | Omit<InputOf<'topicSet.export'>, FileOption>
type FileOption = 'format' | 'path' | 'overwrite'

export interface FileExportProps {
  readonly request: ExportRequest
  /** What the dialog and the task are named after, if not the request's topics. */
  readonly source?: ListSource
  readonly disabledReason?: string | undefined
  /** The table that the records are exported from, if any. An export for reading follows its layout. */
  readonly table?: ShownTable
  readonly onClose: () => void
  /** Choices above the format and the name of the file. */
  readonly children: ReactNode
}

/** Asks where to write an export, then shows the progress. The export continues if the dialog is closed. */
export function FileExport({ request, source = request, disabledReason, table, onClose, children }: FileExportProps) {
  const zone = useTimeZone()
  const [openedAtText] = useState(() => formatTime(Date.now(), zone))
  // Until the user chooses these, the file's extension decides.
  const [chosenPurpose, setPurpose] = useState<(typeof purposes)[number] | null>(null)
  const [readingFormat, setReadingFormat] = useState<ReadingFormat | null>(null)
  const chooseFormat = (name: string): FileFormat => {
    if (chosenPurpose === 'importing') return 'raw'
    if (readingFormat !== null) return readingFormat
    const named = guessImportFormat(name.trim())
    return named === 'csv' || (named === 'raw' && chosenPurpose === null) ? named : 'jsonl'
  }
  // Null until the user replaces the suggested file name.
  const [typedPath, setTypedPath] = useState<string | null>(null)
  const format = chooseFormat(typedPath ?? '')
  const purpose = format === 'raw' ? 'importing' : 'reading'
  const [runId, setRunId] = useState<string | null>(null)
  const run = useTransferRun(runId)
  const path = typedPath ?? fileName('topics' in request ? 'topics' : request.topic, format, openedAtText)
  const start = (target: { readonly path: string; readonly overwrite: boolean }) => {
    const file = { format: chooseFormat(target.path), ...target }
    const layout = table === undefined ? {} : toLayoutRequest(table, file.format, zone)
    if (file.path !== '') setRunId(startTransfer({ kind: 'export', ...request, ...layout, ...file }, describeTopics(source)))
  }
  const saveAs = useAction(async () => {
    const chosenPath = await bridge.call('app.chooseSavePath', { name: path })
    // The system's dialog has already asked whether to replace the file.
    if (chosenPath !== null) start({ path: chosenPath, overwrite: true })
  })
  const submit = () => (isDesktop() ? void saveAs.run() : start({ path: path.trim(), overwrite: false }))
  const fileExists = run !== undefined && isFileExistsError(run.failure)
  const showsForm = run === undefined || fileExists
  return (
    <Dialog
      title={words.exportTitle(describeTopics(source))}
      isOpen
      onClose={onClose}
      widthPx={600}
      onSubmit={() => showsForm && disabledReason === undefined && submit()}
      note={fileExists && <ExistsNote />}
      actions={
        showsForm ? (
          <FormActions
            disabledReason={disabledReason}
            exists={fileExists}
            onReplace={() => start({ path: path.trim(), overwrite: true })}
          />
        ) : (
          <TransferActions run={run} onAgain={() => setRunId(null)} onClose={onClose} />
        )
      }
    >
      {showsForm ? (
        <>
          {children}
          <fieldset className={styles.choices}>
            <legend>{words.purpose}</legend>
            {purposes.map(value => (
              <label key={value} className={styles.choice}>
                <input type="radio" name="purpose" checked={purpose === value} onChange={() => setPurpose(value)} />
                <span>{words.purposes[value]}</span>
              </label>
            ))}
          </fieldset>
          {format !== 'raw' && (
            <div className={styles.field}>
              <span className="muted">{words.format}</span>
              <Select label={words.format} value={format} options={readingFormats} onChange={setReadingFormat} />
            </div>
          )}
          <ExportSummary table={table} format={format} keepsListOrder={request.rows?.keepsOrder === true} />
          {!isDesktop() && <TextField label={words.file} value={path} onChange={setTypedPath} mono hint={<FolderHint />} />}
          {saveAs.failure !== undefined && <FailureText failure={saveAs.failure} />}
        </>
      ) : (
        <TransferState run={run} />
      )}
    </Dialog>
  )
}

const ExistsNote = () => (
  <span className="warn" role="alert">
    {words.exists}
  </span>
)

/** Says which folder a bare file name is saved in. */
function FolderHint() {
  const { data } = useCall('app.info', undefined)
  const dataDirectory = data === undefined ? null : data.dataDirectory
  return words.folder(dataDirectory === null ? words.ownFolder : exportsFolderOf(dataDirectory))
}

interface FormActionsProps {
  /** A file with this name already exists. */
  readonly exists: boolean
  readonly disabledReason: string | undefined
  readonly onReplace: () => void
}

const FormActions = ({ exists, disabledReason, onReplace }: FormActionsProps) => (
  <>
    {exists && (
      <Button key="replace" tone="danger" onClick={onReplace}>
        {words.replace}
      </Button>
    )}
    <Button key="export" tone="primary" disabledReason={disabledReason} submits>
      {isDesktop() ? words.export : words.startExport}
    </Button>
  </>
)
