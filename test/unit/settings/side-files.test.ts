import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { newConnection } from '../../../src-main/contract/calls/app.ts'
import { sessionSecrets } from '../../../src-main/settings/secret-store.ts'
import { openSettings } from '../../../src-main/settings/settings.ts'
import { openTopicMarks } from '../../../src-main/settings/topic-marks.ts'
import { openConnections } from '../../../src-main/connections/connections.ts'

const noProblem = (problem: string) => expect.fail(problem)

function newInstallation() {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-unit-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const [path, store] = [join(folder, 'settings.json'), sessionSecrets()]
  const start = () => {
    const settings = openSettings(path, noProblem)
    const connections = openConnections({
      settings,
      store,
      localBootstrap: 'a:1',
      opened: { kind: 'cluster', bootstrap: ['b:1'] },
    })
    return { connections, marks: openTopicMarks(join(folder, 'topic-notes.json'), settings, noProblem) }
  }
  const read = () => JSON.parse(readFileSync(path, 'utf8')) as { window: Record<string, string>; connections: object[] }
  return { start, store, read, write: (content: object) => writeFileSync(path, JSON.stringify(content)) }
}

const local = { connection: 'local', cluster: 'local' }

it('stores favourites in the settings, and notes in their own file', () => {
  const { start, read, write } = newInstallation()
  const { marks } = start()
  marks.setFavourite(local, 'orders', true)
  for (const topic of ['__proto__', 'gone']) marks.setNote(local, topic, 'ours')
  marks.setNote({ ...local, cluster: 'other' }, '__proto__', 'theirs')
  marks.setNote(local, 'gone', '')
  expect(read().window).toEqual({ 'favourites.local': '["orders"]' })
  write({ ...read(), window: { 'favourites.local': '["orders","payments"]' } })
  expect(start().marks.read(local)).toEqual({ favourites: ['orders', 'payments'], notes: [{ topic: '__proto__', text: 'ours' }] })
})

it('stores the address and the secrets of Kafka Connect apart from those of the connection', () => {
  const { start, store, read } = newInstallation()
  const connect = { url: 'http://worker:8083', username: 'anna' }
  const profile = { name: 'Staging', bootstrap: ['s:1'], readOnly: true, colour: null, security: null, registry: null }
  const before = start().connections
  const { id } = before.add({ ...profile, connect }, { password: 'old', connectPassword: 's3cret' })
  for (const fixed of ['local', 'opened']) before.update(fixed, { connect })
  expect(read().connections).toEqual([{ ...profile, id }])
  store.write(id, { password: 'new' })

  const { connections } = start()
  expect(['local', 'opened', id].map(it => connections.get(it).connect)).toEqual([connect, null, connect])
  expect(connections.secrets(id)).toMatchObject({ password: 'new', connectPassword: 's3cret' })
  connections.remove(id)
  expect([store.read(id), store.read(`${id}/connect`)]).toEqual([undefined, undefined])
})

it('stores an OAuth secret in its own entry', () => {
  const { start, store } = newInstallation()
  const input = newConnection.parse({
    name: 'Staging',
    bootstrap: ['s:1'],
    security: {
      protocol: 'sasl-tls',
      mechanism: 'OAUTHBEARER',
      oauth: { method: 'refresh-token', tokenUrl: 'https://idp/token' },
    },
  })
  const { id } = start().connections.add(input, { oauthSecret: 's3cret' })
  expect(store.read(id)).toBeUndefined()

  const { connections } = start()
  expect(connections.get(id).security).toEqual(input.security)
  expect(connections.secrets(id).oauthSecret).toBe('s3cret')
  connections.remove(id)
  expect(store.read(`${id}/oauth`)).toBeUndefined()
})

it.each([
  { registry: { url: 'https://r', oauth: { tokenUrl: 'https://idp/token', clientId: 'shop' } } },
  { security: { protocol: 'sasl-tls', mechanism: 'OAUTHBEARER', oauth: { urlencodesHeader: true } } },
  { security: { protocol: 'sasl-tls', mechanism: 'GSSAPI', kerberos: { prefersTicketCache: true } } },
  { security: { protocol: 'sasl-tls', mechanism: 'GSSAPI', kerberos: { resolvesAliases: true } } },
])('stores a login without its secret: %j', login => {
  const { start, read } = newInstallation()
  const input = newConnection.parse({ name: 'Staging', bootstrap: ['s:1'], ...login })
  const { id } = start().connections.add(input, { registryClientSecret: 's3cret' })
  expect(JSON.stringify(read())).not.toContain('s3cret')
  expect(start().connections.get(id)).toMatchObject({ ...login, secretsKept: { registryClientSecret: true } })
})
