// The packed package, end to end.
import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../helpers/system/free-ports.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { createExampleError } from '../helpers/releases/breaks.ts'
import { commandOf, run, runCommand, start } from '../helpers/releases/programs.ts'
import { checkTypes, releasedScripts, todaysScripts } from './compile.ts'
import { typedProgram } from './typed-program.ts'
import { installByLinks, userProject } from './user-project.ts'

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
  typeErrors = checkTypes(project, [...todaysScripts(), ...releasedScripts()], modules)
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
    expect(typeErrors.filter(error => !error.startsWith('scripts/released/'))).toEqual([])
  })

  it('has types with which the examples of the latest release compile', () => {
    const errors = typeErrors.filter(error => error.startsWith('scripts/released/'))
    const names = releasedScripts().flatMap(({ name, path }) => (errors.some(it => it.startsWith(`${path}.`)) ? [name] : []))
    if (errors.length > 0) throw createExampleError(names, errors.join('\n'))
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
