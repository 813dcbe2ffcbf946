import { afterAll, beforeAll, expect, it } from 'vitest'
import { mappedNetwork, parseAddressMapping } from '../../broker-core/kafka/env/address-mapping.ts'
import { errorName } from '../../broker-core/kafka/model/kafka-errors.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { newAuthority, newServerCertificate } from '../../src-main/local-cluster/security/certificate-authority.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { type InProcessCluster, startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { proxyTo, rawClient } from '../helpers/clusters/scripted-proxy.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const env = steadyEnv()
const alice = { mechanism: 'PLAIN', username: 'alice', password: 'alice-secret' } as const
const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="alice-secret";'
const at = (port: number) => [{ host: '127.0.0.1', port }]
const sessionMs = 1_500

let cluster: InProcessCluster
let caPem: string
let [plainPort, saslPort, tlsPort] = [0, 0, 0]

beforeAll(async () => {
  const authority = await newAuthority(Date.now())
  const { keyPem, certificatePem } = await newServerCertificate(authority, ['broker.invalid'], Date.now())
  const [controllerPort, ...others] = await freePorts(4)
  ;[plainPort = 0, saslPort = 0, tlsPort = 0] = others
  caPem = authority.certificatePem
  const listeners = (tlsHost: string) =>
    `PLAINTEXT://127.0.0.1:${plainPort},SASL://127.0.0.1:${saslPort},TLS://${tlsHost}:${tlsPort}`
  cluster = await startCluster({
    brokers: 1,
    properties: {
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      listeners: `${listeners('127.0.0.1')},CONTROLLER://127.0.0.1:${controllerPort}`,
      'advertised.listeners': listeners('broker.invalid'),
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,TLS:SASL_SSL,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.sasl.plain.sasl.jaas.config': jaas,
      'listener.name.tls.plain.sasl.jaas.config': jaas,
      'listener.name.tls.connections.max.reauth.ms': String(sessionMs),
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': keyPem,
      'ssl.keystore.certificate.chain': certificatePem,
    },
  })
})
afterAll(() => cluster?.close())

it('uses TLS with the advertised name, authenticates, and re-authenticates under traffic', async () => {
  const network = mappedNetwork(env.network, [parseAddressMapping('broker.invalid=127.0.0.1')])
  const bootstrap = [{ host: 'broker.invalid', port: tlsPort }]
  const { portOf, notices } = await proxyTo(bootstrap, { tls: { caPem }, sasl: alice }, { ...env, network })
  const client = await rawClient(portOf(1))
  await client.call(metadata, 12)
  for (const endMs = env.clock.monotonicMs() + 1.2 * sessionMs; env.clock.monotonicMs() < endMs; ) {
    const answers = await Promise.all([1, 2, 3].map(() => client.call(metadata, 12)))
    expect(answers.map(it => it.brokers[0]?.port)).toEqual([1, 2, 3].map(() => portOf(1)))
  }
  expect(errorName((await client.call(saslHandshake, 1, { mechanism: 'PLAIN' })).errorCode)).toBe('ILLEGAL_SASL_STATE')
  expect(notices).toEqual([expect.stringContaining('it needs security.protocol=PLAINTEXT')])
})

it('does not start with a wrong password, or with a certificate for another name', async () => {
  await expect(proxyTo(at(saslPort), { sasl: { ...alice, password: 'wrong' } })).rejects.toThrow(/password/i)
  await expect(proxyTo(at(tlsPort), { tls: { caPem }, sasl: alice })).rejects.toThrow('broker.invalid')
})
