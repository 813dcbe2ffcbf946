// A write respects the format, the subjects and the retention of its target.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { describeTopicConfigs } from '../../broker-core/client/admin/configs.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { contentOf, create, openSide, type Side } from './copy-sides.ts'

const folder = mkdtempSync(join(tmpdir(), 'brokerbench-target-rules-'))
const dayMs = 86_400_000
let side: Side
let payment: Uint8Array

const run = (...words: string[]) => runCli([...words, '-b', side.bootstrap, '--registry', side.bench.registryUrl ?? ''])
const listSubjects = async () => (await fetch(`${side.bench.registryUrl}/subjects`)).json()

async function post(path: string, body: object): Promise<{ readonly id: number }> {
  const request = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }
  const response = await fetch(`${side.bench.registryUrl}${path}`, request)
  expect(response.ok).toBe(true)
  return (await response.json()) as { id: number }
}

/** Registers an Avro record, and returns a value of it. */
async function registerAvro(subject: string, name: string): Promise<Uint8Array> {
  const schema = JSON.stringify({ type: 'record', name, namespace: 'shop', fields: [{ name: 'n', type: 'int' }] })
  return Uint8Array.of(0, 0, 0, 0, (await post(`/subjects/${subject}/versions`, { schema })).id, 2)
}

async function fill(topic: string, values: readonly (string | Uint8Array)[], ageMs = 0): Promise<void> {
  await create(side, topic, 1)
  const producer = new KafkaProducer({}, side.client)
  for (const value of values) await producer.send({ topic, value: Buffer.from(value), timestamp: Date.now() - ageMs })
  await producer.close()
}

beforeAll(async () => {
  side = await openSide(join(folder, 'cluster'))
  payment = await registerAvro('payments-value', 'Payment')
  await fill('payments', [payment, payment, payment])
})

afterAll(async () => {
  await side.client.close()
  await side.bench.close()
  rmSync(folder, { recursive: true, force: true })
})

it('copies and imports no schema ids into a topic of plain JSON', async () => {
  await fill('payments.json', ['{"n":1}'])
  const file = join(folder, 'payments.jsonl')
  writeFileSync(file, (await run('browse', 'payments', '--editable')).stdout)
  const copy = ['copy', 'payments', '--to-topic', 'payments.json']
  for (const words of [copy, [...copy, '--no-schemas'], ['import', file, '--topic', 'payments.json']])
    expect(await run(...words)).toMatchObject({ status: 1, stderr: expect.stringMatching(/plain\s+JSON[^]*--no-encode/) })
  expect(await contentOf(side, 'payments.json')).toHaveLength(1)
  expect((await run(...copy, '--no-encode')).status).toBe(0)
  expect(await listSubjects()).not.toContain('payments.json-value')
})

it.each([
  ['events', 'events-shop.Refund', true, ['events-shop.Payment']],
  ['planned', 'planned-shop.Refund', false, ['planned-shop.Payment']],
  ['named', 'shop.Named', true, []],
])('copies into %s, which uses %s, without giving it a subject of its own', async (topic, subject, hasRecords, added) => {
  const value = await registerAvro(subject, subject === 'shop.Named' ? 'Named' : 'Refund')
  await fill(topic, hasRecords ? [value] : [])
  const before = (await listSubjects()) as string[]
  expect(await run('copy', 'payments', '--to-topic', topic)).toMatchObject({ status: 0 })
  expect(await listSubjects()).toEqual([...before, ...added].toSorted())
})

it('produces and copies with the associated subject', async () => {
  await registerAvro('shop.Linked', 'Payment')
  await create(side, 'linked', 1)
  const resource = { resourceName: 'linked', resourceNamespace: side.client.cluster().clusterId, resourceId: 'linked-id' }
  const associations = [{ associationType: 'value', subject: 'shop.Linked', lifecycle: 'WEAK' }]
  await post('/associations', { ...resource, resourceType: 'topic', associations })
  expect(await run('produce', 'linked', '--value', '{"n":1}')).toMatchObject({ status: 0 })
  expect(await contentOf(side, 'linked')).toMatchObject([{ value: Buffer.from(payment).toString('hex') }])
  expect(await run('copy', 'payments', '--to-topic', 'linked')).toMatchObject({ status: 0 })
  expect(await listSubjects()).not.toContain('linked-value')
})

it('checks the rest of a JSON Schema, and names the pattern that it skips', async () => {
  const properties = { email: { pattern: String.raw`^[\w-.]+@` }, age: { type: 'integer' } }
  await post('/subjects/users-value/versions', { schemaType: 'JSON', schema: JSON.stringify({ properties }) })
  await create(side, 'users', 1)
  expect((await run('produce', 'users', '--value', '{"email":"a@b.de","age":"old"}')).status).toBe(1)
  const file = join(folder, 'users.jsonl')
  writeFileSync(file, '{"age":1}\n{"email":"a@b.de"}\n')
  for (const words of [
    ['produce', 'users', '--value', '{"email":"a@b.de"}'],
    ['import', file, '--topic', 'users', '--whole-value'],
  ]) {
    const { status, stdout, stderr } = await run(...words)
    expect([status, stdout + stderr]).toEqual([0, expect.stringMatching(/cannot\s+compile\s+the\s+pattern/)])
  }
})

it('gives a new topic the age of its oldest record, plus the source’s retention', async () => {
  const startMs = Date.now()
  await fill('audit', ['{}'], 8 * dayMs)
  expect(await run('copy', 'audit', '--to-topic', 'audit-v2', '--create')).toMatchObject({ status: 0 })
  const retentionMs = Number((await describeTopicConfigs(side.client, 'audit-v2')).find(it => it.name === 'retention.ms')?.value)
  expect(retentionMs).toBeGreaterThanOrEqual(15 * dayMs)
  expect(retentionMs).toBeLessThanOrEqual(15 * dayMs + Date.now() - startMs)
})
