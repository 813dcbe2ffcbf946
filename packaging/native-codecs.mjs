// Before a program is packed: installs the native codecs for its processor. npm itself installs those of this machine only.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { basename, dirname, join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

const projectFolder = dirname(dirname(fileURLToPath(import.meta.url)))
/** Electron's own Node has this codec. */
const builtIn = /node-zstd/
/** By electron-builder's numbers. */
const processors = { 1: 'x64', 3: 'arm64' }

export default function installCodecs({ electronPlatformName, arch }) {
  const { packages } = JSON.parse(readFileSync(join(projectFolder, 'package-lock.json'), 'utf8'))
  for (const { path, version, integrity } of codecsFor(packages, electronPlatformName, processors[arch]))
    if (!existsSync(join(projectFolder, path))) installPackage({ path, version, integrity }, join(projectFolder, path))
}

/** Prebuilt packages of the run-time dependencies for this system and processor, as the lock file knows them. */
export function codecsFor(packages, platform, processor) {
  return runTimePackagesFor(packages, platform, processor).filter(({ path }) => packages[path].optional && !builtIn.test(path))
}

/** The packages of the lock file that are needed at run time on this system and processor. */
export function runTimePackagesFor(packages, platform, processor) {
  const allows = (values, value) => values === undefined || values.includes(value)
  return Object.entries(packages)
    .filter(([path, { dev }]) => path !== '' && dev !== true)
    .filter(([, { os, cpu, libc }]) => allows(os, platform) && allows(cpu, processor) && allows(libc, 'glibc'))
    .map(([path, { version, integrity }]) => ({ path, version, integrity }))
}

/** Downloads a package of the lock file, verifies it, and unpacks it into `target`. */
export function installPackage({ path, version, integrity }, target) {
  const name = path.slice(path.lastIndexOf('node_modules/') + 'node_modules/'.length)
  // On the drive of the project, so that a relative path leads from here to there.
  const folder = mkdtempSync(join(projectFolder, 'node_modules', '.codec-'))
  try {
    const isWindows = process.platform === 'win32'
    const packed = run(isWindows ? 'npm.cmd' : 'npm', ['pack', '--json', `${name}@${version}`], { cwd: folder, shell: isWindows })
    const archive = join(folder, JSON.parse(packed)[0].filename)
    const hash = `sha512-${createHash('sha512').update(readFileSync(archive)).digest('base64')}`
    if (hash !== integrity) throw new Error(`${name}@${version} is not what package-lock.json names`)
    mkdirSync(target, { recursive: true })
    run('tar', unpackArguments(archive, target), { cwd: folder })
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

/**
 * For `tar` in the folder of the archive. With Git on Windows comes one that takes `C:` for the name of a host, and `\\` for an escape.
 */
export function unpackArguments(archive, target, paths = { basename, dirname, relative }) {
  const way = paths.relative(paths.dirname(archive), target).replaceAll('\\', '/')
  return ['-xzf', paths.basename(archive), '--strip-components=1', '-C', way]
}

function run(command, args, options = {}) {
  const result = spawnSync(command, args, { encoding: 'utf8', ...options })
  if (result.status !== 0) throw new Error(`${command} ${args.join(' ')} failed: ${result.stderr || result.error?.message}`)
  return result.stdout
}
