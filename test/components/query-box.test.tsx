import { screen } from '@testing-library/react'
import { useState } from 'react'
import { expect, it, vi } from 'vitest'
import { QueryBox } from '../../src-renderer/common/query-box/query-box.tsx'
import { emptyDraft } from '../../src-renderer/common/query-box/query-draft.ts'
import { QueryHints } from '../../src-renderer/common/query-box/query-hints.tsx'
import { Button } from '../../src-renderer/widgets/controls/button.tsx'
import { Dialog } from '../../src-renderer/widgets/dialogs/dialog.tsx'
import { row } from '../helpers/data/record-rows.ts'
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

it.each([
  ['ORD-106500', 'text “ORD-106500”', 0],
  ['status:PAID', 'status is PAID', 1],
])('explains %s only if that does more than repeat it', async (text, termText, count) => {
  const terms = [{ before: '', after: '', text: termText, share: 0.5, isEstimate: false, note: null }]
  await renderComponent(<QueryHints explanation={{ terms, hints: [] }} query={{ ...emptyDraft, text }} onFix={() => undefined} />)
  expect(screen.queryAllByRole('group', { name: 'Terms of the query' })).toHaveLength(count)
})

it('collects the fields of the rows once, however many keys are pressed', async () => {
  const readHeaders = vi.fn<() => []>(() => [])
  const rows = [Object.defineProperty(row(0, 1), 'headers', { get: readHeaders })]
  function Box() {
    const [draft, setDraft] = useState(emptyDraft)
    return <QueryBox label="Records" placeholder="" value={draft} onChange={setDraft} rows={rows} />
  }
  const { user } = await renderComponent(<Box />)
  await user.type(screen.getByRole('combobox', { name: 'Query' }), 'part')
  expect(readHeaders).toHaveBeenCalledOnce()
})
