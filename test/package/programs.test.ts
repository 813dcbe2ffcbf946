// The package as the newest npm installs it, with everything that needs a process of its own. Each program runs once, and the programs are
// spread over the versions of Node.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { readScenario } from '../../src-main/chaos/scenarios/read-scenario.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { findNode } from '../setup/requirements.mjs'
import { examplesIn } from '../helpers/project/documentation.ts'
import { npm, run, runCommand, serve, start } from '../helpers/releases/programs.ts'
import { allScripts, suiteScripts, transpile } from '../helpers/releases/compile.ts'
import { readFiles, releases } from '../helpers/releases/frozen.ts'
import { describeOnNode, distinct, programsRun, testFiles } from '../helpers/releases/node-versions.ts'
import { runScenario } from '../helpers/releases/scenario-sample.ts'
import { securedDataOpens, storedDataOpens } from '../helpers/releases/stored-data.ts'
import { typedProgram } from './typed-program.ts'
import { installWithNpm, userProject } from '../helpers/releases/user-project.ts'

const project = userProject()
const { place } = project

/** These would be a third of all development packages, so they are installed only here. */
const toolVersions = ['jest@30.5.2', 'npm@12.2.3', 'typescript@5.9.3']
const toolsFolder = join(projectFolder, 'node_modules', '.cache', 'package-tools', toolVersions.join('_'))
const tool = (path: string) => join(toolsFolder, 'node_modules', path)

async function installTools(): Promise<void> {
  // npm writes this file last.
  if (existsSync(tool('.package-lock.json'))) return
  mkdirSync(toolsFolder, { recursive: true })
  const options = ['--prefix', '.', '--prefer-offline', '--no-audit', '--no-fund', '--ignore-scripts']
  await npm(['install', ...options, ...toolVersions], toolsFolder)
}

const newestNode = findNode(26, text => process.stderr.write(`${text}\n`)).path
/** npm 12 does not run on Node 20. Without a newer Node, the machine's npm installs the package for the other tests. */
function newestNpm(args: readonly string[], cwd: string): Promise<string> {
  if (newestNode === undefined) return npm(args, cwd)
  const env = { ...process.env, PATH: `${dirname(newestNode)}${delimiter}${process.env['PATH']}` }
  return run(newestNode, [tool('npm/bin/npm-cli.js'), ...args], { cwd, env })
}

const examples = distinct(allScripts())
const todays = examples.filter(({ path }) => path.startsWith('scripts/today/'))
const earlier = examples.filter(script => !todays.includes(script))

beforeAll(installTools)
beforeAll(async () => {
  await installWithNpm(project, newestNpm)
  transpile(project, [...examples, ...releases().flatMap(suiteScripts)])
  project.write('serving.mjs', serving)
})
afterAll(project.remove)

describeOnNode(26, 'npm 12', () => {
  it('installs the command from the packed file', async () => {
    expect(await newestNpm(['exec', '--no', '--', 'brokerbench', '--help'], project.folder)).toContain('brokerbench <command>')
  })
})

it('TypeScript 5 with "module": "commonjs", which ignores "exports", finds the types of both entries', async () => {
  const options = '--noEmit --strict --skipLibCheck --module commonjs --target es2022 --lib es2022 --types node'.split(' ')
  const file = project.write('commonjs/use.ts', typedProgram)
  expect(await run(process.execPath, [tool('typescript/bin/tsc'), ...options, file], place)).toBe('')
})

describeOnNode(20, "the programs of today's manual", node => programsRun(project, todays, node))
describeOnNode(24, 'the programs that only earlier manuals have', node => programsRun(project, earlier, node))

describeOnNode(26, 'the suites of releases', node => {
  const suites = distinct(releases().flatMap(suiteScripts)).filter(({ path }) => path.endsWith('.test'))
  it.for(suites.map(({ path }) => path))('%s', async path => {
    expect(await run(node(), [`${path}.mjs`], place)).toMatch(/pass [1-9].*fail 0/s)
  })
})

// `package.test.ts` has the data of the newest release.
describeOnNode(22, 'what earlier releases have stored', node => {
  for (const release of releases().slice(0, -1)) storedDataOpens(project, release, node)
})

describeOnNode(20, 'a data directory that is in use', node => {
  it('is locked for the newest Node too', async context => {
    if (newestNode === undefined) return context.skip('Node 26 is not on this machine')
    const args = ['--data', join(project.folder, 'locked'), '--no-ui']
    onTestFinished((await serve({ ...project.brokerbench, node: node() }, args)).stop)
    const second = serve({ ...project.brokerbench, node: newestNode }, args).then(({ stop }) => stop())
    await expect(second).rejects.toThrow('is in use by another Brokerbench')
  })
})

describe('secured directories', () => {
  for (const release of releases()) securedDataOpens(project, release)
})

describe('scenario files', () => {
  const files = releases().flatMap(({ name, folder, verdict }) =>
    Object.entries(readFiles(join(folder, 'scenarios'))).map(([file, code]) => ({ name, folder, verdict, file, code })),
  )

  it.for(distinct(files))('$file of $name is read without a mistake', ({ code }) => {
    expect(readScenario(code)).toMatchObject({ scenario: expect.anything(), problems: [] })
  })

  const judged = files.filter(({ file, verdict }) => file === verdict?.file)
  it.for(distinct(judged))('$file of $name passes --check and runs to the same verdict', async ({ folder, file, verdict }) => {
    await runCommand(project.brokerbench, ['scenario', join(folder, 'scenarios', file), '--check'])
    expect(await runScenario(project.brokerbench, folder, file)).toEqual(verdict)
  })
})

const forV8 = ['--expose-gc', '--max-old-space-size=1024']
const withOptions = (NODE_OPTIONS: string) => ({ ...place, env: { ...place.env, NODE_OPTIONS } })
const serving = "console.log((await (await import('brokerbench')).startCluster()).bootstrap)"

/** Starts a script that only starts a cluster. It must still run when a second one, begun later, has served and stopped. */
const withHelperScript = `
  const { spawn } = process.getBuiltinModule('node:child_process')
  const printed = child => new Promise(resolve => child.stdout.once('data', resolve))
  test('a script that a test starts keeps its cluster', async () => {
    const script = spawn(process.execPath, ['serving.mjs'])
    await printed(script)
    const later = spawn(process.execPath, ['serving.mjs'])
    await printed(later)
    const status = script.exitCode
    for (const child of [script, later]) child.kill()
    if (status !== null) throw new Error('the script has ended by itself')
  }, 100_000)`

/** Writes each version of an example file into a folder of its own. Returns their paths. */
const writeTestFiles = (folder: string, example: string): string[] =>
  testFiles(example).map(({ owner, code }) => project.write(`${folder}/${owner}.${example}`, code))

describeOnNode(26, 'node:test with options for V8', node => {
  it('passes the test files of all manuals, and keeps the cluster of a helper script', async () => {
    writeTestFiles('node', 'orders.node.test.mjs')
    project.write('node/helper.test.mjs', `import { test } from 'node:test'\n${withHelperScript}`)
    const output = await run(node(), [...forV8, '--test', 'node/*.test.mjs'], withOptions('--stack-trace-limit=20'))
    expect(output).toMatch(/pass [1-9].*fail 0/s)
  })
})

describeOnNode(24, 'Vitest with options for V8', node => {
  async function runVitest(pool: string): Promise<string> {
    const vitest = join(project.folder, 'node_modules', 'vitest', 'vitest.mjs')
    const options = ['--dir', pool, '--pool', pool, '--maxWorkers=1', '--hookTimeout=100000', '--testTimeout=100000']
    return await run(node(), [...forV8, vitest, 'run', ...options], withOptions('--max-old-space-size=1024'))
  }

  it('passes the test files of all manuals in threads', async () => {
    writeTestFiles('threads', 'orders.vitest.test.mjs')
    expect(await runVitest('threads')).toMatch(/Test Files +\d+ passed/)
  })

  it('passes the examples of all manuals in forks, and keeps the cluster of a helper script', async () => {
    const forVitest = examples.filter(({ code }) => code.includes("'vitest'"))
    for (const [index, { code }] of forVitest.entries()) project.write(`forks/manual-${index}.test.ts`, code)
    project.write('forks/helper.test.mjs', `import { test } from 'vitest'\n${withHelperScript}`)
    expect(await runVitest('forks')).toMatch(/Test Files +\d+ passed/)
  })
})

describeOnNode(22, 'Jest with options for V8', node => {
  it('passes the test files of all manuals, and keeps the cluster of a helper script', async () => {
    const files = writeTestFiles('jest', 'orders.jest.test.cjs')
    project.write('jest/helper.test.cjs', withHelperScript)
    const options = ['--runInBand', '--json', '--testTimeout=100000', '--transform={}', '--roots', 'jest']
    const output = await run(node(), [...forV8, tool('jest/bin/jest.js'), ...options], place)
    expect(JSON.parse(output)).toMatchObject({ success: true, numPassedTests: 2 * files.length + 1 })
  })
})

// The oldest and the newest version of Node differ in which options a thread accepts, and in how node:test can be recognised.
for (const major of [20, 26])
  describeOnNode(major, 'a cluster', node => {
    it('starts in a CommonJS script with options for V8 on the command line', async () => {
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
      expect(await run(node(), [...forV8, '--input-type', 'commonjs', '-e', script], place)).toBe('orders\n')
    })

    it('starts in a script with --input-type in NODE_OPTIONS', async () => {
      const { firstLine, stop } = start(node(), ['-e', serving], withOptions('--input-type=module --max-old-space-size=1024'))
      onTestFinished(stop)
      expect(await firstLine).toMatch(/^127\.0\.0\.1:\d+$/)
    })

    it('that a set-up file never stops lets node:test end', async () => {
      const file = project.write('short.test.mjs', "import { test } from 'node:test'\ntest('passes', () => {})")
      expect(await run(node(), [...forV8, '--import', './serving.mjs', '--test', file], place)).toMatch(/pass 1/)
    })
  })

it('the examples in Python compile', async context => {
  if (spawnSync('python3', ['--version']).error !== undefined) context.skip('there is no python3 on this machine')
  const found = examplesIn(projectFolder, 'python')
  expect(found).not.toEqual([])
  for (const { code } of found) {
    project.write('python/example.py', code)
    await run('python3', ['-m', 'py_compile', 'example.py'], { cwd: join(project.folder, 'python') })
  }
})
