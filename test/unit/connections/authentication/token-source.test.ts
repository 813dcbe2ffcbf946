import { createServer as plainServer, type RequestListener } from 'node:http'
import { createServer as securedServer } from 'node:https'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { describe, expect, it, onTestFinished } from 'vitest'
import { tokenFromCommand } from '../../../../src-main/connections/authentication/token-command.ts'
import { tokenSource } from '../../../../src-main/connections/authentication/token-source.ts'
import type { OauthCredentials } from '../../../../src-main/connections/authentication/token-endpoint.ts'

const fixture = (name: string) => readFileSync(new URL(`../../../fixtures/tls/${name}.pem`, import.meta.url), 'utf8')
const signIn: OauthCredentials = {
  mechanism: 'OAUTHBEARER',
  clientId: 'zoe',
  clientSecret: 's3:cret',
  tokenUrl: null,
  scope: null,
  extensions: {},
  caPem: null,
  command: null,
}

async function listening(server: ReturnType<typeof plainServer>): Promise<number> {
  onTestFinished(() => void server.close())
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  return (server.address() as AddressInfo).port
}

/** A token endpoint that accepts the client credentials in the header or only in the body, and records the requests. */
function endpoint(takes: 'header' | 'body' | 'nobody', asked: string[]): RequestListener {
  return async (request, response) => {
    let body = ''
    for await (const chunk of request) body += String(chunk)
    asked.push(body)
    const inHeader = request.headers.authorization === `Basic ${Buffer.from('zoe:s3:cret').toString('base64')}`
    const inBody = new URLSearchParams(body).get('client_secret') === 's3:cret'
    const isIn = takes === 'header' ? inHeader : takes === 'body' && inBody
    response.statusCode = isIn ? 200 : 401
    response.end(
      JSON.stringify(isIn ? { access_token: 'abc', expires_in: 60 } : { error: 'invalid_client', error_description: 'no zoe' }),
    )
  }
}

describe('a token from a token endpoint', () => {
  it.each(['header', 'body'] as const)('with client credentials in the %s', async takes => {
    const asked: string[] = []
    const port = await listening(plainServer(endpoint(takes, asked)))
    const token = tokenSource({ ...signIn, tokenUrl: `http://127.0.0.1:${port}/token`, scope: 'kafka read' })
    expect(await token()).toBe('abc')
    expect(asked[0]).toBe('grant_type=client_credentials&scope=kafka+read')
  })

  it('over TLS with its own certificate authority, and not without it', async () => {
    const options = { cert: fixture('server-certificate'), key: fixture('server-key') }
    const port = await listening(securedServer(options, endpoint('header', [])))
    const tokenUrl = `https://localhost:${port}/token`
    expect(await tokenSource({ ...signIn, tokenUrl, caPem: fixture('root-certificate') })()).toBe('abc')
    await expect(tokenSource({ ...signIn, tokenUrl })()).rejects.toThrow(/cannot reach the token endpoint .*certificate/)
  })

  it('that rejects the request: the error says why, without the secret', async () => {
    const port = await listening(plainServer(endpoint('nobody', [])))
    const message = await tokenSource({ ...signIn, tokenUrl: `http://127.0.0.1:${port}/token` })().catch(String)
    expect(message).toMatch(/returned status 401: invalid_client, no zoe/)
    expect(message).not.toContain('s3')
  })
})

describe('a token from a command', () => {
  const node = (program: string) => `"${process.execPath}" -e "${program}"`
  it('that prints it alone or as JSON', async () => {
    expect(await tokenFromCommand(node("console.log('abc.def')"))).toEqual({ token: 'abc.def', expiresInSeconds: undefined })
    expect(await tokenFromCommand(node("console.log(JSON.stringify({access_token:'t',expires_in:9}))"))).toEqual({
      token: 't',
      expiresInSeconds: 9,
    })
  })

  it('that fails, prints something else or hangs: the error says so and contains the output', async () => {
    await expect(tokenFromCommand(node("console.error('log in first');process.exit(3)"))).rejects.toThrow(
      /failed with exit status 3\. Its output: log in first/,
    )
    await expect(tokenFromCommand(node("console.log('please log in')"))).rejects.toThrow(/printed no token/)
    await expect(tokenFromCommand(node('setInterval(() => {}, 1000)'), 300)).rejects.toThrow(/did not finish within 0.3 s/)
  })

  it('a token from a file', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'brokerbench-token-'))
    onTestFinished(() => rmSync(folder, { recursive: true }))
    writeFileSync(join(folder, 'token'), 'from-file\n')
    expect(await tokenSource({ ...signIn, tokenUrl: pathToFileURL(join(folder, 'token')).href })()).toBe('from-file')
    await expect(tokenSource({ ...signIn, tokenUrl: pathToFileURL(join(folder, 'none')).href })()).rejects.toThrow(
      /cannot be read/,
    )
  })
})

describe('a token is renewed', () => {
  it('after four fifths of its lifetime, with one request for all callers', async () => {
    let nowMs = 1_000_000_000
    let fetched = 0
    const jwt = () => `h.${Buffer.from(JSON.stringify({ exp: nowMs / 1000 + 100, n: ++fetched })).toString('base64url')}.s`
    const token = tokenSource(
      signIn,
      () => Promise.resolve({ token: jwt(), expiresInSeconds: 5 }),
      () => nowMs,
    )
    const [first, same] = await Promise.all([token(), token()])
    expect(same).toBe(first)
    nowMs += 79_000
    expect(await token()).toBe(first)
    nowMs += 2_000
    expect(await token()).not.toBe(first)
    expect(fetched).toBe(2)
  })
})
