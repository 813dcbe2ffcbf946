import { act, screen, waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { Notice } from '../../src-main/contract/views/app.ts'
import type { DiagnosisUpdate } from '../../src-main/contract/views/findings.ts'
import { showNotice } from '../../src-renderer/app/toast-list.tsx'
import { renderComponent } from './harness/render.tsx'

it('closes a toast whose cause is gone after the grace period, although the diagnosis does not change', async () => {
  // Most of the grace period has passed already.
  const atMs = Date.now() - 2_000
  await renderComponent(null, { 'findings.watch': [{ asOfMs: atMs, findings: [] } as unknown as DiagnosisUpdate] })
  const notice = { level: 'warning', title: 'Access denied', detail: '', cause: { finding: 'permission-refused' }, atMs }
  act(() => showNotice(notice as Notice))
  screen.getByText('Access denied')
  await waitFor(() => expect(screen.queryByText('Access denied')).toBeNull())
})
