// Decides how a pasted client configuration gets its OAuth tokens from a cloud: from the `gcloud` CLI for Google Cloud, and for Azure from
// a client secret, a managed identity or the `az` CLI. `host` is the host of the first bootstrap server.
// The pasted options are in `draft.oauthOptions`. The results are written into the draft, which collects the values for the connection
// form, and errors are added to `draft.problems`.
import { findEntraHost, isGoogleKafkaHost } from '../../authentication/cloud-hosts.ts'
import type { RecognizedSettings } from '../connection-draft.ts'

/** `findEntraHost` returns the host that issues the tokens for a broker of Azure Event Hubs, and undefined for any other broker. */
export const isEventHubsHost = (host: string): boolean => findEntraHost(host) !== undefined

export const isCloudHost = (host: string): boolean => isGoogleKafkaHost(host) || isEventHubsHost(host)

const azureCallbackClass = /\.(AzureEntraLogin|KafkaOAuth2Authenticate)CallbackHandler$/

/**
 * Detects Google Cloud and Azure by the broker's domain, or else by the callback class. The domain matters because applications
 * often use a callback class of their own for these clouds.
 */
export function resolveCloudOauth(draft: RecognizedSettings, host: string): void {
  const { security, oauth, callbackHandlerClass: handler = '' } = draft
  if (security.mechanism !== 'OAUTHBEARER') return
  const isGoogle = isGoogleKafkaHost(host) || handler.endsWith('.GcpLoginCallbackHandler')
  if (isGoogle) oauth.method = 'gcloud'
  else if (isEventHubsHost(host) || azureCallbackClass.test(handler)) resolveAzure(draft, host)
}

/** Prefers a client secret to a managed identity, and falls back on the Azure CLI. */
function resolveAzure(draft: RecognizedSettings, host: string): void {
  const { oauthOptions: options } = draft
  const secret = options.get('azure.credential.client.secret')
  const enablesManagedIdentity = options.get('azure.credential.managed.identity.enabled')?.toLowerCase() === 'true'
  if (secret !== undefined) applyAzureSecret(draft, host, secret)
  else if (enablesManagedIdentity && isEventHubsHost(host)) applyManagedIdentity(draft, host)
  else applyAzureCli(draft)
}

function applyAzureSecret(
  { security, secrets, oauth, oauthOptions, problems }: RecognizedSettings,
  host: string,
  secret: string,
): void {
  const clientId = oauthOptions.get('azure.credential.client.id')
  const tenant = oauthOptions.get('azure.profile.tenant.id')
  const authority = findEntraHost(host)
  if (clientId === undefined || tenant === undefined || authority === undefined) {
    problems.push('An Azure client secret also needs the client id, the tenant id and the address of the Event Hubs namespace.')
    return
  }
  security.username = clientId
  secrets.password = secret
  oauth.tokenUrl = `https://${authority}/${encodeURIComponent(tenant)}/oauth2/v2.0/token`
  oauth.scope = `https://${host}/.default`
}

/** Azure's instance metadata service (IMDS), which issues the tokens of a managed identity. */
const imdsUrl = 'http://169.254.169.254/metadata/identity/oauth2/token'

function applyManagedIdentity({ oauth, oauthOptions }: RecognizedSettings, host: string): void {
  const clientId = oauthOptions.get('azure.credential.client.id')
  const query = { 'api-version': '2018-02-01', resource: `https://${host}`, ...(clientId ? { client_id: clientId } : {}) }
  oauth.method = 'managed-identity'
  oauth.tokenUrl = `${imdsUrl}?${new URLSearchParams(query)}`
}

function applyAzureCli({ oauth, oauthOptions, problems }: RecognizedSettings): void {
  oauth.method = 'az'
  if (oauthOptions.has('azure.credential.client.certificate.path'))
    problems.push('The client certificate is not used directly: pass it to “az login”, and get the token from the Azure CLI.')
}

/** Applies librdkafka's `azure_imds`, which takes the parameters of the token request from `query=…` in `sasl.oauthbearer.config`. */
export function resolveAzureImds({ oauth, oauthOptions: options, problems }: RecognizedSettings): void {
  const config = options.get('sasl.oauthbearer.config') ?? ''
  const query = /(?:^|,)\s*query=(?<query>[^,]+)/.exec(config)?.groups?.['query']?.trim()
  if (query === undefined && !oauth.tokenUrl)
    problems.push('azure_imds needs sasl.oauthbearer.config=query=… with the api-version and the resource.')
  const url = oauth.tokenUrl ?? imdsUrl
  oauth.method = 'managed-identity'
  const separator = url.includes('?') ? '&' : '?'
  oauth.tokenUrl = query === undefined ? url : `${url}${separator}${query}`
}
