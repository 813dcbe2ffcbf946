import { expect, it } from 'vitest'
import { newConnection } from '../../../../src-main/contract/calls/app.ts'
import { readConnection } from '../../../../src-main/connections/pasted/read-connection.ts'
import { mergeSecrets, noSecrets } from '../../../../src-main/connections/connection-secrets.ts'
import { registryAddress, testRegistry } from '../../../../src-main/connections/registry/registry-settings.ts'
import { startIdentityProvider } from '../../../helpers/fakes/identity-provider.ts'
import { mockRegistry } from '../../../helpers/fakes/mock-registry.ts'
import { buildAddInput, blankDraft, validateDraft } from '../../../../src-renderer/features/connections/dialog/draft.ts'
import { clearLogin, draftFromPastedSettings } from '../../../../src-renderer/features/connections/dialog/pasted-draft.ts'

it('pasted Confluent Cloud registry settings reach the saved connection', async () => {
  const text = `bootstrap.servers=kafka.example:9092
schema.registry.url=https://registry.example
bearer.auth.token=t0
bearer.auth.logical.cluster=lsrc-1
bearer.auth.identity.pool.id=pool-2`
  const pasted = await readConnection(text, () => Promise.reject(new Error('no files')))
  expect(newConnection.parse(buildAddInput({ ...blankDraft, ...draftFromPastedSettings(pasted), name: 'cloud' }))).toMatchObject({
    registry: { logicalCluster: 'lsrc-1', identityPool: 'pool-2' },
    secrets: { registryToken: 't0' },
  })
})

it('pasted OAuth settings log in to the registry, with one token for all requests', async () => {
  const [provider, registry] = await Promise.all([startIdentityProvider(), mockRegistry()])
  const text = `bootstrap.servers=kafka.example:9092
schema.registry.url=${registry.url}
bearer.auth.credentials.source=OAUTHBEARER
bearer.auth.issuer.endpoint.url=${provider.origin}/token
bearer.auth.client.id=shop
bearer.auth.client.secret=canary
bearer.auth.scope=schemas
bearer.auth.logical.cluster=lsrc-1
bearer.auth.identity.pool.id=pool-2`
  const draft = {
    ...blankDraft,
    ...draftFromPastedSettings(await readConnection(text, () => Promise.reject(new Error('no files')))),
  }
  expect(validateDraft(draft, undefined)).toEqual({})
  const incomplete = { ...draft, registryClientId: '', registryClientSecret: blankDraft.registryClientSecret }
  expect(Object.keys(validateDraft(incomplete, undefined))).toEqual(['registryClientId', 'registryClientSecret'])
  const input = newConnection.parse(buildAddInput(draft))
  const test = (secrets = input.secrets) =>
    testRegistry(
      registryAddress(input.registry, null, mergeSecrets(noSecrets, secrets)) ?? expect.fail(),
      new AbortController().signal,
    )

  expect((await test(null)).detail).toContain('client secret is missing')
  provider.respond = () => [403, { error: 'invalid_client', error_description: 'canary is wrong' }]
  expect((await test()).detail).toContain('403: invalid_client, [hidden] is wrong')
  provider.respond = () => [200, { access_token: 'fresh' }]
  expect([await test(), await test()]).toMatchObject([{ state: 'ok' }, { state: 'ok' }])
  const request = { path: '/token', basic: 'shop:canary', form: { grant_type: 'client_credentials', scope: 'schemas' } }
  expect(provider.requests).toEqual([request, request])
  const headers = { authorization: 'Bearer fresh', 'target-sr-cluster': 'lsrc-1', 'confluent-identity-pool-id': 'pool-2' }
  expect(registry.requests.map(it => it.headers)).toMatchObject([headers, headers])
})

it('settings for another cluster clear Kafka Connect and its secrets', () => {
  expect(clearLogin({ hasStoredSecrets: true })).toMatchObject({ connectUrl: '', connectPassword: { isForgotten: true } })
})
