import { expect, it } from 'vitest'
import { findRegistryError, type RegistryClient } from '../../../../src-main/connections/registry/client.ts'
import { checkSchema } from '../../../../src-main/records/schema-check/check-schema.ts'
import { createInMemoryRegistryClient } from '../../../helpers/fakes/in-memory-registry-client.ts'

const { signal } = new AbortController()
type Field = { readonly name: string; readonly type: unknown; readonly default?: unknown }
const order = (...fields: readonly Field[]) => JSON.stringify({ type: 'record', name: 'Order', fields })
const [id, total] = [
  { name: 'id', type: 'string' },
  { name: 'total', type: 'int' },
] as const

/** A subject with two versions. */
async function filled(level: string) {
  const registry = createInMemoryRegistryClient()
  await registry.ask('PUT /config', { compatibility: 'NONE' })
  await registry.ask('POST /subjects/orders-value/versions', { schema: order(id) })
  await registry.ask('POST /subjects/orders-value/versions', { schema: order(id, total) })
  await registry.ask('PUT /config/orders-value', { compatibility: level })
  const judge = (schema: string, subject = 'orders-value') =>
    checkSchema(registry.client, { subject, type: 'AVRO', schema, references: [] }, signal)
  return { ...registry, judge }
}

it('names the rule, the location and the version that a schema is incompatible with', async () => {
  const { judge } = await filled('BACKWARD')
  expect(await judge(order(id, total, { name: 'region', type: 'string', default: '' }))).toEqual({
    state: 'compatible',
    level: 'BACKWARD',
    reason: null,
    messages: [],
    places: [],
    repair: null,
  })
  const { state, reason, messages } = await judge(order(id, total, { name: 'region', type: 'string' }))
  expect(state).toBe('incompatible')
  expect(reason).toMatchObject({
    version: 2,
    reader: 'new',
    problems: [{ rule: 'READER_FIELD_MISSING_DEFAULT_VALUE', path: '/fields/2' }],
  })
  expect(messages.join()).toContain('READER_FIELD_MISSING_DEFAULT_VALUE')
  expect(messages.join()).not.toContain('oldSchema:')
})

it('reports when the earlier version could not read new records', async () => {
  const { judge } = await filled('FORWARD')
  expect((await judge(order(id))).reason).toMatchObject({ version: 2, reader: 'earlier', problems: [{ path: '/fields/1' }] })
})

it('checks every version if the level is transitive', async () => {
  const { judge, asked } = await filled('BACKWARD_TRANSITIVE')
  // Version 2 has the field, but version 1 does not.
  expect((await judge(order(id, total))).reason).toMatchObject({ version: 1 })
  expect(asked).toContain('POST /compatibility/subjects/orders-value/versions?verbose=true')
})

it('finds the reason itself where the registry compares one version at a time and names none, as Karapace does', async () => {
  const { client, asked } = await filled('BACKWARD_TRANSITIVE')
  const karapace: RegistryClient = {
    async request(path, options) {
      if (!path.startsWith('/compatibility/')) return await client.request(path, options)
      asked.push(path)
      if (path.endsWith('/latest?verbose=true')) return '{"is_compatible":false,"messages":["reader field missing"]}'
      throw findRegistryError({ status: 404, location: undefined, text: '{"detail":"Not Found"}' }, 'http://registry', false)
    },
  }
  const given = { subject: 'orders-value', type: 'AVRO', schema: order(id, total), references: [] } as const
  const { reason, messages } = await checkSchema(karapace, given, signal)
  expect(reason).toMatchObject({ version: 1, problems: [{ path: '/fields/1' }] })
  expect(messages).toEqual(['reader field missing'])
  expect(asked.filter(path => path.startsWith('/compatibility'))).toHaveLength(2)
})

it('reports an invalid schema, even for a new subject', async () => {
  const { judge } = await filled('BACKWARD')
  expect(await judge('{"type":"record"}')).toMatchObject({ state: 'invalid', messages: [expect.stringContaining('name')] })
  expect(await judge('{', 'new-value')).toMatchObject({ state: 'invalid' })
  expect(await judge('"string"', 'new-value')).toMatchObject({ state: 'compatible' })
})

/** Makes the requests that match fail with the status. */
const failing = (client: RegistryClient, paths: RegExp, status: number): RegistryClient => ({
  async request(path, options) {
    if (paths.test(path)) throw findRegistryError({ status, location: undefined, text: '{}' }, 'http://registry', false)
    return await client.request(path, options)
  },
})
/** Only version 1 conflicts with it. */
const latestAgain = { subject: 'orders-value', type: 'AVRO', schema: order(id, total), references: [] } as const

it('compares with each version of a transitive level, if the registry cannot compare with all at once', async () => {
  const { client } = await filled('BACKWARD_TRANSITIVE')
  const verdict = await checkSchema(failing(client, /versions\?verbose/, 404), latestAgain, signal)
  expect(verdict).toMatchObject({ state: 'incompatible', reason: { version: 1 } })
})

it('does not assume a level that the user may not read', async () => {
  const { client, ask } = await filled('BACKWARD')
  await ask('DELETE /config/orders-value')
  await ask('PUT /config', { compatibility: 'BACKWARD_TRANSITIVE' })
  const restricted = failing(client, /^\/config$/, 403)
  expect(await checkSchema(restricted, latestAgain, signal)).toMatchObject({ state: 'incompatible', level: null })
  const undecided = 'does not report the compatibility level'
  await expect(checkSchema(failing(restricted, /versions\?verbose/, 404), latestAgain, signal)).rejects.toThrow(undecided)
  const withReference = { ...latestAgain, unregistered: [{ name: 'text', schema: '"string"' }] }
  await expect(checkSchema(restricted, withReference, signal)).rejects.toThrow(undecided)
  expect(await checkSchema(client, withReference, signal)).toMatchObject({ state: 'incompatible', reason: { version: 1 } })
})

it('uses the level of the subject’s context', async () => {
  const { ask, judge } = await filled('BACKWARD')
  for (const schema of [order(id), order(id, total)]) await ask('POST /subjects/:.eu:orders/versions', { schema })
  await ask('PUT /config/:.eu:', { compatibility: 'BACKWARD_TRANSITIVE' })
  expect(await judge(order(id, total), ':.eu:orders')).toMatchObject({ state: 'incompatible', level: 'BACKWARD_TRANSITIVE' })
})

it('explains with the inherited level if the subject reports NONE and still rejects, as in Apicurio 2', async () => {
  const { client, ask } = await filled('BACKWARD')
  await ask('PUT /config', { compatibility: 'BACKWARD' })
  const apicurio: RegistryClient = {
    request: async (path, options) =>
      path.startsWith('/config/orders-value') ? '{"compatibilityLevel":"NONE"}' : await client.request(path, options),
  }
  const verdict = await checkSchema(apicurio, { ...latestAgain, schema: order({ ...id, type: 'int' }) }, signal)
  expect(verdict).toMatchObject({ state: 'incompatible', level: 'BACKWARD', places: [{ field: 'id' }] })
})

it('applies the level that a subject inherits in Apicurio 3, but keeps a subject’s own NONE', async () => {
  const { client, ask } = await filled('NONE')
  await ask('PUT /config', { compatibility: 'BACKWARD_TRANSITIVE' })
  expect(await checkSchema(client, latestAgain, signal)).toMatchObject({ state: 'compatible', level: 'NONE' })
  await ask('DELETE /config/orders-value')
  const apicurio: RegistryClient = {
    request: async (path, options) =>
      path === '/config/orders-value' ? '{"compatibilityLevel":"NONE"}' : await client.request(path, options),
  }
  expect(await checkSchema(apicurio, latestAgain, signal)).toMatchObject({ state: 'incompatible', reason: { version: 1 } })
})

it('applies its own rules if the registry’s check cannot resolve references, as in Apicurio', async () => {
  const { client, ask } = await filled('BACKWARD')
  await ask('POST /subjects/money/versions', { schema: '{"type":"fixed","name":"Money","size":8}' })
  const apicurio = failing(client, /^\/compatibility/, 422)
  const references = [{ name: 'Money', subject: 'money', version: 1 }]
  const judge = async (tip: Field) =>
    (await checkSchema(apicurio, { ...latestAgain, schema: order(id, total, tip), references }, signal)).state
  expect(await judge({ name: 'tip', type: ['null', 'Money'], default: null })).toBe('compatible')
  expect(await judge({ name: 'tip', type: 'Money' })).toBe('incompatible')
  expect(await judge({ name: 'tip', type: 'Mony' })).toBe('invalid')
  expect(await checkSchema(apicurio, latestAgain, signal)).toMatchObject({ state: 'invalid' })
})

const line = (...fields: readonly Field[]) => ({ type: 'record', name: 'Line', fields })
const optionalLines = (...fields: readonly Field[]) => ['null', { type: 'array', items: line(...fields) }]

it.each([
  [['null', line(id)], [line(id, total), 'null'], 'part.total', 'READER_FIELD_MISSING_DEFAULT_VALUE'],
  [line(id), ['null', line(id, total)], 'part.total', 'READER_FIELD_MISSING_DEFAULT_VALUE'],
  [optionalLines(id), optionalLines({ ...id, type: 'int' }), 'part.id', 'TYPE_MISMATCH'],
  [['null', line(id)], ['null', { ...line(id), name: 'Other' }], 'part', 'MISSING_UNION_BRANCH'],
])('names the field inside a union when %j becomes %j', async (before, after, field, rule) => {
  const { ask, judge } = await filled('BACKWARD')
  await ask('PUT /config', { compatibility: 'BACKWARD' })
  await ask('POST /subjects/parts/versions', { schema: order({ name: 'part', type: before }) })
  const verdict = await judge(order({ name: 'part', type: after }), 'parts')
  expect(verdict).toMatchObject({ state: 'incompatible', places: [{ field, rule }], repair: { steps: [{ field }] } })
})

it('reports the problem of a record once, however often it is used', async () => {
  const { ask, judge } = await filled('BACKWARD')
  const nest = (depth: number, leaf: Field): object => {
    if (depth === 0) return { ...line(leaf), name: 'Level0' }
    const left = { name: 'left', type: ['null', nest(depth - 1, leaf)] }
    return { ...line(left, { name: 'right', type: ['null', `Level${depth - 1}`] }), name: `Level${depth}` }
  }
  await ask('PUT /config', { compatibility: 'BACKWARD' })
  await ask('POST /subjects/tree/versions', { schema: JSON.stringify(nest(5, id)) })
  expect((await judge(JSON.stringify(nest(5, total)), 'tree')).places).toHaveLength(1)
})
