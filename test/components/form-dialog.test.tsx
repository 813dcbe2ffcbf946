import { screen } from '@testing-library/react'
import { useState } from 'react'
import { expect, it, vi } from 'vitest'
import type { Failure } from '../../src-main/contract/failure.ts'
import { TextField } from '../../src-renderer/widgets/controls/fields.tsx'
import { FormDialog } from '../../src-renderer/widgets/dialogs/form-dialog.tsx'
import { renderComponent } from './harness/render.tsx'

function RenameDialog({ onRename, onClose }: { readonly onRename: (name: string) => void; readonly onClose: () => void }) {
  const [name, setName] = useState('')
  const [failure, setFailure] = useState<Failure>()
  const rename = () => {
    onRename(name)
    setFailure({ code: 'READ_ONLY', message: 'Staging is read-only' })
  }
  return (
    <FormDialog
      title="Rename the view"
      isOpen
      onClose={onClose}
      action="Rename"
      onSubmit={rename}
      disabledReason={name === '' ? 'Enter a name.' : undefined}
      note="Links will change."
      failure={failure}
    >
      <TextField label="Name" value={name} onChange={setName} />
    </FormDialog>
  )
}

it('submits only while its button is enabled, replaces its note with a failure, and can be cancelled', async () => {
  const onRename = vi.fn<(name: string) => void>()
  const onClose = vi.fn<() => void>()
  const { user } = await renderComponent(<RenameDialog onRename={onRename} onClose={onClose} />, {})

  await user.keyboard('{Enter}')
  expect(onRename).not.toHaveBeenCalled()
  expect(screen.getByRole('button', { name: 'Rename' })).toMatchObject({ disabled: true, title: 'Enter a name.' })
  expect(screen.getByRole('dialog').textContent).toContain('Links will change.')

  await user.keyboard('orders{Enter}')
  expect(onRename.mock.calls).toEqual([['orders']])
  expect(screen.getByRole('dialog').textContent).toContain('Staging is read-only')
  expect(screen.getByRole('dialog').textContent).not.toContain('Links will change.')
  expect(onClose).not.toHaveBeenCalled()

  await user.click(screen.getByRole('button', { name: 'Cancel' }))
  expect(onClose).toHaveBeenCalledOnce()
})
