// Settings from Kafka's documentation (chapter "Security") and from public compose files, which are named.
import type { SecurityProtocol } from '../../../../broker-core/broker/config/security-protocol.ts'
import * as shown from './credentials.ts'

type Properties = Readonly<Record<string, string>>

interface Listener {
  readonly protocol: SecurityProtocol
  /** Without the prefix `listener.name.<name>.`. */
  readonly own?: Properties
  readonly credentials?: shown.Credentials
}

/** One node. `KEYS` in a value stands for the address of the identity provider's keys, `NOWHERE` for one that does not answer. */
export interface Setup {
  readonly properties?: Properties
  readonly listeners: Readonly<Record<string, Listener>>
}

const kafka = 'org.apache.kafka.common.security'
const login = (module: string, options = '') => `${kafka}.${module}LoginModule required ${options};`
const plainLogin = (options: string) => login('plain.Plain', options)
const oauthLogin = (options = '') => login('oauthbearer.OAuthBearer', options)
const users = plainLogin('username="admin" password="admin-secret" user_admin="admin-secret" user_alice="alice-secret"')
const validator = `${kafka}.oauthbearer.OAuthBearerValidatorCallbackHandler`

const authorizer = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' }
const stores = {
  'ssl.keystore.type': 'PEM',
  'ssl.keystore.key': shown.keyPem,
  'ssl.keystore.certificate.chain': shown.pems['broker'] ?? '',
  'ssl.truststore.type': 'PEM',
  'ssl.truststore.certificates': shown.pems['root'] ?? '',
}

const sasl = (own: Properties, credentials: shown.Credentials = {}): Listener => ({
  protocol: 'SASL_PLAINTEXT',
  own,
  credentials,
})
const ssl = (own: Properties, credentials: shown.Credentials = {}): Listener => ({ protocol: 'SSL', own, credentials })
const mapped = (rules: string): Listener => ssl({ 'ssl.principal.mapping.rules': rules }, shown.subjects)
const plain = (jaas: string) => ({ 'sasl.enabled.mechanisms': 'PLAIN', 'plain.sasl.jaas.config': jaas })
const saslSsl = (own: Properties): Listener => ({
  protocol: 'SASL_SSL',
  own: { ...plain(users), ...own },
  credentials: shown.passwordsAndCertificates,
})

const unsigned = (options = '') => ({
  'sasl.enabled.mechanisms': 'OAUTHBEARER',
  'oauthbearer.sasl.jaas.config': oauthLogin(`unsecuredLoginStringClaim_sub="admin" ${options}`),
})
const validated = { ...unsigned(), 'oauthbearer.sasl.server.callback.handler.class': validator }
const tokenSettings = (prefix: string, settings: Properties): Properties =>
  Object.fromEntries(Object.entries(settings).map(([name, value]) => [`${prefix}sasl.oauthbearer.${name}`, value]))
const keys = { 'jwks.endpoint.url': 'KEYS' }
const expected = { 'expected.audience': 'kafka', 'expected.issuer': 'idp' }
const signed = (settings: Properties) => ({ ...validated, ...tokenSettings('oauthbearer.', settings) })

const everyWay: Setup = {
  properties: {
    ...authorizer,
    ...stores,
    'super.users': 'User:ANONYMOUS;User:admin;User:CN=Billing;User:serviceuser',
    'ssl.client.auth': 'required',
  },
  listeners: {
    plain: sasl(plain(users), shown.passwords),
    quoting: sasl(
      plain(
        plainLogin(
          `/* users */ user_alice='alice-secret' user_admin=admin-secret // more\n "user_shop@example.org"="shop@example.org-secret" user_jürgen="jürgen-secret" user_escapes="a\\tb\\"\\101"`,
        ),
      ),
      shown.passwords,
    ),
    scram: sasl(
      {
        'sasl.enabled.mechanisms': 'SCRAM-SHA-256,SCRAM-SHA-512',
        'scram-sha-256.sasl.jaas.config': login('scram.Scram'),
        'scram-sha-512.sasl.jaas.config': login('scram.Scram'),
      },
      shown.passwords,
    ),
    required: ssl({}, { ...shown.subjects, ...shown.issuers }),
    requested: ssl({ 'ssl.client.auth': 'requested' }, shown.issuers),
    none: ssl({ 'ssl.client.auth': 'none' }, shown.issuers),
    intermediate: ssl({ 'ssl.truststore.certificates': shown.pems['team'] ?? '' }, shown.issuers),
    documented_rules: mapped(
      'RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/,RULE:^CN=(.*?),OU=(.*?),O=(.*?),L=(.*?),ST=(.*?),C=(.*?)$/$1@$2/L,RULE:^.*[Cc][Nn]=([a-zA-Z0-9.]*).*$/$1/L,DEFAULT',
    ),
    no_default: mapped('RULE:^CN=(.*?),OU=ServiceUsers.*$/$1/'),
    java_patterns: mapped(
      'RULE:(?i)^cn=(\\p{Alnum}+)\\,ou\\=admin.*/$1/U, RULE:\\ACN=(?<name>\\p{L}+)\\Q,O=\\E.*\\z/${name}\\/$2/',
    ),
    unanchored: mapped('RULE:.*/x/'),
    passwords: saslSsl({}),
    both: saslSsl({ 'ssl.client.auth': 'required', 'ssl.principal.mapping.rules': 'RULE:^CN=nobody$/x/' }),
    signed: sasl(signed({ ...keys, ...expected }), { ...shown.signatures, ...shown.signedOrNot, ...shown.signedTokens }),
    for_listener: sasl({ ...validated, ...tokenSettings('', { ...keys, ...expected }) }, shown.signedOrNot),
    unverified: sasl(
      signed({ ...keys, 'allow.unverified.audience': 'true', 'allow.unverified.issuer': 'true' }),
      shown.signedTokens,
    ),
    by_email: sasl(signed({ ...keys, ...expected, 'sub.claim.name': 'email' }), shown.signedTokens),
    slow_clock: sasl(signed({ ...keys, ...expected, 'clock.skew.seconds': '3600' }), shown.signedTokens),
    no_validator: sasl({ ...unsigned(), ...tokenSettings('', { ...keys, ...expected }) }, shown.signedOrNot),
    unsigned: sasl(unsigned(), { ...shown.signedOrNot, ...shown.unsignedTokens }),
    scoped: sasl(unsigned('unsecuredValidatorRequiredScope="kafka"'), shown.unsignedTokens),
    unsigned_email: sasl(unsigned('unsecuredValidatorPrincipalClaimName="email"'), shown.unsignedTokens),
  },
}

const one = (listener: Listener, properties: Properties = {}): Setup => ({ listeners: { apps: listener }, properties })

export const setups: Readonly<Record<string, Setup>> = {
  'every way to sign in': everyWay,
  'keys for the whole broker': {
    properties: tokenSettings('', { ...keys, ...expected }),
    listeners: {
      apps: sasl(validated, shown.signedOrNot),
      wiki: sasl(signed({ 'expected.audience': 'wiki' }), shown.signedOrNot),
    },
  },
  // platformatic/kafka, docker-compose.yml, the service broker-sasl
  'the compose file of platformatic/kafka': one(
    sasl(
      {
        'plain.sasl.jaas.config': users,
        'scram-sha-256.sasl.jaas.config': login('scram.Scram', 'username="admin" password="admin"'),
        'scram-sha-512.sasl.jaas.config': login('scram.Scram', 'username="admin" password="admin"'),
        'oauthbearer.sasl.jaas.config': oauthLogin(),
      },
      { ...shown.signedOrNot, password: shown.passwords['PLAIN alice'] ?? {} },
    ),
    {
      'connections.max.reauth.ms': '5000',
      'allow.everyone.if.no.acl.found': 'false',
      'super.users': 'User:admin',
      'sasl.enabled.mechanisms': 'PLAIN,OAUTHBEARER,SCRAM-SHA-256,SCRAM-SHA-512',
      'sasl.mechanism.controller.protocol': 'PLAIN',
      'sasl.mechanism.inter.broker.protocol': 'PLAIN',
      ...tokenSettings('', { 'expected.issuer': 'kafka', 'expected.audience': 'users', 'expected.scope': 'test' }),
    },
  ),
  // apache/kafka, docker/examples/docker-compose-files/single-node/ssl, and the example in "Configuring Kafka Brokers"
  'the TLS example of apache/kafka': one(ssl({}, shown.issuers), {
    ...stores,
    'security.protocol': 'SSL',
    'ssl.keystore.filename': 'kafka01.keystore.jks',
    'ssl.keystore.credentials': 'kafka_keystore_creds',
    'ssl.key.credentials': 'kafka_ssl_key_creds',
    'ssl.truststore.filename': 'kafka.truststore.jks',
    'ssl.truststore.credentials': 'kafka_truststore_creds',
    'ssl.client.auth': 'required',
    'ssl.endpoint.identification.algorithm': '',
    'ssl.enabled.protocols': 'TLSv1.2,TLSv1.1,TLSv1',
    'ssl.secure.random.implementation': 'SHA1PRNG',
    'sasl.kerberos.service.name': 'kafka',
  }),
  'keys without audience and issuer': one(sasl(signed(keys))),
  'an identity provider that is away': one(sasl(signed({ ...expected, 'jwks.endpoint.url': 'NOWHERE' }))),
  'a listener without a login module': one(sasl({ 'sasl.enabled.mechanisms': 'SCRAM-SHA-256' })),
  "Kafka's validator without keys": one(sasl(signed(expected))),
  'keys at no address': one(sasl(signed({ ...expected, 'jwks.endpoint.url': 'keys.json' }))),
  "Strimzi's validator": one(
    sasl({
      ...unsigned('oauth.jwks.endpoint.uri="https://idp.invalid/keys"'),
      'oauthbearer.sasl.server.callback.handler.class': 'io.strimzi.kafka.oauth.server.JaasServerOauthValidatorCallbackHandler',
    }),
  ),
  'a class that checks passwords': one(sasl({ ...plain(users), 'plain.sasl.server.callback.handler.class': 'com.example.Ldap' })),
  'a class that checks tokens': one(sasl(signed({ ...keys, ...expected, 'jwt.validator.class': 'com.example.Tokens' }))),
  'a login module of its own': one(sasl(plain('com.example.LdapLoginModule required;'))),
  'JAAS without its semicolon': one(sasl(plain(users.slice(0, -1)))),
  'two login modules': one(sasl(plain(`${users} ${users}`))),
  'no mechanism, which means Kerberos': one(sasl({})),
  'TLS 1.3 mistyped': one(ssl({ 'ssl.enabled.protocols': 'TLS1.3' }), stores),
  'a provider of Java': one(ssl({ 'ssl.provider': 'BCJSSE' }), stores),
  'a mapping rule without its slash': one(mapped('RULE:^CN=(.*)$/$1'), stores),
  // provectus/kafka-ui, documentation/compose/kafka-ui-sasl.yaml
  "the authorizer of ZooKeeper's time": one(sasl(plain(users)), {
    'authorizer.class.name': 'kafka.security.authorizer.AclAuthorizer',
  }),
  'ssl.client.auth mistyped': one(ssl({}), { ...stores, 'ssl.client.auht': 'required' }),
  'the keys under the name of another listener': one(sasl(unsigned()), tokenSettings('listener.name.outside.', keys)),
}
