import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { createWorkerStore } from '../../../src-main/api/workers/worker-process.ts'
import type { Environment } from '../../../src-main/base/process/child-processes.ts'
import { needsLoginShell } from '../../../src-main/base/process/login-shell.ts'
import {
  loadUserEnvironment,
  mergeEnvironments,
  selectShellVariables,
  setShellVariables,
} from '../../../src-main/base/process/user-environment.ts'
import { deferred } from '../../../src-main/base/scheduling/async.ts'
import { loadAwsKeys } from '../../../src-main/connections/authentication/aws-keys.ts'
import { runVendorCli, tokenFromCommand } from '../../../src-main/connections/authentication/token-command.ts'
import { kubectlTunnel } from '../../../src-main/connections/tunnels/kubectl-tunnel.ts'
import { openSshTunnel } from '../../../src-main/connections/tunnels/openssh-tunnel.ts'
import { startInThreadWorker } from '../../helpers/app/in-thread-worker.ts'
import { skipOnWindows } from '../../helpers/system/platform.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

test.for([
  ['darwin', undefined, false, true],
  ['linux', 'linux', true, true],
  ['linux', 'xterm', false, true],
  ['darwin', 'xterm-256color', true, false],
  ['win32', undefined, false, false],
] as const)('on %s with TERM=%s and a TTY (%s), reading the login shell is %s', ([platform, TERM, hasTty, expected]) => {
  expect(needsLoginShell(platform, { TERM }, { hasTty })).toBe(expected)
})

test("a PATH from a terminal's script keeps precedence", () => {
  expect(mergeEnvironments({ TERM: 'xterm', PATH: '/venv:/bin' }, { PATH: '/sdk:/bin' }, 'linux')['PATH']).toBe('/venv:/bin:/sdk')
})

test('leaves out the variables that choose an identity or configure the app', () => {
  const omitted = `AWS_PROFILE AWS_ACCESS_KEY_ID AWS_CONFIG_FILE AZURE_CONFIG_DIR GOOGLE_APPLICATION_CREDENTIALS CLOUDSDK_CONFIG
    CLOUDSDK_ACTIVE_CONFIG_NAME CLOUDSDK_CORE_ACCOUNT KRB5CCNAME KRB5_CONFIG VAULT_ADDR GH_TOKEN OIDC_CLIENT_ID KAFKA_OPTS
    BROKERBENCH_ALLOW_COMMANDS ELECTRON_RUN_AS_NODE PWD`
  const kept = 'PATH JAVA_HOME HTTPS_PROXY SSH_AUTH_SOCK KUBECONFIG CLOUDSDK_PYTHON AWS_CA_BUNDLE'
  const shell = Object.fromEntries(`${omitted} ${kept}`.split(/\s+/).map(name => [name, 'value']))
  expect(Object.keys(selectShellVariables(shell)).join(' ')).toBe(kept)
})

test("the default kubeconfig keeps precedence over the shell's files", () => {
  skipOnWindows('Windows has no login shell')
  const HOME = scratchFolder()
  const select = () => selectShellVariables({ HOME, KUBECONFIG: '/kube/a:/kube/b' })['KUBECONFIG']
  expect(select()).toBe('/kube/a:/kube/b')
  mkdirSync(join(HOME, '.kube'))
  writeFileSync(join(HOME, '.kube', 'config'), '')
  expect(select()).toBe(`${HOME}/.kube/config:/kube/a:/kube/b`)
})

test("the shell's PATH comes first, and its other variables replace none", () => {
  const shell = { PATH: '/sdk:.::/bin', LANG: 'de', JAVA_HOME: '/jdk' }
  const merged = mergeEnvironments({ PATH: '/bin:/sbin', LANG: 'en' }, shell, 'linux')
  expect(merged).toEqual({ PATH: '/sdk:/bin:/sbin', LANG: 'en', JAVA_HOME: '/jdk' })
})

test.for([
  ['darwin', '/bin:/opt/homebrew/bin:/usr/local/bin'],
  ['linux', '/bin'],
  ['win32', '/bin'],
] as const)("without the shell's variables, the PATH on %s is %s", ([platform, PATH]) => {
  expect(mergeEnvironments({ PATH: '/bin' }, {}, platform)).toEqual({ PATH })
})

/** Installs a program that only the shell finds. The shell responds after `use` has begun to wait for it. */
async function useShellProgram<Result>(name: string, script: string, use: () => Promise<Result>): Promise<Result> {
  skipOnWindows('Windows has no login shell')
  const folder = scratchFolder()
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 })
  const variables = deferred<Environment>()
  setShellVariables(variables.promise)
  onTestFinished(() => setShellVariables(undefined))
  setImmediate(() => variables.resolve({ PATH: folder, FROM_PROFILE: 'found' }))
  return await use()
}

test("token commands and vendors' CLIs wait for the shell's variables, which stay out of the app's own", async () => {
  const script = 'echo $FROM_PROFILE'
  expect(await useShellProgram('sdk-token', script, () => tokenFromCommand('sdk-token'))).toMatchObject({ token: 'found' })
  expect(await useShellProgram('sdk', script, () => runVendorCli({ program: 'sdk', args: [], advice: '' }))).toBe('found\n')
  expect(process.env).not.toHaveProperty('FROM_PROFILE')
})

test('a missing program is blamed on the login shell only if that could not be read', async () => {
  skipOnWindows('Windows has no login shell')
  onTestFinished(() => setShellVariables(undefined))
  const runs = [() => tokenFromCommand('missing-sdk'), () => runVendorCli({ program: 'missing-sdk', args: [], advice: '' })]
  setShellVariables(Promise.resolve({}))
  for (const run of runs) await expect(run()).rejects.toThrow('login shell')
  setShellVariables(Promise.resolve({ PATH: '/bin' }))
  for (const run of runs) await expect(run()).rejects.not.toThrow('login shell')
})

test("an AWS profile's credential process gets the shell's variables", async () => {
  const config = join(scratchFolder(), 'config')
  writeFileSync(config, '[profile work]\ncredential_process = sdk-keys\n')
  const script = `printf '{"Version":1,"AccessKeyId":"%s","SecretAccessKey":"s"}' $FROM_PROFILE`
  const keys = { mechanism: 'AWS_MSK_IAM', accessKeyId: null, secretAccessKey: null, sessionToken: null } as const
  const files = { AWS_CONFIG_FILE: config, AWS_SHARED_CREDENTIALS_FILE: `${config}-missing` }
  const load = () => loadAwsKeys({ ...keys, credentials: 'profile', profile: 'work', region: null }, files)
  expect(await useShellProgram('sdk-keys', script, load)).toMatchObject({ accessKeyId: 'found' })
})

test.for([
  ['kubectl', () => kubectlTunnel({ kind: 'kubectl', context: null, namespace: null }, [], {})],
  ['ssh', () => openSshTunnel({ kind: 'openssh', destination: 'bastion' }, {})],
] as const)("%s gets the shell's variables", async ([program, createTunnel]) => {
  const tunnel = createTunnel()
  onTestFinished(() => tunnel.close())
  const open = () => tunnel.open({ host: 'kafka', port: 9092 })
  await expect(useShellProgram(program, 'echo "profile $FROM_PROFILE" >&2; exit 1', open)).rejects.toThrow('profile found')
})

test("a worker starts before the shell has responded, and its programs wait for the shell's variables", async () => {
  skipOnWindows('Windows has no login shell')
  const time = new ManualTime()
  const variables = deferred<Environment>()
  setShellVariables(variables.promise)
  onTestFinished(() => setShellVariables(undefined))
  createWorkerStore('worker.js', startInThreadWorker, time).take()
  // The worker shares this thread, so from here on the state is the worker's.
  setShellVariables(undefined)
  await time.settle()
  const environment = loadUserEnvironment({})
  variables.resolve({ FROM_PROFILE: 'found' })
  expect(await environment).toHaveProperty('FROM_PROFILE', 'found')
})
