import type { PastedConnection } from '../../contract/views/pasted.ts'
import { tidyPem } from '../../../broker-core/kafka/env/node/certificates/pem-text.ts'
import {
  type ConnectionDraft,
  emptyDraft,
  type SettingHandler,
  storing,
  type NamedFile,
  type Setting,
} from './connection-draft.ts'
import { isPlaceholder, placeholderProblem, saslSettings } from './sasl-settings.ts'
import { readSettingsText } from './settings-text.ts'
import { addressSettings } from './address-settings.ts'
import { javaOptionSettings, readJaasFile } from './java-options.ts'
import { kerberosSettings, resolveKerberos } from './kerberos-settings.ts'
import { oauthSettings, resolveOauth } from './oauth-settings.ts'
import { isWithoutEffect } from './ignored-settings.ts'
import { registrySettings, resolveRegistryLogin } from './registry-settings.ts'
import { tlsSettings } from './tls-settings.ts'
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

/**
 * Assigns sections if the same address setting occurs twice, as when two files were pasted one below the other. Otherwise the second
 * cluster would get the password of the first.
 */
function inSectionsByAddress(settings: readonly Setting[], isAddress: (setting: Setting) => boolean): readonly Setting[] {
  const addresses = settings.filter(isAddress)
  const same = (one: Setting) => addresses.filter(it => it.name === one.name && it.section === one.section)
  const repeated = addresses.map(same).find(some => new Set(some.map(it => it.value.trim())).size > 1)
  if (repeated === undefined) return settings
  const own = settings.filter(it => it.section === repeated[0]?.section)
  const sections = new Map<Setting, string>()
  let from = 0
  for (const [index, address] of repeated.entries()) {
    const next = repeated[index + 1]
    const to = next === undefined ? own.length : startOfNext(own, from, own.indexOf(address), own.indexOf(next))
    for (const setting of own.slice(from, to)) sections.set(setting, `[${address.value.trim()}]`)
    from = to
  }
  return settings.map(setting => {
    const section = sections.get(setting)
    return section === undefined ? setting : { ...setting, section }
  })
}

/** The next cluster starts at the first repeated name, or at the start of that name's paragraph. */
function startOfNext(settings: readonly Setting[], from: number, address: number, nextAddress: number): number {
  const names = new Set(settings.slice(from, address + 1).map(it => it.name))
  let at = address + 1
  for (; at < nextAddress && !names.has(settings[at]?.name ?? ''); at++) names.add(settings[at]?.name ?? '')
  const paragraph = settings[at]?.paragraph
  const start = settings.findIndex(it => it.paragraph === paragraph)
  return paragraph !== undefined && start > address ? start : at
}

/** In a properties file or a list of variables, the last value of a name wins. */
const withoutOverridden = (settings: readonly Setting[]): readonly Setting[] => [
  ...new Map(settings.map(it => [it.paragraph === undefined ? it : `${it.section} ${it.name}`, it])).values(),
]

const namesMax = 1_000

/**
 * Converts client settings in any common format into a connection. Referenced files are read with `readFile`. If the text describes
 * several clusters, only one is used: `chosen`, or the first. With `isOneFile`, a repeated address overrides the earlier one, as in
 * Kafka's tools.
 */
export async function readConnection(
  text: string,
  readFile: ReadFile,
  chosen?: string,
  isOneFile = false,
): Promise<PastedConnection> {
  const { form, settings: all, problem: syntaxProblem } = await readSettingsText(text)
  const clusters = splitByCluster(
    withoutOverridden(isOneFile ? all : inSectionsByAddress(all, it => isAddress(lookUpSetting(it.name)?.take))),
  )
  const { name: cluster, settings } = clusters.find(({ name }) => name === chosen) ?? (clusters[0] as ClusterSettings)
  const draft = emptyDraft()
  // Commands stop at any problem, and Kafka's tools accept such a file as properties.
  if (syntaxProblem !== undefined && !isOneFile) draft.problems.push(syntaxProblem)
  const others = clusters.filter(({ name }) => name !== cluster).map(({ name }) => name)
  if (others.length > 0 && chosen === undefined)
    draft.problems.push(`These are the settings of ${cluster} only. The text also has ${others.join(', ')}.`)
  const taken: string[] = []
  const withoutEffect: string[] = []
  const unknown: string[] = []
  for (const setting of settings) {
    const known = lookUpSetting(setting.name)
    if (known === undefined) unknown.push(setting.name.slice(0, nameCharactersMax))
    else if (known.take === undefined) withoutEffect.push(setting.name)
    else {
      const problem = applySetting(known.take, draft, setting)
      if (problem === undefined) taken.push(setting.name)
      else draft.problems.push(problem)
    }
  }
  const { host, port } = draft
  if (draft.bootstrap === undefined && host !== undefined) draft.bootstrap = [`${host}:${port ?? 9092}`]
  await readJaasFile(draft, readFile)
  await resolveOauth(draft)
  const storePasswords = await readNamedFiles(draft, readFile)
  const kerberos = resolveKerberos(draft)
  inferProtocol(draft)
  resolveRegistryLogin(draft)
  if (!isOneFile) draft.problems.push(...draft.warnings)
  const { bootstrap = null, security, oauth, aws, secrets, registry, problems } = draft
  return {
    form,
    bootstrap,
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
    taken: taken.slice(0, namesMax),
    problems: [...new Set(problems)].slice(0, namesMax),
    withoutEffect: withoutEffect.slice(0, namesMax),
    unknown: unknown.slice(0, namesMax),
    storePasswords,
    ...(isOneFile ? { warnings: draft.warnings } : {}),
    ...(clusters.length > 1 ? { clusters: clusters.map(({ name }) => name) } : {}),
  }
}

const noOauth = { tokenUrl: null, scope: null, extensions: {}, caPem: null, command: null }
const noAws = { credentials: 'default', profile: null, region: null } as const

function applySetting(take: SettingHandler, draft: ConnectionDraft, setting: Setting): string | undefined {
  const { name, value } = setting
  const isChoice = /protocol|mechanism/i.test(name)
  if (setting.isExpression === true && !isChoice) return `${name} is computed by the program: enter its value.`
  return isPlaceholder(value) ? placeholderProblem(name, value) : take(value.trim(), draft, setting)
}

/**
 * Derives the protocol from the TLS and SASL switches that some clients have. A properties file must name the protocol, otherwise
 * its credentials have no effect.
 */
function inferProtocol({ security, secrets, isTls, isSasl, problems }: ConnectionDraft): void {
  const hasUser = security.username !== undefined || secrets.password !== undefined
  if (security.protocol === undefined && (isTls !== undefined || isSasl !== undefined)) {
    const usesSasl = isSasl ?? (hasUser || security.mechanism !== undefined)
    security.protocol = usesSasl ? (isTls === true ? 'sasl-tls' : 'sasl-plaintext') : isTls === true ? 'tls' : 'plaintext'
  }
  if (security.protocol === undefined && (hasUser || security.mechanism === 'GSSAPI'))
    problems.push('There are credentials, but no security.protocol that uses them: choose the protocol below.')
}

/** The settings of one cluster. */
interface ClusterSettings {
  readonly name: string
  readonly settings: readonly Setting[]
}

/** A setting with the path of its enclosing objects and sections, outermost first. */
interface LocatedSetting {
  readonly setting: Setting
  readonly path: readonly string[]
  /** The part of the name that is known, such as `bootstrap.servers`. */
  readonly known: string | undefined
  readonly isAddress: boolean
}

/**
 * Separates the settings of several clusters, so that a password is never sent to the wrong one. The object, prefix or section around a
 * cluster's addresses belongs to that cluster alone. Settings outside of these apply to all. Returns at least one cluster.
 */
function splitByCluster(settings: readonly Setting[]): readonly ClusterSettings[] {
  const located = settings.map(locateSetting)
  const anchors = distinct(located.filter(isAnchor).map(anchorPathOf))
  const only = [{ name: '', settings }]
  if (anchors.length < 2) return only
  const roots = anchors.map(anchor => rootOf(anchor, anchors))
  const groups = roots.map(() => [] as LocatedSetting[])
  const common: LocatedSetting[] = []
  for (const one of located) {
    const owner = findInnermostRoot(roots, one)
    if (owner !== undefined) groups[owner]?.push(one)
    else if (one.setting.section === undefined) common.push(one)
  }
  const clusters = mergeClusters(groups.map((group, index) => ({ name: nameOf(group, roots[index] ?? []), group })))
  if (clusters.length < 2) return only
  const names = clusters.map(({ name }) => name)
  return clusters.map(({ name, group }, index) => {
    const own = new Set([...common, ...group].map(({ setting }) => setting))
    return {
      name: names.indexOf(name) === index ? name : `${name} (${index + 1})`,
      settings: settings.filter(setting => own.has(setting)),
    }
  })
}

function locateSetting(setting: Setting): LocatedSetting {
  const parts = partsOfName(setting.name)
  const found = lookUpSetting(setting.name)
  const around = found === undefined ? parts.slice(0, -1) : parts.slice(0, found.from)
  return {
    setting,
    path: setting.section === undefined ? around : [setting.section, ...around],
    known: found?.take === undefined ? undefined : parts.slice(found.from).join('.'),
    isAddress: isAddress(found?.take),
  }
}

/** True for a setting that marks a cluster: its addresses, or any known setting in a named section, whose addresses may be missing. */
const isAnchor = ({ isAddress: isOwn, setting: { section }, known }: LocatedSetting): boolean =>
  isOwn || (section?.startsWith('[') === true && known !== undefined)

const anchorPathOf = ({ path, setting: { section } }: LocatedSetting): readonly string[] =>
  section?.startsWith('[') === true ? [section] : path

const distinct = (paths: readonly (readonly string[])[]): (readonly string[])[] => [
  ...new Map(paths.map(path => [JSON.stringify(path), path])).values(),
]

const startsWith = (path: readonly string[], start: readonly string[]): boolean => start.every((part, at) => path[at] === part)

/** Returns the outermost path that contains no other cluster. */
function rootOf(anchor: readonly string[], anchors: readonly (readonly string[])[]): readonly string[] {
  for (let length = 0; length < anchor.length; length += 1) {
    const start = anchor.slice(0, length)
    if (anchors.every(other => other === anchor || !startsWith(other, start))) return start
  }
  return anchor
}

/** Returns the index of the innermost root that contains a setting. */
function findInnermostRoot(roots: readonly (readonly string[])[], { path, setting }: LocatedSetting): number | undefined {
  const whole = setting.section === undefined ? partsOfName(setting.name) : path
  const around = roots.flatMap((root, index) => (startsWith(whole, root) ? [{ index, length: root.length }] : []))
  return around.sort((a, b) => b.length - a.length)[0]?.index
}

interface Cluster {
  readonly name: string
  readonly group: readonly LocatedSetting[]
}

/** Merges clusters that have the same addresses and no conflicting values, such as the settings of a consumer and a producer. */
function mergeClusters(clusters: readonly Cluster[]): readonly Cluster[] {
  const result: Cluster[] = []
  for (const cluster of clusters) {
    const same = result.findIndex(other => addressesOf(other) === addressesOf(cluster) && agree(other, cluster))
    const into = result[same]
    if (into === undefined) result.push(cluster)
    else result[same] = { name: into.name, group: [...into.group, ...cluster.group] }
  }
  return result
}

const addressesOf = ({ group }: Cluster): string | undefined => group.find(it => it.isAddress)?.setting.value

function agree(one: Cluster, other: Cluster): boolean {
  const values = new Map(one.group.map(({ known, setting }) => [known, setting.value]))
  return other.group.every(
    ({ known, setting }) => known === undefined || !values.has(known) || values.get(known) === setting.value,
  )
}

function nameOf(group: readonly LocatedSetting[], root: readonly string[]): string {
  const given = group.find(({ setting }) => partsOfName(setting.name).at(-1) === 'name')?.setting.value
  const addresses = group.find(it => it.isAddress)?.setting.value ?? ''
  // Commands, and objects without a variable, have only a number.
  const last = (root.at(-1) ?? '')
    .replace(/^\[(.*)\]$/, '$1')
    .replace(/^command|(?:^| )\d+(?: \d+)*$/g, '')
    .trim()
  return given ?? (last === '' ? addresses : last)
}

/** Longer texts are not setting names. */
const nameCharactersMax = 200

const handlers: Readonly<Record<string, SettingHandler>> = {
  ...saslSettings,
  ...oauthSettings,
  ...kerberosSettings,
  ...javaOptionSettings,
  ...tlsSettings,
  ...addressSettings,
}

/** Names that the consoles of hosted clusters show. They only match without a prefix, since with one they could mean anything. */
const wholeNames: Readonly<Record<string, SettingHandler>> = {
  host: storing((draft, value) => (draft.host = value)),
  port: storing((draft, value) => (draft.port = value)),
  username: storing(({ security }, value) => (security.username = value)),
  password: storing(({ secrets }, value) => (secrets.password = value)),
}

/** Converts the spellings of Spring and of environment variables. */
const normalizeName = (name: string): string =>
  name
    .replace('trust.store', 'truststore')
    .replace('key.store', 'keystore')
    .replace('bootstrapservers', 'bootstrap.servers')
    .replace('schemaregistry', 'schema.registry')

/** Splits a name into its normalized words. */
function partsOfName(name: string): readonly string[] {
  const spaced = name.slice(0, nameCharactersMax).replace(/([a-z0-9])([A-Z])/g, '$1.$2')
  return normalizeName(spaced.toLowerCase().replace(/[_-]+/g, '.')).split('.')
}

interface KnownSetting {
  readonly take: SettingHandler | undefined
  /** Where the known name begins in `partsOfName`. */
  readonly from: number
}

const isAddress = (take: SettingHandler | undefined): boolean =>
  take !== undefined && take === addressSettings['bootstrap.servers']

/**
 * Looks up a setting. `take` is undefined for a known setting without effect; the result is undefined for an unknown one. Spring,
 * environment variables and programs write the same names with hyphens, underscores and capitals, and with prefixes of their own,
 * so the longest known ending counts. Settings of a schema registry are never used for the brokers.
 */
function lookUpSetting(name: string): KnownSetting | undefined {
  if (name.length > nameCharactersMax) return undefined
  const parts = partsOfName(name)
  const isOfRegistry = parts.join('.').includes('schema.registry')
  const table = isOfRegistry ? registrySettings : handlers
  const whole = wholeNames[parts.join('.')]
  if (whole !== undefined) return { take: whole, from: 0 }
  for (let from = 0; from < parts.length; from++) {
    const end = parts.slice(from).join('.')
    const take = table[end] ?? (isOfRegistry ? undefined : registrySettings[end])
    if (take !== undefined) return { take, from }
    if (isWithoutEffect(parts.join('.'), end)) return { take: undefined, from }
  }
  return undefined
}
