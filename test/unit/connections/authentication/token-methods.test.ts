import { generateKeyPairSync } from 'node:crypto'
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { jwtVerify } from 'jose'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { securityOptions } from '../../../../src-main/connections/authentication/credentials.ts'
import { tokenSource } from '../../../../src-main/connections/authentication/token-source.ts'
import { clientSecurity, mergeSecrets, noSecrets } from '../../../../src-main/connections/connection-secrets.ts'
import { readLocalFile } from '../../../../src-main/connections/pasted/local-file.ts'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'
import { security } from '../../../../src-main/contract/calls/app.ts'
import { cloudScripts, fakePrograms, startIdentityProvider, unsignedToken } from '../../../helpers/fakes/identity-provider.ts'
import type { OauthCredentials } from '../../../../src-main/connections/authentication/token-endpoint.ts'

/** Reads the lines as a command's file, so that they can override the first two. */
const paste = (...lines: readonly string[]) =>
  readConnection(['security.protocol=SASL_SSL', 'sasl.mechanism=OAUTHBEARER', ...lines].join('\n'), readLocalFile, undefined, {
    hasSaslProtocol: false,
  })

async function credentialsFrom(...lines: readonly string[]): Promise<OauthCredentials> {
  const pasted = await paste(...lines)
  expect([...pasted.problems, ...pasted.unknown]).toEqual([])
  return clientSecurity(security.parse(pasted.security), mergeSecrets(noSecrets, pasted.secrets)).sasl as OauthCredentials
}

async function tokenFor(host: string, ...lines: readonly string[]): Promise<string> {
  const { sasl } = securityOptions({ sasl: await credentialsFrom(...lines) })
  return sasl?.mechanism === 'OAUTHBEARER' ? await sasl.token({ host, port: 9092 }) : expect.unreachable()
}

const strimzi = (origin: string, options: string) =>
  `sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required oauth.token.endpoint.uri="${origin}" oauth.client.id="shop" ${options};`
const assertionType = 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer'

describe("Strimzi's options", () => {
  it.each([
    [
      'oauth.client.secret="s" oauth.scope="a b" oauth.audience="kafka"',
      'shop:s',
      { grant_type: 'client_credentials', scope: 'a b', audience: 'kafka' },
    ],
    ['oauth.refresh.token="r"', undefined, { grant_type: 'refresh_token', refresh_token: 'r', client_id: 'shop' }],
    [
      'oauth.client.secret="s" oauth.password.grant.username="zoe" oauth.password.grant.password="p&q"',
      'shop:s',
      { grant_type: 'password', username: 'zoe', password: 'p&q' },
    ],
    [
      'oauth.client.assertion="a.b.c"',
      undefined,
      { grant_type: 'client_credentials', client_id: 'shop', client_assertion: 'a.b.c', client_assertion_type: assertionType },
    ],
  ])('%s', async (options, basic, form) => {
    const { origin, requests } = await startIdentityProvider()
    await tokenFor('kafka', strimzi(origin, options))
    expect(requests).toEqual([{ path: '/', basic, form }])
  })

  it('use an access token as it is, and say when it has expired', async () => {
    const token = unsignedToken()
    expect(await tokenFor('kafka', `oauth.access.token=${token}`)).toBe(token)
    await expect(tokenFor('kafka', `oauth.access.token=${unsignedToken(-5)}`)).rejects.toThrow('the access token has expired')
  })

  it('send a rejected password only once, and hide it if the endpoint quotes it', async () => {
    const provider = await startIdentityProvider()
    provider.respond = () => [401, { error: 'invalid_grant', error_description: 'hunter2 is wrong' }]
    const options = 'oauth.client.secret="s3" oauth.password.grant.username="zoe" oauth.password.grant.password="hunter2"'
    await expect(tokenFor('kafka', strimzi(provider.origin, options))).rejects.toThrow('401: invalid_grant, [hidden] is wrong')
    expect(provider.requests).toHaveLength(1)
  })

  it.each(['oauth.client.secret', 'oauth.refresh.token', 'oauth.client.assertion'])(
    'hide the value of %s if the endpoint quotes it',
    async option => {
      const provider = await startIdentityProvider()
      provider.respond = () => [400, { error: 'invalid_grant', error_description: 'a.canary.value was revoked' }]
      await expect(tokenFor('kafka', strimzi(provider.origin, `${option}="a.canary.value"`))).rejects.toThrow(
        '400: invalid_grant, [hidden] was revoked',
      )
    },
  )

  it('are ignored if they belong to another service of an application that uses PLAIN', async () => {
    const text =
      'security.protocol=SASL_SSL\nsasl.mechanism=PLAIN\nsasl.username=zoe\nsasl.password=p\ngithub.oauth.client.secret=x'
    expect((await readConnection(text, readLocalFile)).secrets).toEqual({ password: 'p' })
  })
})

describe('an assertion', () => {
  const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })
  const encrypted = String(privateKey.export({ format: 'pem', type: 'pkcs8', cipher: 'aes-256-cbc', passphrase: 'open' }))
  const prefixed = (...lines: readonly string[]) => lines.map(line => `sasl.oauthbearer.assertion.${line}`)
  /** In a properties file, a backslash is an escape. */
  const createFolder = () => fakePrograms({}).replaceAll('\\', '/')

  it('is signed with the claims of the settings and the template', async () => {
    const { origin, requests } = await startIdentityProvider()
    const folder = createFolder()
    writeFileSync(join(folder, 'key.pem'), encrypted)
    writeFileSync(join(folder, 'template.json'), '{"header":{"kid":"one"},"payload":{"team":"shop"}}')
    await tokenFor(
      'kafka',
      `sasl.oauthbearer.token.endpoint.url=${origin}`,
      'sasl.oauthbearer.client.credentials.client.id=shop',
      'sasl.oauthbearer.client.credentials.client.secret=not-sent',
      ...prefixed(`private.key.file=${folder}/key.pem`, 'private.key.passphrase=open', `template.file=${folder}/template.json`),
      ...prefixed(
        'algorithm=ES256',
        'claim.iss=i',
        'claim.sub=s',
        'claim.aud=a',
        'claim.exp.seconds=90',
        'claim.jti.include=true',
      ),
    )
    const { client_assertion: jwt = '', ...others } = requests[0]?.form ?? {}
    expect(others).toEqual({ grant_type: 'client_credentials', client_id: 'shop', client_assertion_type: assertionType })
    expect(requests[0]?.basic).toBeUndefined()
    const { protectedHeader, payload } = await jwtVerify(jwt, publicKey)
    const { iat = 0 } = payload
    expect(protectedHeader).toEqual({ alg: 'ES256', typ: 'JWT', kid: 'one' })
    expect(payload).toEqual({
      iss: 'i',
      sub: 's',
      aud: 'a',
      team: 'shop',
      iat,
      exp: iat + 90,
      nbf: iat - 60,
      jti: expect.any(String),
    })
  })

  it("is the grant itself with jwt-bearer, also with librdkafka's inline key", async () => {
    const { origin, requests } = await startIdentityProvider()
    await tokenFor(
      'kafka',
      `sasl.oauthbearer.token.endpoint.url=${origin}`,
      'sasl.oauthbearer.grant.type=urn:ietf:params:oauth:grant-type:jwt-bearer',
      ...prefixed(`private.key.pem=${encrypted.replaceAll('\n', '\\n')}`, 'private.key.passphrase=open', 'algorithm=ES256'),
    )
    const { assertion = '', ...others } = requests[0]?.form ?? {}
    expect(others).toEqual({ grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer' })
    await jwtVerify(assertion, publicKey)
  })

  it('is not sent if its file contains anything else, or the key does not fit the algorithm', async () => {
    const { origin, requests } = await startIdentityProvider()
    const path = `${createFolder()}/file`
    const request = () =>
      tokenFor(
        'kafka',
        `sasl.oauthbearer.token.endpoint.url=${origin}`,
        ...prefixed(`file=${path}`, 'private.key.passphrase=open'),
      )
    await expect(request()).rejects.toThrow(`the assertion or key file ${path} cannot be read`)
    writeFileSync(path, 'hunter2')
    await expect(request()).rejects.toThrow('contains neither a JWT nor a private key')
    writeFileSync(path, encrypted)
    await expect(request()).rejects.toThrow('cannot sign the assertion with RS256')
    expect(requests).toEqual([])
  })
})

describe('a cloud CLI', () => {
  const azure = 'shop.servicebus.windows.net'
  const google = 'broker-0.shop.us-central1.managedkafka.my-project.cloud.goog'

  it("provides Google's token in the shape that Google's handler sends", async () => {
    fakePrograms(cloudScripts())
    const parts = (await tokenFor(google, `bootstrap.servers=${google}`)).split('.')
    const [header = '', claims = '', token] = parts.map(part => Buffer.from(part, 'base64url').toString())
    expect(header).toBe('{"typ":"JWT","alg":"GOOG_OAUTH2_TOKEN"}')
    expect(JSON.parse(claims)).toEqual({ exp: 4_070_908_800, iat: expect.any(Number), scope: 'kafka', sub: 'shop@example.org' })
    expect(token).toBe('ya29.invented')
  })

  it.each([
    [azure, 'management.azure.com'],
    [azure, `${azure}.example.org`],
    [azure, '-x.servicebus.windows.net'],
    [azure, 'a&b.servicebus.windows.net'],
    [google, 'kafka.endpoints.my-project.cloud.goog'],
    [google, 'a.managedkafka.endpoints.my-project.cloud.goog'],
    [google, `${google}.example.org`],
  ])('for %s is not run for a broker named %s', async (bootstrap, host) => {
    const leaveTrace = "require('node:fs').writeFileSync(__dirname + '/ran', '')"
    const folder = fakePrograms({ az: leaveTrace, gcloud: leaveTrace })
    await expect(tokenFor(host, `bootstrap.servers=${bootstrap}`)).rejects.toThrow(/only (provides tokens for|sent to)/)
    expect(existsSync(join(folder, 'ran'))).toBe(false)
  })

  it('needs TLS', async () => {
    await expect(tokenFor(azure, `bootstrap.servers=${azure}`, 'security.protocol=SASL_PLAINTEXT')).rejects.toThrow(
      'use SASL_SSL',
    )
  })

  it('that is missing or not logged in says what to do, and its stdout is never shown', async () => {
    fakePrograms({})
    await expect(tokenFor(azure, `bootstrap.servers=${azure}`)).rejects.toThrow(
      'az was not found in the PATH: install the Azure CLI',
    )
    await expect(tokenFor(google, `bootstrap.servers=${google}`)).rejects.toThrow('gcloud was not found in the PATH')
    const printSecret = "console.log('hunter2')"
    fakePrograms({ az: `${printSecret}; console.error('Please run az login'); process.exitCode = 1`, gcloud: printSecret })
    await expect(tokenFor(azure, `bootstrap.servers=${azure}`)).rejects.toThrow(
      /^az failed with exit status 1. Its output: Please run az login$/,
    )
    await expect(tokenFor(google, `bootstrap.servers=${google}`)).rejects.toThrow(
      /^gcloud printed no account with an access token: run/,
    )
  })
})

it('the metadata service is named only by settings that ask for a managed identity', async () => {
  const eventHubs = 'bootstrap.servers=shop.servicebus.windows.net:9093'
  const managed = 'spring.cloud.azure.credential.managed-identity-enabled'
  const sourceOf = async (...lines: string[]) => (await paste(eventHubs, ...lines)).security.oauth
  expect(await sourceOf()).toMatchObject({ method: 'az', tokenUrl: null })
  expect(await sourceOf(`${managed}=false`)).toMatchObject({ method: 'az', tokenUrl: null })
  expect(await sourceOf(`${managed}=true`, 'spring.cloud.azure.credential.client-id=one')).toMatchObject({
    method: 'managed-identity',
    tokenUrl: expect.stringMatching(/^http:\/\/169\.254\.169\.254\/.*&client_id=one$/),
  })
  const { problems } = await paste('sasl.oauthbearer.metadata.authentication.type=azure_imds')
  expect(problems).toEqual([expect.stringContaining('needs sasl.oauthbearer.config=query=')])
})

it('an outage of the identity provider is bridged by the last token and then retried, but a rejection is not', async () => {
  const provider = await startIdentityProvider()
  let nowMs = 0
  const token = tokenSource(await credentialsFrom(strimzi(provider.origin, 'oauth.client.secret="s"')), undefined, () => nowMs)
  provider.respond = () => [503, {}]
  await expect(token()).rejects.not.toHaveProperty('isTemporary')
  provider.respond = () => [200, { access_token: 'first', expires_in: 100 }]
  await token()
  provider.respond = () => [503, {}]
  nowMs = 90_000
  expect(await token()).toBe('first')
  nowMs = 100_000
  await expect(token()).rejects.toMatchObject({ isTemporary: true, message: expect.stringContaining('returned status 503') })
  provider.respond = () => [401, {}]
  await expect(token()).rejects.not.toHaveProperty('isTemporary')
})

it.each([
  [true, 'a%3Ab:p%2B+%7E*%C3%A9'],
  [false, 'a:b:p+ ~*é'],
])('sasl.oauthbearer.header.urlencode=%s', async (isOn, basic) => {
  const { origin, requests } = await startIdentityProvider()
  const client = ['sasl.oauthbearer.client.id=a:b', 'sasl.oauthbearer.client.secret=p+ ~*é']
  await tokenFor('kafka', `sasl.oauthbearer.token.endpoint.url=${origin}`, `sasl.oauthbearer.header.urlencode=${isOn}`, ...client)
  expect(requests).toMatchObject([{ basic }])
})

describe('with a proxy in the environment', () => {
  /** The endpoint is on loopback, in a notation that is not exempt from the proxy. */
  async function startServers(noProxy = '') {
    const [proxy, endpoint] = await Promise.all([startIdentityProvider(), startIdentityProvider()])
    vi.stubEnv('http_proxy', proxy.origin)
    vi.stubEnv('no_proxy', noProxy)
    vi.stubEnv('NO_PROXY', noProxy)
    onTestFinished(() => void vi.unstubAllEnvs())
    const url = `${endpoint.origin.replace('127.0.0.1', '[::ffff:7f00:1]')}/token`
    const countRequests = () => [proxy.requests.length, endpoint.requests.length]
    return { proxy, url, countRequests, request: () => tokenFor('kafka', strimzi(url, 'oauth.refresh.token="r1"')) }
  }

  it('a token request goes through it, and directly only if the proxy itself fails', async () => {
    const { proxy, url, countRequests, request } = await startServers()
    await request()
    expect(proxy.requests).toMatchObject([{ path: url, form: { refresh_token: 'r1' } }])
    proxy.respond = () => [403, { error: 'invalid_grant' }]
    await expect(request()).rejects.toThrow('403: invalid_grant')
    expect(countRequests()).toEqual([2, 0])
    proxy.respond = () => [502, {}]
    await request()
    expect(countRequests()).toEqual([3, 1])
  })

  it('no_proxy bypasses it', async () => {
    const { countRequests, request } = await startServers('*')
    await request()
    expect(countRequests()).toEqual([0, 1])
  })

  it('a managed identity bypasses it', async () => {
    const { url, countRequests } = await startServers()
    await tokenFor(
      'kafka',
      'sasl.oauthbearer.metadata.authentication.type=azure_imds',
      `sasl.oauthbearer.token.endpoint.url=${url}`,
    )
    expect(countRequests()).toEqual([0, 1])
  })
})
