// The controls of the fault dialog. Each kind of fault has a `form`, and its `draft` has a string for each of the form's fields and for no
// others. For example, the draft `{ api: 'Produce', error: 'NOT_ENOUGH_REPLICAS', topic: '', … }` makes all Produce requests fail.
import { type FaultDraft, type FieldName, type FaultForm, needsBroker } from './fault-forms.ts'
import styles from './faults.module.css'
import { texts } from './texts.ts'
import { Checkbox, TextField } from '../../widgets/controls/fields.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { SuggestField } from '../../widgets/controls/suggest-field.tsx'
import type { FaultSuggestions } from './use-fault-suggestions.ts'

const dialogTexts = texts.add

interface FieldProps {
  readonly name: FieldName
  readonly form: FaultForm
  readonly draft: FaultDraft
  readonly suggestions: FaultSuggestions
  readonly onChange: (changed: FaultDraft) => void
}

/** Chooses the control for a field. */
export function FaultField(props: FieldProps) {
  const { name, draft, suggestions, onChange } = props
  // One control covers both `client` and `group`.
  if (name === 'client') return <ApplicationField {...props} />
  if (name === 'group') return null
  const label = dialogTexts.labels[name]
  const value = draft[name] ?? ''
  const choices = listChoices(props)
  const setValue = (newValue: string) => onChange(name === 'api' ? buildApiChange(newValue, props) : { [name]: newValue })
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

const injectsError = (draft: FaultDraft): boolean => 'error' in draft

/** An empty filter field matches all requests. Its option is labelled "all". */
const matchAll = ''

/** The options of a select. Undefined for a free-text field, such as a topic, which may not exist yet. */
function listChoices({ name, form, draft, suggestions }: FieldProps): readonly string[] | undefined {
  const { apis, broker: brokerIds = [] } = suggestions
  if (name === 'broker') return needsBroker(form) ? brokerIds : [matchAll, ...brokerIds]
  if (name === 'error') return apis.find(({ api }) => api === draft.api)?.errors ?? []
  if (name !== 'api') return undefined
  // An error fault needs one specific API that can return errors.
  if (injectsError(draft)) return apis.filter(({ errors }) => errors.length > 0).map(({ api }) => api)
  return [matchAll, ...apis.map(({ api }) => api)]
}

/** Returns the fields to change for a new API. If that API cannot return the draft's error, its first error is chosen instead. */
function buildApiChange(api: string, { draft, suggestions }: FieldProps): FaultDraft {
  const errors = suggestions.apis.find(it => it.api === api)?.errors ?? []
  const needsOtherError = draft.error !== undefined && !errors.includes(draft.error)
  return needsOtherError ? { api, error: errors[0] ?? '' } : { api }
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

/** The option for a group or a client id. Its value names the field that it sets, as in `group billing` or `client shop-1`. */
const toApplicationOption = (field: 'group' | 'client', name: string) => ({
  value: `${field} ${name}`,
  label: name,
  hint: dialogTexts.kinds[field],
})
const allApplicationsOption = { value: dialogTexts.all, label: dialogTexts.all }

/** Returns the fields to change when the user chooses an option. The option "all" clears both `group` and `client`. */
function buildApplicationChange(optionValue: string, props: FieldProps): FaultDraft {
  if (optionValue.startsWith('client ')) return { group: '', client: optionValue.slice('client '.length) }
  if (!optionValue.startsWith('group ')) return { group: '', client: '' }
  // Most groups never produce, so the default error on Produce would not affect them. Selecting a group switches to Fetch.
  const isProduceError = injectsError(props.draft) && props.draft.api === 'Produce'
  const apiChange = isProduceError ? buildApiChange('Fetch', props) : {}
  return { ...apiChange, group: optionValue.slice('group '.length), client: '' }
}

/** Limits the fault to one consumer group or one client id. The user can also type the id of a client that has not connected yet. */
function ApplicationField(props: FieldProps) {
  const { draft, suggestions, onChange } = props
  const listOptions = (field: 'group' | 'client') =>
    (suggestions[field] ?? []).filter(name => name !== '').map(name => toApplicationOption(field, name))
  const clientOption = draft.client ? toApplicationOption('client', draft.client) : allApplicationsOption
  const selectedOption = draft.group ? toApplicationOption('group', draft.group) : clientOption
  return (
    <div className={styles.choice}>
      <span className="muted">{dialogTexts.application}</span>
      <SearchSelect
        label={`${dialogTexts.application}: ${selectedOption.label}`}
        value={selectedOption.value}
        shown={selectedOption.label}
        options={() => [allApplicationsOption, ...listOptions('group'), ...listOptions('client')]}
        typedOption={text => toApplicationOption('client', text)}
        onChange={value => onChange(buildApplicationChange(value, props))}
        placeholder={dialogTexts.searchApplications}
        nothing={dialogTexts.nothing}
        isWide
      />
    </div>
  )
}
