import { expect, it, onTestFinished, vi } from 'vitest'
import { recordsCalls } from '../../../../src-main/contract/calls/records.ts'
import { checkRequest } from '../../../../src-main/records/produce/write-check/check-request.ts'
import { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'
import { WriteGate } from '../../../../src-main/records/produce/write-check/write-gate.ts'
import { createMetadataClient } from '../../../helpers/app/write-check.ts'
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
  const check = await WriteCheck.open({
    client: createMetadataClient(),
    topic: 't',
    registry,
    readSample: () => Promise.resolve([]),
  })
  const typed = recordsCalls['records.checkWrite'].input.parse({ connection: 'local', topic: 't', key: null, value })
  expect(await checkRequest(check, typed, 0)).toEqual({ problem, warnings: [] })
})

it.each(['registry', 'json'])('only notes a mismatch of a format, with the encoding %s', async encoding => {
  const { url } = await mockRegistry([{ ...schema, schemaType: 'JSON', schema: '{"properties":{"at":{"format":"date"}}}' }])
  const sample =
    encoding === 'json' ? Array.from({ length: 20 }, () => ({ key: null, value: Buffer.from('{}'), headers: [] })) : []
  const registry = { url, username: null, password: null }
  const check = await WriteCheck.open({
    client: createMetadataClient(),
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

it.each([
  [
    'says that matching JSON will be encoded',
    { value: { encoding: 'json', text: '{"n":1}' } },
    { warnings: [], encodedAs: 'Avro' },
  ],
  [
    'asks to confirm the key and the value if neither fits',
    { key: { encoding: 'text', text: 'k' }, value: { encoding: 'hex', text: 'ff' } },
    { problem: null, warnings: [{ part: 'value' }, { part: 'key' }] },
  ],
  [
    'does not ask to confirm a record that cannot be sent anyway',
    { partition: 1, value: { encoding: 'text', text: 'v' } },
    { problem: expect.stringContaining('There is no partition 1'), warnings: [] },
  ],
])('%s', async (_, fields, expected) => {
  const record = JSON.stringify({ type: 'record', name: 'A', fields: [{ name: 'n', type: 'int' }] })
  const { url } = await mockRegistry(
    ['t-value', 't-key'].map((subject, at) => ({ id: at + 1, subject, version: 1, schema: record })),
  )
  const registry = { url, username: null, password: null }
  const check = await WriteCheck.open({
    client: createMetadataClient(),
    topic: 't',
    registry,
    readSample: () => Promise.resolve([]),
  })
  const typed = recordsCalls['records.checkWrite'].input.parse({ connection: 'local', topic: 't', ...fields })
  expect(await checkRequest(check, typed, 0)).toMatchObject(expected)
})

it('lets one confirmation cover an expired timestamp and a broken value', async () => {
  const client = createMetadataClient(1, 10_000)
  const sample = Array.from({ length: 20 }, () => ({ key: null, value: Buffer.from('{}'), headers: [] }))
  const check = await WriteCheck.open({ client, topic: 't', registry: null, readSample: () => Promise.resolve([sample]) })
  const topic = { partitionCount: 1, configs: { 'cleanup.policy': 'delete', 'retention.ms': '1000' } }
  const open = WriteGate.open.bind(WriteGate)
  const spy = vi.spyOn(WriteGate, 'open').mockImplementation((_check, options) => open(check, { ...options, topic }))
  onTestFinished(() => spy.mockRestore())
  const input = { connection: 'local', topic: 't', value: { encoding: 'text', text: '{' }, timestampMs: 5 }
  const typed = recordsCalls['records.checkWrite'].input.parse(input)
  expect(await checkRequest(check, typed, 0)).toMatchObject({
    problem: null,
    warnings: [{ part: 'value' }, { part: 'timestamp', text: expect.stringContaining('retention.ms') }],
  })
})
