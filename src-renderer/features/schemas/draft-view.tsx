import { useRef, useState, type ReactNode } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { OutlinedVersion, RecordsFit, SchemaRepair, SchemaVerdict } from '../../../src-main/contract/views/registry.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopicSummaries } from '../../bridge/use-topics.ts'
import { useReadOnlyReason } from '../../common/cluster/connections.ts'
import { Headline } from '../../common/monitoring/headline.tsx'
import { PageLink } from '../../navigation/page-link.tsx'
import { Button } from '../../widgets/controls/button.tsx'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { toast } from '../../widgets/dialogs/toasts.ts'
import { useAction } from '../../widgets/use-action.ts'
import { useDebounced } from '../../widgets/use-debounced.ts'
import { DraftEditor, type SchemaDraft } from './draft-editor.tsx'
import { describeDraft, describeRepair } from './headlines.ts'
import { useSubjectTopic } from './subject-head.tsx'
import styles from './subject.module.css'
import { texts } from './texts.ts'
import type { DraftStep } from './version-strip.tsx'

const words = texts.change
const debounceMs = 500

interface DraftViewProps {
  readonly connection: string
  readonly subject: string
  /** The version number that the draft will get. */
  readonly version: number
  /** The version that the draft is based on. Undefined for a subject's first version. */
  readonly base: OutlinedVersion | undefined
  readonly draft: SchemaDraft
  /** Null discards the draft. */
  readonly onChange: (draft: SchemaDraft | null) => void
  readonly onRegistered: () => void
  /** Renders the content below the summary. */
  readonly children: (state: DraftStep['state']) => ReactNode
}

/** Edits a schema, and checks it against the registry and real records before it is registered. */
export function DraftView({ connection, subject, version, base, draft, onChange, onRegistered, children }: DraftViewProps) {
  const isChanged = draft.schema !== base?.text || JSON.stringify(draft.references) !== JSON.stringify(base.references)
  // The contract rejects an empty schema. A blank one reaches the registry, which says what is wrong with it.
  const schema = draft.schema === '' ? ' ' : draft.schema
  const request = { connection, subject, ...draft, schema, references: [...draft.references] }
  const debouncedRequest = useDebounced(request, debounceMs)
  // The verdict says whether the draft is valid, and compatible with the subject's earlier versions.
  const { data: verdict, failure } = useCall('registry.judge', isChanged ? debouncedRequest : null)
  const isKnownToBeValid = !isChanged || (verdict !== undefined && verdict.state !== 'invalid')
  const canCheckRecords = base !== undefined && isKnownToBeValid
  const recordCheck = useRecordCheck(connection, subject, canCheckRecords ? debouncedRequest : null)
  const copyOf = isChanged ? undefined : base?.version
  const hasCheckFailed = verdict === undefined && failure !== undefined
  const headline = describeDraft({ version, copyOf, verdict: hasCheckFailed ? 'failed' : verdict, fit: recordCheck.state.data })
  const panesRef = useRef<HTMLDivElement>(null)
  // The button that replaces the draft unmounts, so move the focus first.
  const replace = (next: SchemaDraft | null) => {
    panesRef.current?.focus()
    onChange(next)
  }
  return (
    <>
      <div className={styles.lead}>
        <Headline {...headline} />
        <RegisterButton draft={request} disabledReason={registerBlockedReason(isChanged, verdict)} onRegistered={onRegistered} />
        {failure !== undefined && <FailureText failure={failure} />}
      </div>
      {children(toStepState(verdict))}
      <div className={styles.both} ref={panesRef} tabIndex={-1}>
        <DraftEditor
          connection={connection}
          draft={draft}
          version={version}
          base={base}
          verdict={verdict}
          onChange={onChange}
          onDiscard={isChanged && base !== undefined ? () => replace(null) : undefined}
        />
        {base !== undefined && (
          <RecordCheckPanel connection={connection} recordCheck={recordCheck} isInvalid={verdict?.state === 'invalid'}>
            {verdict?.repair && <Repair repair={verdict.repair} onApply={repaired => replace({ ...draft, schema: repaired })} />}
          </RecordCheckPanel>
        )}
      </div>
    </>
  )
}

const Repair = ({ repair, onApply }: { readonly repair: SchemaRepair; readonly onApply: (schema: string) => void }) => (
  <div className={styles.repair}>
    <h3>{texts.repair.title}</h3>
    <p className="muted">{describeRepair(repair.steps)}</p>
    <Button onClick={() => onApply(repair.schema)}>{texts.repair.apply}</Button>
  </div>
)

function toStepState(verdict: SchemaVerdict | undefined): DraftStep['state'] {
  if (verdict === undefined) return 'unchecked'
  return verdict.state === 'compatible' ? 'compatible' : 'rejected'
}

function registerBlockedReason(isChanged: boolean, verdict: SchemaVerdict | undefined): string | undefined {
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
  const readOnlyReason = useReadOnlyReason(draft.connection)
  const { run, isRunning, failure } = useAction(async () => {
    const { id, version } = await bridge.call('registry.register', draft)
    toast({ level: 'info', title: words.registered(version), detail: words.registeredDetail(draft.subject, id) })
    onRegistered()
  })
  return (
    <>
      <Button
        tone="primary"
        disabledReason={readOnlyReason ?? disabledReason ?? (isRunning ? words.registering : undefined)}
        onClick={() => void run()}
      >
        {words.register}
      </Button>
      {failure !== undefined && <FailureText failure={failure} />}
    </>
  )
}

const recordCounts = ['100', '1000', '10000'] as const

/** Checks a draft against the newest records of the subject's topic or a selected one. Does nothing if `draft` is null. */
function useRecordCheck(connection: string, subject: string, draft: InputOf<'registry.judge'> | null) {
  const topics = useTopicSummaries(connection)?.map(({ name }) => name) ?? []
  // The topic that the subject is named after, and whether it describes the key or the value (`part`).
  const subjectTopic = useSubjectTopic(connection, subject)
  const [chosenTopic, setTopic] = useState<string | undefined>()
  const [count, setCount] = useState<(typeof recordCounts)[number]>('1000')
  const topic = chosenTopic ?? subjectTopic?.topic
  const part = topic === subjectTopic?.topic ? (subjectTopic?.part ?? null) : null
  const request = draft === null || topic === undefined ? null : { ...draft, topic, part, count: Number(count) }
  return { state: useCall('registry.fit', request), topics, topic, setTopic, count, setCount }
}

type RecordCheck = ReturnType<typeof useRecordCheck>

interface RecordCheckPanelProps {
  readonly connection: string
  readonly recordCheck: RecordCheck
  readonly isInvalid: boolean
  /** Rendered at the end of the panel. */
  readonly children: ReactNode
}

/** Shows which real records a draft cannot read, and why. */
function RecordCheckPanel({ connection, recordCheck, isInvalid, children }: RecordCheckPanelProps) {
  const { state, topic } = recordCheck
  const pendingText = isInvalid ? texts.fit.invalid : texts.fit.reading
  const placeholder = topic === undefined ? texts.fit.noneChosen : pendingText
  return (
    <aside className={styles.real} aria-label={texts.fit.title}>
      <h2 aria-live="polite">{state.data === undefined ? texts.fit.title : fitTitle(state.data)}</h2>
      <RecordCheckOptions recordCheck={recordCheck} />
      <div className={styles.found}>
        {state.failure !== undefined && <FailureText failure={state.failure} />}
        {state.failure === undefined && state.data === undefined && <p className="muted">{placeholder}</p>}
        {state.data !== undefined && topic !== undefined && (
          <RecordCheckResults connection={connection} topic={topic} fit={state.data} />
        )}
      </div>
      {children}
    </aside>
  )
}

function fitTitle({ records, checked, misfits, unchecked }: RecordsFit): string {
  if (checked > 0) return texts.fit.result(misfits, checked)
  if (unchecked !== undefined) return texts.fit.title
  return records === 0 ? texts.fit.noRecords : texts.fit.noneOfSubject(records)
}

const RecordCheckOptions = ({
  recordCheck: { count, setCount, topic, topics, setTopic },
}: {
  readonly recordCheck: RecordCheck
}) => (
  <div className={styles.actions}>
    <Select
      label={texts.fit.count}
      value={count}
      options={recordCounts.map(value => ({ value, label: texts.fit.newest(formatCount(Number(value))) }))}
      onChange={setCount}
    />
    <SearchSelect
      label={texts.fit.topic(topic ?? texts.fit.chooseTopic)}
      value={topic ?? ''}
      shown={topic ?? texts.fit.chooseTopic}
      options={() => topics.map(name => ({ value: name, label: name }))}
      onChange={setTopic}
      placeholder={texts.fit.searchTopic}
      nothing={texts.fit.noTopic}
    />
  </div>
)

interface RecordCheckResultsProps {
  readonly connection: string
  readonly topic: string
  readonly fit: RecordsFit
}

const RecordCheckResults = ({
  connection,
  topic,
  fit: { checked, unchecked, causes, examples, missing },
}: RecordCheckResultsProps) => (
  <>
    {unchecked !== undefined && <p className="warn">{texts.fit.unchecked(unchecked.records, unchecked.reason)}</p>}
    {missing.length > 0 && <p className="warn">{texts.fit.missing(missing.join(' · '))}</p>}
    <ul className={styles.causes} aria-label={texts.fit.causes}>
      {causes.map(({ cause, records }) => (
        <li key={cause}>
          <span>{cause}</span> <i style={{ width: `${(100 * records) / checked}%` }} />{' '}
          <span className="number">{formatCount(records)}</span>
        </li>
      ))}
    </ul>
    <ul className={styles.examples} aria-label={texts.fit.examples}>
      {examples.map(({ partition, offset, problem, cause, preview }) => (
        <li key={`${partition} ${offset} ${problem}`}>
          <PageLink route={{ kind: 'topic', connection, topic, view: 'messages', at: { kind: 'record', partition, offset } }}>
            {texts.fit.record({ topic, partition }, offset)}
          </PageLink>
          <span className="cut" title={problem}>
            {cause}
          </span>
          <span className="mono muted cut">{preview}</span>
        </li>
      ))}
    </ul>
  </>
)
