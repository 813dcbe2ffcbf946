// Reads the user's OpenSSH configuration with `ssh -G`, and overrides the settings that would let ssh outlive the app's tunnel.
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

/** Limits the recursion, because two jump hosts may name each other. */
const jumpHostsMax = 8

/**
 * Returns the options that keep ssh and its jump hosts in the foreground, where they end with their process group. They are passed only
 * where the configuration makes them necessary, because ssh before 8.7 rejects ForkAfterAuthentication.
 */
export async function findForegroundOptions(config: SshConfig, context: SshContext, depth = 0): Promise<string[]> {
  const hostOptions = config.get('forkafterauthentication') === 'yes' ? toOptions('ForkAfterAuthentication=no') : []
  const proxyJump = config.get('proxyjump')
  if (proxyJump === undefined || depth === jumpHostsMax) return hostOptions
  const jumpArguments = toJumpArguments(proxyJump)
  const jumpConfig = await readSshConfig(jumpArguments, context)
  // The connection to the jump host must not become a ControlMaster. It would either outlive the tunnel, or end the user's other sessions.
  const noSharingOptions = (jumpConfig.get('controlmaster') ?? 'false') === 'false' ? [] : toOptions('ControlMaster=no')
  const jumpOptions = [...noSharingOptions, ...(await findForegroundOptions(jumpConfig, context, depth + 1))]
  if (jumpOptions.length === 0) return hostOptions
  // ssh passes no options on to a jump host. So ProxyJump is replaced with the equivalent ProxyCommand, which can include them.
  const quotedWords = [...jumpOptions, ...jumpArguments].map(word => escapeTokens(shellQuoted(word)))
  return [...hostOptions, ...toOptions(`ProxyCommand=ssh -W '[%h]:%p' ${quotedWords.join(' ')}`)]
}

/** Splits `a,b,user@host:22` into the earlier hosts (`a,b`) and the parts of the last one. An IPv6 host loses its brackets. */
const proxyJumpPattern = /^(?:(.*),)?(?:(.*)@)?\[?(.*?)\]?(?::(\d+))?$/

/** Returns the arguments that reach the last host in the value of ProxyJump, a list of `[user@]host[:port]`. */
function toJumpArguments(proxyJump: string): string[] {
  const [, earlierHosts, user, host = '', port] = proxyJumpPattern.exec(proxyJump) ?? []
  const settings = Object.entries({ ProxyJump: earlierHosts, User: user, Port: port }).filter(([, value]) => value !== undefined)
  return [...toOptions(...settings.map(([name, value]) => `${name}=${value}`)), '--', host]
}
