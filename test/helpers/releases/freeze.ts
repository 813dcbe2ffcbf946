import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runnerImport } from 'vite'
import { projectFolder } from '../app/serve-process.ts'
import { readJvmApi } from './jvm-api.ts'
import { installWheel } from './installed-wheel.mjs'
import { readPythonApi } from './python-api.ts'
import { examplesIn, findPageExamples } from '../project/documentation.ts'
import { run, runCommand, serve, type Installation } from './programs.ts'
import { runAwkwardPrograms } from './awkward-programs.ts'
import { maskCustomers, openBundle, readBundle, writeBundle, writeRulesOfVersion2 } from './bundle-sample.ts'
import { readFiles, releases, releasesFolder, type CommandWords, type Frozen } from './frozen.ts'
import { contractInputs, kafkaCommandWords, readFlagTables, toolInputs, type Contract } from './interfaces.ts'
import { readProjectSample, writeProjectSample } from './project-sample.ts'
import { findFaultErrors, runResultPrograms } from './result-programs.ts'
import { runScenario, type Verdict } from './scenario-sample.ts'
import { readSecured, writeSecured } from './secured-sample.ts'
import { readSample, readSnapshot, saveSnapshot, writeSample } from './stored-sample.ts'

/** Builds a commit, in `checkout` if that has its files already, and writes what its users could rely on. Returns the folder. */
export async function freeze(commit: string, checkout?: string): Promise<string> {
  const name = (await run('git', ['rev-parse', '--short=8', `${commit}^{commit}`], { cwd: projectFolder })).trim()
  const target = join(releasesFolder, name)
  if (existsSync(target)) throw new Error(`${target} exists. What a release has promised does not change.`)
  const work = mkdtempSync(join(tmpdir(), 'brokerbench-freeze-'))
  try {
    const release = await built(checkout ?? (await exported(commit, work)))
    mkdirSync(target, { recursive: true })
    const timeMs = 1000 * Number(await run('git', ['show', '--no-patch', '--format=%ct', name], { cwd: projectFolder }))
    for (const [part, content] of Object.entries({ commit: { timeMs }, ...(await describe(release, work, target)) }))
      writeFileSync(join(target, `${part}.json`), inLines(content as object))
    return target
  } catch (error) {
    rmSync(target, { recursive: true, force: true })
    throw error
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}

/** Adds the results of new programs to a frozen release, which must be built in `folder`. Recorded results never change. */
export async function addResults(name: string, folder: string): Promise<string> {
  const release = releases().find(it => it.name === name)
  if (release === undefined) throw new Error(`${name} is not among the folders in ${releasesFolder}`)
  const installation = { folder, node: process.execPath, env: process.env }
  for (const [part, content] of Object.entries(await describeResults(installation, release.commands)))
    writeFileSync(join(release.folder, `${part}.json`), inLines({ ...content, ...(release[part as keyof Frozen] as object) }))
  return release.folder
}

const describeResults = async (release: Installation, commands: CommandWords) => ({
  results: await runResultPrograms(release),
  // Earlier releases lack the workbench calls and options that these programs rely on.
  ...('stats' in commands && { awkward: await runAwkwardPrograms(release, commands) }),
  'fault-errors': await findFaultErrors(release),
})

async function exported(commit: string, work: string): Promise<string> {
  await run('git', ['archive', '--prefix=checkout/', '-o', join(work, 'sources.tar'), commit], { cwd: projectFolder })
  await run('tar', ['-xf', 'sources.tar'], { cwd: work })
  return join(work, 'checkout')
}

/** Every release installs and builds itself with these two steps. */
async function built(folder: string): Promise<Installation> {
  const steps =
    "const steps = await import('./src-main/setup/steps.mjs'); steps.ensureDependencies(String); steps.ensureBuild(String)"
  await run(process.execPath, ['--input-type=module', '-e', steps], { cwd: folder, timeout: 0 })
  const prepare = join(folder, 'src-main', 'setup', 'prepare.mjs')
  if (existsSync(prepare)) await run(process.execPath, [prepare], { cwd: folder })
  return { folder, node: process.execPath, env: process.env }
}

async function describe(release: Installation, work: string, target: string): Promise<Frozen> {
  const { folder } = release
  const hasKafkaCommands = existsSync(join(folder, 'out', 'main', 'kafka-commands.js'))
  const hasFlagTables = existsSync(join(folder, 'src-main', 'setup', 'flags.mjs'))
  const own = hasFlagTables ? readFlagTables(release) : await ownCommandWords(folder)
  const commands = { ...own, ...(hasKafkaCommands ? await kafkaCommandWords(release) : {}) }
  const { contract } = await source<{ contract: Contract }>(join(folder, 'src-main', 'contract', 'contract.ts'))
  const { version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Frozen['manifest']
  const openApi = join(folder, 'docs', 'reference', 'openapi.yaml')
  if (existsSync(openApi)) copyFileSync(openApi, join(target, 'openapi.yaml'))
  return {
    manifest: { version },
    examples: examplesIn(folder, 'ts'),
    'test-files': readFiles(join(folder, 'test', 'package', 'examples')),
    types: await archiveTypes(folder, target),
    commands,
    contract: contractInputs(contract),
    ...(await freezeData(release, commands, join(work, 'data'), target)),
    ...('slice' in commands && (await describeBundle(release, commands, target))),
    ...('up' in commands && { project: await freezeProject(release, join(work, 'project'), target) }),
    ...('scenario' in commands && { verdict: await freezeScenarios(release, target) }),
    ...('faults' in commands && (await describeResults(release, commands))),
    ...('local.closePlain' in contract && { secured: await freezeSecured(release, join(work, 'secured'), target) }),
    ...(existsSync(join(folder, 'packaging', 'python')) && (await describeWheel(folder, work))),
    ...(existsSync(join(folder, 'packaging', 'jvm')) && (await describeJars(folder, version, work))),
  }
}

async function describeWheel(checkout: string, work: string): Promise<Partial<Frozen>> {
  const { offered, required } = await readPythonApi(installWheel(work, console.log, checkout))
  const examples = findPageExamples(checkout, 'testing-python', 'python')
  return { 'python-api': offered, 'python-required': required, 'python-examples': examples }
}

async function describeJars(checkout: string, version: string, work: string): Promise<Partial<Frozen>> {
  await run(process.execPath, [join(checkout, 'packaging', 'jvm', 'build.mjs'), '--out', work], { timeout: 0 })
  const jar = join(work, 'maven', 'org', 'brokerbench', 'brokerbench-junit', version, `brokerbench-junit-${version}.jar`)
  return { 'jvm-api': await readJvmApi(jar), 'jvm-examples': findPageExamples(checkout, 'testing-jvm', 'java') }
}

/** Writes `data.tar.gz`, and a bundle of it if the release can. */
async function freezeData(release: Installation, commands: CommandWords, data: string, target: string) {
  const args = ['--data', data, ...(commands['serve']?.includes('--registry-port VALUE') ? ['--registry-port', '0'] : [])]
  const writing = await serve(release, args)
  try {
    await writeSample(writing.ready)
    if ('snapshots' in commands) await saveSnapshot(release, data, writing.ready)
  } finally {
    await writing.stop()
  }
  await archive(join(target, 'data.tar.gz'), data, ['.'])
  const { ready, stop } = await serve(release, args)
  try {
    const stored = await readSample(ready)
    const tools = 'mcp' in commands ? await toolInputs(release, ready.bootstrap) : {}
    const snapshot = 'snapshots' in commands ? await readSnapshot(release, data, ready) : undefined
    if ('slice' in commands) await writeBundle(release, ready, target)
    return { stored, tools, ...(snapshot && { snapshot }) }
  } finally {
    await stop()
  }
}

async function describeBundle(release: Installation, commands: CommandWords, target: string): Promise<Partial<Frozen>> {
  const { ready, stop } = await openBundle(release, target)
  const secret = 'not a secret: only for the frozen sample'
  try {
    const bundle = await readBundle(release, ready)
    const masked = { secret, records: await maskCustomers(release, ready, target, secret, 1) }
    if (!commands['mask']?.includes('--anonymize')) return { bundle, masked }
    await writeRulesOfVersion2(release, ready, target)
    return { bundle, masked, anonymized: await maskCustomers(release, ready, target, secret, 2) }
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

type Parser = (args: readonly string[]) => unknown

/** The help of early releases lacks flags, so their parsers are asked about every word in their sources. */
async function ownCommandWords(folder: string): Promise<CommandWords> {
  const names = readdirSync(join(folder, 'src-main'), { recursive: true, encoding: 'utf8' }).map(it =>
    join(folder, 'src-main', it),
  )
  const named = (pattern: RegExp) => names.filter(name => pattern.test(name))
  const [parsing = '', window = ''] = [...named(/\bcommand-line\.ts$/), ...named(/\b(program-request|window-arguments)\.ts$/)]
  const text = [parsing, window].map(path => readFileSync(path, 'utf8')).join('\n')
  const flags = [...new Set(text.match(/[a-z]+(?:-[a-z]+)*/g))].sort().map(word => `--${word}`)
  const parsers = { ...(await source<Record<string, Parser>>(parsing)), ...(await source<Record<string, Parser>>(window)) }
  const ofWindow: Parser = args => {
    const { programRequest, windowArguments } = parsers as Record<string, (...args: unknown[]) => unknown>
    return (programRequest ?? windowArguments)?.(args, { hasAppPath: false, isFolder: () => false })
  }
  const wordsOf = (parse?: Parser) => flags.flatMap(flag => acceptedAs(flag, parse as Parser))
  return {
    serve: wordsOf(parsers['parseServeOptions']),
    open: wordsOf(parsers['parseServeOptions']),
    broker: wordsOf(parsers['parseBrokerOptions']),
    format: wordsOf(parsers['parseFormatOptions']),
    window: flags.filter(flag => flag !== '--help' && flag !== '--version' && changes(ofWindow, `${flag}=1`)),
  }
}

function acceptedAs(flag: string, parse: Parser): string[] {
  try {
    parse([flag])
  } catch (error) {
    if (String(error).includes('unknown argument')) return []
    if (String(error).includes('needs a value')) return [`${flag} VALUE`]
  }
  return [flag]
}

/** The window ignores switches that may be Chromium's. */
function changes(parse: Parser, argument: string): boolean {
  try {
    return JSON.stringify(parse([argument])) !== JSON.stringify(parse([]))
  } catch {
    return false
  }
}

async function archiveTypes(folder: string, target: string): Promise<Frozen['types']> {
  type Exports = Record<string, { import?: { types: string } }>
  const { exports = {} } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as { exports?: Exports }
  const entries = Object.entries(exports).flatMap(([entry, { import: module }]) =>
    module === undefined ? [] : [[`brokerbench${entry.slice(1)}`, module.types.replace('./out/types/', '')] as const],
  )
  const tops = entries.map(([, path]) => path.split('/')[0] as string)
  if (entries.length > 0) await archive(join(target, 'types.tar.gz'), join(folder, 'out', 'types'), tops)
  return Object.fromEntries(entries)
}

async function archive(file: string, cwd: string, paths: readonly string[]): Promise<void> {
  // The spare file has 4 MiB of random bytes, and a start creates it again.
  await run('tar', ['-czf', file, '--numeric-owner', '--exclude=brokerbench.spare', ...paths], { cwd })
}

const source = async <T>(path: string): Promise<T> =>
  (await runnerImport<T>(path, { configFile: false, logLevel: 'error' })).module

/** JSON with one line for each entry. */
function inLines(content: object): string {
  if (Array.isArray(content)) return `[\n${content.map(item => JSON.stringify(item)).join(',\n')}\n]\n`
  const lines = Object.entries(content).map(([key, value]) => `${JSON.stringify(key)}: ${JSON.stringify(value)}`)
  return `{\n${lines.join(',\n')}\n}\n`
}
