import { spawn } from 'node:child_process'
import { hasProcessGroups, killProcessGroup, withUserPath } from '../../base/child-processes.ts'

const timeoutMs = 30_000
const outputBytesMax = 1024 * 1024
const stderrCharsMax = 500

/** Runs the command that the user entered and reads the token from its output. */
export function tokenFromCommand(command: string, limitMs = timeoutMs): Promise<FreshToken> {
  const env = withUserPath(process.env)
  const child = spawn(command, {
    shell: true,
    env,
    windowsHide: true,
    detached: hasProcessGroups,
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  return new Promise((resolve, reject) => {
    let stdout = ''
    let stderr = ''
    let gaveUp: string | undefined
    const fail = (reason: string): void => {
      gaveUp ??= reason
      killProcessGroup(child)
    }
    const timer = setTimeout(() => fail(`did not finish within ${limitMs / 1_000} s`), limitMs)
    child.stdout.on('data', (bytes: Buffer) => {
      stdout += bytes.toString('utf8')
      if (stdout.length > outputBytesMax) fail('printed more than 1 MiB')
    })
    child.stderr.on('data', (bytes: Buffer) => {
      stderr = `${stderr}${bytes.toString('utf8')}`.slice(-stderrCharsMax)
    })
    child.on('error', error => fail(`could not be started: ${error.message}`))
    child.on('close', status => {
      clearTimeout(timer)
      const found = status === 0 && gaveUp === undefined ? parseToken(stdout) : undefined
      if (found !== undefined) return resolve(found)
      const reason =
        gaveUp ??
        (status === 0
          ? 'printed no token: it must print either the token alone or JSON with an access_token'
          : `failed with exit status ${status}`)
      reject(new Error(`the token command ${reason}${stderr.trim() === '' ? '' : `. Its output: ${stderr.trim()}`}`))
    })
  })
}

/** The token, with its lifetime in seconds if the response has it. */
export interface FreshToken {
  readonly token: string
  readonly expiresInSeconds: number | undefined
}

/**
 * Finds the token in a response or in a command's output: either JSON as from a token endpoint, or the token alone. Undefined for
 * anything else.
 */
export function parseToken(text: string): FreshToken | undefined {
  const bare = text.trim()
  if (!bare.startsWith('{')) return /^[\x21-\x7e]+$/.test(bare) ? { token: bare, expiresInSeconds: undefined } : undefined
  try {
    const response = JSON.parse(bare) as Readonly<Record<string, unknown>>
    const token = response['access_token'] ?? response['accessToken'] ?? response['token']
    const expiresIn = Number(response['expires_in'] ?? Number.NaN)
    return typeof token === 'string' ? { token, expiresInSeconds: expiresIn > 0 ? expiresIn : undefined } : undefined
  } catch {
    return undefined
  }
}
