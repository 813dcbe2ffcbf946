import { expect, it, onTestFinished, vi } from 'vitest'
import { runBeforeDeadline } from '../../src-main/schema-registry/http/deadline.ts'
import { openSchemaRegistry } from '../../src-main/schema-registry/schema-registry.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'

it('starts no work after the deadline has passed', async () => {
  const work = vi.fn<() => Promise<void>>(() => Promise.resolve())
  await expect(runBeforeDeadline(AbortSignal.abort(new Error('too late')), work)).rejects.toThrow('too late')
  expect(work).not.toHaveBeenCalled()
})

it('drops a waiting write that Brokerbench has abandoned, as it does at a restore', async () => {
  const cluster = await startCluster({ brokers: 1 })
  let hasDisconnected: (() => boolean) | undefined
  const registry = await openSchemaRegistry(0, { fault: async check => void (hasDisconnected = check) })
  onTestFinished(() => registry.close().then(() => cluster.close()))
  const headers = { 'content-type': 'application/json', 'user-agent': 'brokerbench' }
  const abandon = new AbortController()
  const connect = () => registry.connect(`127.0.0.1:${cluster.bootstrap[0]?.port}`)
  const register = (subject: string) =>
    fetch(`${registry.url}/subjects/${subject}/versions`, { method: 'POST', headers, body: '{"schema":"\\"long\\""}' })
  await connect()
  await register('kept')
  await registry.disconnect()
  registry.expectCluster(true)
  hasDisconnected = undefined
  const deleting = fetch(`${registry.url}/subjects/kept`, { method: 'DELETE', headers, signal: abandon.signal })
  await expect.poll(() => hasDisconnected).toBeDefined()
  abandon.abort()
  await expect(deleting).rejects.toThrow('aborted')
  await expect.poll(() => hasDisconnected?.()).toBe(true)

  await connect()
  await register('later')
  expect(await (await fetch(`${registry.url}/subjects`)).json()).toEqual(['kept', 'later'])
})
