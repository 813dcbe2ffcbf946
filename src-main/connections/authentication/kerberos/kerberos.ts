import { accessSync, constants, existsSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { findCanonicalName } from '../../../../broker-core/kafka/env/node/network/host-addresses.ts'
import { AuthenticationFailed } from '../../../../broker-core/kafka/wire/connection-errors.ts'
import type { SecurityContext } from '../../../../broker-core/kafka/wire/gssapi.ts'
import { startGuard } from '../../../base/process/child-processes.ts'
import type { KerberosSettings } from '../../../contract/views/app.ts'
import { resolveLocalPath } from '../../pasted/local-file.ts'
import { describeKerberosError, KerberosError, type KerberosProblem } from './kerberos-error.ts'
import { fetchServiceTicket, loginWithKeytab } from './kerberos-programs.ts'

/** As `sasl.kerberos.ticket.renew.window.factor` in Kafka's clients. */
const renewAfter = 0.8
const isWindows = process.platform === 'win32'

/** The state that all clients with the same settings share, so that a keytab logs in once and not for each of them. */
interface Login {
  /** Requests take turns, because kinit replaces the cache and each request to the KDC occupies a thread of Node's pool. */
  queue: Promise<unknown>
  /** The last failure that applies to every broker. Requests that were waiting meanwhile do not repeat it. */
  failure?: Error
  keytabCache?: string
  renewAtMs: number
}
const logins = new Map<string, Login>()

/** Obtains a ticket for the broker. Rejects with AuthenticationFailed if trying again could lock the account. */
export async function createKerberosContext(settings: KerberosSettings, host: string): Promise<SecurityContext> {
  const { serviceName, principal, keytab, ticketCache, configFile } = settings
  const key = JSON.stringify([principal, keytab, ticketCache, configFile])
  const login = logins.get(key) ?? { queue: Promise.resolve(), renewAtMs: 0 }
  logins.set(key, login)
  const failureBefore = login.failure
  const turn = login.queue.then(async () => {
    if (login.failure !== undefined && login.failure !== failureBefore) throw login.failure
    try {
      return await createContextForAlias(settings, host, login)
    } catch (error) {
      if (!(error instanceof KerberosError)) throw error
      const message = describeKerberosError(error, { service: `${serviceName}/${host}`, principal, keytab, isWindows })
      const failure = new (error.problem === 'keytab-rejected' ? AuthenticationFailed : Error)(message, { cause: error })
      if (error.problem === 'keytab-rejected' || error.problem === 'kdc-unreachable') login.failure = failure
      throw failure
    }
  })
  login.queue = turn.catch(() => undefined)
  return await turn
}

/** Advertised hosts have their own principals, so DNS is only trusted for a name that the KDC does not know. */
async function createContextForAlias(settings: KerberosSettings, host: string, login: Login): Promise<SecurityContext> {
  const create = isWindows ? createWindowsContext : createFromCacheOrKeytab
  try {
    return await create(settings, host, login)
  } catch (error) {
    const isAlias = settings.resolvesAliases === true && hasProblem(error, 'unknown-service')
    const canonicalName = isAlias ? await findCanonicalName(host) : undefined
    if (canonicalName === undefined || canonicalName === host) throw error
    return await create(settings, canonicalName, login)
  }
}

async function createFromCacheOrKeytab(settings: KerberosSettings, host: string, login: Login): Promise<SecurityContext> {
  const { keytab, prefersTicketCache } = settings
  if (keytab === null || prefersTicketCache !== true) return await createUnixContext(settings, host, login)
  try {
    return await createUnixContext({ ...settings, keytab: null }, host, login)
  } catch (error) {
    // Without the keytab, the problem of the cache is the one that the user can fix.
    if (!existsSync(resolvePath(keytab)) || hasProblem(error, 'kdc-unreachable')) throw error
    return await createUnixContext(settings, host, login)
  }
}

const hasProblem = (error: unknown, problem: KerberosProblem): boolean =>
  error instanceof KerberosError && error.problem === problem

async function createWindowsContext({ serviceName, ...others }: KerberosSettings, host: string): Promise<SecurityContext> {
  if ([others.principal, others.keytab, others.ticketCache, others.configFile].some(setting => setting !== null))
    throw new Error('on Windows, Kerberos uses your logon session: remove the principal, keytab, ticket cache and krb5.conf')
  const { createSspiContext } = await loadBinding(import('./sspi.ts'))
  return await createSspiContext(`${serviceName}/${host}`)
}

async function createUnixContext(settings: KerberosSettings, host: string, login: Login): Promise<SecurityContext> {
  const { acquireCredential, createGssContext } = await loadBinding(import('./gss-api.ts'))
  const { serviceName, principal, keytab, ticketCache } = settings
  const configFile = settings.configFile === null ? null : readablePath(settings.configFile, 'the Kerberos configuration')
  const cache = keytab === null ? ticketCache && resolveLocalPath(ticketCache) : (login.keytabCache ??= newPrivateCache())
  if (keytab !== null && Date.now() >= login.renewAtMs) {
    if (principal === null) throw new Error('a keytab needs a principal: add it to the Kerberos settings')
    await loginWithKeytab(readablePath(keytab, 'the keytab'), principal, { cache, configFile })
    const { lifetimeSeconds, release } = acquireCredential(cache)
    release()
    login.renewAtMs = Date.now() + renewAfter * lifetimeSeconds * 1_000
  }
  try {
    const ticket = configFile === null ? undefined : await fetchServiceTicket(serviceName, host, { cache, configFile })
    const credential = acquireCredential(ticket?.cache ?? cache)
    const problem = keytab === null ? findCacheProblem(credential, principal) : undefined
    if (problem !== undefined) {
      credential.release()
      throw problem
    }
    return await createGssContext(
      credential,
      ticket === undefined
        ? { type: 'host-based', text: `${serviceName}@${host}` }
        : { type: 'principal', text: ticket.principal },
    )
  } catch (error) {
    // The cache may have been deleted, or the clock may have jumped.
    login.renewAtMs = 0
    throw error
  }
}

function findCacheProblem(
  cached: { readonly principal: string; readonly lifetimeSeconds: number },
  wanted: string | null,
): Error | undefined {
  if (wanted !== null && cached.principal !== wanted && !cached.principal.startsWith(`${wanted}@`))
    return new Error(`the ticket cache belongs to ${cached.principal}: run kinit ${wanted}, or change the principal`)
  return cached.lifetimeSeconds === 0 ? new KerberosError(`the ticket expired for ${cached.principal}`) : undefined
}

async function loadBinding<T>(loading: Promise<T>): Promise<T> {
  try {
    return await loading
  } catch (error) {
    const reason = `${process.platform}-${process.arch}: reinstall Brokerbench with its optional dependencies`
    throw new Error(`Kerberos is not available on ${reason} (${(error as Error).message})`, { cause: error })
  }
}

const resolvePath = (name: string): string => resolve(resolveLocalPath(name.replace(/^FILE:/, '')))

/** Kerberos ignores a configuration file that it cannot read, and then fails for another reason. */
function readablePath(name: string, subject: string): string {
  const path = resolvePath(name)
  try {
    accessSync(path, constants.R_OK)
    return path
  } catch (error) {
    const reason = (error as NodeJS.ErrnoException).code === 'EACCES' ? 'permission denied' : 'it does not exist on this computer'
    throw new Error(`${subject} ${path} cannot be read: ${reason}`, { cause: error })
  }
}

let privateFolder: string | undefined
let cacheCount = 0

/** Tickets from a keytab never replace the user's own. Only this user can read the folder, which is removed when the process ends. */
function newPrivateCache(): string {
  if (privateFolder === undefined) {
    privateFolder = mkdtempSync(join(tmpdir(), 'brokerbench-kerberos-'))
    startGuard(privateFolder)
  }
  return `FILE:${join(privateFolder, `cache-${++cacheCount}`)}`
}
