import type { ForecastSetting } from '../../../../src-main/contract/views/forecast.ts'
import { editableValue } from '../../../common/configs/typed-setting.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { Select } from '../../../widgets/controls/select.tsx'
import { texts } from './texts.ts'
import type { ParsedSettings, TypedSettings } from './what-if-settings.ts'
import styles from './what-if.module.css'

const words = texts.whatIf

const policies = ['delete', 'compact', 'compact,delete'] as const
const deletionNames = ['retention.ms', 'retention.bytes']
const segmentNames = ['segment.ms', 'segment.bytes']
const compactionNames = ['min.cleanable.dirty.ratio', 'min.compaction.lag.ms', 'max.compaction.lag.ms', 'delete.retention.ms']

export interface WhatIfProps {
  readonly current: readonly ForecastSetting[]
  /** The text that the user has typed, by config name. */
  readonly typed: TypedSettings
  /** The result of parsing `typed`: the values that differ from the current ones, and the errors. */
  readonly parsed: ParsedSettings
  /** Why the settings cannot be applied, if so. They can still be tried out. */
  readonly readOnly: string | undefined
  readonly onType: (name: string, text: string) => void
  readonly onClear: () => void
  readonly onReview: () => void
}

/** A form for trying out a topic's configs in its storage forecast. Nothing changes until they are reviewed and applied. */
export function WhatIf({ current, typed, parsed, readOnly, onType, onClear, onReview }: WhatIfProps) {
  const findCurrentValue = (name: string) => current.find(it => it.name === name)?.value ?? null
  const policy = typed['cleanup.policy'] ?? findCurrentValue('cleanup.policy') ?? 'delete'
  const fieldNames = [
    ...(policy.includes('delete') ? deletionNames : []),
    ...segmentNames,
    ...(policy.includes('compact') ? compactionNames : []),
  ]
  const changedCount = Object.keys(parsed.changed).length
  const policyOptions = [...new Set([...policies, findCurrentValue('cleanup.policy') ?? 'delete'])].filter(it => it !== '')
  return (
    <form
      className={styles.whatIf}
      aria-label={words.title}
      onSubmit={event => {
        event.preventDefault()
        if (changedCount > 0 && readOnly === undefined) onReview()
      }}
    >
      <h3>{words.title}</h3>
      <div className={styles.settings}>
        <span className="mono">cleanup.policy</span>
        <Select
          label="cleanup.policy"
          className={styles.policy ?? ''}
          value={policy}
          options={policyOptions.map(value => ({ value, label: value }))}
          onChange={value => onType('cleanup.policy', value)}
        />
        {fieldNames.map(name => (
          <SettingField
            key={name}
            name={name}
            text={typed[name] ?? editableValue(name, findCurrentValue(name))}
            parsed={parsed}
            onType={onType}
          />
        ))}
      </div>
      <div className={styles.whatIfFoot}>
        {changedCount === 0 ? (
          <span className="muted">{words.hint}</span>
        ) : (
          <>
            <Button onClick={onClear}>{words.clear}</Button>
            <Button tone="primary" submits disabledReason={readOnly}>
              {words.review(changedCount)}
            </Button>
          </>
        )}
      </div>
    </form>
  )
}

interface SettingFieldProps {
  readonly name: string
  readonly text: string
  readonly parsed: ParsedSettings
  readonly onType: (name: string, text: string) => void
}

function SettingField({ name, text, parsed, onType }: SettingFieldProps) {
  const isChanged = parsed.changed[name] !== undefined
  return (
    <>
      <span className={isChanged ? `mono ${styles.triedName}` : 'mono'} aria-hidden>
        {name}
      </span>
      <TextField
        label={name}
        hideLabel
        value={text}
        error={parsed.problems[name]}
        onChange={next => onType(name, next)}
        onFocus={event => event.target.select()}
      />
    </>
  )
}
