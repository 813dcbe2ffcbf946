// Finds the schema registry for a CLI command, and its credentials. `given` has the parsed options. `--registry` always wins. Without it,
// the result depends on how the command names its cluster, and on which function it calls:
//
//                             no cluster is named          `-c NAME` names a connection that was saved in the app
//   findSourceRegistry        the running app's registry   that connection's registry, but not the running app's for `-c local`
//   findBrowseRegistry        the running app's registry   none, except for `-c local`, which gets the running app's
//   findRegistryFromOption    none                         none
import { type HttpAddress, serviceUrls } from '../../connections/http/http-address.ts'
import { addressInUrl } from '../../connections/registry/client.ts'
import { FailureError } from '../../contract/failure.ts'
import type { CommandContext } from '../shell/command.ts'
import { CommandFailure } from '../shell/failure.ts'
import type { CommandIo } from '../shell/io.ts'
import type { Options } from '../shell/options.ts'

type Context = Pick<CommandContext<Options>, 'io' | 'route' | 'loadWriteGuard'> & {
  readonly given: { readonly 'command-config'?: string | undefined }
}

/**
 * Returns the registry at `url`, or else that of the saved connection. The CLI cannot read the keychain, so secrets come from the URL or
 * from the properties file that `--command-config` names. Returns null if there is no registry.
 */
export async function commandRegistry(
  context: Context,
  url: string | undefined,
  connectionName: string | undefined,
  configFile = context.given['command-config'],
): Promise<HttpAddress | null> {
  // If the saved connection reaches its brokers through a tunnel, its registry is reached through that too.
  const tunnel = connectionName === undefined ? undefined : await context.route(connectionName)
  const address = url === undefined ? await findSavedRegistry(connectionName, context.io) : addressInUrl(url)
  if (address === null) return null
  // A password in the URL takes precedence over the properties file.
  const hasPasswordInUrl = address.password !== null
  const login = configFile === undefined || hasPasswordInUrl ? {} : await readLogin(address, configFile, context.io)
  // The write guard rejects writes if the connection is read-only.
  return { ...address, ...login, route: tunnel, writeGuard: await context.loadWriteGuard(connectionName) }
}

type SourceContext = Context &
  Pick<CommandContext<Options>, 'usesLocalCluster'> & {
    readonly given: Readonly<Partial<Record<'registry' | 'connection' | 'bootstrap-server', string | undefined>>>
  }

/** The registry of the cluster that a command reads: from `--registry`, or else that of the saved connection or the running app. */
export async function findSourceRegistry(context: SourceContext): Promise<HttpAddress | null> {
  // `usesLocalCluster` is true only if the command has no address at all, and so falls back to the app's cluster. `-c local` is an address.
  const { given, usesLocalCluster: namesNoCluster } = context
  if (namesNoCluster && given.registry === undefined) return await findLocalRegistry(context)
  return await commandRegistry(context, given.registry, given.connection)
}

/**
 * The registry with which `browse` decodes: from `--registry`, or else the running app's if the command has no address or only `-c local`.
 * `copy` and `slice` don't infer a registry from `-c local`, because for them a registry changes what is written.
 */
export async function findBrowseRegistry(context: SourceContext): Promise<HttpAddress | null> {
  const { given, usesLocalCluster: namesNoCluster } = context
  if (namesNoCluster) return await findSourceRegistry(context)
  const hasOtherAddress = given['bootstrap-server'] !== undefined || given['command-config'] !== undefined
  const namesOnlyLocalConnection = given.connection === 'local' && !hasOtherAddress
  if (namesOnlyLocalConnection && given.registry === undefined) return await findLocalRegistryIfReachable(context)
  return await findRegistryFromOption(context)
}

/** Returns null if the app doesn't respond. A command with `-c local` then still works, because it needs only the brokers. */
const findLocalRegistryIfReachable = (context: Context): Promise<HttpAddress | null> =>
  findLocalRegistry(context).catch((error: unknown) => {
    if (error instanceof CommandFailure || error instanceof FailureError) return null
    throw error
  })

/** The registry of the running app's local cluster, or null if it has none. Rejects unless the app is running. */
async function findLocalRegistry(context: Context): Promise<HttpAddress | null> {
  const { io } = context
  const { requireLocalCluster } = await import('./running-cluster.ts')
  const { registryUrl } = await requireLocalCluster(io)
  const noSavedConnection = undefined
  const address = await commandRegistry(context, registryUrl, noSavedConnection)
  // If the local cluster requires authentication, the command uses the app's own credentials.
  const { localLogin } = await import('./client-settings.ts')
  const login = await localLogin(io)
  return address === null || login === undefined ? address : { ...address, username: login.username, password: login.password }
}

/** For commands that use a registry only if `--registry` names one. */
export const findRegistryFromOption = async (
  context: Context & { readonly given: Readonly<Partial<Record<'registry' | 'connection', string | undefined>>> },
): Promise<HttpAddress | null> =>
  context.given.registry === undefined ? null : await commandRegistry(context, context.given.registry, context.given.connection)

/** The registry of a saved connection. The code that reads settings is imported on demand, so that other commands start faster. */
async function findSavedRegistry(name: string | undefined, io: CommandIo): Promise<HttpAddress | null> {
  if (name === undefined) return null
  const { savedConnection } = await import('./client-settings.ts')
  const { noSecrets } = await import('../../connections/connection-secrets.ts')
  const { registryAddress } = await import('../../connections/registry/registry-settings.ts')
  const { registry, security } = savedConnection(name, io)
  return registryAddress(registry, security, noSecrets)
}

/** Reads the registry's credentials from a properties file. Returns none unless `address` is the registry that the file itself names. */
async function readLogin(address: HttpAddress, configFile: string, io: CommandIo): Promise<Partial<HttpAddress>> {
  const { readCommandConfig, warnOnce } = await import('./client-settings.ts')
  const noOverrides = {}
  const settings = await readCommandConfig({ configFile, properties: noOverrides }, io)
  if (settings === undefined) return {}
  const { registryPassword: password = null, registryToken: token, registryClientSecret: clientSecret } = settings.secrets
  const hasSecret = (password ?? token ?? clientSecret) !== undefined
  if (!hasSecret) return {}
  const { url: urlInFile = '', username = null, oauth, ...otherRegistrySettings } = settings.registry
  // Both the file and the command may list several URLs. The file must name all of those that the command uses.
  const isRegistryOfFile = serviceUrls(address.url).every(it => serviceUrls(urlInFile).includes(it))
  if (isRegistryOfFile) return { ...otherRegistrySettings, username, password, token, oauth, clientSecret }
  warnOnce(
    `${configFile}: its registry credentials are not sent to ${address.url}, because schema.registry.url does not name it.`,
    io,
  )
  return {}
}
