// Gets access tokens from other programs: from a command that the user has configured, or from a cloud vendor's CLI.
import { spawn } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { collectOutput, type Environment, hasProcessGroups, withOutput } from '../../base/process/child-processes.ts'
import { explainMissingProgram, loadUserEnvironment } from '../../base/process/user-environment.ts'

const timeoutMs = 30_000
const commandNotFoundStatus = 127

const spawnOptions = { windowsHide: true, detached: hasProcessGroups }

/** Runs the command that the user entered and reads the token from its output. */
export async function tokenFromCommand(command: string, limitMs = timeoutMs): Promise<FreshToken> {
  const env = await loadUserEnvironment()
  const child = spawn(command, { ...spawnOptions, shell: true, env, stdio: ['ignore', 'pipe', 'pipe'] })
  const { stdout, stderr } = await collectOutput(child, 'the token command', limitMs).catch(async (error: Error) => {
    if (child.exitCode === commandNotFoundStatus) error.message = await explainMissingProgram(error.message)
    throw error
  })
  const found = parseToken(stdout)
  if (found !== undefined) return found
  throw new Error(
    withOutput('the token command printed no token: it must print either the token alone or JSON with an access_token', stderr),
  )
}

interface VendorCommand {
  readonly program: string
  /** Must not contain characters that are special to a shell. */
  readonly args: readonly string[]
  readonly environment?: Environment
  /** What to do if the program is missing. */
  readonly advice: string
}

/** Runs a cloud vendor's CLI and returns its output. */
export async function runVendorCli({ program, args, environment, advice }: VendorCommand): Promise<string> {
  const env = { ...(await loadUserEnvironment()), ...environment }
  const options = { ...spawnOptions, env }
  // On Windows, the vendors' CLIs are batch files, which only cmd.exe can run. It would prefer a file in the current directory to the
  // PATH, so it is started in the system directory.
  const child =
    process.platform === 'win32'
      ? spawn([program, ...args].join(' '), {
          ...options,
          shell: true,
          cwd: process.env['SystemRoot'],
          stdio: ['ignore', 'pipe', 'pipe'],
        })
      : spawn(program, args, { ...options, stdio: ['ignore', 'pipe', 'pipe'] })
  try {
    return (await collectOutput(child, program, timeoutMs)).stdout
  } catch (error) {
    const isMissing = process.platform === 'win32' ? !isInWindowsPath(program) : child.pid === undefined
    if (!isMissing) throw error
    throw new Error(await explainMissingProgram(`${program} was not found in the PATH: ${advice}`), { cause: error })
  }
}

/** cmd.exe reports a missing program only in the user's language, and with the exit status of any other failure. */
function isInWindowsPath(program: string): boolean {
  const folders = (process.env['PATH'] ?? process.env['Path'] ?? '').replaceAll('"', '').split(delimiter)
  return folders.some(folder => ['.cmd', '.bat', '.exe'].some(extension => existsSync(join(folder, program + extension))))
}

/** The token, with its lifetime in seconds if the response has it. */
export interface FreshToken {
  readonly token: string
  readonly expiresInSeconds: number | undefined
}

const visibleAscii = /^[\x21-\x7e]+$/

/**
 * Finds the token in a response or in a command's output: either JSON as from a token endpoint, or the token alone. Undefined for
 * anything else.
 */
export function parseToken(text: string): FreshToken | undefined {
  const trimmed = text.trim()
  if (!trimmed.startsWith('{')) return visibleAscii.test(trimmed) ? { token: trimmed, expiresInSeconds: undefined } : undefined
  try {
    const response = JSON.parse(trimmed) as Readonly<Record<string, unknown>>
    const token = response['access_token'] ?? response['accessToken'] ?? response['token'] ?? response['id_token']
    const expiresIn = Number(response['expires_in'] ?? Number.NaN)
    return typeof token === 'string' ? { token, expiresInSeconds: expiresIn > 0 ? expiresIn : undefined } : undefined
  } catch {
    return undefined
  }
}
