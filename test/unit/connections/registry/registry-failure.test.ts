import { expect, it } from 'vitest'
import { registryClient, orFailure } from '../../../../src-main/connections/registry/client.ts'
import { mockRegistry } from '../../../helpers/fakes/mock-registry.ts'

async function failureOf(status: number, body: object) {
  const registry = await mockRegistry([], (_request, response) => {
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body))
    return true
  })
  const client = registryClient({ url: registry.url, username: null, password: null })
  return await orFailure('list the subjects', () => client.request('/subjects')).catch(
    (error: { failure: object }) => error.failure,
  )
}

it('points to the credentials immediately, and marks only outages as retriable', async () => {
  expect(await failureOf(401, { error_code: 401, message: 'Unauthorized' })).toMatchObject({
    code: 'REFUSED',
    message: expect.stringContaining('it requires a user name and password, or a token') as string,
    hint: expect.stringContaining('connection settings') as string,
  })
  expect(await failureOf(503, { error_code: 50301, message: 'starting' })).toMatchObject({ code: 'UNREACHABLE', retriable: true })
  expect(await failureOf(404, { error_code: 40401, message: 'Subject not found' })).toEqual({
    code: 'NOT_FOUND',
    message: 'cannot list the subjects: Subject not found',
  })
})

it.each([
  [2, { 'retry-after': '0' }, '[]', 3],
  [1, {}, '[]', 2],
  [9, { 'retry-after': '0' }, 'too many requests (429)', 4],
  [1, { 'retry-after': '60' }, 'too many requests (429)', 1],
])('after %i responses with 429 and %j, the result is %s', async (count, headers, result, requests) => {
  const registry = await mockRegistry([], (_request, response) => {
    if (registry.requests.length > count) response.end('[]')
    else response.writeHead(429, headers).end()
    return true
  })
  const client = registryClient({ url: registry.url, username: null, password: null })
  expect(await client.request('/subjects').catch((error: Error) => error.message)).toContain(result)
  expect(registry.requests).toHaveLength(requests)
})
