import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { clientRules } from '../../../broker-core/client/properties/client-properties.ts'
import {
  consumerRules,
  offsetResetAt,
  readConsumerProperties,
} from '../../../broker-core/client/properties/consumer-properties.ts'
import { producerRules, readProducerProperties } from '../../../broker-core/client/properties/producer-properties.ts'
import { securityNames } from '../../../broker-core/client/properties/security-names.ts'
import { splitOffSecurity } from '../../../broker-core/client/node/security-properties.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'

const servers = { 'bootstrap.servers': 'localhost:9092' }
/** As a JavaScript program without types may pass them. */
const producer = (given: object) => () => readProducerProperties({ ...servers, ...given })
const consumer = (given: object) => () => readConsumerProperties({ ...servers, ...given })

describe('properties', () => {
  it('that are unknown are refused, with a suggestion', () => {
    expect(producer({ 'linger.msec': 5 })).toThrow('linger.msec is not a property of this client. Did you mean linger.ms?')
    expect(consumer({ groupId: 'g' })).toThrow('Did you mean group.id?')
    expect(consumer({ 'sasl.user.name': 'u' })).toThrow('Did you mean sasl.username?')
    expect(producer({ zebra: 1 })).toThrow('zebra is not a property of this client.')
  })

  it('accept text as in .properties files, and describe valid values', () => {
    const read = readProducerProperties({
      ...servers,
      ...({ acks: '1', 'linger.ms': '20', 'enable.idempotence': 'false' } as object),
    })
    expect([read.acks, read['linger.ms'], read['enable.idempotence']]).toEqual([1, 20, false])
    expect(consumer({ 'bootstrap.servers': 'http://a b' })).toThrow('bootstrap.servers must be host:port of some brokers')
    expect(producer({ 'linger.ms': 'soon' })).toThrow('linger.ms must be a whole number from 0 to 2147483647, not "soon".')
    expect(producer({ 'compression.type': 'zip' })).toThrow('must be one of: none, gzip, snappy, lz4, zstd')
    expect(consumer({ 'partition.assignment.strategy': 'fair' })).toThrow('range, roundrobin, sticky, cooperative-sticky')
  })

  it('that have no effect here are accepted', () => {
    expect(producer({ 'send.buffer.bytes': 1, 'metric.reporters': '' })).not.toThrow()
  })

  it('that contradict each other are refused, unless one is only a default', () => {
    expect(producer({ acks: 1 })()['enable.idempotence']).toBe(false)
    expect(producer({ acks: 1, 'enable.idempotence': true })).toThrow('enable.idempotence needs acks=all.')
    expect(producer({ 'transactional.id': 'x', 'max.in.flight.requests.per.connection': 6 })).toThrow('of at most 5')
    expect(producer({ 'delivery.timeout.ms': 10_000 })).toThrow('delivery.timeout.ms must be at least')
    expect(consumer({ 'heartbeat.interval.ms': 50_000 })).toThrow('below session.timeout.ms')
  })

  it('auto.offset.reset can be a duration', () => {
    const hourMs = 3_600_000
    expect(offsetResetAt('by_duration:P1DT12H', 100 * hourMs)).toEqual({ timestampMs: 64 * hourMs })
    expect(consumer({ 'auto.offset.reset': 'by_duration:P' })).toThrow('earliest, latest, none')
  })

  it('for security result in the right connection options', () => {
    const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required username="ann" password="secret";'
    const given = { ...servers, 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'PLAIN', 'sasl.jaas.config': jaas } as const
    const sasl = { mechanism: 'PLAIN', username: 'ann', password: 'secret' }
    expect(splitOffSecurity(given)).toEqual({ rest: servers, security: { tls: expect.any(Function), sasl } })
    expect(() => splitOffSecurity({ ...given, 'sasl.jaas.config': jaas.replace('required', '') })).toThrow(
      'sasl.jaas.config: line 1',
    )
    expect(() => splitOffSecurity({ ...servers, 'sasl.username': 'ann' })).toThrow('no effect with security.protocol=PLAINTEXT')
  })

  it('add SASL extensions to a token, as Java and librdkafka write them', () => {
    const signIn = { 'security.protocol': 'SASL_SSL', 'sasl.mechanism': 'OAUTHBEARER' } as const
    const token = { 'sasl.login.callback.handler.class': () => Promise.resolve('token') }
    const jaas = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required extension_logicalCluster="lkc-1";'
    const extensionsOf = (given: object) => splitOffSecurity({ ...servers, ...signIn, ...token, ...given }).security.sasl
    expect(extensionsOf({ 'sasl.jaas.config': jaas })).toMatchObject({ extensions: { logicalCluster: 'lkc-1' } })
    expect(extensionsOf({ 'sasl.oauthbearer.extensions': 'logicalCluster=lkc-1, identityPoolId=pool-2' })).toMatchObject({
      extensions: { logicalCluster: 'lkc-1', identityPoolId: 'pool-2' },
    })
    expect(() => extensionsOf({ 'sasl.oauthbearer.extensions': 'lkc-1' })).toThrow('name=value')
  })

  it('are documented, with their defaults', () => {
    const manual = readFileSync(join(projectFolder, 'docs', 'reference', 'client.md'), 'utf8')
    const defaults = { ...clientRules, ...producerRules(), ...consumerRules() }
    for (const [name, { fallback }] of Object.entries(defaults)) {
      const row = manual.split('\n').find(line => line.startsWith(`| \`${name}\``))
      expect(row, name).toBeDefined()
      const isShown = typeof fallback === 'number' || typeof fallback === 'boolean'
      // -1 is how the protocol encodes it.
      if (isShown) expect(row, name).toContain(`| ${name === 'acks' ? 'all' : fallback} |`)
    }
    const firstCells = manual.match(/^\|[^|]*/gm)?.join('') ?? ''
    for (const name of securityNames) expect(firstCells).toContain(`\`${name}\``)
  })
})
