// Creates the security context with which a client authenticates to a broker over SASL/GSSAPI. Windows uses the user's logon session.
// Other systems use a ticket cache: either the user's own, or a private one that is filled by logging in with a keytab.
// A *login* obtains the user's ticket-granting ticket. With that, the KDC issues a *service ticket* for each broker.
// There are two nested fallbacks: from the broker's advertised name to its canonical name, and for each name, optionally from the user's
// ticket cache to the keytab.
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
  sharedFailure?: Error
  /** The name of the private ticket cache for the keytab. */
  keytabCache?: string
  /** When to log in with the keytab again. 0 means at the next request. */
  renewAtMs: number
}
const logins = new Map<string, Login>()

/** Obtains a ticket for the broker. Rejects with AuthenticationFailed if trying again could lock the account. */
export async function createKerberosContext(settings: KerberosSettings, host: string): Promise<SecurityContext> {
  const login = getOrCreateLogin(settings)
  const failureWhenQueued = login.sharedFailure
  const request = login.queue.then(async () => {
    // A failure from before this request was queued is ignored, because its cause may have been fixed since.
    const { sharedFailure } = login
    const hasFailedWhileQueued = sharedFailure !== undefined && sharedFailure !== failureWhenQueued
    if (hasFailedWhileQueued) throw sharedFailure
    try {
      return await createContextWithAliasFallback(settings, host, login)
    } catch (error) {
      if (!(error instanceof KerberosError)) throw error
      const failure = toExplainedError(error, settings, host)
      if (affectsEveryBroker(error)) login.sharedFailure = failure
      throw failure
    }
  })
  login.queue = request.catch(() => undefined)
  return await request
}

function getOrCreateLogin({ principal, keytab, ticketCache, configFile }: KerberosSettings): Login {
  const key = JSON.stringify([principal, keytab, ticketCache, configFile])
  const login = logins.get(key) ?? { queue: Promise.resolve(), renewAtMs: 0 }
  logins.set(key, login)
  return login
}

/** Wraps the error in one with advice for the user. A rejected keytab becomes AuthenticationFailed, which means "do not retry". */
function toExplainedError(error: KerberosError, { serviceName, principal, keytab }: KerberosSettings, host: string): Error {
  const message = describeKerberosError(error, { service: `${serviceName}/${host}`, principal, keytab, isWindows })
  const ErrorClass = error.problem === 'keytab-rejected' ? AuthenticationFailed : Error
  return new ErrorClass(message, { cause: error })
}

const affectsEveryBroker = ({ problem }: KerberosError): boolean => problem === 'keytab-rejected' || problem === 'kdc-unreachable'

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
  const triesBoth = keytab !== null && prefersTicketCache === true
  if (!triesBoth) return await createUnixContext(settings, host, login)
  try {
    const settingsWithoutKeytab = { ...settings, keytab: null }
    return await createUnixContext(settingsWithoutKeytab, host, login)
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

/** Uses the keytab if the settings have one, and otherwise the ticket that the user has obtained with kinit. */
async function createUnixContext(settings: KerberosSettings, host: string, login: Login): Promise<SecurityContext> {
  const { acquireCredential, createGssContext } = await loadBinding(import('./gss-api.ts'))
  const { serviceName, principal, keytab } = settings
  const configFile = settings.configFile === null ? null : resolveReadablePath(settings.configFile, 'the Kerberos configuration')
  const cache = chooseCache(settings, login)
  const isLoginDue = keytab !== null && Date.now() >= login.renewAtMs
  if (isLoginDue) {
    if (principal === null) throw new Error('a keytab needs a principal: add it to the Kerberos settings')
    await loginWithKeytab(resolveReadablePath(keytab, 'the keytab'), principal, { cache, configFile })
    // A credential is a handle on the ticket in a cache. This one is only needed to read the new ticket's lifetime.
    const { lifetimeSeconds, release } = acquireCredential(cache)
    release()
    login.renewAtMs = Date.now() + renewWindowFactor * lifetimeSeconds * 1_000
  }
  try {
    // `createGssContext` normally has the GSSAPI library fetch the service ticket. But the library takes its krb5.conf from the environment
    // of the whole process. So with a custom krb5.conf, a command-line program puts the service ticket into the cache first.
    const serviceTicket = configFile === null ? undefined : await fetchServiceTicket(serviceName, host, { cache, configFile })
    const credential = acquireCredential(serviceTicket?.cache ?? cache)
    // Only the user's own cache is checked. The private one has been filled and renewed above.
    const problem = keytab === null ? findCacheProblem(credential, principal) : undefined
    if (problem !== undefined) {
      credential.release()
      throw problem
    }
    // To find a ticket that is already in the cache, the library gets the principal under which it is stored.
    const brokerName =
      serviceTicket === undefined
        ? ({ type: 'host-based', text: `${serviceName}@${host}` } as const)
        : ({ type: 'principal', text: serviceTicket.principal } as const)
    return await createGssContext(credential, brokerName)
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
