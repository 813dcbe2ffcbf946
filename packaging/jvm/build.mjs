// `npm run package:jvm` writes a Maven repository to dist/maven, and the same files as a zip in the format of an upload to Maven Central.
// It needs a JDK 17 or newer, and Maven to fetch the compile class path.
import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { forEachRuntime, listFiles, parsePackageOptions, reportArtifact, version } from '../runtime/runtime.mjs'
import { libraryId, libraryPom, runtimeIdOf, runtimePom } from './poms.mjs'

const folder = join(projectFolder, 'packaging', 'jvm')
const sources = join(folder, 'src', 'main', 'java')
const options = parsePackageOptions()
const repository = join(options.outDirectory, 'maven')
const { GITHUB_SERVER_URL, GITHUB_REPOSITORY } = process.env
const homepage = GITHUB_REPOSITORY && `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}`
const work = mkdtempSync(join(tmpdir(), 'brokerbench-jvm-'))

try {
  compileLibrary()
  rmSync(repository, { recursive: true, force: true })
  const platforms = []
  await forEachRuntime(options, async runtime => {
    await writeRuntime(runtime)
    platforms.push(runtime.platform)
  })
  await writeLibrary(platforms)
  const bundle = join(options.outDirectory, `brokerbench-${version}-maven.zip`)
  writeFileSync(bundle, await zip(readTree(repository), 0))
  process.stderr.write(`Wrote ${bundle}\n`)
} catch (error) {
  process.stderr.write(`${error.message}\n`)
  process.exitCode = 1
} finally {
  rmSync(work, { recursive: true, force: true })
}

function compileLibrary() {
  const classPathFile = join(work, 'classpath.txt')
  run('mvn', ['-q', '-B', '-f', join(folder, 'pom.xml'), 'dependency:build-classpath', `-Dmdep.outputFile=${classPathFile}`])
  const files = listFiles(sources).map(file => join(sources, file))
  const input = ['--release', '17', '-encoding', 'UTF-8', '-cp', readFileSync(classPathFile, 'utf8'), ...files]
  // Spring's class files refer to optional annotations, which the category "classfile" would report as missing.
  run('javac', ['-g', '-parameters', '-Xlint:all,-classfile', '-Werror', '-d', join(work, 'classes'), ...input])
  run('javadoc', ['-quiet', '-notimestamp', '-Xdoclint:all,-missing', '-d', join(work, 'javadoc'), ...input])
  cpSync(join(folder, 'src', 'main', 'resources'), join(work, 'classes'), { recursive: true })
  writeFileSync(join(work, 'classes', 'org', 'brokerbench', 'library.properties'), `version=${version}\n`)
}

async function writeLibrary(platforms) {
  writeArtifact(libraryId, '.pom', libraryPom(platforms, homepage))
  writeArtifact(libraryId, '-sources.jar', await zip(readTree(sources)))
  writeArtifact(libraryId, '-javadoc.jar', await zip(readTree(join(work, 'javadoc'))))
  const jar = await zip({ ...metadataOf('org.brokerbench'), ...readTree(join(work, 'classes')) })
  reportArtifact(writeArtifact(libraryId, '.jar', jar))
}

/** The files are in a nested archive, which class path scanners skip and any class loader can stream. */
async function writeRuntime({ platform, directory }) {
  const id = runtimeIdOf(platform)
  const archive = await zip(readTree(directory), options.isRelease ? 9 : 6)
  const resources = `org/brokerbench/runtime/${platform}/${version}`
  const entries = {
    ...metadataOf(`org.brokerbench.runtime.${platform.replace('-', '.')}`),
    // The hash names the cache entry, so that two builds of one version never share it.
    [`${resources}/runtime.properties`]: `hash=${digest('sha256', archive).slice(0, 16)}\n`,
    [`${resources}/runtime.zip`]: archive,
  }
  writeArtifact(id, '.pom', runtimePom(platform, homepage))
  // Maven Central requires these two beside every jar.
  const placeholder = await zip({ 'README.txt': `This artifact has no Java code. See ${libraryId}.\n` })
  for (const suffix of ['-sources.jar', '-javadoc.jar']) writeArtifact(id, suffix, placeholder)
  reportArtifact(writeArtifact(id, '.jar', await zip(entries, 0)))
}

function metadataOf(moduleName) {
  return {
    'META-INF/MANIFEST.MF': `Manifest-Version: 1.0\nAutomatic-Module-Name: ${moduleName}\nImplementation-Version: ${version}\n`,
    'META-INF/LICENSE': readFileSync(join(projectFolder, 'LICENSE')),
  }
}

function writeArtifact(id, suffix, content) {
  const path = join(repository, 'org', 'brokerbench', id, version, `${id}-${version}${suffix}`)
  mkdirSync(dirname(path), { recursive: true })
  writeFileSync(path, content)
  for (const algorithm of ['md5', 'sha1']) writeFileSync(`${path}.${algorithm}`, digest(algorithm, content))
  return path
}

function digest(algorithm, content) {
  return createHash(algorithm).update(content).digest('hex')
}

function readTree(directory) {
  return Object.fromEntries(listFiles(directory).map(file => [file, readFileSync(join(directory, file))]))
}

/** The fixed timestamp makes the archive depend only on its contents. */
async function zip(entries, compressionLevel = 9) {
  // A fresh clone has its dependencies only after `forEachRuntime` has installed them.
  const { ZipFile } = await import('yazl')
  const archive = new ZipFile()
  const entryOptions = { compressionLevel, mtime: new Date(2000, 0, 1), forceDosTimestamp: true }
  for (const [name, content] of Object.entries(entries)) archive.addBuffer(Buffer.from(content), name, entryOptions)
  archive.end()
  return buffer(archive.outputStream)
}

function run(program, args) {
  // On Windows, Maven is a batch file, which only a shell can start.
  const shell = process.platform === 'win32' && program === 'mvn'
  const { error, status } = spawnSync(program, shell ? args.map(it => `"${it}"`) : args, { stdio: 'inherit', shell })
  if (error !== undefined) throw new Error(`Cannot run ${program} (${error.code}). The jars need Maven and a JDK 17 or newer.`)
  if (status !== 0) throw new Error(`${program} exited with status ${status}.`)
}
