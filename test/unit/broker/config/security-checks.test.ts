import { describe, expect, it } from 'vitest'
import { brokerConfig, ConfigError } from '../../../../broker-core/broker/config/broker-config.ts'
import { listenerSettings } from '../../../../broker-core/broker/config/listener-settings.ts'
import { tokenRulesOf } from '../../../../broker-core/broker/config/sign-in-config.ts'
import { brokerConfigTable } from '../../../../broker-core/kafka/model/broker-config-table.ts'
import { securedConfigs } from '../../../../broker-core/kafka/model/broker-configs/secured.ts'
import { sampleCases } from '../../../helpers/project/bulk.ts'

type Properties = Readonly<Record<string, string>>

const kafka = 'org.apache.kafka.common.security'
const standardAuthorizer = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'
const validator = `${kafka}.oauthbearer.OAuthBearerValidatorCallbackHandler`
const oauthLogin = (options: string) => `${kafka}.oauthbearer.OAuthBearerLoginModule required ${options};`
const keys = 'https://idp.example/keys'

/** APPS takes unsigned tokens, TLS takes clients without a certificate, and only other nodes open ELSEWHERE. */
const base: Properties = {
  'node.id': '1',
  listeners: 'INSIDE://127.0.0.1:1,APPS://127.0.0.1:2,TLS://127.0.0.1:3,CONTROLLER://127.0.0.1:4',
  'listener.security.protocol.map': 'INSIDE:PLAINTEXT,APPS:SASL_PLAINTEXT,TLS:SSL,ELSEWHERE:SSL,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'INSIDE',
  'sasl.enabled.mechanisms': 'OAUTHBEARER,SCRAM-SHA-512',
}

function start(more: Properties): { readonly refused: readonly string[]; readonly said: string } {
  const warnings: string[] = []
  try {
    brokerConfig(new Map(Object.entries({ ...base, ...more })), warning => warnings.push(warning))
    return { refused: [], said: warnings.join('\n') }
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return { refused: error.problems.map(({ name }) => name), said: error.message }
  }
}

describe("SEC-09: each of Kafka's properties about security, in each spelling,", () => {
  const aboutSecurity = /^(ssl|sasl|security|authorizer|principal|delegation)\.|policy\.class|reauth|authentication|early\.start/
  const properties = Object.entries(brokerConfigTable).filter(([name]) => aboutSecurity.test(name))
  const mechanisms = ['', 'plain.', 'scram-sha-256.', 'scram-sha-512.', 'oauthbearer.', 'gssapi.']
  const prefixes = ['', ...['apps', 'tls', 'controller'].flatMap(name => mechanisms.map(own => `listener.name.${name}.${own}`))]
  /** They cannot keep a client out: what reads them in Kafka (Kerberos, requests for tokens) stops the start. */
  const harmless =
    /^sasl\.(kerberos\.|login\.(refresh|retry|connect|read)\.|oauthbearer\.(assertion\.|client\.credentials\.|scope$|token\.endpoint|jwks\.endpoint\.retry))|^early\.start/
  const others = properties.filter(([name]) => !(name in securedConfigs) && !harmless.test(name))

  it('is honoured, is harmless, or stops the start and says what to do', () => {
    const started = others.flatMap(([property]) =>
      prefixes
        .map(prefix => prefix + property)
        .filter(name => {
          const { refused, said } = start({ [name]: 'com.example.Own' })
          return refused.join() !== name || !/is not supported: .*(leave it out|use )/.test(said)
        }),
    )
    expect(started).toEqual([])
    expect(others.length).toBeGreaterThan(15)
  })

  it('is mentioned when it is harmless', () => {
    const valid: Properties = { boolean: 'true', double: '0.7', int: '70', short: '70', long: '70' }
    const names = properties.filter(([name]) => harmless.test(name))
    const silent = prefixes.flatMap(prefix => {
      const given = Object.fromEntries(names.map(([name, { type }]) => [prefix + name, valid[type] ?? 'ES256']))
      const { refused, said } = start(given)
      return [...refused, ...Object.keys(given).filter(name => !said.includes(name))]
    })
    expect(silent).toEqual([])
  })

  it("starts with Kafka's default, and with Kafka's own classes", () => {
    const withKeys = { 'sasl.oauthbearer.jwks.endpoint.url': keys }
    const refused = others.flatMap(([property, { fallback, supported = [] }]) =>
      [fallback ?? '', ...(property === 'authorizer.class.name' ? [] : supported)].flatMap(value => {
        const given = Object.fromEntries(prefixes.map(prefix => [prefix + property, value]))
        return start({ ...withKeys, ...given }).refused
      }),
    )
    expect(refused).toEqual([])
  })

  it.each(['', 'listener.name.apps.', 'listener.name.apps.oauthbearer.'])('is read for tokens with the prefix "%s"', prefix => {
    const own = {
      'jwks.endpoint.url': keys,
      'jwks.endpoint.refresh.ms': '7',
      'expected.issuer': 'idp',
      'expected.audience': 'a, b',
      'sub.claim.name': 'email',
      'scope.claim.name': 'scp',
      'clock.skew.seconds': '2',
    }
    expect(Object.keys(securedConfigs).filter(name => /^sasl\.oauthbearer\.(?!allow\.unverified)/.test(name))).toHaveLength(
      Object.keys(own).length,
    )
    const given = new Map(Object.entries(own).map(([name, value]) => [`${prefix}sasl.oauthbearer.${name}`, value]))
    expect(tokenRulesOf(listenerSettings('APPS', 'SASL_SSL', name => given.get(name)))).toEqual({
      keysUrl: keys,
      refreshMs: 7,
      issuer: 'idp',
      audiences: ['a', 'b'],
      userClaim: 'email',
      scopeClaim: 'scp',
      scopes: [],
      clockSkewMs: 2000,
    })
  })
})

describe('SEC-09: a setting that nothing reads', () => {
  const guards = [
    ['authorizer.class.name', standardAuthorizer],
    ['listener.name.tls.ssl.client.auth', 'required'],
    ['listener.name.tls.ssl.enabled.protocols', 'TLSv1.3'],
    ['listener.name.apps.sasl.enabled.mechanisms', 'SCRAM-SHA-512'],
    ['listener.name.apps.oauthbearer.sasl.oauthbearer.jwks.endpoint.url', keys],
    ['listener.name.apps.oauthbearer.sasl.server.callback.handler.class', validator],
    ['sasl.oauthbearer.expected.audience', 'kafka'],
    ['connections.max.reauth.ms', '60000'],
  ] as const

  it.each(guards)('stops the start when it is %s with any letter left out or two swapped', (name, value) => {
    const letters = Array.from(name, (letter, at) => [at, letter] as const)
    const slips = sampleCases(letters, 12).flatMap(([at, letter]) => [
      name.slice(0, at) + name.slice(at + 1),
      name.slice(0, at) + (name[at + 1] ?? '') + letter + name.slice(at + 2),
    ])
    expect(slips.filter(slip => slip !== name && start({ [slip]: value }).refused.join() !== slip)).toEqual([])
  })

  it.each([
    ['sasl.oauthbearer.jwks.endpoint.uri', keys, 'listener.name.apps.oauthbearer.sasl.oauthbearer.jwks.endpoint.url'],
    ['oauth.jwks.uri', keys, 'sasl.oauthbearer.jwks.endpoint.url'],
    ['oauthbearer.sasl.oauthbearer.jwks.endpoint.url', keys, 'listener.name.apps.oauthbearer.'],
    ['listener.name.apps.plain.sasl.oauthbearer.jwks.endpoint.url', keys, 'cannot be set for the mechanism plain'],
    ['listener.name.apps.oauth.sasl.oauthbearer.jwks.endpoint.url', keys, 'oauth is none of the mechanisms'],
    ['listener.name.outside.sasl.oauthbearer.jwks.endpoint.url', keys, 'there is no listener OUTSIDE'],
    ['listener.name.TLS.ssl.client.auth', 'required', 'lower case'],
    ['ssl.client.authentication', 'true', 'Write listener.name.tls.ssl.client.auth'],
    ['authorizer.class', standardAuthorizer, 'Write authorizer.class.name'],
    ['cfg.authorizer.class.name', standardAuthorizer, 'Write authorizer.class.name'],
    ['listener.name.apps.authorizer.class.name', standardAuthorizer, 'is for the whole broker'],
    ['listeners.security.protocol.map', 'INSIDE:SSL', 'Write listener.security.protocol.map'],
    ['principal.builder', 'com.example.Own', 'Write principal.builder.class'],
    ['listener.name.apps.oauthbearer.sasl.jaas.config', oauthLogin('oauth.jwks.endpoint.uri="x"'), 'oauth.jwks.endpoint.uri'],
    ['listener.name.apps.oauthbearer.sasl.jaas.config', oauthLogin('unsecuredValidatorRequiredScopes="x"'), 'nothing reads'],
    ['sasl.server.callback.handler.class', validator, 'listener APPS has no keys'],
    ['sasl.oauthbearer.jwks.endpoint.url', '', 'must be the address of the keys'],
  ])('stops the start: %s', (name, value, advice) => {
    expect(start({ [name]: value })).toEqual({ refused: [name], said: expect.stringContaining(advice) })
  })

  it.each([
    ['security.protocol', 'SSL'],
    ['sasl.mechanism', 'PLAIN'],
    ['sasl.inter.broker.protocol', 'PLAIN'],
    ['sasl.oauthbearer.expected.scope', 'test'],
    ['ssl.truststore.filename', 'kafka.truststore.jks'],
    ['ssl.client.auht', 'none'],
    ['tls.client.auth', 'none'],
    ['zookeeper.ssl.enabled.protocols', 'TLSv1.3'],
    ['confluent.metrics.reporter.ssl.cipher.suites', 'TLS_AES_128_GCM_SHA256'],
    ['listener.name.apps.scram.sha.512.sasl.jaas.config', `${kafka}.scram.ScramLoginModule required;`],
    ['listener.name.outside.ssl.keystore.location', 'key.pem'],
    ['listener.name.inside.ssl.client.auth', 'required'],
    ['super.users', 'User:admin'],
  ])('is only mentioned when it could keep nobody out: %s', (name, value) => {
    expect(start({ [name]: value })).toEqual({ refused: [], said: expect.stringContaining(name) })
  })

  it('does no harm beside the right one, or for a listener of other nodes', () => {
    expect(start({ 'ssl.client.auht': 'required', 'ssl.client.auth': 'required' }).refused).toEqual([])
    expect(start({ 'listener.name.elsewhere.ssl.client.auth': 'required' })).toEqual(start({}))
  })
})

it('the start says which listener takes unsigned tokens, and nothing about one that checks them fully', () => {
  expect(start({}).said).toMatch(/^listener APPS takes unsigned tokens/)
  const withKeys = { 'sasl.oauthbearer.jwks.endpoint.url': keys }
  expect(start(withKeys).said).toMatch(/does not check the issuer.*\n.*refuses every token that has an audience/)
  const expected = { 'sasl.oauthbearer.expected.issuer': 'idp', 'sasl.oauthbearer.expected.audience': 'kafka' }
  expect(start({ ...withKeys, ...expected })).toEqual({ refused: [], said: '' })
})
