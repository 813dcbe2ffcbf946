// Supports items of the desktop app's Help menu: Licences, Report an Issue, and installing the `brokerbench` command.
import { execFile } from 'node:child_process'
import { mkdirSync, writeFileSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { listCommandSwitches } from '../base/process/installation.ts'
import { shellQuoted } from '../shared/text/shell-text.ts'

/** Returns the licence of the app in the folder `root`, followed by those of its bundled packages and dependencies. */
export function licenceText(root: string): string {
  const read = (...path: string[]) => readFileSync(join(root, ...path), 'utf8')
  const { dependencies } = JSON.parse(read('package.json')) as { readonly dependencies: object }
  const packageLicences = Object.keys(dependencies).flatMap(name => {
    const folder = join(root, 'node_modules', name)
    const files = existsSync(folder) ? readdirSync(folder).filter(file => /^licen[cs]e/i.test(file)) : []
    return files.map(file => `## ${name}\n\n${read('node_modules', name, file)}`)
  })
  return [
    'Licences of Brokerbench and its dependencies. Those of Electron and Chromium are in LICENSES.chromium.html in the application folder.',
    `## Brokerbench\n\n${read('LICENSE')}`,
    ...['main', 'renderer'].map(bundle => read('out', bundle, 'licenses.md')),
    ...packageLicences,
  ].join('\n\n')
}

interface SystemInfo {
  readonly version: string
  /** Node and Electron. */
  readonly runtime: string
  readonly platform: string
  readonly arch: string
  readonly system: string
}

/** The page for a new issue, with the versions filled in. `releasePage` is `…/releases/latest` of the project. */
export function newIssueUrl(releasePage: string, { version, runtime, platform, arch, system }: SystemInfo): string {
  const page = new URL(releasePage.replace(/\/releases\/latest$/, '/issues/new'))
  const body = `What I did:

What happened, and what I expected:

Brokerbench ${version} · ${runtime} · ${platform} ${arch} (${system})
Help › Show Logs has the file to attach, if it says something about this. Please look through it first.
`
  page.searchParams.set('body', body)
  return page.href
}

/**
 * Returns the shell script that is installed as `brokerbench`. A symlink would not do, because the executable would not find its bundle.
 * The script passes its arguments on unchanged if there are none, or if the first is an option, `open`, a path, a URL or a directory.
 * Anything else is a CLI command, which gets the Electron switches for running without a window (see `packaging/linux-command.sh`).
 */
export const commandScript = (program: string, platform: string): string => `#!/bin/sh
program=${shellQuoted(program)}
case "\${1:-}" in
  '' | -* | open | *[/:]* | [.~]*) ;;
  *) [ -d "$1" ] || exec "$program" ${listCommandSwitches(platform).join(' ')} "$@" ;;
esac
exec "$program" "$@"
`

/**
 * Puts the `brokerbench` command on the PATH where no installer does it: for the macOS bundle and for AppImages. Returns its path. On
 * macOS, the system asks for a password if the folder belongs to root.
 */
export async function installCommand(program: string, platform: string): Promise<string> {
  const path = platform === 'darwin' ? '/usr/local/bin/brokerbench' : join(homedir(), '.local', 'bin', 'brokerbench')
  try {
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, commandScript(program, platform), { mode: 0o755 })
  } catch (error) {
    if (platform !== 'darwin') throw error
    await promisify(execFile)('osascript', ['-e', asRoot(path, program)])
  }
  return path
}

/** Returns an AppleScript that writes the wrapper with administrator privileges. */
export function asRoot(path: string, program: string): string {
  const folder = shellQuoted(dirname(path))
  const script = shellQuoted(commandScript(program, 'darwin'))
  const file = shellQuoted(path)
  const command = `mkdir -p ${folder} && printf %s ${script} > ${file} && chmod 755 ${file}`
  const escapedCommand = command.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n')
  return `do shell script "${escapedCommand}" with administrator privileges`
}
