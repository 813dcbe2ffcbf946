import { describe, expect, it } from 'vitest'
import { knownConnections, type LocalAddressUser } from '../../../src-main/desktop/known-connections.ts'
import { handleShowRequest, type ShowContext } from '../../../src-main/desktop/show-request.ts'
import { findOtherCluster } from '../../../src-main/desktop/shown-connection.ts'

/** `ids` are the connections to `kafka:9092`, in the order of the app's list. */
async function show(open: string, ids = ['saved'], localAddressUser: LocalAddressUser = 'cluster') {
  const shown: (string | undefined)[] = []
  const added: unknown[] = []
  const bridge = {
    async *stream() {
      yield ids.map(id => ({ id, bootstrap: ['kafka:9092'] }))
    },
    call(name: string, input: unknown) {
      added.push([name, input])
      return Promise.resolve({ id: 'opened-new' })
    },
  }
  const connections = knownConnections(bridge as never, {
    onChange: () => undefined,
    findLocalAddressUser: () => Promise.resolve(localAddressUser),
    signal: new AbortController().signal,
  })
  const running = { notices: { add: (...notice: string[]) => expect.fail(notice.join()) } }
  const window = { show: (hash?: string) => shown.push(hash) }
  await handleShowRequest({ open, connection: null, options: [] }, {
    running,
    window,
    connections,
    args: [],
  } as unknown as ShowContext)
  return { hash: shown.at(-1), added }
}

describe('a request to show something', () => {
  it.each([
    ['/var/lib/kafka', '#/opened/overview'],
    ['kafka://kafka:9092/orders%2Feu', '#/saved/topic/orders%2Feu/messages'],
    ['kafka://kafka', '#/saved/overview'],
    ['other:1,kafka:9092', '#/saved/overview'],
    ['kafka://b:1/?cluster=A&v=1', '#link=kafka%3A%2F%2Fb%3A1%2F%3Fcluster%3DA%26v%3D1'],
  ])('opens %s at %s', async (open, hash) => {
    expect(await show(open)).toEqual({ hash, added: [] })
  })

  it('gives an unknown host a read-only connection that has no credentials and is not saved', async () => {
    expect((await show('kafka://other:1/orders')).added).toEqual([
      ['connections.add', { name: 'other:1', bootstrap: ['other:1'], readOnly: true, isKept: false, isOpened: true }],
    ])
  })

  it.each([
    [['opened-1', 'saved'], 'cluster', 'saved'],
    [['opened-1'], 'cluster', 'opened-1'],
    [['local', 'saved'], 'cluster', 'local'],
    [['local', 'saved'], 'nobody', 'saved'],
    [['local'], 'nobody', 'local'],
    [['local'], 'other', 'opened-new'],
  ] as const)('chooses among %j, with the local address used by %s: %s', async (ids, user, chosen) => {
    expect((await show('kafka:9092', [...ids], user)).hash).toBe(`#/${chosen}/overview`)
  })
})

it.each([
  ['kafka://a/orders', ['a:9092']],
  ['a:1, b:2', ['a:1', 'b:2']],
  ['kafka://a:1/?cluster=OTHER&v=1', ['a:1']],
  ['kafka://a:1/?cluster=&v=1', ['a:1']],
  ['kafka://a:1/?cluster=LOCAL&v=1', undefined],
  ['kafka://me:secret@a:1', undefined],
  ['/var/lib/kafka', undefined],
  [undefined, undefined],
])('a start with %s is for the other cluster %j', (open, servers) => {
  expect(findOtherCluster(open, () => 'LOCAL')).toEqual(servers)
})
