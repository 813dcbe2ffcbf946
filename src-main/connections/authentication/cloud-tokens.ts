// Gets OAUTHBEARER tokens for Azure Event Hubs and Google's managed Kafka from the vendors' CLIs, to which the user has logged in.
import { z } from 'zod'
import { findEntraHost, isGoogleKafkaHost } from './cloud-hosts.ts'
import { type FreshToken, parseToken, runVendorCli } from './token-command.ts'

/** Requests a Microsoft Entra token whose audience is the Event Hubs namespace at `host`, as Microsoft's callback handler does. */
export async function tokenFromAzureCli(host: string): Promise<FreshToken> {
  if (findEntraHost(host) === undefined)
    throw new Error(`the Azure CLI only provides tokens for Event Hubs (NAMESPACE.servicebus.windows.net), not for ${host}`)
  const output = await runVendorCli({
    program: 'az',
    args: ['account', 'get-access-token', '--output', 'json', '--resource', `https://${host}`],
    advice: 'install the Azure CLI and run “az login”',
  })
  const token = parseToken(output)
  if (token === undefined) throw new Error('az printed no access token')
  return token
}

const gcloudOutput = z.object({
  credential: z.object({ access_token: z.string().min(1), token_expiry: z.coerce.date().nullish() }),
  configuration: z.object({
    properties: z.object({
      core: z.object({ account: z.string() }),
      auth: z.object({ impersonate_service_account: z.string().optional() }).optional(),
    }),
  }),
})

const defaultGoogleLifetimeSeconds = 3_600

/** Google's access token is valid for all of the user's cloud resources, so it must never reach another host. */
export function checkGoogleHost(host: string): void {
  if (!isGoogleKafkaHost(host))
    throw new Error(
      `tokens from gcloud are only sent to Google's managed Kafka (….managedkafka.PROJECT.cloud.goog), not to ${host}`,
    )
}

/** Wraps gcloud's access token in the shape of a JWT, as Google's GcpLoginCallbackHandler does. */
export async function tokenFromGcloud(): Promise<FreshToken> {
  const output = await runVendorCli({
    program: 'gcloud',
    // Unlike print-access-token, this also reports the account and the expiry time.
    args: ['config', 'config-helper', '--format=json', '--min-expiry=10m'],
    environment: { CLOUDSDK_CORE_CHECK_GCE_METADATA: 'false', CLOUDSDK_CORE_DISABLE_PROMPTS: 'true' },
    advice: 'install the Google Cloud CLI and run “gcloud auth login”',
  })
  const { credential, configuration } = parseGcloudOutput(output)
  const { core, auth } = configuration.properties
  const nowSeconds = Math.floor(Date.now() / 1_000)
  const claims = {
    exp: credential.token_expiry
      ? Math.floor(credential.token_expiry.getTime() / 1_000)
      : nowSeconds + defaultGoogleLifetimeSeconds,
    iat: nowSeconds,
    scope: 'kafka',
    // The setting may be a comma-separated delegation chain, whose last account is the one that is impersonated.
    sub: auth?.impersonate_service_account?.split(',').at(-1) || core.account,
  }
  const parts = [JSON.stringify({ typ: 'JWT', alg: 'GOOG_OAUTH2_TOKEN' }), JSON.stringify(claims), credential.access_token]
  return { token: parts.map(part => Buffer.from(part).toString('base64url')).join('.'), expiresInSeconds: undefined }
}

/** Replaces the parser's error with a fixed message, because the original could quote the token. */
function parseGcloudOutput(output: string): z.output<typeof gcloudOutput> {
  try {
    return gcloudOutput.parse(JSON.parse(output))
  } catch {
    throw new Error('gcloud printed no account with an access token: run “gcloud auth login”')
  }
}
