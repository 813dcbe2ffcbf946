import { useState } from 'react'
import { FormDialog } from '../../../widgets/dialogs/form-dialog.tsx'
import { TextField } from '../../../widgets/controls/fields.tsx'
import { texts } from './texts.ts'

const words = texts.newGroup

/** Prompts for a new group's id, so that its offsets can be set before its first consumer starts. */
export function NewGroupDialog(props: {
  /** The ids of existing groups. */
  readonly known: readonly string[]
  readonly onClose: () => void
  readonly onGroup: (group: string) => void
}) {
  const [group, setGroup] = useState('')
  const isKnown = props.known.includes(group)
  const next = () => group !== '' && props.onGroup(group)
  return (
    <FormDialog title={words.title} isOpen onClose={props.onClose} onSubmit={next} action={words.next} disabled={group === ''}>
      <p>{words.about}</p>
      <TextField label={words.id} mono autoFocus value={group} onChange={setGroup} hint={isKnown ? words.exists : words.idHint} />
    </FormDialog>
  )
}
