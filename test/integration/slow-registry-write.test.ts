import { createServer } from 'node:http'
import { expect, it, onTestFinished } from 'vitest'
import { allowWrites } from '../../broker-core/client/write-guard.ts'
import { deferred } from '../../src-main/base/scheduling/async.ts'
import { bindServer } from '../../broker-core/kafka/env/node/network/listen.ts'
import { registryClient } from '../../src-main/connections/registry/client.ts'

it('waits longer for a write to a schema registry than for a read', async () => {
  // The registry responds to the write only after the client has given up on a read that it sent later.
  const writeReceived = deferred<() => void>()
  const server = createServer((request, response) => {
    if (request.method === 'POST') writeReceived.resolve(() => response.end('{"id":1}'))
  })
  const port = await bindServer(server, '127.0.0.1', 0)
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  const registry = registryClient({ url: `http://127.0.0.1:${port}`, username: null, password: null, writeGuard: allowWrites })

  const write = registry.request('/subjects/orders-value/versions', { method: 'POST', body: { schema: '"string"' } })
  const outcome = write.catch((error: unknown) => error)
  const respond = await writeReceived.promise
  await expect(registry.request('/subjects')).rejects.toThrow('did not respond in time')
  respond()
  expect(await outcome).toBe('{"id":1}')
})
