import { act, screen } from '@testing-library/react'
import { expect, it } from 'vitest'
import type { ConnectionView } from '../../src-main/contract/views/app.ts'
import { followLink } from '../../src-renderer/app/links/follow-link.ts'
import { LinkDialog } from '../../src-renderer/app/links/link-dialog.tsx'
import { dialogTexts } from '../../src-renderer/features/connections/dialog/dialog-texts.ts'
import { findActiveRoute } from '../../src-renderer/navigation/tabs.ts'
import { useToasts } from '../../src-renderer/widgets/dialogs/toasts.ts'
import { foreignConnection as staging, localConnection as local } from './harness/connections.ts'
import { renderComponent } from './harness/render.tsx'
import { fill, press } from './harness/steps.ts'

const host = staging.bootstrap.join()
const toLink = (address: string, page = 'group/billing', id = 'A') => `kafka://${address}/?cluster=${id}&page=${page}&v=1`
const tunnel = { mappings: [], tunnel: { kind: 'openssh', destination: 'bastion' } } as const
const tunnelled: ConnectionView = { ...staging, id: 'ssh', name: 'Bastion', route: tunnel }
const twin = { ...staging, id: 'twin', name: 'Twin' }
const imageId = '5L6g3nShT-eMCtK--X86sw'

async function follow(link: string, connections: ConnectionView[], clusterIds: Record<string, string>, foundId = 'A') {
  const rendered = await renderComponent(
    <LinkDialog />,
    {
      'connections.clusterIds': clusterIds,
      'connections.identify': foundId,
      'connections.test': [],
      'connections.add': { ...staging, id: 'opened-1' },
      'connections.remove': null,
    },
    { connections },
  )
  await act(() => followLink(link))
  return rendered
}

it.each([
  ['by its id, at another address', toLink('localhost:9092'), [local, tunnelled], { local: 'B', ssh: 'A' }, 'ssh'],
  ['by its address, before the first contact', toLink(host), [local, staging], { local: 'B' }, 'staging'],
  ['by its address, if two share the id', toLink(host), [local, staging], { local: 'A', staging: 'A' }, 'staging'],
])('finds the cluster %s', async (_name, link, connections, clusterIds, connection) => {
  await follow(link, connections, clusterIds)
  expect(findActiveRoute()).toEqual({ kind: 'group', connection, group: 'billing' })
  expect(screen.queryByRole('dialog')).toBeNull()
})

it.each([
  [/On yours, localhost:9092 is a different cluster/, toLink('localhost:9092'), [local], { local: 'B' }],
  [/does not identify the cluster/, toLink('localhost:9092', 'lag', imageId), [local], { local: imageId }],
  [/Staging has the address .* but is not/, toLink(host), [staging], { staging: 'B' }],
  [/Several connections/, toLink(host), [staging, twin], { staging: 'A', twin: 'A' }],
  [/is for the cluster at kafka/, toLink(host), [tunnelled], {}],
  [/regular expression/, toLink(host, 'messages/pattern/(a*)*b'), [staging], { staging: 'A' }],
])('contacts and opens nothing, and says %s', async (explanation, link, connections, clusterIds) => {
  const { bridge } = await follow(link, connections, clusterIds)
  screen.getByText(explanation)
  expect([findActiveRoute(), bridge.inputs('connections.identify')]).toEqual([undefined, []])
})

it.each(['A', 'B'])('asks before it connects to an unknown host, which turns out to be cluster %s', async foundId => {
  const { bridge, user } = await follow(toLink(host), [local], { local: 'L' }, foundId)
  expect(bridge.inputs('connections.add')).toEqual([])
  await user.click(screen.getByRole('button', { name: 'Connect read-only' }))
  expect(bridge.inputs('connections.add')).toMatchObject([{ bootstrap: [host], readOnly: true, isKept: false }])
  if (foundId === 'A') return expect.poll(findActiveRoute).toMatchObject({ connection: 'opened-1' })
  await screen.findByText(/different cluster/)
  expect([findActiveRoute(), bridge.inputs('connections.remove')]).toEqual([undefined, [{ connection: 'opened-1' }]])
})

it('offers to add the connection that a secured cluster needs, and then opens the link', async () => {
  const { bridge, user } = await follow(toLink(host), [local], { local: 'L' })
  const required = { protocol: 'sasl-tls', mechanisms: ['SCRAM-SHA-256'] } as const
  bridge.respond({ 'connections.test': [{ step: 'tls', state: 'failed', detail: '', durationMs: 1, required }] })
  await press(user, 'Connect read-only')
  await screen.findByText(/requires TLS and SASL/)
  expect(bridge.inputs('connections.add')).toEqual([])
  bridge.respond({ 'connections.test': [] })
  await press(user, 'Add connection…')
  await fill(user, dialogTexts.signIn.user, 'app')
  await fill(user, dialogTexts.signIn.password, 'secret')
  await press(user, dialogTexts.dialog.addTitle)
  await expect.poll(findActiveRoute).toEqual({ kind: 'group', connection: 'opened-1', group: 'billing' })
  const security = { protocol: 'sasl-tls', mechanism: 'SCRAM-SHA-256' }
  expect(bridge.inputs('connections.add')).toMatchObject([{ bootstrap: [host], readOnly: true, security }])
})

const messages = { kind: 'topic', connection: 'staging', topic: 'orders', view: 'messages' }

it.each([
  ['produce/orders', messages],
  ['topic/orders/messages/view/mine/layout/mine/query/a', { ...messages, shown: { query: 'a' } }],
  ['lag&from=-6h', { kind: 'lag', connection: 'staging', range: { lastMs: 21_600_000 } }],
  ['faults', undefined],
])('opens %s without a form or a saved view’s decoders', async (page, route) => {
  await follow(toLink(host, page), [staging], { staging: 'A' })
  expect(findActiveRoute()).toEqual(route)
  expect(useToasts.getState().toasts).toHaveLength(route === undefined ? 1 : 0)
})
