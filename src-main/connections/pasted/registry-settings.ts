// Handlers for the address and the login of a schema registry, as Confluent's clients name them. Each handler stores one pasted
// value in the draft of the connection. `resolveRegistryLogin` then completes the login from its credentials source.
// Example: with `basic.auth.credentials.source=SASL_INHERIT`, the registry gets the user and password of the brokers.
import { addressInUrl } from '../registry/client.ts'
import { type RecognizedSettings, type RegistryLoginOptions, type SettingHandler, createSetter } from './connection-draft.ts'

/** Like every handler, this returns a message if the value is invalid, and otherwise undefined. */
const applyUserInfo: SettingHandler = (value, { registry, secrets }, { name }) => {
  const colonIndex = value.indexOf(':')
  const hasUser = colonIndex > 0
  if (!hasUser) return `${name} must look like user:password.`
  registry.username = value.slice(0, colonIndex)
  secrets.registryPassword = value.slice(colonIndex + 1)
  return undefined
}

const storeUrl = createSetter(({ registry }, value) => (registry.url = value))
const storeOption = (name: keyof RegistryLoginOptions): SettingHandler =>
  createSetter(({ registryOptions }, value) => {
    // Java prints unset properties as null.
    if (value !== '' && value !== 'null') registryOptions[name] = value
  })
const storeUser = createSetter(({ registry }, value) => (registry.username = value))
const storePassword = createSetter(({ secrets }, value) => (secrets.registryPassword = value))

export const registrySettings: Readonly<Record<string, SettingHandler>> = {
  'schema.registry.url': storeUrl,
  'schema.registry': storeUrl,
  'basic.auth.user.info': applyUserInfo,
  'basic.auth.credentials.source': storeOption('basicSource'),
  'bearer.auth.credentials.source': storeOption('bearerSource'),
  'bearer.auth.issuer.endpoint.url': storeOption('tokenUrl'),
  'bearer.auth.client.id': storeOption('clientId'),
  'bearer.auth.client.secret': storeOption('clientSecret'),
  'bearer.auth.scope': storeOption('scope'),
  'bearer.auth.token': createSetter(({ secrets }, value) => (secrets.registryToken = value)),
  'bearer.auth.logical.cluster': createSetter(({ registry }, value) => (registry.logicalCluster = value)),
  'bearer.auth.identity.pool.id': createSetter(({ registry }, value) => (registry.identityPool = value)),
  'schema.registry.api.key': storeUser,
  'schema.registry.api.secret': storePassword,
  'schema.registry.username': storeUser,
  'schema.registry.password': storePassword,
  'schema.registry.auth.username': storeUser,
  'schema.registry.auth.password': storePassword,
}

/** Completes the registry's login in the draft. If that is impossible, returns the reason. */
type CredentialsSource = (draft: RecognizedSettings) => string | undefined

/** Moves a user and password out of the URL, as in `https://ada:secret@host`. */
const fromUrl: CredentialsSource = ({ registry, secrets }) => {
  const { url, username, password } = addressInUrl(registry.url ?? '')
  if (username === null) return undefined
  Object.assign(registry, { url, username })
  secrets.registryPassword = password ?? ''
  return undefined
}

/** Reuses the user and password of the brokers. */
const fromSaslPassword: CredentialsSource = ({ registry, security: { mechanism, username }, secrets }) => {
  if (!username || !/^(PLAIN|SCRAM)/.test(mechanism ?? 'PLAIN')) return 'needs a PLAIN or SCRAM user in these settings'
  registry.username = username
  if (secrets.password !== undefined) secrets.registryPassword = secrets.password
  return undefined
}

/** Uses an OAuth token endpoint. As in Confluent's client, the registry's own options take precedence over inherited ones. */
function fromEndpoint(
  draft: RecognizedSettings,
  inheritedOptions: { readonly [Name in keyof RegistryLoginOptions]?: string | null | undefined } = {},
): string | undefined {
  const getOption = (name: keyof RegistryLoginOptions) => draft.registryOptions[name] ?? inheritedOptions[name] ?? null
  const tokenUrl = getOption('tokenUrl')
  const clientId = getOption('clientId')
  const secret = getOption('clientSecret')
  if (tokenUrl === null || !/^https?:/.test(tokenUrl) || clientId === null) return 'needs an HTTP token endpoint and a client id'
  draft.registry.oauth = { tokenUrl, clientId, scope: getOption('scope') }
  if (secret !== null) draft.secrets.registryClientSecret = secret
  return undefined
}

/** Reuses the OAuth client with which the connection authenticates to the brokers. */
const fromSaslEndpoint: CredentialsSource = draft => {
  const { security, secrets, oauth, registry } = draft
  // Client credentials are the default method.
  const usesClientCredentials = security.mechanism === 'OAUTHBEARER' && oauth.method === undefined
  if (!usesClientCredentials) return 'needs OAUTHBEARER with a client id and secret'
  registry.identityPool ??= oauth.extensions?.['identityPoolId']
  return fromEndpoint(draft, {
    tokenUrl: oauth.tokenUrl,
    scope: oauth.scope,
    clientId: security.username,
    clientSecret: secrets.password,
  })
}

/** For sources whose credentials the handlers have already stored. */
const alreadyComplete: CredentialsSource = () => undefined

/** By the kind of authentication and the value of its `credentials.source`. */
const credentialsSources: ReadonlyMap<string, CredentialsSource> = new Map([
  ['basic URL', fromUrl],
  ['basic USER_INFO', alreadyComplete],
  ['basic SASL_INHERIT', fromSaslPassword],
  ['bearer STATIC_TOKEN', alreadyComplete],
  ['bearer OAUTHBEARER', fromEndpoint],
  ['bearer SASL_OAUTHBEARER_INHERIT', fromSaslEndpoint],
])

/** Without a `credentials.source`, any OAuth option implies bearer authentication. Otherwise the URL may contain a user. */
function chooseSource({ basicSource, bearerSource, ...oauthOptions }: RegistryLoginOptions): {
  kind: 'basic' | 'bearer'
  source: string
} {
  if (bearerSource !== undefined) return { kind: 'bearer', source: bearerSource.toUpperCase() }
  if (basicSource !== undefined) return { kind: 'basic', source: basicSource.toUpperCase() }
  return Object.keys(oauthOptions).length > 0 ? { kind: 'bearer', source: 'OAUTHBEARER' } : { kind: 'basic', source: 'URL' }
}

/** Applies the `credentials.source` of Confluent's clients. */
export function resolveRegistryLogin(draft: RecognizedSettings): void {
  const { registryOptions, registry, warnings } = draft
  const { kind, source } = chooseSource(registryOptions)
  const resolve = credentialsSources.get(`${kind} ${source}`)
  const problem = resolve === undefined ? 'is not supported' : resolve(draft)
  if (problem !== undefined)
    warnings.push(`${kind}.auth.credentials.source=${source} ${problem}: enter the registry’s credentials.`)
  else if (kind === 'bearer') {
    // Remove any basic credentials, because they would take precedence over the bearer token.
    delete registry.username
    delete draft.secrets.registryPassword
  }
}
