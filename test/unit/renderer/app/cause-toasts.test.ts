import { expect, it } from 'vitest'
import { isResolved } from '../../../../src-renderer/app/toast-list.tsx'
import { showToast, useToasts } from '../../../../src-renderer/widgets/dialogs/toasts.ts'
import { buildFinding } from '../../../helpers/data/findings.ts'

it('shows one toast for a cause that several brokers report', () => {
  const cause = { finding: 'no-controller', atMs: 0 }
  for (const title of ['Broker 1', 'Broker 2']) showToast({ level: 'warning', title, detail: '', cause })
  for (const title of ['Copied', 'Copied']) showToast({ level: 'info', title, detail: '' })
  expect(useToasts.getState().toasts.map(({ title }) => title)).toEqual(['Broker 2', 'Copied'])
})

it('treats a cause as resolved if the diagnosis does not report it after the grace period', () => {
  const findings = [buildFinding({ id: 'permission-refused', clients: ['shop'] })]
  const over = (clientId: string, asOfMs: number) =>
    isResolved({ finding: 'permission-refused', clientId }, 0, { asOfMs, findings })
  expect([over('shop', 9_000), over('report', 9_000), over('report', 500)]).toEqual([false, true, false])
})
