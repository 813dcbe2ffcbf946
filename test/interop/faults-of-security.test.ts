import { expect, it } from 'vitest'
import { startFaultyCluster } from '../helpers/clusters/faulty-cluster.ts'

const topics = [{ name: 'orders' }]

async function securedCluster() {
  const { cluster, faults, sender } = await startFaultyCluster({ topics, security: true })
  const { application, bootstrap, ca } = cluster.secured!
  const config = { brokers: bootstrap.split(','), ssl: { ca }, sasl: { mechanism: 'scram-sha-512', ...application } } as const
  /** On a new connection. */
  const send = () =>
    sender('billing', { ...config, retry: { retries: 0 }, authenticationTimeout: 30_000 }).then(it => it('a'), String)
  return { cluster, faults, send }
}

it('refuses a client until the fault is removed, its time is over or the cluster is reset', async () => {
  const { cluster, faults, send } = await securedCluster()
  const { id } = await faults.add({ certificate: 'expired' })
  expect(await send()).toMatch(/certificate has expired/)
  await faults.remove(id)
  expect(await send()).toBe('ok')
  await faults.add({ user: 'app', deny: 'WRITE', resource: 'TOPIC:orders' })
  expect(await send()).toMatch(/AUTHORIZ|Not authorized/)
  await cluster.reset()
  expect(await send()).toBe('ok')
  await faults.add({ certificate: 'wrong-host', for: '1ms' })
  await expect.poll(send).toBe('ok')
  // The cluster stops with this one on.
  await faults.add({ user: 'app', password: 'changed' })
  expect(await send()).toMatch(/invalid credentials/)
})

it('ends for a broker that was killed meanwhile', async () => {
  const { faults, send } = await securedCluster()
  await faults.add({ certificate: 'expired' })
  await faults.add({ broker: 1, kill: true })
  await faults.clear()
  await expect.poll(send).toBe('ok')
})

it('is refused by a cluster that is not secured', async () => {
  const { faults } = await startFaultyCluster({})
  await expect(faults.add({ certificate: 'expired' })).rejects.toThrow('this cluster is not secured')
  expect(await faults.list()).toEqual([])
})
