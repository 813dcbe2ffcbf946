import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { contract } from '../../src-main/contract/contract.ts'
import type * as flagTables from '../../src-main/setup/flags.mjs'
import { freePorts } from '../helpers/free-ports.ts'
import { commandOf, run, serve, start } from './programs.ts'
import { compile, writeTypeChecks } from './releases/compile.ts'
import { releases, type CommandWords, type Frozen } from './releases/frozen.ts'
import { contractInputs, kafkaCommandWords, lostWords, toolInputs } from './releases/interfaces.ts'
import { narrowings } from './releases/narrowings.ts'
import { allScripts, describeOnNode, programsRun, storedDataOpens } from './releases/on-node.ts'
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

const typedProgram = `import { startCluster } from 'brokerbench'
  import { type AcknowledgeType, Consumer, deserializers, Producer, RecordDeserializationError, ShareConsumer } from 'brokerbench/client'
  const consumer = new Consumer({ 'bootstrap.servers': 'a:1', 'value.deserializer': deserializers.integer })
  export const sum = async (): Promise<number> => (await consumer.poll()).reduce((all, { value }) => all + (value ?? 0), 0)
  export const address = async (): Promise<string> => (await startCluster()).bootstrap
  const worker = new ShareConsumer({ 'bootstrap.servers': 'a:1', 'group.id': 'g', 'value.deserializer': deserializers.integer })
  export const tries = async (): Promise<number[]> => (await worker.poll()).map(it => it.deliveryCount + (it.value ?? 0))
  export const end = (error: unknown, type: AcknowledgeType) => error instanceof RecordDeserializationError && worker.acknowledge(error.record, type)
  // @ts-expect-error -- because it is a setting of the group
  new ShareConsumer({ 'bootstrap.servers': 'a:1', 'group.id': 'g', 'auto.offset.reset': 'earliest' })
  // @ts-expect-error -- because linger.ms is a number
  new Producer({ 'bootstrap.servers': 'a:1', 'linger.ms': true })`

let typeErrors: readonly string[]
beforeAll(async () => {
  await installByLinks(project)
  const modules = ['scripts/today/use.mts', 'scripts/today/use.cts']
  for (const file of modules) project.write(file, typedProgram)
  const checks = await Promise.all(releases().map(release => writeTypeChecks(project, release)))
  typeErrors = compile(project, allScripts(), [...modules, ...checks.flat()])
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
    expect(licenses('renderer')).toMatch(/^## react - .+\(MIT\)$/m)
  })

  it('serves a cluster with the browser workbench, and opens another cluster', async () => {
    const ready = JSON.parse(await firstLineOf('serve', '--ephemeral', '--ready-json', '--brokers', '1')) as Record<
      string,
      string
    >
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

  it('has types for both kinds of module, with which the examples of the manual compile', () => {
    const ofReleases = releases().map(({ name }) => `scripts/${name}/`)
    expect(typeErrors.filter(error => !ofReleases.some(folder => error.startsWith(folder)))).toEqual([])
  })
})

describe('what users of a release have written', () => {
  let commands: CommandWords
  let tools: Frozen['tools']
  beforeAll(async () => {
    commands = { ...(await ownCommandWords()), ...(await kafkaCommandWords(brokerbench)) }
    const { ready, stop } = await serve(brokerbench, ['--ephemeral', '--no-ui'])
    tools = await toolInputs(brokerbench, ready.bootstrap).finally(stop)
  })
  const narrowed = (before: Frozen['tools'], now: Frozen['tools']) =>
    Object.entries(before).flatMap(([name, input]) => narrowings(input, now[name], name))

  describe.for(releases())('$name', release => {
    it('its commands have all their actions and flags', () => {
      expect(lostWords(release.commands, commands)).toEqual([])
    })

    it('the calls of its contract and its MCP tools take all their inputs', () => {
      expect(narrowed(release.contract, contractInputs(contract))).toEqual([])
      expect(narrowed(release.tools, tools)).toEqual([])
    })

    if (release.examples.length > 0)
      it('its examples compile, and its exports keep their types', () => {
        // One example declares a variable without a type, which strict compilers have always refused.
        const errors = typeErrors.filter(error => error.startsWith(`scripts/${release.name}/`) && !/TS70(05|34)/.test(error))
        expect(errors).toEqual([])
      })
  })
})

describe('what a release has stored', () => storedDataOpens(project, () => process.execPath))

/** From the tables that the installed package parses its flags with. */
async function ownCommandWords(): Promise<CommandWords> {
  const path = join(brokerbench.folder, 'src-main', 'setup', 'flags.mjs')
  const { ownCommands, windowCommand } = (await import(pathToFileURL(path).href)) as typeof flagTables
  const wordsOf = ({ flags, unused }: flagTables.OwnCommand) =>
    Object.entries({ ...flags, ...unused }).map(([name, { value }]) => `--${name}${value === undefined ? '' : ' VALUE'}`)
  const words = Object.entries(ownCommands).map(([name, own]) => [name, wordsOf(own)])
  return { ...Object.fromEntries(words), window: Object.keys(windowCommand.flags).map(name => `--${name}`) }
}

/** The oldest version that is supported, and the newest with long-term support. `package.full.test.ts` has those between. */
for (const major of [20, 26])
  describeOnNode(major, 'the programs of the manual, today and in every release,', node => {
    programsRun(project, node)

    it('a CommonJS script with options for V8, on the command line of Node', async () => {
      const script = `const { Admin, ShareConsumer } = require('brokerbench/client')
        require('brokerbench').startCluster({ topics: ['orders'] }).then(async cluster => {
          const admin = new Admin({ 'bootstrap.servers': cluster.bootstrap })
          const worker = new ShareConsumer({ 'bootstrap.servers': cluster.bootstrap, 'group.id': 'packers' })
          worker.subscribe(await admin.listTopics())
          await worker.poll(0)
          console.log(String(worker.subscription()))
          await worker.close()
          await admin.close()
          await cluster.stop()
        })`
      const options = ['--expose-gc', '--max-old-space-size=512', '--input-type', 'commonjs']
      expect(await run(node(), [...options, '-e', script], place)).toBe('orders\n')
    })
  })
