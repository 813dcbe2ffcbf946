// Handlers for the address and the login of a schema registry, as Confluent's clients name them.
import { addressInUrl } from '../registry/client.ts'
import { type ConnectionDraft, type SettingHandler, storing } from './connection-draft.ts'

const applyUserInfo: SettingHandler = (value, { registry, secrets }, { name }) => {
  const at = value.indexOf(':')
  if (at < 1) return `${name} must look like user:password.`
  registry.username = value.slice(0, at)
  secrets.registryPassword = value.slice(at + 1)
  return undefined
}

const url = storing(({ registry }, value) => (registry.url = value))
const storeOption = (name: string): SettingHandler =>
  storing(({ registryOptions }, value) => {
    // Java prints unset properties as null.
    if (value !== '' && value !== 'null') registryOptions.set(name, value)
  })
const user = storing(({ registry }, value) => (registry.username = value))
const password = storing(({ secrets }, value) => (secrets.registryPassword = value))

export const registrySettings: Readonly<Record<string, SettingHandler>> = {
  'schema.registry.url': url,
  'schema.registry': url,
  'basic.auth.user.info': applyUserInfo,
  'basic.auth.credentials.source': storeOption('basic'),
  'bearer.auth.credentials.source': storeOption('bearer'),
  'bearer.auth.issuer.endpoint.url': storeOption('tokenUrl'),
  'bearer.auth.client.id': storeOption('clientId'),
  'bearer.auth.client.secret': storeOption('clientSecret'),
  'bearer.auth.scope': storeOption('scope'),
  'bearer.auth.token': storing(({ secrets }, value) => (secrets.registryToken = value)),
  'bearer.auth.logical.cluster': storing(({ registry }, value) => (registry.logicalCluster = value)),
  'bearer.auth.identity.pool.id': storing(({ registry }, value) => (registry.identityPool = value)),
  'schema.registry.api.key': user,
  'schema.registry.api.secret': password,
  'schema.registry.username': user,
  'schema.registry.password': password,
  'schema.registry.auth.username': user,
  'schema.registry.auth.password': password,
}

/** Completes the registry's login in the draft. If that is impossible, returns the reason. */
type CredentialsSource = (draft: ConnectionDraft) => string | undefined

const fromUrl: CredentialsSource = ({ registry, secrets }) => {
  const { url: address, username, password: secret } = addressInUrl(registry.url ?? '')
  if (username === null) return undefined
  Object.assign(registry, { url: address, username })
  secrets.registryPassword = secret ?? ''
  return undefined
}

const fromSaslPassword: CredentialsSource = ({ registry, security: { mechanism, username }, secrets }) => {
  if (!username || !/^(PLAIN|SCRAM)/.test(mechanism ?? 'PLAIN')) return 'needs a PLAIN or SCRAM user in these settings'
  registry.username = username
  if (secrets.password !== undefined) secrets.registryPassword = secrets.password
  return undefined
}

/** As in Confluent's client, the registry's own options take precedence over the `inherited` ones. */
function fromEndpoint(
  draft: ConnectionDraft,
  inherited: Readonly<Record<string, string | null | undefined>> = {},
): string | undefined {
  const get = (name: string) => draft.registryOptions.get(name) ?? inherited[name] ?? null
  const tokenUrl = get('tokenUrl')
  const clientId = get('clientId')
  const secret = get('clientSecret')
  if (tokenUrl === null || !/^https?:/.test(tokenUrl) || clientId === null) return 'needs an HTTP token endpoint and a client id'
  draft.registry.oauth = { tokenUrl, clientId, scope: get('scope') }
  if (secret !== null) draft.secrets.registryClientSecret = secret
  return undefined
}

const fromSaslEndpoint: CredentialsSource = draft => {
  const { security, secrets, oauth, registry } = draft
  if (security.mechanism !== 'OAUTHBEARER' || oauth.method !== undefined) return 'needs OAUTHBEARER with a client id and secret'
  registry.identityPool ??= oauth.extensions?.['identityPoolId']
  return fromEndpoint(draft, {
    tokenUrl: oauth.tokenUrl,
    scope: oauth.scope,
    clientId: security.username,
    clientSecret: secrets.password,
  })
}

const credentialsSources: ReadonlyMap<string, CredentialsSource> = new Map([
  ['basic URL', fromUrl],
  ['basic USER_INFO', () => undefined],
  ['basic SASL_INHERIT', fromSaslPassword],
  ['bearer STATIC_TOKEN', () => undefined],
  ['bearer OAUTHBEARER', fromEndpoint],
  ['bearer SASL_OAUTHBEARER_INHERIT', fromSaslEndpoint],
])

/** Applies the `credentials.source` of Confluent's clients. Without one, the settings that are present decide. */
export function resolveRegistryLogin(draft: ConnectionDraft): void {
  const { registryOptions: options, registry, warnings } = draft
  const hasOnlyBearerOptions = options.size > 0 && !options.has('basic')
  const kind = options.has('bearer') || hasOnlyBearerOptions ? 'bearer' : 'basic'
  const defaultSource = kind === 'bearer' ? 'OAUTHBEARER' : 'URL'
  const source = options.get(kind)?.toUpperCase() ?? defaultSource
  const resolve = credentialsSources.get(`${kind} ${source}`)
  const problem = resolve === undefined ? 'is not supported' : resolve(draft)
  if (problem !== undefined)
    warnings.push(`${kind}.auth.credentials.source=${source} ${problem}: enter the registry’s credentials.`)
  else if (kind === 'bearer') {
    // A user would take precedence over the token.
    delete registry.username
    delete draft.secrets.registryPassword
  }
}
