// Only the store of connections is opened here, so no host is contacted and no program is run.
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { noSecrets } from '../../src-main/connections/connection-secrets.ts'
import { openConnections } from '../../src-main/connections/connections.ts'
import {
  formatConnectionsFile,
  importConnections,
  previewConnectionsFile,
} from '../../src-main/connections/sharing/connections-file.ts'
import { newConnection } from '../../src-main/contract/calls/app.ts'
import { sessionSecrets } from '../../src-main/settings/secret-store.ts'
import { openSettings } from '../../src-main/settings/settings.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'

function openStore() {
  const folder = newDataFolder()
  onTestFinished(() => removeDataFolder(folder))
  const settings = openSettings(join(folder, 'settings.json'), problem => expect.fail(problem))
  return openConnections({ settings, store: sessionSecrets(), localBootstrap: undefined, opened: undefined })
}

const base = { name: 'Staging', bootstrap: ['kafka.invalid:9093'] }
const toFile = (...connections: unknown[]) => JSON.stringify({ format: 'brokerbench-connections', version: 1, connections })
const selectFirst = (allowsLocalAccess: boolean) => [{ index: 0, allowsLocalAccess }]

const toPem = (label: string, content: string) => `-----BEGIN ${label}-----\n${content}\n-----END ${label}-----\n`
const caPem = `password=CANARY\n${toPem('CERTIFICATE', 'PUBLIC')}${toPem('PRIVATE KEY', 'CANARY')}`
const login = { username: 'CANARY', caPem, certificatePem: toPem('CERTIFICATE', 'CANARY') }
const tokenUrl = 'https://CANARY:CANARY@login.invalid/token;key=CANARY?client_secret=CANARY'
const service = {
  ...login,
  url: 'https://a.invalid/api,https://CANARY:CANARY@b.invalid/api',
  proxy: { url: 'http://proxy.invalid', username: 'CANARY' },
}
const sshHost = {
  host: 'bastion.invalid',
  username: 'ops',
  signIn: 'key',
  keyFile: 'CANARY',
  fingerprint: `SHA256:${'CANARY'.padEnd(43, 'x')}`,
}
const withSasl = (mechanism: string, settings = {}) => ({ security: { protocol: 'sasl-tls', mechanism, ...login, ...settings } })
const withOauth = (oauth: object) => withSasl('OAUTHBEARER', { oauth })
const withTunnel = (tunnel: object) => ({ route: { tunnel } })

it.each([
  [['password', 'key'], { ...withSasl('PLAIN', { 'sasl.jaas.config': 'CANARY' }), bootstrap: ['CANARY@kafka.invalid:9093'] }],
  [['clientSecret', 'extensions', 'urlParameters'], withOauth({ tokenUrl, caPem, extensions: { apiKey: 'CANARY' } })],
  [['tokenSource'], withOauth({ command: 'echo CANARY' })],
  [['tokenSource'], withOauth({ tokenUrl: 'file:///CANARY' })],
  [['tokenSource'], withOauth({ tokenUrl: 'https://user:CANARY/x@login.invalid' })],
  [['tokenSource'], withOauth({ method: 'managed-identity', tokenUrl: 'http://identity.invalid/CANARY' })],
  [
    ['oauthSecret'],
    withOauth({ method: 'jwt-bearer', tokenUrl, file: 'CANARY', user: 'CANARY', assertion: { templateFile: 'CANARY' } }),
  ],
  [['awsKeys'], withSasl('AWS_MSK_IAM', { aws: { credentials: 'keys' } })],
  [
    ['kerberos'],
    withSasl('GSSAPI', { kerberos: { principal: 'CANARY', keytab: 'CANARY', ticketCache: 'CANARY', configFile: 'CANARY' } }),
  ],
  [
    ['registryToken', 'registryClientSecret', 'connectPassword'],
    { registry: { ...service, oauth: { tokenUrl, clientId: 'app' } }, connect: service },
  ],
  [['sshKeyFile', 'jumpPassphrase'], withTunnel({ kind: 'ssh', server: sshHost, jump: sshHost, knownHostsFile: 'CANARY' })],
  [['socksPassword'], withTunnel({ kind: 'socks', host: 'socks.invalid', username: 'CANARY' })],
])('no secret, command or path is exported or imported, and the preview asks for %j', (needs, settings) => {
  const store = openStore()
  const secrets = Object.fromEntries(Object.keys(noSecrets).map(name => [name, 'CANARY']))
  const saved = store.add(newConnection.omit({ secrets: true, isKept: true }).parse({ ...base, ...settings }), secrets)
  expect(JSON.stringify(saved)).toContain('CANARY')
  const withFutureField = { ...saved, properties: { 'ssl.key.password': 'CANARY' } }
  const exported = formatConnectionsFile([withFutureField])
  expect(exported).not.toMatch(/canary/i)
  expect(previewConnectionsFile(exported, [])).toMatchObject([{ needs: expect.arrayContaining(needs), ignoredFields: [] }])

  const [imported] = importConnections({ text: toFile({ ...base, ...settings, secrets }), selected: selectFirst(true) }, store)
  expect(JSON.stringify([imported, store.secrets(imported?.id ?? '')])).not.toMatch(/canary/i)
})

it('keeps what a colleague needs', () => {
  const store = openStore()
  const text = toFile({ ...base, ...withOauth({ tokenUrl, extensions: { logicalCluster: 'lkc-1' } }), registry: service })
  const exported = formatConnectionsFile(importConnections({ text, selected: selectFirst(false) }, store))
  expect(previewConnectionsFile(exported, [])[0]?.settings).toMatchObject({
    ...base,
    security: {
      caPem: toPem('CERTIFICATE', 'PUBLIC'),
      oauth: { tokenUrl: 'https://login.invalid/token', extensions: { logicalCluster: 'lkc-1' } },
    },
    registry: { url: 'https://a.invalid/api,https://b.invalid/api' },
  })
})

it('a connection arrives read-only, and beside the one whose name and id it has', () => {
  const store = openStore()
  const mine = store.add({ ...base, readOnly: false, colour: null, security: null, registry: null }, { password: 'mine' })
  const text = toFile({ ...base, name: 'Staging\u200b', id: mine.id, readOnly: false, backgroundLagHistory: true })
  expect(previewConnectionsFile(text, [mine])[0]?.ignoredFields).toEqual(['id', 'readOnly', 'backgroundLagHistory'])
  importConnections({ text, selected: selectFirst(false) }, store)
  expect(store.list.value).toMatchObject([mine, { name: 'Staging (2)', readOnly: true, secretsKept: { password: false } }])
})

it.each([
  ['ssh', withTunnel({ kind: 'openssh', destination: 'bastion.invalid' })],
  ['kubectl', withTunnel({ kind: 'kubectl' })],
  ['the SSH agent', withTunnel({ kind: 'ssh', server: sshHost, jump: { ...sshHost, signIn: 'agent' } })],
  ['az', withOauth({ method: 'az' })],
  ['gcloud', withOauth({ method: 'gcloud' })],
  ['an AWS profile', withSasl('AWS_MSK_IAM')],
  ['AWS Glue', { glue: { region: 'eu-west-1', endpoint: 'https://glue.invalid' } }],
  ['Kerberos', withSasl('GSSAPI')],
])('nothing is imported without consent to use %s', (_what, settings) => {
  const store = openStore()
  const selected = [0, 1].map(index => ({ index, allowsLocalAccess: false }))
  expect(() => importConnections({ text: toFile(base, { ...base, ...settings }), selected }, store)).toThrow(
    'would use programs or credentials',
  )
  expect(store.list.value).toEqual([])
})

it.each([
  ['', 'the file is empty'],
  [`// for the team\n${toFile(base)}`, 'other text before'],
  ['bootstrap.servers=kafka.invalid:9092', 'not a connections file'],
  ['{\n"version": 1,\n}', 'invalid JSON in line 3'],
  ['{"format":"brokerbench-connections","version":2}', 'has version 2'],
  [toFile(base, { name: 'Test' }), 'connection 2 (Test), bootstrap: is missing'],
  [toFile({ ...base, bootstrap: ['kafka'] }), 'bootstrap[0]: must look like host:port'],
  [toFile({ ...base, bootstrap: ['kafka.invalid:90920'] }), 'ports from 1 to 65535'],
])('rejects %j with the cause', (text, message) => {
  expect(() => previewConnectionsFile(text, [])).toThrow(message)
})
