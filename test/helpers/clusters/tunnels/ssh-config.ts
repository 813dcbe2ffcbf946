import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { onTestFinished, vi } from 'vitest'
import { isAlive, newKey, type startSshd } from './servers.ts'
import { scratchFolder } from '../../system/scratch-folder.ts'

export type Sshd = Awaited<ReturnType<typeof startSshd>>
const realSsh = execFileSync('sh', ['-c', 'command -v ssh'], { encoding: 'utf8' }).trim()

/** Returns a `Host` block for the server, whose key is known and whose user key has no passphrase. */
export function describeHost(alias: string, { host, ecdsa, knownHostsFile }: Sshd, ...more: string[]): string {
  newKey(host.keyFile)
  writeFileSync(knownHostsFile, `[127.0.0.1]:${host.port} ${ecdsa.publicKey}\n`)
  const lines = [
    ...more,
    'HostName 127.0.0.1',
    `Port ${host.port}`,
    `IdentityFile ${host.keyFile}`,
    `UserKnownHostsFile ${knownHostsFile}`,
  ]
  return [`Host ${alias}`, ...lines, 'IdentitiesOnly yes', 'IdentityAgent none', 'UpdateHostKeys no', ''].join('\n')
}

/** ssh ignores HOME, so a script on the PATH points it at a configuration that includes `hosts`. */
export function useSshConfig(hosts: string) {
  const folder = scratchFolder()
  const temporary = scratchFolder()
  writeFileSync(join(folder, 'hosts'), hosts)
  writeFileSync(join(folder, 'config'), `Include ${folder}/hosts\n`)
  writeFileSync(join(folder, 'pids'), '')
  writeFileSync(join(folder, 'ssh'), `#!/bin/sh\necho $$ >> ${folder}/pids\nexec ${realSsh} -F ${folder}/config "$@"\n`, {
    mode: 0o755,
  })
  vi.stubEnv('PATH', `${folder}${delimiter}${process.env['PATH']}`)
  vi.stubEnv('TMPDIR', temporary)
  onTestFinished(() => void vi.unstubAllEnvs())
  const pids = () => readFileSync(join(folder, 'pids'), 'utf8').split('\n').filter(Boolean).map(Number)
  return { temporary, leftOver: () => [...pids().filter(isAlive), ...readdirSync(temporary)] }
}
