import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it, onTestFinished } from 'vitest'
import { IdLedger } from '../../../src-main/schema-registry/storage/id-ledger.ts'
import type { RegistryRecord } from '../../../src-main/schema-registry/storage/records.ts'
import { createInMemoryRegistry } from '../../helpers/fakes/in-memory-registry.ts'

function createPath(): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  return join(folder, 'schema-ids.jsonl')
}

const createRecord = (name: string, type = 'long') => JSON.stringify({ type: 'record', name, fields: [{ name: 'id', type }] })

/** A registry that starts on a topic with these records, as after a restore. */
function start(path: string, records: readonly RegistryRecord[] = []) {
  const registry = createInMemoryRegistry([...records], new IdLedger(path))
  const register = async (subject: string, schema: string, more = {}) =>
    ((await registry.ask(`POST /subjects/${subject}/versions`, { schema, ...more })) as { id: number }).id
  return { ...registry, register }
}

it('lists the retired ids under reserved subjects, and deletes only those that no schema references', async () => {
  const path = createPath()
  const { register } = start(path)
  await register('money', createRecord('Money'))
  await register('order', createRecord('Order', 'Money'), { references: [{ name: 'Money', subject: 'money', version: 1 }] })
  const list = (liveId: number) => new IdLedger(path).listRetired({ version: () => undefined }, (_context, id) => id === liveId)
  const expected = [
    { subject: '_retired-id-1', id: 1, isDeleted: false },
    { subject: '_retired-id-2', id: 2, isDeleted: true, content: { references: [{ subject: '_retired-id-1', version: 1 }] } },
  ]
  expect(list(0)).toMatchObject(expected)
  // Under whichever subject the referenced id lives on.
  expect(list(1)).toMatchObject(expected)
  expect(list(2)).toMatchObject([{ id: 1, isDeleted: true }])
})

it('never gives an id another meaning, whatever is restored or reset', async () => {
  const step = fc.oneof(fc.constantFrom('A', 'B', 'C', 'D', 'E'), fc.constantFrom('save', 'restore', 'reset'))
  for (const steps of fc.sample(fc.array(step, { minLength: 20, maxLength: 30 }), { seed: 1, numRuns: 10 })) {
    const path = createPath()
    const namesById = new Map<number, string>()
    let snapshot: RegistryRecord[] = []
    let registry = start(path)
    for (const name of steps) {
      if (name === 'save') snapshot = [...registry.records]
      else if (name === 'restore' || name === 'reset') registry = start(path, name === 'reset' ? [] : snapshot)
      else {
        const id = await registry.register(name, createRecord(name))
        expect(namesById.get(id) ?? name).toBe(name)
        namesById.set(id, name)
      }
      for (const [id, meant] of namesById)
        expect(await registry.ask(`GET /schemas/ids/${id}`)).toMatchObject({ schema: createRecord(meant) })
    }
    expect(new Set(namesById.values()).size, 'each schema has kept its id').toBe(namesById.size)
  }
})

it('lists no retired schema, resolves its GUID, and keeps an import from taking its id', async () => {
  const path = createPath()
  const { guid } = (await start(path).ask('POST /subjects/orders/versions', { schema: createRecord('Order') })) as {
    guid: string
  }
  const { ask } = start(path)
  expect(await ask('GET /subjects?deleted=true')).toEqual([])
  expect(await ask(`GET /schemas/guids/${guid}`)).toMatchObject({ schema: createRecord('Order') })
  await ask('PUT /mode', { mode: 'IMPORT' })
  expect(await ask('POST /subjects/refunds/versions', { schema: createRecord('Refund'), id: 1, version: 1 })).toBe(42205)
  expect(await ask('POST /subjects/other/versions', { schema: createRecord('Order'), id: 1, version: 1 })).toMatchObject({
    id: 1,
  })
})

it('resolves the references of a retired schema to what they meant', async () => {
  const path = createPath()
  const references = [{ name: 'Money', subject: 'money', version: 1 }]
  const registerOrder = async ({ register }: ReturnType<typeof start>, moneyType: string) => {
    await register('money', createRecord('Money', moneyType))
    return await register('orders', createRecord('Order', 'Money'), { references })
  }
  const oldId = await registerOrder(start(path), 'long')
  const registry = start(path)
  expect(await registerOrder(registry, 'string')).not.toBe(oldId)
  const retired = (await registry.ask(`GET /schemas/ids/${oldId}`)) as { references: typeof references }
  const [{ subject, version } = expect.unreachable()] = retired.references
  expect(await registry.ask(`GET /subjects/${subject}/versions/${version}`)).toMatchObject({
    schema: createRecord('Money', 'long'),
  })
})

it('does not reuse the id of a schema that was deleted permanently, which no longer resolves', async () => {
  const path = createPath()
  await start(path).register('A', createRecord('A'))
  new IdLedger(path).forget([
    { subject: 'A', version: 1, id: 1, content: { type: 'AVRO', schema: '', references: [] }, isDeleted: true },
  ])
  const { ask, register } = start(path)
  expect([await ask('GET /schemas/ids/1'), await register('B', createRecord('B'))]).toEqual([40403, 2])
})

it('continues after a partial line', async () => {
  const path = createPath()
  await start(path).register('A', createRecord('A'))
  appendFileSync(path, '{"subject":"B","vers')
  await start(path).register('C', createRecord('C'))
  expect(await start(path).ask('GET /schemas/ids/2')).toMatchObject({ schema: createRecord('C') })
})

it.each(['{"format":2}\n', '{"format":2,"highestIds":[]}\n'])(
  'gives out no new id with the later file %j, and says so',
  async text => {
    const earlier = start(createPath())
    await earlier.register('A', createRecord('A'))
    const path = createPath()
    writeFileSync(path, text)
    const warnings: string[] = []
    const { ask } = createInMemoryRegistry(earlier.records, new IdLedger(path, problem => void warnings.push(problem)))
    expect(warnings).toEqual([expect.stringContaining(`${path} is from a later release`)])
    expect(await ask('POST /subjects/B/versions', { schema: createRecord('B') })).toBe(42205)
    expect(await ask('POST /subjects/B/versions', { schema: createRecord('A') })).toMatchObject({ id: 1 })
    expect(readFileSync(path, 'utf8')).toBe(text)
  },
)

it('gives out no new id while its file cannot be read', async () => {
  const { ask } = start(dirname(createPath()))
  expect(await ask('POST /subjects/A/versions', { schema: createRecord('A') })).toBe(42205)
})
