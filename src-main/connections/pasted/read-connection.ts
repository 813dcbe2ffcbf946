import type { KerberosSettings } from '../../contract/views/app.ts'
import type { PastedConnection, SettingSource } from '../../contract/views/pasted.ts'
import { tidyPem } from '../../../broker-core/kafka/env/node/certificates/pem-text.ts'
import { type ConnectionDraft, createDraft, type Setting } from './connection-draft.ts'
import { readSettingsText } from './formats/settings-text.ts'
import { readJaasFile } from './java-options.ts'
import { resolveKerberos } from './kerberos-settings.ts'
import { resolveOauth } from './oauth-settings.ts'
import { resolveRegistryLogin } from './registry-settings.ts'
import { type PastedClusterSettings, separateRepeatedAddresses, splitByCluster } from './cluster-settings.ts'
import { removeConflicts } from './setting-conflicts.ts'
import { describeSetting, isJavaProperty, type KnownSetting, lookUpSetting } from './setting-names.ts'
import { findUnreadable, isPublic, runsIntoSecret } from './preview-secrets.ts'
import { selectInScope } from './setting-scope.ts'
import { reportUnusedLogin } from './unused-login.ts'
import { findUnresolved, resolveVariables } from './variables.ts'
import { badInput } from '../../base/failures.ts'
import { type ReadFile, readNamedFiles } from './named-files.ts'
import { checkTlsHints, findUnusedTls, inferProtocol } from './security-protocol.ts'

/** In a properties file or a list of variables, the last value of a name wins. */
function removeOverridden(settings: readonly Setting[]): readonly Setting[] {
  const lastSettings = new Map<string | Setting, Setting>()
  for (const setting of settings) {
    const isPropertyOrVariable = setting.paragraph !== undefined
    lastSettings.set(isPropertyOrVariable ? `${setting.section} ${setting.subject} ${setting.name}` : setting, setting)
  }
  return [...lastSettings.values()]
}

/** In a file without sections, Kafka's tools use `bootstrap.servers` and ignore addresses with a prefix, such as an interceptor's. */
function findMainCluster(clusters: readonly PastedClusterSettings[]): string | undefined {
  const isFlat = clusters.every(({ settings }) => settings.every(it => (it.section ?? it.subject) === undefined))
  return isFlat ? clusters.find(({ settings }) => settings.some(it => it.name === 'bootstrap.servers'))?.name : undefined
}

const namesMax = 1_000
/** Bounds the work, since each cluster is compared with every other. */
const addressesMax = 200

function assertAddressLimit(settings: readonly Setting[]): void {
  if (settings.filter(it => lookUpSetting(it)?.kind === 'address').length > addressesMax)
    throw badInput(`the text has more than ${addressesMax} Kafka addresses: use only the settings of one cluster`)
}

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
  assertAddressLimit(all)
  const followsJavaRules = (setting: Setting): boolean => isOneFile && isJavaProperty(setting)

  // Select one cluster.
  const withoutRepeats = isOneFile ? removeOverridden(all) : separateRepeatedAddresses(all)
  const clusters = splitByCluster(resolveVariables(withoutRepeats, followsJavaRules))
  const mainCluster = chosen === undefined && isOneFile ? findMainCluster(clusters) : undefined
  const wanted = chosen ?? mainCluster
  const { name: cluster, settings } = clusters.find(({ name }) => name === wanted) ?? (clusters[0] as PastedClusterSettings)
  const offersChoice = clusters.length > 1 && mainCluster === undefined
  const draft = createDraft()
  // A command would stop at this problem, although Kafka's tools read the same file as properties.
  if (syntaxProblem !== undefined && !isOneFile) draft.problems.push(syntaxProblem)
  const others = clusters.filter(({ name }) => name !== cluster).map(({ name }) => name)
  if (others.length > 0 && wanted === undefined)
    draft.problems.push(`These are the settings of ${cluster} only. The text also has ${others.join(', ')}.`)

  // Apply the settings that are meant for Kafka.
  const scope = selectInScope(settings, followsJavaRules)
  const sources = applySettings(scope.settings, draft, followsJavaRules).slice(0, namesMax)
  applyHostAndPort(draft)
  await readJaasFile(draft, readFile)
  await resolveOauth(draft)

  // Report what was left out, and complete what depends on several settings.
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
    ...(offersChoice ? { clusters: clusters.map(({ name }) => name) } : {}),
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
    const problem = findUnresolved(known.setting, followsJavaRules(known.setting)) ?? findRunOnProblem(known)
    if (problem === undefined) usable.push(known)
    else draft.problems.push(problem)
  }
  const sources: SettingSource[] = []
  for (const { setting, knownName, apply } of removeConflicts(usable, followsJavaRules, draft.problems)) {
    const value = setting.value.trim()
    const problem = apply(value, draft, setting)
    if (problem !== undefined) draft.problems.push(problem)
    else sources.push({ name: setting.name, line: setting.line ?? 1, value: isPublic(knownName, value) ? value : null })
  }
  return sources
}

/** A value that runs into a secret must not reach its handler, which may quote it in a message. */
const findRunOnProblem = (known: KnownSetting): string | undefined =>
  runsIntoSecret(known) ? `${describeSetting(known.setting)} runs into further settings: put each on its own line.` : undefined

function buildConnection(
  { bootstrap, security, oauth, aws, secrets, registry }: ConnectionDraft,
  kerberos: KerberosSettings | undefined,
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
  if (host === undefined) return
  const hasPort = /:\d+$/.test(host)
  draft.bootstrap ??= hasPort ? host.split(/\s*,\s*/) : [`${host}:${port}`]
}

const noOauth = { tokenUrl: null, scope: null, extensions: {}, caPem: null, command: null }
const noAws = { credentials: 'default', profile: null, region: null } as const

const listNames = (settings: readonly Setting[], unreadable: ReadonlySet<Setting>): string[] =>
  settings.slice(0, namesMax).map(setting => (unreadable.has(setting) ? `line ${setting.line ?? 1}` : setting.name))
