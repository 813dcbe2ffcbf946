import { expect, it } from 'vitest'
import { deleteSchemas, registerSchema, setLevel } from '../../../../src-main/connections/registry/changes.ts'
import { createInMemoryRegistryClient } from '../../../helpers/fakes/in-memory-registry-client.ts'

const { signal } = new AbortController()
const string = { subject: 'orders-value', type: 'AVRO', schema: '"string"', references: [] } as const

it('registers a schema and returns its version', async () => {
  const { client, ask } = createInMemoryRegistryClient()
  expect(await registerSchema(client, string, signal)).toEqual({ id: 1, version: 1 })
  await ask('PUT /config', { compatibility: 'NONE' })
  expect(await registerSchema(client, { ...string, schema: '"int"' }, signal)).toEqual({ id: 2, version: 2 })
  // Registering the same schema again returns the existing version.
  expect(await registerSchema(client, string, signal)).toEqual({ id: 1, version: 1 })
})

it('registers and finds a schema in its normalized form', async () => {
  const { client, ask } = createInMemoryRegistryClient()
  const json = { ...string, type: 'JSON', schema: '{"type":"string","maxLength":3}', isNormalized: true } as const
  expect(await registerSchema(client, json, signal)).toEqual({ id: 1, version: 1 })
  expect(await ask('GET /schemas/ids/1')).toMatchObject({ schema: '{"maxLength":3,"type":"string"}' })
})

it('sets the compatibility level of a subject, and resets it to the default', async () => {
  const { client, ask } = createInMemoryRegistryClient()
  await setLevel(client, { subject: 'orders-value', level: 'FULL' }, signal)
  expect(await ask('GET /config/orders-value')).toEqual({ compatibilityLevel: 'FULL' })
  await setLevel(client, { subject: 'orders-value', level: null }, signal)
  expect(await ask('GET /config/orders-value')).toBe(40408)
  // Resetting is idempotent.
  await setLevel(client, { subject: 'orders-value', level: null }, signal)
  await setLevel(client, { subject: null, level: 'NONE' }, signal)
  expect(await ask('GET /config')).toEqual({ compatibilityLevel: 'NONE' })
})

it('deletes permanently in one call, whether or not the subject was soft-deleted', async () => {
  const { client, ask } = createInMemoryRegistryClient()
  await registerSchema(client, string, signal)
  await deleteSchemas(client, { subject: 'orders-value', version: null, isPermanent: false }, signal)
  expect(await ask('GET /subjects?deleted=true')).toEqual(['orders-value'])
  await expect(deleteSchemas(client, { subject: 'orders-value', version: null, isPermanent: false }, signal)).rejects.toThrow(
    '40404',
  )
  await deleteSchemas(client, { subject: 'orders-value', version: null, isPermanent: true }, signal)
  expect(await ask('GET /subjects?deleted=true')).toEqual([])
  await registerSchema(client, string, signal)
  await deleteSchemas(client, { subject: 'orders-value', version: 1, isPermanent: true }, signal)
  expect(await ask('GET /subjects?deleted=true')).toEqual([])
})
