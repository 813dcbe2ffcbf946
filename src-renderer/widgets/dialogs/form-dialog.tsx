import type { ReactNode } from 'react'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { Button } from '../controls/button.tsx'
import { FailureText } from '../display/states.tsx'
import { texts } from '../texts.ts'
import { Dialog, type DialogProps } from './dialog.tsx'

interface FormDialogProps extends Omit<DialogProps, 'actions' | 'onSubmit'> {
  /** The label of the submit button. */
  readonly action: ReactNode
  readonly tone?: 'primary' | 'danger'
  /** Whether Cancel is shown beside the submit button. Default: true. */
  readonly hasCancel?: boolean
  /** Called for the submit button and for Enter in a field, but never while the button is disabled. */
  readonly onSubmit: () => void
  /** Disables the submit button. */
  readonly disabled?: boolean
  /** Disables the submit button and explains why in its tooltip. */
  readonly disabledReason?: string | undefined
  /** The error of the last attempt to submit. It is shown in place of the dialog's `note`. */
  readonly failure?: Failure | undefined
}

/** A dialog that contains a form, with a submit button. */
export function FormDialog(props: FormDialogProps) {
  const {
    action,
    tone = 'primary',
    hasCancel = true,
    onSubmit,
    disabled = false,
    disabledReason,
    failure,
    note,
    ...dialog
  } = props
  const submit = () => {
    if (!disabled && disabledReason === undefined) onSubmit()
  }
  return (
    <Dialog
      {...dialog}
      onSubmit={submit}
      note={failure === undefined ? note : <FailureText failure={failure} />}
      actions={
        <>
          {hasCancel && <Button onClick={dialog.onClose}>{texts.cancel}</Button>}
          <Button tone={tone} submits disabled={disabled} disabledReason={disabledReason}>
            {action}
          </Button>
        </>
      }
    />
  )
}
