import type { InputOf } from '../../../src-main/contract/contract.ts'
import type { ConnectionSecurity, ConnectionView } from '../../../src-main/contract/views/app.ts'
import { routeSecretNames } from '../../../src-main/contract/views/route.ts'
import { dialogTexts } from './dialog-texts.ts'
import { type GlueDraft, glueDraftOf, glueOf } from './glue-draft.ts'
import { type RouteDraft, routeDraftOf, routeOf, routeProblems, type RouteProblems, usedRouteSecrets } from './route-draft.ts'
import { serviceDraftOf, serviceOf, serviceProblems, services, serviceSecrets, type ServiceDraft } from './service-draft.ts'
import { blankSignIn, needsPassword, signInDraftOf, signInProblems, signInSettings, type SignInDraft } from './sign-in-draft.ts'
import { texts } from './texts.ts'

const { signIn, tls } = dialogTexts

export type Protocol = ConnectionSecurity['protocol']
export type Mechanism = NonNullable<ConnectionSecurity['mechanism']>

/** The fields of the dialog, as typed. */
export interface Draft extends SignInDraft, ServiceDraft, GlueDraft, RouteDraft {
  readonly name: string
  readonly bootstrap: string
  readonly protocol: Protocol
  readonly mechanism: Mechanism
  readonly username: string
  readonly caPem: string
  readonly certificatePem: string
  readonly serverName: string
  readonly verify: boolean
  readonly verifyName: boolean
  readonly colour: string | null
  readonly readOnly: boolean
  readonly password: SecretDraft
  readonly keyPem: SecretDraft
  /** Decrypts the private key that was typed. It is not stored. */
  readonly keyPassword: string
  readonly sessionToken: SecretDraft
  /** For a registry in Confluent Cloud. */
  readonly logicalCluster: string
  readonly identityPool: string
}

/** Stored secrets are never shown. An empty text keeps the stored one, `isForgotten` deletes it. */
export interface SecretDraft {
  readonly text: string
  readonly isForgotten: boolean
}

type DraftField = keyof Draft
export type DraftProblems = Partial<Record<DraftField, string>> & RouteProblems

const noSecret: SecretDraft = { text: '', isForgotten: false }

export const blankDraft: Draft = {
  ...blankSignIn,
  ...serviceDraftOf({}),
  ...glueDraftOf(null),
  ...routeDraftOf(null),
  name: '',
  bootstrap: '',
  protocol: 'plaintext',
  mechanism: 'PLAIN',
  username: '',
  caPem: '',
  certificatePem: '',
  serverName: '',
  verify: true,
  verifyName: true,
  colour: null,
  readOnly: true,
  password: noSecret,
  keyPem: noSecret,
  keyPassword: '',
  sessionToken: noSecret,
  logicalCluster: '',
  identityPool: '',
}

export function connectionDraftOf(view: ConnectionView): Draft {
  const { security } = view
  return {
    ...blankDraft,
    name: view.name,
    bootstrap: view.bootstrap.join(', '),
    colour: view.colour,
    readOnly: view.readOnly,
    logicalCluster: view.registry?.logicalCluster ?? '',
    identityPool: view.registry?.identityPool ?? '',
    protocol: security?.protocol ?? 'plaintext',
    mechanism: security?.mechanism ?? 'PLAIN',
    username: security?.username ?? '',
    caPem: security?.caPem ?? '',
    certificatePem: security?.certificatePem ?? '',
    serverName: security?.serverName ?? '',
    verify: security?.verify ?? true,
    verifyName: security?.verifyName ?? true,
    ...signInDraftOf(security ?? {}),
    ...serviceDraftOf(view),
    ...glueDraftOf(view.glue),
    ...routeDraftOf(view.route),
  }
}

export const draftUsesTls = (draft: Pick<Draft, 'protocol'>): boolean => draft.protocol === 'tls' || draft.protocol === 'sasl-tls'
export const draftUsesSasl = (draft: Pick<Draft, 'protocol'>): boolean =>
  draft.protocol === 'sasl-plaintext' || draft.protocol === 'sasl-tls'

/** Splits a list of addresses at line breaks, commas and blanks. Drops listener names before `://`, which Kafka's tools print. */
export const addressesIn = (text: string): string[] =>
  text
    .split(/[\s,;]+/)
    .filter(part => part !== '')
    .map(part => part.replace(/^[A-Za-z][A-Za-z0-9_]*:\/\//, ''))

const hostAndPort = /^(\[[0-9A-Fa-f:.]+\]|[^\s:,/]+):(\d{1,5})$/
const pemStart = /-----BEGIN [A-Z0-9 ]+-----/

/** What is wrong with the draft, by field. Secrets that are already stored need not be typed again. */
export function draftProblemsOf(draft: Draft, kept: ConnectionView['secretsKept'] | undefined): DraftProblems {
  const problems: { [Field in DraftField]?: string } = {}
  const bootstrap = bootstrapProblem(draft.bootstrap)
  if (bootstrap !== undefined) problems.bootstrap = bootstrap
  if (draftUsesSasl(draft) && needsPassword(draft)) {
    const { user, password } = credentialWords(draft.mechanism)
    if (draft.username === '') problems.username = signIn.required(user)
    const isKept = kept?.password === true && !draft.password.isForgotten
    if (draft.password.text === '' && !isKept) problems.password = signIn.required(password)
  }
  if (draftUsesSasl(draft)) Object.assign(problems, signInProblems(draft))
  if (draftUsesTls(draft)) Object.assign(problems, pemProblems(draft, kept?.key === true && !draft.keyPem.isForgotten))
  return { ...problems, ...routeProblems(draft), ...serviceProblems(draft, kept) }
}

/** The labels of the two credential fields, which depend on the mechanism. */
export function credentialWords(mechanism: Mechanism): { readonly user: string; readonly password: string } {
  if (mechanism === 'OAUTHBEARER') return { user: signIn.clientId, password: signIn.clientSecret }
  return mechanism === 'AWS_MSK_IAM'
    ? { user: signIn.accessKey, password: signIn.secretAccessKey }
    : { user: signIn.user, password: signIn.password }
}

const isEncrypted = (pem: string): boolean => /BEGIN ENCRYPTED PRIVATE KEY|Proc-Type:\s*4,ENCRYPTED/.test(pem)
export const needsKeyPassword = (draft: Draft): boolean => draftUsesTls(draft) && isEncrypted(draft.keyPem.text)

function bootstrapProblem(text: string): string | undefined {
  const addresses = addressesIn(text)
  if (addresses.length === 0) return texts.bootstrapMissing
  const bad = addresses.find(address => {
    const port = Number(hostAndPort.exec(address)?.[2] ?? 0)
    return port < 1 || port > 65_535
  })
  return bad === undefined ? undefined : texts.bootstrapError(bad)
}

function pemProblems(draft: Draft, isKeyKept: boolean): DraftProblems {
  const problems: { [Field in DraftField]?: string } = {}
  const text = tls.notPem
  if (draft.caPem !== '' && !pemStart.test(draft.caPem)) problems.caPem = text
  if (draft.certificatePem !== '' && !pemStart.test(draft.certificatePem)) problems.certificatePem = text
  if (draft.keyPem.text !== '' && !pemStart.test(draft.keyPem.text)) problems.keyPem = text
  else if (draft.certificatePem !== '' && draft.keyPem.text === '' && !isKeyKept) problems.keyPem = tls.keyMissing
  if (needsKeyPassword(draft) && draft.keyPassword === '') problems.keyPassword = tls.keyPasswordMissing
  return problems
}

type SecurityInput = NonNullable<InputOf<'connections.add'>['security']>
type SecretsInput = NonNullable<InputOf<'connections.add'>['secrets']>

function securityOf(draft: Draft): SecurityInput | null {
  if (draft.protocol === 'plaintext') return null
  const isTls = draftUsesTls(draft)
  const isSasl = draftUsesSasl(draft)
  return {
    protocol: draft.protocol,
    mechanism: isSasl ? draft.mechanism : null,
    username: isSasl && needsPassword(draft) ? draft.username : null,
    caPem: isTls ? orNull(draft.caPem) : null,
    certificatePem: isTls ? orNull(draft.certificatePem) : null,
    serverName: isTls ? orNull(draft.serverName.trim()) : null,
    verify: isTls ? draft.verify : true,
    ...(isTls && !draft.verifyName ? { verifyName: false } : {}),
    ...(isSasl ? signInSettings(draft) : {}),
  }
}

/** Contains only secrets that change; null deletes one. Secrets that the chosen protocol does not use are left out. */
export function secretsOf(draft: Draft): SecretsInput | null {
  const secrets: { [Name in keyof SecretsInput]: SecretsInput[Name] } = {}
  const isUsed: Partial<Record<DraftField, boolean>> = {
    password: draftUsesSasl(draft) && needsPassword(draft),
    keyPem: draftUsesTls(draft),
    ...Object.fromEntries(
      services.flatMap(it => serviceSecrets(it).map(name => [name, draft[`${it}Url`].trim() !== ''] as const)),
    ),
    sessionToken: draft.mechanism === 'AWS_MSK_IAM' && draft.awsCredentials === 'keys',
    ...Object.fromEntries(usedRouteSecrets(draft).map(name => [name, true])),
  }
  for (const name of ['password', 'keyPem', 'sessionToken', ...services.flatMap(serviceSecrets), ...routeSecretNames] as const) {
    const { text, isForgotten } = draft[name]
    if (text !== '' && isUsed[name]) secrets[name] = text
    else if (isForgotten) secrets[name] = null
  }
  if (typeof secrets.keyPem === 'string' && needsKeyPassword(draft)) secrets.keyPassword = draft.keyPassword
  return Object.keys(secrets).length === 0 ? null : secrets
}

/** A connection without a name gets its first address as its name. */
const nameOf = (draft: Draft): string => (draft.name.trim() || (addressesIn(draft.bootstrap)[0] ?? '')).slice(0, 100)

const servicesOf = (draft: Draft) => ({
  registry: serviceOf('registry', draft),
  connect: serviceOf('connect', draft),
  glue: glueOf(draft),
})

export const additionOf = (draft: Draft): InputOf<'connections.add'> => ({
  name: nameOf(draft),
  bootstrap: addressesIn(draft.bootstrap),
  colour: draft.colour,
  readOnly: draft.readOnly,
  security: securityOf(draft),
  secrets: secretsOf(draft),
  route: routeOf(draft),
  ...servicesOf(draft),
})

/** The local cluster has fixed addresses. Of a directory, only name and colour can change. */
export function changeOf(draft: Draft, view: ConnectionView): InputOf<'connections.update'> {
  const secrets = secretsOf(draft)
  const appearance = { connection: view.id, name: nameOf(draft), colour: draft.colour }
  if (view.kind === 'directory') return appearance
  const shared = { ...appearance, ...servicesOf(draft), ...(secrets === null ? {} : { secrets }) }
  if (view.kind === 'local') return shared
  return {
    ...shared,
    bootstrap: addressesIn(draft.bootstrap),
    security: securityOf(draft),
    route: routeOf(draft),
    readOnly: draft.readOnly,
  }
}

export const testOf = (draft: Draft, connection: string | null): InputOf<'connections.test'> => ({
  bootstrap: addressesIn(draft.bootstrap),
  security: securityOf(draft),
  secrets: secretsOf(draft),
  connection,
  route: routeOf(draft),
  ...servicesOf(draft),
})

const orNull = (text: string): string | null => (text.trim() === '' ? null : text)
