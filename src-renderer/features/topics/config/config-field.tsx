import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { listItems, type ConfigRule } from '../../../common/configs/config-rules.ts'
import { readableValue, valueMeaning } from '../../../common/configs/config-value-text.ts'
import { plainSetting } from '../../../common/configs/typed-setting.ts'
import styles from '../topics.module.css'
import { texts } from './config-texts.ts'

export interface ConfigFieldProps {
  /** The config property's name, type and allowed values. */
  readonly rule: ConfigRule
  /** Undefined if the property is not set, in which case `fallback` applies. */
  readonly value: string | undefined
  /** The value that the topic inherits if the property is not set. */
  readonly fallback: string | null
  readonly error: string | undefined
  readonly onChange: (value: string | undefined) => void
  readonly autoFocus?: boolean
}

/** The input for a topic's config property: a select or checkboxes if it has a fixed set of values, and otherwise a text field. */
export function ConfigField(props: ConfigFieldProps) {
  const { rule, value, fallback, error, onChange } = props
  if (rule.choices !== null && rule.type === 'list') return <MultipleChoice {...props} choices={rule.choices} />
  if (rule.choices !== null) return <SingleChoice {...props} choices={rule.choices} />
  // The user may type a unit, so `plainSetting` converts `7d` to 604800000. The hint shows that value in readable form: "7 days".
  const effectiveValue = value === undefined ? fallback : plainSetting(rule.name, value)
  const meaning = valueMeaning(rule.name, effectiveValue)
  return (
    <TextField
      label={rule.name}
      hideLabel
      mono
      autoFocus={props.autoFocus}
      value={value ?? ''}
      placeholder={fallback === null || fallback === '' ? readableValue(rule.name, '') : fallback}
      error={error}
      hint={meaning ?? undefined}
      onChange={text => onChange(text === '' ? undefined : text)}
    />
  )
}

/** The value of the option that unsets the property. The NUL character keeps it apart from all real values. */
const notSet = '\u0000not set'

function SingleChoice({ rule, value, fallback, choices, onChange }: ConfigFieldProps & { readonly choices: readonly string[] }) {
  const options = [
    { value: notSet, label: readableValue(rule.name, fallback), hint: texts.config.inherited },
    ...choices.map(choice => ({ value: choice, label: choice })),
  ]
  return (
    <Select
      label={rule.name}
      className={styles.wide ?? ''}
      value={value ?? notSet}
      options={options}
      onChange={next => onChange(next === notSet ? undefined : next)}
    />
  )
}

function MultipleChoice({
  rule,
  value,
  fallback,
  choices,
  error,
  onChange,
}: ConfigFieldProps & { readonly choices: readonly string[] }) {
  const chosen = listItems(value ?? fallback ?? '')
  const toggle = (toggledChoice: string, isOn: boolean) =>
    onChange(choices.filter(choice => (choice === toggledChoice ? isOn : chosen.includes(choice))).join(','))
  return (
    <div role="group" aria-label={rule.name} className={styles.choices}>
      {choices.map(choice => (
        <Checkbox key={choice} label={choice} checked={chosen.includes(choice)} onChange={isOn => toggle(choice, isOn)} />
      ))}
      {error !== undefined && (
        <span className="bad" role="alert">
          {error}
        </span>
      )}
    </div>
  )
}
