import { useState } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import { FileChoice } from '../../common/files/file-choice.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { RetryableFailure, Skeleton } from '../../widgets/display/states.tsx'
import { useDebounced } from '../../widgets/use-debounced.ts'
import { useTopicNames } from '../../bridge/use-topics.ts'
import { useLocalConnection } from './slice-run.ts'
import { Contents } from './slice-contents.tsx'
import { FileFields, LocalNames } from './form-fields.tsx'
import { chooseLocalNames, namesProblem, slugify } from './slice-form.ts'
import { startSlice, takeSlice, useBusyReason } from './slice-run.ts'
import { texts } from './texts.ts'

/**
 * The dialogs for importing and saving a bundle, which is a file with topics and committed offsets. Both only start the work.
 * `startSlice` runs it in the background, and a page shows its progress.
 */

const words = texts.open
const debounceMs = 300

interface OpenBundleDialogProps {
  /** The connection whose page shows the progress. */
  readonly pageConnection: string
  readonly onClose: () => void
}

/** Previews a bundle and imports it into the local cluster. */
export function OpenBundleDialog({ pageConnection, onClose }: OpenBundleDialogProps) {
  const [typedPath, setTypedPath] = useState('')
  const [typedNames, setTypedNames] = useState<ReadonlyMap<string, string>>(new Map())
  const path = typedPath.trim()
  const { data, failure, reload } = useCall('slices.inspect', useDebounced(path === '' ? null : { path }, debounceMs))
  const bundle = failure === undefined ? data : undefined
  const fileName = path.split(/[\\/]/).at(-1) ?? path
  // A topic whose name is already taken in the local cluster needs another name.
  const usedNames = [...useTopicNames(useLocalConnection()?.id ?? null), ...(bundle?.topics.map(it => it.name) ?? [])]
  const sourceName = fileName.replace(/\.bundle$/, '')
  const localTopicNames = chooseLocalNames({ takenNames: bundle?.takenNames ?? [], usedNames, typedNames, sourceName })
  const formProblem = bundle === undefined ? words.missing : namesProblem(localTopicNames, usedNames)
  const disabledReason = useBusyReason() ?? formProblem
  const importBundle = () => {
    if (disabledReason !== undefined || bundle === undefined) return
    const reviewed = { sizeBytes: bundle.sizeBytes, modifiedMs: bundle.modifiedMs }
    const source = { name: fileName, note: texts.run.readOnly }
    // The progress page shows this description. Its `bundlePath` is the target file, and is null because the target is the local cluster.
    const description = { pageConnection, source, bundlePath: null, localNames: localTopicNames }
    startSlice(description, { name: 'slices.open', input: { path, names: localTopicNames, reviewed } })
    onClose()
  }
  // Uploading another file with the same name yields the same path, so the preview must be reloaded.
  const onUploaded = (uploadedPath: string) => {
    if (uploadedPath === path) void reload()
    else setTypedPath(uploadedPath)
  }
  return (
    <FormDialog
      title={words.title}
      isOpen
      widthPx={640}
      onClose={onClose}
      onSubmit={importBundle}
      note={bundle !== undefined && <span className="muted">{disabledReason}</span>}
      action={words.action}
      disabledReason={disabledReason}
    >
      <FileChoice onPath={onUploaded}>
        <TextField label={words.path} hideLabel hint={words.pathHint} mono value={typedPath} onChange={setTypedPath} />
      </FileChoice>
      {failure !== undefined && <RetryableFailure failure={failure} readsFile onRetry={() => void reload()} />}
      {failure === undefined && path !== '' && (bundle === undefined ? <Skeleton lines={3} /> : <Contents summary={bundle} />)}
      <LocalNames names={localTopicNames} onChange={(topic, name) => setTypedNames(new Map(typedNames).set(topic, name))} />
    </FormDialog>
  )
}

interface SaveBundleDialogProps {
  readonly connection: string
  /** The name of the snapshot. */
  readonly name: string
  readonly onClose: () => void
}

/** Exports a snapshot as a bundle. */
export function SaveBundleDialog({ connection, name, onClose }: SaveBundleDialogProps) {
  const [file, setFile] = useState({ path: `${slugify(name)}.bundle`, overwrite: false })
  const path = file.path.trim()
  const disabledReason = useBusyReason() ?? (path === '' ? texts.file.missing : undefined)
  const save = () => {
    if (disabledReason !== undefined) return
    // Null selects all topics except the internal ones, and all of their groups.
    const request = { connection, snapshot: name, topics: null, groups: null, target: { kind: 'bundle', ...file, path } } as const
    const description = {
      pageConnection: connection,
      source: { name, note: texts.run.readOnly },
      bundlePath: path,
      localNames: {},
    }
    takeSlice(description, request)
    onClose()
  }
  return (
    <FormDialog
      title={texts.file.title(name)}
      isOpen
      onClose={onClose}
      onSubmit={save}
      action={texts.file.action}
      disabledReason={disabledReason}
    >
      <p>{texts.file.text}</p>
      <FileFields file={file} onChange={setFile} />
    </FormDialog>
  )
}
