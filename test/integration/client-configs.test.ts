import { generateKeyPairSync } from 'node:crypto'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import type { InputOf } from '../../src-main/contract/contract.ts'
import { newAuthority, newServerCertificate } from '../../src-main/local-cluster/security/certificate-authority.ts'
import { defaultDataDirectory } from '../../src-main/settings/directories.ts'
import {
  blankDraft,
  buildAddInput,
  type ConnectionDraft,
  validateDraft,
} from '../../src-renderer/features/connections/dialog/draft.ts'
import { draftFromPastedSettings } from '../../src-renderer/features/connections/dialog/pasted-draft.ts'
import { type BrokerProxy, openBrokerProxy } from '../helpers/clusters/broker-proxy.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { cloudScripts, fakePrograms, startIdentityProvider, unsignedToken } from '../helpers/fakes/identity-provider.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { openWorkbenchOn, type WorkbenchInProcess } from '../helpers/app/workbench-in-process.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const fixtures = join(import.meta.dirname, '../fixtures/client-configs')
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-configs-'))
const eventHubsSecret = 'Endpoint=sb://shop.servicebus.windows.net/;SharedAccessKeyName=reader;SharedAccessKey=invented-secret'

/** The host that each listener advertises. Every address is mapped to loopback, so these names are never resolved. */
const hosts = {
  AZURE: 'shop.servicebus.windows.net',
  CONFLUENT: 'pkc-12345.us-east-1.aws.confluent.cloud',
  TLS: 'kafka',
  CLEAR: 'kafka',
  GOOGLE: 'bootstrap.shop.us-central1.managedkafka.my-project.cloud.goog',
}
const certifiedNames = [...Object.values(hosts), 'pkc-12345.westeurope.azure.confluent.cloud']
type Listener = keyof typeof hosts
const listeners = Object.keys(hosts) as Listener[]

let cluster: InProcessCluster
let google: BrokerProxy
let workbench: WorkbenchInProcess
let caPem: string
let ports: readonly number[]
const portOf = (listener: Listener): number => ports[listeners.indexOf(listener)] ?? 0

beforeAll(async () => {
  const authority = await newAuthority(Date.now())
  const { keyPem, certificatePem } = await newServerCertificate(authority, certifiedNames, Date.now())
  caPem = authority.certificatePem
  ports = await freePorts(listeners.length + 2)
  const [inside, controller] = ports.slice(-2)
  const addresses = (hostOf: (name: Listener) => string) =>
    [`INSIDE://127.0.0.1:${inside}`, ...listeners.map(name => `${name}://${hostOf(name)}:${portOf(name)}`)].join()
  cluster = await startCluster({
    brokers: 1,
    properties: {
      'controller.quorum.voters': `1@127.0.0.1:${controller}`,
      'listener.security.protocol.map':
        'INSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT,GOOGLE:PLAINTEXT,AZURE:SASL_SSL,CONFLUENT:SASL_SSL,TLS:SASL_SSL,CLEAR:SASL_PLAINTEXT',
      'inter.broker.listener.name': 'INSIDE',
      'sasl.enabled.mechanisms': 'OAUTHBEARER,SCRAM-SHA-256,PLAIN',
      'listener.name.azure.plain.sasl.jaas.config': `org.apache.kafka.common.security.plain.PlainLoginModule required user_$ConnectionString="${eventHubsSecret}";`,
      'connections.max.reauth.ms': '600000',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': keyPem,
      'ssl.keystore.certificate.chain': certificatePem,
    },
    propertiesOf: () => ({
      listeners: `${addresses(() => '127.0.0.1')},CONTROLLER://127.0.0.1:${controller}`,
      'advertised.listeners': addresses(name => hosts[name]),
    }),
  })
  // Our brokers cannot check Google's tokens.
  google = await openBrokerProxy({
    brokerPort: portOf('GOOGLE'),
    requiresPassword: () => true,
    tls: { key: keyPem, cert: certificatePem },
    accepts: message => /auth=Bearer ey[\w-]+\.ey/.test(message),
  })
  workbench = openWorkbenchOn(`127.0.0.1:${inside}`)
  const user = ['--entity-type', 'users', '--entity-name', 'shop', '--add-config', 'SCRAM-SHA-256=[password=invented-secret]']
  expect(await runCli(['configs', '--bootstrap-server', `127.0.0.1:${inside}`, '--alter', ...user])).toMatchObject({ status: 0 })
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 })
  const encryption = { cipher: 'aes-256-cbc', passphrase: 'invented-passphrase' }
  writeFileSync(join(folder, 'private-key.pem'), privateKey.export({ format: 'pem', type: 'pkcs8' }))
  writeFileSync(join(folder, 'encrypted-key.pem'), privateKey.export({ format: 'pem', type: 'pkcs8', ...encryption }))
  writeFileSync(join(folder, 'assertion-template.json'), '{"header":{"kid":"one"},"payload":{}}')
  writeFileSync(join(folder, 'assertion.jwt'), `${unsignedToken()}\n`)
})
afterAll(async () => {
  await workbench?.close()
  await google?.close()
  await cluster?.close()
  rmSync(folder, { recursive: true, force: true })
})

const textOf = (name: string): string => readFileSync(join(fixtures, name), 'utf8').replaceAll('/path/to', folder)

function routeTo(listener: Listener, bootstrap: string) {
  const target = `127.0.0.1:${listener === 'GOOGLE' ? google.port : portOf(listener)}`
  return { mappings: [`${bootstrap}=${target}`, `${hosts[listener]}:${portOf(listener)}=${target}`], tunnel: null }
}

/** Pastes as the dialog does. Substitutes only the trusted CA, the addresses, and the origin of the token endpoint. */
async function pasteIntoDialog(name: string, listener: Listener, origin: string): Promise<InputOf<'connections.add'>> {
  const pasted = await workbench.call('connections.readSettings', { text: textOf(name) })
  expect(pasted.problems).toEqual([])
  const filled: ConnectionDraft = { ...blankDraft, ...draftFromPastedSettings(pasted), caPem }
  const runsCommand = filled.tokenFrom === 'az' || filled.tokenFrom === 'gcloud'
  const confirmations = [...(runsCommand ? ['allowedCommand'] : []), ...(filled.oauthFile === '' ? [] : ['allowedFiles'])]
  expect(Object.keys(validateDraft(filled, undefined))).toEqual(confirmations)
  const draft = { ...filled, allowedCommand: filled.tokenFrom, tokenUrl: filled.tokenUrl.replace(/^https?:\/\/[^/]+/, origin) }
  // No test may reach a real identity provider or metadata service.
  expect(draft.tokenUrl.slice(0, 17)).toMatch(/^(http:\/\/127\.0\.0\.1:|$)/)
  return { ...buildAddInput(draft), route: routeTo(listener, draft.bootstrap) }
}

const jwtBearer = 'urn:ietf:params:oauth:grant-type:jwt-bearer'
const assertion = { client_assertion: expect.stringMatching(/^ey/) }
const fromImds = (query: string) => ({
  path: `/metadata/identity/oauth2/token?api-version=2018-02-01&${query}`,
  isForMetadata: true,
})

/** Each fixture with its listener and the request that its token endpoint must receive. */
const connecting: readonly (readonly [name: string, listener: Listener, request: object | undefined])[] = [
  ['azure-connection-string.properties', 'AZURE', undefined],
  ['azure-entra-java.properties', 'AZURE', undefined],
  ['azure-entra-kafbat.yaml', 'AZURE', undefined],
  ['azure-imds-librdkafka.txt', 'CONFLUENT', fromImds('resource=api://kafka&client_id=shop')],
  ['azure-spring-managed-identity.properties', 'AZURE', fromImds(`resource=https%3A%2F%2F${hosts.AZURE}`)],
  [
    'azure-spring-service-principal.properties',
    'AZURE',
    {
      path: '/11111111-2222-3333-4444-555555555555/oauth2/v2.0/token',
      basic: 'shop:invented-secret',
      form: { scope: `https://${hosts.AZURE}/.default` },
    },
  ],
  ['confluent-oauth.properties', 'CONFLUENT', { basic: 'shop:invented-secret', form: { scope: 'api_scope' } }],
  ['flink-scram.sql', 'TLS', undefined],
  ['google-java.properties', 'GOOGLE', undefined],
  ['google-local-server-java.properties', 'GOOGLE', { basic: 'admin:unused' }],
  ['google-local-server-python.txt', 'GOOGLE', { basic: 'unused:unused' }],
  ['kafka-assertion-file.properties', 'TLS', { form: assertion }],
  ['kafka-client-assertion.properties', 'TLS', { form: assertion }],
  ['kafka-jwt-bearer.properties', 'TLS', { form: { grant_type: jwtBearer } }],
  ['librdkafka-jwt-bearer.properties', 'TLS', { form: { grant_type: jwtBearer } }],
  ['strimzi-client-secret.properties', 'CLEAR', { basic: 'team-a-client:invented-secret' }],
  ['strimzi-refresh-token.properties', 'CLEAR', { form: { refresh_token: 'invented-refresh-token', client_id: 'kafka-cli' } }],
]

describe('a published client configuration', () => {
  it('is in this table, unless it needs Kerberos', () => {
    const names = readdirSync(fixtures).filter(name => !/^(kerberos-|README)/.test(name))
    expect(connecting.map(([name]) => name).sort()).toEqual(names.sort())
  })

  it.each(connecting)('connects when pasted: %s', async (name, listener, request) => {
    fakePrograms(cloudScripts())
    const { origin, requests } = await startIdentityProvider()
    const input = await pasteIntoDialog(name, listener, origin)
    const { id } = await workbench.call('connections.add', input)
    onTestFinished(async () => void (await workbench.call('connections.remove', { connection: id })))
    const steps = await workbench.call('connections.test', { ...input, secrets: null, connection: id })
    expect(steps.filter(({ state }) => state === 'failed')).toEqual([])
    expect(steps.at(-1)).toMatchObject({ step: 'advertised' })
    expect(requests).toMatchObject(request === undefined ? [] : [request])
  })
})

describe('the CLI', () => {
  /** Saves the connection where `-c` finds it, and runs a command with it and a properties file. */
  function run(
    connection: object,
    config: string,
    variables: Readonly<Record<string, string>> = {},
    words = ['topics', '--list'],
  ) {
    const environment: Readonly<Record<string, string>> = { XDG_DATA_HOME: folder, ...variables }
    const data = defaultDataDirectory({ platform: 'linux', home: folder, environment })
    const profile = { id: 'one', version: 3, connection: { ...connection, name: 'cloud' } }
    mkdirSync(data, { recursive: true })
    writeFileSync(join(data, 'newer-settings.json'), JSON.stringify({ version: 1, profiles: [profile] }))
    writeFileSync(join(folder, 'client.properties'), config)
    return runCli([...words, '-c', 'cloud', '--command-config', join(folder, 'client.properties')], '', {
      environment: name => environment[name],
    })
  }

  it('keeps consuming while tokens expire and the identity provider is down for a while', async () => {
    const provider = await startIdentityProvider()
    const { requests } = provider
    // Short enough that the broker demands a new token, and the outage outlasts the first one.
    provider.respond = () => (requests.length > 1 && requests.length < 6 ? [503, {}] : [200, { access_token: unsignedToken(3) }])
    const saved = await pasteIntoDialog('strimzi-client-secret.properties', 'CLEAR', provider.origin)
    const inside = ['--bootstrap-server', `127.0.0.1:${ports.at(-2)}`, '--topic', 'late']
    await runCli(['topics', '--create', ...inside])
    const words = ['console-consumer', '--topic', 'late', '--partition', '0', '--offset', '0', '--max-messages', '1']
    const consuming = run(saved, 'security.protocol=SASL_PLAINTEXT\nsasl.oauthbearer.client.secret=invented-secret', {}, words)
    await expect.poll(() => requests.length, { timeout: 30_000 }).toBeGreaterThan(5)
    await runCli(['console-producer', ...inside], 'hello\n')
    expect(await consuming).toMatchObject({ status: 0, stdout: 'hello\n' })
  })

  it('runs az for a saved connection, but for a properties file only if that is allowed', async () => {
    fakePrograms(cloudScripts())
    const saved = await pasteIntoDialog('azure-entra-java.properties', 'AZURE', '')
    expect(await run(saved, '')).toMatchObject({ status: 0, stderr: '' })
    const withoutLogin = { ...saved, security: { protocol: 'tls', caPem } }
    const config = textOf('azure-entra-java.properties')
    expect((await run(withoutLogin, config)).stderr).toContain('allow that with BROKERBENCH_ALLOW_COMMANDS=az')
    expect(await run(withoutLogin, config, { BROKERBENCH_ALLOW_COMMANDS: 'az' })).toMatchObject({ status: 0, stderr: '' })
  })

  it("takes the secret of a saved connection from a file, and keeps the connection's endpoint", async () => {
    const { origin, requests } = await startIdentityProvider()
    const saved = await pasteIntoDialog('strimzi-refresh-token.properties', 'CLEAR', origin)
    expect((await run(saved, '')).stderr).toContain('needs a refresh token')
    expect(await run(saved, 'oauth.refresh.token=other')).toMatchObject({ status: 0, stderr: '' })
    expect(requests).toMatchObject([{ form: { refresh_token: 'other', client_id: 'kafka-cli' } }])
  })
})
