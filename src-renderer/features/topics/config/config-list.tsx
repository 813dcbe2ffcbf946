import { useState } from 'react'
import { RotateCcw } from 'lucide-react'
import type { ConfigDefinition } from '../../../../src-main/contract/views/topics.ts'
import { IconButton } from '../../../widgets/controls/button.tsx'
import { classes } from '../../../widgets/classes.ts'
import { Checkbox, TextField } from '../../../widgets/controls/fields.tsx'
import { ConfigField } from './config-field.tsx'
import { boundsText } from '../../../common/configs/config-rules.ts'
import styles from '../topics.module.css'
import { texts } from './config-texts.ts'

const words = texts.config

export interface ConfigListProps {
  readonly definitions: readonly ConfigDefinition[]
  /** The properties that the user has changed, by name. All others keep their default. */
  readonly values: Readonly<Record<string, string>>
  readonly errors: Readonly<Record<string, string>>
  readonly onChange: (values: Readonly<Record<string, string>>) => void
}

/** A searchable list of all topic properties, with the changed ones highlighted. */
export function ConfigList({ definitions, values, errors, onChange }: ConfigListProps) {
  const [searchText, setSearchText] = useState('')
  const [onlyChanged, setOnlyChanged] = useState(false)
  const searchWords = searchText.toLowerCase().split(/\s+/).filter(Boolean)
  const shownDefinitions = definitions.filter(({ name, documentation }) => {
    const searchedText = `${name} ${documentation}`.toLowerCase()
    return (!onlyChanged || values[name] !== undefined) && searchWords.every(word => searchedText.includes(word))
  })
  const setValue = (name: string, value: string | undefined) => {
    const { [name]: _before, ...others } = values
    onChange(value === undefined ? others : { ...others, [name]: value })
  }
  const changedCount = Object.keys(values).length
  return (
    <section aria-label={words.section} className={styles.form}>
      <div className={styles.sectionHead}>
        <h3>{words.section}</h3>
        <span className="muted" role="status">
          {changedCount === 0 ? words.allDefault : words.changed(changedCount)}
        </span>
        <span className="grow" />
        {changedCount > 0 && <Checkbox label={words.onlyChanged} checked={onlyChanged} onChange={setOnlyChanged} />}
        <TextField
          label={words.search}
          hideLabel
          type="search"
          placeholder={words.searchPlaceholder}
          value={searchText}
          onChange={setSearchText}
        />
      </div>
      <div className={styles.configs} tabIndex={-1}>
        {shownDefinitions.map(definition => (
          <ConfigLine
            key={definition.name}
            definition={definition}
            value={values[definition.name]}
            error={errors[definition.name]}
            onChange={value => setValue(definition.name, value)}
          />
        ))}
        {shownDefinitions.length === 0 && <p className={`${styles.config} muted`}>{words.noMatch}</p>}
      </div>
    </section>
  )
}

interface ConfigLineProps {
  readonly definition: ConfigDefinition
  readonly value: string | undefined
  readonly error: string | undefined
  readonly onChange: (value: string | undefined) => void
}

function ConfigLine({ definition, value, error, onChange }: ConfigLineProps) {
  const { name, documentation, defaultValue } = definition
  return (
    <div className={classes(styles.config, value !== undefined && styles.changed)}>
      <div>
        <div className={styles.configHead}>
          <span className={styles.configName}>{name}</span>
          <span className="faint">{boundsText(definition)}</span>
          {value !== undefined && (
            <IconButton label={words.resetNamed(name)} onClick={() => onChange(undefined)}>
              <RotateCcw aria-hidden />
            </IconButton>
          )}
        </div>
        <p className={styles.configDoc}>{documentation}</p>
      </div>
      <ConfigField rule={definition} value={value} fallback={defaultValue} error={error} onChange={onChange} />
    </div>
  )
}
