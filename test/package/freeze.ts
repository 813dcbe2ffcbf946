import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { examplesIn } from '../helpers/project/documentation.ts'
import { listFiles, projectFolder } from '../helpers/project/source-files.ts'
import { checksumsFile, formatChecksum, readChecksums } from '../helpers/releases/frozen-files.ts'
import { type Frozen, releasesFolder } from '../helpers/releases/frozen.ts'
import { type Installation, run, runCommand, serve } from '../helpers/releases/programs.ts'
import {
  maskCustomers,
  openBundle,
  readBundle,
  writeBundle,
  writeRulesOfVersion2,
  writeRulesOfVersion3,
} from './samples/bundle-sample.ts'
import { readProjectSample, writeProjectSample } from './samples/project-sample.ts'
import { runScenario, type Verdict } from './samples/scenario-sample.ts'
import { readSecured, writeSecured } from './samples/secured-sample.ts'
import { readSample, readSnapshot, saveSnapshot, writeSample } from './samples/stored-sample.ts'
import { freezeDocumented } from './freeze-documented.ts'

/** Builds a commit, in `checkout` if that has its files already, and records what it stores and documents. Returns its folder. */
export async function freeze(commit: string, checkout?: string): Promise<string> {
  const name = (await run('git', ['rev-parse', '--short=8', `${commit}^{commit}`], { cwd: projectFolder })).trim()
  const target = join(releasesFolder, name)
  if (existsSync(target)) throw new Error(`${target} exists. What a release has stored does not change.`)
  const work = mkdtempSync(join(tmpdir(), 'brokerbench-freeze-'))
  try {
    const release = await built(checkout ?? (await exported(commit, work)))
    mkdirSync(target, { recursive: true })
    const timeMs = 1000 * Number(await run('git', ['show', '--no-patch', '--format=%ct', name], { cwd: projectFolder }))
    const { version } = JSON.parse(readFileSync(join(release.folder, 'package.json'), 'utf8')) as Frozen['manifest']
    const frozen: Frozen = {
      commit: { timeMs },
      manifest: { version },
      ...(await freezeData(release, join(work, 'data'), target)),
      ...(await describeBundle(release, target)),
      project: await freezeProject(release, join(work, 'project'), target),
      verdict: await freezeScenarios(release, target),
      secured: await freezeSecured(release, join(work, 'secured'), target),
    }
    for (const [part, content] of Object.entries(frozen)) writeFileSync(join(target, `${part}.json`), inLines(content as object))
    await freezeDocumented(release.folder, version, work)
    pinFolders([`test/fixtures/releases/${name}`, 'test/fixtures/documented'])
    return target
  } catch (error) {
    rmSync(target, { recursive: true, force: true })
    throw error
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}

function pinFolders(folders: readonly string[]): void {
  const others = readChecksums().filter(line => !folders.some(folder => line.includes(`  ${folder}/`)))
  writeFileSync(checksumsFile, `${[...others, ...listFiles(folders).map(formatChecksum)].join('\n')}\n`)
}

async function exported(commit: string, work: string): Promise<string> {
  await run('git', ['archive', '--prefix=checkout/', '-o', join(work, 'sources.tar'), commit], { cwd: projectFolder })
  await run('tar', ['-xf', 'sources.tar'], { cwd: work })
  return join(work, 'checkout')
}

async function built(folder: string): Promise<Installation> {
  const steps =
    "const steps = await import('./src-main/setup/steps.mjs'); steps.ensureDependencies(String); steps.ensureBuild(String)"
  await run(process.execPath, ['--input-type=module', '-e', steps], { cwd: folder, timeout: 0 })
  return { folder, node: process.execPath, env: process.env }
}

/** Writes `data.tar.gz`, and a bundle of it. */
async function freezeData(release: Installation, data: string, target: string): Promise<Pick<Frozen, 'stored' | 'snapshot'>> {
  const args = ['--data', data, '--registry-port', '0']
  const writing = await serve(release, args)
  try {
    await writeSample(writing.ready)
    await saveSnapshot(release, data, writing.ready)
  } finally {
    await writing.stop()
  }
  await archive(join(target, 'data.tar.gz'), data, ['.'])
  const { ready, stop } = await serve(release, args)
  try {
    const stored = await readSample(ready)
    const snapshot = await readSnapshot(release, data, ready)
    await writeBundle(release, ready, target)
    return { stored, snapshot }
  } finally {
    await stop()
  }
}

async function describeBundle(release: Installation, target: string): Promise<Partial<Frozen>> {
  const { ready, stop } = await openBundle(release, target)
  const secret = 'not a secret: only for the frozen sample'
  try {
    const bundle = await readBundle(release, ready)
    await writeRulesOfVersion2(release, ready, target)
    await writeRulesOfVersion3(release, ready, target)
    return {
      bundle,
      masked: { secret, records: await maskCustomers(release, ready, target, secret, 1) },
      anonymized: await maskCustomers(release, ready, target, secret, 2),
      'kept-safe': await maskCustomers(release, ready, target, secret, 3),
    }
  } finally {
    await stop()
  }
}

/** Writes the shipped scenarios as the release prints them, and those of its manual. Runs one of them. */
async function freezeScenarios(release: Installation, target: string): Promise<Verdict> {
  const folder = join(target, 'scenarios')
  mkdirSync(folder)
  for (const [name] of (await runCommand(release, ['scenario', '--list'])).matchAll(/^\S+/gm))
    writeFileSync(join(folder, `${name}.yaml`), await runCommand(release, ['scenario', name, '--print']))
  for (const { name, code } of examplesIn(release.folder, 'yaml').filter(it => it.name.startsWith('scenarios-')))
    writeFileSync(join(folder, `manual-${name}.yaml`), code)
  return await runScenario(release, target, 'lost-response.yaml')
}

async function freezeSecured(release: Installation, data: string, target: string): Promise<NonNullable<Frozen['secured']>> {
  const { ca, passwords } = await writeSecured(release, data)
  // The settings for Java name their trust store by its absolute path. Each start writes them again.
  await archive(join(target, 'secured.tar.gz'), data, ['--exclude=*java.properties', '--exclude=*librdkafka.properties', '.'])
  return { ca, passwords, contents: await readSecured(release, data, passwords) }
}

async function freezeProject(release: Installation, folder: string, target: string): Promise<object> {
  await writeProjectSample(release, folder, join(target, 'sample.bundle'))
  await archive(join(target, 'project.tar.gz'), folder, ['.'])
  return await readProjectSample(release, folder)
}

async function archive(file: string, cwd: string, paths: readonly string[]): Promise<void> {
  // The spare file has 4 MiB of random bytes, and a start creates it again.
  await run('tar', ['-czf', file, '--numeric-owner', '--exclude=brokerbench.spare', ...paths], { cwd })
}

/** JSON with one line for each entry. */
function inLines(content: object): string {
  if (Array.isArray(content)) return `[\n${content.map(item => JSON.stringify(item)).join(',\n')}\n]\n`
  const lines = Object.entries(content).map(([key, value]) => `${JSON.stringify(key)}: ${JSON.stringify(value)}`)
  return `{\n${lines.join(',\n')}\n}\n`
}
