import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { loadAwsKeys, cacheUntilExpiry, resolveRegion } from '../../../../src-main/connections/authentication/aws-keys.ts'
import { signPayload } from '../../../../src-main/connections/authentication/aws-msk.ts'
import type { AwsCredentials } from '../../../../src-main/connections/authentication/credentials.ts'

const host = 'b-1.orders.abc123.c2.kafka.eu-west-1.amazonaws.com'
const keys = { accessKeyId: 'AKIDEXAMPLE', secretAccessKey: 'wJalrXUtnFEMI/K7MDENG+bPxRfiCYEXAMPLEKEY' }
const signIn: AwsCredentials = {
  mechanism: 'AWS_MSK_IAM',
  credentials: 'profile',
  profile: null,
  region: null,
  accessKeyId: null,
  secretAccessKey: null,
  sessionToken: null,
}

describe('AWS_MSK_IAM', () => {
  // Created by Amazon's library (aws-msk-iam-auth 2.3.2) with the same keys and time.
  const common = {
    version: '2020_10_22',
    host,
    'user-agent': 'brokerbench',
    action: 'kafka-cluster:Connect',
    'x-amz-algorithm': 'AWS4-HMAC-SHA256',
    'x-amz-credential': 'AKIDEXAMPLE/20261221/eu-west-1/kafka-cluster/aws4_request',
    'x-amz-signedheaders': 'host',
    'x-amz-expires': '900',
  }
  it('signs as Amazon’s library does', async () => {
    expect(JSON.parse(await signPayload(host, 'eu-west-1', keys, new Date('2026-12-21T02:20:12Z')))).toEqual({
      ...common,
      'x-amz-date': '20261221T022012Z',
      'x-amz-signature': 'd685e8741df5b571f95de804405861c2b04c84af051db032dbadb0309bb4d1f2',
    })
  })

  it('signs with temporary keys as Amazon’s library does', async () => {
    const sessionToken = 'session+token/with=signs'
    expect(JSON.parse(await signPayload(host, 'eu-west-1', { ...keys, sessionToken }, new Date('2026-12-21T02:20:15Z')))).toEqual(
      {
        ...common,
        'x-amz-date': '20261221T022015Z',
        'x-amz-security-token': sessionToken,
        'x-amz-signature': '5a1e63efdefd03db7e67be32ce20771211cfe4bf7fddb6fc1a0ba2ca0f5a71a1',
      },
    )
  })

  it('reads the region from the host name of a broker', () => {
    expect(resolveRegion(host, signIn, {})).toBe('eu-west-1')
    expect(resolveRegion('boot-x1.c1.kafka-serverless.us-east-1.amazonaws.com', signIn, {})).toBe('us-east-1')
    expect(resolveRegion(host, { region: 'us-gov-west-1' }, {})).toBe('us-gov-west-1')
    expect(resolveRegion('kafka.example.org', signIn, { AWS_REGION: 'eu-north-1' })).toBe('eu-north-1')
    expect(() => resolveRegion('kafka.example.org', signIn, {})).toThrow(/enter the region/)
  })
})

describe('AWS keys', () => {
  it('come from the connection, or from the environment', async () => {
    const given = { ...signIn, credentials: 'keys' as const, ...keys, sessionToken: 't' }
    expect(await loadAwsKeys(given, {})).toEqual({ ...keys, sessionToken: 't' })
    const environment = { AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 's' }
    expect(await loadAwsKeys({ ...signIn, credentials: 'environment' }, environment)).toEqual({
      accessKeyId: 'a',
      secretAccessKey: 's',
    })
    await expect(loadAwsKeys({ ...signIn, credentials: 'environment' }, {})).rejects.toThrow(/AWS_ACCESS_KEY_ID/)
  })

  it('come from a profile in ~/.aws, never from the metadata service', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokerbench-aws-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    const environment = { AWS_SHARED_CREDENTIALS_FILE: join(folder, 'credentials'), AWS_CONFIG_FILE: join(folder, 'config') }
    writeFileSync(environment.AWS_SHARED_CREDENTIALS_FILE, '[staging]\naws_access_key_id = A1\naws_secret_access_key = S1\n')
    const output = JSON.stringify({ Version: 1, AccessKeyId: 'A2', SecretAccessKey: 'S2', SessionToken: 'T2' })
    writeFileSync(join(folder, 'keys.mjs'), `console.log(${JSON.stringify(output)})`)
    const config = [
      `[profile program]\ncredential_process = "${process.execPath}" "${join(folder, 'keys.mjs')}"`,
      '[profile machine]\nrole_arn = arn:aws:iam::1:role/r\ncredential_source = Ec2InstanceMetadata',
      '[profile behind]\nrole_arn = arn:aws:iam::1:role/s\nsource_profile = machine',
    ]
    writeFileSync(environment.AWS_CONFIG_FILE, config.join('\n\n'))
    const of = (profile: string | null, more = {}) => loadAwsKeys({ ...signIn, profile }, { ...environment, ...more })
    expect(await of('staging')).toEqual({ accessKeyId: 'A1', secretAccessKey: 'S1' })
    expect(await of(null, { AWS_PROFILE: 'staging' })).toEqual({ accessKeyId: 'A1', secretAccessKey: 'S1' })
    expect(await of('program')).toEqual({ accessKeyId: 'A2', secretAccessKey: 'S2', sessionToken: 'T2' })
    for (const profile of ['machine', 'behind']) await expect(of(profile)).rejects.toThrow(/does not query metadata services/)
    await expect(of('absent')).rejects.toThrow(/cannot get keys from the AWS profile absent/)
  })
})

it('a role is assumed once until its keys expire, and always under the same session name', async () => {
  const hourMs = 3_600_000
  let nowMs = Date.now()
  const sessions: (string | null)[] = []
  const sts = createServer(async (request, response) => {
    sessions.push(new URLSearchParams(await text(request)).get('RoleSessionName'))
    const expiration = new Date(nowMs + hourMs).toISOString()
    const keys = `<AccessKeyId>A${sessions.length}</AccessKeyId><SecretAccessKey>S</SecretAccessKey><Expiration>${expiration}</Expiration>`
    response.setHeader('connection', 'close')
    response.end(
      `<AssumeRoleResponse><AssumeRoleResult><Credentials>${keys}</Credentials></AssumeRoleResult></AssumeRoleResponse>`,
    )
  })
  await new Promise<void>(resolve => sts.listen(0, '127.0.0.1', resolve))
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-aws-'))
  onTestFinished(() => {
    sts.close()
    rmSync(folder, { recursive: true })
  })
  const environment = {
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'credentials'),
    AWS_CONFIG_FILE: join(folder, 'config'),
    AWS_ENDPOINT_URL_STS: `http://127.0.0.1:${(sts.address() as AddressInfo).port}`,
  }
  writeFileSync(environment.AWS_SHARED_CREDENTIALS_FILE, '[own]\naws_access_key_id = A\naws_secret_access_key = S\n')
  const role = 'role_arn = arn:aws:iam::1:role/r\nsource_profile = own\n'
  writeFileSync(environment.AWS_CONFIG_FILE, `[profile role]\n${role}[profile named]\n${role}role_session_name = zoe\n`)
  const keysOf = (profile: string) => loadAwsKeys({ ...signIn, profile, region: 'eu-west-1' }, environment)
  const kept = cacheUntilExpiry(
    () => keysOf('role'),
    () => nowMs,
  )
  const id = async () => (await kept()).accessKeyId

  expect([...(await Promise.all([id(), id()])), await id()]).toEqual(['A1', 'A1', 'A1'])
  nowMs += hourMs - 60_000
  expect(await id()).toBe('A2')
  await keysOf('named')
  expect(sessions).toEqual(['brokerbench', 'brokerbench', 'zoe'])
})

it("the default chain has the order of Amazon's library, and a source that fails does not pass the turn", async () => {
  const sts = createServer(async (request, response) => {
    const token = new URLSearchParams(await text(request)).get('WebIdentityToken')
    const keys = `<AccessKeyId>${token}</AccessKeyId><SecretAccessKey>S</SecretAccessKey>`
    const result = `<AssumeRoleWithWebIdentityResult><Credentials>${keys}</Credentials></AssumeRoleWithWebIdentityResult>`
    response.setHeader('connection', 'close')
    response.end(`<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`)
  })
  await new Promise<void>(resolve => sts.listen(0, '127.0.0.1', resolve))
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-aws-'))
  onTestFinished(() => {
    sts.close()
    rmSync(folder, { recursive: true })
  })
  const base = {
    AWS_SHARED_CREDENTIALS_FILE: join(folder, 'credentials'),
    AWS_CONFIG_FILE: join(folder, 'config'),
    AWS_ENDPOINT_URL_STS: `http://127.0.0.1:${(sts.address() as AddressInfo).port}`,
  }
  const profiles = ['default', 'dev'].map(name => `[${name}]\naws_access_key_id = ${name}\naws_secret_access_key = S\n`)
  writeFileSync(base.AWS_SHARED_CREDENTIALS_FILE, `${profiles.join('')}[broken]\naws_access_key_id = A\n`)
  writeFileSync(join(folder, 'token'), 'web')
  const web = { AWS_PROFILE: 'dev', AWS_WEB_IDENTITY_TOKEN_FILE: join(folder, 'token'), AWS_ROLE_ARN: 'arn:aws:iam::1:role/r' }
  const all = { ...web, AWS_ACCESS_KEY_ID: 'environment', AWS_SECRET_ACCESS_KEY: 'S' }
  const shortName = { AWS_ACCESS_KEY_ID: 'environment', AWS_SECRET_KEY: 'S' }
  const findKeyId = async (profile: string | null, variables: object, credentials: AwsCredentials['credentials'] = 'default') =>
    (await loadAwsKeys({ ...signIn, credentials, profile, region: 'eu-west-1' }, { ...base, ...variables })).accessKeyId
  expect(await findKeyId(null, shortName)).toBe('environment')

  expect(await findKeyId('dev', all)).toBe('dev')
  expect(await findKeyId('absent', all)).toBe('environment')
  expect(await findKeyId(null, all)).toBe('environment')
  expect(await findKeyId(null, web)).toBe('web')
  expect(await findKeyId(null, { AWS_PROFILE: 'dev' })).toBe('dev')
  expect(await findKeyId(null, {})).toBe('default')
  expect(await findKeyId(null, { ...all, AWS_PROFILE: undefined }, 'profile')).toBe('default')
  await expect(findKeyId('broken', all)).rejects.toThrow('cannot get keys from the AWS profile broken')
  await expect(findKeyId(null, { AWS_PROFILE: 'absent' })).rejects.toThrow(/found no AWS keys.*profile absent/)
})
