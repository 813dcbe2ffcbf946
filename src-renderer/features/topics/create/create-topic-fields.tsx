// The main fields of the form that creates a topic: the name, the presets, the partition count, the replication factor, and the configs
// that are most commonly changed. The form holds the texts as typed, and its `configs` has only the overridden properties.
import type { ConfigDefinition } from '../../../../src-main/contract/views/topics.ts'
import { listItems } from '../../../common/configs/config-rules.ts'
import { Select } from '../../../widgets/controls/select.tsx'
import { readableValue } from '../../../common/configs/config-value-text.ts'
import { TextField } from '../../../widgets/controls/fields.tsx'
import {
  findTopicPreset,
  topicPresets,
  applyPreset,
  type CreateForm,
  type FormErrors,
  type TopicPreset,
  checkTopicName,
} from './create-form.ts'
import styles from '../topics.module.css'
import { texts } from '../texts.ts'

const words = texts.create

interface FieldsProps {
  readonly form: CreateForm
  readonly errors: FormErrors
  /** The names of existing topics. */
  readonly known: readonly string[]
  /** The cluster's topic properties, with their defaults. */
  readonly definitions: readonly ConfigDefinition[]
  readonly onChange: (form: CreateForm) => void
}

export function CreateTopicFields({ form, errors, known, definitions, onChange }: FieldsProps) {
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
        <CommonSettings form={form} errors={errors} definitions={definitions} onChange={onChange} />
      </div>
    </>
  )
}

/** A button for each preset, which fills in the configs for a common kind of topic. */
const Presets = ({ form, onChange }: Pick<FieldsProps, 'form' | 'onChange'>) => (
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

/** The most commonly changed settings. They are labeled by their effect rather than by their name. */
const commonSettings = ['retention.ms', 'retention.bytes', 'min.insync.replicas'] as const

const policyOptions = Object.entries(words.policies).map(([value, label]) => ({ value, label, hint: value }))

function CommonSettings({ form, errors, definitions, onChange }: Omit<FieldsProps, 'known'>) {
  // An empty text removes the override, so that the default applies.
  const setConfig = (name: string, text: string) => {
    const { [name]: _before, ...others } = form.configs
    onChange({ ...form, configs: text === '' ? others : { ...others, [name]: text } })
  }
  const findDefault = (name: string) => definitions.find(definition => definition.name === name)?.defaultValue ?? null
  const fields = commonSettings.map(name => (
    <TextField
      key={name}
      label={words.mainSettings[name]}
      value={form.configs[name] ?? ''}
      placeholder={readableValue(name, findDefault(name))}
      error={errors.configs[name]}
      hint={chooseHint(name, form)}
      onChange={text => setConfig(name, text)}
    />
  ))
  const policyText = form.configs['cleanup.policy'] ?? findDefault('cleanup.policy') ?? 'delete'
  // The list is sorted, so that `delete,compact` selects the option `compact,delete`.
  const policy = listItems(policyText).toSorted().join(',')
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
          options={policyOptions}
          onChange={next => setConfig('cleanup.policy', next)}
        />
      </div>
      {fields}
    </>
  )
}

/** Kafka deletes only whole segments, so the hint for the retention time mentions `segment.ms` if the form sets it. */
function chooseHint(name: (typeof commonSettings)[number], form: CreateForm): string {
  const segmentMs = form.configs['segment.ms']
  if (name === 'retention.ms' && segmentMs !== undefined) return words.segmentHint(readableValue('segment.ms', segmentMs))
  return words.mainSettingHints[name]
}
