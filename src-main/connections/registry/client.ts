import { unescape } from 'node:querystring'
import { type HttpAddress, serviceUrls } from '../http/http-address.ts'
import { type RequestOptions, httpClient } from '../http/http-client.ts'
import { HttpError, redirectError, authenticationError, type ErrorResponse, type HttpResponse } from '../http/http-error.ts'
import { FailureError, type Failure } from '../../contract/failure.ts'

const credentialsHint = 'Check the registry’s credentials in the connection settings.'

/**
 * Runs a registry request, and converts an HttpError to a failure for the UI. `what` completes "cannot …", for example `list the
 * subjects`.
 */
export async function orFailure<T>(what: string, request: () => Promise<T>): Promise<T> {
  try {
    return await request()
  } catch (error) {
    throw error instanceof HttpError ? new FailureError(failureOf(error, what), { cause: error }) : error
  }
}

function failureOf({ kind, response, message }: HttpError, what: string): Failure {
  const status = response?.status
  const said = `cannot ${what}: ${kind === 'outage' ? message : (response?.message ?? message)}`
  if (status === 401 || status === 403) return { code: 'REFUSED', message: said, hint: credentialsHint }
  if (kind === 'outage') return { code: 'UNREACHABLE', message: said, retriable: true }
  return { code: kind === 'missing' ? 'NOT_FOUND' : 'REFUSED', message: said }
}

/** The APIs that a registry may have: Confluent's, and Apicurio's own, which is needed for ids that only Apicurio has. */
type RegistryApi = 'confluent' | 'apicurio'

const apicurioPath = /\/apis\/(ccompat|registry)\/v(\d+)$/

/** True when the registry also has Apicurio's own API, which is recognised by its fixed path. */
export const isApicurio = ({ url }: Pick<HttpAddress, 'url'>): boolean => serviceUrls(url).some(it => apicurioPath.test(it))

/** True when the URL is that of Apicurio's own API, which Confluent's serializers cannot use. */
export const namesApicurioApi = ({ url }: Pick<HttpAddress, 'url'>): boolean =>
  serviceUrls(url).some(it => apicurioPath.exec(it)?.[1] === 'registry')

/** Returns the base URL of an API. Apicurio serves both APIs side by side, so each can be derived from the URL of the other. */
function baseUrl(url: string, api: RegistryApi): string {
  const [, named, version] = apicurioPath.exec(url) ?? []
  if (named === undefined) return url
  if (api === 'confluent') return named === 'ccompat' ? url : url.replace(apicurioPath, '/apis/ccompat/v7')
  // Apicurio 3 still supports version 2 of its API.
  return url.replace(apicurioPath, `/apis/registry/v${named === 'registry' ? version : 2}`)
}

/** A registry that is named on the command line. User and password may be part of the address: `http://USER:PASSWORD@HOST:PORT`. */
export function addressInUrl(text: string): HttpAddress {
  const login = /(?<=https?:\/\/)([^:/@,]*)(?::([^/@]*))?@/g
  const [, username, password = ''] = [...text.matchAll(login)][0] ?? []
  if (username === undefined) return { url: text, username: null, password: null }
  return { url: text.replaceAll(login, ''), username: unescape(username), password: unescape(password) }
}

/** Returns what is wrong with a response, judging by its status and content. Undefined if it is a valid response. */
export function findRegistryError(response: HttpResponse, url: string, hasCredentials: boolean): HttpError | undefined {
  const { status } = response
  const errorOptions = { response: parseErrorBody(response) }
  if (status >= 300 && status < 400) return redirectError(response, url)
  const isPage = /^\s*<(!doctype|html)/i.test(response.text)
  if (status === 401) return authenticationError(hasCredentials, errorOptions.response)
  if (isPage) return new HttpError('outage', describeWebPage(response))
  const details = formatErrorDetails(errorOptions.response)
  if (status === 404) return notFoundProblem(response, url, details, errorOptions)
  if (status === 403) return new HttpError('refused', `this user is not allowed to read it (403${details})`, errorOptions)
  if (status === 429) return new HttpError('outage', 'too many requests (429)')
  if (status >= 502 && status <= 504)
    return new HttpError('outage', `the registry or a proxy in front of it is unavailable (${status}${details})`, errorOptions)
  return status >= 400 ? new HttpError('refused', `the registry returned status ${status}${details}`, errorOptions) : undefined
}

/**
 * A registry reports a missing schema in JSON. Any other text comes from a server without a registry at this path, and so does a
 * message about the path itself. GUIDs are an exception, because only newer registries support them.
 */
function notFoundProblem(
  { text }: HttpResponse,
  url: string,
  details: string,
  errorOptions: { readonly response: ErrorResponse },
): HttpError {
  const isAboutPath = /resource for full path|HTTP 404/i.test(details) && !url.includes('/guids/')
  const isFromRegistry = text.trim() === '' || /^\s*\{/.test(text)
  if (isFromRegistry && !isAboutPath)
    return new HttpError('missing', `the registry has no such schema (404${details})`, errorOptions)
  return new HttpError('outage', 'no schema registry found at this path (404): check the URL', errorOptions)
}

function describeWebPage({ status, text }: HttpResponse): string {
  const title = /<title[^>]*>([^<]{1,200})/i.exec(text)?.[1]?.trim().replace(/\s+/g, ' ')
  const called = title === undefined || title === '' ? '' : ` called “${title}”`
  return `it returned a web page${called} (${status}): this may be a login page, a proxy or the registry’s web interface`
}

/** The registry's own error message, which it sends as JSON. */
function parseErrorBody({ status, text }: HttpResponse): ErrorResponse {
  try {
    const { message, error_code: code } = JSON.parse(text) as { message?: unknown; error_code?: unknown }
    return {
      status,
      code: typeof code === 'number' ? code : undefined,
      message: typeof message === 'string' ? message : undefined,
    }
  } catch {
    return { status, code: undefined, message: undefined }
  }
}

function formatErrorDetails({ code, message }: ErrorResponse): string {
  const words = [...(code === undefined ? [] : [String(code)]), ...(message === undefined ? [] : [message.slice(0, 300)])]
  return words.length === 0 ? '' : `: ${words.join(' ')}`
}

/** An HTTP client that also knows under which path a registry serves each of its APIs. */
export interface RegistryClient {
  /** Returns the text of the response. Throws HttpError. */
  request(path: string, options?: Omit<RequestOptions, 'baseUrl'> & { readonly api?: RegistryApi }): Promise<string>
}

const schemaRegistry = {
  contentType: 'application/vnd.schemaregistry.v1+json',
  responseBytesMax: 4_194_304,
  problemOf: findRegistryError,
}

/**
 * A registry responds to a write only after Kafka has stored it. That can include a leader election or, for the first write to the
 * local registry, creating two internal topics.
 */
const writeTimeoutMs = 30_000

export function registryClient(address: HttpAddress): RegistryClient {
  const client = httpClient(address, schemaRegistry)
  return {
    request(path, { api = 'confluent', ...options } = {}) {
      const defaults = (options.method ?? 'GET') === 'GET' ? {} : { timeoutMs: writeTimeoutMs }
      return client.request(path, { ...defaults, ...options, baseUrl: url => baseUrl(url, api) })
    },
  }
}
