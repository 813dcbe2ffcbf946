import { readFileSync } from 'node:fs'
import { connect, type AddressInfo } from 'node:net'
import * as tls from 'node:tls'
import { describe, expect, it, onTestFinished } from 'vitest'
import { errorCode } from '../../broker-core/kafka/model/kafka-errors.ts'
import { metadata } from '../../broker-core/kafka/protocol/messages/03-metadata.ts'
import { saslHandshake } from '../../broker-core/kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../broker-core/kafka/protocol/messages/18-api-versions.ts'
import { saslAuthenticate } from '../../broker-core/kafka/protocol/messages/36-sasl-authenticate.ts'
import { testConnection } from '../../src-main/connections/test-connection.ts'
import type { ClientSecurity } from '../../src-main/connections/authentication/credentials.ts'
import { createFakeDispatch, server } from '../helpers/system/loopback.ts'
import { bulk } from '../helpers/project/bulk.ts'

const pem = (name: string) => readFileSync(new URL(`../fixtures/tls/${name}.pem`, import.meta.url), 'utf8')
const trusting: ClientSecurity['tls'] = { caPem: pem('root-certificate') }
const apiKeys = [3, 17, 18, 36].map(apiKey => ({ apiKey, minVersion: 0, maxVersion: apiKey === 3 ? 12 : 4 }))
const zoe = { mechanism: 'PLAIN', username: 'zoe', password: 's3cret' } as const

/**
 * A broker that offers these mechanisms and closes connections that do not authenticate. Without mechanisms, it accepts everyone.
 */
async function broker(mechanisms: readonly string[], advertised?: number): Promise<number> {
  let port = advertised ?? 0
  const welcome = new Set<unknown>()
  const { port: found } = await server({
    dispatch: (frame, connection) =>
      createFakeDispatch(({ api, body }) => {
        if (api === apiVersions) return { ...apiVersions.response.zero, apiKeys }
        if (api === saslHandshake) {
          const isOffered = mechanisms.includes((body as { mechanism: string }).mechanism)
          const refusal = mechanisms.length === 0 ? 'ILLEGAL_SASL_STATE' : 'UNSUPPORTED_SASL_MECHANISM'
          return { errorCode: isOffered ? 0 : errorCode(refusal), mechanisms }
        }
        if (api === saslAuthenticate) {
          welcome.add(connection)
          return { ...saslAuthenticate.response.zero, errorMessage: null }
        }
        if (mechanisms.length > 0 && !welcome.has(connection)) throw new Error('who is that?')
        const brokers = [{ ...metadata.response.zero.brokers[0], nodeId: 1, host: 'localhost', port, rack: null }]
        return { ...metadata.response.zero, brokers, clusterId: 'c', controllerId: 1 }
      })(frame, connection),
  })
  port ||= found
  return found
}

/** The same broker behind TLS. It advertises the TLS address. */
async function securedBroker(mechanisms: readonly string[]): Promise<number> {
  let inside = 0
  const server = tls.createServer({ cert: pem('server-certificate'), key: pem('server-key') }, client => {
    const inner = connect(inside, '127.0.0.1')
    for (const socket of [client, inner])
      socket.on('error', () => {}).on('close', () => [client, inner].forEach(it => it.destroy()))
    client.pipe(inner).pipe(client)
  })
  server.on('tlsClientError', () => {})
  onTestFinished(() => void server.close())
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  inside = await broker(mechanisms, port)
  return port
}

/** The step that fails, and why. */
async function failureAt(port: number, security: ClientSecurity = {}): Promise<string> {
  const steps = await testConnection([`localhost:${port}`], new AbortController().signal, security)
  const failed = steps.find(step => step.state === 'failed')
  return failed === undefined ? 'none' : `${failed.step}: ${failed.detail}`
}

describe('the connection test names the cause', () => {
  it('for a wrong security protocol', async () => {
    const open = await broker([])
    const guarded = await broker(['PLAIN', 'SCRAM-SHA-512'])
    const secured = await securedBroker([])
    const both = await securedBroker(['PLAIN'])
    expect(await failureAt(open)).toBe('none')
    expect(await failureAt(secured, { tls: trusting })).toBe('none')
    expect(await failureAt(both, { tls: trusting, sasl: zoe })).toBe('none')
    const failures = await Promise.all([failureAt(open, { tls: trusting }), failureAt(open, { sasl: zoe }), failureAt(guarded)])
    expect(failures).toEqual([
      'tls: this port does not use TLS: choose PLAINTEXT as the security protocol',
      expect.stringMatching(/^sasl: this port asks for no authentication/),
      'sasl: the broker requires authentication with PLAIN, SCRAM-SHA-512: choose SASL as the security protocol',
    ])
  })

  it('with the security settings that the broker requires', async () => {
    const ports = [await securedBroker([]), await securedBroker(['PLAIN']), await broker(['SCRAM-SHA-512'])]
    const tests = await Promise.all(ports.map(port => testConnection([`localhost:${port}`], new AbortController().signal)))
    expect(tests.map(steps => steps.find(step => step.state === 'failed')?.required)).toEqual([
      { protocol: 'tls', mechanisms: [] },
      { protocol: 'sasl-tls', mechanisms: ['PLAIN'] },
      { protocol: 'sasl-plaintext', mechanisms: ['SCRAM-SHA-512'] },
    ])
  })

  // The client retries for five seconds before the cause is looked up.
  if (bulk(false, true))
    it('for a port that requires TLS', async () => {
      const secured = await securedBroker([])
      const both = await securedBroker(['PLAIN'])
      expect(await Promise.all([failureAt(secured), failureAt(both, { sasl: zoe })])).toEqual([
        'tls: this port uses TLS: choose TLS as the security protocol',
        'tls: this port uses TLS: choose SASL over TLS as the security protocol',
      ])
    })

  it('for a mechanism that is not offered', async () => {
    const sasl = { ...zoe, mechanism: 'SCRAM-SHA-256' } as const
    expect(await failureAt(await broker(['PLAIN']), { sasl })).toBe(
      'sasl: the broker does not take SCRAM-SHA-256; it offers PLAIN',
    )
    expect(await failureAt(await broker(['GSSAPI']))).toMatch(/authentication with GSSAPI: choose SASL as the security protocol/)
  })

  it('for an untrusted certificate, and only once', async () => {
    const port = await securedBroker([])
    expect(await failureAt(port, { tls: {} })).toMatch(
      /^tls: localhost:\d+: the certificate is not trusted: it was issued by Example Root/,
    )
  })
})
