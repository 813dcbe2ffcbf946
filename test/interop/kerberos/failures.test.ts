import { execFile, execFileSync } from 'node:child_process'
import { readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { defaultKerberosSettings, type KerberosSettings } from '../../../src-main/contract/views/app.ts'
import { startKdc, useKerberosDefaults } from '../../helpers/clusters/kdc.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { emptyWorkbench, failedStep, hiddenCluster } from '../../helpers/clusters/tunnels/hidden-cluster.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'

/** Our brokers don't accept Kerberos, so this is as far as a login with a valid ticket gets. */
const hasTicket = /^sasl: the broker does not take GSSAPI; it offers PLAIN/

async function startRealm(configIn: 'system' | 'connection', settings: readonly string[] = []) {
  const kdc = await startKdc('EXAMPLE.COM', settings)
  const cache = configIn === 'system' ? useKerberosDefaults(kdc.config) : useKerberosDefaults()
  const keytab = kdc.addPrincipal('zoe')
  kdc.addPrincipal('kafka/localhost')
  const { ports } = await hiddenCluster({ advertises: (_id, port) => `localhost:${port}`, protocol: 'SASL_PLAINTEXT' })
  const bootstrap = `localhost:${ports[0]}`
  const workbench = emptyWorkbench()
  const configFile = configIn === 'system' ? null : kdc.configFile
  async function test(given: Partial<KerberosSettings> = {}, address = bootstrap): Promise<string> {
    const kerberos = { ...defaultKerberosSettings, configFile, ...given }
    const security = { protocol: 'sasl-plaintext', mechanism: 'GSSAPI', kerberos } as const
    const failed = await failedStep(workbench, { bootstrap: [address], security })
    return `${failed?.step}: ${failed?.detail}`
  }
  return { kdc, cache, keytab, bootstrap, workbench, test }
}

describe.each(['system', 'connection'] as const)('with the krb5.conf of the %s, the connection test', configIn => {
  it('tells apart the problems of a ticket cache', async () => {
    const { kdc, cache, keytab, test } = await startRealm(configIn)
    expect(await test()).toMatch(/^sasl: there is no valid Kerberos ticket: run kinit \(/)

    kdc.kinit('zoe', keytab, cache, '-l', '2s')
    await expect.poll(() => kdc.isValid(cache), { interval: 200 }).toBe(false)
    expect(await test()).toMatch(/^sasl: the Kerberos ticket has expired: run kinit \(.*expired/i)

    kdc.kinit('zoe', keytab, cache)
    expect(await test({ serviceName: 'kafak' })).toMatch(/^sasl: the KDC does not know the service principal kafak\/localhost: /)
    await kdc.stop()
    expect(await test()).toMatch(/^sasl: the KDC is unreachable: /)
    await kdc.start()
    expect(await test({ principal: 'max' })).toMatch(/^sasl: the ticket cache belongs to zoe@EXAMPLE.COM: run kinit max/)
    expect(await test({ principal: 'zoe' })).toMatch(hasTicket)

    const otherCache = join(scratchFolder(), 'cache')
    expect(await test({ ticketCache: otherCache })).toMatch(/^sasl: there is no valid Kerberos ticket/)
    kdc.kinit('zoe', keytab, otherCache)
    expect(await test({ ticketCache: otherCache, principal: 'zoe@EXAMPLE.COM' })).toMatch(hasTicket)
  })

  it('tells apart the problems of a keytab, and leaves the ticket cache alone', async () => {
    const { kdc, cache, keytab, test } = await startRealm(configIn)
    expect(await test({ keytab: `${keytab}.old`, principal: 'zoe' })).toMatch(/keytab\.old cannot be read: it does not exist/)
    expect(await test({ keytab, principal: 'max' })).toMatch(/^sasl: (the keytab has no key for|the KDC rejected) max/)
    expect(await test({ keytab, principal: '-V' })).toMatch(/^sasl: (the keytab has no key for|the KDC rejected) -V/)
    expect(await test({ keytab, principal: 'zoe@OTHER.EXAMPLE' })).toMatch(/^sasl: (no KDC is configured|the keytab has no key)/)
    await kdc.stop()
    expect(await test({ keytab, principal: 'zoe' })).toMatch(/^sasl: the KDC is unreachable: /)
    await kdc.start()
    expect(await test({ keytab, principal: 'zoe' })).toMatch(hasTicket)
    expect(await test({ keytab, principal: 'zoe' })).toMatch(hasTicket)
    expect(kdc.countLogins('zoe')).toBe(1)
    expect(kdc.isValid(cache)).toBe(false)

    kdc.kadmin('cpw', '-randkey', 'zoe')
    expect(await test({ keytab, principal: 'zoe@EXAMPLE.COM' })).toMatch(/^sasl: the KDC rejected zoe@EXAMPLE.COM: /)
  })

  it('tries the ticket cache before the keytab, and the canonical name after an alias, if the settings say so', async () => {
    const { kdc, cache, keytab, bootstrap, test } = await startRealm(configIn)
    const either = { keytab, principal: 'zoe', prefersTicketCache: true }
    const absent = { ...either, keytab: `${keytab}.old` }
    expect(await test(absent)).toMatch(/^sasl: there is no valid Kerberos ticket: run kinit zoe/)
    expect(await test(either)).toMatch(hasTicket)
    kdc.kinit('zoe', keytab, cache)
    expect(await test(absent)).toMatch(hasTicket)

    const alias = bootstrap.replace('localhost', '127.0.0.1')
    expect(await test({}, alias)).toMatch(/does not know the service principal kafka\/127\.0\.0\.1/)
    expect(await test({ resolvesAliases: true }, alias)).toMatch(hasTicket)
  })

  it('reports clock skew', async () => {
    // By default, MIT Kerberos adopts the KDC's time when it logs in.
    const { kdc, cache, keytab, test } = await startRealm(configIn, ['kdc_timesync = 0'])
    kdc.kinit('zoe', keytab, cache)
    await kdc.shiftClock('+10m')
    expect(await test()).toMatch(/^sasl: this computer's clock differs too much from the KDC's: /)
    expect(await test({ keytab, principal: 'zoe' })).toMatch(/^sasl: this computer's clock differs too much from the KDC's: /)
  })
})

it('keeps apart the realms of two connections', async () => {
  const { keytab, test } = await startRealm('connection')
  const other = await startKdc('OTHER.EXAMPLE')
  const inOther = { configFile: other.configFile, keytab: other.addPrincipal('max'), principal: 'max' }
  expect(await Promise.all([test({ keytab, principal: 'zoe' }), test(inOther)])).toEqual([
    expect.stringMatching(hasTicket),
    expect.stringMatching(/^sasl: the KDC does not know the service principal kafka\/localhost/),
  ])
})

it('names a missing program or configuration file', async () => {
  const { keytab, test } = await startRealm('connection')
  expect(await test({ configFile: '/no/krb5.conf' })).toMatch(/^sasl: the Kerberos configuration \/no\/krb5.conf cannot be read/)
  vi.stubEnv('PATH', scratchFolder())
  expect(await test({ keytab, principal: 'zoe' })).toMatch(/^sasl: kinit was not found: install krb5-user/)
  expect(await test()).toMatch(/^sasl: kvno was not found: install krb5-user/)
})

it('logs in from the built CLI with the options of a Java client, and leaves no ticket behind', async () => {
  const { kdc, keytab, bootstrap } = await startRealm('connection')
  const temporary = scratchFolder()
  const output = await listTopics(bootstrap, keytabOptions(keytab), {
    TMPDIR: temporary,
    KAFKA_OPTS: `-Djava.security.krb5.conf=${kdc.configFile}`,
  })
  expect(output).toContain('the broker does not take GSSAPI')
  expect(kdc.countLogins('zoe')).toBe(1)
  await expect.poll(() => readdirSync(temporary).filter(name => name.includes('kerberos'))).toEqual([])
})

it('presents a rejected keytab once for each request of the user, so that it does not lock the account', async () => {
  const { kdc, keytab, bootstrap, workbench } = await startRealm('system')
  kdc.kadmin('cpw', '-randkey', 'zoe')
  const kerberos = { ...defaultKerberosSettings, keytab, principal: 'zoe' }
  const security = { protocol: 'sasl-plaintext', mechanism: 'GSSAPI', kerberos } as const
  const { id } = await workbench.call('connections.add', { name: 'locked', bootstrap: [bootstrap], security })
  // The stream ends when no connection is left to poll.
  const health = []
  for await (const news of workbench.stream('health.watch', { connections: [id] }, AbortSignal.timeout(20_000)))
    health.push(...news)
  expect(health).toMatchObject([{ failure: { message: expect.stringContaining('the KDC rejected zoe') as string } }])
  expect(kdc.countRejections()).toBe(1)
})

it("logs in with Heimdal's library, on which that of macOS is based", async () => {
  const { kdc, cache, keytab, bootstrap } = await startRealm('system')
  // MIT's kinit cannot run with Heimdal's library in its path.
  kdc.kinit('zoe', keytab, cache)
  const libraries = scratchFolder()
  const heimdal = /=> (\S+\/libgssapi\.so\.3)$/m.exec(execFileSync('/sbin/ldconfig', ['-p'], { encoding: 'utf8' }))?.[1]
  expect(heimdal, 'libgssapi3-heimdal is installed').toBeDefined()
  symlinkSync(heimdal ?? '', join(libraries, 'libgssapi_krb5.so.2'))
  const output = await listTopics(bootstrap, `useTicketCache=true ticketCache="${cache}"`, { LD_LIBRARY_PATH: libraries })
  expect(output).toContain('the broker does not take GSSAPI')
})

const keytabOptions = (keytab: string): string => `useKeyTab=true keyTab="${keytab}" principal="zoe"`

function listTopics(bootstrap: string, options: string, variables: Readonly<Record<string, string>>): Promise<string> {
  const login = `com.sun.security.auth.module.Krb5LoginModule required ${options};`
  const file = join(scratchFolder(), 'client.properties')
  writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.kerberos.service.name=kafka\nsasl.jaas.config=${login}\n`)
  const program = join(projectFolder, 'out', 'main', 'kafka-commands.js')
  const args = [program, 'topics', '--list', '--bootstrap-server', bootstrap, '--command-config', file]
  const env = { ...process.env, ...variables }
  return new Promise(resolve => execFile(process.execPath, args, { env }, (_error, stdout, stderr) => resolve(stdout + stderr)))
}
