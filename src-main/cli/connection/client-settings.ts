// Works out how a CLI command connects: its bootstrap servers, TLS and authentication. The sources are a connection saved in the app, a
// properties file, single properties, and a JAAS file named in KAFKA_OPTS. A "login" is a JAAS login module with its credentials.
// A "pin" remembers the cluster id of a saved connection, so that a client notices when the address leads to another cluster.
import { join } from 'node:path'
import { type ClientOptions, parseBootstrap } from '../../../broker-core/client/client-options.ts'
import { type ConnectionSecurity, defaultKerberosSettings, type KerberosSettings } from '../../contract/views/app.ts'
import type { PastedConnection } from '../../contract/views/pasted.ts'
import { decodeText } from '../../shared/text/decode-text.ts'
import { localSaslCredentials } from '../../local-cluster/security/secured-properties.ts'
import { type ConnectionProfile, savedProfiles } from '../../settings/settings-files.ts'
import { clientSecurity, noSecrets } from '../../connections/connection-secrets.ts'
import { moduleOfMechanism } from '../../connections/pasted/java-options.ts'
import { readConnection } from '../../connections/pasted/read-connection.ts'
import { type ClientSecurity, securityOptions } from '../../connections/authentication/credentials.ts'
import { isSecurityName } from '../../connections/pasted/ignored-settings.ts'
import { oncePer } from '../../base/once.ts'
import { closest } from '../../../broker-core/kafka/base/closest-name.ts'
import type { ConnectionChoice } from './connect.ts'
import { checkCommandAllowed, checkFilesAllowed, mergeOauth } from './oauth-overrides.ts'
import { defaultFolder } from './default-folder.ts'
import { CommandFailure } from '../shell/failure.ts'
import type { CommandIo } from '../shell/io.ts'
import { JaasError, type JaasSections, loginModuleText, parseJaasFile } from '../../../broker-core/kafka/model/jaas.ts'
import { jaasFileIn, systemProperties } from '../shell/java-compat.ts'
import { isSameEndpoint } from '../../../broker-core/kafka/env/network.ts'
import { type ClusterId, type ClusterPin, createMismatches } from '../../../broker-core/kafka/wire/cluster-pin.ts'
import { shellText } from '../../shared/text/shell-text.ts'
import { openClusterIds } from '../../settings/cluster-ids.ts'

/**
 * Returns the pin that a saved connection shares with the app. Undefined if `bootstrap` has replaced all of the connection's
 * addresses, so that only its other settings are used.
 */
export function savedPin(name: string, bootstrap: string, io: CommandIo): ClusterPin | undefined {
  const saved = savedConnection(name, io)
  if (!sharesAddress(saved.bootstrap.join(','), bootstrap)) return undefined
  if (saved.isLocal === true) return createLocalPin(io)
  const ids = openClusterIds(defaultFolder(io), io.printError)
  // With this, a running command still expects the same cluster if the connection is removed or edited in the meantime.
  let lastId: ClusterId | undefined
  return {
    expectedId() {
      ids.refresh()
      const id = ids.read(saved)
      if (id !== undefined) lastId = id
      return lastId
    },
    // Pins the id that a client has found, unless one is pinned already.
    learn(id) {
      if (lastId === undefined) lastId = ids.learn(saved, id)
      return lastId
    },
    mismatches: createMismatches(),
    advice: `If this is intended, run \`brokerbench cluster accept-id -c ${shellText(saved.name)}\`.`,
  }
}

/** Pins a saved connection to the cluster. Returns the previous id, if there was one. */
export function acceptClusterId(name: string, clusterId: ClusterId, io: CommandIo): ClusterId | undefined {
  const saved = savedConnection(name, io)
  if (saved.isLocal === true) throw new CommandFailure('the local cluster needs no confirmation: its id is always known')
  const ids = openClusterIds(defaultFolder(io), io.printError)
  const previousId = ids.read(saved)
  ids.accept(saved, clusterId)
  // Read the file again to check that the id was stored.
  const storedId = openClusterIds(defaultFolder(io), io.printError).read(saved)
  if (storedId !== clusterId) throw new CommandFailure(`${saved.name} still expects its previous cluster`)
  return previousId
}

/** The local cluster's id is read from its own files, so it is never stored with a connection. */
function createLocalPin(io: CommandIo): ClusterPin {
  let lastId: ClusterId | undefined
  return {
    expectedId() {
      lastId = readLocalClusterId(io) ?? lastId
      return lastId
    },
    learn: id => (lastId ??= id),
    mismatches: null,
    advice: 'If the local cluster was reset, run the command again. Otherwise, check whether another program is using its ports.',
  }
}

function sharesAddress(saved: string, requested: string): boolean {
  try {
    return parseBootstrap(requested).some(one => parseBootstrap(saved).some(other => isSameEndpoint(one, other)))
  } catch {
    // Creating the client reports the invalid address.
    return false
  }
}

/**
 * The login module of the section `KafkaClient` in the JAAS file that KAFKA_OPTS names, as a value of `sasl.jaas.config`. Undefined
 * without such a file. Throws if the file has no module for a mechanism that needs a user and a password.
 */
function findLoginInJaasFile(mechanism: string | null, io: CommandIo): string | undefined {
  const java = systemProperties(io.environment)
  const path = jaasFileIn(java)
  if (path === undefined) return undefined
  const moduleName = moduleOfMechanism[mechanism ?? ''] ?? ''
  const modules = readJaasSections(path, java, io).get('KafkaClient') ?? []
  const find = (name: string) => modules.find(({ module }) => module.endsWith(name))
  // Amazon's callback handler for OAUTHBEARER also selects AWS_MSK_IAM.
  const login = find(moduleName) ?? (mechanism === 'AWS_MSK_IAM' ? find('OAuthBearerLoginModule') : undefined)
  if (login !== undefined) return loginModuleText(login)
  if (mechanism === 'OAUTHBEARER' || mechanism === 'AWS_MSK_IAM' || mechanism === 'GSSAPI') return undefined
  throw new CommandFailure(
    `${path}, the JAAS file in KAFKA_OPTS, has no section KafkaClient with a ${moduleName || 'login module'}: add one, or set sasl.jaas.config`,
  )
}

function readJaasSections(path: string, java: ReadonlyMap<string, string>, io: CommandIo): JaasSections {
  try {
    return parseJaasFile(decodeText(io.readFile(path)).text, java)
  } catch (error) {
    throw error instanceof JaasError ? new CommandFailure(`${path}, the JAAS file in KAFKA_OPTS: ${error.message}`) : error
  }
}

type Settings = Pick<ClientOptions, 'tls' | 'sasl'> & { readonly bootstrap: string | undefined }

const noSecurity: ConnectionSecurity = {
  protocol: 'plaintext',
  mechanism: null,
  username: null,
  caPem: null,
  certificatePem: null,
  serverName: null,
  verify: true,
}

/**
 * Combines address, TLS and authentication from a saved connection, a properties file and single properties. The later ones take
 * precedence.
 */
export async function settingsOf(choice: SettingsChoice, io: CommandIo): Promise<Settings> {
  const { bootstrap, security } = await plainSettingsOf(choice, io)
  return { bootstrap, ...securityOptions(security) }
}

type SettingsChoice = Pick<ConnectionChoice, 'bootstrap' | 'configFile' | 'saved' | 'properties'>

interface PlainSettings {
  readonly bootstrap: string | undefined
  readonly security: ClientSecurity
}

/** Like `settingsOf`, but returns plain data that can be sent to another thread. */
export async function plainSettingsOf(choice: SettingsChoice, io: CommandIo): Promise<PlainSettings> {
  const saved = choice.saved === undefined ? undefined : savedConnection(choice.saved, io)
  const config = await readCommandConfig(choice, io)
  const configured = mergeSecurity(saved, config)
  const login = hasLogin(config) ? undefined : await readJaasLogin(configured, io)
  const security = withKerberosConfig(withLogin(configured, login), io)
  // OAuth settings can run a cloud CLI or read local files. Both need the user's consent.
  checkCommandAllowed(security, saved?.security, io)
  const warning = await checkFilesAllowed(security, [saved?.security?.oauth, login?.security.oauth], io)
  if (warning !== undefined) warnOnce(warning, io)
  const secrets = { ...noSecrets, ...withoutUndefined(login?.secrets), ...withoutUndefined(config?.secrets) }
  const bootstrap = choice.bootstrap ?? config?.bootstrap?.join(',') ?? saved?.bootstrap.join(',')
  // The password of the local cluster must not go to another address, or replace a login that the user chose.
  const isLocalAddress = saved?.isLocal === true && bootstrap === saved.bootstrap.join(',')
  const localSasl = isLocalAddress && config?.security.protocol === undefined ? await localLogin(io) : undefined
  if (localSasl !== undefined) return { bootstrap, security: { sasl: localSasl } }
  return { bootstrap, security: await withAwsProperties(clientSecurity(security, secrets), io) }
}

/** Applies the command's properties over the saved connection. `PastedConnection` is the result of parsing client settings. */
const mergeSecurity = (saved: SavedConnection | undefined, config: PastedConnection | undefined): ConnectionSecurity => ({
  ...noSecurity,
  // AWS credentials come from the default chain, unless the saved connection itself uses IAM. There, missing AWS settings mean a profile.
  ...(saved?.security?.mechanism === 'AWS_MSK_IAM' ? saved.security : { ...saved?.security, aws: defaultAwsChain }),
  ...withoutUndefined(config?.security),
  ...mergeOauth(saved?.security?.oauth, config?.security.oauth),
})

/** Reads the properties file, followed by the single properties. Undefined if there are no settings. */
export async function readCommandConfig(
  { configFile, properties }: Pick<ConnectionChoice, 'configFile' | 'properties'>,
  io: CommandIo,
): Promise<PastedConnection | undefined> {
  const fileText = configFile === undefined ? '' : readConfigFile(configFile, io)
  return await parseProperties({ fileText, propertyLines: toPropertyLines(properties) }, configFile ?? 'the properties', io)
}

/** The properties files that a command has read, by path. `oncePer` creates one map for each command's `io`. */
const getConfigTexts = oncePer((_io: CommandIo) => new Map<string, string>())

/** The file is read for the brokers and again for the registry. A pipe such as `<(…)` is empty by then, so its earlier text is used. */
function readConfigFile(path: string, io: CommandIo): string {
  const text = decodeText(io.readFile(path)).text || (getConfigTexts(io).get(path) ?? '')
  getConfigTexts(io).set(path, text)
  return text
}

const defaultAwsChain = { credentials: 'default', profile: null, region: null } as const

/**
 * Adds the `-Daws.…` options in KAFKA_OPTS to the default AWS credentials chain. The order is: access keys in the environment, access keys
 * in the options, a web identity token, and the profile in the options. If the settings name a profile, it is only checked for existence.
 */
async function withAwsProperties(security: ClientSecurity, io: CommandIo): Promise<ClientSecurity> {
  const { sasl } = security
  if (sasl?.mechanism !== 'AWS_MSK_IAM' || sasl.credentials !== 'default') return security
  if (sasl.profile !== null) {
    const { readProfiles } = await import('../../connections/authentication/aws-keys.ts')
    if (!(sasl.profile in (await readProfiles(process.env))))
      warnOnce(`there is no AWS profile ${sasl.profile}, so the next source of the default credentials chain is used.`, io)
    return security
  }
  const java = systemProperties(io.environment)
  const accessKeyId = java.get('aws.accessKeyId')
  const secretAccessKey = java.get('aws.secretAccessKey') ?? java.get('aws.secretKey')
  if (io.environment('AWS_ACCESS_KEY_ID')) return security
  if (!accessKeyId || !secretAccessKey) {
    const profile = io.environment('AWS_WEB_IDENTITY_TOKEN_FILE') ? undefined : java.get('aws.profile')
    return profile ? { ...security, sasl: { ...sasl, credentials: 'profile', profile } } : security
  }
  const sessionToken = java.get('aws.sessionToken') ?? null
  return { ...security, sasl: { ...sasl, credentials: 'keys', accessKeyId, secretAccessKey, sessionToken } }
}

/** The app's own credentials. Undefined unless the local cluster requires authentication. */
export async function localLogin(io: CommandIo) {
  const { securityFile, securityFileOf } = await import('../../local-cluster/security/cluster-security.ts')
  const [security] = readItemsFromFile(securityFileOf(defaultFolder(io)), io, text => [securityFile.parse(JSON.parse(text))])
  return localSaslCredentials(security)
}

/** Formats properties as the lines of a Java properties file, with backslashes and line breaks escaped. */
const toPropertyLines = (properties: ConnectionChoice['properties']): readonly string[] =>
  Object.entries(properties).map(([name, value]) => `${name}=${value.replaceAll('\\', '\\\\').replace(/\r?\n/g, '\\n')}`)

interface PropertiesSource {
  /** The content of the properties file. Empty if there is no file. */
  readonly fileText: string
  readonly propertyLines: readonly string[]
}

/** Parses properties, and prints their warnings. Undefined if there are none. `origin` names their source in messages. */
async function parseProperties(
  { fileText, propertyLines }: PropertiesSource,
  origin: string,
  io: CommandIo,
): Promise<PastedConnection | undefined> {
  const text = [fileText, ...propertyLines].join('\n')
  if (text.trim() === '') return undefined
  const chosenCluster = undefined
  const isCommandConfig = true
  const parsed = await readConnection(`${text}\n`, async path => io.readFile(path), chosenCluster, isCommandConfig)
  const [problem] = parsed.problems
  if (problem !== undefined) throw new CommandFailure(`${origin}: ${problem}`)
  // Kafka's tools accept a file without any Kafka settings, so this is only a warning.
  const hasKafkaSettings = parsed.taken.length + parsed.withoutEffect.length > 0
  if (fileText !== '' && !hasKafkaSettings) warnOnce(`${origin}: no Kafka settings were found.`, io)
  const unknown = parsed.unknown.filter(isSecurityName).map(name => `${name} is not supported, and was ignored.`)
  for (const warning of [...(parsed.warnings ?? []), ...unknown]) warnOnce(`${origin}: ${warning}`, io)
  return parsed
}

/** The warnings that a command has printed. It reads its settings once per client, and would otherwise repeat them. */
const getWarnings = oncePer((_io: CommandIo) => new Set<string>())

export function warnOnce(warning: string, io: CommandIo): void {
  if (!getWarnings(io).has(warning)) io.printError(`WARNING: ${warning}`)
  getWarnings(io).add(warning)
}

/** `taken` has the names of the properties that were used. */
const hasLogin = (config: PastedConnection | undefined): boolean =>
  config !== undefined && (config.security.username !== undefined || config.taken.includes('sasl.jaas.config'))

/** Parses the login in the JAAS file that KAFKA_OPTS names. As in Kafka, that file only applies to SASL protocols. */
async function readJaasLogin({ protocol, mechanism }: ConnectionSecurity, io: CommandIo): Promise<PastedConnection | undefined> {
  const login = protocol.startsWith('sasl') ? findLoginInJaasFile(mechanism, io) : undefined
  if (login === undefined) return undefined
  return await parseProperties(
    { fileText: '', propertyLines: toPropertyLines({ 'security.protocol': 'SASL_SSL', 'sasl.jaas.config': login }) },
    'the JAAS file in KAFKA_OPTS',
    io,
  )
}

/** A login module provides the user and its own options. The protocol, mechanism and token endpoint still come from the properties. */
function withLogin(given: ConnectionSecurity, login: PastedConnection | undefined): ConnectionSecurity {
  if (login === undefined) return given
  const { username = given.username, mechanism = null, oauth, aws, kerberos } = login.security
  return {
    ...given,
    username,
    mechanism: given.mechanism ?? mechanism,
    ...(aws ? { aws } : {}),
    ...(kerberos ? { kerberos: mergeKerberos(given.kerberos, kerberos) } : {}),
    ...mergeOauth(given.oauth, oauth),
  }
}

/** Either the properties or the login module may name the service. */
function mergeKerberos(given: ConnectionSecurity['kerberos'], login: KerberosSettings): KerberosSettings {
  const { serviceName, configFile, resolvesAliases } = given ?? defaultKerberosSettings
  return {
    ...login,
    configFile,
    resolvesAliases,
    ...(serviceName === defaultKerberosSettings.serviceName ? {} : { serviceName }),
  }
}

/** Applies `-Djava.security.krb5.conf` from KAFKA_OPTS, unless the settings name a file of their own. */
function withKerberosConfig(security: ConnectionSecurity, io: CommandIo): ConnectionSecurity {
  if (security.mechanism !== 'GSSAPI') return security
  const kerberos = security.kerberos ?? defaultKerberosSettings
  const configFile = kerberos.configFile ?? systemProperties(io.environment).get('java.security.krb5.conf') ?? null
  return { ...security, kerberos: { ...kerberos, configFile } }
}

type WithoutUndefined<T> = { readonly [Name in keyof T]?: Exclude<T[Name], undefined> }

/** A missing setting must not replace that of the saved connection. */
const withoutUndefined = <T extends object>(given: T | undefined): WithoutUndefined<T> =>
  Object.fromEntries(Object.entries(given ?? {}).filter(([, value]) => value !== undefined)) as WithoutUndefined<T>

type SavedConnection = Pick<ConnectionProfile, 'id' | 'name' | 'bootstrap' | 'readOnly' | 'security' | 'route' | 'registry'> & {
  readonly isLocal?: true
}

/** Lists the local cluster and the connections saved in the app. An invalid settings file is skipped, and stays unchanged. */
export function listSavedConnections(io: CommandIo): readonly SavedConnection[] {
  const folder = defaultFolder(io)
  const saved = ['settings.json', 'newer-settings.json'].flatMap(file => readItemsFromFile(join(folder, file), io, savedProfiles))
  return [...listLocalConnection(folder, io), ...saved]
}

/** Finds a connection by the name that it has in the app. */
export function savedConnection(name: string, io: CommandIo): SavedConnection {
  const connections = listSavedConnections(io)
  const found = connections.find(it => it.name === name) ?? connections.find(it => it.name.toLowerCase() === name.toLowerCase())
  if (found !== undefined) return found
  const names = connections.map(it => it.name)
  const closestName = closest(name, names)
  const known = names.length === 0 ? 'there are none' : `there are ${names.slice(0, 20).join(', ')}`
  throw new CommandFailure(
    `no saved connection ${JSON.stringify(name)}: ${closestName === undefined ? known : `did you mean ${closestName}?`}`,
  )
}

/** Undefined if there is no local cluster. A reset changes the id. */
const readLocalClusterId = (io: CommandIo): string | undefined =>
  readItemsFromFile(join(defaultFolder(io), 'cluster.json'), io, text => {
    const { clusterId } = JSON.parse(text) as { readonly clusterId?: unknown }
    return typeof clusterId === 'string' ? [clusterId] : []
  })[0]

/** The app's local cluster. Its ports may change, so they are read from `cluster.json`. */
const listLocalConnection = (folder: string, io: CommandIo): readonly SavedConnection[] =>
  readItemsFromFile(join(folder, 'cluster.json'), io, text => {
    const { ports } = JSON.parse(text) as { readonly ports?: unknown }
    const hasValidPorts = Array.isArray(ports) && ports.length > 0 && ports.every(Number.isInteger)
    if (!hasValidPorts) return []
    const bootstrap = ports.map(port => `127.0.0.1:${port}`)
    return [{ id: 'local', name: 'local', bootstrap, readOnly: false, security: null, registry: null, isLocal: true }]
  })

/** Returns the items that `read` finds in the file's text, or none if the file is missing or invalid. */
function readItemsFromFile<T>(path: string, io: CommandIo, read: (text: string) => readonly T[]): readonly T[] {
  try {
    return read(Buffer.from(io.readFile(path)).toString('utf8'))
  } catch {
    return []
  }
}
