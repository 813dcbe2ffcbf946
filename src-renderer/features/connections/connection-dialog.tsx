import { type ComponentProps, useState } from 'react'
import type { ConnectionView } from '../../../src-main/contract/views/app.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useConnections } from '../../common/connections.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/button.tsx'
import { Dialog } from '../../widgets/dialog.tsx'
import { TextField } from '../../widgets/fields.tsx'
import { FailureText } from '../../widgets/states.tsx'
import { texts as common } from '../../widgets/texts.ts'
import { ColourChoice } from './colour-choice.tsx'
import { secretStorageText } from './connection-text.ts'
import { additionOf, blankDraft, changeOf, draftOf, problemsOf, testOf } from './draft.ts'
import type { Draft, DraftProblems } from './draft.ts'
import { CloudFields } from './cloud-fields.tsx'
import { PasteBox } from './paste-box.tsx'
import { fieldsOf } from './pasted-draft.ts'
import { serviceProblems } from './service-draft.ts'
import { ServiceFields } from './service-fields.tsx'
import { SecurityFields } from './security-fields.tsx'
import { useTest } from './use-test.ts'
import { TestResult } from './test-result.tsx'
import { Checkbox } from '../../widgets/fields.tsx'
import { useAction } from '../../widgets/use-action.ts'
import styles from './connections.module.css'
import { texts } from './texts.ts'

const words = texts.dialog

interface ConnectionDialogProps {
  /** Undefined adds one. */
  readonly view: ConnectionView | undefined
  readonly beginsPasting: boolean
  readonly onSaved: () => void
  readonly onClose: () => void
}

/** Adds or changes a connection. Mistakes are shown after the first attempt to save or test. */
export function ConnectionDialog({ view, beginsPasting, onSaved, onClose }: ConnectionDialogProps) {
  const [draft, setDraft] = useState<Draft>(() => (view === undefined ? blankDraft : draftOf(view)))
  const [isChecked, setChecked] = useState(false)
  const [isPasting, setPasting] = useState(beginsPasting)
  const [storePasswords, setStorePasswords] = useState<readonly string[]>([])
  const saving = useSaving(view, () => {
    onSaved()
    onClose()
  })
  const test = useTest()
  const change = (patch: Partial<Draft>) => setDraft(before => ({ ...before, ...patch }))
  const isReachable = view === undefined || view.kind === 'foreign'
  const hasServices = view?.kind !== 'directory'
  const found = isReachable ? problemsOf(draft, view?.secretsKept) : serviceProblems(draft, view?.secretsKept)
  const problems = isChecked ? found : {}
  const ifValid = (run: () => void) => {
    setChecked(true)
    if (Object.keys(found).length === 0) run()
  }
  return (
    <Dialog
      title={view === undefined ? words.addTitle : words.editTitle(view.name)}
      isOpen
      onClose={onClose}
      widthPx={720}
      onSubmit={() => ifValid(() => void saving.run(draft))}
      note={<Note failure={saving.failure} problems={problems} />}
      actions={
        <>
          {hasServices && (
            <Button disabled={test.isRunning} onClick={() => ifValid(() => void test.run(testOf(draft, view?.id ?? null)))}>
              {words.test}
            </Button>
          )}
          <Button onClick={onClose}>{common.cancel}</Button>
          <Button tone="primary" submits disabled={saving.isRunning}>
            {view === undefined ? words.addTitle : words.save}
          </Button>
        </>
      }
    >
      {isReachable && (
        <PasteBox
          isOpen={isPasting}
          onOpen={setPasting}
          onPaste={pasted => {
            change(fieldsOf(pasted))
            setStorePasswords(pasted.storePasswords)
          }}
        />
      )}
      <Identity draft={draft} change={change} problems={problems} isReachable={isReachable} />
      {isReachable && (
        <SecurityFields
          draft={draft}
          change={change}
          problems={problems}
          kept={view?.secretsKept}
          storePasswords={storePasswords}
        />
      )}
      {hasServices && <Services {...{ draft, change, problems }} kept={view?.secretsKept} />}
      <p className="muted">{secretStorageText(useSecretStorage())}</p>
      <TestResult test={test} />
    </Dialog>
  )
}

/** All connections store their secrets in the same place. */
const useSecretStorage = () => useConnections(state => state.connections[0]?.secretsKept.where ?? 'session')

interface IdentityProps {
  readonly draft: Draft
  readonly change: (patch: Partial<Draft>) => void
  readonly problems: DraftProblems
  readonly isReachable: boolean
}

function Identity({ draft, change, problems, isReachable }: IdentityProps) {
  return (
    <>
      <div className={styles.pair}>
        <TextField
          label={words.name}
          value={draft.name}
          onChange={name => change({ name })}
          placeholder={words.namePlaceholder}
          maxLength={100}
          autoFocus
        />
        <ColourChoice value={draft.colour} onChange={colour => change({ colour })} />
      </div>
      {isReachable && (
        <>
          <TextField
            label={words.bootstrap}
            mono
            value={draft.bootstrap}
            onChange={bootstrap => change({ bootstrap })}
            placeholder={words.bootstrapPlaceholder}
            error={problems.bootstrap}
          />
          <Checkbox label={words.readOnly} checked={draft.readOnly} onChange={readOnly => change({ readOnly })} />
        </>
      )}
    </>
  )
}

function Note({ failure, problems }: { readonly failure: Failure | undefined; readonly problems: DraftProblems }) {
  if (failure !== undefined) return <FailureText failure={failure} />
  const count = Object.keys(problems).length
  return count === 0 ? null : <span className="bad">{words.fixFirst}</span>
}

const useSaving = (view: ConnectionView | undefined, onSaved: () => void) =>
  useAction(async (draft: Draft) => {
    if (view === undefined) {
      const added = await bridge.call('connections.add', additionOf(draft))
      openPage({ kind: 'overview', connection: added.id })
    } else await bridge.call('connections.update', changeOf(draft, view))
    onSaved()
  })

const Services = (props: Omit<ComponentProps<typeof ServiceFields>, 'service'>) => (
  <>
    <ServiceFields service="registry" {...props} />
    <CloudFields {...props} />
    <ServiceFields service="connect" {...props} />
  </>
)
