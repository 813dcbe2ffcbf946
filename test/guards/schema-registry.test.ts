import { request } from 'node:http'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { freePortRun } from '../helpers/system/free-ports.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

const folder = newDataFolder()
let bench: LocalWorkbench

beforeAll(async () => {
  bench = await openLocalWorkbench(folder, { brokers: 1, port: await freePortRun(4), hasRegistry: true })
  await bench.start()
})
afterAll(async () => {
  await bench.close()
  removeDataFolder(folder)
})

/** Not `fetch`, which does not let a caller set Host or Sec-Fetch-Site. */
const requestStatus = (headers: Readonly<Record<string, string>>) =>
  new Promise<number | undefined>((resolve, reject) => {
    request(`${bench.registryUrl}/subjects`, { headers, agent: false }, response => resolve(response.resume().statusCode))
      .on('error', reject)
      .end()
  })

describe('the local schema registry', () => {
  it('serves programs and its own pages, but no page of another site', async () => {
    const own = new URL(bench.registryUrl ?? '')
    await expect.poll(() => requestStatus({})).toBe(200)
    expect(await requestStatus({ origin: own.origin })).toBe(200)
    expect(await requestStatus({ origin: 'https://example.com' })).toBe(403)
    expect(await requestStatus({ origin: 'null' })).toBe(403)
    // A site whose name resolves to loopback sends no origin with a GET.
    expect(await requestStatus({ host: `example.com:${own.port}`, 'sec-fetch-site': 'same-origin' })).toBe(403)
  })

  it("requires each user's own password once the cluster requires authentication", async () => {
    await bench.call('local.secure', {})
    await bench.call('local.closePlain', { isClosed: true })
    const { own, application } = bench.host.shape.security ?? expect.fail('the cluster is not secured')
    const statusAs = (name: string, password: string) => requestStatus({ authorization: `Basic ${btoa(`${name}:${password}`)}` })
    await expect.poll(() => statusAs(own.name, own.password)).toBe(200)
    expect(await statusAs(application.name, application.password)).toBe(200)
    expect(await requestStatus({})).toBe(401)
    expect(await statusAs(own.name, application.password)).toBe(401)
    expect(await statusAs(application.name, own.password)).toBe(401)
  })
})
