import { expect, it } from 'vitest'
import type { KafkaClient } from '../../../../broker-core/client/kafka-client.ts'
import { recordsCalls } from '../../../../src-main/contract/calls/records.ts'
import { checkRequest } from '../../../../src-main/records/produce/write-check/check-request.ts'
import { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'
import { mockRegistry } from '../../../helpers/fakes/mock-registry.ts'

const schema = { id: 1, subject: 't-value', version: 1, schema: '"string"' }
const ruleSet = { domainRules: [{ name: 'encryptPii', type: 'ENCRYPT', mode: 'WRITE' }] }

it.each([
  ['the rejection of a value that bypasses a rule', { encoding: 'text', text: 'a' }, expect.stringContaining('encryptPii')],
  ['no problem for a half-typed value', { encoding: 'hex', text: '0' }, null],
  ['no problem for a tombstone', null, null],
])('reports %s', async (_, value, problem) => {
  const { url } = await mockRegistry([schema], (request, response) => {
    if (!/^\/schemas\/ids\/1\?|t-value\/versions\/latest/.test(request.url ?? '')) return false
    response.end(JSON.stringify({ ...schema, ruleSet }))
    return true
  })
  const registry = { url, username: null, password: null }
  const check = await WriteCheck.open({ client: {} as KafkaClient, topic: 't', registry, readSample: () => Promise.resolve([]) })
  const typed = recordsCalls['records.checkWrite'].input.parse({ connection: 'local', topic: 't', key: null, value })
  expect(await checkRequest(check, typed, 0)).toEqual({ problem, warnings: [] })
})

it.each(['registry', 'json'])('only notes a mismatch of a format, with the encoding %s', async encoding => {
  const { url } = await mockRegistry([{ ...schema, schemaType: 'JSON', schema: '{"properties":{"at":{"format":"date"}}}' }])
  const sample =
    encoding === 'json' ? Array.from({ length: 20 }, () => ({ key: null, value: Buffer.from('{}'), headers: [] })) : []
  const registry = { url, username: null, password: null }
  const check = await WriteCheck.open({
    client: {} as KafkaClient,
    topic: 't',
    registry,
    readSample: () => Promise.resolve([sample]),
  })
  const value = { encoding, subject: 't-value', text: '{"at":"soon"}' }
  const typed = recordsCalls['records.checkWrite'].input.parse({ connection: 'local', topic: 't', key: null, value })
  expect(await checkRequest(check, typed, 0)).toEqual({
    problem: null,
    warnings: [],
    schemaNote: expect.stringContaining('"at" does not have the format date'),
  })
})
