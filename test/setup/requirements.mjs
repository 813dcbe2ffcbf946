// Finds what the suites need in addition to npm packages: on the machine, otherwise by a download into the user's cache. System
// packages are left to `.ci/install-packages`. Each function returns `{ path }` or `{ reason }`; reasons are printed at the end of the run.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { homedir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { projectFolder } from '../../src-main/setup/steps.mjs'

const downloadTimeoutMs = 300_000
/** The last one that runs on Node 20. */
const platformaticKafkaVersion = '1.35.0'
/** Contains librdkafka. */
const pythonClientVersion = '2.16.1'
const aiokafkaVersion = '0.15.0'
const kafkaPythonVersion = '3.0.13'
const pythonTools = ['pytest==9.2.0', 'pytest-xdist==3.9.0', 'ruff==0.17.8', 'mypy==2.5.0']

/** Prefers the headless shell: the same engine without a browser opens a page in less than half of the processor time. */
export function findChromium(say) {
  const names = ['chromium-headless-shell', 'chromium', 'chromium-browser', 'google-chrome', 'google-chrome-stable', 'chrome']
  const found = () => process.env.CHROME_PATH ?? onPath(names) ?? playwrightChromium()
  if (!found()) {
    say('Downloading a Chromium for the browser tests …')
    const tool = join(projectFolder, 'node_modules', 'playwright-core', 'cli.js')
    spawnSync(process.execPath, [tool, 'install', 'chromium'], { stdio: 'ignore', timeout: downloadTimeoutMs })
  }
  const path = found()
  return path ? { path } : { reason: 'no Chromium was found, and none could be downloaded (chromium-headless-shell)' }
}

/** `path` is undefined on systems that always have a display. */
export function findDisplay() {
  if (process.platform !== 'linux' || process.env.DISPLAY || process.env.WAYLAND_DISPLAY) return {}
  const path = onPath(['Xvfb'])
  return path ? { path } : { reason: 'no display, and no Xvfb to make one' }
}

export function findKcat() {
  const path = onPath(['kcat', 'kafkacat'])
  return path ? { path } : { reason: 'kcat is not on this machine' }
}

/** Compiles the benchmarks' load generator into the user's cache. */
export function findLoadGenerator() {
  if (process.platform !== 'linux') return { reason: 'the load generator needs Linux' }
  const { status, stdout, stderr, error } = spawnSync(join(projectFolder, 'test', 'peers', 'load', 'build'), { encoding: 'utf8' })
  return status === 0 ? { path: stdout.trim() } : { reason: error?.message ?? stderr.trim().split('\n').at(-1) }
}

export function findSshd() {
  const path = process.platform === 'win32' ? undefined : (onPath(['sshd']) ?? ['/usr/sbin/sshd'].find(existsSync))
  return path ? { path } : { reason: 'the server of OpenSSH is not on this machine (openssh-server)' }
}

/** faketime gives the KDC a wrong clock. */
export function findKdc() {
  const folders = [...(process.env.PATH ?? '').split(delimiter), '/usr/sbin']
  const missing = ['krb5kdc', 'kadmin.local', 'kinit', 'faketime'].filter(name => !folders.some(it => existsSync(join(it, name))))
  return missing.length === 0
    ? {}
    : { reason: `${missing.join(', ')} not found (krb5-kdc, krb5-admin-server, krb5-user, faketime, libgssapi3-heimdal)` }
}

export function findMicrosocks() {
  const path = onPath(['microsocks'])
  return path ? { path } : { reason: 'microsocks is not on this machine' }
}

/** Optional, because only some machines have Wine and a Windows Node. Whoever sets the variable expects the suite to run. */
export function findWindowsNode() {
  const command = process.env.BROKERBENCH_WINDOWS_NODE
  if (!command) return { reason: 'BROKERBENCH_WINDOWS_NODE is not set', isOptional: true }
  if (!existsSync(command)) return { reason: `BROKERBENCH_WINDOWS_NODE names ${command}, which does not exist` }
  if (!onPath(['makensis'])) return { reason: 'makensis is not on this machine (nsis)' }
  return onPath(['wineserver']) ? { path: resolve(command) } : { reason: 'Wine is not on this machine (wine, wine64)' }
}

/** librdkafka with its Python binding and Avro serializers, in a virtual environment in the user's cache. `path` is its Python. */
export function findLibrdkafka(say) {
  return findPythonEnvironment(say, `python-librdkafka-avro-${pythonClientVersion}`, [
    `confluent-kafka[avro]==${pythonClientVersion}`,
  ])
}

/** Like `findLibrdkafka`, but with aiokafka and kafka-python instead of Avro. */
export function findPythonClients(say) {
  const name = `python-clients-${pythonClientVersion}-${aiokafkaVersion}-${kafkaPythonVersion}`
  return findPythonEnvironment(say, name, [`aiokafka==${aiokafkaVersion}`, `kafka-python==${kafkaPythonVersion}`])
}

/** Like `findLibrdkafka`, but with the tools that test and check the wheel. */
export function findPythonTools(say) {
  const versions = pythonTools.map(tool => tool.split('==')[1])
  return findPythonEnvironment(say, ['python-tools', pythonClientVersion, ...versions].join('-'), pythonTools)
}

function findPythonEnvironment(say, name, otherPackages) {
  const folder = join(cacheFolder(), 'brokerbench', name)
  const path = join(folder, ...(process.platform === 'win32' ? ['Scripts', 'python.exe'] : ['bin', 'python']))
  if (loadsLibrdkafka(path)) return { path }
  const python = findPythonWithVenv()
  if (python === undefined) return { reason: 'no Python 3 with venv and pip to load librdkafka with' }
  const packages = [`confluent-kafka==${pythonClientVersion}`, ...otherPackages]
  say(`Installing ${packages.join(', ')} (pip) …`)
  const problem = makeEnvironment(python, folder, packages)
  if (problem === undefined && loadsLibrdkafka(path)) return { path }
  return { reason: `librdkafka could not be installed with pip: ${problem ?? 'its binding does not load'}` }
}

/** `path` is our worker on franz-go. */
export const findFranzGo = say => buildGoProgram(say, 'share-worker', ['interop', 'franz-go'])

/** `path` is the program with the Go applications of the corpus. */
export const findGoApplications = say => buildGoProgram(say, 'corpus-applications', ['corpus', 'applications', 'go'])

/** Builds a folder of `test` into the user's cache. Go fetches the modules, and builds only what has changed. */
function buildGoProgram(say, name, folder) {
  if (!onPath(['go'])) return { reason: `${name} needs Go, which is not on the PATH` }
  const path = join(cacheFolder(), 'brokerbench', process.platform === 'win32' ? `${name}.exe` : name)
  if (!existsSync(path)) say(`Building ${name} (go) …`)
  const cwd = join(projectFolder, 'test', ...folder)
  const answer = spawnSync('go', ['build', '-buildvcs=false', '-o', path], { cwd, encoding: 'utf8', timeout: downloadTimeoutMs })
  return answer.status === 0 ? { path } : { reason: `Go could not build ${name}: ${answer.stderr.trim().split('\n').at(-1)}` }
}

/** A client to compare ours with, in a folder of its own in the user's cache: `path` is the folder to load it from. */
export function findPlatformaticKafka(say) {
  const path = join(cacheFolder(), 'brokerbench', `platformatic-kafka-${platformaticKafkaVersion}`)
  const isThere = () => existsSync(join(path, 'node_modules', '@platformatic', 'kafka', 'package.json'))
  if (isThere()) return { path }
  say('Installing @platformatic/kafka (npm) …')
  mkdirSync(path, { recursive: true })
  const args = ['install', '--prefix', path, '--no-audit', '--no-fund', `@platformatic/kafka@${platformaticKafkaVersion}`]
  const isWindows = process.platform === 'win32'
  spawnSync(isWindows ? 'npm.cmd' : 'npm', args, { stdio: 'ignore', timeout: downloadTimeoutMs, shell: isWindows })
  return isThere() ? { path } : { reason: 'npm could not install it' }
}

/** Versions of Node that the package is tried on, beside the running one. */
const nodeVersions = { 20: '20.20.2', 22: '22.24.0', 24: '24.24.0', 26: '26.15.1' }

/** The running Node if it has this major version, otherwise the build that the npm package `node` installs, in the user's cache. */
export function findNode(major, say) {
  const { arch, execPath, platform, versions } = process
  if (versions.node.startsWith(`${major}.`)) return { path: execPath }
  const isWindows = platform === 'win32'
  const name = `node-${platform === 'darwin' && arch === 'arm64' ? 'bin-' : ''}${isWindows ? 'win' : platform}-${arch}`
  const wanted = `${name}@${nodeVersions[major]}`
  const folder = join(cacheFolder(), 'brokerbench', `node-${nodeVersions[major]}`)
  const path = join(folder, 'node_modules', name, 'bin', isWindows ? 'node.exe' : 'node')
  if (succeeds(path, ['--version'])) return { path }
  say(`Installing Node ${nodeVersions[major]} (npm) …`)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder, { recursive: true })
  const args = ['install', '--prefix', '.', '--no-audit', '--no-fund', '--ignore-scripts', wanted]
  spawnSync(isWindows ? 'npm.cmd' : 'npm', args, { cwd: folder, stdio: 'ignore', timeout: downloadTimeoutMs, shell: isWindows })
  if (succeeds(path, ['--version'])) return { path }
  return { reason: existsSync(path) ? `${wanted} does not run on this system` : `npm could not install ${wanted}` }
}

const loadsLibrdkafka = path => existsSync(path) && succeeds(path, ['-c', 'import confluent_kafka'])
const succeeds = (path, args) => spawnSync(path, args, { stdio: 'ignore', timeout: downloadTimeoutMs }).status === 0

function findPythonWithVenv() {
  const path = onPath(['python3', 'python'])
  return path && succeeds(path, ['-c', 'import venv, ensurepip']) ? path : undefined
}

/** Created under another name and then renamed, so that it is never incomplete. Returns an error message, if any. */
function makeEnvironment(python, folder, packages) {
  const fresh = `${folder}.${process.pid}`
  const freshPython = join(fresh, ...(process.platform === 'win32' ? ['Scripts', 'python.exe'] : ['bin', 'python']))
  const steps = [
    [python, ['-m', 'venv', fresh]],
    [freshPython, ['-m', 'pip', 'install', '-q', '--only-binary=:all:', ...packages]],
  ]
  mkdirSync(join(folder, '..'), { recursive: true })
  for (const [path, args] of steps) {
    const answer = spawnSync(path, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'], timeout: downloadTimeoutMs })
    if (answer.status === 0) continue
    rmSync(fresh, { recursive: true, force: true })
    return (answer.stderr || answer.error?.message || `exit status ${answer.status}`).trim().split('\n').at(-1)
  }
  rmSync(folder, { recursive: true, force: true })
  renameSync(fresh, folder)
  return undefined
}

function cacheFolder() {
  if (process.env.XDG_CACHE_HOME) return process.env.XDG_CACHE_HOME
  if (process.platform === 'win32' && process.env.LOCALAPPDATA) return process.env.LOCALAPPDATA
  return process.platform === 'darwin' ? join(homedir(), 'Library', 'Caches') : join(homedir(), '.cache')
}

function playwrightChromium() {
  const script = "import('playwright-core').then(p => process.stdout.write(p.chromium.executablePath()))"
  const answer = spawnSync(process.execPath, ['-e', script], { cwd: projectFolder, encoding: 'utf8' })
  return answer.stdout && existsSync(answer.stdout) ? answer.stdout : undefined
}

function onPath(names) {
  const folders = (process.env.PATH ?? '').split(delimiter)
  for (const name of names) {
    const found = folders.map(folder => join(folder, process.platform === 'win32' ? `${name}.exe` : name)).find(existsSync)
    if (found) return found
  }
  return undefined
}
