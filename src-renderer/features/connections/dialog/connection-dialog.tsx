import { useId, useState, type ComponentProps, useEffect, useRef } from 'react'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { ConnectionView } from '../../../../src-main/contract/views/app.ts'
import type { TunnelSuggestion } from '../../../../src-main/contract/views/tunnels.ts'
import { bridge } from '../../../bridge/bridge.ts'
import { useConnections } from '../../../common/cluster/connections.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { FailureText } from '../../../widgets/display/states.tsx'
import { texts as common } from '../../../widgets/texts.ts'
import { useAction } from '../../../widgets/use-action.ts'
import { describeSecretStorage } from '../connection-text.ts'
import styles from '../connections.module.css'
import { dialogTexts } from './dialog-texts.ts'
import {
  buildAddInput,
  blankDraft,
  buildUpdateInput,
  createConnectionDraft,
  validateDraft,
  buildTestInput,
  type ConnectionDraft,
  type DraftProblems,
  type FieldsProps,
} from './draft.ts'
import { GlueFields, ServiceFields } from './service-fields.tsx'
import { PasteBox, type PasteBoxProps } from './paste-box.tsx'
import { draftFromPastedSettings } from './pasted-draft.ts'
import { applyTunnelSuggestion } from './tunnel-draft.ts'
import { TunnelFields } from './tunnel-fields.tsx'
import { SecurityFields } from '../security/security-fields.tsx'
import { validateServices } from './service-draft.ts'
import { TestResult } from '../connection-test/test-result.tsx'
import { useConnectionTest, type ConnectionTest } from '../connection-test/use-connection-test.ts'

/** An unresponsive cluster must not block adding its connection. */
const testTimeoutMs = 3_000
const waitForTimeout = () => new Promise<undefined>(resolve => setTimeout(() => resolve(undefined), testTimeoutMs))

/** Tests a new connection on the first submit, and stops if the test suggests a fix. After any other result, the connection is saved. */
function useSubmit(test: ConnectionTest, isNew: boolean, save: (draft: ConnectionDraft) => Promise<unknown>) {
  const isMounted = useRef(false)
  useEffect(() => {
    isMounted.current = true
    return () => {
      isMounted.current = false
    }
  }, [])
  return useAction(async (draft: ConnectionDraft) => {
    const isUntested = isNew && test.steps === undefined
    const steps = isUntested ? await Promise.race([test.run(buildTestInput(draft, null)), waitForTimeout()]) : undefined
    const suggestsFix = steps?.some(step => step.offer !== undefined)
    if (isMounted.current && !suggestsFix) await save(draft)
  })
}

const words = dialogTexts.dialog

interface ConnectionDialogProps {
  /** The connection to edit, or undefined to add one. */
  readonly view: ConnectionView | undefined
  /** Focuses the box into which client settings can be pasted. */
  readonly startsWithPaste: boolean
  readonly onSaved: (connection: string) => void
  readonly onClose: () => void
}

/**
 * Adds or edits a connection. Validation errors appear only after the first attempt to save or test.
 * `isReachable` means a remote (`foreign`) cluster, which has an address and security settings. A `directory`, which shows the files of
 * a stopped broker, has no services, such as a schema registry. `secretsKept` says which secrets are already stored.
 * A test can suggest a fix (an `offer`). Address mappings are saved at once, while any other fix is tested again.
 */
export function ConnectionDialog({ view, startsWithPaste, onSaved, onClose }: ConnectionDialogProps) {
  const [draft, setDraft] = useState<ConnectionDraft>(() => (view === undefined ? blankDraft : createConnectionDraft(view)))
  const [showsProblems, setShowsProblems] = useState(false)
  const [isPasting, setPasting] = useState(view === undefined)
  const [isExpanded, setExpanded] = useState(view !== undefined)
  const [storePasswords, setStorePasswords] = useState<readonly string[]>([])
  const saving = useSaving(view, connection => {
    onSaved(connection)
    onClose()
  })
  const test = useConnectionTest()
  const submitting = useSubmit(test, view === undefined, saving.run)
  const change = (patch: Partial<ConnectionDraft>) => setDraft(before => ({ ...before, ...patch }))
  const isReachable = view === undefined || view.kind === 'foreign'
  const hasServices = view?.kind !== 'directory'
  const allProblems = isReachable ? validateDraft(draft, view?.secretsKept) : validateServices(draft, view?.secretsKept)
  const problems = showsProblems ? allProblems : {}
  const runIfValid = (run: () => void) => {
    setShowsProblems(true)
    if (Object.keys(allProblems).some(field => field !== 'bootstrap')) setExpanded(true)
    if (Object.keys(allProblems).length === 0) run()
  }
  const runTest = (tested: ConnectionDraft) => void test.run(buildTestInput(tested, view?.id ?? null))
  const applySuggestedFix = (offer: TunnelSuggestion) => {
    const next = applyTunnelSuggestion(draft, offer)
    setDraft(next)
    setExpanded(true)
    runIfValid(() => (offer.kind === 'mappings' ? void saving.run(next, 'topics') : runTest(next)))
  }
  const applyPasted: PasteBoxProps['onPaste'] = pasted => {
    change(draftFromPastedSettings(pasted))
    setExpanded(true)
    setStorePasswords(pasted.storePasswords)
  }
  const fields = { draft, change, problems, storedSecrets: view?.secretsKept }
  return (
    <Dialog
      title={view === undefined ? words.addTitle : words.editTitle(view.name)}
      isOpen
      onClose={onClose}
      widthPx={720}
      onSubmit={() => runIfValid(() => void submitting.run(draft))}
      note={<Note failure={saving.failure} problems={problems} />}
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
      {isReachable && <Bootstrap {...fields} />}
      {isReachable && <PasteBox isOpen={isPasting} hasFocus={startsWithPaste} onOpen={setPasting} onPaste={applyPasted} />}
      <details className={styles.more} open={isExpanded} onToggle={event => setExpanded(event.currentTarget.open)}>
        <summary>{words.moreOptions}</summary>
        <AllOptions {...fields} storePasswords={storePasswords} isReachable={isReachable} hasServices={hasServices} />
      </details>
      <TestResult test={test} onOffer={applySuggestedFix} />
    </Dialog>
  )
}

/** All connections use the same secret storage, so the first one is representative. */
const useSecretStorage = () => useConnections(state => state.connections[0]?.secretsKept.where ?? 'session')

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

function AllOptions({
  isReachable,
  hasServices,
  ...fields
}: FieldsProps & { readonly isReachable: boolean; readonly hasServices: boolean }) {
  const { draft, change } = fields
  return (
    <div className={styles.folded}>
      <div className={styles.pair}>
        <TextField
          label={words.name}
          value={draft.name}
          onChange={name => change({ name })}
          placeholder={words.namePlaceholder}
          maxLength={100}
        />
        <ColourChoice value={draft.colour} onChange={colour => change({ colour })} />
      </div>
      {isReachable && <Checkbox label={words.readOnly} checked={draft.readOnly} onChange={readOnly => change({ readOnly })} />}
      {isReachable && (
        <Checkbox
          label={words.backgroundLagHistory}
          checked={draft.backgroundLagHistory}
          onChange={backgroundLagHistory => change({ backgroundLagHistory })}
        />
      )}
      {isReachable && <TunnelFields {...fields} />}
      {isReachable && <SecurityFields {...fields} />}
      {hasServices && <Services {...fields} />}
      <p className="muted">{describeSecretStorage(useSecretStorage())}</p>
    </div>
  )
}

function Note({ failure, problems }: { readonly failure: Failure | undefined; readonly problems: DraftProblems }) {
  if (failure !== undefined) return <FailureText failure={failure} />
  const count = Object.keys(problems).length
  return count === 0 ? null : <span className="bad">{words.fixFirst}</span>
}

/** Saves the draft, and then opens `page`. Without a `page`, only a new connection opens one: its overview. */
const useSaving = (view: ConnectionView | undefined, onSaved: (connection: string) => void) =>
  useAction(async (draft: ConnectionDraft, page?: 'topics') => {
    const { id } = await (view === undefined
      ? bridge.call('connections.add', buildAddInput(draft))
      : bridge.call('connections.update', buildUpdateInput(draft, view)))
    if (view === undefined || page !== undefined) openPage({ kind: page ?? 'overview', connection: id })
    onSaved(id)
  })

const Services = (props: Omit<ComponentProps<typeof ServiceFields>, 'service'>) => (
  <>
    <ServiceFields service="registry" {...props} />
    <CloudFields {...props} />
    <GlueFields {...props} />
    <ServiceFields service="connect" {...props} />
  </>
)

/** Confluent Cloud accepts a token only together with the ids of the registry and an identity pool. */
function CloudFields({ draft, change, storedSecrets }: Pick<FieldsProps, 'draft' | 'change' | 'storedSecrets'>) {
  const { logicalCluster, identityPool } = draft
  const hasToken = draft.registryToken.text !== '' || draft.registryTokenUrl !== '' || storedSecrets?.registryToken === true
  if (draft.registryUrl === '' || (!hasToken && logicalCluster === '' && identityPool === '')) return null
  return (
    <fieldset className={styles.group}>
      <legend>{dialogTexts.cloud.title}</legend>
      <div className={styles.pair}>
        <TextField
          label={dialogTexts.cloud.logicalCluster}
          mono
          value={logicalCluster}
          onChange={text => change({ logicalCluster: text.trim() })}
          placeholder={dialogTexts.cloud.logicalClusterPlaceholder}
        />
        <TextField
          label={dialogTexts.cloud.identityPool}
          mono
          value={identityPool}
          onChange={text => change({ identityPool: text.trim() })}
          placeholder={dialogTexts.cloud.identityPoolPlaceholder}
        />
      </div>
    </fieldset>
  )
}

const colourNames = words.colours

/** The color tokens that can be assigned to a connection. */
const colours: readonly (readonly [string | null, string])[] = [
  [null, colourNames.automatic],
  ['accent', colourNames.teal],
  ['info', colourNames.blue],
  ['good', colourNames.green],
  ['warn', colourNames.amber],
  ['p4', colourNames.orange],
  ['bad', colourNames.red],
  ['number', colourNames.violet],
]

function ColourChoice(props: { readonly value: string | null; readonly onChange: (value: string | null) => void }) {
  const name = useId()
  return (
    <fieldset className={styles.colours}>
      <legend className="muted">{words.colour}</legend>
      {colours.map(([token, word]) => (
        <label key={word} title={word}>
          <input
            type="radio"
            name={name}
            className="visually-hidden"
            checked={props.value === token}
            onChange={() => props.onChange(token)}
          />
          <span
            className={styles.colour}
            style={{ '--swatch': `var(--${token ?? 'line-strong'})` } as React.CSSProperties}
            aria-hidden
          />
          <span className="visually-hidden">{word}</span>
        </label>
      ))}
    </fieldset>
  )
}
