// Writes a wheel (PEP 427) directly. It contains no compiled Python, so one machine without Python can build those of all platforms.
import { createHash } from 'node:crypto'
import { createWriteStream, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { listFiles, version } from '../runtime/runtime.mjs'

/** The oldest systems that the release's Node supports. */
const fixedTags = {
  'darwin-x64': 'macosx_13_0_x86_64',
  'darwin-arm64': 'macosx_13_0_arm64',
  'win32-x64': 'win_amd64',
  'win32-arm64': 'win_arm64',
}
const linuxMachines = { 'linux-x64': 'x86_64', 'linux-arm64': 'aarch64' }
const licenseFiles = ['LICENSE', 'LICENSE-node']
/** The same sources give the same bytes. */
const modifiedAt = new Date(2020, 0, 1)
const entryPoints = `[console_scripts]
brokerbench = brokerbench.__main__:main

[pytest11]
brokerbench = brokerbench.pytest_plugin
`

/** Translates npm's version to PEP 440: 1.0.0-beta.2 becomes 1.0.0b2. */
export function toPythonVersion(npmVersion) {
  const [, release, phase, number] = /^(\d+\.\d+\.\d+)(?:-(alpha|beta|rc)\.(\d+))?$/.exec(npmVersion) ?? []
  if (release === undefined)
    throw new Error(`The version ${npmVersion} has no equivalent in Python. End a prerelease with -alpha.N, -beta.N or -rc.N.`)
  return phase === undefined ? release : `${release}${{ alpha: 'a', beta: 'b', rc: 'rc' }[phase]}${number}`
}

/** On Linux, the tag names the newest glibc version that any of the `binaries` requires (PEP 600). */
export function choosePlatformTag({ platform, isPortable }, binaries) {
  const machine = linuxMachines[platform]
  if (machine === undefined) return fixedTags[platform]
  const minors = binaries.flatMap(bytes =>
    [...bytes.toString('latin1').matchAll(/\0GLIBC_2\.(\d+)/g)].map(match => Number(match[1])),
  )
  return isPortable ? `manylinux_2_${Math.max(17, ...minors)}_${machine}` : `linux_${machine}`
}

/** Resolves with the path of the wheel. */
export async function writeWheel(runtime, outDirectory) {
  const read = name => readFileSync(join(runtime.directory, name))
  const binaries = runtime.files.filter(name => name === runtime.nodeFile || name.endsWith('.node')).map(read)
  const tag = `py3-none-${choosePlatformTag(runtime, binaries)}`
  const distribution = `brokerbench-${toPythonVersion(version)}`
  const info = `${distribution}.dist-info`
  const sources = join(import.meta.dirname, 'brokerbench')
  const files = new Map([
    ...listFiles(sources)
      .filter(name => /\.(py|typed)$/.test(name))
      .map(name => [`brokerbench/${name}`, readFileSync(join(sources, name))]),
    ...runtime.files.map(name => [`brokerbench/_runtime/${name}`, read(name)]),
    ...licenseFiles.map(name => [`${info}/licenses/${name}`, read(name)]),
    [`${info}/METADATA`, Buffer.from(formatMetadata())],
    [`${info}/WHEEL`, Buffer.from(`Wheel-Version: 1.0\nGenerator: brokerbench\nRoot-Is-Purelib: false\nTag: ${tag}\n`)],
    [`${info}/entry_points.txt`, Buffer.from(entryPoints)],
  ])
  files.set(`${info}/RECORD`, Buffer.from(`${[...files].map(formatRecordLine).join('')}${info}/RECORD,,\n`))

  // A fresh clone has no dependencies yet when this module is loaded.
  const { ZipFile } = await import('yazl')
  const zip = new ZipFile()
  for (const [name, bytes] of files) {
    const mode = name === `brokerbench/_runtime/${runtime.nodeFile}` ? 0o100755 : 0o100644
    zip.addBuffer(bytes, name, { mode, mtime: modifiedAt, forceDosTimestamp: true })
  }
  zip.end()
  const path = join(outDirectory, `${distribution}-${tag}.whl`)
  await pipeline(zip.outputStream, createWriteStream(path))
  return path
}

const formatRecordLine = ([name, bytes]) =>
  `"${name}",sha256=${createHash('sha256').update(bytes).digest('base64url')},${bytes.length}\n`

function formatMetadata() {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository } = process.env
  const fields = [
    'Metadata-Version: 2.4',
    'Name: brokerbench',
    `Version: ${toPythonVersion(version)}`,
    'Summary: A Kafka-compatible cluster for pytest, without Docker or a JVM',
    'Keywords: kafka,pytest,testing',
    'Author: The Brokerbench authors',
    'License-Expression: Apache-2.0',
    ...licenseFiles.map(name => `License-File: ${name}`),
    ...(server && repository ? [`Project-URL: Repository, ${server}/${repository}`] : []),
    'Classifier: Framework :: Pytest',
    'Classifier: Programming Language :: Python :: 3',
    'Classifier: Topic :: Software Development :: Testing',
    'Classifier: Typing :: Typed',
    'Requires-Python: >=3.10',
    'Description-Content-Type: text/markdown',
  ]
  return `${fields.join('\n')}\n\n${readFileSync(join(import.meta.dirname, 'README.md'), 'utf8')}`
}
