import { act, screen, waitFor } from '@testing-library/react'
import { expect, it, onTestFinished, vi } from 'vitest'
import type { DiagnosisUpdate } from '../../src-main/contract/views/findings.ts'
import { showNotice } from '../../src-renderer/app/toast-list.tsx'
import { renderComponent } from './harness/render.tsx'

it('closes a toast whose cause is gone after the grace period, although the diagnosis does not change', async () => {
  const atMs = Date.now()
  const diagnosis = { asOfMs: atMs, findings: [] } as unknown as DiagnosisUpdate
  const { bridge } = await renderComponent(null, { 'findings.watch': [diagnosis] })
  vi.useFakeTimers({ toFake: ['Date'], now: atMs })
  onTestFinished(() => void vi.useRealTimers())
  act(() => showNotice({ level: 'warning', title: 'Access denied', detail: '', cause: { finding: 'permission-refused' }, atMs }))
  await waitFor(() => expect(bridge.inputs('findings.watch')).toHaveLength(1))
  screen.getByText('Access denied')
  vi.setSystemTime(atMs + 3_000)
  await waitFor(() => expect(screen.queryByText('Access denied')).toBeNull())
})
