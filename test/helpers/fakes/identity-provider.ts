import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished, vi } from 'vitest'

export interface TokenRequest {
  readonly path: string
  readonly form: Readonly<Record<string, string>>
  /** `id:secret` from the Authorization header. */
  readonly basic: string | undefined
  /** A GET request with the header that Azure's metadata service demands. */
  readonly isForMetadata?: true
}

export interface IdentityProvider {
  readonly origin: string
  readonly requests: readonly TokenRequest[]
  /** Replaces the response, which is a token by default. */
  respond: (request: TokenRequest) => readonly [status: number, body: object]
}

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')

/** A token that a listener without keys accepts. */
export const unsignedToken = (lifetimeSeconds = 600): string =>
  `${encode({ alg: 'none' })}.${encode({ sub: 'shop', exp: Math.floor(Date.now() / 1_000) + lifetimeSeconds })}.`

/** A token endpoint on loopback that records its requests. */
export async function startIdentityProvider(): Promise<IdentityProvider> {
  const requests: TokenRequest[] = []
  const server = createServer(async (request, response) => {
    let body = ''
    for await (const chunk of request) body += String(chunk)
    const header = request.headers.authorization
    const basic = header === undefined ? undefined : Buffer.from(header.slice('Basic '.length), 'base64').toString()
    const metadata = request.method === 'GET' && request.headers['metadata'] === 'true' ? { isForMetadata: true as const } : {}
    const seen = { path: request.url ?? '', form: Object.fromEntries(new URLSearchParams(body)), basic, ...metadata }
    requests.push(seen)
    const [status, content] = provider.respond(seen)
    response.writeHead(status, { 'Content-Type': 'application/json' }).end(JSON.stringify(content))
  })
  onTestFinished(() => void server.close())
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const provider: IdentityProvider = {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    respond: () => [200, { access_token: unsignedToken(), expires_in: 600 }],
  }
  return provider
}

/** Makes these Node scripts the only programs in the PATH, so that a real `az` or `gcloud` never runs. Returns their folder. */
export function fakePrograms(scripts: Readonly<Record<string, string>>): string {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-programs-'))
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(folder, `${name}.cjs`), script)
    writeFileSync(join(folder, name), `#!/bin/sh\nexec "${process.execPath}" "$0.cjs" "$@"\n`, { mode: 0o755 })
    writeFileSync(join(folder, `${name}.cmd`), `@"${process.execPath}" "%~dp0${name}.cjs" %*\r\n`)
  }
  vi.stubEnv('PATH', folder)
  onTestFinished(() => {
    vi.unstubAllEnvs()
    rmSync(folder, { recursive: true, force: true })
  })
  return folder
}

/** Each prints what the real program does, but only for the expected arguments. */
export const cloudScripts = () => ({
  az: printOnlyFor('account get-access-token --output json --resource https://shop.servicebus.windows.net', {
    accessToken: unsignedToken(),
    tokenType: 'Bearer',
  }),
  gcloud: `if (process.env.CLOUDSDK_CORE_CHECK_GCE_METADATA !== 'false') process.exit(2)
${printOnlyFor('config config-helper --format=json --min-expiry=10m', {
  configuration: { active_configuration: 'default', properties: { core: { account: 'shop@example.org' } } },
  credential: { access_token: 'ya29.invented', token_expiry: '2099-01-01T00:00:00Z' },
})}`,
})

const printOnlyFor = (args: string, output: object): string =>
  `if (process.argv.slice(2).join(' ') !== '${args}') process.exit(2)\nconsole.log('${JSON.stringify(output)}')`
