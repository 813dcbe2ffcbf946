// The Node binary of a runtime: the running one for a local build, an official one for a release.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync, readFileSync, realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { promisify } from 'node:util'
import yauzl from 'yauzl'

const downloadTimeoutMs = 600_000
/** Where Node's archives, Homebrew and Linux distributions put the licence, relative to the binary. */
const licensePaths = ['LICENSE', '../LICENSE', ...['node', 'nodejs'].map(name => `../share/doc/${name}/LICENSE`)]
/** The libraries that every installation of a system has. For Linux, these are the ones that manylinux wheels may rely on. */
const baseLibraries = {
  linux: /(^|\/)(linux-vdso|ld-linux[\w-]*|lib(c|m|dl|rt|pthread|gcc_s|stdc\+\+))\.so/,
  darwin: /^\/(usr\/lib|System)\//,
  win32: /^\w:\\windows\\/i,
}

export function readRunningNode() {
  const path = realpathSync(process.execPath)
  const candidates = [...licensePaths, '../share/doc/nodejs/copyright'].map(license => join(dirname(path), license))
  const license = candidates.find(existsSync)
  if (license === undefined) throw new Error(`Cannot find the licence of ${path}. Build with a Node from nodejs.org.`)
  // In a new process, because this one may have loaded addons.
  const report = execFileSync(path, ['-p', 'JSON.stringify(process.report.getReport().sharedObjects)'], { encoding: 'utf8' })
  const libraries = JSON.parse(report).filter(library => library !== path && !library.startsWith('linux-vdso'))
  return {
    version: process.versions.node,
    binary: readFileSync(path),
    license: readFileSync(license),
    libraries: process.platform === 'linux' ? libraries.map(library => basename(library)) : [],
    extraLibraries: findExtraLibraries(libraries, process.platform),
  }
}

/** Returns the shared libraries that another machine with this system may lack. */
export const findExtraLibraries = (libraries, system) => libraries.filter(library => !baseLibraries[system].test(library))

/** Downloads an official build, and rejects unless its checksum is the one in the release's SHASUMS256.txt. */
export async function downloadNode(version, platform, baseUrl = 'https://nodejs.org/dist') {
  const isWindows = platform.startsWith('win32')
  const root = `node-v${version}-${platform.replace('win32', 'win')}`
  const name = `${root}.${isWindows ? 'zip' : 'tar.gz'}`
  const checksums = String(await download(`${baseUrl}/v${version}/SHASUMS256.txt`))
  const [expected] =
    checksums
      .split('\n')
      .map(line => line.trim().split(/\s+/))
      .find(([, file]) => file === name) ?? []
  if (expected === undefined) throw new Error(`SHASUMS256.txt of Node ${version} does not list ${name}.`)
  const archive = await download(`${baseUrl}/v${version}/${name}`)
  const actual = createHash('sha256').update(archive).digest('hex')
  if (actual !== expected) throw new Error(`${name} has the checksum ${actual}, but SHASUMS256.txt lists ${expected}.`)
  const extract = isWindows ? extractFromZip : extractFromTar
  const binary = await extract(archive, `${root}/${isWindows ? 'node.exe' : 'bin/node'}`)
  return { version, binary, license: await extract(archive, `${root}/LICENSE`), libraries: [], extraLibraries: [] }
}

async function download(url) {
  const response = await fetch(url, { signal: AbortSignal.timeout(downloadTimeoutMs) }).catch(error => {
    throw new Error(`Cannot download ${url}: ${error.cause?.message ?? error.message}`)
  })
  if (!response.ok) throw new Error(`Cannot download ${url}: HTTP status ${response.status}`)
  return Buffer.from(await response.arrayBuffer())
}

const extractFromTar = (archive, name) => execFileSync('tar', ['-xzOf', '-', name], { input: archive, maxBuffer: Infinity })

async function extractFromZip(archive, name) {
  const zip = await promisify(yauzl.fromBuffer)(archive, { lazyEntries: true })
  const entry = await new Promise((resolve, reject) => {
    zip.on('entry', entry => (entry.fileName === name ? resolve(entry) : zip.readEntry()))
    zip.on('end', () => reject(new Error(`The archive has no ${name}.`)))
    zip.on('error', reject)
    zip.readEntry()
  })
  return buffer(await promisify(zip.openReadStream.bind(zip))(entry))
}
