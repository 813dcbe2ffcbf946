import { execFile } from 'node:child_process'
import type { Environment } from '../../base/process/child-processes.ts'
import { shellQuoted } from '../../shared/text/shell-text.ts'
import { startTimeoutMs } from './tunnel-program.ts'

/** The user's effective settings for one host, by their names in lower case. */
export type SshConfig = ReadonlyMap<string, string>

export interface SshContext {
  readonly env: Environment
  readonly signal: AbortSignal
}

export const toOptions = (...settings: string[]): string[] => settings.flatMap(it => ['-o', it])

/** ssh expands tokens such as `%h` in control paths and proxy commands. */
export const escapeTokens = (text: string): string => text.replaceAll('%', '%%')

/** Runs a command of ssh that does not log in. Resolves with its output, or with undefined if it fails. */
export const querySsh = (args: readonly string[], { env, signal }: SshContext): Promise<string | undefined> =>
  new Promise(resolve => {
    const options = { env, signal, timeout: startTimeoutMs, windowsHide: true }
    execFile('ssh', args, options, (error, stdout) => resolve(error === null ? stdout : undefined))
  })

/** The result is empty if ssh is missing or its configuration is invalid, which the login then reports. */
export async function readSshConfig(args: readonly string[], context: SshContext): Promise<SshConfig> {
  // Without -N, ssh rejects a configuration with ForkAfterAuthentication, because there is no command.
  const output = (await querySsh(['-G', '-N', ...args], context)) ?? ''
  return new Map([...output.matchAll(/^(\S+) (.*)$/gm)].map(([, name = '', value = '']) => [name, value]))
}

/** Two jump hosts may name each other. */
const jumpHostsMax = 8

/**
 * Returns the options that keep ssh and its jump hosts in the foreground, where they end with their process group. They are passed only
 * where the configuration makes them necessary, because ssh before 8.7 rejects ForkAfterAuthentication.
 */
export async function findForegroundOptions(config: SshConfig, context: SshContext, depth = 0): Promise<string[]> {
  const own = config.get('forkafterauthentication') === 'yes' ? toOptions('ForkAfterAuthentication=no') : []
  const jumps = config.get('proxyjump')
  if (jumps === undefined || depth === jumpHostsMax) return own
  const jump = toJumpArguments(jumps)
  const jumpConfig = await readSshConfig(jump, context)
  // A master of the jump host would either outlive the tunnel, or take the user's sessions with it.
  const sharing = (jumpConfig.get('controlmaster') ?? 'false') === 'false' ? [] : toOptions('ControlMaster=no')
  const needed = [...sharing, ...(await findForegroundOptions(jumpConfig, context, depth + 1))]
  if (needed.length === 0) return own
  // ssh passes no options on to a jump host, so this replaces the command that it would run.
  const words = [...needed, ...jump].map(word => escapeTokens(shellQuoted(word)))
  return [...own, ...toOptions(`ProxyCommand=ssh -W '[%h]:%p' ${words.join(' ')}`)]
}

/** Returns the arguments that reach the last host in the value of ProxyJump, a list of `[user@]host[:port]`. */
function toJumpArguments(jumps: string): string[] {
  const [, earlier, user, host = '', port] = /^(?:(.*),)?(?:(.*)@)?\[?(.*?)\]?(?::(\d+))?$/.exec(jumps) ?? []
  const settings = Object.entries({ ProxyJump: earlier, User: user, Port: port }).filter(([, value]) => value !== undefined)
  return [...toOptions(...settings.map(([name, value]) => `${name}=${value}`)), '--', host]
}
