import { expect, it } from 'vitest'
import { registryClient, orFailure } from '../../../../src-main/connections/registry/client.ts'
import { mockRegistry } from '../../../helpers/mock-registry.ts'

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
