// Fetches Kerberos tickets with the system's programs, such as kinit. The GSSAPI library that the app uses takes its krb5.conf from the
// environment of the whole process, and cannot read a keytab on every system. A program can get its own environment, so it puts the
// tickets into the ticket cache, and the library only has to find them there.
import { execFile } from 'node:child_process'
import { loadUserEnvironment } from '../../../base/process/user-environment.ts'
import { KerberosError } from './kerberos-error.ts'

/** Long enough for Kerberos to try a second KDC. */
const timeoutMs = 15_000

/** Null means the system's default. */
export interface ProgramEnvironment {
  /** The name of the ticket cache. */
  readonly cache: string | null
  /** The path of krb5.conf. */
  readonly configFile: string | null
}

class ProgramMissing extends Error {
  constructor(program: string) {
    super(`${program} was not found: install krb5-user (Debian, Ubuntu) or krb5-workstation (Red Hat, Fedora)`)
  }
}

async function run(program: string, args: readonly string[], { cache, configFile }: ProgramEnvironment): Promise<string> {
  const env = {
    ...(await loadUserEnvironment()),
    // The messages are matched in English.
    LC_ALL: 'C',
    ...(cache === null ? {} : { KRB5CCNAME: cache }),
    ...(configFile === null ? {} : { KRB5_CONFIG: configFile }),
  }
  return await new Promise((resolve, reject) => {
    const child = execFile(program, args, { env, timeout: timeoutMs, killSignal: 'SIGKILL' }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout)
      else if (error.code === 'ENOENT') reject(new ProgramMissing(program))
      else if (error.killed === true) reject(new KerberosError(`${program} did not finish within ${timeoutMs / 1_000} s`))
      else reject(new KerberosError(stderr.trim().split('\n')[0]?.slice(0, 500) || `${program} failed`))
    })
    child.stdin?.end()
  })
}

/** Replaces the content of the cache with a new ticket-granting ticket. */
export async function loginWithKeytab(keytab: string, principal: string, environment: ProgramEnvironment): Promise<void> {
  await run('kinit', ['-k', '-t', keytab, '--', principal], environment)
}

export interface ServiceTicket {
  /** The cache that has the ticket, which the configuration file may have chosen. */
  readonly cache: string | null
  /** The service principal under which the ticket is stored in the cache. */
  readonly principal: string
}

/** Adds a ticket for the broker to the cache, with MIT's kvno or Heimdal's kgetcred. */
export async function fetchServiceTicket(
  serviceName: string,
  host: string,
  environment: ProgramEnvironment,
): Promise<ServiceTicket> {
  const service = `${serviceName}/${host.toLowerCase()}`
  const fetchOutput = await run('kvno', ['-S', serviceName, '--', host], environment).catch(async (error: unknown) => {
    if (!(error instanceof ProgramMissing)) throw error
    return await run('kgetcred', ['--', service], environment).catch((fallbackError: unknown) => {
      // If both programs are missing, report the first.
      throw fallbackError instanceof ProgramMissing ? error : fallbackError
    })
  })
  const klistOutput = await run('klist', [], environment)
  return {
    // klist prints the cache's name in a line such as `Ticket cache: FILE:/tmp/krb5cc_1000`.
    cache: /^\s*(?:Ticket|Credentials) cache: (.+)$/m.exec(klistOutput)?.[1] ?? environment.cache,
    // kvno prints `kafka/host@REALM: kvno = 2`. After kgetcred, the principal is looked up in the output of klist.
    principal:
      /^(\S+): kvno/.exec(fetchOutput)?.[1] ?? klistOutput.split(/\s+/).find(word => word.startsWith(`${service}@`)) ?? service,
  }
}
