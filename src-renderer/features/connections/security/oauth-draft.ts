// The OAUTHBEARER part of the connection dialog: its form state (the draft), its validation, and its conversion to and from saved settings.
import {
  type AssertionSettings,
  defaultAssertionSettings,
  listTokenFiles,
  type OauthMethod,
  type OauthSettings,
} from '../../../../src-main/contract/views/app.ts'
import { dialogTexts } from '../dialog/dialog-texts.ts'
import type { SecretDraft } from '../dialog/secret-draft.ts'
import { oauthTexts } from './oauth-texts.ts'

/** How a token is obtained: from an endpoint with client credentials, by running a command, or by a method such as `refresh-token`. */
export type TokenSource = 'endpoint' | 'command' | OauthMethod

/** The raw input for OAUTHBEARER, except the client id and its secret. */
export interface OauthDraft {
  readonly tokenFrom: TokenSource
  /** The token source of the saved connection. The stored secret is only valid for that source: a password is no refresh token. */
  readonly savedTokenFrom: TokenSource | null
  /** The cloud CLI that the user has agreed to run. Only the user can set this, never a pasted configuration. */
  readonly allowedCommand: TokenSource | null
  /** The local files that the user has agreed to send. Only the user can set this, never a pasted configuration. */
  readonly allowedFiles: readonly string[]
  readonly tokenUrl: string
  readonly urlencodesHeader: boolean
  readonly scope: string
  readonly tokenAudience: string
  /** Comma-separated `name=value` pairs. */
  readonly extensions: string
  /** The trusted certificates for the token endpoint. */
  readonly tokenCaPem: string
  readonly command: string
  /** A file to read the secret from, as an alternative to `oauthSecret`. */
  readonly oauthFile: string
  readonly oauthUser: string
  /** The token, password or key that the source needs. Empty text keeps the stored secret, and `isForgotten` deletes it. */
  readonly oauthSecret: SecretDraft
  readonly assertion: AssertionSettings
}

export function createOauthDraft(
  oauth?: OauthSettings,
): Omit<OauthDraft, 'savedTokenFrom' | 'allowedCommand' | 'allowedFiles' | 'oauthSecret'> {
  return {
    tokenFrom: oauth?.method ?? (oauth?.command ? 'command' : 'endpoint'),
    tokenUrl: oauth?.tokenUrl ?? '',
    urlencodesHeader: oauth?.urlencodesHeader ?? false,
    scope: oauth?.scope ?? '',
    tokenAudience: oauth?.audience ?? '',
    extensions: Object.entries(oauth?.extensions ?? {})
      .map(([name, value]) => `${name}=${value}`)
      .join(', '),
    tokenCaPem: oauth?.caPem ?? '',
    command: oauth?.command ?? '',
    oauthFile: oauth?.file ?? '',
    oauthUser: oauth?.user ?? '',
    assertion: oauth?.assertion ?? defaultAssertionSettings,
  }
}

/**
 * The groups of inputs that only some token sources need:
 * - `endpoint`: the URL of the token endpoint, and its trusted certificates.
 * - `scope`: the options of a token request, which are the scope, the audience and `urlencodesHeader`.
 * - `secret`: the field `oauthSecret`. With `file`, that secret may be read from a file instead.
 * - `assertion`: the claims of a signed JWT.
 */
type InputGroup = 'endpoint' | 'scope' | 'secret' | 'file' | 'assertion'

const inputsBySource: Readonly<Record<TokenSource, readonly InputGroup[]>> = {
  // The client secret is not an `oauthSecret`. It is the connection's password.
  endpoint: ['endpoint', 'scope'],
  'client-assertion': ['endpoint', 'scope', 'secret', 'file', 'assertion'],
  'jwt-bearer': ['endpoint', 'scope', 'secret', 'file', 'assertion'],
  'refresh-token': ['endpoint', 'scope', 'secret', 'file'],
  password: ['endpoint', 'scope', 'secret'],
  'access-token': ['secret', 'file'],
  // The URL of a managed identity contains all of its parameters.
  'managed-identity': ['endpoint'],
  command: [],
  az: [],
  gcloud: [],
}

export const isCloudCli = (source: TokenSource): source is 'az' | 'gcloud' => source === 'az' || source === 'gcloud'
export const usesAssertion = (source: TokenSource): boolean => inputsBySource[source].includes('assertion')
export const usesEndpoint = (source: TokenSource): boolean => inputsBySource[source].includes('endpoint')
export const usesOauthSecret = (source: TokenSource): boolean => inputsBySource[source].includes('secret')
export const usesScope = (source: TokenSource): boolean => inputsBySource[source].includes('scope')
const usesFile = (source: TokenSource): boolean => inputsBySource[source].includes('file')

const trimToNull = (text: string): string | null => text.trim() || null

/** Leaves out the values that the chosen source doesn't use. */
export function buildOauthSettings(draft: OauthDraft): OauthSettings {
  const { tokenFrom: source } = draft
  const forEndpoint = (text: string) => (usesEndpoint(source) ? trimToNull(text) : null)
  const audience = usesScope(source) ? trimToNull(draft.tokenAudience) : null
  const file = usesFile(source) ? trimToNull(draft.oauthFile) : null
  return {
    tokenUrl: forEndpoint(draft.tokenUrl),
    scope: usesScope(source) ? trimToNull(draft.scope) : null,
    caPem: forEndpoint(draft.tokenCaPem),
    command: source === 'command' ? trimToNull(draft.command) : null,
    extensions: Object.fromEntries(parseExtensions(draft.extensions)),
    // These two sources are saved without a `method`. They are told apart by whether there is a `command`.
    ...(source === 'endpoint' || source === 'command' ? {} : { method: source }),
    ...(audience === null ? {} : { audience }),
    ...(file === null ? {} : { file }),
    ...(source === 'password' ? { user: draft.oauthUser.trim() } : {}),
    ...(usesAssertion(source) ? { assertion: draft.assertion } : {}),
    ...(usesScope(source) && draft.urlencodesHeader ? { urlencodesHeader: true } : {}),
  }
}

export const areFilesAllowed = (draft: OauthDraft): boolean =>
  listTokenFiles(buildOauthSettings(draft)).every(name => draft.allowedFiles.includes(name))

/** A pair without `=` has an empty value. */
const parseExtensions = (text: string): (readonly [name: string, value: string])[] =>
  text
    .split(',')
    .filter(pair => pair.trim() !== '')
    .map(pair => [(pair.split('=')[0] ?? '').trim(), pair.split('=').slice(1).join('=').trim()] as const)

type OauthProblems = { -readonly [Field in keyof OauthDraft]?: string }

export function validateOauth(draft: OauthDraft, isSecretStored: boolean): OauthProblems {
  const { tokenFrom: source, oauthSecret } = draft
  const words = dialogTexts.signIn
  const problems: OauthProblems = {}
  // Only the source `endpoint` also accepts a `file:` URL, from which the token is read.
  const urlPattern = source === 'endpoint' ? /^(https?|file):\/\/[^\s#]+$/ : /^https?:\/\/[^\s#]+$/
  if (source === 'command' && draft.command.trim() === '') problems.command = words.commandMissing
  if (usesEndpoint(source) && !urlPattern.test(draft.tokenUrl.trim())) problems.tokenUrl = words.endpointError
  if (isCloudCli(source) && draft.allowedCommand !== source) problems.allowedCommand = oauthTexts.confirmFirst
  if (!areFilesAllowed(draft)) problems.allowedFiles = oauthTexts.confirmFilesFirst
  if (source === 'password' && draft.oauthUser.trim() === '') problems.oauthUser = words.required(words.user)

  const keepsStoredSecret = isSecretStored && !oauthSecret.isForgotten && draft.savedTokenFrom === source
  const hasSecretFile = usesFile(source) && draft.oauthFile.trim() !== ''
  const hasSecret = oauthSecret.text !== '' || keepsStoredSecret || hasSecretFile
  if (usesOauthSecret(source) && !hasSecret)
    problems.oauthSecret = usesFile(source) ? oauthTexts.secretOrFile : words.required(words.password)

  const hasInvalidExtension = parseExtensions(draft.extensions).some(([name, value]) => !/^[A-Za-z]+$/.test(name) || value === '')
  if (hasInvalidExtension) problems.extensions = words.extensionsError
  return problems
}
