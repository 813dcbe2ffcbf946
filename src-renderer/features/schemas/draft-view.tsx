import { type ReactNode, useRef } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { OutlinedVersion, SchemaRepair, SchemaVerdict } from '../../../src-main/contract/views/registry.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useReadOnlyReason } from '../../common/connections.ts'
import { Headline } from '../../diagnosis/headline.tsx'
import { Button } from '../../widgets/button.tsx'
import { FailureText } from '../../widgets/states.tsx'
import { toast } from '../../widgets/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import { useSettled } from '../../widgets/use-settled.ts'
import { type SchemaDraft, DraftEditor } from './draft-editor.tsx'
import { FitPanel, useFit } from './fit-panel.tsx'
import { draftSentence, repairText } from './sentences.ts'
import { texts } from './texts.ts'
import type { DraftStep } from './version-strip.tsx'
import styles from './subject.module.css'

const words = texts.change
const settledAfterMs = 500

interface DraftViewProps {
  readonly connection: string
  readonly subject: string
  /** The number that the draft will get. */
  readonly version: number
  /** The version that it changes. Undefined for the first one of a subject. */
  readonly base: OutlinedVersion | undefined
  readonly draft: SchemaDraft
  /** Null discards the draft. */
  readonly onChange: (draft: SchemaDraft | null) => void
  readonly onRegistered: () => void
  /** What stands below the sentence. */
  readonly children: (state: DraftStep['state']) => ReactNode
}

/** Edits a schema, and checks it against the registry and real records before it is registered. */
export function DraftView({ connection, subject, version, base, draft, onChange, onRegistered, children }: DraftViewProps) {
  const isChanged = draft.schema !== base?.text || JSON.stringify(draft.references) !== JSON.stringify(base.references)
  const request = { connection, subject, ...draft, schema: draft.schema || ' ', references: [...draft.references] }
  const settled = useSettled(request, settledAfterMs)
  const { data: verdict, failure } = useCall('registry.judge', isChanged ? settled : null)
  const isValid = !isChanged || (verdict !== undefined && verdict.state !== 'invalid')
  const fit = useFit(connection, subject, base !== undefined && isValid ? settled : null)
  const copyOf = isChanged ? undefined : base?.version
  const sentence = draftSentence({ version, copyOf, verdict: verdict ?? (failure && 'failed'), fit: fit.state.data })
  const both = useRef<HTMLDivElement>(null)
  // The button that replaces the draft disappears, and would take the focus with it.
  const replace = (next: SchemaDraft | null) => {
    both.current?.focus()
    onChange(next)
  }
  return (
    <>
      <div className={styles.lead}>
        <Headline {...sentence} />
        <RegisterButton draft={request} disabledReason={reasonAgainst(isChanged, verdict)} onRegistered={onRegistered} />
        {failure !== undefined && <FailureText failure={failure} />}
      </div>
      {children(verdict === undefined ? 'open' : verdict.state === 'compatible' ? 'fits' : 'refused')}
      <div className={styles.both} ref={both} tabIndex={-1}>
        <DraftEditor
          {...{ connection, draft, version, base, verdict, onChange }}
          onDiscard={isChanged && base !== undefined ? () => replace(null) : undefined}
        />
        {base !== undefined && (
          <FitPanel connection={connection} fit={fit} isInvalid={verdict?.state === 'invalid'}>
            {verdict?.repair && <Repair repair={verdict.repair} onApply={schema => replace({ ...draft, schema })} />}
          </FitPanel>
        )}
      </div>
    </>
  )
}

const Repair = ({ repair, onApply }: { readonly repair: SchemaRepair; readonly onApply: (schema: string) => void }) => (
  <div className={styles.repair}>
    <h3>{texts.repair.title}</h3>
    <p className="muted">{repairText(repair.steps)}</p>
    <Button onClick={() => onApply(repair.schema)}>{texts.repair.apply}</Button>
  </div>
)

function reasonAgainst(isChanged: boolean, verdict: SchemaVerdict | undefined): string | undefined {
  if (!isChanged) return words.unchanged
  if (verdict === undefined) return words.notJudged
  return verdict.state === 'compatible' ? undefined : words.refused[verdict.state]
}

interface RegisterButtonProps {
  readonly draft: InputOf<'registry.register'>
  readonly disabledReason: string | undefined
  readonly onRegistered: () => void
}

function RegisterButton({ draft, disabledReason, onRegistered }: RegisterButtonProps) {
  const readOnly = useReadOnlyReason(draft.connection)
  const { run, isRunning, failure } = useAction(async () => {
    const { id, version } = await bridge.call('registry.register', draft)
    toast({ level: 'info', title: words.registered(version), detail: words.registeredDetail(draft.subject, id) })
    onRegistered()
  })
  return (
    <>
      <Button
        tone="primary"
        disabledReason={readOnly ?? disabledReason ?? (isRunning ? words.registering : undefined)}
        onClick={() => void run()}
      >
        {words.register}
      </Button>
      {failure !== undefined && <FailureText failure={failure} />}
    </>
  )
}
