// `node packaging/try-installation.mjs dist` installs every installer in the folder that is made for this machine, as a user would: it tries
// the installed command with try-program.mjs, updates, and removes the program again. It needs a display, and Node 24 to import TypeScript.
// Ends with status 1 at the first thing that does not work. It changes the machine, so run it on one that nobody else uses.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'
import { tryProgram } from './try-program.mjs'

/** Each kind of package has its own names. */
const processorNames = { x64: ['x64', 'amd64', 'x86_64'], arm64: ['arm64', 'aarch64'] }

/** What a file is installed and removed with, or undefined if it is not for this system, processor or package manager. */
export function installation(name, { platform, arch, has, temporary, localAppData, isNotarized }) {
  if (!processorNames[arch].some(processor => name.includes(`-${processor}.`))) return undefined
  const file = `./${name}`
  if (name.endsWith('.deb') && has('apt-get'))
    return {
      program: '/usr/bin/brokerbench',
      command: '/usr/bin/brokerbench',
      install: [['apt-get', 'install', '-qy', '--no-install-recommends', file]],
      update: [['apt-get', 'install', '-qy', '--reinstall', file]],
      remove: [['apt-get', 'remove', '-qy', 'brokerbench']],
    }
  if (name.endsWith('.rpm') && has('dnf'))
    return {
      program: '/usr/bin/brokerbench',
      command: '/usr/bin/brokerbench',
      install: [['dnf', 'install', '-qy', file]],
      update: [['rpm', '-U', '--force', file]],
      remove: [['dnf', 'remove', '-qy', '--noautoremove', 'brokerbench']],
    }
  if (name.endsWith('.AppImage') && platform === 'linux') {
    const program = join(temporary, 'Brokerbench.AppImage')
    const copy = ['install', '-m', '755', file, program]
    return { program, install: [copy], update: [copy], remove: [['rm', program]] }
  }
  if (/\.(dmg|zip)$/.test(name) && platform === 'darwin') {
    const disk = join(temporary, 'disk')
    const bundle = '/Applications/Brokerbench.app'
    const copy = name.endsWith('.zip')
      ? [['ditto', '-x', '-k', file, '/Applications']]
      : [
          ['hdiutil', 'attach', '-nobrowse', '-readonly', '-mountpoint', disk, file],
          ['ditto', join(disk, 'Brokerbench.app'), bundle],
          ['hdiutil', 'detach', disk],
        ]
    const remove = [['rm', '-r', bundle]]
    const install = [...copy, ...listSignatureChecks(bundle, { temporary, isNotarized })]
    return { program: `${bundle}/Contents/MacOS/Brokerbench`, install, update: [...remove, ...copy], remove }
  }
  if (name.endsWith('.exe') && platform === 'win32') {
    const folder = join(temporary, 'Brokerbench')
    // NSIS reads everything after /D= as the path, so it comes last and has no quotes.
    const install = [[`.\\${name}`, '/S', '/currentuser', `/D=${folder}`]]
    const remove = [[join(folder, 'Uninstall Brokerbench.exe'), '/S', '/currentuser', `_?=${folder}`]]
    const command = join(localAppData, 'Microsoft', 'WindowsApps', 'brokerbench.cmd')
    return { program: join(folder, 'Brokerbench.exe'), command, install, update: install, remove }
  }
  return undefined
}

/**
 * macOS calls a downloaded app "damaged" if its signature is broken. Only a copy is quarantined, because starting a quarantined app waits
 * for a click. Gatekeeper rejects every app that is not notarized.
 */
function listSignatureChecks(bundle, { temporary, isNotarized }) {
  const copy = join(temporary, 'Brokerbench.app')
  return [
    ['ditto', bundle, copy],
    ['xattr', '-w', 'com.apple.quarantine', '0081;00000000;Safari;', copy],
    ['codesign', '--verify', '--deep', '--strict', '--verbose=2', copy],
    ...(isNotarized ? [['spctl', '--assess', '--type', 'execute', '--verbose=2', copy]] : []),
    ['rm', '-r', copy],
  ]
}

async function tryInstallers(folder) {
  const temporary = mkdtempSync(join(tmpdir(), 'brokerbench-install-'))
  const has = command => spawnSync('sh', ['-c', `command -v ${command}`]).status === 0
  const machine = {
    platform: process.platform,
    arch: process.arch,
    has: process.platform === 'win32' ? () => false : has,
    temporary,
    localAppData: process.env.LOCALAPPDATA,
    isNotarized: process.env.EXPECT_NOTARIZED === 'true',
  }
  // An AppImage needs libraries that the packages bring.
  const names = readdirSync(folder).toSorted(
    (one, other) => Number(one.endsWith('.AppImage')) - Number(other.endsWith('.AppImage')),
  )
  const found = names.flatMap(name => installation(name, machine) ?? [])
  if (found.length === 0) throw new Error(`there is no installer for this machine in ${folder}`)
  const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'))
  const run = commands => commands.forEach(line => runIn(folder, line))
  for (const { program, command, install, update, remove } of found) {
    run(install)
    await tryProgram({ command: command ?? (await writeCommand(program, temporary)), executable: program }, version)
    run(update)
    if (findTraces(program, command).includes(false)) throw new Error(`a part of ${program} is gone after an update`)
    run(remove)
    if (findTraces(program, command).includes(true)) throw new Error(`a part of ${program} is still there after its removal`)
    process.stdout.write(`${program} can be installed, used, updated and removed\n`)
  }
  rmSync(temporary, { recursive: true, force: true, maxRetries: 5 })
}

/** Writes the command that the Help menu installs on macOS and for an AppImage. */
async function writeCommand(program, folder) {
  const { commandScript } = await import('../src-main/desktop/help-menu.ts')
  const command = join(folder, 'brokerbench')
  writeFileSync(command, commandScript(program, process.platform), { mode: 0o755 })
  return command
}

/** Whether the program, its command and, on Windows, its registration for kafka:// links exist. */
function findTraces(program, command = program) {
  const files = [existsSync(program), existsSync(command)]
  if (process.platform !== 'win32') return files
  return [...files, spawnSync('reg', ['query', 'HKCU\\Software\\Classes\\kafka\\shell\\open\\command']).status === 0]
}

function runIn(folder, [command, ...args]) {
  const needsRoot = ['apt-get', 'dnf', 'rpm'].includes(command) && process.getuid() !== 0
  const [program, ...all] = needsRoot ? ['sudo', command, ...args] : [command, ...args]
  const { status, error } = spawnSync(program, all, {
    cwd: folder,
    stdio: 'inherit',
    windowsVerbatimArguments: process.platform === 'win32',
  })
  if (status !== 0) throw new Error(`${command} ${args.join(' ')} failed: ${error?.message ?? `status ${status}`}`)
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  mkdirSync(join(homedir(), '.config'), { recursive: true })
  await tryInstallers(resolve(process.argv[2] ?? 'dist'))
}
