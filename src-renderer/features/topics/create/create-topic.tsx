import { useMemo, useState, type ReactNode, useEffect } from 'react'
import type { ConfigDefinition } from '../../../../src-main/contract/views/topics.ts'
import { bridge, failureOf } from '../../../bridge/bridge.ts'
import { useCall } from '../../../bridge/use-call.ts'
import { listItems } from '../../../common/configs/config-rules.ts'
import { Select } from '../../../widgets/controls/select.tsx'
import { readableValue } from '../../../common/configs/config-value-text.ts'
import { openPage } from '../../../navigation/tabs.ts'
import { Dialog } from '../../../widgets/dialogs/dialog.tsx'
import { FormDialog } from '../../../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { FailureText, Skeleton } from '../../../widgets/display/states.tsx'
import { texts as common } from '../../../widgets/texts.ts'
import { toast } from '../../../widgets/dialogs/toasts.ts'
import { ConfigList } from '../config/config-list.tsx'
import {
  buildCreateInput,
  emptyCreateForm,
  errorsFromFailure,
  validateCreateForm,
  hasErrors,
  mergeErrors,
  findTopicPreset,
  topicPresets,
  applyPreset,
  type CreateForm,
  type FormErrors,
  type TopicPreset,
  noErrors,
  checkTopicName,
} from './create-form.ts'
import { ReplicaLayout } from '../partitions/replica-layout.tsx'
import styles from '../topics.module.css'
import { texts } from '../texts.ts'

const debounceMs = 350

/** The cluster's dry-run result for the form: errors by field, and the planned replicas. */
interface CreationPreview {
  /** The form as JSON, so that responses for an earlier form can be ignored. */
  readonly key: string
  readonly errors: FormErrors
  readonly replicas: readonly (readonly number[])[] | null
}

const noPreview: CreationPreview = { key: '', errors: noErrors, replicas: null }

/** Validates the form with the cluster after a debounce delay, if it has passed the local validation (`isSendable`). */
function usePreview(connection: string, form: CreateForm, isSendable: boolean): CreationPreview {
  const key = isSendable ? JSON.stringify(form) : ''
  const [preview, setPreview] = useState(noPreview)
  useEffect(() => {
    if (key === '') return undefined
    const abort = new AbortController()
    const load = async () => {
      const sentForm = JSON.parse(key) as CreateForm
      const response = await requestPreview(connection, sentForm, abort.signal)
      if (!abort.signal.aborted) setPreview({ key, ...response })
    }
    const timer = setTimeout(() => void load(), debounceMs)
    return () => {
      clearTimeout(timer)
      abort.abort()
    }
  }, [connection, key])
  return preview.key === key ? preview : noPreview
}

async function requestPreview(connection: string, form: CreateForm, signal: AbortSignal): Promise<Omit<CreationPreview, 'key'>> {
  const input = buildCreateInput(form)
  try {
    const request = { connection, topic: form.name, ...input, validateOnly: true }
    const { replicationFactor, partitionCount } = await bridge.call('topics.create', request, signal)
    // Older brokers do not report the replication factor that they would use, so no layout can be planned.
    if (replicationFactor < 1) return { errors: noErrors, replicas: null }
    const { replicas } = await bridge.call(
      'topics.planLayout',
      { connection, partitions: partitionCount, replicationFactor },
      signal,
    )
    return { errors: noErrors, replicas }
  } catch (error) {
    return { errors: errorsFromFailure(failureOf(error), form), replicas: null }
  }
}

const words = texts.create

export interface CreateTopicProps {
  readonly connection: string
  /** The names of existing topics. */
  readonly known: readonly string[]
  /** The topic to copy the partition count, replication factor and config from. */
  readonly like: string | null
  readonly onClose: () => void
}

/** When cloning a topic, loads its settings before showing the form. */
export function CreateTopicDialog(props: CreateTopicProps) {
  const { connection, like } = props
  const detail = useCall('topics.detail', like === null ? null : { connection, topic: like })
  const config = useCall('topics.config', like === null ? null : { connection, topic: like })
  const failure = detail.failure ?? config.failure
  if (like === null) return <CreateTopicForm {...props} initial={emptyCreateForm} />
  if (detail.data === undefined || config.data === undefined)
    return (
      <Dialog title={words.title} isOpen onClose={props.onClose} widthPx={680}>
        {failure === undefined ? <Skeleton lines={8} /> : <FailureText failure={failure} />}
      </Dialog>
    )
  const overrides = config.data.filter(entry => entry.source === 'topic' && entry.value !== null)
  const initial = {
    name: '',
    partitions: String(detail.data.partitionCount),
    replicationFactor: String(detail.data.replicationFactor),
    configs: Object.fromEntries(overrides.map(entry => [entry.name, entry.value ?? ''])),
  }
  return <CreateTopicForm {...props} initial={initial} />
}

function CreateTopicForm(props: CreateTopicProps & { readonly initial: CreateForm }) {
  const { connection, known, like, onClose, initial } = props
  const definitions = useCall('topics.configDefinitions', { connection })
  const [form, setForm] = useState(initial)
  // The errors of the last failed attempt to create the topic. They are shown until the form changes.
  const [rejection, setRejection] = useState<{ readonly form: CreateForm; readonly errors: FormErrors } | null>(null)
  const [hasSubmitted, setSubmitted] = useState(false)
  const [isRunning, setRunning] = useState(false)
  // When cloning, expand all settings, so that the differences from the defaults are visible.
  const [isAllOpen, setAllOpen] = useState(like !== null)
  const localErrors = useMemo(() => validateCreateForm(form, known, definitions.data ?? []), [form, known, definitions.data])
  const preview = usePreview(connection, form, !hasErrors(localErrors))
  const clusterErrors = rejection?.form === form ? rejection.errors : preview.errors
  const showsNameError = hasSubmitted || form.name !== ''
  const errors = mergeErrors(showsNameError ? localErrors : withoutNameError(localErrors), clusterErrors)
  const create = async () => {
    setSubmitted(true)
    if (hasErrors(localErrors) || isRunning) return
    setRunning(true)
    try {
      await createTopic(connection, form, preview.replicas)
      onClose()
    } catch (error) {
      setRejection({ form, errors: errorsFromFailure(failureOf(error), form) })
    } finally {
      setRunning(false)
    }
  }
  return (
    <FormDialog
      title={words.title}
      isOpen
      onClose={onClose}
      widthPx={680}
      onSubmit={() => void create()}
      note={errors.other !== undefined && <FailureText failure={{ code: 'BROKER', message: errors.other }} />}
      action={words.title}
      disabled={isRunning}
    >
      {like !== null && <p className="muted">{words.cloneHint(like)}</p>}
      <MainFields form={form} errors={errors} known={known} onChange={setForm}>
        <CommonSettings form={form} errors={errors} definitions={definitions.data ?? []} onChange={setForm} />
      </MainFields>
      <ReplicaLayout replicas={preview.replicas} />
      {definitions.data === undefined ? (
        definitions.failure === undefined ? (
          <Skeleton lines={5} />
        ) : (
          <FailureText failure={definitions.failure} />
        )
      ) : (
        <details className={styles.all} open={isAllOpen} onToggle={event => setAllOpen(event.currentTarget.open)}>
          <summary>{words.all}</summary>
          {isAllOpen && (
            <ConfigList
              definitions={definitions.data}
              values={form.configs}
              errors={errors.configs}
              onChange={configs => setForm({ ...form, configs })}
            />
          )}
        </details>
      )}
    </FormDialog>
  )
}

/** Sends the previewed replica assignment, so that the topic gets exactly that one. */
async function createTopic(connection: string, form: CreateForm, replicas: CreationPreview['replicas']): Promise<void> {
  const assignment = replicas?.map(partition => [...partition]) ?? null
  const created = await bridge.call('topics.create', { connection, topic: form.name, ...buildCreateInput(form), assignment })
  toast({
    level: 'info',
    title: words.created(created.name),
    detail: words.createdDetail(created.partitionCount, created.replicationFactor),
    action: { label: common.open, run: () => openPage({ kind: 'topic', connection, topic: created.name, view: 'messages' }) },
  })
}

interface MainFieldsProps {
  readonly form: CreateForm
  readonly errors: FormErrors
  readonly known: readonly string[]
  readonly onChange: (form: CreateForm) => void
  readonly children: ReactNode
}

/** The name, the presets, the partition count and the replication factor. `children` are further fields for the same grid. */
function MainFields({ form, errors, known, onChange, children }: MainFieldsProps) {
  const { warning } = checkTopicName(form.name, known)
  return (
    <>
      <TextField
        label={words.name}
        mono
        autoFocus
        value={form.name}
        error={errors.name}
        hint={warning === undefined ? undefined : <span className={styles.warning}>{warning}</span>}
        onChange={name => onChange({ ...form, name })}
      />
      <Presets form={form} onChange={onChange} />
      <div className={styles.settings}>
        <TextField
          label={words.partitions}
          inputMode="numeric"
          value={form.partitions}
          error={errors.partitions}
          hint={words.partitionsHint}
          onChange={partitions => onChange({ ...form, partitions })}
        />
        <TextField
          label={words.replication}
          inputMode="numeric"
          placeholder={words.replicationDefault}
          value={form.replicationFactor}
          error={errors.replicationFactor}
          hint={words.replicationHint}
          onChange={replicationFactor => onChange({ ...form, replicationFactor })}
        />
        {children}
      </div>
    </>
  )
}

/** The most commonly changed settings. They are labeled by their effect rather than by their name. */
const commonSettings = ['retention.ms', 'retention.bytes', 'min.insync.replicas'] as const

interface CommonSettingsProps {
  readonly form: CreateForm
  readonly errors: FormErrors
  readonly definitions: readonly ConfigDefinition[]
  readonly onChange: (form: CreateForm) => void
}

function CommonSettings({ form, errors, definitions, onChange }: CommonSettingsProps) {
  const setConfig = (name: string, text: string) => {
    const { [name]: _before, ...others } = form.configs
    onChange({ ...form, configs: text === '' ? others : { ...others, [name]: text } })
  }
  const findDefault = (name: string) => definitions.find(definition => definition.name === name)?.defaultValue ?? null
  const segmentMs = form.configs['segment.ms']
  const fields = commonSettings.map(name => (
    <TextField
      key={name}
      label={words.mainSettings[name]}
      value={form.configs[name] ?? ''}
      placeholder={readableValue(name, findDefault(name))}
      error={errors.configs[name]}
      hint={
        name === 'retention.ms' && segmentMs !== undefined
          ? words.segmentHint(readableValue('segment.ms', segmentMs))
          : words.mainSettingHints[name]
      }
      onChange={text => setConfig(name, text)}
    />
  ))
  // Sorted, so that `delete,compact` selects the option `compact,delete`.
  const policy = listItems(form.configs['cleanup.policy'] ?? findDefault('cleanup.policy') ?? 'delete')
    .toSorted()
    .join(',')
  return (
    <>
      <div className={styles.policy}>
        <span className="muted" aria-hidden>
          {words.policy}
        </span>
        <Select
          label={words.policy}
          className={styles.wide ?? ''}
          value={policy}
          options={policies}
          onChange={next => setConfig('cleanup.policy', next)}
        />
      </div>
      {fields}
    </>
  )
}

const policies = Object.entries(words.policies).map(([value, label]) => ({ value, label, hint: value }))

const Presets = ({ form, onChange }: Pick<MainFieldsProps, 'form' | 'onChange'>) => (
  <div role="group" aria-label={words.presets.name} className={styles.presets}>
    {(Object.keys(topicPresets) as TopicPreset[]).map(preset => (
      <button
        key={preset}
        type="button"
        aria-pressed={findTopicPreset(form) === preset}
        className={styles.preset}
        onClick={() => onChange(applyPreset(form, preset))}
      >
        <strong>{words.presets[preset].title}</strong>
        <span className="muted">{words.presets[preset].what}</span>
      </button>
    ))}
  </div>
)

/** An empty name counts as an error only after the user has typed or submitted. */
const withoutNameError = ({ name: _name, ...others }: FormErrors): FormErrors => others
