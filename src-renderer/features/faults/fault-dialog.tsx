// The dialog that adds a fault, such as a slow network or a broker crash. Each kind of fault has a form, which lists its fields.
// What the user has entered is completed with the form's defaults. That draft has a string for each of the form's fields and no others,
// so `'error' in draft` means that the form injects an error. The draft is converted to the fault that is sent.
import { Copy } from 'lucide-react'
import { useState } from 'react'
import type { FaultFields, ApiErrorsView } from '../../../src-main/contract/views/faults.ts'
import { bridge } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useGroupNames } from '../../bridge/use-groups.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { classes } from '../../widgets/classes.ts'
import { copyText } from '../../widgets/input/clipboard.ts'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { useAction } from '../../widgets/use-action.ts'
import { useLast } from '../../widgets/use-debounced.ts'
import {
  type FaultDraft,
  fillDraft,
  faultAsCode,
  faultAsCommand,
  faultForms,
  draftToFault,
  type FieldName,
  type FormName,
  formsFor,
  type FaultForm,
  needsBroker,
} from './fault-forms.ts'
import styles from './faults.module.css'
import { texts } from './texts.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import { useTopicNames } from '../../bridge/use-topics.ts'
import { useLocalOf } from '../../common/cluster/local-cluster.ts'
import { Checkbox, TextField } from '../../widgets/controls/fields.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { SuggestField } from '../../widgets/controls/suggest-field.tsx'

const dialogTexts = texts.add

/** The target and the duration (`for`), which are kept when the kind of fault changes. Other fields may be invalid for the new kind. */
const sharedFields = ['client', 'group', 'topic', 'broker', 'user', 'for']

/** The form and the values with which the dialog opens. */
export interface FaultStart {
  readonly form: FormName
  readonly entered?: FaultDraft
}

interface FaultDialogProps extends FaultStart {
  readonly connection: string
  readonly isLocal: boolean
  readonly onAdded: () => void
  readonly onClose: () => void
}

/** Shows the form for the chosen kind of fault, with a preview of what the fault will do. */
export function FaultDialog({ connection, isLocal, onAdded, onClose, ...initialState }: FaultDialogProps) {
  const [formName, setFormName] = useState(initialState.form)
  const [entered, setEntered] = useState(initialState.entered ?? {})
  const suggestions = useSuggestions(connection)
  const form = faultForms[formName]
  const clusterDefaults = { broker: suggestions.broker?.[0] ?? '', group: suggestions.group?.[0] ?? '' }
  const draft = fillDraft(form, entered, clusterDefaults)
  const fault = draftToFault(form, draft)
  const add = useAction(() => bridge.call('faults.add', { connection, fault }).then(onAdded))
  const change = (changedFields: FaultDraft) => {
    add.clearFailure()
    setEntered({ ...entered, ...changedFields })
  }
  const chooseForm = (nextFormName: FormName) => {
    add.clearFailure()
    setFormName(nextFormName)
    setEntered(Object.fromEntries(Object.entries(entered).filter(([field]) => sharedFields.includes(field))))
  }
  const formOptions = formsFor(isLocal).map(value => ({ value, label: faultForms[value].title, hint: faultForms[value].hint }))
  return (
    <FormDialog
      title={dialogTexts.title}
      isOpen
      widthPx={640}
      onClose={onClose}
      onSubmit={() => void add.run()}
      failure={add.failure}
      action={add.isRunning ? dialogTexts.adding : dialogTexts.action}
    >
      <div className={styles.fields}>
        <div className={styles.choice}>
          <span className="muted">{dialogTexts.kind}</span>
          <Select label={dialogTexts.kind} value={formName} options={formOptions} onChange={chooseForm} />
        </div>
        {(Object.keys(draft) as FieldName[]).map(field => (
          <FaultField key={field} name={field} form={form} draft={draft} suggestions={suggestions} onChange={change} />
        ))}
      </div>
      <Preview connection={connection} fault={fault} isLocal={isLocal} />
    </FormDialog>
  )
}

/** Says in a sentence what the fault will do, and shows it as test code and as a CLI command. */
function Preview({
  connection,
  fault,
  isLocal,
}: {
  readonly connection: string
  readonly fault: FaultFields
  readonly isLocal: boolean
}) {
  const { data, failure } = useCall('faults.describe', { connection, fault })
  // The previous description stays visible while the next one is loading.
  const description = useLast(data)
  const endsAfterRequestCount = 'count' in fault
  return (
    <div className={styles.preview}>
      <p role="status">
        {failure !== undefined && <span className="bad">{failure.message}</span>}
        {failure === undefined && description !== undefined && (
          <>
            <b>{description.sentence}</b> {dialogTexts.lasts(description.lastsMs, endsAfterRequestCount)}{' '}
            {description.restriction}
            {description.warning !== undefined && <span className={classes('warn', styles.warning)}> {description.warning}</span>}
          </>
        )}
      </p>
      <CopyableSnippet label={dialogTexts.code} text={faultAsCode(fault)} />
      {isLocal && <CopyableSnippet label={dialogTexts.command} text={faultAsCommand(fault)} />}
    </div>
  )
}

const CopyableSnippet = ({ label, text }: { readonly label: string; readonly text: string }) => (
  <div className={styles.toCopy}>
    <span className="muted">{label}</span>
    <code className="mono">{text}</code>
    <IconButton label={dialogTexts.copy(label)} onClick={() => void copyText(text)}>
      <Copy aria-hidden />
    </IconButton>
  </div>
)

/** The names that exist in the cluster, keyed by the form field that suggests them. */
interface Suggestions extends Partial<Record<FieldName, readonly string[]>> {
  /** Kafka's APIs, each with the errors that it can return. */
  readonly apis: readonly ApiErrorsView[]
}

function useSuggestions(connection: string): Suggestions {
  // Undefined unless this is the connection to the local cluster. A call whose input is null is skipped.
  const localCluster = useLocalOf(connection)
  const overview = useCall('cluster.overview', localCluster === undefined ? { connection } : null).data
  const clients = useLatest('wire.clients', { connection }).data ?? []
  const access = useCall('access.read', localCluster?.secured === undefined ? null : { connection }).data
  const topics = useTopicNames(connection)
  const groups = useGroupNames(connection)
  return {
    broker: (localCluster?.brokers ?? overview?.brokers ?? []).map(({ brokerId }) => String(brokerId)),
    // The app's own clients are left out.
    client: [...new Set(clients.filter(({ isOwn }) => !isOwn).map(({ clientId }) => clientId))],
    topic: topics,
    group: groups,
    // This field names the group whose coordinator changes.
    coordinator: groups,
    user: access?.users?.map(({ name }) => name) ?? [],
    deny: ['WRITE', 'READ', 'DESCRIBE', 'CREATE'],
    resource: [...['*', ...groups].map(name => `GROUP:${name}`), ...['*', ...topics].map(name => `TOPIC:${name}`)],
    apis: useCall('faults.errors', { connection }).data ?? [],
  }
}

interface FieldProps {
  readonly name: FieldName
  readonly form: FaultForm
  readonly draft: FaultDraft
  readonly suggestions: Suggestions
  readonly onChange: (changed: FaultDraft) => void
}

/** An empty filter field matches all requests. Its option is labelled "all". */
const matchAll = ''

/** The options of a select. Undefined for a free-text field, such as a topic, which may not exist yet. */
function listChoices({ name, form, draft, suggestions: { apis, broker = [] } }: FieldProps): readonly string[] | undefined {
  if (name === 'broker') return needsBroker(form) ? broker : [matchAll, ...broker]
  if (name === 'error') return apis.find(({ api }) => api === draft.api)?.errors ?? []
  if (name !== 'api') return undefined
  // An error fault needs one specific API that can return errors.
  if ('error' in draft) return apis.filter(({ errors }) => errors.length > 0).map(({ api }) => api)
  return [matchAll, ...apis.map(({ api }) => api)]
}

/** Changes the API, and resets the error if the new API cannot return it. */
function withApi(api: string, { draft, suggestions }: FieldProps): FaultDraft {
  const errors = suggestions.apis.find(it => it.api === api)?.errors ?? []
  return draft.error === undefined || errors.includes(draft.error) ? { api } : { api, error: errors[0] ?? '' }
}

/**
 * Limits the fault to one consumer group or one client id. The user can also type the id of a client that has not connected yet.
 * An option's value names the field that it sets, as in `group billing` or `client shop-1`.
 */
function ApplicationField(props: FieldProps) {
  const { draft, suggestions, onChange } = props
  const toOption = (field: 'group' | 'client', name: string) => ({
    value: `${field} ${name}`,
    label: name,
    hint: dialogTexts.kinds[field],
  })
  const listOptions = (field: 'group' | 'client') =>
    (suggestions[field] ?? []).filter(name => name !== '').map(name => toOption(field, name))
  const allOption = { value: dialogTexts.all, label: dialogTexts.all }
  const clientOption = draft.client ? toOption('client', draft.client) : allOption
  const selectedOption = draft.group ? toOption('group', draft.group) : clientOption
  const choose = (value: string) => {
    const parts = /^(?<field>group|client) (?<name>.*)$/s.exec(value)?.groups
    const field = parts?.['field']
    const name = parts?.['name'] ?? ''
    // Most groups never produce, so the default error on Produce would not affect them. Selecting a group switches to Fetch.
    const isProduceError = 'error' in draft && draft.api === 'Produce'
    const apiChange = field === 'group' && isProduceError ? withApi('Fetch', props) : {}
    onChange({ ...apiChange, group: field === 'group' ? name : '', client: field === 'client' ? name : '' })
  }
  return (
    <div className={styles.choice}>
      <span className="muted">{dialogTexts.application}</span>
      <SearchSelect
        label={`${dialogTexts.application}: ${selectedOption.label}`}
        value={selectedOption.value}
        shown={selectedOption.label}
        options={() => [allOption, ...listOptions('group'), ...listOptions('client')]}
        typedOption={text => toOption('client', text)}
        onChange={choose}
        placeholder={dialogTexts.searchApplications}
        nothing={dialogTexts.nothing}
        isWide
      />
    </div>
  )
}

/** Chooses the control for a field. */
function FaultField(props: FieldProps) {
  const { name, draft, suggestions, onChange } = props
  // One control covers both `client` and `group`.
  if (name === 'client') return <ApplicationField {...props} />
  if (name === 'group') return null
  const label = dialogTexts.labels[name]
  const value = draft[name] ?? ''
  const choices = listChoices(props)
  const setValue = (newValue: string) => onChange(name === 'api' ? withApi(newValue, props) : { [name]: newValue })
  // `applied` makes the broker apply a request although it returns the error.
  // A draft has only strings, so the checkbox is stored as `yes` or an empty string.
  if (name === 'applied')
    return <Checkbox label={label} checked={value !== ''} onChange={isSet => setValue(isSet ? 'yes' : '')} />
  if (choices !== undefined) return <ChoiceField label={label} value={value} choices={choices} onChange={setValue} />
  const placeholders: FaultDraft = dialogTexts.placeholders
  const inputProps = { label, value, onChange: setValue, placeholder: placeholders[name] }
  const suggestedNames = suggestions[name]
  return suggestedNames === undefined ? (
    <TextField {...inputProps} />
  ) : (
    <SuggestField {...inputProps} suggestions={suggestedNames} />
  )
}

interface ChoiceFieldProps {
  readonly label: string
  readonly value: string
  readonly choices: readonly string[]
  readonly onChange: (value: string) => void
}

function ChoiceField({ label, value, choices, onChange }: ChoiceFieldProps) {
  const toLabel = (choice: string) => (choice === matchAll ? dialogTexts.all : choice)
  return (
    <div className={styles.choice}>
      <span className="muted">{label}</span>
      <SearchSelect
        label={`${label}: ${toLabel(value)}`}
        value={toLabel(value)}
        shown={toLabel(value)}
        options={() => choices.map(choice => ({ value: toLabel(choice), label: toLabel(choice) }))}
        onChange={chosenLabel => onChange(chosenLabel === dialogTexts.all ? matchAll : chosenLabel)}
        placeholder={dialogTexts.search}
        nothing={dialogTexts.nothing}
      />
    </div>
  )
}
