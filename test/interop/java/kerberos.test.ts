import { execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { expect, it, onTestFinished, vi } from 'vitest'
import { defaultKerberosSettings, type KerberosSettings } from '../../../src-main/contract/views/app.ts'
import { javaSettings } from '../../../src-main/local-cluster/snippets/security-settings.ts'
import {
  blankDraft,
  buildAddInput,
  type ConnectionDraft,
  validateDraft,
} from '../../../src-renderer/features/connections/dialog/draft.ts'
import { draftFromPastedSettings } from '../../../src-renderer/features/connections/dialog/pasted-draft.ts'
import { createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { freePortRun, freePorts } from '../../helpers/system/free-ports.ts'
import { kcat } from '../../helpers/clients/kcat.ts'
import { startKdc, useKerberosDefaults } from '../../helpers/clusters/kdc.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { emptyWorkbench, failedStep, roundTrip } from '../../helpers/clusters/tunnels/hidden-cluster.ts'
import { readTlsFixture } from '../../helpers/data/tls-fixtures.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'
import type { WorkbenchInProcess } from '../../helpers/app/workbench-in-process.ts'
import { tailRequest } from '../../helpers/app/tail-request.ts'

const program = (name: string) => join(projectFolder, 'out', 'main', `${name}.js`)
const loginModule = 'com.sun.security.auth.module.Krb5LoginModule required'
/** Clients authenticate again near the end of a session. With a shorter one, a busy broker reads their last request too late. */
const sessionMs = 10_000

/** Apache Kafka with two Kerberos listeners, one of them with TLS. Clients must authenticate again every ten seconds. */
async function startKerberizedKafka() {
  const kdc = await startKdc()
  const cache = useKerberosDefaults(kdc.config)
  const folder = scratchFolder()
  const port = await freePortRun(1)
  const [clear = 0, tls = 0] = await freePorts(2)
  const brokerKeytab = kdc.addPrincipal('kafka/localhost')
  const login = `${loginModule} useKeyTab=true storeKey=true isInitiator=false keyTab="${brokerKeytab}" principal="kafka/localhost";`
  writeFileSync(join(folder, 'cluster-id'), Buffer.from('kerberos-cluster').toString('base64url'))
  writeFileSync(join(folder, 'broker.pem'), readTlsFixture('server-key') + readTlsFixture('server-certificate'))
  vi.stubEnv('KAFKA_JVM_OPTS', `-XX:TieredStopAtLevel=1 -Djava.security.krb5.conf=${kdc.configFile}`)
  const overrides = [
    `listeners=PLAINTEXT://127.0.0.1:${port},CONTROLLER://127.0.0.1:${port + 100},SASL_PLAINTEXT://127.0.0.1:${clear},SASL_SSL://127.0.0.1:${tls}`,
    `advertised.listeners=PLAINTEXT://127.0.0.1:${port},SASL_PLAINTEXT://localhost:${clear},SASL_SSL://localhost:${tls}`,
    'listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL',
    'sasl.kerberos.service.name=kafka',
    ...['sasl_plaintext', 'sasl_ssl'].map(listener => `listener.name.${listener}.gssapi.sasl.jaas.config=${login}`),
    `connections.max.reauth.ms=${sessionMs}`,
    'ssl.keystore.type=PEM',
    `ssl.keystore.location=${join(folder, 'broker.pem')}`,
  ]
  const kafka = await startApacheKafka(1, { folder, port, overrides })
  onTestFinished(() => kafka.close())
  return { kdc, cache, folder, kafka, addresses: { 'sasl-plaintext': `localhost:${clear}`, 'sasl-tls': `localhost:${tls}` } }
}

type Setup = Awaited<ReturnType<typeof startKerberizedKafka>>
type Protocol = keyof Setup['addresses']

const connectionTo = ({ addresses }: Setup, protocol: Protocol, kerberos: Partial<KerberosSettings>) => ({
  bootstrap: [addresses[protocol]],
  security: {
    protocol,
    mechanism: 'GSSAPI' as const,
    caPem: readTlsFixture('root-certificate'),
    kerberos: { ...defaultKerberosSettings, ...kerberos },
  },
})

it('logs in at Apache Kafka from the UI, the CLI, MCP and the proxy, like kcat', async () => {
  const setup = await startKerberizedKafka()
  const { kdc, cache, folder, addresses } = setup
  const keytab = kdc.addPrincipal('zoe')
  const workbench = emptyWorkbench()
  kdc.kinit('zoe', keytab, cache)
  for (const [protocol, kerberos] of [
    ['sasl-plaintext', {}],
    ['sasl-tls', { keytab, principal: 'zoe' }],
  ] as const) {
    const input = connectionTo(setup, protocol, kerberos)
    const steps = await workbench.call('connections.test', input)
    expect(steps.filter(({ state }) => state === 'failed')).toEqual([])
    expect(steps.find(({ step }) => step === 'sasl')?.detail).toBe('signed in with GSSAPI as zoe@EXAMPLE.COM')
    const { id } = await workbench.call('connections.add', { ...input, name: protocol, readOnly: false })
    expect(await roundTrip(workbench, id, protocol)).toEqual([`for ${protocol}`])
  }

  const kcatSettings = ['security.protocol=SASL_PLAINTEXT', 'sasl.kerberos.min.time.before.relogin=0'].flatMap(it => ['-X', it])
  const consume = ['-b', addresses['sasl-plaintext'], ...kcatSettings, '-C', '-t', 'sasl-tls', '-e', '-q']
  expect(await kcat(consume)).toMatchObject({ status: 0, stdout: 'for sasl-tls\n' })

  // From here on, the realm is only known through KAFKA_OPTS, as for a Java client.
  useKerberosDefaults()
  const [jaas, properties] = [join(folder, 'jaas.conf'), join(folder, 'client.properties')]
  writeFileSync(jaas, `KafkaClient {\n  ${loginModule}\n  useKeyTab=true keyTab="${keytab}" principal="zoe@EXAMPLE.COM";\n};\n`)
  writeFileSync(properties, 'security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\n')
  const KAFKA_OPTS = `-Djava.security.auth.login.config=${jaas} -Djava.security.krb5.conf=${kdc.configFile}`
  const env = { ...process.env, KAFKA_OPTS } as Record<string, string>
  const cluster = ['--bootstrap-server', addresses['sasl-plaintext'], '--command-config', properties]
  const listed = execFileSync(process.execPath, [program('kafka-commands'), 'topics', '--list', ...cluster], { env })
  expect(String(listed)).toBe('sasl-plaintext\nsasl-tls\n')

  const agent = new Client({ name: 'test', version: '1' })
  onTestFinished(() => agent.close())
  await agent.connect(
    new StdioClientTransport({ command: process.execPath, args: [program('kafka-commands'), 'mcp', ...cluster], env }),
  )
  const { content } = await agent.callTool({ name: 'read_records', arguments: { topic: 'sasl-tls' } })
  expect(content).toMatchObject([{ text: expect.stringContaining('for sasl-tls') as string }])

  const proxy = spawn(process.execPath, [program('proxy'), '--to', ...cluster.slice(1)], {
    env,
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  onTestFinished(() => void proxy.kill('SIGKILL'))
  const [ready] = (await once(createInterface({ input: proxy.stdout }), 'line')) as [string]
  const admin = createTestKafka(ready.split(/[=,]/)[1] ?? '').admin()
  onTestFinished(() => admin.disconnect())
  await admin.connect()
  expect(await admin.fetchTopicOffsets('sasl-tls')).toMatchObject([{ high: '1' }])

  // The broker keeps its old key.
  kdc.kadmin('cpw', '-randkey', 'kafka/localhost')
  const stale = connectionTo(setup, 'sasl-plaintext', { keytab, principal: 'zoe', configFile: kdc.configFile })
  expect((await failedStep(workbench, stale))?.detail).toMatch(/issued a ticket to zoe@EXAMPLE.COM, but the broker rejected it/)
})

it('outlasts its tickets with a keytab, and recovers from an expired ticket cache after kinit', async () => {
  const setup = await startKerberizedKafka()
  const { kdc, cache, kafka } = setup
  const workbench = emptyWorkbench()
  const add = async (name: string, kerberos: Partial<KerberosSettings>) =>
    (await workbench.call('connections.add', { ...connectionTo(setup, 'sasl-tls', kerberos), name, readOnly: false })).id
  const keytab = kdc.addPrincipal('app', '-maxlife', '5s')
  const withKeytab = await add('keytab', { keytab, principal: 'app' })
  await roundTrip(workbench, withKeytab, 'events')

  const produce = async (value: string) =>
    expect(await kcat(['-b', kafka.bootstrap, '-P', '-t', 'events'], value)).toMatchObject({ status: 0 })
  const byKeytab = followEvents(workbench, withKeytab)
  await expect.poll(() => kdc.countLogins('app'), { interval: 200 }).toBeGreaterThanOrEqual(4)
  await produce('after three tickets')
  await expect.poll(() => byKeytab).toEqual(['after three tickets'])

  const userKeytab = kdc.addPrincipal('zoe')
  kdc.kinit('zoe', userKeytab, cache, '-l', '8s')
  const byCache = followEvents(workbench, await add('cache', {}))
  await expect.poll(() => byCache[0]).toBe('after three tickets')
  await expect.poll(() => byCache.at(-1)).toMatch(/the Kerberos ticket has expired: run kinit \([^)]*expired/i)
  await produce('without a ticket')
  kdc.kinit('zoe', userKeytab, cache)
  await expect.poll(() => byCache.at(-1)).toBe('without a ticket')
  expect(byKeytab).toEqual(['after three tickets', 'without a ticket'])
})

const fixtures = join(projectFolder, 'test', 'fixtures', 'client-configs')

/** Replaces only what belongs to the site: the address, the realm, and the paths of files, which it also creates. */
function adaptFixture({ kdc, folder, addresses }: Setup, name: string): string {
  const published = readFileSync(join(fixtures, name), 'utf8')
  const address = addresses[published.includes('SASL_SSL') ? 'sasl-tls' : 'sasl-plaintext']
  const user = /principal="?([\w-]+)@/.exec(published)?.[1]
  const text = published
    .replace(/[\w.]+:909\d/, address)
    .replace(/@[A-Z.]+/, '@EXAMPLE.COM')
    .replace(/~?\/[\w/.]+\.keytab/, () => kdc.addPrincipal(user ?? ''))
    .replace(/\/[\w/.]+(truststore|keystore)\.jks/g, (_, kind: string) => join(folder, `${kind}.jks`))
  // A JAAS file has no address, so its guide pairs it with these properties.
  return name.endsWith('.conf') ? `bootstrap.servers=${address}\nsecurity.protocol=SASL_PLAINTEXT\n\n${text}` : text
}

function createKeyStores(folder: string): void {
  const keytool = (store: string, ...args: string[]) =>
    execFileSync('keytool', [...args, '-keystore', join(folder, store), '-storetype', 'JKS', '-storepass', 'store-secret'], {
      stdio: 'pipe',
    })
  writeFileSync(join(folder, 'ca.pem'), readTlsFixture('root-certificate'))
  keytool('truststore.jks', '-importcert', '-noprompt', '-file', join(folder, 'ca.pem'))
  keytool('keystore.jks', '-genkeypair', '-keyalg', 'RSA', '-dname', 'CN=zoe', '-keypass', 'store-secret')
}

it('connects with each published Kerberos configuration, and writes settings that work for a Java client', async () => {
  const setup = await startKerberizedKafka()
  const { kdc, cache, folder, addresses } = setup
  const keytab = kdc.addPrincipal('zoe')
  kdc.kinit('zoe', keytab, cache)
  createKeyStores(folder)
  const workbench = emptyWorkbench()
  const logins: Record<string, unknown> = {}
  for (const name of readdirSync(fixtures).filter(it => it.startsWith('kerberos-'))) {
    const pasted = await workbench.call('connections.readSettings', { text: adaptFixture(setup, name) })
    const draft: ConnectionDraft = { ...blankDraft, ...draftFromPastedSettings(pasted) }
    expect([...pasted.problems, ...Object.values(validateDraft(draft, undefined))], name).toEqual([])
    const steps = await workbench.call('connections.test', buildAddInput(draft))
    expect(
      steps.filter(({ state }) => state === 'failed'),
      name,
    ).toEqual([])
    logins[name.slice('kerberos-'.length)] = / as ([\w-]+)@/.exec(steps.find(({ step }) => step === 'sasl')?.detail ?? '')?.[1]
  }
  expect(logins).toEqual({
    'flink.sql': 'zoe',
    'hortonworks-cache.conf': 'zoe',
    'hortonworks-keytab.conf': 'storm',
    'kcat.txt': 'kafkaclient',
    'librdkafka.properties': 'reader',
    'playground-cache.properties': 'zoe',
    'playground-tls.properties': 'zoe',
    'spring-cloud-stream.txt': 'kafka-client-1',
  })

  const input = connectionTo(setup, 'sasl-plaintext', { keytab, principal: 'zoe' })
  const { id, security } = await workbench.call('connections.add', { ...input, name: 'snippets', readOnly: false })
  await roundTrip(workbench, id, 'orders')
  const properties = join(folder, 'snippet.properties')
  const settings = javaSettings({ bootstrap: addresses['sasl-plaintext'], security: security ?? null })
  writeFileSync(properties, settings.map(setting => setting.join('=')).join('\n'))
  const topics = ['topics', '--list', '--bootstrap-server', addresses['sasl-plaintext'], '--command-config', properties]
  expect(execFileSync(join(projectFolder, 'test', 'peers', 'kafka', 'tool'), topics, { encoding: 'utf8' })).toBe('orders\n')
})

/** Collects the values and failures of a live view until the test ends. */
function followEvents({ stream }: WorkbenchInProcess, connection: string): readonly unknown[] {
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const seen: unknown[] = []
  const input = { connection, topic: 'events', partitions: null, isolation: 'read-uncommitted', from: [1] } as const
  async function follow(): Promise<void> {
    for await (const item of stream('topicSet.tail', tailRequest(input), stop.signal)) {
      if (item.kind === 'rows') seen.push(...item.rows.map(row => row.value?.text))
      if (item.kind === 'failure') seen.push(item.message)
    }
  }
  follow().catch((error: Error) => seen.push(`ended: ${error.message}`))
  return seen
}
