import { readFileSync } from 'node:fs'
import { createServer } from 'node:http'
import { createRequire } from 'node:module'
import { connect, createServer as createTcpServer } from 'node:net'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import type { HttpAddress } from '../../../../src-main/connections/http/http-address.ts'
import { registryClient } from '../../../../src-main/connections/registry/client.ts'
import { describeRequestError } from '../../../../src-main/connections/http/http-error.ts'
import { httpTargets } from '../../../../src-main/connections/http/http-targets.ts'
import { mockRegistry } from '../../../helpers/fakes/mock-registry.ts'

const fixture = (name: string) => readFileSync(new URL(`../../../fixtures/tls/${name}`, import.meta.url), 'utf8')
const [cert, key] = [fixture('localhost-certificate.pem'), fixture('localhost-key.pem')]
const address = (url: string, more: Partial<HttpAddress> = {}): HttpAddress => ({
  url,
  username: null,
  password: null,
  ...more,
})
const ask = (url: string, more?: Partial<HttpAddress>) => registryClient(address(url, more)).request('/subjects')

/** A port of this machine that was free a moment ago. */
async function deadUrl(): Promise<string> {
  const registry = await mockRegistry()
  await registry.close()
  return registry.url
}

describe('requests to a registry are sent', () => {
  it('with a user and a password, or with a token', async () => {
    const registry = await mockRegistry()
    await ask(registry.url, { username: 'ann', password: 'ä:b' })
    await ask(registry.url, { token: 't0' })
    await ask(registry.url)
    expect(registry.requests.map(it => it.headers.authorization)).toEqual([
      `Basic ${Buffer.from('ann:ä:b').toString('base64')}`,
      'Bearer t0',
      undefined,
    ])
  })

  it('with the ids that Confluent Cloud needs beside a token', async () => {
    const registry = await mockRegistry([])
    await ask(registry.url, { token: 't0', logicalCluster: 'lsrc-1', identityPool: 'pool-2' })
    expect(registry.requests[0]?.headers).toMatchObject({ 'target-sr-cluster': 'lsrc-1', 'confluent-identity-pool-id': 'pool-2' })
  })

  it('without loading all of undici', async () => {
    await ask((await mockRegistry()).url)
    const { cache, resolve } = createRequire(import.meta.url)
    expect(Object.keys(cache)).toContain(resolve('undici/lib/dispatcher/agent.js'))
    expect(Object.keys(cache)).not.toContain(resolve('undici'))
  })

  it('below the path of its address', async () => {
    const registry = await mockRegistry([], (_request, response) => {
      response.end('[]')
      return true
    })
    await ask(`${registry.url}/team/registry/`)
    expect(registry.asked).toEqual(['/team/registry/subjects'])
  })

  it('to the next address when one does not respond, and to that one from then on', async () => {
    const dead = await deadUrl()
    const broken = await mockRegistry([], (_request, response) => {
      response.writeHead(503).end('starting')
      return true
    })
    const good = await mockRegistry([{ id: 1, subject: 's', schema: '"string"' }])
    const client = registryClient(address(`${dead},${broken.url}, ${good.url}/`))
    expect(await client.request('/subjects')).toBe('["s"]')
    expect(await client.request('/subjects')).toBe('["s"]')
    expect([broken.asked.length, good.asked.length]).toEqual([1, 2])
    await good.close()
    await expect(client.request('/subjects')).rejects.toThrow(
      `${good.url}: connection refused: nothing is listening on this port; ${dead}: connection refused`,
    )
  })

  it('over TLS, trusting the authority that was given, with a client certificate', async () => {
    const registry = await mockRegistry([], undefined, { cert, key, ca: cert, requestCert: true, rejectUnauthorized: true })
    const own = { caPem: cert, certificatePem: cert, keyPem: key }
    expect(await ask(registry.url, own)).toBe('[]')
    expect(await ask(registry.url, { ...own, caPem: null, verify: false })).toBe('[]')
    // A server on Node 20 just closes the connection, while newer ones send an alert that gives the reason.
    await expect(ask(registry.url, { caPem: cert })).rejects.toThrow(/it (may require|requires) a client certificate/)
    await expect(ask(registry.url)).rejects.toThrow('not trusted: add its CA certificate')
  })
})

describe('a proxy', () => {
  /** A proxy that forwards plain requests by their absolute URL, and opens tunnels with CONNECT. */
  async function startProxy() {
    const seen: string[] = []
    const server = createServer((request, response) => {
      seen.push(`${request.method} ${request.headers['proxy-authorization'] ?? 'nobody'}`)
      response.end('["through the proxy"]')
    })
    server.on('connect', (request, socket) => {
      seen.push(`CONNECT ${request.headers['proxy-authorization'] ?? 'nobody'}`)
      const [host, port] = (request.url ?? '').split(':')
      const far = connect(Number(port), host, () => {
        socket.write('HTTP/1.1 200 OK\r\n\r\n')
        far.pipe(socket)
        socket.pipe(far)
      })
      far.on('error', () => socket.destroy())
      socket.on('error', () => far.destroy())
    })
    await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => {
      server.closeAllConnections()
      server.close()
    })
    return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, seen }
  }

  it('from the settings forwards requests, and opens tunnels for TLS', async () => {
    const proxy = await startProxy()
    const signedIn = { url: proxy.url, username: 'me', password: 'p' }
    const basic = `Basic ${Buffer.from('me:p').toString('base64')}`
    expect(await ask('http://registry.test:8081', { proxy: signedIn })).toBe('["through the proxy"]')
    const registry = await mockRegistry([], undefined, { cert, key })
    expect(await ask(registry.url, { proxy: signedIn, caPem: cert })).toBe('[]')
    expect(proxy.seen).toEqual([`GET ${basic}`, `CONNECT ${basic}`])
  })

  it('from the environment is tried before a direct connection, except for loopback addresses', async () => {
    const routesOf = async (url: string, environment: Record<string, string>) =>
      (await httpTargets(address(url), environment)).map(({ via }) => via)
    const named = 'through the proxy from the environment variables'
    expect(await routesOf('http://registry.test', { HTTP_PROXY: 'proxy.test:3128' })).toEqual([named, ''])
    expect(await routesOf('http://localhost:8081', { http_proxy: 'http://proxy.test:3128' })).toEqual([''])
    expect(await routesOf('http://registry.test', { http_proxy: 'socks5://proxy.test:1080' })).toEqual([''])
    expect(await routesOf('http://registry.test', {})).toEqual([''])
  })
})

describe('errors are explained', () => {
  const answering = async (status: number, text: string, headers: Record<string, string> = {}) => {
    const registry = await mockRegistry([], (_request, response) => {
      response.writeHead(status, headers).end(text)
      return true
    })
    return registry.url
  }

  it.each([
    [401, '{"error_code":401,"message":"Unauthorized"}', 'it requires a user name and password, or a token (401)'],
    [403, '{"error_code":40301,"message":"no"}', 'this user is not allowed to read it (403: 40301 no)'],
    [
      404,
      '{"error_code":0,"message":"RESTEASY003210: Could not find resource for full path: /subjects"}',
      'no schema registry found at this path',
    ],
    [404, 'no such page', 'no schema registry found at this path (404): check the URL'],
    [
      200,
      '<!DOCTYPE html><title> Sign in </title>',
      'it returned a web page called “Sign in” (200): this may be a login page, a proxy',
    ],
    [500, '{"error_code":50001,"message":"store"}', 'the registry returned status 500: 50001 store'],
  ])('response %i %s', async (status, text, message) => {
    await expect(ask(await answering(status, text))).rejects.toThrow(message)
  })

  it('redirects, rejected passwords, and ports where something else listens', async () => {
    const login = await answering(302, '', { location: 'https://login.test/start?x=1' })
    await expect(ask(login)).rejects.toThrow('it redirects to https://login.test, which may be a login page')
    const secured = await answering(301, '', { location: '/subjects' })
    await expect(ask(secured)).rejects.toThrow('it redirects to')
    await expect(ask(await answering(401, ''), { token: 'x' })).rejects.toThrow('wrong user name, password or token')
    const ssh = createTcpServer(socket => socket.end('SSH-2.0-hello\r\n').on('error', () => {}))
    await new Promise<void>(resolve => ssh.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void ssh.close())
    await expect(ask(`http://127.0.0.1:${(ssh.address() as AddressInfo).port}`)).rejects.toThrow('is not a web server')
    const plain = await mockRegistry()
    await expect(ask(plain.url.replace('http', 'https'))).rejects.toThrow('it does not use TLS on this port: try http://')
  })

  it.each([
    ['ENOTFOUND', 'host not found'],
    ['UND_ERR_CONNECT_TIMEOUT', 'the host did not respond'],
    ['CERT_HAS_EXPIRED', 'its certificate has expired'],
  ])('%s', (code, message) => {
    const inner = Object.assign(new Error('x'), { code })
    expect(describeRequestError(new TypeError('fetch failed', { cause: inner }), 'http://r')).toBe(message)
    expect(describeRequestError(new AggregateError([inner, inner]), 'http://r')).toBe(message)
  })
})
