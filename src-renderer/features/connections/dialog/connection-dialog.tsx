// The dialog that adds or edits a connection. Its unsaved state is the *draft*. Which settings it has depends on the connection's `kind`:
// - `foreign`, a remote cluster, has an address, security settings and services, such as a schema registry. New connections are remote.
// - `local`, the built-in cluster, has services, but no address or security settings.
// - `directory`, which shows the files of a stopped broker, has only a name and a colour.
import { useState, useEffect, useRef } from 'react'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { ConnectionView } from '../../../../src-main/contract/views/app.ts'
import type { TunnelSuggestion } from '../../../../src-main/contract/views/tunnels.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useChange } from '../../../common/changes/use-change.tsx'
import { openPage } from '../../../navigation/tabs.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { texts as common } from '../../../widgets/texts.ts'
import { useAction } from '../../../widgets/use-action.ts'
import styles from '../connections.module.css'
import { dialogTexts } from './dialog-texts.ts'
import {
  buildAddInput,
  blankDraft,
  buildUpdateChange,
  createConnectionDraft,
  validateDraft,
  buildTestInput,
  type ConnectionDraft,
  type DraftProblems,
  type FieldsProps,
} from './draft.ts'
import { PasteBox, type PasteBoxProps } from './paste-box.tsx'
import { clearLogin, draftFromPastedSettings, namesOtherCluster } from './pasted-draft.ts'
import { applyTunnelSuggestion } from './tunnel-draft.ts'
import { validateServices } from './service-draft.ts'
import { TestResult } from '../connection-test/test-result.tsx'
import { useConnectionTest, type ConnectionTest } from '../connection-test/use-connection-test.ts'
import { MoreConnectionOptions } from './more-options.tsx'

const words = dialogTexts.dialog

interface ConnectionDialogProps {
  /** The connection to edit, or undefined to add one. */
  readonly view: ConnectionView | undefined
  /** The fields that a new connection starts with. */
  readonly initial?: Partial<ConnectionDraft>
  /** Focuses the box into which client settings can be pasted. */
  readonly startsWithPaste: boolean
  readonly onSaved: (connection: string) => void
  readonly onClose: () => void
}

/** Validation errors appear only after the first attempt to save or test. */
export function ConnectionDialog({ view, initial, startsWithPaste, onSaved, onClose }: ConnectionDialogProps) {
  const [draft, setDraft] = useState<ConnectionDraft>(() =>
    view === undefined ? { ...blankDraft, ...initial } : createConnectionDraft(view),
  )
  const [showsProblems, setShowsProblems] = useState(false)
  const [isPasting, setPasting] = useState(view === undefined)
  const [isExpanded, setExpanded] = useState(view !== undefined || initial !== undefined)
  const [keyStorePasswords, setKeyStorePasswords] = useState<readonly string[]>([])
  const saving = useSaving(view, onSaved, onClose)
  const test = useConnectionTest()
  const submitting = useSubmit({ test, isNew: view === undefined, save: saving.run })
  const change = (patch: Partial<ConnectionDraft>) => setDraft(before => ({ ...before, ...patch }))
  const isRemote = view === undefined || view.kind === 'foreign'
  const hasServices = view?.kind !== 'directory'
  // The UI never sees stored secrets. It only knows which ones exist.
  const storedSecrets = view?.secretsKept
  const problems = isRemote ? validateDraft(draft, storedSecrets) : validateServices(draft, storedSecrets)
  const shownProblems = showsProblems ? problems : {}
  const runIfValid = (run: () => void) => {
    const invalidFields = Object.keys(problems)
    setShowsProblems(true)
    // All fields but the bootstrap address are in the collapsible part.
    if (invalidFields.some(field => field !== 'bootstrap')) setExpanded(true)
    if (invalidFields.length === 0) run()
  }
  const runTest = (tested: ConnectionDraft) => void test.run(buildTestInput(tested, view?.id ?? null))
  // A failed test can suggest a fix. Address mappings are saved at once, while any other fix is tested again.
  const applySuggestedFix = (fix: TunnelSuggestion) => {
    const fixedDraft = applyTunnelSuggestion(draft, fix)
    setDraft(fixedDraft)
    setExpanded(true)
    runIfValid(() => (fix.kind === 'mappings' ? void saving.run(fixedDraft, { opens: 'topics' }) : runTest(fixedDraft)))
  }
  const applyPasted: PasteBoxProps['onPaste'] = pasted => {
    // A pasted login replaces that of a client file.
    const hasLogin = Object.keys(pasted.secrets).length > 0 || pasted.security.protocol !== undefined
    const isOtherCluster = namesOtherCluster(pasted, draft)
    change({
      ...(isOtherCluster && clearLogin({ hasStoredSecrets: view !== undefined })),
      ...draftFromPastedSettings(pasted),
      ...((hasLogin || isOtherCluster) && draft.clientFile && { clientFile: { ...draft.clientFile, path: '' } }),
    })
    setExpanded(true)
    setKeyStorePasswords(pasted.storePasswords)
  }
  const fields = { draft, change, problems: shownProblems, storedSecrets }
  return (
    <Dialog
      title={view === undefined ? words.addTitle : words.editTitle(view.name)}
      isOpen
      onClose={onClose}
      widthPx={720}
      onSubmit={() => runIfValid(() => void submitting.run(draft))}
      note={<Note failure={saving.failure} problems={shownProblems} />}
      actions={
        <>
          {hasServices && (
            <Button disabled={test.isRunning} onClick={() => runIfValid(() => runTest(draft))}>
              {words.test}
            </Button>
          )}
          <Button onClick={onClose}>{common.cancel}</Button>
          <Button tone="primary" submits disabled={saving.isRunning || submitting.isRunning}>
            {view === undefined ? words.addTitle : words.save}
          </Button>
        </>
      }
    >
      {isRemote && <Bootstrap {...fields} />}
      {isRemote && <PasteBox isOpen={isPasting} hasFocus={startsWithPaste} onOpen={setPasting} onPaste={applyPasted} />}
      <details className={styles.more} open={isExpanded} onToggle={event => setExpanded(event.currentTarget.open)}>
        <summary>{words.moreOptions}</summary>
        <MoreConnectionOptions {...fields} storePasswords={keyStorePasswords} isRemote={isRemote} hasServices={hasServices} />
      </details>
      <TestResult test={test} onOffer={applySuggestedFix} />
      {saving.review}
    </Dialog>
  )
}

/** Saves the draft and closes the dialog. A new connection then opens its overview, unless `opens` names another page. */
function useSaving(view: ConnectionView | undefined, onSaved: (connection: string) => void, onClose: () => void) {
  const update = useChange(view?.id ?? '')
  const saving = useAction(async (draft: ConnectionDraft, options?: { readonly opens: 'topics' }) => {
    const labels = { action: words.save, done: words.saved }
    if (view !== undefined && !(await update.run(buildUpdateChange(draft, view), labels))) return
    const { id } = view ?? (await bridge.call('connections.add', buildAddInput(draft)))
    if (options !== undefined) openPage({ kind: options.opens, connection: id })
    else if (view === undefined) openPage({ kind: 'overview', connection: id })
    onSaved(id)
    onClose()
  })
  return { ...saving, review: update.dialog }
}

interface SubmitOptions {
  readonly test: ConnectionTest
  readonly isNew: boolean
  readonly save: (draft: ConnectionDraft) => Promise<unknown>
}

/** Saves the draft. An untested new connection is tested first, and is saved even if that fails, unless the test suggests a fix. */
function useSubmit({ test, isNew, save }: SubmitOptions) {
  // The user may close the dialog during the test, and nothing is saved then.
  const isMounted = useRef(false)
  useEffect(() => {
    isMounted.current = true
    return () => {
      isMounted.current = false
    }
  }, [])
  return useAction(async (draft: ConnectionDraft) => {
    const hasTestResult = test.steps !== undefined
    if (isNew && !hasTestResult) {
      const steps = await Promise.race([test.run(buildTestInput(draft, null)), waitForTestTimeout()])
      const suggestsFix = steps?.some(step => step.offer !== undefined)
      if (suggestsFix) return
    }
    if (isMounted.current) await save(draft)
  })
}

/** An unresponsive cluster must not block adding its connection. */
const testTimeoutMs = 3_000
const waitForTestTimeout = () => new Promise<undefined>(resolve => setTimeout(() => resolve(undefined), testTimeoutMs))

const Bootstrap = ({ draft, change, problems }: Pick<FieldsProps, 'draft' | 'change' | 'problems'>) => (
  <TextField
    label={words.bootstrap}
    mono
    value={draft.bootstrap}
    onChange={bootstrap => change({ bootstrap })}
    placeholder={words.bootstrapPlaceholder}
    error={problems.bootstrap}
  />
)

function Note({ failure, problems }: { readonly failure: Failure | undefined; readonly problems: DraftProblems }) {
  if (failure !== undefined) return <FailureText failure={failure} />
  const count = Object.keys(problems).length
  return count === 0 ? null : <span className="bad">{words.fixFirst}</span>
}
