import { expect, it, onTestFinished } from 'vitest'
import { watched } from '../../../src-main/base/watch.ts'
import type { LocalClusterView } from '../../../src-main/contract/views/local-cluster.ts'
import { openLocalRegistryAt } from '../../../src-main/programs/local-registry.ts'
import { freePortRun } from '../../helpers/free-ports.ts'

const stopped: LocalClusterView = {
  ...{
    state: 'stopped',
    bootstrap: '',
    dataDirectory: '',
    brokers: [],
    readyAfterMs: null,
    failure: null,
    hasOtherClients: false,
  },
}

it('takes the next port when one is in use, and does without a registry when all are', async () => {
  const port = await freePortRun(2)
  const open = async (ports: readonly number[]) => {
    const registry = await openLocalRegistryAt(ports, watched(stopped))
    if (registry !== undefined) onTestFinished(() => registry.close())
    return registry?.url
  }
  expect(await open([port, port + 1])).toBe(`http://127.0.0.1:${port}`)
  expect(await open([port, port + 1])).toBe(`http://127.0.0.1:${port + 1}`)
  expect(await open([port, port + 1])).toBeUndefined()
  // Until its cluster runs it asks to come again.
  expect((await fetch(`http://127.0.0.1:${port}/subjects`)).status).toBe(503)
})
