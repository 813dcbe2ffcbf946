// The dialog that edits one server property of the local brokers. The value is validated here as the user types, and again by the main
// process before it is saved. A property that was set on the command line cannot be changed here.
import { useState } from 'react'
import type { ServerPropertyView } from '../../../src-main/contract/views/local-cluster.ts'
import { bridge } from '../../bridge/bridge.ts'
import { boundsText, configError } from '../../common/configs/config-rules.ts'
import { readableValue, valueMeaning } from '../../common/configs/config-value-text.ts'
import { plainSetting } from '../../common/configs/typed-setting.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Facts } from '../../widgets/layout/layout.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { useAction } from '../../widgets/use-action.ts'
import { texts } from './texts.ts'

const words = texts.properties
const { fixed: commandLineNote, whenTaken: nextStartNote } = words

interface ServerPropertyDialogProps {
  readonly property: ServerPropertyView
  readonly onClose: () => void
}

export function ServerPropertyDialog({ property, onClose }: ServerPropertyDialogProps) {
  const { name, source } = property
  const [typed, setTyped] = useState(property.value ?? '')
  const error = configError(property, typed)
  // An amount that was typed with a unit is converted to the plain number that Kafka expects.
  const value = plainSetting(name, typed)
  const isSetOnCommandLine = source === 'command-line'
  // Only a value that was saved in the settings can be reset to its default.
  const canReset = source === 'settings'
  const { run: save, failure } = useAction(async (change: { set?: Record<string, string>; reset?: string[] }) => {
    await bridge.call('local.setProperties', change)
    onClose()
  })
  const isUnchanged = value === property.value
  return (
    <FormDialog
      title={words.editTitle(name)}
      isOpen
      onClose={onClose}
      onSubmit={() => void save({ set: { [name]: value } })}
      failure={failure}
      note={canReset && <Button onClick={() => void save({ reset: [name] })}>{words.backToDefault}</Button>}
      action={words.save}
      disabled={isSetOnCommandLine || isUnchanged || error !== undefined}
    >
      <p className="muted">{property.documentation}</p>
      <ValueField property={property} value={typed} error={error} onChange={setTyped} />
      <Facts
        facts={[
          [words.defaultValue, readableValue(name, property.defaultValue)],
          [words.allowed, property.choices === null ? boundsText(property) : property.choices.join(', ')],
        ]}
      />
      <span className="faint">{isSetOnCommandLine ? commandLineNote : nextStartNote}</span>
    </FormDialog>
  )
}

interface ValueFieldProps {
  readonly property: ServerPropertyView
  readonly value: string
  readonly error: string | undefined
  readonly onChange: (value: string) => void
}

/** Shows a dropdown if the value is exactly one of a fixed set of choices, and otherwise a text field. */
function ValueField({ property, value, error, onChange }: ValueFieldProps) {
  const { name, choices, type } = property
  if (choices !== null && type !== 'list' && choices.includes(value))
    return (
      <Select
        label={name}
        value={value}
        options={choices.map(choice => ({ value: choice, label: choice }))}
        onChange={onChange}
      />
    )
  // The hint explains the number, for example as a duration or a size.
  const hint = valueMeaning(name, plainSetting(name, value)) ?? undefined
  return <TextField label={name} hideLabel mono autoFocus value={value} error={error} hint={hint} onChange={onChange} />
}
