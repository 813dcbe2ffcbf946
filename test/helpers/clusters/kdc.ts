import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { freePorts } from '../system/free-ports.ts'
import { restartable } from './tunnels/servers.ts'
import { scratchFolder } from '../system/scratch-folder.ts'

/** Without these, Kerberos would look for realms and host names in the DNS. */
const withoutDns = `[libdefaults]
dns_lookup_kdc = false
dns_lookup_realm = false
dns_uri_lookup = false
dns_canonicalize_hostname = false
qualify_shortname = ""
rdns = false
`

/** Hides the user's own Kerberos configuration and tickets from this process and its children. Returns the default ticket cache. */
export function useKerberosDefaults(config = withoutDns): string {
  const folder = scratchFolder()
  writeFileSync(join(folder, 'krb5.conf'), config)
  vi.stubEnv('KRB5_CONFIG', join(folder, 'krb5.conf'))
  vi.stubEnv('KRB5CCNAME', `FILE:${join(folder, 'default-cache')}`)
  vi.stubEnv('KRB5_CLIENT_KTNAME', join(folder, 'no.keytab'))
  onTestFinished(() => void vi.unstubAllEnvs())
  return join(folder, 'default-cache')
}

/** A real MIT KDC on loopback, which ends with the test. `settings` are further lines of `[libdefaults]`. */
export async function startKdc(realm = 'EXAMPLE.COM', settings: readonly string[] = []) {
  const folder = scratchFolder()
  const [port = 0] = await freePorts(1)
  const [configFile, profile, logFile] = [join(folder, 'krb5.conf'), join(folder, 'kdc.conf'), join(folder, 'kdc.log')]
  const config = `${withoutDns}default_realm = ${realm}
udp_preference_limit = 1
${settings.join('\n')}
[realms]
${realm} = {
  kdc = 127.0.0.1:${port}
}
`
  writeFileSync(configFile, config)
  writeFileSync(
    profile,
    `[realms]
${realm} = {
  database_name = ${folder}/principals
  key_stash_file = ${folder}/stash
  kdc_listen = 127.0.0.1:${port}
  kdc_tcp_listen = 127.0.0.1:${port}
}
[logging]
kdc = FILE:${logFile}
`,
  )
  const PATH = `${process.env['PATH']}${delimiter}/usr/sbin`
  const env = { PATH, KRB5_CONFIG: configFile, KRB5_KDC_PROFILE: profile }
  const run = (program: string, ...args: string[]) => execFileSync(program, args, { env, encoding: 'utf8', stdio: 'pipe' })
  run('kdb5_util', 'create', '-s', '-P', 'master password')
  const server = restartable('krb5kdc', ['-n'], port, env)
  await server.start()
  return {
    config,
    configFile,
    stop: server.stop,
    start: server.start,
    /** Restarts the KDC with its clock shifted, as in `+10m`. */
    async shiftClock(offset: string) {
      await server.stop()
      await restartable('faketime', ['-f', offset, 'krb5kdc', '-n'], port, env).start()
    },
    kadmin: (...args: string[]) => run('kadmin.local', ...args),
    /** Returns the new principal's keytab. */
    addPrincipal(name: string, ...options: string[]): string {
      const keytab = join(folder, `${name.replaceAll('/', '-')}.keytab`)
      run('kadmin.local', 'addprinc', '-randkey', '+requires_preauth', ...options, name)
      run('kadmin.local', 'ktadd', '-k', keytab, name)
      return keytab
    },
    kinit: (principal: string, keytab: string, cache: string, ...options: string[]) =>
      run('kinit', '-k', '-t', keytab, '-c', cache, ...options, principal),
    /** Whether the cache has a ticket that has not expired. */
    isValid(cache: string): boolean {
      try {
        return run('klist', '-s', cache) === ''
      } catch {
        return false
      }
    },
    /** How many logins have failed because of a wrong key. A site's lockout policy counts these. */
    countRejections: (): number => readFileSync(logFile, 'utf8').split('PREAUTH_FAILED').length - 1,
    /** How many ticket-granting tickets the KDC has issued to the principal. */
    countLogins: (principal: string): number =>
      readFileSync(logFile, 'utf8')
        .split('\n')
        .filter(line => /AS_REQ.*ISSUE/.test(line) && line.includes(` ${principal}@`)).length,
  }
}
