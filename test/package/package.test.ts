// The packed package, end to end, and the comparisons with releases that need no cluster of their own.
import { cpSync, existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../helpers/system/free-ports.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { generateOpenApi } from '../helpers/app/openapi/document.ts'
import { commandOf, run, runCommand, start } from '../helpers/releases/programs.ts'
import { allScripts, checkTypes, suiteScripts, writeTypeChecks } from '../helpers/releases/compile.ts'
import { releases, type CommandWords, type Frozen, type Release } from '../helpers/releases/frozen.ts'
import { findHttpBreaks } from '../helpers/releases/http-breaks.ts'
import { kafkaCommandWords, lostWords, readFlagTables, toolInputs } from '../helpers/releases/interfaces.ts'
import { narrowings } from '../helpers/releases/narrowed-inputs.ts'
import { testFiles } from '../helpers/releases/node-versions.ts'
import { resultDifferences } from '../helpers/releases/result-differences.ts'
import { runResultPrograms } from '../helpers/releases/result-programs.ts'
import { storedDataOpens } from '../helpers/releases/stored-data.ts'
import { typedProgram } from './typed-program.ts'
import { installByLinks, userProject } from '../helpers/releases/user-project.ts'

const project = userProject()
const { brokerbench, place } = project
const command = (...args: string[]) => run(process.execPath, [commandOf(brokerbench), ...args], place)

/** Starts a command that runs until it is stopped. Resolves with its first line. */
function firstLineOf(...args: string[]): Promise<string> {
  const { firstLine, stop } = start(process.execPath, [commandOf(brokerbench), ...args], place)
  onTestFinished(stop)
  return firstLine
}

let typeErrors: readonly string[]
let ready: Record<string, string>
beforeAll(async () => {
  await installByLinks(project)
  const modules = ['scripts/today/use.mts', 'scripts/today/use.cts']
  for (const file of modules) project.write(file, typedProgram)
  const checks = await Promise.all(releases().map(release => writeTypeChecks(project, release)))
  typeErrors = checkTypes(project, [...allScripts(), ...releases().flatMap(suiteScripts)], [...modules, ...checks.flat()])
  const args = [commandOf(brokerbench), 'serve', '--ephemeral', '--ready-json', '--brokers', '1']
  const { firstLine, stop } = start(process.execPath, args, place)
  ready = JSON.parse(await firstLine) as typeof ready
  return stop
})
afterAll(project.remove)

describe('the installed package', () => {
  it('explains its commands', async () => {
    expect(await command('--help')).toContain('brokerbench <command>')
    expect(await command('serve', '--help')).toContain('--secure-name NAME')
  })

  it('has the licences of the packages that are bundled in it', () => {
    const licenses = (part: string) => readFileSync(join(brokerbench.folder, 'out', part, 'licenses.md'), 'utf8')
    expect(licenses('main')).toMatch(/^## zod - .+\(MIT\)$/m)
    expect(licenses('renderer')).toMatch(/^## minisearch - .+\(MIT\)$/m)
    expect(licenses('renderer')).toMatch(/^## react - .+\(MIT\)$/m)
  })

  it('leaves out the bundle that only the desktop app loads', () => {
    expect(readdirSync(join(brokerbench.folder, 'out', 'main')).filter(name => name.startsWith('desktop'))).toEqual([])
  })

  it('serves a cluster with the browser workbench, and opens another cluster', async () => {
    const { bootstrap = '', workbench = '' } = ready
    expect(Object.keys(ready)).toEqual(expect.arrayContaining(['dataDirectory', 'pid']))
    expect(await (await fetch(workbench)).text()).toContain('<title>Brokerbench</title>')
    expect(await command('topics', '--bootstrap-server', bootstrap, '--create', '--topic', 'orders')).toBe(
      'Created topic orders.\n',
    )
    expect(await firstLineOf('open', bootstrap, '--ui-port', '0')).toMatch(/^ready workbench=/)
  })

  it('formats and runs one broker as a process', async () => {
    const [client, controller] = await freePorts(2)
    const lines = [
      'node.id=1',
      'process.roles=broker,controller',
      `listeners=PLAINTEXT://127.0.0.1:${client},CONTROLLER://127.0.0.1:${controller}`,
      'controller.listener.names=CONTROLLER',
      `controller.quorum.bootstrap.servers=127.0.0.1:${controller}`,
      'log.dirs=logs',
    ]
    const properties = project.write('server.properties', lines.join('\n'))
    await command('format', '--config', properties, '--cluster-id', 'MkU3OEVBNTcwNTJENDM2Qg', '--standalone')
    expect(await firstLineOf('broker', '--config', properties)).toBe(`ready node.id=1 bootstrap=127.0.0.1:${client}`)
  })

  it("passes the manual's test file for node:test", async () => {
    const file = project.write('orders.node.test.mjs', testFiles('orders.node.test.mjs')[0]?.code ?? '')
    expect(await run(process.execPath, [file], place)).toMatch(/pass 2/)
  })

  it('exports the same to import, to require and to bundlers', async () => {
    const script = `
      const require = process.getBuiltinModule('node:module').createRequire(import.meta.url)
      const publicNames = exported => Object.keys(exported).filter(name => !name.startsWith('__')).sort()
      const namesOf = async entry => [await import(entry), require(entry)].map(publicNames)
      console.log(JSON.stringify([await namesOf('brokerbench'), await namesOf('brokerbench/client')]))`
    const file = project.write('exports.mjs', script)
    const [library, client] = JSON.parse(await run(process.execPath, [file], place)) as string[][][]
    expect(library?.[0]).toContain('startCluster')
    expect(library?.[0]).toEqual(library?.[1])
    expect(client?.[0]).toEqual(client?.[1])
    expect(JSON.parse(await run(process.execPath, ['--conditions=module', file], place))).toEqual([library, client])
  })

  it('has types for both kinds of module, with which the examples of the manual compile', () => {
    const ofReleases = releases().map(({ name }) => `scripts/${name}/`)
    expect(typeErrors.filter(error => !ofReleases.some(folder => error.startsWith(folder)))).toEqual([])
  })
})

describe('the example project', () => {
  const cwd = join(project.folder, 'billing')
  const runInExample = (...args: string[]) => run(process.execPath, [commandOf(brokerbench), ...args], { ...place, cwd })
  beforeAll(() => {
    cpSync(join(projectFolder, 'test', 'package', 'examples', 'billing'), cwd, { recursive: true })
    project.link(['avsc'])
  })

  it('passes its tests from another working directory', async () => {
    expect(await run(process.execPath, [join(cwd, 'billing.test.mjs')], place)).toMatch(/pass 2/)
  })

  it('bills its seed records after up --detach', async () => {
    const ports = ['--port=0', '--registry-port=0', '--ui-port=0']
    const quickGroups = ['--override=group.initial.rebalance.delay.ms=0', '--override=offsets.topic.num.partitions=1']
    onTestFinished(async () => void (await runInExample('down')))
    const line = await runInExample('up', '--detach', '--ready-json', ...ports, ...quickGroups)
    const { bootstrap = '', registry = '' } = JSON.parse(line) as typeof ready
    const env = { ...place.env, KAFKA_BOOTSTRAP_SERVERS: bootstrap, SCHEMA_REGISTRY_URL: registry }
    const billing = start(process.execPath, ['main.mjs'], { cwd, env })
    onTestFinished(billing.stop)
    expect(await billing.firstLine).toBe('Billed A-1: 900 cents')
    expect(await runInExample('browse', 'invoices')).toMatch(/totalCents\W+900/)
  })
})

describe('what users of a release have written', () => {
  let commands: CommandWords
  let tools: Frozen['tools']
  beforeAll(async () => {
    commands = { ...readFlagTables(brokerbench), ...(await kafkaCommandWords(brokerbench)) }
    tools = await toolInputs(brokerbench, ready['bootstrap'] ?? '')
  })
  const narrowed = (before: Frozen['tools'], now: Frozen['tools']) =>
    Object.entries(before).flatMap(([name, input]) => narrowings(input, now[name], name))

  describe.for(releases())('$name', release => {
    it('its commands have all their actions and flags', () => {
      expect(lostWords(release.commands, commands)).toEqual([])
    })

    it('its MCP tools take all their inputs', () => {
      // Releases ignored an argument that a tool does not have, and so gave a wrong result, such as a record without its headers.
      const isUnknownArgument = (narrowing: string) => /^\w+ has a tighter additionalProperties$/.test(narrowing)
      expect(narrowed(release.tools, tools).filter(it => !isUnknownArgument(it))).toEqual([])
    })

    const openApi = join(release.folder, 'openapi.yaml')
    if (existsSync(openApi))
      it('its HTTP calls take all their inputs, and keep their results and error statuses', () => {
        expect(findHttpBreaks(readFileSync(openApi, 'utf8'), generateOpenApi())).toEqual([])
      })

    if (release.examples.length > 0)
      it('its examples and suites compile, and its exports keep their types', () => {
        // One example declares a variable without a type, which strict compilers have always refused.
        const errors = typeErrors.filter(error => error.startsWith(`scripts/${release.name}/`) && !/TS70(05|34)/.test(error))
        expect(errors).toEqual([])
      })
  })
})

describe('the programs of a release', () => {
  let results: Record<string, unknown>
  beforeAll(async () => {
    results = await runResultPrograms(brokerbench)
  })

  it.for(releases().filter(it => it.results !== undefined))('give the results that they gave on $name', release => {
    const differences = Object.entries(resultDifferences[release.name] ?? {})
    const expected = { ...release.results, ...Object.fromEntries(differences.map(([name, { now }]) => [name, now])) }
    expect(Object.fromEntries(Object.keys(expected).map(name => [name, results[name]]))).toEqual(expected)
    for (const [name, { now }] of differences) expect(release.results?.[name] ?? now, `${name} must differ`).not.toEqual(now)
  })
})

// `programs.test.ts` has its secured directory, and the data of earlier releases.
describe('what the newest release has stored', () =>
  storedDataOpens(project, releases().at(-1) as Release, () => process.execPath))

describe('a package that was installed without its build', () => {
  const unbuilt = userProject()
  beforeAll(() => {
    cpSync(brokerbench.folder, unbuilt.brokerbench.folder, {
      recursive: true,
      filter: path => path !== join(brokerbench.folder, 'out'),
    })
    return unbuilt.remove
  })
  const advice = /Brokerbench was installed without its build.*npm pack/s

  it.for(['serve', 'topics'])('says what to do when the command %s runs', async name => {
    await expect(runCommand(unbuilt.brokerbench, [name])).rejects.toThrow(advice)
  })

  it.for([
    "import { startCluster } from 'brokerbench'",
    "import { Producer } from 'brokerbench/client'",
    "require('brokerbench')",
    "require('brokerbench/client')",
  ])('says what to do at %s', async code => {
    const file = unbuilt.write(code.startsWith('import') ? 'use.mjs' : 'use.cjs', code)
    await expect(run(process.execPath, [file], unbuilt.place)).rejects.toThrow(advice)
  })
})
