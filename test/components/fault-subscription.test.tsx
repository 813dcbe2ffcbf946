import { waitFor } from '@testing-library/react'
import { expect, it } from 'vitest'
import { useFaultSubscription } from '../../src-renderer/common/faults/fault-state.ts'
import { foreignConnection } from './harness/connections.ts'
import { renderComponent } from './harness/render.tsx'

function Subscriber(): null {
  useFaultSubscription(foreignConnection.id)
  return null
}

it('requests the faults of an external cluster only while its proxy is running', async () => {
  const responses = { 'proxy.watch': [[]], 'faults.watch': [[]] }
  const { bridge } = await renderComponent(<Subscriber />, responses, { connections: [foreignConnection] })
  await waitFor(() => expect(bridge.isRunning('proxy.watch')).toBe(true))
  expect(bridge.inputs('faults.watch')).toEqual([])
  bridge.emit('proxy.watch', [{ connection: foreignConnection.id, bootstrap: '127.0.0.1:19092' }])
  await waitFor(() => expect(bridge.isRunning('faults.watch')).toBe(true))
  bridge.emit('proxy.watch', [])
  await waitFor(() => expect(bridge.isRunning('faults.watch')).toBe(false))
  expect(bridge.inputs('faults.list')).toEqual([])
})
