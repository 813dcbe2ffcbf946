import { expect, it } from 'vitest'
import { allowWrites } from '../../../../broker-core/client/write-guard.ts'
import type { FailureError } from '../../../../src-main/contract/failure.ts'
import { offsetsChange, saveConnector, sendChange } from '../../../../src-main/connections/kafka-connect/change-connectors.ts'
import { connectClient, orConnectFailure } from '../../../../src-main/connections/kafka-connect/connect-client.ts'
import { listConnectors } from '../../../../src-main/connections/kafka-connect/read-connectors.ts'
import { mockRegistry } from '../../../helpers/fakes/mock-registry.ts'

const { signal } = new AbortController()

async function clientOf(answer: (count: number) => readonly [status: number, body: string]) {
  const server = await mockRegistry([], (_request, response) => {
    const [status, body] = answer(server.asked.length)
    response.writeHead(status).end(body)
    return true
  })
  return connectClient({ url: server.url, username: null, password: null, writeGuard: allowWrites })
}

it.each([
  [200, '<html>Sign in</html>', 'UNREACHABLE', 'this server is not Kafka Connect (200)'],
  [200, '{"password":"s3cret"', 'REFUSED', 'not from Kafka Connect 2.3 or newer'],
  [500, '<html>s3cret</html>', 'UNREACHABLE', 'internal error (500): check the worker’s log'],
  [403, 'no', 'REFUSED', 'this user is not allowed to (403)'],
  [503, 's3cret', 'UNREACHABLE', 'unavailable (503)'],
  [500, '{"error_code":500,"message":"s3cret"}', 'REFUSED', 'the worker refused it (500)'],
])('explains the response %i %s without quoting it in the message', async (status, body, code, message) => {
  const client = await clientOf(() => [status, body])
  const failure = await orConnectFailure('list', () => listConnectors(client, signal)).then(
    () => undefined,
    (error: FailureError) => error.failure,
  )
  expect(failure).toMatchObject({ code, message: expect.stringContaining(message) })
  expect(failure?.message).not.toContain('s3cret')
})

it("rejects a connector name that the worker's web server would reject, and says why such a connector cannot be read", async () => {
  const client = await clientOf(() => [400, '<html><title>Error 400 Ambiguous URI path separator</title>'])
  const request = { connection: 'a', connector: 'a/b', isNew: true, config: { 'connector.class': 'A' } }
  await expect(saveConnector(client, request, signal)).rejects.toThrow('the name cannot contain /')
  await expect(saveConnector(client, { ...request, isNew: false }, signal)).rejects.toThrow('refuses names with /')
})

it('retries a change that a worker rejects during a rebalance', async () => {
  const refusal = '{"error_code":500,"message":"Request cannot be completed because a rebalance is expected"}'
  const client = await clientOf(count => (count === 1 ? [500, refusal] : [204, '']))
  expect(await sendChange(client, { method: 'DELETE', path: '/connectors/a' }, signal)).toBeNull()
})

it.each(['12', '{"a":1},"b":{}', '{'])('rejects %s as an offset', offset => {
  expect(() => offsetsChange({ connector: 'a', offsets: [{ partition: '{}', offset }] })).toThrow('not a JSON object')
})
