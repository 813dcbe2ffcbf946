import { useEffect, useRef, useState } from 'react'
import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import type { ConnectorConfig, ConnectorField } from '../../../src-main/contract/views/connect.ts'
import {
  listChangedSettings,
  formatConnectorConfig,
  formatNewConnector,
  normalizeNumericFields,
  parseConnectorConfig,
} from './connector-config.ts'
import type { InitialState } from './connector-config.ts'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useLatestValue } from '../../bridge/use-latest-value.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Dialog } from '../../widgets/dialogs/dialog.tsx'
import { TextArea } from '../../widgets/controls/fields.tsx'
import { FailureText, Loaded } from '../../widgets/display/states.tsx'
import { SubTabs } from '../../widgets/controls/tabs.tsx'
import { texts as common } from '../../widgets/texts.ts'
import { useAction } from '../../widgets/use-action.ts'
import { ConfigForm } from './config-form.tsx'
import styles from './connect.module.css'
import { texts } from './texts.ts'

const words = texts.editor
const modes = (['form', 'text'] as const).map(value => ({ value, label: words.modes[value] }))

interface ConnectorDialogProps {
  readonly connection: string
  /** The connector to edit, or null to create one. */
  readonly connector: string | null
  /** Settings to fill in when the dialog opens. They override the stored ones. */
  readonly preset: ConnectorConfig | undefined
  readonly onSaved: () => Promise<unknown>
  readonly onClose: () => void
}

/** Creates or edits a connector. The form's fields and their errors come from the worker's validation response. */
export function ConnectorDialog(props: ConnectorDialogProps) {
  const { connection, connector, onClose } = props
  const stored = useCall('connect.connector', connector === null ? null : { connection, connector })
  if (connector === null || stored.data !== undefined) return <Editor {...props} stored={stored.data?.config ?? {}} />
  return (
    <Dialog title={words.editTitle(connector)} isOpen onClose={onClose} widthPx={820}>
      <Loaded state={stored}>{() => null}</Loaded>
    </Dialog>
  )
}

type EditorProps = ConnectorDialogProps & { readonly stored: ConnectorConfig }

/** Holds the state of the editor, in which the config is edited either in a form or as text. */
function useEditing({ connection, connector, preset, stored, onSaved, onClose }: EditorProps) {
  const [config, setConfig] = useState<ConnectorConfig>({ ...stored, ...preset })
  /** The config as text, or null while the form is shown. */
  const [text, setText] = useState<string | null>(null)
  /** Kafka Connect's `initial_state` for a new connector, such as STOPPED. It can only be entered in the text. */
  const [initialState, setInitialState] = useState<InitialState | undefined>()
  const [wasSubmitted, setSubmitted] = useState(false)
  const validator = useConfigValidation()
  const name = connector ?? config['name']?.trim() ?? ''
  const request = {
    connection,
    connector: name,
    isNew: connector === null,
    config: normalizeNumericFields(config, validator.fields),
  }
  const problem = findLocalError(text, config, connector)
  const isValidated = validator.checked === JSON.stringify(request)
  const validateIfChanged = () => {
    if (config['connector.class'] && !isValidated) void validator.run(request)
  }
  // Revalidate when the plugin changes, because the worker's response defines the form's fields.
  const latestValidate = useLatestValue(validateIfChanged)
  const plugin = text === null ? config['connector.class'] : undefined
  useEffect(() => void (plugin && latestValidate.current()), [plugin, latestValidate])
  const saving = useAction(async (goal: 'validate' | 'save') => {
    setSubmitted(true)
    const isValid = problem === undefined && (await validator.run(request))
    if (!isValid || goal === 'validate') return
    await bridge.call('connect.save', { ...request, initialState })
    onClose()
    if (connector === null) openPage({ kind: 'connector', connection, connector: name, view: 'tasks' })
    await onSaved()
  })
  const editText = (typed: string) => {
    setText(typed)
    const parsed = parseConnectorConfig(typed)
    if ('problem' in parsed) return
    setConfig(connector === null ? parsed.config : { name: connector, ...parsed.config })
    setInitialState(connector === null ? parsed.initialState : undefined)
  }
  const formatAsText = () =>
    initialState === undefined ? formatConnectorConfig(config) : formatNewConnector(config, initialState)
  const switchMode = (mode: 'form' | 'text') => {
    if (mode === 'text') setText(text ?? (Object.keys(config).length === 0 ? '' : formatAsText()))
    // Text that cannot be parsed stays on screen, and its error is shown.
    else if (text !== null && 'problem' in parseConnectorConfig(text)) setSubmitted(true)
    else setText(null)
  }
  const changed = connector === null ? [] : listChangedSettings(stored, request.config)
  return {
    config,
    setConfig,
    text,
    type: editText,
    show: switchMode,
    wasSubmitted,
    validator,
    isValidated,
    check: validateIfChanged,
    problem,
    saving,
    changed,
    initialState,
  }
}

type Editing = ReturnType<typeof useEditing>

/** Returns the first error that can be detected without calling the worker. */
function findLocalError(text: string | null, config: ConnectorConfig, connector: string | null): string | undefined {
  const parsed = parseConnectorConfig(text ?? '')
  if ('problem' in parsed) return parsed.problem
  if (connector !== null && parsed.initialState !== undefined) return words.stateOfNew
  const { name = '', 'connector.class': plugin } = config
  if (!plugin) return words.pluginMissing
  if (connector === null) return name.trim() === '' ? words.nameMissing : undefined
  return name === connector ? undefined : words.otherName(name)
}

function Editor(props: EditorProps) {
  const { connection, connector, stored, onClose } = props
  const editing = useEditing(props)
  const { config, text, validator, saving, wasSubmitted } = editing
  return (
    <Dialog
      title={connector === null ? texts.add : words.editTitle(connector)}
      isOpen
      onClose={onClose}
      widthPx={820}
      onSubmit={() => void saving.run('save')}
      note={<ValidationStatus {...editing} />}
      actions={
        <>
          <Button onClick={() => void saving.run('validate')}>{words.check}</Button>
          <Button onClick={onClose}>{common.cancel}</Button>
          <Button tone="primary" submits>
            {connector === null ? words.create : words.save}
          </Button>
        </>
      }
    >
      <div className={styles.editor}>
        <SubTabs label={words.modesLabel} tabs={modes} value={text === null ? 'form' : 'text'} onChange={editing.show} />
        {editing.initialState !== undefined && <p className="muted">{words.startsAs(editing.initialState)}</p>}
        {text === null ? (
          <ConfigForm
            connection={connection}
            config={config}
            stored={stored}
            isNew={connector === null}
            fields={validator.fields}
            initialSearch={initialSearchFor(props.preset ?? {})}
            showsMissing={wasSubmitted || connector !== null}
            onChange={editing.setConfig}
            onFieldBlur={editing.check}
          />
        ) : (
          <TextMode {...editing} />
        )}
      </div>
    </Dialog>
  )
}

/** Returns the search text that narrows the form to the preset's settings. */
const initialSearchFor = (preset: ConnectorConfig): string =>
  ['errors.', 'key.converter', 'value.converter'].find(start => Object.keys(preset).some(name => name.startsWith(start))) ?? ''

const TextMode = ({ text, type: editText, validator, isValidated }: Editing) => (
  <>
    <TextArea
      label={words.text}
      hideLabel
      hint={words.textHint}
      className="mono"
      rows={16}
      value={text ?? ''}
      onChange={editText}
    />
    {isValidated && (
      <ul className="bad">
        {validator.fields
          .filter(({ errors }) => errors.length > 0)
          .map(({ name, errors }) => (
            <li key={name}>
              <code>{name}</code>: {errors[0]}
            </li>
          ))}
      </ul>
    )}
  </>
)

function ValidationStatus({ wasSubmitted, problem, validator, isValidated, saving, changed }: Editing) {
  const failure = saving.failure ?? validator.failure
  const errorCount = isValidated ? validator.fields.filter(({ errors }) => errors.length > 0).length : 0
  const renderStatus = (tone: string, text: string) => (
    <span className={`${tone} ${styles.verdict}`} role="status">
      {text}
    </span>
  )
  if (wasSubmitted && problem !== undefined) return renderStatus('bad', problem)
  if (validator.isRunning || saving.isRunning) return renderStatus('muted', words.checking)
  if (failure !== undefined) return <FailureText failure={failure} />
  if (errorCount > 0) return wasSubmitted ? renderStatus('bad', words.problems(errorCount)) : null
  if (changed.length > 0) return renderStatus('muted', `${isValidated ? `${words.fine} ` : ''}${words.changed(changed)}`)
  return isValidated && problem === undefined ? renderStatus('good', words.fine) : null
}

interface ValidationState {
  /** The fields from the last successful validation. */
  readonly fields: readonly ConnectorField[]
  /** The request that `fields` belongs to, as JSON. */
  readonly checked: string
  readonly isRunning: boolean
  readonly failure: Failure | undefined
}

interface ConfigValidator extends ValidationState {
  /** Cancels any validation in progress. Resolves to true if the config is valid. */
  readonly run: (request: InputOf<'connect.validate'>) => Promise<boolean>
}

/** Never validate on each keystroke: a connector may log in to its database to validate, and wrong passwords can lock the account. */
function useConfigValidation(): ConfigValidator {
  const [state, setState] = useState<ValidationState>({ fields: [], checked: '', isRunning: false, failure: undefined })
  const running = useRef<AbortController | undefined>(undefined)
  useEffect(() => () => running.current?.abort(), [])
  const run = async (request: InputOf<'connect.validate'>) => {
    running.current?.abort()
    const abort = new AbortController()
    running.current = abort
    setState(before => ({ ...before, isRunning: true }))
    try {
      const { fields } = await bridge.call('connect.validate', request, abort.signal)
      if (abort.signal.aborted) return false
      setState({ fields, checked: JSON.stringify(request), isRunning: false, failure: undefined })
      return fields.every(({ errors }) => errors.length === 0)
    } catch (error) {
      if (!abort.signal.aborted) setState(before => ({ ...before, isRunning: false, failure: failureOf(error) }))
      return false
    }
  }
  return { ...state, run }
}
