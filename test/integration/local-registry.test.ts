import { once } from 'node:events'
import { createServer, type Socket } from 'node:net'
import { setImmediate } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { watched } from '../../src-main/base/scheduling/watch.ts'
import type { LocalClusterView } from '../../src-main/contract/views/local-cluster.ts'
import { openLocalRegistry, openLocalRegistryAt } from '../../src-main/startup/local-registry.ts'
// The registry imports this on first use, which would count against the time limit of a test.
import '../../src-main/schema-registry/registry-connection.ts'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'

const stopped: LocalClusterView = {
  state: 'stopped',
  bootstrap: '',
  dataDirectory: '',
  brokers: [],
  readyAfterMs: null,
  failure: null,
  hasOtherClients: false,
}
const running = { ...stopped, state: 'running', brokers: [{ state: 'running' }] } as unknown as LocalClusterView

it('takes the next port when one is in use, and starts without a registry when all are', async () => {
  const port = await freePortRun(2)
  const open = async (ports: readonly number[]) => {
    const registry = await openLocalRegistryAt(ports, watched(stopped))
    if (registry !== undefined) onTestFinished(() => registry.close())
    return registry?.url
  }
  expect(await open([port, port + 1])).toBe(`http://127.0.0.1:${port}`)
  expect(await open([port, port + 1])).toBe(`http://127.0.0.1:${port + 1}`)
  expect(await open([port, port + 1])).toBeUndefined()
  // Until its cluster is running, it responds with a retriable error.
  expect((await fetch(`http://127.0.0.1:${port}/subjects`)).status).toBe(503)
})

it('abandons a pending connection if the plaintext listener closes in the meantime', async () => {
  const sockets: Socket[] = []
  const silent = createServer(socket => void sockets.push(socket.resume()))
  const port = await freePortRun(1)
  await once(silent.listen(port, '127.0.0.1'), 'listening')
  const cluster = await startCluster({ brokers: 1 })
  const view = watched<LocalClusterView>({ ...running, bootstrap: `127.0.0.1:${port}` })
  // The connection must not end by timing out while the test is running.
  const properties = { 'socket.connection.setup.timeout.ms': '3600000' }
  const registry = await openLocalRegistry(0, view, { isLazy: true, signIn: () => properties, deadlineMs: 3_000 })
  onTestFinished(async () => {
    await registry.close()
    await cluster.close()
    silent.close()
  })
  await expect.poll(() => sockets.length).toBeGreaterThan(0)
  // A request does not wait forever.
  expect((await fetch(`${registry.url}/subjects`)).status).toBe(503)
  view.set({ ...running, bootstrap: `127.0.0.1:${cluster.bootstrap[0]?.port}`, onlySecured: '' })
  await registry.ready
  expect(await (await fetch(`${registry.url}/subjects`)).json()).toEqual([])
  await expect.poll(() => sockets.filter(socket => !socket.closed)).toEqual([])
})

it('delays a request while it is connecting, instead of failing it', async () => {
  const cluster = await startCluster({ brokers: 1 })
  const bootstrap = `127.0.0.1:${cluster.bootstrap[0]?.port}`
  const view = watched(stopped)
  let nextView = stopped
  // This runs just before a request is handled, so that the request finds the registry connecting.
  const fault = () => {
    view.set(nextView)
    return setImmediate(undefined)
  }
  const registry = await openLocalRegistry(0, view, { isLazy: true, fault, deadlineMs: 10_000 })
  onTestFinished(() => registry.close().then(() => cluster.close()))
  const requestDuring = async (change: LocalClusterView) => {
    nextView = change
    return (await fetch(`${registry.url}/subjects`)).status
  }
  expect.soft(await requestDuring({ ...running, bootstrap }), 'the start').toBe(200)
  expect.soft(await requestDuring({ ...running, bootstrap, onlySecured: '' }), 'a change of authentication').toBe(200)
  view.set({ ...running, bootstrap: `127.0.0.1:${await freePortRun(1)}` })
  expect.soft(await requestDuring({ ...running, bootstrap, onlySecured: '' }), 'a superseded attempt').toBe(200)
  expect(await requestDuring(stopped)).toBe(503)
})
