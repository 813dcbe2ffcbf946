// Creates the security context with which a client authenticates to a broker over SASL/GSSAPI. Windows uses the user's logon session.
// Other systems use a ticket cache: either the user's own, or a private one that is filled by logging in with a keytab.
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

/** A keytab logs in again after this fraction of the ticket's lifetime, like Kafka's `sasl.kerberos.ticket.renew.window.factor`. */
const renewWindowFactor = 0.8
const isWindows = process.platform === 'win32'

/** The state that all clients with the same settings share, so that a keytab logs in once and not for each of them. */
interface Login {
  /** Requests take turns, because kinit replaces the cache and each request to the KDC occupies a thread of Node's pool. */
  queue: Promise<unknown>
  /** The last failure that applies to every broker. Requests that were queued when it occurred fail with it, without trying again. */
  failure?: Error
  /** The name of the private ticket cache for the keytab. */
  keytabCache?: string
  /** When to log in with the keytab again. 0 means at the next request. */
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
    // A request ahead of this one in the queue has just failed.
    if (login.failure !== undefined && login.failure !== failureBefore) throw login.failure
    try {
      return await createContextWithAliasFallback(settings, host, login)
    } catch (error) {
      if (!(error instanceof KerberosError)) throw error
      const message = describeKerberosError(error, { service: `${serviceName}/${host}`, principal, keytab, isWindows })
      const ErrorClass = error.problem === 'keytab-rejected' ? AuthenticationFailed : Error
      const failure = new ErrorClass(message, { cause: error })
      if (error.problem === 'keytab-rejected' || error.problem === 'kdc-unreachable') login.failure = failure
      throw failure
    }
  })
  login.queue = turn.catch(() => undefined)
  return await turn
}

/**
 * Tries the advertised host name first, because it usually has its own service principal. If the KDC does not know that name and
 * `resolvesAliases` is set, tries the host's canonical name from DNS.
 */
async function createContextWithAliasFallback(settings: KerberosSettings, host: string, login: Login): Promise<SecurityContext> {
  const create = isWindows ? createWindowsContext : createFromCacheOrKeytab
  try {
    return await create(settings, host, login)
  } catch (error) {
    const mayBeAlias = settings.resolvesAliases === true && hasProblem(error, 'unknown-service')
    const canonicalName = mayBeAlias ? await findCanonicalName(host) : undefined
    if (canonicalName === undefined || canonicalName === host) throw error
    return await create(settings, canonicalName, login)
  }
}

/** With `prefersTicketCache`, tries the user's ticket cache first, and falls back to the keytab. */
async function createFromCacheOrKeytab(settings: KerberosSettings, host: string, login: Login): Promise<SecurityContext> {
  const { keytab, prefersTicketCache } = settings
  if (keytab === null || prefersTicketCache !== true) return await createUnixContext(settings, host, login)
  try {
    return await createUnixContext({ ...settings, keytab: null }, host, login)
  } catch (error) {
    // The keytab cannot help if its file is missing or the KDC is unreachable, so the cache's error is reported.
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
  const { serviceName, principal, keytab } = settings
  const configFile = settings.configFile === null ? null : resolveReadablePath(settings.configFile, 'the Kerberos configuration')
  const cache = chooseCache(settings, login)
  if (keytab !== null && Date.now() >= login.renewAtMs) {
    if (principal === null) throw new Error('a keytab needs a principal: add it to the Kerberos settings')
    await loginWithKeytab(resolveReadablePath(keytab, 'the keytab'), principal, { cache, configFile })
    const { lifetimeSeconds, release } = acquireCredential(cache)
    release()
    login.renewAtMs = Date.now() + renewWindowFactor * lifetimeSeconds * 1_000
  }
  try {
    // Only Kerberos' command-line programs are given a custom krb5.conf, so in that case they fetch the broker's ticket.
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
    // Log in again next time, because the cache may have been deleted, or the clock may have jumped.
    login.renewAtMs = 0
    throw error
  }
}

/** Returns the name of the ticket cache to use, or null for the user's default cache. */
function chooseCache({ keytab, ticketCache }: KerberosSettings, login: Login): string | null {
  if (keytab === null) return ticketCache && resolveLocalPath(ticketCache)
  login.keytabCache ??= createPrivateCacheName()
  return login.keytabCache
}

/** Checks the cached ticket. `wanted` is the configured principal, with or without its realm. */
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

/** Returns the file's path, or throws if it is unreadable. Kerberos would ignore an unreadable krb5.conf, and fail with another error. */
function resolveReadablePath(name: string, subject: string): string {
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

/** Names a new cache, so that a keytab's tickets never replace the user's own. Only this user can read the cache's folder. */
function createPrivateCacheName(): string {
  if (privateFolder === undefined) {
    privateFolder = mkdtempSync(join(tmpdir(), 'brokerbench-kerberos-'))
    // The guard removes the folder when this process ends.
    startGuard(privateFolder)
  }
  return `FILE:${join(privateFolder, `cache-${++cacheCount}`)}`
}
