import { expect, it } from 'vitest'
import { startLibraryCluster } from '../helpers/clusters/library-cluster.ts'

it('returns the schema registry to the baseline only on request, and keeps the ids that an application has cached', async () => {
  const cluster = await startLibraryCluster({ schemaRegistry: true })
  const send = async (method: string, path: string, body?: object) => {
    const headers = { 'Content-Type': 'application/json' }
    const response = await fetch(`${cluster.schemaRegistryUrl}/${path}`, { method, headers, body: JSON.stringify(body) })
    return (await response.json()) as unknown
  }
  const register = (subject: string, type: string) => send('POST', `subjects/${subject}/versions`, { schema: `"${type}"` })
  const readState = () => Promise.all(['subjects', 'config', 'config/prices', 'mode'].map(path => send('GET', path)))

  const empty = await readState()
  expect(await register('orders', 'string')).toEqual(expect.objectContaining({ id: 1 }))
  await cluster.reset({ schemas: true })
  expect(await readState()).toEqual(empty)
  expect(await send('GET', 'schemas/ids/1')).toMatchObject({ schema: '"string"' })

  expect(await register('orders', 'int')).toMatchObject({ id: 2 })
  await cluster.reset()
  expect(await register('orders', 'boolean')).toMatchObject({ error_code: 40901 })

  await register('prices', 'double')
  await send('PUT', 'config/prices', { compatibility: 'FULL' })
  await cluster.setBaseline()
  const baseline = await readState()
  await send('DELETE', 'subjects/prices')
  await send('DELETE', 'subjects/prices?permanent=true')
  await register('orders', 'long')
  await send('PUT', 'config', { compatibility: 'NONE' })
  await send('PUT', 'mode', { mode: 'READONLY' })
  await cluster.stopBroker(1)
  await cluster.reset({ schemas: true })
  expect(await readState()).toEqual(baseline)
  expect(await send('GET', 'subjects/orders/versions/latest')).toMatchObject({ id: 2 })
})
