// Finds the AWS region and keys for IAM authentication to Amazon MSK. The user chooses where the keys come from: the connection settings,
// environment variables, a profile in `~/.aws`, or the default chain, which tries several sources in turn.
import { exec } from 'node:child_process'
import { callbackify, promisify } from 'node:util'
import type { FromIniInit } from '@aws-sdk/credential-provider-ini'
import { loadUserEnvironment } from '../../base/process/user-environment.ts'
import type { AwsCredentials } from './credentials.ts'

export interface AwsKeys {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  readonly sessionToken?: string
  /** When temporary keys expire, if their provider reports it. */
  readonly expiration?: Date
}

type Environment = Readonly<Record<string, string | undefined>>

/** The settings of each profile in `~/.aws`, by profile name. */
type Profiles = Readonly<Record<string, Readonly<Record<string, string | undefined>> | undefined>>

/** The role session name, unless the user has set one. */
const defaultSessionName = 'brokerbench'

const regionInHost = /\.kafka(?:-serverless)?\.(?<region>[a-z0-9-]+)\.(?:amazonaws|amazon|aws)\./

/** The AWS region from the settings, the broker's host name or the environment. */
export function resolveRegion(
  host: string,
  { region }: Pick<AwsCredentials, 'region'>,
  environment: Environment = process.env,
): string {
  const found =
    region ?? regionInHost.exec(host)?.groups?.['region'] ?? environment['AWS_REGION'] ?? environment['AWS_DEFAULT_REGION']
  if (!found)
    throw new Error(`cannot tell the AWS region from the host name ${host}: enter the region in the connection settings`)
  return found
}

/** Never queries the instance metadata service, because the user chooses where the keys come from. */
export async function loadAwsKeys(settings: AwsCredentials, environment: Environment = process.env): Promise<AwsKeys> {
  switch (settings.credentials) {
    case 'keys': {
      const { accessKeyId, secretAccessKey, sessionToken } = settings
      if (accessKeyId === null || secretAccessKey === null) throw new Error('enter an AWS access key and its secret')
      return { accessKeyId, secretAccessKey, ...(sessionToken === null ? {} : { sessionToken }) }
    }
    case 'environment':
      return fromEnvironment(environment)
    case 'profile':
      return await fromProfile(settings.profile ?? environment['AWS_PROFILE'] ?? 'default', settings.region, environment)
    case 'default':
      return await fromDefaultChain(settings, environment)
  }
}

/**
 * Tries the same sources as Amazon's library for MSK (aws-msk-iam-auth), in its order, except for the metadata services. That library moves
 * on when a source fails, but then an expired session would silently sign as someone else. So here the first source that exists decides.
 */
async function fromDefaultChain({ profile, region }: AwsCredentials, environment: Environment): Promise<AwsKeys> {
  const profiles = await readProfiles(environment)
  if (profile !== null && profile in profiles) return await fromProfile(profile, region, environment)
  if (environment['AWS_ACCESS_KEY_ID'] && findSecretKey(environment)) return fromEnvironment(environment)
  if (environment['AWS_WEB_IDENTITY_TOKEN_FILE'] && environment['AWS_ROLE_ARN']) return await fromWebIdentity(region, environment)
  const fallbackProfile = environment['AWS_PROFILE'] || 'default'
  if (fallbackProfile in profiles) return await fromProfile(fallbackProfile, region, environment)
  throw new Error(
    `found no AWS keys: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or add the profile ${profile ?? fallbackProfile} to ~/.aws. Brokerbench does not query metadata services`,
  )
}

async function fromWebIdentity(region: string | null, environment: Environment): Promise<AwsKeys> {
  const { fromTokenFile } = await import('@aws-sdk/credential-provider-web-identity')
  const { AWS_WEB_IDENTITY_TOKEN_FILE: webIdentityTokenFile = '', AWS_ROLE_ARN: roleArn = '' } = environment
  const roleSessionName = environment['AWS_ROLE_SESSION_NAME'] || defaultSessionName
  try {
    return await fromTokenFile({
      webIdentityTokenFile,
      roleArn,
      roleSessionName,
      clientConfig: buildStsConfig(region, environment),
    })()
  } catch (error) {
    throw new Error(`cannot get keys with AWS_WEB_IDENTITY_TOKEN_FILE: ${(error as Error).message}`, { cause: error })
  }
}

/** Keys are renewed this long before they expire, as in the AWS SDKs. */
const renewBeforeMs = 300_000

/**
 * Caches temporary keys until shortly before they expire, so that not every connection assumes the role again. Other keys are reread on
 * every call, because the user may have changed them. Concurrent calls share one request.
 */
export function cacheUntilExpiry(obtain: () => Promise<AwsKeys>, nowMs: () => number): () => Promise<AwsKeys> {
  let cachedKeys: AwsKeys | undefined
  let pendingKeys: Promise<AwsKeys> | undefined
  return async () => {
    if (cachedKeys?.expiration !== undefined && cachedKeys.expiration.getTime() - nowMs() > renewBeforeMs) return cachedKeys
    pendingKeys ??= obtain().finally(() => (pendingKeys = undefined))
    cachedKeys = await pendingKeys
    return cachedKeys
  }
}

/** `AWS_SECRET_KEY` is accepted too, as in version 1 of the AWS SDK for Java. */
const findSecretKey = (environment: Environment): string | undefined =>
  environment['AWS_SECRET_ACCESS_KEY'] || environment['AWS_SECRET_KEY']

function fromEnvironment(environment: Environment): AwsKeys {
  const accessKeyId = environment['AWS_ACCESS_KEY_ID']
  const secretAccessKey = findSecretKey(environment)
  const sessionToken = environment['AWS_SESSION_TOKEN']
  if (!accessKeyId || !secretAccessKey)
    throw new Error('AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY are not set in the environment in which Brokerbench was started')
  return { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}) }
}

/** Supports static keys, SSO, roles and credential processes, as the AWS CLI does with `~/.aws`. */
async function fromProfile(profile: string, region: string | null, environment: Environment): Promise<AwsKeys> {
  const { fromIni } = await import('@aws-sdk/credential-provider-ini')
  const { externalDataInterceptor } = await import('@smithy/core/config')
  // The SDK has no option for the environment of a `credential_process`, but runs it with this replacement for `exec`.
  externalDataInterceptor.interceptToken('exec', callbackify(runCredentialProcess))
  try {
    rejectMetadataSource(profile, await readProfiles(environment))
    const clientConfig = buildStsConfig(region, environment)
    const keys = await fromIni({ ...locateFiles(environment), profile, clientConfig, clientPlugins: [stableSessionName] })()
    const { accessKeyId, secretAccessKey, sessionToken, expiration } = keys
    return { accessKeyId, secretAccessKey, ...(sessionToken ? { sessionToken } : {}), ...(expiration ? { expiration } : {}) }
  } catch (error) {
    throw new Error(`cannot get keys from the AWS profile ${profile}: ${(error as Error).message}`, { cause: error })
  }
}

async function runCredentialProcess(command: string): Promise<{ readonly stdout: string }> {
  return await promisify(exec)(command, { env: await loadUserEnvironment() })
}

function locateFiles(environment: Environment): FromIniInit {
  const filepath = environment['AWS_SHARED_CREDENTIALS_FILE']
  const configFilepath = environment['AWS_CONFIG_FILE']
  return { ...(filepath ? { filepath } : {}), ...(configFilepath ? { configFilepath } : {}), ignoreCache: true }
}

export async function readProfiles(environment: Environment): Promise<Profiles> {
  const { parseKnownFiles } = await import('@smithy/core/config')
  return await parseKnownFiles(locateFiles(environment))
}

function buildStsConfig(
  region: string | null,
  environment: Environment,
): { readonly region?: string; readonly endpoint?: string } {
  const endpoint = environment['AWS_ENDPOINT_URL_STS']
  return { ...(region === null ? {} : { region }), ...(endpoint ? { endpoint } : {}) }
}

type ClientPlugin = NonNullable<FromIniInit['clientPlugins']>[number]

/**
 * Replaces a generated role session name with a fixed one. Without `role_session_name` in the profile, the AWS SDK derives the name from
 * the current time. But the name is part of the principal, and MSK closes a connection that reauthenticates as another principal.
 */
const stableSessionName: ClientPlugin = {
  applyToStack(stack) {
    stack.add(
      next => call => {
        const isGeneratedName = /^aws-sdk-js-(?:session-)?\d+$/.test(call.input.RoleSessionName ?? '')
        return next(isGeneratedName ? { ...call, input: { ...call.input, RoleSessionName: defaultSessionName } } : call)
      },
      { step: 'initialize' },
    )
  },
}

/** Throws if the profile, or one that it refers to, would get its keys from the metadata service. */
function rejectMetadataSource(profile: string, profiles: Profiles): void {
  const visited = new Set<string>()
  let name: string | undefined = profile
  while (name !== undefined && !visited.has(name)) {
    visited.add(name)
    const source = profiles[name]?.['credential_source']
    if (source !== undefined && source !== 'Environment')
      throw new Error(
        `credential_source = ${source} is not supported: Brokerbench does not query metadata services. Provide the keys in another way`,
      )
    name = profiles[name]?.['source_profile']
  }
}
