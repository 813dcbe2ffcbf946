import { expect, it, onTestFinished } from 'vitest'
import { mockRegistry } from '../../helpers/fakes/mock-registry.ts'
import { emptyWorkbench, failedStep, hiddenCluster, roundTrip } from '../../helpers/clusters/tunnels/hidden-cluster.ts'
import { startMicrosocks } from '../../helpers/clusters/tunnels/servers.ts'

async function behindSocks() {
  const { ports } = await hiddenCluster({ advertises: (_id, port) => `inner.kafka.example:${port}` })
  const proxy = await startMicrosocks()
  const route = { mappings: ['inner.kafka.example=localhost'], tunnel: proxy.tunnel }
  const input = { bootstrap: [`localhost:${ports[0]}`], route, secrets: { socksPassword: 's0cks!' } }
  return { ports, proxy, input, workbench: emptyWorkbench() }
}

it('leaves names to the proxy, also that of Kafka Connect, and works again after the proxy was away', async () => {
  const { ports, proxy, input, workbench } = await behindSocks()
  const worker = await mockRegistry([], (_request, response) => response.end('[]').writableEnded)
  onTestFinished(() => worker.close())
  const connect = { url: `http://inner.kafka.example:${new URL(worker.url).port}` }
  const { id: connection } = await workbench.call('connections.add', { ...input, name: 'far', readOnly: false, connect })
  expect(await roundTrip(workbench, connection, 'first')).toEqual(['for first'])
  expect(await workbench.call('connect.plugins', { connection })).toEqual([])
  for (const port of [ports[0], new URL(worker.url).port]) expect(proxy.log()).toContain(`connected to localhost:${port}`)
  await proxy.stop()
  // The saved tunnel and its password are used, although the brokers are reachable without them.
  const detail: unknown = expect.stringMatching(/the SOCKS proxy 127.0.0.1:\d+ cannot be used/)
  expect(await failedStep(workbench, { bootstrap: input.bootstrap, connection })).toMatchObject({ step: 'tunnel', detail })
  await proxy.start()
  expect(await roundTrip(workbench, connection, 'second')).toEqual(['for second'])
})

it('distinguishes a wrong or missing password from a refused connection, and shows no password', async () => {
  const { ports, input, workbench } = await behindSocks()
  const anonymous = { ...input.route, tunnel: { ...input.route.tunnel, username: null } }
  const cases = [
    [{ secrets: { socksPassword: 'n0t-this' } }, 'tunnel', /rejected the user name or password$/],
    [{ secrets: null }, 'tunnel', /needs the password of sam/],
    [{ route: anonymous }, 'tunnel', /requires a user name and password/],
    [{ bootstrap: [`127.0.0.1:${ports[1]}`] }, 'tcp', /refuses connections from the SOCKS proxy/],
  ] as const
  for (const [patch, step, detail] of cases) {
    const failed = await failedStep(workbench, { ...input, ...(patch as object) })
    expect(failed?.step).toBe(step)
    expect(failed?.detail).toMatch(detail)
  }
})
