import { describe, expect, it } from 'vitest'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

const schema = { schema: '"string"' }
const topic = (name: string, ...associations: readonly object[]) => ({
  resourceName: name,
  resourceNamespace: 'c1',
  resourceId: `${name}-id`,
  associations,
})

async function withSubject() {
  const registry = createInMemoryRegistry()
  await registry.ask('POST /subjects/shared/versions', schema)
  return registry
}

describe('associations', () => {
  it('are found by name, namespace, id and subject, also after a restart', async () => {
    const { ask: before, records } = await withSubject()
    expect(await before('GET /associations/resources/-/orders?associationType=value')).toEqual([])
    await before('POST /associations', topic('orders', { subject: 'shared' }, { subject: 'shared', associationType: 'key' }))
    await before('POST /associations', topic('bills', { subject: 'shared' }))
    expect(records.at(-1)?.key).toBe(
      '{"keytype":"ASSOC","tenant":"default","resourceName":"bills","resourceNamespace":"c1","resourceType":"topic","associationType":"value","subject":"shared","magic":0}',
    )
    const { ask } = createInMemoryRegistry(records)
    const found = async (path: string) =>
      ((await ask(`GET /associations/${path}`)) as Record<string, string>[]).map(
        it => `${it['resourceName']} ${it['associationType']}`,
      )
    expect(await found('resources/-/orders?associationType=value')).toEqual(['orders value'])
    expect(await found('resources/c1/-')).toEqual(['bills value', 'orders key', 'orders value'])
    expect(await found('resources/bills-id')).toEqual(['bills value'])
    expect(await found('subjects/shared?offset=1&limit=1')).toEqual(['orders key'])
    expect([await found('resources/c2/orders'), await found('subjects/shared?lifecycle=STRONG')]).toEqual([[], []])
    expect(await ask('GET /schemas?lifecycle=WEAK&associationType=key')).toMatchObject([
      { associations: [{ resourceName: 'orders' }] },
    ])
  })

  it('with schemas get subjects of their own, are frozen, and delete those subjects when they are deleted', async () => {
    const { ask, records } = createInMemoryRegistry()
    const request = topic('orders', { associationType: 'key', schema }, { schema: { schema: '"long"' } })
    expect([await ask('POST /associations?dryRun=true', request), records]).toEqual([
      { ...request, resourceType: 'topic', associations: undefined },
      [],
    ])
    expect(await ask('POST /associations', request)).toMatchObject({
      associations: [
        { subject: ':.c1:orders-key', lifecycle: 'STRONG', frozen: true, schema: { id: 1 } },
        { subject: ':.c1:orders-value', schema: { id: 2 } },
      ],
    })
    const written = records.length
    expect([await ask('POST /associations', request), records.length]).toMatchObject([{ resourceId: 'orders-id' }, written])
    expect(await ask('DELETE /associations/resources/orders-id')).toBe(40908)
    expect(await ask('DELETE /associations/resources/orders-id?cascadeLifecycle=true')).toBeUndefined()
    expect([await ask('GET /subjects?deleted=true'), await ask('DELETE /associations/resources/orders-id')]).toEqual([[], 40410])
  })

  it('keep a version of their subject alive', async () => {
    const { ask } = await withSubject()
    await ask('POST /associations', topic('orders', { subject: 'shared' }))
    expect([await ask('DELETE /subjects/shared'), await ask('DELETE /subjects/shared/versions/1')]).toEqual([40904, 40907])
    await ask('DELETE /associations/resources/orders-id?cascadeLifecycle=true')
    expect(await ask('DELETE /subjects/shared')).toEqual([1])
  })

  it('share a subject only if all are weak', async () => {
    const { ask } = await withSubject()
    await ask('POST /associations', topic('orders', { subject: 'shared' }))
    expect(await ask('POST /associations', topic('bills', { subject: 'shared', lifecycle: 'STRONG' }))).toBe(40904)
    expect(await ask('POST /associations', topic('orders', { subject: 'shared', lifecycle: 'STRONG' }))).toBe(40903)
    const stronger = await ask('PUT /associations/resources/orders-id', topic('orders', { lifecycle: 'STRONG' }))
    expect(stronger).toMatchObject({ associations: [{ subject: 'shared', lifecycle: 'STRONG' }] })
    expect(await ask('POST /associations', topic('bills', { subject: 'shared' }))).toBe(40905)
    expect(await ask('PUT /associations/resources/orders-id', topic('orders', { schema: { schema: '"int"' } }))).toBe(40901)
  })

  it.each([
    [42212, topic('orders')],
    [42212, topic('a b', { subject: 'shared' })],
    [42212, topic('orders', {})],
    [42212, topic('orders', { subject: 'shared', associationType: 'header' })],
    [42212, topic('orders', { subject: 'shared' }, { subject: 'shared' })],
    [42212, topic('orders', { subject: 'shared', schema })],
    [42212, topic('orders', { schema, lifecycle: 'WEAK' })],
    [40907, topic('orders', { subject: 'missing' })],
    [42201, topic('orders', { associationType: 'key', schema }, { schema: { schema: '"nothing"' } })],
  ])('are rejected with %i, and nothing is written: %j', async (code, request) => {
    const { ask, records } = await withSubject()
    expect([await ask('POST /associations', request), records.length]).toEqual([code, 1])
  })

  it('are changed and read in batches, each request independently', async () => {
    const { ask } = await withSubject()
    const requests = [
      topic('orders', { opType: 'CREATE', subject: 'missing' }),
      topic(
        'bills',
        { opType: 'UPSERT', subject: 'shared', associationType: 'key' },
        { opType: 'CREATE', schema },
        { opType: 'DELETE', associationType: 'key' },
      ),
    ]
    const associations = [{ subject: ':.c1:bills-value', schema: { version: 1 } }]
    expect(await ask('POST /associations:batchMutate', { requests })).toMatchObject({
      results: [{ error: { error_code: 40907 } }, { result: { associations } }],
    })
    expect(
      await ask('POST /associations:batchGet?includeSchemas=true', { requests: [{ resourceId: 'bills-id' }] }),
    ).toMatchObject({
      results: [{ result: { resourceName: 'bills', associations } }],
    })
  })
})
