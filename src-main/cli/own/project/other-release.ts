// What `up` does if another release is running the project's cluster. Released versions store neither their flags nor whether they are
// detached, so both are read from the process's command line.
import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import type { ProjectStatus, ReadyFields } from '../../../startup/project-commands.ts'
import type { ServeOptions } from '../../../startup/serve-options.ts'
import { isNewer } from '../../../base/process/installation.ts'
import { printError } from '../../../base/process/process-end.ts'
import { readRunningFile, undefinedOnError } from '../../connection/control-client.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { parseUpOptions } from '../program-options.ts'
import { callProjectProcess, isDirectoryInUse, pollIntervalMs, silenceMaxMs, silentProcessFailure } from './project-process.ts'

/** This release does not publish its version, and cannot compare its cluster with the file. */
const firstProjectVersion = '0.5.0'

/**
 * Stops a detached cluster of an older release, and returns the arguments that start it again. For any other release or process, it only
 * prints advice. Call it with the start lock.
 */
export async function stopOlderRelease(
  ownVersion: string,
  options: ServeOptions & { readonly dataDirectory: string },
  args: readonly string[],
): Promise<readonly string[] | undefined> {
  const { dataDirectory } = options
  const running = undefinedOnError(() => readRunningFile(dataDirectory))
  if (running === undefined || running.version === ownVersion) return undefined
  const { version = firstProjectVersion } = running
  const withoutTimeout = { signal: new AbortController().signal }
  const status = (await callProjectProcess(dataDirectory, { name: 'project.describe' }, withoutTimeout)) as
    | ProjectStatus
    | undefined
  if (status === undefined) return undefined
  const isOlder = isNewer(ownVersion, version)
  const plan = isOlder ? planRestart(undefinedOnError(() => readCommandLine(status.pid)) ?? [], status.fields, args) : undefined
  if (plan === undefined) {
    const advice = isOlder
      ? 'To update the cluster, restart the app or the command that is running it.'
      : 'Update this installation.'
    const message = `The cluster is running Brokerbench ${version}, but this command is ${ownVersion}. ${advice}`
    if (version === firstProjectVersion) throw new CommandFailure(message)
    printError(message)
    return undefined
  }
  // A mistake in a schema or a seed is reported while the cluster is still running.
  const { resolveProject } = await import('../../../startup/project-options.ts')
  await resolveProject({ ...options, brokers: options.brokers ?? parseUpOptions(plan.kept).brokers })
  printError(`Restarting the cluster with Brokerbench ${ownVersion}, because it is running ${version}…`)
  if (plan.kept.length > 0) printError(`It keeps its flags: ${formatFlags(plan.kept)}`)
  if (plan.lost.length > 0)
    printError(`Could not recover ${formatFlags(plan.lost)}: run brokerbench down, then up with these flags.`)
  await callProjectProcess(dataDirectory, { name: 'project.stop' })
  const deadlineMs = performance.now() + silenceMaxMs
  while (isDirectoryInUse(dataDirectory)) {
    if (performance.now() > deadlineMs) throw silentProcessFailure(dataDirectory)
    await sleep(pollIntervalMs)
  }
  return ['--detach', ...plan.kept]
}

interface RestartPlan {
  readonly kept: readonly string[]
  readonly lost: readonly string[]
}

/** These describe one command, not its cluster. Paths are relative to that command's folder, and the new command has its own. */
const commandFlags = ['-d', '--detach', '--fresh', '--strict', '--ready-json', '--trust-data', '--file', '--data']
/** `up --fresh` takes these from the file, as it does without an update. */
const resetFlags = ['--brokers', '--override']
const containerFlags = ['--containers', '--containers-address']

/** A flag with its value. */
type Flag = readonly string[]

function splitFlags(words: readonly string[]): Flag[] {
  const flags: string[][] = []
  for (const word of words) {
    if (word.startsWith('-')) flags.push([word])
    else flags.at(-1)?.push(word)
  }
  return flags
}

const isAmong = (names: readonly string[], [word = '']: Flag): boolean => names.includes(word.replace(/=.*/s, ''))

/** Returns what a flag sets. Of two flags with the same setting, only the later one applies. */
function toSetting(flag: Flag): string {
  const [name = '', value = ''] = flag.join('=').split('=')
  if (name === '--override' || name === '--secure-name') return `${name} ${value}`
  return name === '--no-ui' ? '--ui-port' : name
}

/** Leaves out the values of server properties, because they can be passwords, and CI logs are shared. */
export const formatFlags = (words: readonly string[]): string =>
  splitFlags(words)
    .map(flag => (isAmong(['--override'], flag) ? `${toSetting(flag)}=…` : flag.join(' ')))
    .join(' ')

/**
 * Returns undefined unless this is the command line of `up --detach`. `fields` are the cluster's current addresses, and `newArgs` the
 * arguments of the command that restarts it.
 */
export function planRestart(
  commandLine: readonly string[],
  fields: ReadyFields,
  newArgs: readonly string[],
): RestartPlan | undefined {
  const upIndex = commandLine.findIndex(word => word === 'up' || /[\\/]up\.js$/.test(word))
  const words = upIndex === -1 ? [] : commandLine.slice(upIndex + 1)
  if (!words.includes('-d') && !words.includes('--detach')) return undefined
  const newFlags = splitFlags(newArgs)
  const newSettings = new Set(newFlags.map(toSetting))
  const isFresh = newSettings.has('--fresh')
  // The workbench can open and close the listener for containers. One without authentication is never opened on a guess.
  const servesContainers = fields['containers'] !== undefined
  const dropped = [...commandFlags, ...(isFresh ? resetFlags : []), ...(servesContainers ? [] : containerFlags)]
  const wanted = splitFlags(words).filter(flag => !isAmong(dropped, flag) && !newSettings.has(toSetting(flag)))
  const kept = wanted.filter(flag => undefinedOnError(() => parseUpOptions(flag)) !== undefined)
  const lost = wanted.filter(flag => !kept.includes(flag)).flat()
  if (servesContainers && ![...wanted, ...newFlags].some(flag => isAmong(containerFlags, flag))) lost.push('--containers')
  return { kept: kept.flat(), lost }
}

/** Outside Linux, a value with a space may arrive as several words. */
function readCommandLine(pid: number): string[] {
  if (process.platform === 'linux') return readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0').slice(0, -1)
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe', windowsHide: true, timeout: silenceMaxMs })
  const text =
    process.platform === 'win32'
      ? run('powershell.exe', '-NoProfile', '-Command', `(Get-CimInstance Win32_Process -Filter 'ProcessId=${pid}').CommandLine`)
      : run('ps', '-ww', '-o', 'args=', '-p', String(pid))
  return [...text.matchAll(/"([^"]*)"|\S+/g)].map(([word, quoted]) => quoted ?? word)
}
