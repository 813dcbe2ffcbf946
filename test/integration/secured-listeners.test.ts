import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connect as connectTls, type DetailedPeerCertificate } from 'node:tls'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { createTopics } from '../../broker-core/kafka/protocol/messages/19-create-topics.ts'
import { describeConfigs } from '../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import { alterConfigs } from '../../broker-core/kafka/protocol/messages/33-alter-configs.ts'
import { incrementalAlterConfigs } from '../../broker-core/kafka/protocol/messages/44-incremental-alter-configs.ts'
import { describeCluster } from '../../broker-core/kafka/protocol/messages/60-describe-cluster.ts'
import { type ConnectionOptions, openConnection } from '../../broker-core/kafka/wire/outbound-connection.ts'
import type { SaslCredentials } from '../../broker-core/kafka/wire/sasl-client.ts'
import {
  type KeyAndCertificate,
  newAuthority,
  newServerCertificate,
} from '../../src-main/local-cluster/security/certificate-authority.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const env = steadyEnv()
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-secured-'))
const dayMs = 86_400_000
const keyStore = join(folder, 'brokers.pem')

let authority: KeyAndCertificate
let ports: readonly number[]
let cluster: InProcessCluster
const port = (nodeId: number, kind: 'sasl' | 'ssl' | 'controller' | 'open') =>
  ports[(nodeId - 1) * 4 + ['sasl', 'ssl', 'controller', 'open'].indexOf(kind)] ?? 0

const pemOf = ({ certificatePem, keyPem }: KeyAndCertificate) => `${keyPem}${certificatePem}`
const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="admin-secret"'

/** Two brokers that speak TLS everywhere: with passwords among brokers, and with certificates among controllers. */
beforeAll(async () => {
  authority = await newAuthority(Date.now())
  writeFileSync(keyStore, pemOf(await newServerCertificate(authority, ['localhost', '127.0.0.1'], Date.now())))
  writeFileSync(join(folder, 'ca.pem'), authority.certificatePem)
  ports = await freePorts(8)
  cluster = await startCluster({
    brokers: 2,
    properties: {
      'controller.quorum.voters': [1, 2].map(id => `${id}@127.0.0.1:${port(id, 'controller')}`).join(),
      'listener.security.protocol.map': 'SASL:SASL_SSL,TLS:SSL,OPEN:SASL_PLAINTEXT,CONTROLLER:SSL',
      'inter.broker.listener.name': 'SASL',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256,OAUTHBEARER',
      'listener.name.sasl.plain.sasl.jaas.config': `${jaas} user_admin="admin-secret" user_alice="alice-secret";`,
      'listener.name.open.plain.sasl.jaas.config': `${jaas} user_alice="alice-secret";`,
      'listener.name.controller.ssl.client.auth': 'required',
      'listener.name.tls.ssl.client.auth': 'required',
      'ssl.principal.mapping.rules': 'RULE:^CN=(?!guest)([^,]+).*$/$1/',
      'listener.name.tls.ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.location': keyStore,
      'ssl.truststore.type': 'PEM',
      'ssl.truststore.location': join(folder, 'ca.pem'),
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:admin;User:localhost',
    },
    propertiesOf: id => ({
      listeners: `SASL://127.0.0.1:${port(id, 'sasl')},TLS://127.0.0.1:${port(id, 'ssl')},OPEN://127.0.0.1:${port(id, 'open')},CONTROLLER://127.0.0.1:${port(id, 'controller')}`,
      'advertised.listeners': `SASL://127.0.0.1:${port(id, 'sasl')},TLS://127.0.0.1:${port(id, 'ssl')},OPEN://127.0.0.1:${port(id, 'open')}`,
    }),
  })
})
afterAll(async () => {
  await cluster?.close()
  rmSync(folder, { recursive: true, force: true })
})

const plain = (username: string, password = `${username}-secret`): SaslCredentials => ({ mechanism: 'PLAIN', username, password })
const open = (kind: 'sasl' | 'ssl' | 'open', options: Partial<ConnectionOptions>) =>
  openConnection({ host: '127.0.0.1', port: port(1, kind) }, { clientId: 'test', requestTimeoutMs: 10_000, ...options }, env)
const trusting = () => ({ caPem: authority.certificatePem })

/** The broker closes the connection without a TLS alert. The client notices that during its handshake or just after it. */
const closedByBroker = /reset|closed/

/** The first complaint of the brokers that contains this text. */
const complaint = (part: string) => expect.poll(() => cluster.complaints.find(line => line.includes(part))).toBeDefined()

it('SEC-01, SEC-08: brokers and controllers find each other over TLS, with passwords and certificates', async () => {
  const connection = await open('sasl', { tls: trusting(), sasl: plain('admin') })
  const topics = [{ name: 'replicated', numPartitions: 1, replicationFactor: 2, assignments: [], configs: [] }]
  const created = await connection.call(createTopics, 5, { topics, timeoutMs: 10_000, validateOnly: false })
  expect(created.topics.map(topic => topic.errorCode)).toEqual([0])
  await expect
    .poll(async () => {
      const { topics: found } = await connection.call(metadata, 12, {
        ...metadata.request.zero,
        topics: [{ name: 'replicated', topicId: 'AAAAAAAAAAAAAAAAAAAAAA' }],
      })
      return found[0]?.partitions[0]?.isrNodes.length
    })
    .toBe(2)
  connection.close()
})

it("SEC-08: a client's certificate names its user", async () => {
  const own = await newServerCertificate(authority, ['dora'], Date.now())
  const connection = await open('ssl', { tls: { ...trusting(), ...own } })
  const topics = [{ name: 'x', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }]
  const refused = await connection.call(createTopics, 5, { topics, timeoutMs: 10_000, validateOnly: true })
  expect(refused.topics.map(topic => topic.errorCode)).toEqual([29])
  await complaint('"user":"User:dora"')
  connection.close()
})

describe('a clear refusal, which leaves others alone:', () => {
  const others = async () => {
    const connection = await open('sasl', { tls: trusting(), sasl: plain('alice') })
    expect((await connection.call(describeCluster, 0, describeCluster.request.zero)).errorCode).toBe(0)
    connection.close()
  }

  it.each([
    [
      'a wrong password',
      () => open('sasl', { tls: trusting(), sasl: plain('alice', 'wrong') }),
      /Invalid username or password/,
      'wrong password',
    ],
    [
      'a mechanism that is not enabled',
      () => open('sasl', { tls: trusting(), sasl: { ...plain('alice'), mechanism: 'SCRAM-SHA-512' } as SaslCredentials }),
      /it offers PLAIN, SCRAM-SHA-256, OAUTHBEARER/,
      'SCRAM-SHA-512 is not enabled',
    ],
    ['a plain client on a port with TLS', () => open('sasl', {}), /closed|reset/i, 'does not speak TLS'],
    ['a client with TLS on a port without', () => open('open', { tls: trusting() }), /plain text/, 'the client speaks TLS'],
    [
      'a client that does not sign in',
      () => open('open', {}).then(it => it.call(metadata, 12, metadata.request.zero)),
      /closed|reset/i,
      'does not sign in',
    ],
    [
      'a client without the certificate that is required',
      () => open('ssl', { tls: trusting() }),
      /./,
      'the client has no certificate',
    ],
  ])('%s', async (_, attempt, message, cause) => {
    await expect(attempt()).rejects.toThrow(message)
    await complaint(cause)
    await others()
  })

  it('a client that does not trust the brokers, and does not tell them', async () => {
    await expect(open('sasl', { tls: {}, sasl: plain('alice') })).rejects.toThrow(/not trusted/)
    await others()
    expect(cluster.complaints.filter(line => line.includes('during the TLS handshake'))).toEqual([])
  })

  it('expired and foreign certificates of clients', async () => {
    const expired = await newServerCertificate(authority, ['late'], Date.now() - 900 * dayMs)
    const early = await newServerCertificate(authority, ['early'], Date.now() + 9 * dayMs)
    const foreign = await newServerCertificate(await newAuthority(Date.now()), ['stranger'], Date.now())
    for (const own of [expired, early, foreign])
      await expect(open('ssl', { tls: { ...trusting(), ...own } })).rejects.toThrow(closedByBroker)
    await complaint("client's certificate CN=late expired on")
    await complaint("client's certificate CN=early is not valid before")
    await complaint("client's certificate CN=stranger is not trusted")
    await others()
  })

  it('a certificate that no rule fits', async () => {
    const own = await newServerCertificate(authority, ['guest'], Date.now())
    await expect(open('ssl', { tls: { ...trusting(), ...own } })).rejects.toThrow(closedByBroker)
    await complaint("no rule of ssl.principal.mapping.rules fits the client's certificate CN=guest")
  })

  it('1,000 connections that never finish signing in', async () => {
    const silent = await Promise.all(
      Array.from(
        { length: 1000 },
        () =>
          new Promise<ReturnType<typeof connect>>(resolve => {
            const socket = connect(port(1, 'open'), '127.0.0.1', () => resolve(socket))
            socket.on('error', () => {})
          }),
      ),
    )
    await others()
    for (const socket of silent) socket.destroy()
  })

  it('a key store that is cut off keeps a broker from starting, and says which file', async () => {
    const path = join(folder, 'cut.pem')
    writeFileSync(path, pemOf(authority).slice(0, -200))
    const properties = { 'ssl.keystore.location': path, 'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT' }
    await expect(startCluster({ brokers: 1, properties })).rejects.toThrow(new RegExp(`ssl.keystore.location ${path}`))
  })
})

const shownCertificate = () =>
  new Promise<DetailedPeerCertificate>((resolve, reject) => {
    const socket = connectTls({ port: port(1, 'sasl'), host: '127.0.0.1', ca: authority.certificatePem }, () => {
      resolve(socket.getPeerCertificate(true))
      socket.destroy()
    })
    socket.on('error', reject)
  })

it('a new certificate is shown as soon as the same path is set again, as in Kafka', async () => {
  const before = (await shownCertificate()).serialNumber
  writeFileSync(keyStore, pemOf(await newServerCertificate(authority, ['localhost', '127.0.0.1'], Date.now())))
  const connection = await open('sasl', { tls: trusting(), sasl: plain('admin') })
  const set = { name: 'listener.name.sasl.ssl.keystore.location', configOperation: 0, value: keyStore }
  const alter = () =>
    connection.call(incrementalAlterConfigs, 1, {
      resources: [{ resourceType: 4, resourceName: '1', configs: [set] }],
      validateOnly: false,
    })
  expect((await alter()).responses).toMatchObject([{ errorCode: 0 }])
  await expect.poll(async () => (await shownCertificate()).serialNumber).not.toBe(before)
  const second = (await shownCertificate()).serialNumber
  writeFileSync(keyStore, pemOf(await newServerCertificate(authority, ['localhost', '127.0.0.1'], Date.now())))
  expect((await alter()).responses).toMatchObject([{ errorCode: 0 }])
  await expect.poll(async () => (await shownCertificate()).serialNumber).not.toBe(second)
  connection.close()
})

it('SEC-16: a store that cannot be loaded is refused by both APIs, and is not stored', async () => {
  const connection = await open('sasl', { tls: trusting(), sasl: plain('admin') })
  const name = 'listener.name.tls.ssl.keystore.location'
  const request = (value: string, validateOnly: boolean, resourceName = '1') => ({
    resources: [{ resourceType: 4, resourceName, configs: [{ name, configOperation: 0, value }] }],
    validateOnly,
  })
  const missing = join(folder, 'mistyped.pem')
  const refusal = (text: string) => ({ responses: [{ errorCode: 42, errorMessage: expect.stringContaining(text) }] })
  for (const api of [alterConfigs, incrementalAlterConfigs]) {
    for (const validateOnly of [true, false])
      expect(await connection.call(api, 1, request(missing, validateOnly))).toMatchObject(refusal(missing))
    expect(await connection.call(api, 1, request(missing, false, '2'))).toMatchObject(refusal('Unexpected broker id'))
    expect(await connection.call(api, 1, request(keyStore, true))).toMatchObject({ responses: [{ errorCode: 0 }] })
  }
  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: null }]
  const { results } = await connection.call(describeConfigs, 4, { ...describeConfigs.request.zero, resources })
  expect(results[0]?.configs.map(config => config.name)).not.toContain(name)
  connection.close()
})

it('a listener has only the ciphers that it names, so none of TLS 1.3 unless it names one', async () => {
  const { certificatePem: cert, keyPem: key } = await newServerCertificate(authority, ['dora'], Date.now())
  const socket = connectTls({ port: port(1, 'ssl'), host: '127.0.0.1', ca: authority.certificatePem, cert, key })
  socket.on('error', () => {})
  await once(socket, 'secureConnect')
  expect(socket.getCipher().standardName).toBe('TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384')
  socket.destroy()
})

it('says that a running listener does not follow a change of who may connect', async () => {
  expect(cluster.complaints.join()).not.toContain('sign-in.setting-not-applied')
  const connection = await open('sasl', { tls: trusting(), sasl: plain('admin') })
  const configs = [{ name: 'listener.name.sasl.ssl.client.auth', configOperation: 0, value: 'required' }]
  await connection.call(incrementalAlterConfigs, 1, {
    resources: [{ resourceType: 4, resourceName: '1', configs }],
    validateOnly: false,
  })
  await complaint('sign-in.setting-not-applied {"property":"listener.name.sasl.ssl.client.auth"')
  connection.close()
})
