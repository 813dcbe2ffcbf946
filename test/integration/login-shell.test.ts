// Real shells and profiles, with the environment of an app that was started from the Dock or a desktop's menu.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { remotePin } from '../../broker-core/kafka/wire/cluster-pin.ts'
import { readLoginShell, shellTimeoutMs } from '../../src-main/base/process/login-shell.ts'
import { setShellVariables } from '../../src-main/base/process/user-environment.ts'
import { startProxy } from '../../src-main/chaos/proxy/start-proxy.ts'
import type { OauthCredentials } from '../../src-main/connections/authentication/token-endpoint.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { startCluster } from '../helpers/clusters/in-process-cluster.ts'
import { isAlive } from '../helpers/clusters/tunnels/servers.ts'
import { freePorts } from '../helpers/system/free-ports.ts'
import { skipOnWindows } from '../helpers/system/platform.ts'
import { scratchFolder } from '../helpers/system/scratch-folder.ts'
import { ManualTime } from '../helpers/waiting/manual-time.ts'

const posixProfile = 'printf "Welcome\\nFAKE=1"; echo noise >&2; read answer; export PATH="/sdk/bin:$PATH"'
const shells = [
  { name: 'sh', file: '.profile', profile: posixProfile },
  { name: 'bash', file: '.bash_profile', profile: posixProfile },
  { name: 'zsh', file: '.zshrc', profile: posixProfile },
  { name: 'fish', file: '.config/fish/config.fish', profile: 'printf Welcome; read answer; set -gx PATH /sdk/bin $PATH' },
  { name: 'tcsh', file: '.login', profile: 'printf Welcome\nset answer = $<\nsetenv PATH /sdk/bin:$PATH' },
]

const findProgram = (name: string): string | undefined =>
  process.env['PATH']
    ?.split(delimiter)
    .map(folder => join(folder, name))
    .find(path => existsSync(path))

function startShell(profile: string, { name, file } = { name: 'bash', file: '.bash_profile' }) {
  skipOnWindows('Windows has no login shell')
  const home = scratchFolder()
  mkdirSync(dirname(join(home, file)), { recursive: true })
  writeFileSync(join(home, file), `${profile}\n`)
  const time = new ManualTime()
  const variables = readLoginShell({ HOME: home, SHELL: findProgram(name), PATH: '/usr/bin:/bin:/usr/sbin:/sbin' }, time)
  /** Waits for the ids that the profile writes to `pids`. */
  const readPids = async (): Promise<number[]> => {
    const read = () => readFileSync(join(home, 'pids'), 'utf8')
    await expect.poll(read).toMatch(/\n$/)
    return read().trim().split(' ').map(Number)
  }
  return { variables, time, readPids }
}

const hang = `/bin/sh -c 'echo $PPID $$ > pids; exec sleep 600'`

test.for(shells)('$name: reads a profile that prints and prompts', async (shell, { skip }) => {
  if (findProgram(shell.name) === undefined) skip(`${shell.name} is not installed`)
  const variables = await startShell(shell.profile, shell).variables
  expect(variables['PATH']?.split(':')).toContain('/sdk/bin')
  expect(variables).not.toHaveProperty('FAKE')
})

test.for(shells)('$name: kills a hung shell and its children at the deadline', async (shell, { skip }) => {
  if (findProgram(shell.name) === undefined) skip(`${shell.name} is not installed`)
  const { variables, time, readPids } = startShell(hang, shell)
  const pids = await readPids()
  await Promise.all([expect(variables).rejects.toThrow(/did not finish within 10 s$/), time.advance(shellTimeoutMs)])
  await expect.poll(() => pids.filter(isAlive)).toEqual([])
})

test('keeps values with line breaks and equals signs whole', async () => {
  const variables = await startShell(`export NOTE='ü=1\nOTHER=2'`).variables
  expect(variables['NOTE']).toBe('ü=1\nOTHER=2')
  expect(variables).not.toHaveProperty('OTHER')
})

test.for([
  ['echo hunter2; echo hunter2 >&2; exit 3', 'exited without reporting its variables'],
  ['exec sh', 'exited without reporting its variables'],
  ['yes hunter2', 'printed too much'],
] as const)('fails without quoting the output of the profile: %s', async ([profile, reason]) => {
  await expect(startShell(profile).variables).rejects.toThrow(new Error(`${findProgram('bash')} ${reason}`))
})

test('a profile can skip what it does only for a terminal', async () => {
  expect(await startShell('[ -n "$BROKERBENCH_READING_SHELL" ] || exit').variables).toHaveProperty('PATH')
})

test('reports a missing shell', async () => {
  skipOnWindows('Windows has no login shell')
  const variables = readLoginShell({ SHELL: join(scratchFolder(), 'missing') }, new ManualTime())
  await expect(variables).rejects.toThrow('could not be started (ENOENT)')
})

test('neither waits for nor kills an agent that the profile starts', async () => {
  const { variables, time, readPids } = startShell('sleep 600 & echo $$ $! > pids')
  const [shell = Number.NaN, agent = Number.NaN] = await readPids()
  onTestFinished(() => void process.kill(agent))
  await variables
  await expect.poll(() => isAlive(shell)).toBe(false)
  await time.advance(shellTimeoutMs)
  expect(isAlive(agent)).toBe(true)
})

test('uses the variables of a shell that hangs when it exits, and kills it', async () => {
  const { variables, time, readPids } = startShell(`hang() { ${hang}; }; trap hang EXIT`)
  expect(await variables).toHaveProperty('PATH')
  const pids = await readPids()
  await time.advance(shellTimeoutMs)
  await expect.poll(() => pids.filter(isAlive)).toEqual([])
})

test("a proxy's thread runs its token command with the shell's variables", async () => {
  skipOnWindows('Windows has no login shell')
  const [controllerPort, plainPort, port = 0] = await freePorts(3)
  const listeners = `PLAINTEXT://127.0.0.1:${plainPort},SASL://127.0.0.1:${port}`
  const cluster = await startCluster({
    brokers: 1,
    properties: {
      'controller.quorum.voters': `1@127.0.0.1:${controllerPort}`,
      listeners: `${listeners},CONTROLLER://127.0.0.1:${controllerPort}`,
      'advertised.listeners': listeners,
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'OAUTHBEARER',
      'listener.name.sasl.oauthbearer.sasl.jaas.config':
        'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required unsecuredLoginStringClaim_sub="broker";',
    },
  })
  onTestFinished(() => cluster.close())
  setShellVariables(Promise.resolve({ FROM_PROFILE: 'found' }))
  onTestFinished(() => setShellVariables(undefined))
  const command = 'echo "profile $FROM_PROFILE" >&2; exit 1'
  const security = { sasl: { mechanism: 'OAUTHBEARER', command } as OauthCredentials }
  const starting = startProxy(
    { bootstrap: [{ host: '127.0.0.1', port }], security, isReadOnly: true, port: 0 },
    { mainFolder: join(projectFolder, 'out', 'main'), pin: remotePin({ advice: '' }, () => {}, null), notice: () => {} },
  )
  await expect(starting).rejects.toThrow('profile found')
})
