import { describe, expect, it } from 'vitest'
import { isWithoutEffect } from '../../../../src-main/connections/pasted/ignored-settings.ts'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'

const read = (text: string) =>
  readConnection(`bootstrap.servers=b:1\nsecurity.protocol=SASL_SSL\n${text}`, () => Promise.reject(new Error('no files')))

describe('a setting that changes a login', () => {
  // From Kafka's SaslConfigs, SslConfigs and SecurityConfig, and Confluent's SchemaRegistryClientConfig.
  it.each([
    'client.dns.lookup',
    'security.providers',
    'sasl.login.class',
    'sasl.oauthbearer.header.urlencode',
    'ssl.engine.factory.class',
    'ssl.keymanager.algorithm',
    'ssl.trustmanager.algorithm',
    'basic.auth.credentials.source',
    'bearer.auth.credentials.source',
    'bearer.auth.client.id',
    'bearer.auth.custom.provider.class',
    'bearer.auth.uami.endpoint.url',
    'schema.registry.bearer.auth.client.id',
    'schema.registry.proxy.host',
  ])('is never listed as having no effect: %s', async name => {
    expect((await read(`${name}=other`)).withoutEffect).toEqual([])
  })

  it.each(['sasl', 'ssl', 'basic.auth', 'bearer.auth', 'app.oauth'])('cannot pass as an ordinary one below %s', prefix => {
    for (const ending of ['client.id', 'group.id', 'retries', 'debug']) {
      expect(isWithoutEffect(`app.${ending}`, ending)).toBe(true)
      expect(isWithoutEffect(`${prefix}.future.${ending}`, ending)).toBe(false)
    }
  })

  it.each([
    ['sasl.login.class=com.example.Login', /^sasl\.login\.class=com\.example\.Login is not supported/],
    ['ssl.keymanager.algorithm=Spiffe', /Spiffe is not supported/],
    ['security.providers=com.example.Creator', /Creator is not supported/],
    ['client.dns.lookup=resolve_canonical_bootstrap_servers_only', /certificates must also name the bootstrap address/],
    ['sasl.jaas.config=a.OAuthBearerLoginModule required ssl.keystore.password="x";', /^The option ssl\.keystore\.password of/],
    ['sasl.jaas.config=a.OAuthBearerLoginModule required awsRoleArn="arn:r";', /assumes the role arn:r/],
    ['sasl.jaas.config=a.toString required;', /uses a\.toString, which is not supported/],
    ['bearer.auth.credentials.source=CUSTOM', /source=CUSTOM is not supported/],
    ['bearer.auth.client.id=shop\nbearer.auth.issuer.endpoint.url=file:///token', /needs an HTTP token endpoint/],
    ['bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT\nsasl.username=u\nsasl.password=p', /needs OAUTHBEARER/],
    ['basic.auth.credentials.source=SASL_INHERIT\nsasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.client.id=u', /PLAIN or SCRAM/],
  ])('is reported if it cannot be honoured: %j', async (text, problem) => {
    expect((await read(text)).problems).toEqual([expect.stringMatching(problem)])
  })

  it('is not reported with the defaults that Java logs', async () => {
    const defaults = `sasl.login.class=null\nsecurity.providers=null\nssl.keymanager.algorithm=SunX509\nssl.trustmanager.algorithm=PKIX
client.dns.lookup=use_all_dns_ips\nsasl.oauthbearer.header.urlencode=false\nbasic.auth.credentials.source=URL
bearer.auth.client.id=null\nssl.protocol=TLSv1.3\nsasl.login.retry.backoff.ms=100`
    const { security, problems, unknown } = await read(defaults)
    expect({ security, problems, unknown }).toEqual({ security: { protocol: 'sasl-tls' }, problems: [], unknown: [] })
  })
})

describe("the registry's credentials source", () => {
  const scram = 'sasl.mechanism=SCRAM-SHA-512\nsasl.jaas.config=a.ScramLoginModule required username="zoe" password="pw";'
  const oauth = `sasl.mechanism=OAUTHBEARER\nsasl.oauthbearer.token.endpoint.url=https://idp/token
sasl.jaas.config=a.OAuthBearerLoginModule required clientId="shop" clientSecret="pw" scope="kafka" extension_identityPoolId="pool-1";`
  const inherited = { tokenUrl: 'https://idp/token', clientId: 'shop', scope: 'kafka' }

  it.each<[string, object, object]>([
    [`basic.auth.credentials.source=SASL_INHERIT\n${scram}`, { username: 'zoe' }, { registryPassword: 'pw' }],
    [`basic.auth.credentials.source=USER_INFO\n${scram}`, {}, {}],
    [oauth, {}, {}],
    [
      `bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT\n${oauth}`,
      { oauth: inherited, identityPool: 'pool-1' },
      { registryClientSecret: 'pw' },
    ],
    [
      `bearer.auth.credentials.source=SASL_OAUTHBEARER_INHERIT\nbearer.auth.scope=schemas\nbearer.auth.identity.pool.id=pool-2\n${oauth}`,
      { oauth: { ...inherited, scope: 'schemas' }, identityPool: 'pool-2' },
      { registryClientSecret: 'pw' },
    ],
    [
      `bearer.auth.credentials.source=STATIC_TOKEN\nbearer.auth.token=t\nbasic.auth.user.info=a:b\n${scram}`,
      {},
      { registryToken: 't' },
    ],
  ])('%j', async (text, login, secrets) => {
    const found = await read(`schema.registry.url=https://r\n${text}`)
    expect(found.problems).toEqual([])
    expect(found.registry).toEqual({ url: 'https://r', ...login })
    expect(found.secrets).toEqual({ password: 'pw', ...secrets })
  })

  it('may be the URL, which is then stored without the password', async () => {
    const { registry, secrets } = await read('schema.registry.url=https://zoe:p%40ss@r')
    expect([registry, secrets]).toEqual([{ url: 'https://r', username: 'zoe' }, { registryPassword: 'p@ss' }])
  })
})
