// The part of the connection dialog's draft (its raw input) for services that are reached over HTTP: the schema registry, Kafka
// Connect and the AWS Glue Schema Registry.
// Each has functions that create the draft from saved settings, validate it, and build the settings to save. Stored secrets never
// reach the UI, so the draft of a secret has only newly typed `text`, and `isForgotten` if the user wants to delete it.
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import type { ConnectionView, RegistrySettings, GlueSettings } from '../../../../src-main/contract/views/app.ts'
import { dialogTexts } from './dialog-texts.ts'
import type { SecretDraft } from './secret-draft.ts'
import { usesAwsProfile } from '../security/sasl-draft.ts'
import { isInvalidCertificate, isPem } from '../security/tls-draft.ts'

/** The schema registry and Kafka Connect have the same fields, prefixed with these names: `registryUrl` and `connectUrl`, and so on. */
export const services = ['registry', 'connect'] as const
export type Service = (typeof services)[number]

const secretParts = ['Password', 'Token', 'KeyPem', 'ProxyPassword'] as const
export type ServiceTextField = 'Url' | 'Username' | 'CaPem' | 'CertificatePem' | 'ProxyUrl' | 'ProxyUsername'
export type SecretPart = (typeof secretParts)[number]

/** The raw input for both services. `…Url` may contain several addresses. */
type ServiceDraft = Readonly<
  Record<`${Service}${ServiceTextField}`, string> &
    // Whether the server's TLS certificate is verified.
    Record<`${Service}Verify`, boolean> &
    Record<`${Service}${SecretPart}`, SecretDraft>
>

/** The raw input for everything that a connection reaches over HTTP. */
export interface AllServicesDraft extends ServiceDraft, RegistryOauthDraft, GlueDraft {
  readonly registryClientSecret: SecretDraft
  /** For a schema registry in Confluent Cloud. */
  readonly logicalCluster: string
  readonly identityPool: string
}

/** An error message for each field that is invalid. */
type ServiceProblems = { -readonly [Field in keyof AllServicesDraft]?: string }

export const serviceSecrets = (service: Service) => secretParts.map(part => `${service}${part}` as const)

const createServiceFields = (service: Service, settings: RegistrySettings | null | undefined) => ({
  [`${service}Url`]: settings?.url ?? '',
  [`${service}Username`]: settings?.username ?? '',
  [`${service}CaPem`]: settings?.caPem ?? '',
  [`${service}CertificatePem`]: settings?.certificatePem ?? '',
  [`${service}Verify`]: settings?.verify ?? true,
  [`${service}ProxyUrl`]: settings?.proxy?.url ?? '',
  [`${service}ProxyUsername`]: settings?.proxy?.username ?? '',
  ...Object.fromEntries(serviceSecrets(service).map(name => [name, { text: '', isForgotten: false }])),
})

export const createServiceDraft = (view: Partial<Pick<ConnectionView, Service>>): ServiceDraft =>
  ({ ...createServiceFields('registry', view.registry), ...createServiceFields('connect', view.connect) }) as ServiceDraft

const parseUrls = (text: string): string[] => text.split(/[\s,;]+/).filter(url => url !== '')

/** Omits settings that have their default value. */
export function buildServiceSettings(service: Service, draft: AllServicesDraft): InputOf<'connections.add'>['registry'] {
  const urls = parseUrls(draft[`${service}Url`])
  if (urls.length === 0) return null
  const caPem = draft[`${service}CaPem`]
  const certificatePem = draft[`${service}CertificatePem`]
  const proxy = trimToNull(draft[`${service}ProxyUrl`])
  const oauth = service === 'registry' ? buildRegistryOauth(draft) : undefined
  return {
    url: urls.join(','),
    username: trimToNull(draft[`${service}Username`]),
    ...(oauth && { oauth }),
    ...(trimToNull(caPem) === null ? {} : { caPem }),
    ...(trimToNull(certificatePem) === null ? {} : { certificatePem }),
    ...(service === 'registry' && draft.logicalCluster !== '' ? { logicalCluster: draft.logicalCluster } : {}),
    ...(service === 'registry' && draft.identityPool !== '' ? { identityPool: draft.identityPool } : {}),
    ...(draft[`${service}Verify`] ? {} : { verify: false }),
    ...(proxy === null ? {} : { proxy: { url: proxy, username: trimToNull(draft[`${service}ProxyUsername`]) } }),
  }
}

type StoredSecrets = ConnectionView['secretsKept'] | undefined

/** Whether the connection has this secret stored. A private key is listed as `registryKey`, although its field is `registryKeyPem`. */
export const isStored = (storedSecrets: StoredSecrets, service: Service, part: SecretPart): boolean =>
  storedSecrets?.[`${service}${part === 'KeyPem' ? 'Key' : part}`] === true

/** While the keychain has not said which secrets an earlier release saved, none of them counts as missing. */
export const assumeUnlistedSecrets = (storedSecrets: StoredSecrets): StoredSecrets =>
  storedSecrets?.isIncomplete === true
    ? {
        ...storedSecrets,
        password: true,
        key: true,
        oauthSecret: true,
        registryKey: true,
        registryClientSecret: true,
        connectKey: true,
      }
    : storedSecrets

export function validateServices(draft: AllServicesDraft, listedSecrets: StoredSecrets): ServiceProblems {
  const storedSecrets = assumeUnlistedSecrets(listedSecrets)
  return {
    ...validateService('registry', draft, storedSecrets),
    ...validateService('connect', draft, storedSecrets),
    ...validateRegistryOauth(draft, storedSecrets),
    ...validateGlue(draft),
  }
}

/** Such as `https://host:8081/registry`, without credentials, query or fragment. */
const serviceUrlPattern = /^https?:\/\/[^\s/?#@]+(\/[^\s?#]*)?$/
/** Such as `http://proxy:3128`, without credentials, path, query or fragment. */
const proxyUrlPattern = /^https?:\/\/[^\s/?#@]+\/?$/
/** A Glue endpoint has the form of a proxy's URL, and may not be a comma-separated list. */
const glueEndpointPattern = /^https?:\/\/[^\s/?#@,]+\/?$/
/** An OAuth token endpoint may be any HTTP(S) URL without a fragment. */
const tokenUrlPattern = /^https?:\/\/[^\s#]+$/

function validateService(service: Service, draft: AllServicesDraft, storedSecrets: StoredSecrets): ServiceProblems {
  const problems: ServiceProblems = {}
  const urls = parseUrls(draft[`${service}Url`])
  if (urls.length === 0) return problems
  if (!urls.every(url => serviceUrlPattern.test(url))) problems[`${service}Url`] = dialogTexts.service.addressError
  for (const field of [`${service}CaPem`, `${service}CertificatePem`] as const)
    if (isInvalidCertificate(draft[field])) problems[field] = dialogTexts.tls.notPem
  const keyProblem = validatePrivateKey(service, draft, storedSecrets)
  if (keyProblem !== undefined) problems[`${service}KeyPem`] = keyProblem
  const proxyUrl = draft[`${service}ProxyUrl`].trim()
  if (proxyUrl !== '' && !proxyUrlPattern.test(proxyUrl)) problems[`${service}ProxyUrl`] = dialogTexts.service.proxyError
  return problems
}

/** A newly entered key must be PEM. A client certificate needs a key, either a new one or a stored one. */
function validatePrivateKey(service: Service, draft: AllServicesDraft, storedSecrets: StoredSecrets): string | undefined {
  const privateKey = draft[`${service}KeyPem`]
  if (privateKey.text !== '') return isPem(privateKey.text) ? undefined : dialogTexts.tls.notPem
  const hasCertificate = draft[`${service}CertificatePem`].trim() !== ''
  const isKeyStored = isStored(storedSecrets, service, 'KeyPem') && !privateKey.isForgotten
  return hasCertificate && !isKeyStored ? dialogTexts.tls.keyMissing : undefined
}

/** The raw input for the registry's OAuth login, except its secret. An empty endpoint disables it. */
export interface RegistryOauthDraft {
  readonly registryTokenUrl: string
  readonly registryClientId: string
  readonly registryScope: string
}

export const createRegistryOauthDraft = (oauth: RegistrySettings['oauth']): RegistryOauthDraft => ({
  registryTokenUrl: oauth?.tokenUrl ?? '',
  registryClientId: oauth?.clientId ?? '',
  registryScope: oauth?.scope ?? '',
})

function buildRegistryOauth(draft: RegistryOauthDraft): RegistrySettings['oauth'] {
  const tokenUrl = trimToNull(draft.registryTokenUrl)
  return tokenUrl === null
    ? undefined
    : { tokenUrl, clientId: draft.registryClientId.trim(), scope: trimToNull(draft.registryScope) }
}

function validateRegistryOauth(draft: AllServicesDraft, storedSecrets: StoredSecrets): ServiceProblems {
  const oauth = buildRegistryOauth(draft)
  if (oauth === undefined || draft.registryUrl.trim() === '') return {}
  const { required, clientId, clientSecret, endpointError } = dialogTexts.signIn
  const { text, isForgotten } = draft.registryClientSecret
  const hasSecret = text !== '' || (storedSecrets?.registryClientSecret === true && !isForgotten)
  return {
    ...(tokenUrlPattern.test(oauth.tokenUrl) ? {} : { registryTokenUrl: endpointError }),
    ...(oauth.clientId === '' ? { registryClientId: required(clientId) } : {}),
    ...(hasSecret ? {} : { registryClientSecret: required(clientSecret) }),
  }
}

/** The raw input for the AWS Glue Schema Registry. An empty region disables it. */
interface GlueDraft {
  readonly glueRegion: string
  readonly glueCredentials: GlueSettings['credentials']
  readonly glueProfile: string
  readonly glueEndpoint: string
}

export const createGlueDraft = (glue: GlueSettings | null | undefined): GlueDraft => ({
  glueRegion: glue?.region ?? '',
  glueCredentials: glue?.credentials ?? 'default',
  glueProfile: glue?.profile ?? '',
  glueEndpoint: glue?.endpoint ?? '',
})

export function buildGlueSettings({
  glueRegion,
  glueCredentials: credentials,
  glueProfile,
  glueEndpoint,
}: GlueDraft): GlueSettings | null {
  const region = glueRegion.trim()
  const profile = usesAwsProfile(credentials) ? trimToNull(glueProfile) : null
  return region === '' ? null : { region, credentials, profile, endpoint: trimToNull(glueEndpoint) }
}

function validateGlue(draft: GlueDraft): Partial<Record<keyof GlueDraft, string>> {
  const glue = buildGlueSettings(draft)
  if (glue === null) return {}
  const isEndpointValid = glue.endpoint === null || glueEndpointPattern.test(glue.endpoint)
  const isRegionValid = /^[a-z0-9-]{1,50}$/.test(glue.region)
  return {
    ...(isRegionValid ? {} : { glueRegion: dialogTexts.glue.regionError }),
    ...(isEndpointValid ? {} : { glueEndpoint: dialogTexts.glue.endpointError }),
  }
}

const trimToNull = (text: string): string | null => (text.trim() === '' ? null : text.trim())
