// A client for the REST API of Kafka Connect. It retries requests during rebalances, and turns a worker's error responses into
// messages for the user.
import { setTimeout as sleep } from 'node:timers/promises'
import { z } from 'zod'
import { FailureError, type Failure } from '../../contract/failure.ts'
import { tryParseJson } from '../../shared/json/try-parse-json.ts'
import type { ConnectionSecurity, ConnectionTestStep, RegistrySettings } from '../../contract/views/app.ts'
import type { ConnectionSecrets } from '../connection-secrets.ts'
import { type HttpAddress, httpAddress } from '../http/http-address.ts'
import { type HttpClient, httpClient } from '../http/http-client.ts'
import { type HttpResponse, HttpError, redirectError, authenticationError } from '../http/http-error.ts'

/** Combines the URL, credentials and TLS settings for Kafka Connect. They have the same shape as a registry's. Null if it is not set up. */
export const connectAddress = (
  connect: RegistrySettings | null,
  security: ConnectionSecurity | null,
  secrets: ConnectionSecrets,
  tunnel?: HttpAddress['route'],
): HttpAddress | null =>
  httpAddress(connect, security, {
    password: secrets.connectPassword,
    token: secrets.connectToken,
    keyPem: secrets.connectKeyPem,
    proxyPassword: secrets.connectProxyPassword,
    ...(tunnel && { route: tunnel }),
  })

/** The limit is high, because the list of connectors includes the stack trace of every failed task. */
const responseBytesMax = 32 * 1024 * 1024

const attemptsMax = 30
const rebalancePauseMs = 300

/**
 * Sends requests to the first worker that responds, which forwards them if necessary. Workers reject changes and some reads during the
 * rebalance that follows every change, so those requests are retried.
 */
export function connectClient(address: HttpAddress): HttpClient {
  const client = httpClient(address, { contentType: 'application/json', responseBytesMax, problemOf: toWorkerError })
  return {
    async request(path, options) {
      for (let attempt = 1; ; attempt += 1) {
        try {
          return await client.request(path, options)
        } catch (error) {
          if (attempt === attemptsMax || !isRebalancing(error)) throw error
          await sleep(rebalancePauseMs)
        }
      }
    },
  }
}

const isRebalancing = (error: unknown): boolean =>
  error instanceof HttpError &&
  /rebalance is expected|stale configuration|worker rebalance|no known leader/.test(error.response?.message ?? '')

const workerErrorBody = z.object({ error_code: z.number(), message: z.string().nullish() })

/**
 * Returns the error for a response, or undefined if the request succeeded. The worker's own error message may quote settings with
 * secrets, so it is stored only in `HttpError.response`, never in the message of the error.
 */
function toWorkerError(response: HttpResponse, url: string, hasCredentials: boolean): HttpError | undefined {
  const { status, text } = response
  const isHtml = /^\s*</.test(text)
  if (status < 300 && !isHtml) return undefined
  if (status >= 300 && status < 400) return redirectError(response, url)
  if (status === 401) return authenticationError(hasCredentials, { status, code: undefined, message: undefined })
  const errorBody = workerErrorBody.safeParse(tryParseJson(text)).data
  const errorOptions = { response: { status, code: undefined, message: errorBody?.message ?? undefined } }
  if (status === 403) return new HttpError('refused', 'this user is not allowed to (403)', errorOptions)
  if (status >= 502 || status === 429) return new HttpError('outage', `the worker or a proxy is unavailable (${status})`)
  if (errorBody === undefined) return toWebServerError(status, url)
  if (status === 404) return new HttpError('missing', 'it was not found on the worker (404)', errorOptions)
  return new HttpError('refused', `the worker refused it (${status})`, errorOptions)
}

/** Explains a response that lacks Connect's JSON error body. It comes from the worker's embedded web server, or from another service. */
function toWebServerError(status: number, url: string): HttpError {
  const hasEncodedSlashOrPercent = /%(2F|25|5C)/.test(url)
  if (status === 400 && hasEncodedSlashOrPercent)
    return new HttpError('refused', 'the worker’s web server refuses names with /, \\ or % (400)')
  // The worker's web server responds with an HTML page to errors that Connect does not catch, such as a missing class.
  if (status === 500)
    return new HttpError(
      'outage',
      'the server had an internal error (500): check the worker’s log, for example for a broken plugin',
    )
  return new HttpError('outage', `this server is not Kafka Connect (${status}): check the URL`)
}

/** Parses a JSON response, and throws HttpError if it has another shape. The error never quotes the response, which may have secrets. */
export function parseConnectResponse<S extends z.ZodType>(text: string, schema: S): z.output<S> {
  const parsed = schema.safeParse(tryParseJson(text))
  if (parsed.success) return parsed.data
  throw new HttpError('refused', 'the response is not from Kafka Connect 2.3 or newer: check the URL')
}

/**
 * Runs a request, and converts its HttpError into a failure for the UI with the message "cannot ACTION: …". The worker's own
 * message goes into the failure's hint, which the audit log does not store. `redact` removes secrets from that message first.
 */
export async function orConnectFailure<T>(
  action: string,
  request: () => Promise<T>,
  redact = (text: string) => text,
): Promise<T> {
  try {
    return await request()
  } catch (error) {
    throw error instanceof HttpError ? new FailureError(toConnectFailure(error, action, redact)) : error
  }
}

const workerMessageCharsMax = 1_000

function toConnectFailure({ kind, response, message }: HttpError, action: string, redact: (text: string) => string): Failure {
  const baseFailure = { message: `cannot ${action}: ${message}` }
  if (response?.status === 401 || response?.status === 403)
    return { ...baseFailure, code: 'REFUSED', hint: 'Check the Kafka Connect credentials in the connection settings.' }
  if (kind === 'outage') return { ...baseFailure, code: 'UNREACHABLE', retriable: true }
  const hint =
    response?.message === undefined ? {} : { hint: trimWorkerMessage(redact(response.message)).slice(0, workerMessageCharsMax) }
  return { ...baseFailure, ...hint, code: kind === 'missing' ? 'NOT_FOUND' : 'REFUSED' }
}

const exceptionClassPrefix = /^[\w.]+Exception: /
const adviceForRestUsers =
  /, available connectors are: .*|\s*You can also find the above list .*|\s*This can be done for the specified .*/s
const unknownEndpointMessage = /^HTTP 40[45] .*/

/** Removes the parts of a worker's message that only help people who call its REST API by hand, and explains a bare 404 or 405. */
const trimWorkerMessage = (workerMessage: string): string =>
  workerMessage
    .replace(exceptionClassPrefix, '')
    .replace(adviceForRestUsers, '')
    .replace(
      unknownEndpointMessage,
      'Check the URL, and the version of the worker: stopping needs Kafka 3.5, changing offsets 3.6.',
    )

const workerInfo = z.object({ version: z.string(), kafka_cluster_id: z.string().nullish() })

export async function describeWorker(client: HttpClient, signal: AbortSignal): Promise<z.output<typeof workerInfo>> {
  return parseConnectResponse(await client.request('/', { signal }), workerInfo)
}

/** A step of the connection test. It also lists the connectors, because some workers report their version without authentication. */
export async function testConnect(address: HttpAddress, signal: AbortSignal): Promise<ConnectionTestStep> {
  const startMs = performance.now()
  const client = connectClient(address)
  const request = async () => {
    const { version } = await describeWorker(client, signal)
    const { length } = parseConnectResponse(await client.request('/connectors', { signal }), z.array(z.string()))
    return { state: 'ok', detail: `version ${version}, ${length} ${length === 1 ? 'connector' : 'connectors'}` } as const
  }
  const result = await request().catch((error: Error) => ({ state: 'failed', detail: error.message }) as const)
  return { step: 'connect', ...result, durationMs: Math.round(performance.now() - startMs) }
}
