import { onTestFinished } from 'vitest'
import type { InputOf, OutputOf } from '../../../src-main/contract/contract.ts'
import { blankDraft, buildAddInput } from '../../../src-renderer/features/connections/dialog/draft.ts'
import { draftFromPastedSettings } from '../../../src-renderer/features/connections/dialog/pasted-draft.ts'
import { runCli } from './run-cli.ts'
import { startIdentityProvider, unsignedToken } from '../fakes/identity-provider.ts'
import { removeDataFolder, startServe } from './serve-process.ts'
import { hiddenCluster } from '../clusters/tunnels/hidden-cluster.ts'
import { connectWorkbench } from './workbench-call.ts'

export const topic = 'orders'
export const clientSecret = 'canary-client-secret'
export const refreshToken = 'canary-refresh-token'
export const tokenSeconds = 2

/** `serve` with its worker processes, connected to a broker that demands a new token whenever one expires. */
export async function connectWithOauth() {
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
  await runCli(['topics', '--create', '--topic', topic, ...inside])
  return { provider, tokens, issueToken, serve, workbench, input, connection, inside }
}

export type OauthSetup = Awaited<ReturnType<typeof connectWithOauth>>
