import type { PastedConnection, SettingSource } from '../../contract/views/pasted.ts'
import { tidyPem } from '../../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { type ConnectionDraft, emptyDraft, type NamedFile, type Setting } from './connection-draft.ts'
import { readSettingsText } from './settings-text.ts'
import { readJaasFile } from './java-options.ts'
import { resolveKerberos } from './kerberos-settings.ts'
import { resolveOauth } from './oauth-settings.ts'
import { resolveRegistryLogin } from './registry-settings.ts'
import { type PastedClusterSettings, separateRepeatedAddresses, splitByCluster } from './cluster-settings.ts'
import { removeConflicts } from './setting-conflicts.ts'
import { applyTlsSwitch } from './tls-settings.ts'
import { describeSetting, isJavaProperty, type KnownSetting, lookUpSetting } from './setting-names.ts'
import { findUnreadable, isPublic, runsIntoSecret } from './preview-secrets.ts'
import { selectInScope } from './setting-scope.ts'
import { reportUnusedLogin } from './unused-login.ts'
import { findUnresolved, resolveVariables } from './variables.ts'
import { badInput, toFailure } from '../../base/failures.ts'
import { readKeyStore, type StoreContents } from '../key-store.ts'

/** Reads a file on this computer. Rejects if that fails. */
type ReadFile = (path: string) => Promise<Uint8Array>

/**
 * Reads the files that the settings refer to, as the original client would. A file that cannot be read is added to the problems.
 * Returns the passwords that such files need.
 */
async function readNamedFiles(draft: ConnectionDraft, readFile: ReadFile): Promise<readonly string[]> {
  const { security, secrets, problems } = draft
  const passwords: string[] = []
  const open = async (file: NamedFile, use: (contents: StoreContents) => void): Promise<void> => {
    const { path, password = null, keyPassword = null } = file
    if (path === undefined) return
    try {
      use(await readKeyStore(await readFile(path), password, keyPassword))
    } catch (error) {
      passwords.push(...[password, keyPassword].filter(it => it !== null))
      problems.push(
        `The file ${path} cannot be read: ${toFailure(error).message}. Choose it with “Read a key store or PEM file”.`,
      )
    }
  }
  const trust = ({ trusted, chain }: StoreContents): void => {
    security.caPem = [...trusted, ...chain].join('')
  }
  await open(draft.trustStore, trust)
  await open(draft.caFile, trust)
  await open(draft.tokenTrustStore, ({ trusted, chain }) => {
    draft.oauth.caPem = [...trusted, ...chain].join('')
  })
  await open(draft.keyStore, ({ chain, keyPem }) => {
    if (keyPem === null || chain.length === 0) throw badInput('it does not contain a private key with its certificate')
    security.certificatePem = chain.join('')
    secrets.keyPem = keyPem
  })
  await open(draft.certificateFile, ({ trusted, chain }) => {
    security.certificatePem = [...chain, ...trusted].join('')
  })
  await open({ ...draft.keyFile, keyPassword: draft.keyStore.keyPassword ?? '' }, ({ keyPem }) => {
    if (keyPem === null) throw badInput('it does not contain a private key')
    secrets.keyPem = keyPem
  })
  return [...new Set(passwords.filter(it => it !== ''))]
}

/** In a properties file or a list of variables, the last value of a name wins. */
const withoutOverridden = (settings: readonly Setting[]): readonly Setting[] => [
  ...new Map(settings.map(it => [it.paragraph === undefined ? it : `${it.section} ${it.subject} ${it.name}`, it])).values(),
]

/** In a file without sections, Kafka's tools use `bootstrap.servers` and ignore addresses with a prefix, such as an interceptor's. */
function findMainCluster(clusters: readonly PastedClusterSettings[]): string | undefined {
  const isFlat = clusters.every(({ settings }) => settings.every(it => (it.section ?? it.subject) === undefined))
  return isFlat ? clusters.find(({ settings }) => settings.some(it => it.name === 'bootstrap.servers'))?.name : undefined
}

const namesMax = 1_000
/** Separating clusters compares each with every other. */
const addressesMax = 200

/**
 * Converts client settings in any common format into a connection. Referenced files are read with `readFile`. If the text describes
 * several clusters, only one is used: `chosen`, or the first. With `isOneFile`, the rules of Kafka's tools apply to Java's own
 * property names: the last value wins, and `$` is an ordinary character.
 */
export async function readConnection(
  text: string,
  readFile: ReadFile,
  chosen?: string,
  isOneFile = false,
): Promise<PastedConnection> {
  const { form, settings: written, problem: syntaxProblem, warnings = [] } = await readSettingsText(text)
  // Invalid YAML has lost its nesting, so any `password` would seem to be next to the address.
  const all = syntaxProblem === undefined ? written : written.filter(isJavaProperty)
  if (all.filter(it => lookUpSetting(it)?.kind === 'address').length > addressesMax)
    throw badInput(`the text has more than ${addressesMax} Kafka addresses: use only the settings of one cluster`)
  const followsJavaRules = (setting: Setting): boolean => isOneFile && isJavaProperty(setting)
  const clusters = splitByCluster(
    resolveVariables(isOneFile ? withoutOverridden(all) : separateRepeatedAddresses(all), followsJavaRules),
  )
  const wanted = chosen ?? (isOneFile ? findMainCluster(clusters) : undefined)
  const { name: cluster, settings } = clusters.find(({ name }) => name === wanted) ?? (clusters[0] as PastedClusterSettings)
  const draft = emptyDraft()
  // Commands stop at any problem, and Kafka's tools accept such a file as properties.
  if (syntaxProblem !== undefined && !isOneFile) draft.problems.push(syntaxProblem)
  const others = clusters.filter(({ name }) => name !== cluster).map(({ name }) => name)
  if (others.length > 0 && wanted === undefined)
    draft.problems.push(`These are the settings of ${cluster} only. The text also has ${others.join(', ')}.`)
  const scope = selectInScope(settings, followsJavaRules)
  const sources = applySettings(scope.settings, draft, followsJavaRules).slice(0, namesMax)
  applyHostAndPort(draft)
  await readJaasFile(draft, readFile)
  await resolveOauth(draft)
  const unreadable = findUnreadable([...new Set([...all, ...scope.unknown])], text)
  draft.warnings.push(...warnings)
  reportUnusedLogin(draft, { text, written, unreadable, unused: scope.unused })
  const storePasswords = await readNamedFiles(draft, readFile)
  const kerberos = resolveKerberos(draft)
  checkTlsHints(draft, scope.tlsHints)
  inferProtocol(draft)
  resolveRegistryLogin(draft)
  if (!isOneFile) draft.problems.push(...findUnusedTls(draft), ...draft.warnings)
  return {
    form,
    ...buildConnection(draft, kerberos),
    taken: sources.map(({ name }) => name),
    sources,
    problems: [...new Set(draft.problems)].slice(0, namesMax),
    withoutEffect: listNames(scope.withoutEffect, unreadable),
    unknown: listNames(scope.unknown, unreadable),
    outOfScope: listNames(scope.outOfScope, unreadable),
    storePasswords,
    ...(isOneFile ? { warnings: draft.warnings } : {}),
    ...(clusters.length > 1 && wanted === chosen ? { clusters: clusters.map(({ name }) => name) } : {}),
  }
}

/** Applies the settings that are usable, and reports the others. Returns where the applied ones came from. */
function applySettings(
  settings: readonly KnownSetting[],
  draft: ConnectionDraft,
  followsJavaRules: (setting: Setting) => boolean,
): SettingSource[] {
  const usable: KnownSetting[] = []
  for (const known of settings) {
    const problem = findUnresolved(known.setting, followsJavaRules(known.setting)) ?? findRunOn(known)
    if (problem === undefined) usable.push(known)
    else draft.problems.push(problem)
  }
  const sources: SettingSource[] = []
  for (const { setting, known, take } of removeConflicts(usable, followsJavaRules, draft.problems)) {
    const value = setting.value.trim()
    const problem = take(value, draft, setting)
    if (problem !== undefined) draft.problems.push(problem)
    else sources.push({ name: setting.name, line: setting.line ?? 1, value: isPublic(known, value) ? value : null })
  }
  return sources
}

/** Such a value must not reach its handler, which may quote it in a message. */
const findRunOn = (known: KnownSetting): string | undefined =>
  runsIntoSecret(known) ? `${describeSetting(known.setting)} runs into further settings: put each on its own line.` : undefined

function buildConnection(
  { bootstrap, security, oauth, aws, secrets, registry }: ConnectionDraft,
  kerberos: ReturnType<typeof resolveKerberos>,
): Pick<PastedConnection, 'bootstrap' | 'security' | 'secrets' | 'registry'> {
  return {
    bootstrap: bootstrap ?? null,
    security: {
      ...security,
      ...(security.caPem ? { caPem: tidyPem(security.caPem) } : {}),
      ...(security.certificatePem ? { certificatePem: tidyPem(security.certificatePem) } : {}),
      ...(Object.keys(oauth).length === 0 ? {} : { oauth: { ...noOauth, ...oauth } }),
      ...(Object.keys(aws).length === 0 ? {} : { aws: { ...noAws, ...aws } }),
      ...(kerberos === undefined ? {} : { kerberos }),
    },
    secrets: { ...secrets, ...(secrets.keyPem === undefined ? {} : { keyPem: tidyPem(secrets.keyPem) }) },
    registry,
  }
}

function applyHostAndPort(draft: ConnectionDraft): void {
  const { host, port = '9092' } = draft
  if (host !== undefined) draft.bootstrap ??= /:\d+$/.test(host) ? host.split(/\s*,\s*/) : [`${host}:${port}`]
}

const noOauth = { tokenUrl: null, scope: null, extensions: {}, caPem: null, command: null }
const noAws = { credentials: 'default', profile: null, region: null } as const

const listNames = (settings: readonly Setting[], unreadable: ReadonlySet<Setting>): string[] =>
  settings.slice(0, namesMax).map(setting => (unreadable.has(setting) ? `line ${setting.line ?? 1}` : setting.name))

/** A login is never silently unencrypted if the text suggests TLS. A protocol that the text chooses explicitly is kept. */
function checkTlsHints(draft: ConnectionDraft, hints: readonly Setting[]): void {
  const { security, isTls, isSasl, problems, warnings } = draft
  const tlsSwitch = hints.find(it => lookUpSetting(it)?.take === applyTlsSwitch)
  const isPlaintext = security.protocol?.endsWith('plaintext') ?? isTls === false
  if (isPlaintext && (isTls === true || tlsSwitch !== undefined))
    warnings.push(
      `TLS is switched on${tlsSwitch ? ` by ${describeSetting(tlsSwitch)}` : ''}, but the security protocol does not use it.`,
    )
  if (security.protocol === undefined && isTls === undefined && isSasl === true && (hints[0] || hasTlsSettings(draft)))
    problems.push(
      `${hints[0] ? describeSetting(hints[0]) : 'A certificate'} suggests TLS, but nothing switches it on: set the security protocol.`,
    )
}

const hasTlsSettings = ({ security, trustStore, caFile }: ConnectionDraft): boolean =>
  [security.caPem, security.certificatePem, security.verify, trustStore.path, caFile.path].some(it => it !== undefined)

/**
 * Derives the protocol from the TLS and SASL switches that some clients have. A properties file must name the protocol, otherwise
 * its credentials have no effect.
 */
function inferProtocol({ security, secrets, isTls, isSasl, problems }: ConnectionDraft): void {
  const hasUser = security.username !== undefined || secrets.password !== undefined
  // If a setting could not be used, it may have been the one that switches TLS on.
  if (security.protocol === undefined && (isTls !== undefined || (isSasl !== undefined && problems.length === 0))) {
    const usesSasl = isSasl ?? (hasUser || security.mechanism !== undefined)
    security.protocol = usesSasl ? (isTls === true ? 'sasl-tls' : 'sasl-plaintext') : isTls === true ? 'tls' : 'plaintext'
  }
  if (security.protocol === undefined && (hasUser || security.mechanism === 'GSSAPI'))
    problems.push('There are credentials, but no security.protocol that uses them: choose the protocol below.')
}

/** Otherwise, settings that were meant for TLS would silently result in an unencrypted connection. */
function findUnusedTls(draft: ConnectionDraft): readonly string[] {
  const { bootstrap, security } = draft
  return hasTlsSettings(draft) && bootstrap !== undefined && security.protocol === undefined && security.username === undefined
    ? ['There are TLS settings, but no security.protocol that uses them: choose the protocol below.']
    : []
}
