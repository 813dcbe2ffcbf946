// A user can create a connection by pasting a client's configuration, which is read into a `ConnectionDraft`. This file collects the
// OAuth settings of Kafka, Strimzi, librdkafka and Azure, and derives from them how to get a token. This takes two steps,
// because the meaning of an option depends on the others:
// 1. The handlers in `oauthSettings` only store each pasted option in `draft.oauthOptions`.
// 2. `resolveOauth` reads those options. It and its helpers write their results into the draft, and add errors to `draft.problems`.
// Example: Strimzi's `oauth.token.endpoint.uri` and `oauth.refresh.token` result in the mechanism OAUTHBEARER, `oauth.tokenUrl`,
// and the method `refresh-token`. An undefined `oauth.method` means the default, which is client credentials.
import type { OauthMethod } from '../../../contract/views/app.ts'
import { type RecognizedSettings, type SettingHandler, createSetter } from '../connection-draft.ts'
import { isCloudHost, isEventHubsHost, resolveAzureImds, resolveCloudOauth } from './cloud-oauth.ts'
import { assertionOptionPrefix, resolveOauthAssertion } from './oauth-assertion.ts'

const optionNames = [
  // Strimzi reads these from JAAS options, system properties and environment variables.
  ...`token.endpoint.uri client.id client.secret scope audience access.token access.token.location refresh.token refresh.token.location
    password.grant.username password.grant.password client.assertion client.assertion.location client.assertion.type
    client.credentials.grant.type ssl.truststore.location ssl.truststore.password ssl.truststore.certificates`
    .split(/\s+/)
    .map(name => `oauth.${name}`),
  // The Java client and librdkafka have these below `sasl.oauthbearer.assertion.`.
  ...`algorithm file private.key.file private.key.pem private.key.passphrase template.file jwt.template.file
    claim.iss claim.sub claim.aud claim.exp.seconds claim.nbf.seconds claim.jti.include`
    .split(/\s+/)
    .map(name => `${assertionOptionPrefix}${name}`),
  'sasl.oauthbearer.jwt.retriever.class',
  'sasl.oauthbearer.grant.type',
  'sasl.oauthbearer.metadata.authentication.type',
  'sasl.oauthbearer.config',
  'https.ca.location',
  'azure.credential.client.id',
  'azure.credential.client.secret',
  'azure.credential.client.certificate.path',
  'azure.credential.managed.identity.enabled',
  'azure.profile.tenant.id',
]

const storeOption = (name: string): SettingHandler =>
  createSetter(({ oauthOptions }, value) => {
    // Java prints unset properties as null.
    if (value !== '' && value !== 'null') oauthOptions.set(name, value)
  })

export const oauthSettings: Readonly<Record<string, SettingHandler>> = {
  ...Object.fromEntries(optionNames.map(name => [name, storeOption(name)])),
  // The environment variables of Azure's SDKs.
  'azure.client.id': storeOption('azure.credential.client.id'),
  'azure.client.secret': storeOption('azure.credential.client.secret'),
  'azure.tenant.id': storeOption('azure.profile.tenant.id'),
}

/** Decides where tokens come from. An application's OAuth settings for other services are ignored if Kafka uses another mechanism. */
export async function resolveOauth(draft: RecognizedSettings): Promise<void> {
  const { security } = draft
  const brokerHost = draft.bootstrap?.[0]?.replace(/:\d+$/, '') ?? ''
  inferMechanism(draft, brokerHost)
  // A text without a mechanism or a user may be meant to complete a saved OAuth connection, so its options are resolved too.
  const hasNoLogin = security.mechanism === undefined && security.username === undefined
  if (security.mechanism === 'OAUTHBEARER' || hasNoLogin) await resolveTokenSource(draft, brokerHost)
  checkCallbackHandler(draft)
}

const hasAzureOptions = ({ oauthOptions }: RecognizedSettings): boolean =>
  [...oauthOptions.keys()].some(name => name.startsWith('azure.'))

/** Spring Cloud Azure sets the protocol and the mechanism by itself, and Strimzi's token endpoint implies the mechanism. */
function inferMechanism(draft: RecognizedSettings, host: string): void {
  const { security, oauthOptions } = draft
  if (security.username !== undefined) return
  if (hasAzureOptions(draft) && isEventHubsHost(host)) {
    security.mechanism ??= 'OAUTHBEARER'
    security.protocol ??= 'sasl-tls'
  }
  if (oauthOptions.has('oauth.token.endpoint.uri')) security.mechanism ??= 'OAUTHBEARER'
}

/** Tries each client's way of configuring a token source. If the text uses none, checks whether the cluster is on Google Cloud or Azure. */
async function resolveTokenSource(draft: RecognizedSettings, host: string): Promise<void> {
  const { oauth, oauthOptions, problems } = draft
  resolveEndpoint(draft)
  resolveStrimziMethod(draft)
  // The Java client and librdkafka can sign in with an assertion, which is a signed JWT.
  await resolveOauthAssertion(draft)
  problems.push(...findUnsupported(oauthOptions))
  resolveLibrdkafkaConfig(draft, host)
  const hasTokenSource = Boolean(oauth.tokenUrl) || oauth.method !== undefined
  if (!hasTokenSource) resolveCloudOauth(draft, host)
}

/** Copies the token endpoint, the client's credentials and the trusted certificates from the options to their fields. */
function resolveEndpoint({ security, secrets, oauth, oauthOptions: options, tokenTrustStore }: RecognizedSettings): void {
  const copyOption = (name: string, set: (value: string) => void): void => {
    const value = options.get(name)
    if (value !== undefined) set(value)
  }
  copyOption('oauth.token.endpoint.uri', value => (oauth.tokenUrl = value))
  copyOption('oauth.client.id', value => (security.username = value))
  copyOption('oauth.client.secret', value => (secrets.password = value))
  copyOption('oauth.scope', value => (oauth.scope = value))
  copyOption('oauth.audience', value => (oauth.audience = value))
  copyOption('oauth.ssl.truststore.certificates', value => (oauth.caPem = value))
  copyOption('oauth.ssl.truststore.location', value => (tokenTrustStore.path = value))
  copyOption('oauth.ssl.truststore.password', value => (tokenTrustStore.password = value))
  // `probe` means the system's certificates.
  if (options.get('https.ca.location') !== 'probe') copyOption('https.ca.location', value => (tokenTrustStore.path = value))
}

/** The ways to get a token, in the order in which Strimzi's handler prefers them, each with the option that selects it. */
const strimziMethods: readonly { readonly method: OauthMethod; readonly name: string }[] = [
  { method: 'access-token', name: 'oauth.access.token' },
  { method: 'refresh-token', name: 'oauth.refresh.token' },
  { method: 'password', name: 'oauth.password.grant.password' },
  { method: 'client-assertion', name: 'oauth.client.assertion' },
]

/** Each of Strimzi's secrets is either in the option itself, or in a file that the option with the suffix `.location` names. */
function resolveStrimziMethod({ oauth, secrets, oauthOptions: options }: RecognizedSettings): void {
  const selectedMethod = strimziMethods.find(({ name }) => options.has(name) || options.has(`${name}.location`))
  if (selectedMethod === undefined) return
  const { method, name } = selectedMethod
  // A client secret takes precedence over an assertion.
  if (method === 'client-assertion' && secrets.password !== undefined) return
  oauth.method = method
  const file = options.get(`${name}.location`)
  if (file === undefined) secrets.oauthSecret = options.get(name) ?? ''
  else oauth.file = file
  if (method === 'password') oauth.user = options.get('oauth.password.grant.username')
}

/** Options that select an implementation or a grant, each with the values that are supported. */
const supportedValues: Readonly<Record<string, RegExp>> = {
  'sasl.oauthbearer.jwt.retriever.class': /\.(Default|ClientCredentials|JwtBearer|File)JwtRetriever$/,
  'sasl.oauthbearer.grant.type': /client.?credentials$|jwt.?bearer$/i,
  'sasl.oauthbearer.metadata.authentication.type': /(none|azure_imds)$/i,
  'oauth.client.credentials.grant.type': /^client_credentials$/,
  'oauth.client.assertion.type': /:jwt-bearer$/,
}

const findUnsupported = (options: ReadonlyMap<string, string>): string[] =>
  [...options]
    .filter(([name, value]) => Object.hasOwn(supportedValues, name) && supportedValues[name]?.test(value) === false)
    .map(([name, value]) => `${name}=${value} is not supported. Enter a command that prints a token instead.`)

/** librdkafka passes `sasl.oauthbearer.config` either to Azure's instance metadata service or to a callback of the application. */
function resolveLibrdkafkaConfig(draft: RecognizedSettings, host: string): void {
  const { oauth, oauthOptions, problems } = draft
  const metadataService = oauthOptions.get('sasl.oauthbearer.metadata.authentication.type') ?? ''
  if (/azure_imds$/i.test(metadataService)) {
    resolveAzureImds(draft)
    return
  }
  // The application's callback cannot be run here. It is not needed if tokens come from an endpoint, or from the login to a cloud.
  const canReplaceCallback = Boolean(oauth.tokenUrl) || isCloudHost(host)
  if (oauthOptions.has('sasl.oauthbearer.config') && !canReplaceCallback)
    problems.push(
      'sasl.oauthbearer.config is meant for a callback of the application. Enter a command that prints a token instead.',
    )
}

const standardCallbackClass = /(?:OAuthBearerLogin|JaasClientOauthLogin)CallbackHandler$/

/** An application's own callback class cannot be run here, so it is a problem unless a cloud login replaces it. */
function checkCallbackHandler(draft: RecognizedSettings): void {
  const { oauth, callbackHandlerClass: handler, problems } = draft
  if (handler === undefined || standardCallbackClass.test(handler)) return
  const usesCloudCli = oauth.method === 'az' || oauth.method === 'gcloud'
  const usesAzureEndpoint = hasAzureOptions(draft) && Boolean(oauth.tokenUrl)
  if (!usesCloudCli && !usesAzureEndpoint) problems.push(`The class ${handler} is not supported.`)
}
