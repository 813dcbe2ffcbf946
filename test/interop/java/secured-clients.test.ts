import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { unsignedToken } from '../../../broker-core/broker/security/mechanisms.ts'
import { Producer } from '../../../broker-core/client/node/index.ts'
import type { PermissionView } from '../../../src-main/contract/views/local-cluster.ts'
import { securedListenerOf } from '../../../src-main/local-cluster/security/secured-listener.ts'
import { apacheKafkaMissing } from '../../helpers/clusters/apache-kafka.ts'
import { kcat, kcatPath } from '../../helpers/clients/kcat.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../../helpers/app/workbench-in-process.ts'
import { compileJava } from '../../helpers/clients/kafka-jars.mjs'
import { applyChange } from '../../helpers/app/apply-change.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`secured-clients: ${missing}\n`)

const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const
const login = 'org.apache.kafka.common.security'
const sessionMs = 12_000
const local = { connection: 'local' }
const password = 'a "hard" pass\\wörd'

describe.runIf(missing === undefined)('clients on a secured cluster', () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-secured-'))
  let bench: LocalWorkbench
  let program: ReturnType<typeof compileJava>
  let secured: NonNullable<ReturnType<typeof securedListenerOf>>
  let tokenLogin: string
  beforeAll(async () => {
    program = compileJava(join(import.meta.dirname, 'secured', 'SecuredClient.java'), 'SecuredClient')
    const overrides = {
      'group.initial.rebalance.delay.ms': '0',
      'offsets.topic.num.partitions': '1',
      'transaction.state.log.num.partitions': '1',
      'listener.name.sasl_ssl.scram-sha-256.connections.max.reauth.ms': String(sessionMs),
      'sasl.enabled.mechanisms': mechanisms.join(),
      'listener.name.sasl_ssl.plain.sasl.jaas.config': `${login}.plain.PlainLoginModule required user_app="plain-secret";`,
    }
    bench = await openLocalWorkbench(folder, { brokers: 1, port: 0, overrides, security: { names: [] } })
    await bench.host.start()
    for (const topic of ['orders', 'invoices'])
      await bench.call('topics.create', { ...local, topic, partitions: 1, replicationFactor: 1 })
    secured = securedListenerOf(bench.host.shape) ?? expect.fail('not secured')
    const { tokenId } = await bench.call('access.createToken', { ...local, owner: 'User:app' })
    const { hmac } = await bench.call('access.tokenSecret', { ...local, tokenId })
    tokenLogin = `${login}.scram.ScramLoginModule required username="${tokenId}" password="${hmac}" tokenauth="true";`
  })
  afterAll(async () => {
    await bench.close()
    program.remove()
    rmSync(folder, { recursive: true, force: true })
  })

  const passwordFor = (mechanism: string) => (mechanism === 'PLAIN' ? 'plain-secret' : secured.application.password)
  const token = () => unsignedToken('app', Date.now())

  /** Each text is added to the `java.properties` of the cluster. */
  async function java(action: 'write' | 'copy', ...changes: readonly string[]): Promise<readonly string[]> {
    const files = changes.map((change, index) => {
      writeFileSync(
        join(folder, `${index}.properties`),
        `${readFileSync(join(secured.clientFolder, 'java.properties'), 'utf8')}${change}`,
      )
      return join(folder, `${index}.properties`)
    })
    const running = program.start(action, ...files)
    const results = () => running.lines.flatMap(line => /^result: (.*)/.exec(line)?.[1] ?? [])
    await running.until('a result for each file', () => results().length === files.length)
    return results()
  }

  it('Java authenticates with each mechanism, with a delegation token, and with each trust store', async () => {
    const results = await java(
      'write',
      '',
      'sasl.mechanism=SCRAM-SHA-256',
      `sasl.jaas.config=${tokenLogin}`,
      `sasl.mechanism=PLAIN\nsasl.jaas.config=${login}.plain.PlainLoginModule required username="app" password="plain-secret";`,
      `sasl.mechanism=OAUTHBEARER\nsasl.jaas.config=${login}.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="app";`,
      `ssl.truststore.type=JKS\nssl.truststore.location=${secured.clientFolder}/truststore.jks`,
      'ssl.enabled.protocols=TLSv1.2\nssl.protocol=TLSv1.2',
      `sasl.jaas.config=${login}.scram.ScramLoginModule required username="app" password="wrong";`,
    )
    expect(results).toEqual([...Array.from({ length: 7 }, () => 'ok'), expect.stringMatching(/SaslAuthenticationException/)])
  })

  it.runIf(kcatPath !== undefined).each(mechanisms)('librdkafka authenticates with %s', async mechanism => {
    const own =
      mechanism === 'OAUTHBEARER'
        ? ['enable.sasl.oauthbearer.unsecure.jwt=true', 'sasl.oauthbearer.config=principal=app']
        : [`sasl.password=${passwordFor(mechanism)}`]
    const settings = [`sasl.mechanisms=${mechanism}`, ...own].flatMap(setting => ['-X', setting])
    const { status, stderr } = await kcat(
      ['-F', join(secured.clientFolder, 'librdkafka.properties'), ...settings, '-P', '-t', 'orders'],
      'a\n',
    )
    expect(status, stderr).toBe(0)
  })

  it.each(mechanisms)('kafkajs authenticates with %s', async mechanism => {
    const sasl = {
      mechanism: mechanism.toLowerCase() as 'plain',
      username: 'app',
      password: passwordFor(mechanism),
      oauthBearerProvider: () => Promise.resolve({ value: token() }),
    }
    const producer = new Kafka({
      brokers: [secured.bootstrap],
      ssl: { ca: secured.ca },
      sasl,
      logLevel: logLevel.NOTHING,
    }).producer()
    await producer.connect()
    expect(await producer.send({ topic: 'orders', messages: [{ value: 'a' }] })).toMatchObject([{ errorCode: 0 }])
    await producer.disconnect()
  })

  it.each([...mechanisms, 'a delegation token'] as const)('our client authenticates with %s', async mechanism => {
    const producer = new Producer({
      'bootstrap.servers': secured.bootstrap,
      'security.protocol': 'SASL_SSL',
      'ssl.truststore.certificates': secured.ca,
      ...(mechanism === 'a delegation token'
        ? { 'sasl.mechanism': 'SCRAM-SHA-256', 'sasl.jaas.config': tokenLogin }
        : mechanism === 'OAUTHBEARER'
          ? { 'sasl.mechanism': mechanism, 'sasl.login.callback.handler.class': () => Promise.resolve(token()) }
          : { 'sasl.mechanism': mechanism, 'sasl.username': 'app', 'sasl.password': passwordFor(mechanism) }),
    })
    expect(await producer.send({ topic: 'orders', value: 'a' })).toMatchObject({ topic: 'orders' })
    await producer.close()
  })

  it('KIP-368: kafkajs and our client re-authenticate on their connections', async () => {
    const sasl = { mechanism: 'scram-sha-256', ...secured.application } as const
    const theirs = new Kafka({
      clientId: 'again-kafkajs',
      brokers: [secured.bootstrap],
      ssl: { ca: secured.ca },
      sasl,
      retry: { retries: 0 },
    }).producer()
    const ours = new Producer({
      'bootstrap.servers': secured.bootstrap,
      'security.protocol': 'SASL_SSL',
      'ssl.truststore.certificates': secured.ca,
      'client.id': 'again-ours',
      'sasl.mechanism': 'SCRAM-SHA-256',
      'sasl.username': 'app',
      'sasl.password': sasl.password,
    })
    await theirs.connect()
    const laterMs = Date.now() + sessionMs
    const signedInLater = async () => {
      await Promise.all([
        theirs.send({ topic: 'orders', messages: [{ value: 'a' }] }),
        ours.send({ topic: 'orders', value: 'a' }),
      ])
      const { clients } = await bench.call('local.permissions', {})
      return clients.filter(it => it.clientId.startsWith('again-') && (it.lastSignInMs ?? 0) > laterMs).length
    }
    await expect.poll(signedInLater, { interval: 200, timeout: 4 * sessionMs }).toBe(2)
    await Promise.all([theirs.disconnect(), ours.close()])
    expect(bench.host.log.events.items.filter(({ fields }) => /session has expired/.test(String(fields['reason'])))).toEqual([])
  })

  it('Java reads a password with quotes from the file, and is refused during faults of the certificate', async () => {
    await applyChange(bench, { kind: 'access.setPassword', user: 'app', password })
    expect(await java('write', '')).toEqual(['ok'])
    await bench.call('faults.add', { ...local, fault: { certificate: 'expired' } })
    expect(await java('write', '')).toEqual([expect.stringMatching(/CertificateExpiredException/)])
    await bench.call('faults.clear', local)
    await bench.call('faults.add', { ...local, fault: { certificate: 'wrong-host' } })
    expect(await java('write', '')).toEqual([expect.stringMatching(/No subject alternative names/)])
    await bench.call('faults.clear', local)
  })

  async function allowOnly(permissions: readonly PermissionView[]): Promise<void> {
    await applyChange(bench, { kind: 'access.changeRules', remove: [...((await bench.call('access.read', local)).rules ?? [])] })
    await applyChange(bench, { kind: 'access.changeRules', add: [...permissions] })
  }

  it('what was learned from a transactional Java application is enough, and each entry is needed', async () => {
    await allowOnly([])
    await bench.call('local.learnPermissions', { principals: ['User:app'] })
    expect(await java('copy', '')).toEqual(['ok'])
    const { smallest } = await bench.call('local.learnPermissions', { principals: [] })
    expect(smallest.map(it => `${it.operation} ${it.resource}`).sort()).toEqual([
      'READ billing',
      'READ orders',
      'WRITE billing-1',
      'WRITE invoices',
    ])
    await allowOnly(smallest)
    expect(await java('copy', '')).toEqual(['ok'])
    expect((await bench.call('local.permissions', {})).refused).toEqual([])
    for (const left of smallest) {
      await allowOnly(smallest.filter(one => one !== left))
      expect(await java('copy', '')).toEqual([expect.stringMatching(/AuthorizationException/)])
      expect((await bench.call('local.permissions', {})).refused).toMatchObject([{ resource: left.resource }])
    }
  })
})
