import { useState } from 'react'
import { Plus } from 'lucide-react'
import type { NewField, SchemaType } from '../../../src-main/contract/views/registry.ts'
import { bridge } from '../../bridge/bridge.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { FormDialog } from '../../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../../widgets/controls/fields.tsx'
import { Select } from '../../widgets/controls/select.tsx'
import { FailureText } from '../../widgets/display/states.tsx'
import { useAction } from '../../widgets/use-action.ts'
import { texts } from './texts.ts'
import styles from './schemas.module.css'

const words = texts.addField
const typeOptions = (['text', 'integer', 'number', 'boolean'] as const).map(value => ({ value, label: words.types[value] }))

interface AddFieldProps {
  readonly draft: { readonly connection: string; readonly type: SchemaType; readonly schema: string }
  /** Called with the new text of the schema. */
  readonly onAdded: (schema: string) => void
}

/** A button that opens a dialog for adding an optional field to the schema that is being edited, whatever its format. */
export function AddField(props: AddFieldProps) {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <Button tone="quiet" onClick={() => setOpen(true)}>
        <Plus aria-hidden />
        {words.title}
      </Button>
      {isOpen && <AddFieldDialog {...props} onClose={() => setOpen(false)} />}
    </>
  )
}

function AddFieldDialog({ draft, onAdded, onClose }: AddFieldProps & { readonly onClose: () => void }) {
  const [name, setName] = useState('')
  const [type, setType] = useState<NewField['type']>('text')
  const { run, failure } = useAction(async () => {
    onAdded(await bridge.call('registry.addField', { ...draft, field: { name: name.trim(), type } }))
    onClose()
  })
  return (
    <FormDialog
      title={words.title}
      isOpen
      onClose={onClose}
      onSubmit={() => void run()}
      action={words.title}
      disabled={name.trim() === ''}
    >
      <div className={styles.form}>
        <TextField label={words.name} hint={words.hint} value={name} onChange={setName} mono />
        <Select label={words.type} value={type} options={typeOptions} onChange={setType} />
        {failure !== undefined && <FailureText failure={failure} />}
      </div>
    </FormDialog>
  )
}
