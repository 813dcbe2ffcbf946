import { addressTrials } from '../../../broker-core/kafka/env/node/network/host-addresses.ts'
import { secureContextOf } from '../../../broker-core/kafka/env/node/security/tls-connect.ts'
import { boundedText, describeRequestError } from '../http/http-error.ts'
import { environmentProxy, isLoopback, type ProxyVariables } from '../http/http-targets.ts'
import { tokenFromFile } from './credential-file.ts'
import { type FreshToken, parseToken } from './token-command.ts'
import type { OauthSettings } from '../../contract/views/app.ts'

export interface OauthCredentials extends OauthSettings {
  readonly mechanism: 'OAUTHBEARER'
  readonly clientId: string | null
  readonly clientSecret: string | null
  readonly oauthSecret?: string | null
}

const timeoutMs = 10_000
const responseBytesMax = 1024 * 1024

/** The identity provider is unreachable or overloaded, as opposed to rejecting the credentials. */
export class ProviderUnavailable extends Error {}

type Form = Readonly<Record<string, string>>

interface TokenResponse {
  readonly status: number
  readonly text: string
}

/**
 * Requests a token (RFC 6749). Sends a client secret in the header, as Kafka's clients do, and retries with it in the body if the
 * endpoint rejects that.
 */
export async function tokenFromEndpoint(credentials: OauthCredentials, url: URL): Promise<FreshToken> {
  const { method, clientId, clientSecret, scope, audience, caPem } = credentials
  const form = { ...(await buildGrant(credentials)), ...(scope ? { scope } : {}), ...(audience ? { audience } : {}) }
  const send = (fields: Form, headers: Form = {}) => sendThroughProxy(url, { headers, form: fields, caPem })
  const secret = method === 'client-assertion' || method === 'jwt-bearer' ? null : clientSecret
  const id = clientId === null ? {} : { client_id: clientId }
  const encode = credentials.urlencodesHeader === true ? urlencode : (text: string) => text
  const basic = Buffer.from(`${encode(clientId ?? '')}:${encode(secret ?? '')}`).toString('base64')
  const first =
    secret === null
      ? await send(method === 'jwt-bearer' ? form : { ...form, ...id })
      : await send(form, { Authorization: `Basic ${basic}` })
  // Sending a user's rejected password again would count twice towards a lockout.
  const isClientRejected = [400, 401].includes(first.status) && (!method || /(invalid|unauthorized)_client/.test(first.text))
  const response = secret !== null && isClientRejected ? await send({ ...form, ...id, client_secret: secret }) : first
  const secrets = [secret, secret && encode(secret), ...secretFields.map(name => (form as Form)[name])]
  return tokenIn(response.status === 200 ? response : first, url, secrets)
}

/** The encoding of forms (RFC 6749, 2.3.1), as in Java's URLEncoder. */
const urlencode = (text: string): string => new URLSearchParams({ '': text }).toString().slice(1)

/** The URL is that of Azure's instance metadata service. It is only queried if the connection's settings name it, and never through a proxy. */
export async function tokenFromManagedIdentity({ caPem }: OauthCredentials, url: URL): Promise<FreshToken> {
  return tokenIn(await sendRequest(url, { headers: { Metadata: 'true' }, caPem }), url, [])
}

function tokenIn(response: TokenResponse, url: URL, secrets: readonly (string | null | undefined)[]): FreshToken {
  const found = response.status === 200 ? parseToken(response.text) : undefined
  if (found !== undefined) return found
  const message = `the token endpoint ${url.host} ${describeFailure(response, secrets)}`
  throw response.status >= 500 || response.status === 429 ? new ProviderUnavailable(message) : new Error(message)
}

const secretFields = ['refresh_token', 'password', 'assertion', 'client_assertion']

async function buildGrant(credentials: OauthCredentials): Promise<Form> {
  const { method, file, oauthSecret, user } = credentials
  const createAssertion = async () => await (await import('./assertion.ts')).createAssertion(credentials)
  switch (method) {
    case 'refresh-token':
      return { grant_type: 'refresh_token', refresh_token: file ? (await tokenFromFile(file)).token : (oauthSecret ?? '') }
    case 'password':
      return { grant_type: 'password', username: user ?? '', password: oauthSecret ?? '' }
    case 'jwt-bearer':
      return { grant_type: 'urn:ietf:params:oauth:grant-type:jwt-bearer', assertion: await createAssertion() }
    case 'client-assertion':
      return {
        grant_type: 'client_credentials',
        client_assertion_type: 'urn:ietf:params:oauth:client-assertion-type:jwt-bearer',
        client_assertion: await createAssertion(),
      }
    default:
      return { grant_type: 'client_credentials' }
  }
}

/** Some endpoints quote the credentials that they reject. */
function describeFailure({ status, text }: TokenResponse, secrets: readonly (string | null | undefined)[]): string {
  if (status === 200) return 'returned no access_token'
  const reason = secrets.reduce<string>((rest, secret) => (secret ? rest.replaceAll(secret, '[hidden]') : rest), reasonIn(text))
  return `returned status ${status}${reason.slice(0, 500)}`
}

/** Extracts the error from a response (RFC 6749, 5.2). Any other body may be a whole web page, so it is not shown. */
function reasonIn(text: string): string {
  try {
    const { error, error_description: description } = JSON.parse(text) as Record<string, unknown>
    const parts = [error, description].filter(part => typeof part === 'string')
    return parts.length === 0 ? '' : `: ${parts.join(', ')}`
  } catch {
    return ''
  }
}

interface TokenRequest {
  readonly headers: Form
  /** Posted. Without a form, the request is a GET. */
  readonly form?: Form
  readonly caPem: string | null
}

/** Tries the proxy from the environment variables first. It is often meant for the internet only, so a direct request follows. */
async function sendThroughProxy(url: URL, request: TokenRequest): Promise<TokenResponse> {
  const proxy = isLoopback(url.href) ? undefined : environmentProxy(process.env)
  if (proxy === undefined) return await sendRequest(url, request)
  const proxied = await sendRequest(url, request, proxy).catch((error: Error) => error)
  // A proxy responds to plain HTTP with its own error pages.
  const isFromProxy =
    proxied instanceof Error || (url.protocol === 'http:' && proxied.status > 401 && reasonIn(proxied.text) === '')
  if (!isFromProxy) return proxied
  return await sendRequest(url, request).catch((error: Error) => {
    const reason = proxied instanceof Error ? describeRequestError(proxied.cause, url.href) : `status ${proxied.status}`
    throw new ProviderUnavailable(`${error.message}; through the proxy from the environment variables: ${reason}`, {
      cause: error,
    })
  })
}

async function sendRequest(url: URL, { headers, form, caPem }: TokenRequest, proxy?: ProxyVariables): Promise<TokenResponse> {
  const undici = await import('undici')
  const tls = url.protocol === 'https:' ? { secureContext: await secureContextOf(caPem === null ? {} : { caPem }) } : {}
  const connect = { ...tls, ...addressTrials(timeoutMs) }
  const dispatcher =
    proxy === undefined
      ? new undici.Agent({ connect })
      : new undici.EnvHttpProxyAgent({ ...proxy, connect, requestTls: connect, proxyTunnel: false })
  try {
    const { statusCode, body } = await undici.request(url, {
      method: form === undefined ? 'GET' : 'POST',
      headers: { Accept: 'application/json', ...(form && { 'Content-Type': 'application/x-www-form-urlencoded' }), ...headers },
      body: form === undefined ? null : new URLSearchParams(form).toString(),
      signal: AbortSignal.timeout(timeoutMs),
      dispatcher,
    })
    return { status: statusCode, text: await boundedText(body, responseBytesMax) }
  } catch (error) {
    const { name, message } = error as Error
    const reason = name === 'TimeoutError' ? `no response within ${timeoutMs / 1_000} s` : message
    throw new ProviderUnavailable(`cannot reach the token endpoint ${url.host}: ${reason}`, { cause: error })
  } finally {
    await dispatcher.destroy()
  }
}
