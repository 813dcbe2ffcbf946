import { screen, waitFor } from '@testing-library/react'
import { describe, expect, it } from 'vitest'
import { fullCoverage, type Gap } from '../../src-main/contract/coverage.ts'
import type { CopyPreview } from '../../src-main/contract/views/copy.ts'
import { createGap } from '../../src-main/shared/gaps.ts'
import { noExplanation } from '../../src-main/shared/query/explanation.ts'
import { CopyDialog } from '../../src-renderer/features/messages/transfer/copy-dialog.tsx'
import { FileExport } from '../../src-renderer/features/messages/transfer/file-export.tsx'
import { startTransfer } from '../../src-renderer/features/messages/transfer/transfer-runs.ts'
import { SliceDialog } from '../../src-renderer/features/slices/slice-dialog.tsx'
import { newForm } from '../../src-renderer/features/slices/slice-form.ts'
import { useToasts } from '../../src-renderer/widgets/dialogs/toasts.ts'
import { failWith, neverRespond } from './harness/fake-bridge.ts'
import { renderComponent } from './harness/render.tsx'
import { fill, press } from './harness/steps.ts'
import { listTopics } from './harness/topics.ts'

const source = { connection: 'local', topic: 'orders' }
const held = createGap('open-transaction', { partitions: [0], records: 2 })
const ignore = () => undefined

describe('an export with a gap', () => {
  const counts = { path: 'orders.jsonl', records: 10, scanned: 10, bytes: 9, recordsTotal: 10, tookMs: 1, done: true }
  const endWith = (gap: Gap) => ({ 'transfer.export': [{ ...counts, coverage: { gaps: [gap] }, explanation: noExplanation }] })

  it.each([
    ['open-transaction', false],
    ['schema', false],
    ['undecodable', true],
  ] as const)('is judged like a command: %s', async (reason, isComplete) => {
    const { user, bridge } = await renderComponent(
      <FileExport request={source} onClose={ignore}>
        {null}
      </FileExport>,
      { 'app.info': neverRespond, ...endWith(createGap(reason, { detail: 'x' })) },
    )
    await press(user, 'Export')
    await waitFor(() => expect(bridge.isRunning('transfer.export')).toBe(true))
    bridge.end('transfer.export')
    const status = await screen.findByText(/^Export (in)?complete/)
    expect(status.textContent).toBe(isComplete ? 'Export complete.' : 'Export incomplete: some selected records are missing.')
    expect(screen.queryByRole('progressbar') !== null).toBe(isComplete)
    expect(screen.queryByRole('button', { name: 'Edit and retry' }) === null).toBe(isComplete)
  })

  it('ends with a warning in the background', async () => {
    const { bridge } = await renderComponent(null, endWith(held))
    startTransfer({ kind: 'export', ...source, format: 'jsonl', path: counts.path })
    await waitFor(() => expect(bridge.isRunning('transfer.export')).toBe(true))
    bridge.end('transfer.export')
    await screen.findByText(/holding back up to 2 records/)
    expect(useToasts.getState().toasts).toMatchObject([{ level: 'warning', title: 'Export of orders is incomplete' }])
  })
})

describe('a preview that blocks its dialog can be retried', () => {
  const rejection = failWith({ code: 'REFUSED', message: held.message })
  const responses = {
    'topics.watch': [listTopics('orders')],
    'masking.propose': neverRespond,
    'masking.preview': neverRespond,
    'access.forgetRefusals': null,
  }
  const preview: CopyPreview = {
    extent: { sourceId: null, targetId: null, ranges: [] },
    records: 14,
    isWhole: true,
    offsetsTotal: 14,
    refused: 0,
    target: { exists: true, partitionCount: 1, keepsPartitions: true },
    problem: null,
    coverage: fullCoverage,
    warnings: [],
    schemas: [],
    rows: [],
  }

  it.each([
    ['problem', { ...preview, problem: held.message }],
    ['failure', rejection],
  ])('for a copy with a %s', async (_, blocked) => {
    const context = {
      ...source,
      partitions: null,
      isolation: 'read-committed',
      start: { kind: 'newest' },
      untilMs: null,
      keyDecoder: 'auto',
      valueDecoder: 'auto',
    } as const
    const { user, bridge } = await renderComponent(<CopyDialog context={context} scanFilter={null} onClose={ignore} />, {
      ...responses,
      'transfer.previewCopy': blocked,
    })
    await fill(user, 'To topic', 'copied')
    await screen.findByText(/holding back/)
    bridge.respond({ 'transfer.previewCopy': preview })
    await user.click(screen.getByRole('button', { name: 'Retry' }))
    await screen.findByRole('button', { name: 'Copy 14 records' })
    expect(screen.queryByText(/holding back/)).toBeNull()
  })

  it('for a slice', async () => {
    const form = newForm('local', ['orders'], 'bundle')
    const { user, bridge } = await renderComponent(<SliceDialog pageConnection="local" initialForm={form} onClose={ignore} />, {
      ...responses,
      'slices.preview': rejection,
    })
    await screen.findByText(/holding back/)
    bridge.respond({ 'slices.preview': { topics: [], groups: [], takenNames: [], notes: [] } })
    await user.click(screen.getByRole('button', { name: 'Retry' }))
    await waitFor(() => expect(screen.queryByText(/holding back/)).toBeNull())
  })

  it('for the fields and the preview of its masking at once', async () => {
    const form = { ...newForm('local', ['orders'], 'bundle'), isMasked: true }
    const { user, bridge } = await renderComponent(<SliceDialog pageConnection="local" initialForm={form} onClose={ignore} />, {
      ...responses,
      'slices.preview': neverRespond,
      'masking.propose': rejection,
      'masking.preview': rejection,
    })
    await waitFor(() => expect(screen.getAllByRole('button', { name: 'Retry' })).toHaveLength(2))
    const countCalls = () => [bridge.inputs('masking.propose').length, bridge.inputs('masking.preview').length]
    const before = countCalls()
    await user.click(screen.getAllByRole('button', { name: 'Retry' })[1]!)
    await waitFor(() => expect(countCalls()).toEqual(before.map(count => count + 1)))
  })
})
