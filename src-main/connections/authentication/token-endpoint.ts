// Requests the token for OAUTHBEARER from an identity provider. A request has two parts: the *grant* says on what grounds a token is
// wanted, such as a refresh token or a user's password, and the *client credentials* identify the application. `method` chooses the grant.
// Without a method, the client credentials themselves are the grant.
import { addressFallbackOptions } from '../../../broker-core/kafka/env/node/network/host-addresses.ts'
import { secureContextOf } from '../../../broker-core/kafka/env/node/security/tls-connect.ts'
import { explainPlatformError } from '../../../broker-core/kafka/env/node/network/network-error.ts'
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

/** Requests a token (RFC 6749). */
export async function tokenFromEndpoint(credentials: OauthCredentials, url: URL): Promise<FreshToken> {
  const { method, clientSecret, scope, audience } = credentials
  const form: Form = { ...(await buildGrant(credentials)), ...(scope ? { scope } : {}), ...(audience ? { audience } : {}) }
  // With these two methods, a signed assertion in the form replaces the client secret.
  const secret = method === 'client-assertion' || method === 'jwt-bearer' ? null : clientSecret
  const response =
    secret === null ? await sendWithoutSecret(url, form, credentials) : await sendWithSecret(url, form, credentials, secret)
  const secretsToHide = [secret, secret && encodeForHeader(secret, credentials), ...secretFields.map(name => form[name])]
  return readTokenOrThrow(response, url, secretsToHide)
}

/** Names the client in the form. The jwt-bearer grant is sent without a client id, which RFC 7523 makes optional for it. */
function sendWithoutSecret(url: URL, form: Form, { method, clientId, caPem }: OauthCredentials): Promise<TokenResponse> {
  return sendThroughProxy(url, { headers: {}, form: method === 'jwt-bearer' ? form : withClientId(form, clientId), caPem })
}

/**
 * Sends the client id and secret in the Authorization header, as Kafka's clients do. If the endpoint rejects them, they are sent again in
 * the form. If that is rejected too, the first response is returned, so that the user sees the original error.
 */
async function sendWithSecret(url: URL, form: Form, credentials: OauthCredentials, secret: string): Promise<TokenResponse> {
  const { method, clientId, caPem } = credentials
  const idAndSecret = `${encodeForHeader(clientId ?? '', credentials)}:${encodeForHeader(secret, credentials)}`
  const headers = { Authorization: `Basic ${Buffer.from(idAndSecret).toString('base64')}` }
  const firstResponse = await sendThroughProxy(url, { headers, form, caPem })
  if (!isClientRejected(firstResponse, method)) return firstResponse

  const formWithSecret = { ...withClientId(form, clientId), client_secret: secret }
  const secondResponse = await sendThroughProxy(url, { headers: {}, form: formWithSecret, caPem })
  return secondResponse.status === 200 ? secondResponse : firstResponse
}

const withClientId = (form: Form, clientId: string | null): Form => (clientId === null ? form : { ...form, client_id: clientId })

/**
 * Whether the endpoint rejected the client's own credentials. Without a `method`, the request has no others. With one, the response must
 * name the client as the cause, because sending a user's rejected password again would count twice towards a lockout.
 */
function isClientRejected({ status, text }: TokenResponse, method: OauthCredentials['method']): boolean {
  return [400, 401].includes(status) && (!method || /(invalid|unauthorized)_client/.test(text))
}

/** If the settings ask for it, encodes the text like a value in a form (RFC 6749, 2.3.1), as Java's URLEncoder does. */
function encodeForHeader(text: string, { urlencodesHeader }: OauthCredentials): string {
  if (urlencodesHeader !== true) return text
  // URLSearchParams encodes only whole fields, so the text gets a field name, which is then cut off again.
  return new URLSearchParams({ field: text }).toString().slice('field='.length)
}

/**
 * Requests the token of an Azure managed identity. The URL is that of Azure's instance metadata service. It is only queried if the
 * connection's settings name it, and never through a proxy.
 */
export async function tokenFromManagedIdentity({ caPem }: OauthCredentials, url: URL): Promise<FreshToken> {
  return readTokenOrThrow(await sendRequest(url, { headers: { Metadata: 'true' }, caPem }), url, [])
}

function readTokenOrThrow(response: TokenResponse, url: URL, secretsToHide: readonly (string | null | undefined)[]): FreshToken {
  const token = response.status === 200 ? parseToken(response.text) : undefined
  if (token !== undefined) return token
  const message = `the token endpoint ${url.host} ${describeFailure(response, secretsToHide)}`
  throw response.status >= 500 || response.status === 429 ? new ProviderUnavailable(message) : new Error(message)
}

/** The form fields whose values must not appear in error messages. */
const secretFields = ['refresh_token', 'password', 'assertion', 'client_assertion']

/** Returns the form fields of the grant. `oauthSecret` is the refresh token or the user's password, depending on the method. */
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

/** Hides the secrets in the reason, because some endpoints quote the credentials that they reject. */
function describeFailure({ status, text }: TokenResponse, secretsToHide: readonly (string | null | undefined)[]): string {
  if (status === 200) return 'returned no access_token'
  const reason = secretsToHide.reduce<string>(
    (redacted, secret) => (secret ? redacted.replaceAll(secret, '[hidden]') : redacted),
    extractOauthError(text),
  )
  return `returned status ${status}${reason.slice(0, 500)}`
}

/** Extracts the error from a response (RFC 6749, 5.2). Any other body may be a whole web page, so it is not shown. */
function extractOauthError(text: string): string {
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
  /** The body of a POST request. Without a form, the request is a GET. */
  readonly form?: Form
  readonly caPem: string | null
}

/**
 * Tries the proxy from the environment variables first. It is often meant for the internet only, so if it fails, a direct request
 * follows.
 */
async function sendThroughProxy(url: URL, request: TokenRequest): Promise<TokenResponse> {
  const proxy = isLoopback(url.href) ? undefined : environmentProxy(process.env)
  if (proxy === undefined) return await sendRequest(url, request)
  const proxied = await sendRequest(url, request, proxy).catch((error: Error) => error)
  // For plain HTTP, a proxy sends its own error pages. A status above 401 without an OAuth error in the body is taken to be one.
  const hasProxyFailed =
    proxied instanceof Error || (url.protocol === 'http:' && proxied.status > 401 && extractOauthError(proxied.text) === '')
  if (!hasProxyFailed) return proxied
  return await sendRequest(url, request).catch((error: Error) => {
    const reason = proxied instanceof Error ? describeRequestError(proxied.cause, url.href) : `status ${proxied.status}`
    throw new ProviderUnavailable(`${error.message}; through the proxy from the environment variables: ${reason}`, {
      cause: error,
    })
  })
}

async function sendRequest(url: URL, { headers, form, caPem }: TokenRequest, proxy?: ProxyVariables): Promise<TokenResponse> {
  const undici = await import('../http/undici-parts.ts')
  const tls = url.protocol === 'https:' ? { secureContext: await secureContextOf(caPem === null ? {} : { caPem }) } : {}
  const connect = { ...tls, ...addressFallbackOptions(timeoutMs) }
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
    const reason =
      name === 'TimeoutError' ? `no response within ${timeoutMs / 1_000} s` : (explainPlatformError(error) ?? message)
    throw new ProviderUnavailable(`cannot reach the token endpoint ${url.host}: ${reason}`, { cause: error })
  } finally {
    await dispatcher.destroy()
  }
}
