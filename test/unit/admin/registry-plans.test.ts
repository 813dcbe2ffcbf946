import { assert, expect, it } from 'vitest'
import { toChangePlan } from '../../../src-main/admin/changes/apply-change.ts'
import type { PreparedChange } from '../../../src-main/admin/changes/prepared-change.ts'
import { planLevel } from '../../../src-main/admin/schemas/plan-level.ts'
import { planSchemaDeletion } from '../../../src-main/admin/schemas/plan-schema-deletion.ts'
import { HttpError } from '../../../src-main/connections/http/http-error.ts'
import type { RegistryClient } from '../../../src-main/connections/registry/client.ts'
import { createInMemoryRegistryClient } from '../../helpers/fakes/in-memory-registry-client.ts'

const { signal } = new AbortController()
const listEffects = (prepared: PreparedChange) =>
  toChangePlan(prepared)
    .effects.map(effect => `${effect.certainty === 'unknown' ? 'unknown' : effect.severity}: ${effect.text}`)
    .join('\n')
const record = (name: string, type: string) => JSON.stringify({ type: 'record', name, fields: [{ name: 'x', type }] })

/** `a` inherits BACKWARD, and `b` has it as its own level. The config of `denied` and the topics cannot be read. */
async function createRegistry() {
  const { ask, client: unrestricted } = createInMemoryRegistryClient()
  for (const subject of ['a', 'b', 'denied']) await ask(`POST /subjects/${subject}/versions`, { schema: record('A', 'int') })
  await ask('PUT /config/b', { compatibility: 'BACKWARD' })
  const client: RegistryClient = {
    request: (path, options) =>
      path === '/config/denied' ? Promise.reject(new HttpError('refused', '403')) : unrestricted.request(path, options),
  }
  const sources = {
    client,
    nowMs: () => 0,
    listTopics: async () => ['t'],
    findUses: async () => ({ uses: [], topics: 1, missing: ['t-0'] }),
  }
  return {
    ask,
    setLevel: (subject: string | null, level: string | null) =>
      planLevel(client, { kind: 'registry.setLevel', subject, level }, signal),
    remove: (subject: string, version: number | null, isPermanent: boolean) =>
      planSchemaDeletion(sources, { kind: 'registry.delete', subject, version, isPermanent }, signal),
  }
}

it.each([
  [null, 'NONE', /checks will be off.*1 subject will inherit this level: a\.\nunknown: 1 subject could not.*keep it: b/s],
  ['a', 'BACKWARD', /^harmless.*no longer inherit/s],
  ['a', 'FORWARD', /^warning: .* can read data of the latest version/],
  ['b', 'FULL', /^harmless/],
  ['b', null, /will inherit the default level \(BACKWARD\)/],
])('sets the level of %s to %s, and undoes that exactly', async (subject, level, effects) => {
  const { ask, setLevel } = await createRegistry()
  const dump = () => Promise.all(['', '/a', '/b'].map(path => ask(`GET /config${path}`)))
  const before = await dump()
  const plan = await setLevel(subject, level)
  expect(listEffects(plan)).toMatch(effects)
  expect(await plan.readBack()).toHaveLength(1)
  await plan.apply()
  expect(await plan.readBack()).toEqual([])
  assert(plan.undo.kind === 'possible' && plan.undo.change.kind === 'registry.setLevel')
  await (await setLevel(plan.undo.change.subject, plan.undo.change.level)).apply()
  expect(await dump()).toEqual(before)
})

it('shows the settings that are removed with a level', async () => {
  const { ask, setLevel } = await createRegistry()
  await ask('PUT /config/b', { normalize: true })
  expect(toChangePlan(await setLevel('b', null))).toMatchObject({
    differences: [
      { name: 'compatibility', level: 'harmless' },
      { name: 'normalize', level: 'unknown' },
    ],
    undo: { kind: 'impossible' },
  })
})

it('finds references to earlier versions, and reports a deletion that only half succeeded', async () => {
  const { ask, remove } = await createRegistry()
  await ask('POST /subjects/a/versions', { schema: record('A', 'long') })
  await ask('POST /subjects/c/versions', { schema: record('C', 'A'), references: [{ name: 'A', subject: 'a', version: 1 }] })
  expect((await remove('a', null, false)).blocked).toContain('c v1')
  expect(listEffects(await remove('a', 2, false))).toMatch(/unknown: Not searched.*t-0.*Version 1 will become/s)
  const soft = await remove('c', null, false)
  await soft.apply()
  expect(await soft.readBack()).toEqual([])
  const permanent = await remove('a', null, true)
  expect(await permanent.apply()).toEqual([expect.stringContaining('only soft-deleted')])
  expect(await permanent.readBack()).toHaveLength(2)
})
