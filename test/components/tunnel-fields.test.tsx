import { screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import { ConnectionDialog } from '../../src-renderer/features/connections/dialog/connection-dialog.tsx'
import { expectAccessible } from './harness/accessibility.ts'
import { renderComponent } from './harness/render.tsx'

it('rejects options in the destination of an OpenSSH tunnel', async () => {
  const { user, bridge } = await renderComponent(
    <ConnectionDialog view={undefined} startsWithPaste={false} onSaved={() => undefined} onClose={() => undefined} />,
  )
  await user.click(screen.getByLabelText('Bootstrap servers'))
  await user.paste('kafka:9092')
  await user.click(screen.getByText(/More options/))
  await user.click(screen.getByText(/Behind Docker, SSH/))
  await user.click(screen.getByRole('combobox', { name: 'Tunnel' }))
  await user.click(screen.getByRole('option', { name: /^OpenSSH/ }))
  await user.click(screen.getByLabelText('SSH destination'))
  await user.paste('ssh -oProxyCommand=x bastion')
  await user.click(screen.getByRole('button', { name: 'Test' }))
  await screen.findByText(/Options belong in ~\/\.ssh\/config\./)
  expect(bridge.inputs('connections.test')).toEqual([])
  await expectAccessible(screen.getByRole('dialog'))
})
