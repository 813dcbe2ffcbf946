import { expect, it } from 'vitest'
import { linkedPage } from '../../../../src-renderer/app/pages/page-links.ts'
import { routeToHash } from '../../../../src-renderer/navigation/route.ts'

const connections = [
  { id: 'local', name: 'Local' },
  { id: 'c1', name: 'Staging' },
]
const route = { kind: 'group', connection: 'c1', group: 'a #/b ü', rebalanceMs: 17 } as const

it.each(['', 'http://127.0.0.1:9080/'])('opens a link that was copied at “%s”', workbench => {
  const pasted = ` ${workbench}${routeToHash(route)}\n`
  expect(linkedPage(pasted, connections, 'local')).toEqual({ route, connectionName: 'Staging', isElsewhere: false })
})

it('offers the page of an unknown connection in the current one', () => {
  const link = routeToHash({ ...route, connection: 'theirs' })
  expect(linkedPage(link, connections, 'c1')).toEqual({ route, connectionName: 'Staging', isElsewhere: true })
  expect(linkedPage(link, [], null)).toBeUndefined()
})

it.each(['orders', '#/', '#/local/nothing', '#/local/group/%'])('does not treat %s as a link', text => {
  expect(linkedPage(text, connections, 'local')).toBeUndefined()
})
