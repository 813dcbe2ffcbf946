import { act, screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import { KeychainBanner } from '../../src-renderer/app/bands.tsx'
import { StatusBar } from '../../src-renderer/app/status-bar.tsx'
import { useStatusSubscription } from '../../src-renderer/common/cluster/cluster-state.ts'
import { useConnections } from '../../src-renderer/common/cluster/connections.ts'
import { foreignConnection } from './harness/connections.ts'
import { neverRespond } from './harness/fake-bridge.ts'
import { renderComponent } from './harness/render.tsx'

function Shell() {
  useStatusSubscription('staging')
  return (
    <>
      <KeychainBanner connection="staging" />
      <StatusBar areTabsRestored={false} />
    </>
  )
}

it('says that the keychain has not responded, and stops connecting after a denial', async () => {
  const connections = [{ ...foreignConnection, keychain: 'waiting' }] as const
  const { bridge } = await renderComponent(<Shell />, { 'cluster.status': neverRespond }, { connections })
  await screen.findByText('Waiting for the system keychain.')
  await screen.findByText('Staging: connecting…')
  act(() => useConnections.setState({ connections: [foreignConnection] }))
  bridge.end('cluster.status', { code: 'REFUSED', message: 'no access' })
  expect((await screen.findByText('Staging: not connected')).title).toBe('no access')
  expect(screen.queryByText('Waiting for the system keychain.')).toBeNull()
})
