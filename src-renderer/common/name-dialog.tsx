import { type ReactNode, useState } from 'react'
import { savedNameCharsMax } from '../../src-main/contract/limits.ts'
import { FormDialog } from '../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../widgets/controls/fields.tsx'
import { useAction } from '../widgets/use-action.ts'
import { texts } from './texts.ts'

const words = texts.nameDialog

interface NameDialogProps {
  /** The dialog's title, which is also the label of its button. */
  readonly title: string
  readonly initial: string
  readonly hint?: string | undefined
  /** If saving under this name replaces an entry, returns the button's label and a hint. */
  readonly describeReplacement?: (name: string) => { readonly action: string; readonly hint: string } | undefined
  /** Saves under the entered name. The dialog closes if it succeeds. */
  readonly run: (name: string) => Promise<void>
  readonly onClose: () => void
  readonly children?: ReactNode
}

/** Asks for the name under which to save something. */
export function NameDialog({ title, initial, hint, describeReplacement, run, onClose, children }: NameDialogProps) {
  const [text, setText] = useState(initial)
  const name = text.trim()
  const replacement = describeReplacement?.(name)
  const submit = useAction(() => run(name).then(onClose))
  return (
    <FormDialog
      title={title}
      isOpen
      onClose={onClose}
      action={replacement?.action ?? title}
      hasCancel={false}
      disabledReason={name === '' ? words.missing : undefined}
      failure={submit.failure}
      onSubmit={() => void submit.run()}
    >
      <TextField
        label={words.name}
        value={text}
        onChange={setText}
        maxLength={savedNameCharsMax}
        hint={replacement?.hint ?? hint}
      />
      {children}
    </FormDialog>
  )
}
