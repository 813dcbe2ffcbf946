import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import type { InputOf, ItemOf, OutputOf } from '../../src-main/contract/contract.ts'
import { openBundle } from '../../src-main/transfer/slices/bundle/open-bundle.ts'
import { blankDraft, buildAddInput } from '../../src-renderer/features/connections/draft.ts'
import { draftFromPastedSettings } from '../../src-renderer/features/connections/pasted-draft.ts'
import { createTestKafka } from '../e2e/kafka-client.ts'
import { startIdentityProvider, unsignedToken } from '../helpers/identity-provider.ts'
import { removeDataFolder, startServe } from '../helpers/serve-process.ts'
import { hiddenCluster } from '../helpers/tunnels/hidden-cluster.ts'
import { connectWorkbench } from '../helpers/workbench-call.ts'
import { runOurs } from '../interop/kafka-commands/run-ours.ts'

const topic = 'orders'
const clientSecret = 'canary-client-secret'
const refreshToken = 'canary-refresh-token'
const tokenSeconds = 2

/** `serve` with its worker processes, connected to a broker that demands a new token whenever one expires. */
async function connectWithOauth() {
  const overrides = { 'sasl.enabled.mechanisms': 'OAUTHBEARER', 'connections.max.reauth.ms': '600000', 'quota.window.num': '2' }
  const cluster = await hiddenCluster({ advertises: (_, port) => `127.0.0.1:${port}`, protocol: 'SASL_PLAINTEXT', overrides })
  const provider = await startIdentityProvider()
  const tokens: string[] = []
  const issueToken = () => {
    tokens.push(unsignedToken(tokenSeconds))
    return [200, { access_token: tokens.at(-1) }] as const
  }
  provider.respond = issueToken
  const serve = await startServe({ args: ['--brokers', '1'] })
  onTestFinished(async () => {
    await serve.stop()
    removeDataFolder(serve.dataFolder)
  })
  const workbench = await connectWorkbench(serve.workbench)
  onTestFinished(() => workbench.close())
  const text = `bootstrap.servers=127.0.0.1:${cluster.ports[0]}
security.protocol=SASL_PLAINTEXT
sasl.mechanism=OAUTHBEARER
sasl.login.callback.handler.class=io.strimzi.kafka.oauth.client.JaasClientOauthLoginCallbackHandler
oauth.token.endpoint.uri=${provider.origin}/token
oauth.client.id=shop
oauth.client.secret=${clientSecret}
oauth.refresh.token=${refreshToken}`
  const pasted = (await workbench.call('connections.readSettings', { text })) as OutputOf<'connections.readSettings'>
  const input: InputOf<'connections.add'> = buildAddInput({
    ...blankDraft,
    ...draftFromPastedSettings(pasted),
    name: 'far',
    readOnly: false,
  })
  const { id: connection } = (await workbench.call('connections.add', input)) as OutputOf<'connections.add'>
  const inside = ['--bootstrap-server', `127.0.0.1:${cluster.insidePorts[0]}`]
  await runOurs(['topics', '--create', '--topic', topic, ...inside])
  return { provider, tokens, issueToken, serve, workbench, input, connection, inside }
}

type Setup = Awaited<ReturnType<typeof connectWithOauth>>

const records = 600

/** Resolves after the first hit. A quota makes the search outlast several tokens. */
async function startSlowSearch({ workbench, connection, inside }: Setup) {
  await runOurs(['console-producer', '--topic', topic, ...inside], `${'order '.repeat(1_500)}\n`.repeat(records))
  const quota = ['--entity-type', 'users', '--entity-name', 'shop', '--add-config', 'consumer_byte_rate=1000000']
  await runOurs(['configs', '--alter', ...quota, ...inside])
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

const readFilesIn = (folder: string): string =>
  readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
    .join('\n')

/** The Requests view after a client has produced through the connection's proxy. */
async function recordRequests({ workbench, connection }: Setup): Promise<string> {
  const { bootstrap } = (await workbench.call('proxy.start', { connection })) as OutputOf<'proxy.start'>
  const updates = workbench.follow<ItemOf<'wire.watch'>>('wire.watch', { connection, includesOwn: true })
  await expect.poll(() => updates.length).toBeGreaterThan(0)
  const producer = createTestKafka(bootstrap).producer()
  await producer.connect()
  await producer.send({ topic, messages: [{ value: 'an order' }] })
  await producer.disconnect()
  const requests = () => updates.flatMap(update => update.requests)
  await expect.poll(() => JSON.stringify(requests())).toContain('Produce')
  return JSON.stringify([updates, await workbench.call('wire.fields', { connection, ids: requests().map(({ id }) => id) })])
}

async function takeBundle({ workbench, connection, serve }: Setup): Promise<string> {
  const path = join(serve.dataFolder, 'orders.bundle')
  const request = { connection, topics: [topic], target: { kind: 'bundle', path } }
  const progress = workbench.follow<ItemOf<'slices.take'>>('slices.take', request)
  await expect.poll(() => progress.at(-1)).toMatchObject({ phase: 'done', records: 1 })
  const bundle = await openBundle(path)
  await bundle.close()
  return JSON.stringify(bundle.contents)
}

it('shows no secret or token in a message, the log, a file, the process list, a bundle or the Requests view', async () => {
  const setup = await connectWithOauth()
  const { provider, tokens, serve, workbench, input } = setup
  const requests = await recordRequests(setup)
  const bundle = await takeBundle(setup)
  const processes = execFileSync('ps', ['-A', '-ww', '-o', 'args'], { encoding: 'utf8' })
  provider.respond = () => [400, { error: 'invalid_grant', error_description: `${clientSecret} and ${refreshToken} are wrong` }]
  const messages = JSON.stringify([
    await workbench.call('connections.test', input),
    await workbench.first('connections.watch', {}),
  ])
  expect(messages).toContain('are wrong')

  const places = { requests, bundle, processes, messages, log: serve.stderr(), files: readFilesIn(serve.dataFolder) }
  const secrets = [clientSecret, btoa(`shop:${clientSecret}`), refreshToken, ...tokens]
  // The Requests view also shows raw bytes.
  const toHex = (text: string) => [...Buffer.from(text)].map(byte => byte.toString(16).padStart(2, '0')).join(' ')
  const findIn = (needles: readonly string[]) =>
    Object.entries(places).flatMap(([place, text]) => (needles.some(needle => text.includes(needle)) ? [place] : []))
  expect(findIn([topic])).toEqual(expect.arrayContaining(['requests', 'bundle', 'files']))
  expect(findIn([toHex(topic)])).toEqual(['requests'])
  expect(findIn([...secrets, ...secrets.map(toHex)])).toEqual([])
})
