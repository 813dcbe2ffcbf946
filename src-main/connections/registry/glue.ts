// Fetches schemas from the schema registry of AWS Glue, with signed GetSchemaVersion requests.
// The kind of an `HttpError` tells the schema cache how to react. `missing` and `refused` concern only the requested schema. `outage` means
// that no request can succeed for now, so the cache pauses all of them.
import { setTimeout as pause } from 'node:timers/promises'
import { z } from 'zod'
import type { ConnectionTestStep, GlueSettings } from '../../contract/views/app.ts'
import { glueVersionIn } from '../../formats/decoders/schemas/schema-keys.ts'
import type { RegisteredSchema, Schemas } from '../../formats/decoders/schemas/schemas.ts'
import { loadAwsKeys, cacheUntilExpiry } from '../authentication/aws-keys.ts'
import type { AwsCredentials, ClientSecurity } from '../authentication/credentials.ts'
import { httpClient } from '../http/http-client.ts'
import { HttpError, type HttpResponse } from '../http/http-error.ts'
import { schemaStore } from './schema-store.ts'
import { parseResponse } from './schema-reader.ts'

/** How to reach the schema registry of AWS Glue. Plain data, so that it can be sent to worker processes. */
export interface GlueAddress {
  readonly url: string
  readonly region: string
  /** The AWS credentials. Null if the user has chosen to reuse those for the brokers, but the brokers don't use AWS IAM. */
  readonly signIn: AwsCredentials | null
}

/** `credentials` says where the AWS keys come from. `brokers` reuses those with which the connection authenticates to its brokers. */
export function glueAddress({ region, endpoint, credentials, profile }: GlueSettings, { sasl }: ClientSecurity): GlueAddress {
  const url = endpoint ?? `https://glue.${region}.amazonaws.com${region.startsWith('cn-') ? '.cn' : ''}`
  if (credentials === 'brokers') return { url, region, signIn: sasl?.mechanism === 'AWS_MSK_IAM' ? sasl : null }
  // Glue's own keys are loaded by the same code as the brokers' keys, so they are described in the form of SASL settings too.
  const noKeys = { accessKeyId: null, secretAccessKey: null, sessionToken: null }
  return { url, region, signIn: { ...noKeys, mechanism: 'AWS_MSK_IAM', credentials, profile, region } }
}

/** The schemas of AWS Glue. A version never changes, so each is fetched once. */
export function glueSchemas(address: GlueAddress, nowMs = (): number => performance.now()): Schemas {
  const read = createVersionReader(address)
  return schemaStore(key => read(glueVersionIn(key)), nowMs)
}

const unknownVersion = '00000000-0000-4000-8000-000000000000'

/**
 * Tests the keys by requesting a version that does not exist, so "not found" counts as a success. "Access denied" does too, because a
 * policy may allow only certain schemas.
 */
export async function testGlue(address: GlueAddress, signal: AbortSignal): Promise<ConnectionTestStep> {
  const startMs = performance.now()
  const error: unknown = await createVersionReader(address, signal)(unknownVersion).catch((thrown: unknown) => thrown)
  const step = { step: 'glue', durationMs: Math.round(performance.now() - startMs) } as const
  if (error instanceof GlueError && error.type === 'AccessDeniedException')
    return { ...step, state: 'ok', detail: 'the keys are valid, but may lack the permission glue:GetSchemaVersion' }
  const isNotFound = error instanceof GlueError && error.kind === 'missing'
  const hasFailed = error instanceof Error && !isNotFound
  return hasFailed ? { ...step, state: 'failed', detail: error.message } : { ...step, state: 'ok', detail: 'the keys are valid' }
}

const schemaVersion = z.object({
  SchemaDefinition: z.string(),
  DataFormat: z.enum(['AVRO', 'JSON', 'PROTOBUF']),
  /** Ends with `:schema/REGISTRY/NAME`. */
  SchemaArn: z.string().optional(),
  VersionNumber: z.number().int().optional(),
})

const contentType = 'application/x-amz-json-1.1'
/** The backoff before each retry of a throttled request. */
const throttledPausesMs = [200, 800]

/** Returns a function that fetches a schema version by its id, and retries if AWS throttles it. */
function createVersionReader(
  { url, region, signIn }: GlueAddress,
  signal?: AbortSignal,
): (id: string) => Promise<RegisteredSchema> {
  const client = httpClient(
    { url, username: null, password: null },
    { contentType, responseBytesMax: 4_194_304, problemOf: toHttpError },
  )
  const getKeys = cacheUntilExpiry(() => loadKeys(signIn), Date.now)
  const request = async (body: string, remainingPausesMs: readonly number[]): Promise<string> => {
    const { signPost } = await import('../authentication/aws-msk.ts')
    const unsignedHeaders = { 'content-type': contentType, 'x-amz-target': 'AWSGlue.GetSchemaVersion' }
    const headers = await signPost({ service: 'glue', region, url, headers: unsignedHeaders, body }, await getKeys(), new Date())
    try {
      return await client.request('/', { method: 'POST', headers, body, ...(signal === undefined ? {} : { signal }) })
    } catch (error) {
      if (!(error instanceof GlueError) || error.type !== 'ThrottlingException') throw error
      const [pauseMs, ...laterPausesMs] = remainingPausesMs
      // Throttling that outlasts all retries counts as an outage, which pauses the requests for other schemas too.
      if (pauseMs === undefined) throw new HttpError('outage', error.message)
      await pause(pauseMs)
      return await request(body, laterPausesMs)
    }
  }
  return async id => {
    const found = parseResponse(await request(JSON.stringify({ SchemaVersionId: id }), throttledPausesMs), schemaVersion)
    const subject = found.SchemaArn?.split(':schema/')[1]
    const version = found.VersionNumber
    const registeredAs = subject === undefined || version === undefined ? undefined : { subject, version }
    return { type: found.DataFormat, schema: found.SchemaDefinition, references: [], registeredAs }
  }
}

/** No request can succeed without keys, so every failure is an outage. */
async function loadKeys(signIn: AwsCredentials | null) {
  if (signIn === null)
    throw new HttpError('outage', 'the brokers do not use AWS IAM: choose other keys for AWS Glue in the connection')
  return await loadAwsKeys(signIn).catch((error: Error) =>
    Promise.reject(new HttpError('outage', error.message, { cause: error })),
  )
}

/** An error that the code above must recognize. `type` is Amazon's name for it, such as `ThrottlingException`. */
class GlueError extends HttpError {
  readonly type: string

  constructor(kind: HttpError['kind'], type: string, message: string) {
    super(kind, message)
    this.type = type
  }
}

const errorBody = z.object({ __type: z.string().optional(), message: z.string().optional(), Message: z.string().optional() })
const messageCharsMax = 500

/** Amazon's own message about a wrong signature is omitted, because it quotes the request with its session token. */
const authenticationErrors: Readonly<Record<string, string>> = {
  UnrecognizedClientException: 'AWS does not recognize the access key or its session token',
  InvalidSignatureException: 'AWS refused the signature: check the secret key, the region and the clock of this computer',
  ExpiredTokenException: 'the AWS session has expired: renew the keys',
}

/** Returns undefined for a successful response. */
function toHttpError({ status, text }: HttpResponse): HttpError | undefined {
  if (status === 200) return undefined
  const { type, message } = parseErrorBody(text)
  const messageSuffix = message === '' ? '' : ` (${message})`
  if (type === 'EntityNotFoundException') return new GlueError('missing', type, 'there is no such schema version')
  if (type === 'AccessDeniedException')
    return new GlueError('refused', type, `the AWS keys lack the permission glue:GetSchemaVersion${messageSuffix}`)
  if (type === 'ThrottlingException' || status === 429)
    return new GlueError('refused', 'ThrottlingException', 'AWS Glue is throttling requests: try again in a moment')
  if (Object.hasOwn(authenticationErrors, type)) return new HttpError('outage', authenticationErrors[type] as string)
  if (type === '')
    return new HttpError('outage', `it responded with status ${status}, and not as AWS Glue does: check the endpoint`)
  const mayQuoteSessionToken = /Signature|Token/.test(type)
  return new HttpError(status >= 500 ? 'outage' : 'refused', `${type}${mayQuoteSessionToken ? '' : messageSuffix}`)
}

/** A type may have a namespace prefix and a URL suffix: `com.amazonaws.glue#AccessDeniedException:http://…`. */
function parseErrorBody(text: string): { readonly type: string; readonly message: string } {
  try {
    const body = errorBody.parse(JSON.parse(text))
    const type = (body['__type'] ?? '').replace(/:.*/, '').replace(/.*#/, '')
    return { type: type.slice(0, 100), message: (body.message ?? body.Message ?? '').slice(0, messageCharsMax) }
  } catch {
    return { type: '', message: '' }
  }
}
