// Checks and parses the HTTP requests to the built-in schema registry: their origin, URL, body and credentials.
import type { IncomingMessage } from 'node:http'
import { createHash } from 'node:crypto'
import { isOwnHost } from '../../base/process/listen-on-loopback.ts'
import { bodyBytesMax } from '../limits.ts'
import { registryCodes, RegistryError } from '../registry-error.ts'

/** The content type of responses, unless the client only accepts `application/json`. */
export const registryType = 'application/vnd.schemaregistry.v1+json'

/** The content types that are parsed as JSON. A missing content type matches too. */
const jsonTypes = /^(application\/(vnd\.schemaregistry(\.v1)?\+json|json|octet-stream))?$/

/**
 * Rejects cross-site requests from the user's browser, even if the site's host name resolves to loopback. Clients other than browsers
 * send no origin.
 */
export function checkOrigin({ headers }: IncomingMessage, port: number): void {
  const own = `127.0.0.1:${port}`
  const { origin, host } = headers
  const isBrowser = origin !== undefined || headers['sec-fetch-site'] !== undefined
  const isOwn = isOwnHost(host, own) && (origin === undefined || isOwnHost(origin.replace(/^http:\/\//, ''), own))
  if (isBrowser && !isOwn) throw new RegistryError(403, 'Pages of other sites may not use this registry.')
}

/** Splits the path without a URL parser, which would treat a subject named `..` as the parent directory. */
export function targetOf(target: string): { readonly pathname: string; readonly query: URLSearchParams } {
  // Proxies send the full URL.
  const path = target.startsWith('/') ? target : target.replace(/^[a-z]+:\/\/[^/?]*/i, '')
  const end = path.indexOf('?')
  if (end < 0) return { pathname: path, query: noQuery }
  return { pathname: path.slice(0, end), query: new URLSearchParams(path.slice(end + 1)) }
}

const noQuery = new URLSearchParams()

export const hasBody = ({ headers }: IncomingMessage): boolean =>
  headers['transfer-encoding'] !== undefined || (headers['content-length'] ?? '0') !== '0'

/** Reads and parses the JSON body. Returns undefined if there is none. Throws RegistryError if it is too large or not JSON. */
export async function readBody(request: IncomingMessage): Promise<unknown> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes > bodyBytesMax) throw new RegistryError(registryCodes.tooLarge, `The request has more than ${bodyBytesMax} bytes.`)
    chunks.push(chunk)
  }
  if (bytes === 0) return undefined
  const type = (request.headers['content-type'] ?? '').split(';', 1)[0]?.trim().toLowerCase() ?? ''
  if (!jsonTypes.test(type))
    throw new RegistryError(415, `HTTP 415 Unsupported Media Type: the Content-Type is ${type}, but should be ${registryType}`)
  try {
    return JSON.parse(Buffer.concat(chunks).toString('utf8')) as unknown
  } catch (error) {
    throw new RegistryError(registryCodes.badRequest, `The request is not JSON: ${(error as Error).message}`)
  }
}

interface Login {
  readonly name: string
  readonly password: string
}

/** The users who may use the registry. */
export interface RegistryUsers {
  /** Called for each request, so that a change also applies to open connections. */
  isSignInRequired(): boolean
  /** Rejects if the password cannot be verified right now. */
  hasPassword(user: Login): Promise<boolean>
}

/** A correct password is verified again after this time, so that a changed password or a deleted user takes effect. */
const cacheTtlMs = 5_000
/** The maximum number of cached and pending checks. Beyond it, requests are rejected with 503, which clients retry. */
const checksMax = 100

/** The verification of one name and password. */
interface Check {
  readonly isValid: Promise<boolean>
  /** When the cached result expires. A pending check never expires, and a failed one expires at once. */
  untilMs: number
}

/**
 * HTTP Basic authentication (RFC 7617), as Confluent's clients use it. The returned function takes the `Authorization` header, and
 * rejects with RegistryError.
 */
export function createBasicAuth(users: RegistryUsers, nowMs: () => number): (authorization: string | undefined) => Promise<void> {
  const checks = new Map<string, Check>()
  function getOrStartCheck(login: Login): Check {
    // Keyed by hash, so that the lookup's timing reveals nothing about cached passwords.
    const key = createHash('sha256').update(`${login.name}:${login.password}`).digest('base64')
    const cached = checks.get(key)
    if (cached !== undefined && cached.untilMs > nowMs()) return cached
    for (const [other, { untilMs }] of checks) if (untilMs <= nowMs()) checks.delete(other)
    if (checks.size >= checksMax) throw new RegistryError(503, 'Too many users are signing in at once. Try again.')
    const check: Check = { isValid: users.hasPassword(login), untilMs: Number.POSITIVE_INFINITY }
    checks.set(key, check)
    const setExpiry = (isValid: boolean) => (check.untilMs = isValid ? nowMs() + cacheTtlMs : Number.NEGATIVE_INFINITY)
    check.isValid.then(setExpiry, () => setExpiry(false))
    return check
  }
  return async authorization => {
    const login = parseBasicAuth(authorization)
    if (login === undefined)
      throw new RegistryError(
        401,
        'Unauthorized: the cluster is closed. Sign in as one of its users with HTTP Basic (basic.auth.user.info).',
      )
    const isValid = await getOrStartCheck(login).isValid.catch(() => {
      throw new RegistryError(503, 'The password cannot be checked, because no broker answers.')
    })
    if (!isValid) throw new RegistryError(401, 'Unauthorized: the user name or the password is wrong.')
  }
}

/** Parses `Basic <name:password in Base64>`. The name ends at the first colon, so the password may contain colons. */
function parseBasicAuth(authorization = ''): Login | undefined {
  const encoded = /^Basic +([\w+/]+=*)$/i.exec(authorization)?.[1] ?? ''
  const [, name, password] = /^([^:]+):(.+)$/s.exec(Buffer.from(encoded, 'base64').toString('utf8')) ?? []
  return name === undefined || password === undefined ? undefined : { name, password }
}
