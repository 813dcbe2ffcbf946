import { expect, it } from 'vitest'
import type { ItemOf } from '../../src-main/contract/contract.ts'
import { connectWithOauth, type OauthSetup, tokenSeconds, refreshToken, topic } from '../helpers/app/oauth-connection.ts'
import { runCli } from '../helpers/app/run-cli.ts'

const records = 600

/** Resolves after the first hit. A quota makes the search outlast several tokens. */
async function startSlowSearch({ workbench, connection, inside }: OauthSetup) {
  await runCli(['console-producer', '--topic', topic, ...inside], `${'order '.repeat(1_500)}\n`.repeat(records))
  const quota = ['--entity-type', 'users', '--entity-name', 'shop', '--add-config', 'consumer_byte_rate=1000000']
  await runCli(['configs', '--alter', ...quota, ...inside])
  const request = { connection, topic, filter: { kind: 'text', text: 'order' }, hitsMax: records + 1 }
  const items = workbench.follow<ItemOf<'records.scan'>>('records.scan', request)
  await expect.poll(() => items.some(({ kind }) => kind === 'hits')).toBe(true)
  return () => items.find(({ kind }) => kind === 'done')
}

it('finishes a search during which the token expires while the identity provider is down', async () => {
  const setup = await connectWithOauth()
  const { provider, issueToken } = setup
  const outcome = await startSlowSearch(setup)
  const recoversAtMs = Date.now() + 2 * tokenSeconds * 1_000
  let failedRequests = 0
  provider.respond = () => (Date.now() < recoversAtMs && ++failedRequests ? [503, {}] : issueToken())
  await expect.poll(outcome).toMatchObject({ reason: 'range-done', matched: records })
  expect(failedRequests).toBeGreaterThan(0)
})

it('ends a search with the reason if the identity provider rejects the next token request', async () => {
  const setup = await connectWithOauth()
  const outcome = await startSlowSearch(setup)
  setup.provider.respond = () => [400, { error: 'invalid_grant', error_description: `${refreshToken} was revoked` }]
  await expect.poll(outcome).toMatchObject({
    reason: 'cluster-failed',
    message: expect.stringMatching(/token endpoint \S+ returned status 400: invalid_grant, \[hidden\] was revoked/),
  })
})
