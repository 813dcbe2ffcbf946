import { describe, expect, it } from 'vitest'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

const avro = (...fields: object[]) => ({ schema: JSON.stringify({ type: 'record', name: 'Order', fields }) })
const id = { name: 'id', type: 'long' }
const note = { name: 'note', type: 'string', default: '' }
const total = { name: 'total', type: 'int' }
const versions = '/subjects/orders-value/versions'

describe('registering', () => {
  it('gives a schema the same id in all subjects, and one version in each', async () => {
    const { ask } = createInMemoryRegistry()
    expect(await ask(`POST ${versions}`, avro(id))).toMatchObject({ id: 1 })
    expect(await ask(`POST ${versions}`, avro(id, note))).toMatchObject({ id: 2 })
    expect(await ask('POST /subjects/copy-value/versions', avro(id, note))).toMatchObject({ id: 2 })
    // The same schema with other white space.
    const { schema } = avro(id)
    expect(await ask(`POST ${versions}`, { schema: schema.replaceAll(',', ' ,\n') })).toMatchObject({ id: 1 })
    expect(await ask(`GET ${versions}`)).toEqual([1, 2])
    expect(await ask('GET /schemas/ids/2/versions')).toEqual([
      { subject: 'orders-value', version: 2 },
      { subject: 'copy-value', version: 1 },
    ])
    expect(await ask(`GET ${versions}/latest`)).toMatchObject({ subject: 'orders-value', version: 2, id: 2, ...avro(id, note) })
  })

  it('rejects a schema that is incompatible at the level of the subject, and can check one without registering it', async () => {
    const { ask } = createInMemoryRegistry()
    await ask(`POST ${versions}`, avro(id))
    expect(await ask(`POST ${versions}`, avro(id, total))).toBe(40901)
    const result = await ask(`POST /compatibility${versions}/latest?verbose=true`, avro(id, total))
    expect(result).toMatchObject({
      is_compatible: false,
      messages: expect.arrayContaining([
        expect.stringContaining('/fields/1 in the new schema: the data does not have the field total'),
      ]),
    })
    await ask('PUT /config/orders-value', { compatibility: 'forward' })
    expect(await ask(`POST ${versions}`, avro(id, total))).toMatchObject({ id: 2 })
    expect(await ask(`POST /compatibility${versions}/1`, avro(note))).toEqual({ is_compatible: false })
  })

  it.each([
    ['{"type":"record"}', 'AVRO'],
    ['{"type":"strnig"}', 'JSON'],
    ['{"$ref":"#/definitions/none"}', 'JSON'],
    ['syntax = "proto3"; message A { None a = 1; }', 'PROTOBUF'],
    ['not json', 'AVRO'],
    ['', 'AVRO'],
    ['"string"', 'XML'],
    [JSON.stringify('x'.repeat(1_100_000)), 'AVRO'],
  ])('rejects %.40s as %s', async (schema, schemaType) => {
    expect(await createInMemoryRegistry().ask(`POST ${versions}`, { schema, schemaType })).toBe(42201)
  })

  it('resolves references, and rejects to delete schemas that others refer to', async () => {
    const { ask } = createInMemoryRegistry()
    const item = { schema: '{"type":"record","name":"Item","namespace":"shop","fields":[]}' }
    await ask('POST /subjects/item/versions', item)
    const references = [{ name: 'shop.Item', subject: 'item', version: 1 }]
    const order = { schema: JSON.stringify({ type: 'array', items: 'shop.Item' }), references }
    expect(await ask(`POST ${versions}`, { schema: order.schema })).toBe(42201)
    expect(await ask(`POST ${versions}`, order)).toMatchObject({ id: 2 })
    expect(await ask('GET /schemas/ids/2')).toMatchObject(order)
    expect(await ask('GET /subjects/item/versions/1/referencedby')).toEqual([2])
    expect(await ask('DELETE /subjects/item')).toBe(42206)
  })

  it.each([
    ['JSON', '{"type":"string","maxLength":3}'],
    ['PROTOBUF', 'syntax = "proto3"; message Order { int32 total = 2; string id = 1; }'],
  ])('normalizes a %s request, but not the versions that it is compared with', async (schemaType, schema) => {
    const { ask } = createInMemoryRegistry()
    const body = { schema, schemaType }
    await ask(`POST ${versions}`, body)
    expect(await ask('POST /subjects/orders-value?normalize=true', body)).toBe(40403)
    expect(await ask(`POST ${versions}?normalize=true`, body)).toMatchObject({ id: 2 })
    expect(await ask('POST /subjects/orders-value?normalize=true', body)).toMatchObject({ id: 2 })
    expect(await ask('POST /subjects/orders-value', body)).toMatchObject({ id: 1 })
  })
})

describe('deleting', () => {
  it('takes two steps, and never reuses an id', async () => {
    const { ask, records } = createInMemoryRegistry()
    await ask(`POST ${versions}`, avro(id))
    await ask(`POST ${versions}`, avro(id, note))
    expect(await ask(`DELETE ${versions}/2?permanent=true`)).toBe(40407)
    expect(await ask(`DELETE ${versions}/2`)).toBe(2)
    expect(await ask(`DELETE ${versions}/2`)).toBe(40406)
    expect(await ask(`GET ${versions}/2`)).toBe(40402)
    expect(await ask(`GET ${versions}/2?deleted=true`)).toMatchObject({ id: 2, deleted: true })
    // Records that were written with it must stay readable.
    expect(await ask('GET /schemas/ids/2')).toMatchObject(avro(id, note))
    expect(await ask('DELETE /subjects/orders-value?permanent=true')).toBe(40405)
    expect(await ask('DELETE /subjects/orders-value')).toEqual([1])
    expect(await ask('DELETE /subjects/orders-value')).toBe(40404)
    expect(await ask('GET /subjects')).toEqual([])
    expect(await ask('GET /subjects?deleted=true')).toEqual(['orders-value'])
    expect(await ask('DELETE /subjects/orders-value?permanent=true')).toEqual([1, 2])
    expect(await ask('GET /schemas/ids/2')).toBe(40403)
    expect(await ask('DELETE /subjects/orders-value')).toBe(40401)

    // Compaction leaves the newest record of each key.
    const compacted = [...new Map(records.map(record => [record.key, record])).values()].filter(it => it.value !== null)
    const restarted = createInMemoryRegistry(compacted)
    expect(await restarted.ask(`POST ${versions}`, avro(total))).toMatchObject({ id: 3 })
  })
})

describe('modes and levels', () => {
  it('are those of the subject, otherwise the global ones', async () => {
    const { ask } = createInMemoryRegistry()
    expect(await ask('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
    expect(await ask('GET /config/orders-value')).toBe(40408)
    expect(await ask('GET /config/orders-value?defaultToGlobal=true')).toEqual({ compatibilityLevel: 'BACKWARD' })
    expect(await ask('PUT /config', { compatibility: 'FULL' })).toEqual({ compatibility: 'FULL' })
    expect(await ask('PUT /config', { compatibility: 'SIDEWAYS' })).toBe(42203)
    expect(await ask('GET /config/orders-value?defaultToGlobal=true')).toEqual({ compatibilityLevel: 'FULL' })
    expect(await ask('DELETE /config')).toEqual({ compatibilityLevel: 'FULL' })
    expect(await ask('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
    expect(await ask('PUT /mode/orders-value', { mode: 'READONLY' })).toEqual({ mode: 'READONLY' })
    expect(await ask(`POST ${versions}`, avro(id))).toBe(42205)
    expect(await ask('DELETE /mode/orders-value')).toEqual({ mode: 'READONLY' })
    expect(await ask(`POST ${versions}`, avro(id))).toMatchObject({ id: 1 })
    expect(await ask('PUT /mode', { mode: 'SIDEWAYS' })).toBe(42204)
  })

  it('import mode accepts the ids and versions of another registry', async () => {
    const { ask } = createInMemoryRegistry()
    expect(await ask(`POST ${versions}`, { ...avro(id), id: 77 })).toBe(42205)
    await ask('PUT /mode', { mode: 'IMPORT' })
    expect(await ask(`POST ${versions}`, avro(id))).toBe(42205)
    expect(await ask(`POST ${versions}`, { ...avro(id), id: 77, version: 5 })).toMatchObject({ id: 77 })
    expect(await ask('POST /subjects/other/versions', { ...avro(note), id: 77 })).toBe(42205)
    expect(await ask(`GET ${versions}`)).toEqual([5])
    await ask('PUT /mode', { mode: 'READWRITE' })
    expect(await ask('POST /subjects/other/versions', avro(note))).toMatchObject({ id: 78 })
  })
})

it('counts ids separately in each context, which a path or a subject names', async () => {
  const { ask } = createInMemoryRegistry()
  await ask(`POST ${versions}`, avro(id))
  expect(await ask(`POST /contexts/.shop${versions}`, avro(note))).toMatchObject({ id: 1 })
  expect(await ask('GET /subjects')).toEqual([':.shop:orders-value', 'orders-value'])
  expect(await ask('GET /contexts/.shop/subjects')).toEqual([':.shop:orders-value'])
  expect(await ask('GET /contexts')).toEqual(['.', '.shop'])
  expect(await ask('GET /schemas/ids/1')).toMatchObject(avro(id))
  expect(await ask('GET /schemas/ids/1?subject=:.shop:orders-value')).toMatchObject(avro(note))
  expect(await ask('GET /contexts/.shop/schemas/ids/1')).toMatchObject(avro(note))
  expect(await ask('GET /subjects/:.shop:orders-value/versions')).toEqual([1])
})

it('responds to unknown paths, methods and versions as every registry does', async () => {
  const { ask } = createInMemoryRegistry()
  await ask(`POST ${versions}`, avro(id))
  expect(await ask('GET /nothing')).toBe(404)
  expect(await ask('PATCH /subjects')).toBe(405)
  expect(await ask(`GET ${versions}/0`)).toBe(42202)
  expect(await ask(`GET ${versions}/newest`)).toBe(42202)
  expect(await ask(`GET ${versions}/9`)).toBe(40402)
  expect(await ask('GET /subjects/none/versions')).toBe(40401)
  expect(await ask('GET /schemas/types')).toEqual(['JSON', 'PROTOBUF', 'AVRO'])
})

it('finds subjects with any name', async () => {
  const { ask } = createInMemoryRegistry()
  for (const subject of ['..', 'a/b', 'a?b&c=%', 'größe'])
    expect(await ask(`POST /subjects/${encodeURIComponent(subject).replaceAll('.', '%2E')}/versions`, avro(id))).toMatchObject({
      id: 1,
    })
  expect(await ask('GET http://registry:8081/subjects?limit=3')).toEqual(['..', 'a/b', 'a?b&c=%'])
  expect(await ask('GET /subjects/%2e%2e/versions')).toEqual([1])
})

it('finds a schema by its GUID, which is the same in every registry and context', async () => {
  const { ask } = createInMemoryRegistry()
  const { guid } = (await ask(`POST ${versions}`, avro(id))) as { guid: string }
  expect(guid).toMatch(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/)
  await ask('POST /contexts/.shop/subjects/first/versions', avro(note))
  expect(await ask('POST /contexts/.shop/subjects/orders-value/versions', avro(id))).toMatchObject({ id: 2, version: 1, guid })
  expect(await createInMemoryRegistry().ask(`POST ${versions}`, avro(id))).toMatchObject({ guid })
  expect(await ask(`GET /schemas/guids/${guid.toUpperCase()}`)).toMatchObject({ guid, ...avro(id) })
  expect(await ask(`GET /schemas/guids/${guid}/ids`)).toEqual([
    { context: '.', id: 1 },
    { context: '.shop', id: 2 },
  ])
  expect(await ask(`GET /schemas/guids/${guid.replace(/^./, 'x')}`)).toBe(40403)
})

it('keeps metadata and rules, and finds the newest version with some of the metadata', async () => {
  const { ask } = createInMemoryRegistry()
  const ruleSet = { domainRules: [{ name: 'total', kind: 'CONDITION', mode: 'WRITE', type: 'CEL', expr: 'message.total > 0' }] }
  const metadata = (owner: string) => ({ metadata: { properties: { owner, stage: 'test' } } })
  await ask(`POST ${versions}`, { ...avro(id), ...metadata('Ada'), ruleSet })
  await ask(`POST ${versions}`, { ...avro(id), ...metadata('Uma') })
  expect(await ask('GET /schemas/ids/1?findTags=PII')).toMatchObject({ ...avro(id), ...metadata('Ada'), ruleSet })
  const found = (query: string) => ask(`GET /subjects/orders-value/metadata?${query}`)
  expect(await found('key=stage&value=test')).toMatchObject({ version: 2 })
  expect(await found('key=stage&value=test&key=owner&value=Ada')).toMatchObject({ version: 1, ruleSet })
  expect(await found('key=owner&value=Eve')).toBe(40403)
})

it('serves the goals of the plug-ins for Maven and Gradle, as Confluent’s Java client sends them', async () => {
  const { ask } = createInMemoryRegistry()
  const schema = { schema: '"int"' }
  const check = 'POST /compatibility/subjects/s/versions/latest?normalize=false&verbose=true'
  expect(await ask(check, schema)).toEqual({ is_compatible: true, messages: [] })
  expect(await ask('POST /subjects/s/versions?normalize=true', { ...schema, propagateSchemaTags: true })).toMatchObject({ id: 1 })
  expect(await ask('POST /subjects/s?normalize=true&deleted=false', schema)).toMatchObject({ version: 1 })
  expect(await ask(check, { schema: '"string"' })).toMatchObject({
    is_compatible: false,
    messages: expect.arrayContaining([expect.any(String)]),
  })
  expect(await ask('PUT /config/s', { compatibility: 'NONE' })).toEqual({ compatibility: 'NONE' })
  expect(await ask('GET /config/s?defaultToGlobal=false')).toEqual({ compatibilityLevel: 'NONE' })
  expect(await ask('DELETE /config/s')).toEqual({ compatibilityLevel: 'NONE' })
  expect(await ask('GET /subjects?deleted=false')).toEqual(['s'])
  expect(await ask('GET /subjects/s/versions/1?deleted=false')).toMatchObject({ subject: 's', id: 1, ...schema })
})
