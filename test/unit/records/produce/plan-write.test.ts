import { expect, it } from 'vitest'
import { recordsCalls } from '../../../../src-main/contract/calls/records.ts'
import { planWrite } from '../../../../src-main/records/produce/write-check/plan-write.ts'
import { WriteCheck } from '../../../../src-main/records/produce/write-check/write-check.ts'
import { createMetadataClient } from '../../../helpers/app/write-check.ts'

const repeat = (...values: (string | Buffer)[]) => Array.from({ length: 20 }, () => values).flat()
const pdf = Buffer.concat([Buffer.from('%PDF-1.7\n'), Buffer.from('25e2e3cfd30a00ff8001029c', 'hex')])

async function plan(value: string | Buffer, sample: readonly (string | Buffer)[], configs?: Record<string, string>, topic = 't') {
  const records = sample.map(it => ({ key: null, value: Buffer.from(it), headers: [] }))
  const client = createMetadataClient()
  if (configs !== undefined)
    client.retry = () => Promise.resolve(Object.entries(configs).map(([name, value]) => ({ name, value }))) as never
  const check = await WriteCheck.open({ client, topic, registry: null, readSample: () => Promise.resolve([records]) })
  const part = typeof value === 'string' ? { text: value } : { text: value.toString('base64'), isBase64: true }
  const request = { connection: 'local', topic, key: { text: value === 'null' ? 'k' : null }, value: part }
  return await planWrite(check, recordsCalls['records.planWrite'].input.parse(request), 0)
}

it('makes an agent pass broken JSON as bytes in a topic of JSON that has no schema', async () => {
  await expect(plan('not json {', repeat('{"n":1}'))).rejects.toMatchObject({
    failure: { message: expect.stringContaining('not valid JSON'), rejection: { code: 'format-guess' } },
  })
  expect(await plan(Buffer.from('not json {'), repeat('{"n":1}'))).toMatchObject({ warnings: [] })
  expect(await plan('{"other":2}', repeat('{"n":1}'))).toMatchObject({ warnings: [] })
})

it.each([
  ['text', repeat('a line')],
  ['no records', []],
  ['JSON and text', repeat('{"n":1}', 'a line')],
  ['binary data and text', repeat(pdf, 'a line')],
  ['only two JSON records', ['{}', '{}']],
])('accepts text for a topic with %s', async (_, sample) => {
  expect(await plan('not json {', sample)).toMatchObject({ warnings: [] })
})

it('takes bytes, and rejects text, in a topic of binary data', async () => {
  await expect(plan('hello', repeat(pdf))).rejects.toThrow('values are binary data')
  expect(await plan(pdf, repeat(pdf))).toMatchObject({ value: { sizeBytes: pdf.length }, warnings: [] })
})

it('warns that the text null is not a tombstone', async () => {
  expect((await plan('null', [], { 'cleanup.policy': 'compact' })).warnings).toContainEqual(
    expect.stringContaining('not a tombstone'),
  )
})

it.each([
  ['without a key', 1, { 'cleanup.policy': 'compact,delete' }],
  ['(max.message.bytes)', 1_000, { 'max.message.bytes': '1000' }],
  ['max.request.size', 2_000_000, { 'max.message.bytes': '5000000' }],
])('predicts the rejection "%s"', async (message, sizeBytes, configs) => {
  await expect(plan('a'.repeat(sizeBytes), [], configs)).rejects.toThrow(message)
})

it('says that a topic is internal', async () => {
  await expect(plan('a', [], {}, '__consumer_offsets')).rejects.toThrow('is an internal topic')
})
