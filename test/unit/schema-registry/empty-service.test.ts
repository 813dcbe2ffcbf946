import { expect, it } from 'vitest'
import { createEmptyService } from '../../../src-main/schema-registry/registry-connection.ts'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

/** A registry whose topic is not there yet. */
function emptyRegistry() {
  const real = createInMemoryRegistry()
  let hasTopic = false
  let opened = 0
  const { log, router } = createEmptyService({
    clusterId: 'c',
    hasTopic: () => Promise.resolve(hasTopic),
    open: () => {
      opened += 1
      hasTopic = true
      return Promise.resolve({ serving: real.serving, writer: real.writer })
    },
  })
  const ask = async (route: string, body: Record<string, unknown> = {}) => {
    const [method = '', url = ''] = route.split(' ')
    const { handler, path, context } = router.find(method, url)
    return await log.upToDate(() => handler({ method, path, query: new URLSearchParams(), body, context }))
  }
  return { ask, real, opened: () => opened, create: () => void (hasTopic = true) }
}

it('serves reads without creating anything, and opens the topic on the first write', async () => {
  const { ask, opened } = emptyRegistry()
  expect(await ask('GET /subjects')).toEqual([])
  expect(await ask('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
  expect(opened()).toBe(0)
  expect(await ask('POST /subjects/a/versions', { schema: '"string"' })).toMatchObject({ id: 1 })
  expect(await ask('GET /subjects')).toEqual(['a'])
})

it('finds what another registry has written in the meantime', async () => {
  const { ask, real, create } = emptyRegistry()
  expect(await ask('GET /subjects')).toEqual([])
  await real.ask('POST /subjects/b/versions', { schema: '"string"' })
  create()
  expect(await ask('GET /subjects')).toEqual(['b'])
})
