import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { allowWrites } from '../../../../broker-core/client/write-guard.ts'
import { isSecret } from '../../../../src-main/shared/connector-secrets.ts'
import { checkConnector, saveConnector } from '../../../../src-main/connections/kafka-connect/change-connectors.ts'
import { connectClient } from '../../../../src-main/connections/kafka-connect/connect-client.ts'
import { createRedactor } from '../../../../src-main/connections/kafka-connect/hidden-secrets.ts'
import { connectorDetail, listConnectors } from '../../../../src-main/connections/kafka-connect/read-connectors.ts'
import type { HttpAddress } from '../../../../src-main/connections/http/http-address.ts'
import { httpAddress } from '../../../../src-main/connections/http/http-address.ts'
import { connectSettings } from '../../../../src-main/contract/calls/connect.ts'

describe('the secrets of a connector', () => {
  it.each([
    ['connection.url', 'jdbc:oracle:thin:shop/Hunter22@//db:1521/shop'],
    ['connection.url', 'jdbc:oracle:thin:shop/"Hunter22"@db:1521:shop'],
    ['connection.url', 'jdbc:sqlserver://db:1433;trustStorePassword=Hunter22;user=a'],
    ['connection.uri', 'mongodb://shop:a/Hunter22@db'],
    ['http.url', 'https://api/?client_secret=Hunter22&a=1'],
    ['http.url', 'https://api/?access_token=Hunter22'],
    ['http.headers', 'Accept:text/plain,X-Auth-Key:Hunter22,A:b'],
    ['http.headers', 'Authorization: Splunk Hunter22'],
    ['gcs.credentials.file', '{"private_key": "Hunter22"}'],
    ['azure.connection.string', 'Endpoint=sb://a/;SharedAccessKey=Hunter22'],
    ['store.master.key', 'Hunter22'],
    ['dbPass', 'Hunter22'],
    ['vault.secret.id', 'Hunter22'],
    ['aws.secret.access.key', 'Hunter22'],
    ['transforms.enc.cipher_data_keys', 'Hunter22'],
    ['value.converter.basic.auth.user.info', 'Hunter22'],
    ['db.password', '${Hunter22}'],
  ])('are hidden in %s=%s, and in errors', (name, value) => {
    expect(isSecret(name, value, new Set())).toBe(true)
    expect(createRedactor({ [name]: value }, new Set())(`cannot use ${value}`)).toBe('cannot use [hidden]')
  })

  it.each([
    ['value.converter.basic.auth.credentials.source', 'USER_INFO'],
    ['s3.credentials.provider.class', 'com.example.Provider'],
    ['gcs.credentials.path', '/etc/gcs.json'],
    ['query', 'SELECT id FROM sessions WHERE token = 5'],
    ['connection.url', 'jdbc:oracle:thin:@//db:1521/shop'],
    ['connection.url', 'jdbc:sqlserver://db:1433;user=shop@db'],
    ['connection.url', 'jdbc:postgresql://db/shop?password=${env:PASSWORD}&ssl=true'],
    ['mongodb.connection.string', 'mongodb://a:27017,b:27017/'],
    ['http.headers', 'Authorization: Bearer ${env:TOKEN}'],
    ['transforms.maskPassword.replacement', 'none'],
    ['transforms.rename.renames', 'token:session,password:hash'],
    ['rabbitmq.routing.key', 'orders'],
  ])('do not include %s=%s', (name, value) => expect(isSecret(name, value, new Set())).toBe(false))
})

const { signal } = new AbortController()
const refusal = (code: number, message: string) => ({ error_code: code, message })

/** A fake worker with these responses by path. A function is called for each request. */
async function workerWith(answers: Readonly<Record<string, object | (() => object)>>) {
  const bodies: unknown[] = []
  const server = createServer((request, response) => {
    void text(request).then(body => {
      if (body !== '') bodies.push(JSON.parse(body))
      const known = answers[request.url ?? ''] ?? refusal(404, 'not found')
      const answer: { error_code?: number } = typeof known === 'function' ? known() : known
      response.writeHead(answer.error_code ?? 200).end(JSON.stringify(answer))
    })
  })
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => server.close().closeAllConnections())
  const settings = connectSettings.parse({ url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` })
  const secrets = { password: null, token: null, keyPem: null, proxyPassword: null }
  return { client: connectClient({ ...(httpAddress(settings, null, secrets) as HttpAddress), writeGuard: allowWrites }), bodies }
}

describe('the Kafka Connect client', () => {
  it('fetches the password settings of every plugin, even during a rebalance', async () => {
    const plugins = { 'value.converter': 'P', 'transforms.a.type': 'P', 'predicates.b.type': 'P' }
    const hidden = (value: string) => ({ 'value.converter.x': value, 'transforms.a.x': value, 'predicates.b.x': value })
    const refusals = [refusal(500, 'Request cannot be completed because a rebalance is expected')]
    const { client } = await workerWith({
      '/connectors/a': () => refusals.pop() ?? { config: { ...plugins, ...hidden('Hunter22'), x: 'plain' } },
      '/connector-plugins/P/config': [{ name: 'x', type: 'PASSWORD', required: false }],
    })
    expect((await connectorDetail(client, 'a', signal)).config).toEqual({ ...plugins, ...hidden('[hidden]'), x: 'plain' })
  })

  const noPlugin = 'Failed to find any class that implements Connector and which name matches a.Gone'
  it.each([{}, refusal(500, noPlugin)])('lists all connectors if the expanded list is %j', async list => {
    const { client } = await workerWith({
      '/': { version: '4.3.1' },
      '/connectors': ['new', 'orphan', 'deleted'],
      '/connectors?expand=status&expand=info': list,
      '/connectors/new': { config: {}, type: 'sink' },
      '/connectors/orphan': refusal(500, `${noPlugin}, available connectors are: none`),
    })
    expect((await listConnectors(client, signal)).connectors).toMatchObject([
      { name: 'new', type: 'sink', state: 'UNASSIGNED' },
      { name: 'orphan', state: 'FAILED', cause: noPlugin },
    ])
  })

  const request = { connection: 'local', connector: ' a', isNew: true, config: { 'connector.class': 'P ' } }
  it('sends a trimmed name and class and the initial state, and rejects a name with braces', async () => {
    const { client, bodies } = await workerWith({ '/connectors': {} })
    await expect(saveConnector(client, { ...request, connector: '{x}' }, signal)).rejects.toThrow('cannot contain { or }')
    await saveConnector(client, { ...request, initialState: 'STOPPED' }, signal)
    expect(bodies).toEqual([{ name: 'a', initial_state: 'STOPPED', config: { name: 'a', 'connector.class': 'P' } }])
  })

  it('strips HTML from descriptions', async () => {
    const definition = { name: 'a', type: 'STRING', required: false, documentation: 'Use <code>a</code>.<p>Or <topic>.' }
    const { client } = await workerWith({ '/connector-plugins/P/config/validate': { configs: [{ definition }] } })
    expect((await checkConnector(client, request, signal)).fields[0]?.documentation).toBe('Use a. Or <topic>.')
  })
})
