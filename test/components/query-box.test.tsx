import { screen } from '@testing-library/react'
import { useState } from 'react'
import { expect, it, vi } from 'vitest'
import { QueryBox } from '../../src-renderer/common/query-box/query-box.tsx'
import { emptyDraft } from '../../src-renderer/common/query-box/query-draft.ts'
import { Button } from '../../src-renderer/widgets/controls/button.tsx'
import { Dialog } from '../../src-renderer/widgets/dialogs/dialog.tsx'
import { renderComponent } from './harness/render.tsx'

function QueryDialog({ onSubmit }: { readonly onSubmit: (query: string) => void }) {
  const [draft, setDraft] = useState(emptyDraft)
  return (
    <Dialog
      title="Copy"
      isOpen
      onClose={() => undefined}
      onSubmit={() => onSubmit(draft.text)}
      actions={<Button submits>Start</Button>}
    >
      <QueryBox label="Records" placeholder="" value={draft} onChange={setDraft} />
    </Dialog>
  )
}

it('submits the surrounding form with Enter, unless the query is invalid', async () => {
  const onSubmit = vi.fn<(query: string) => void>()
  const { user } = await renderComponent(<QueryDialog onSubmit={onSubmit} />)
  await user.type(screen.getByRole('combobox', { name: 'Query' }), '"a{Enter}b"{Enter}')
  expect(onSubmit.mock.calls).toEqual([['"ab"']])
})
