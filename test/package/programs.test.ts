// The package as the newest npm installs it, with everything that needs a process of its own. Each program runs once, and the programs are
// spread over the versions of Node.
import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { findNode } from '../setup/requirements.mjs'
import { examplesIn } from '../helpers/project/documentation.ts'
import { npm, run, serve, start } from '../helpers/releases/programs.ts'
import { findChangedExamples, readDocumentedExamples } from '../helpers/releases/documented.ts'
import { readFiles } from '../helpers/releases/frozen.ts'
import { releasedScripts, type Script, todaysScripts, transpile } from './compile.ts'
import { describeOnNode, explainFailure, programsRun } from './node-versions.ts'
import { typedProgram } from './typed-program.ts'
import { installWithNpm, userProject } from './user-project.ts'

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

const examples = [...todaysScripts(), ...releasedScripts()]

beforeAll(installTools)
beforeAll(async () => {
  await installWithNpm(project, newestNpm)
  transpile(project, examples)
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

describeOnNode(20, 'the programs of the manual', node => programsRun(project, examples, node))

describeOnNode(20, 'a data directory that is in use', node => {
  it('is locked for the newest Node too', async context => {
    if (newestNode === undefined) return context.skip('Node 26 is not on this machine')
    const args = ['--data', join(project.folder, 'locked'), '--no-ui']
    onTestFinished((await serve({ ...project.brokerbench, node: node() }, args)).stop)
    const second = serve({ ...project.brokerbench, node: newestNode }, args).then(({ stop }) => stop())
    await expect(second).rejects.toThrow('is in use by another Brokerbench')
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

/** Writes a test file that the manual offers to copy, and the latest release's version if that differs. */
function writeTestFiles(folder: string, name: string): Script[] {
  const today = { name, code: readFiles(join(projectFolder, 'test', 'package', 'examples'))[name] ?? '' }
  const released = findChangedExamples(readDocumentedExamples().testFiles, [today]).filter(file => file.name === name)
  const files = [
    { ...today, path: `${folder}/today.${name}` },
    ...released.map(it => ({ ...it, path: `${folder}/released.${name}` })),
  ]
  for (const { path, code } of files) project.write(path, code)
  return files
}

describeOnNode(26, 'node:test with options for V8', node => {
  it("passes the manual's test file, and keeps the cluster of a helper script", async () => {
    const files = writeTestFiles('node', 'orders.node.test.mjs')
    project.write('node/helper.test.mjs', `import { test } from 'node:test'\n${withHelperScript}`)
    const running = run(node(), [...forV8, '--test', 'node/*.test.mjs'], withOptions('--stack-trace-limit=20'))
    expect(await running.catch(explainFailure(files))).toContain(`pass ${2 * files.length + 1}`)
  })
})

describeOnNode(24, 'Vitest with options for V8', node => {
  async function runVitest(pool: string): Promise<string> {
    const vitest = join(project.folder, 'node_modules', 'vitest', 'vitest.mjs')
    const options = ['--dir', pool, '--pool', pool, '--maxWorkers=1', '--hookTimeout=100000', '--testTimeout=100000']
    return await run(node(), [...forV8, vitest, 'run', ...options], withOptions('--max-old-space-size=1024'))
  }

  it("passes the manual's test file in threads", async () => {
    const files = writeTestFiles('threads', 'orders.vitest.test.mjs')
    expect(await runVitest('threads').catch(explainFailure(files))).toMatch(/Test Files +\d+ passed/)
  })

  it("passes the manual's examples in forks, and keeps the cluster of a helper script", async () => {
    const forVitest = examples.filter(({ code }) => code.includes("'vitest'"))
    for (const { path, code } of forVitest) project.write(`forks/${path}.test.ts`, code)
    project.write('forks/helper.test.mjs', `import { test } from 'vitest'\n${withHelperScript}`)
    expect(await runVitest('forks').catch(explainFailure(forVitest))).toMatch(/Test Files +\d+ passed/)
  })
})

describeOnNode(22, 'Jest with options for V8', node => {
  it("passes the manual's test file, and keeps the cluster of a helper script", async () => {
    const files = writeTestFiles('jest', 'orders.jest.test.cjs')
    project.write('jest/helper.test.cjs', withHelperScript)
    const options = ['--runInBand', '--json', '--testTimeout=100000', '--transform={}', '--roots', 'jest']
    const output = await run(node(), [...forV8, tool('jest/bin/jest.js'), ...options], place).catch(explainFailure(files))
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
