import { useState } from 'react'
import { X } from 'lucide-react'
import { hasSecretName, hiddenSecret } from '../../../src-main/shared/connector-secrets.ts'
import type { ConnectorConfig, ConnectorField } from '../../../src-main/contract/views/connect.ts'
import { groupFields, isNumberField } from './connector-config.ts'
import { useCall } from '../../bridge/use-call.ts'
import { valueMeaning } from '../../common/configs/config-value-text.ts'
import { plainSetting } from '../../common/configs/typed-setting.ts'
import { Button, IconButton } from '../../widgets/controls/button.tsx'
import { Checkbox, TextField } from '../../widgets/controls/fields.tsx'
import { SearchSelect } from '../../widgets/controls/search-select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { SuggestField } from '../../widgets/controls/suggest-field.tsx'
import { pluginName } from './connector-state.ts'
import styles from './connect.module.css'
import { texts } from './texts.ts'

const words = texts.editor

interface ConfigFormProps {
  readonly connection: string
  readonly isNew: boolean
  readonly config: ConnectorConfig
  /** The saved config, before any edits. */
  readonly stored: ConnectorConfig
  /** The settings that the connector's plugin defines, with the worker's validation errors. */
  readonly fields: readonly ConnectorField[]
  /** False until the user tries to save, so that a new form shows no errors for its empty fields. */
  readonly showsMissing: boolean
  readonly initialSearch: string
  readonly onChange: (config: ConnectorConfig) => void
  /** Called when a field loses focus. */
  readonly onFieldBlur: () => void
}

/** The form for a Kafka Connect connector's config. It shows the important settings at first, and the others on request. */
export function ConfigForm(props: ConfigFormProps) {
  const { config, fields, onChange } = props
  // The settings that the user has configured, edited or added. They stay visible even while they are empty.
  const [touched, setTouched] = useState<ReadonlySet<string>>(new Set(Object.keys(config)))
  const [searchText, setSearchText] = useState(props.initialSearch)
  const [showsAll, setShowsAll] = useState(false)
  const touch = (name: string) => setTouched(new Set([...touched, name]))
  /** Undefined removes the setting. */
  const set = (name: string, value: string | undefined) => {
    const { [name]: _oldValue, ...others } = config
    touch(name)
    onChange(value === undefined ? others : { ...config, [name]: value })
  }
  const searchedName = searchText.trim()
  // A name that the plugin does not define can be added as a custom setting.
  const isAddable = /^\S+$/.test(searchedName) && !touched.has(searchedName) && !fields.some(({ name }) => name === searchedName)
  return (
    <>
      {props.isNew && <NameAndPluginFields {...props} set={set} />}
      {config['connector.class'] === undefined ? (
        <p className="muted">{words.begin}</p>
      ) : (
        <div className={styles.row}>
          <div className="grow">
            <TextField
              label={words.find}
              placeholder={words.find}
              hideLabel={true}
              type="search"
              value={searchText}
              onChange={setSearchText}
              onKeyDown={event => event.key === 'Enter' && event.preventDefault()}
            />
          </div>
          {isAddable && <Button onClick={() => touch(searchedName)}>{words.addSetting(searchedName)}</Button>}
          {fields.length > 0 && <Checkbox label={words.all(fields.length)} checked={showsAll} onChange={setShowsAll} />}
        </div>
      )}
      {groupFields(fields, { touched, find: searchText, showsAll }).map(([title, group]) => (
        <fieldset key={title} className={styles.group}>
          <legend>{title}</legend>
          {group.map(field => (
            <Setting key={field.name} {...props} field={field} set={set} />
          ))}
        </fieldset>
      ))}
    </>
  )
}

type FieldProps = ConfigFormProps & { readonly set: (name: string, value: string | undefined) => void }

function NameAndPluginFields({ connection, config, fields, showsMissing, set, onFieldBlur }: FieldProps) {
  const plugins = useCall('connect.plugins', { connection })
  const pluginClass = config['connector.class']
  const shown = pluginClass === undefined ? words.choosePlugin : pluginName(pluginClass)
  const options = plugins.data?.map(it => ({ value: it.className, label: pluginName(it.className), hint: it.type })) ?? []
  return (
    <div className={styles.identity}>
      <TextField
        label={words.name}
        mono
        value={config['name'] ?? ''}
        onChange={name => set('name', name)}
        onBlur={onFieldBlur}
        error={showsMissing ? fields.find(({ name }) => name === 'name')?.errors[0] : undefined}
      />
      <SearchSelect
        label={`${words.plugin}: ${shown}`}
        value={pluginClass ?? ''}
        shown={shown}
        // A worker lists a plugin once for each version.
        options={() => [...new Map(options.map(it => [it.value, it])).values()]}
        onChange={plugin => set('connector.class', plugin)}
        placeholder={words.findPlugin}
        nothing={words.noPlugin}
      />
      {plugins.failure !== undefined && <FailureText failure={plugins.failure} />}
    </div>
  )
}

function Setting({ field, config, stored, showsMissing, set, onFieldBlur }: FieldProps & { readonly field: ConnectorField }) {
  const { name, type, documentation } = field
  const value = config[name]
  const isSecret = type === 'PASSWORD' || hasSecretName(name)
  // A saved secret is never sent to the UI. `hiddenSecret` takes its place, and means that the secret stays unchanged.
  const isSavedSecret = value === hiddenSecret
  const valueWhenCleared = stored[name] === hiddenSecret ? hiddenSecret : undefined
  const choices = type === 'BOOLEAN' ? ['true', 'false'] : field.recommended
  // Explains a number in readable units, such as a duration for a value in milliseconds.
  const meaning = isNumberField(field)
    ? valueMeaning(name, value === undefined ? field.defaultValue : plainSetting(name, value))
    : null
  // A single-line input would drop the line breaks in a query or a certificate.
  const isMultiline = value?.includes('\n') === true
  return (
    <div className={styles.setting}>
      <div>
        <code>{name}</code> {field.isRequired && <span className="faint">{words.required}</span>}
        <p className={styles.about} title={documentation}>
          {documentation}
        </p>
      </div>
      <SuggestField
        label={name}
        hideLabel
        mono
        readOnly={isMultiline}
        {...(isSecret ? { type: 'password', autoComplete: 'new-password' } : {})}
        suggestions={isSecret || isMultiline ? [] : [...new Set(choices)]}
        value={isSavedSecret ? '' : (value ?? '')}
        placeholder={isSavedSecret ? words.kept : (field.defaultValue ?? '')}
        hint={isMultiline ? words.severalLines : (meaning ?? undefined)}
        error={value === undefined && !showsMissing ? undefined : field.errors[0]}
        onChange={text => set(name, text === '' ? valueWhenCleared : text)}
        onBlur={onFieldBlur}
      />
      {value !== undefined && (
        <IconButton label={words.remove(name)} onClick={() => set(name, undefined)}>
          <X aria-hidden />
        </IconButton>
      )}
    </div>
  )
}
