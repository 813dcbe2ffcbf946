import { screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import { bridge as client } from '../../src-renderer/bridge/bridge.ts'
import { useLatest } from '../../src-renderer/bridge/use-stream.ts'
import { CodeInput } from '../../src-renderer/editor/code-input.tsx'
import { showToast, useToasts } from '../../src-renderer/widgets/dialogs/toasts.ts'
import { expectAccessible } from './harness/accessibility.ts'
import { foreignConnection, localConnection } from './harness/connections.ts'
import { renderComponent } from './harness/render.tsx'

function ConnectionNames() {
  const { data, failure } = useLatest('connections.watch', {})
  return <p>{failure?.message ?? data?.map(({ name }) => name).join(', ')}</p>
}

it('delivers the first items of a stream, later items and a failure', async () => {
  const { bridge } = await renderComponent(<ConnectionNames />, { 'connections.watch': [[localConnection]] })
  await screen.findByText('Local cluster')
  bridge.emit('connections.watch', [localConnection, foreignConnection])
  await screen.findByText('Local cluster, Staging')
  bridge.end('connections.watch', { code: 'BUG', message: 'the stream broke' })
  await screen.findByText('the stream broke')
  expect(bridge.inputs('connections.watch')).toEqual([{}])
})

it('reports a request without a response, and input that the contract rejects', async () => {
  const { bridge } = await renderComponent(null)
  void client.call('settings.read', undefined)
  void client.call('settings.write', { theme: 'purple' as 'dark' })
  expect(bridge.problems.splice(0)).toEqual(['unexpected settings.read undefined', expect.stringMatching(/^invalid input/)])
})

it.each([1, 2])('starts with empty stores (%i)', async () => {
  expect(useToasts.getState().toasts).toEqual([])
  await renderComponent(null)
  showToast({ level: 'error', title: 'Left behind', detail: '' })
  await screen.findByText('Left behind')
})

it('shows a text area in place of Monaco', async () => {
  const typed: string[] = []
  const { user } = await renderComponent(<CodeInput label="Value" value="" onChange={text => typed.push(text)} />)
  await user.type(screen.getByRole('textbox', { name: 'Value' }), 'a')
  expect(typed).toEqual(['a'])
})

it('finds a button without a name', async () => {
  await renderComponent(<button type="button" />)
  await expect(expectAccessible(screen.getByRole('button'))).rejects.toThrow(/button-name/)
})
