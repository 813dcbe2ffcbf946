import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { toPythonVersion } from '../../packaging/python/wheel.mjs'
import { run } from '../helpers/releases/programs.ts'
import { createExampleError, isRetired, requireUpgradeSteps } from '../helpers/releases/breaks.ts'
import { findChangedExamples, readDocumentedExamples, readDocumentedFacts } from '../helpers/releases/documented.ts'
import { type Example, findPageExamples } from '../helpers/project/documentation.ts'
import { projectFolder } from '../helpers/project/source-files.ts'
import { installWheel, type InstalledWheel } from '../helpers/releases/installed-wheel.mjs'
import { findPythonBreaks, readPythonApi } from '../helpers/releases/python-api.ts'

const config = join('packaging', 'python', 'pyproject.toml')
let folder: string
let installed: InstalledWheel

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'brokerbench-wheel-'))
  installed = installWheel(folder, console.log)
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

/** Resolves with the output of `python -m …`, and fails the test with it unless the status is 0. */
async function runModule(python: string, args: readonly string[], env = {}): Promise<string> {
  const child = spawn(python, ['-B', '-m', ...args], { cwd: projectFolder, env: { ...installed.env, ...env } })
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', text => (output += text))
  const [status] = await once(child, 'close')
  expect(status, output).toBe(0)
  return output
}

async function runPytest(file: string, env = {}): Promise<void> {
  const options = ['-q', '-p', 'no:cacheprovider', '-W', 'error', '--basetemp', join(folder, 'pytest files')]
  const output = await runModule(installed.python, ['pytest', ...options, join('test', 'python', file)], env)
  expect(output).toMatch(/^\d+ passed in /m)
  expect(readdirSync(installed.temporary)).toEqual([])
}

it('has the version of the npm package, and installs the CLI', () => {
  const { version } = JSON.parse(readFileSync(join(projectFolder, 'package.json'), 'utf8')) as { version: string }
  expect(basename(installed.wheel)).toContain(`brokerbench-${toPythonVersion(version)}-py3-none-`)
  expect(spawnSync('node', ['--version'], { env: installed.env }).error).toMatchObject({ code: 'ENOENT' })
  expect(spawnSync('brokerbench', ['--version'], { env: installed.env, encoding: 'utf8' }).stdout).toBe(`${version}\n`)
})

it('passes ruff', async () => {
  const paths = ['--no-cache', '--config', config, 'packaging/python', 'test/python', 'test/bench/python_wheel.py']
  await runModule(installed.tools, ['ruff', 'check', ...paths])
  await runModule(installed.tools, ['ruff', 'format', '--diff', ...paths])
})

it('passes mypy --strict', async () => {
  const cache = join(projectFolder, 'node_modules', '.cache', 'mypy')
  await runModule(installed.tools, ['mypy', '--config-file', config, '--cache-dir', cache, 'packaging/python/brokerbench'])
})

it.each(['test_cluster.py', 'test_manual.py', 'test_plugin.py', 'test_waits.py'])('passes %s', file => runPytest(file))

it('passes test_bad_conditions.py', async ({ skip }) => {
  skip(process.platform === 'win32', 'Windows has no fork')
  await runPytest('test_bad_conditions.py', { INSTALLED_NODE: process.execPath })
})

it('passes test_mounts.py', async ({ skip }) => {
  skip(spawnSync('unshare', ['--mount', 'true']).status !== 0, 'mounting a directory needs root on Linux')
  await runPytest('test_mounts.py', { SYSTEM_PATH: process.env['PATH'] })
})

describe('the latest release', () => {
  it('keeps its documented names, parameters, defaults, fixtures and pytest options', async () => {
    const api = await readPythonApi(installed)
    requireUpgradeSteps(findPythonBreaks(readDocumentedFacts('python'), api), api.join('\n'))
  })

  // test_manual.py runs today's examples.
  const released = readDocumentedExamples().python
  const changed = findChangedExamples(released, findPageExamples(projectFolder, 'testing-python', 'python'))
  if (changed.length > 0)
    it('keeps its examples working', () =>
      runExamples(released.filter(({ name }) => !isRetired(name))).catch((error: unknown) => {
        throw createExampleError(
          changed.map(({ name }) => name),
          error,
        )
      }))
})

async function runExamples(examples: readonly Example[]): Promise<void> {
  const options = { cwd: mkdtempSync(join(folder, 'examples ')), env: installed.env }
  // The first line of each example names its file.
  for (const { code } of examples) writeFileSync(join(options.cwd, code.slice('# '.length, code.indexOf('\n'))), code)
  const testCount = examples.flatMap(({ code }) => code.match(/^def test_/gm) ?? []).length
  if (testCount > 0)
    expect(await run(installed.python, ['-m', 'pytest', '-q'], options)).toMatch(new RegExp(`^${testCount} passed`, 'm'))
  if (existsSync(join(options.cwd, 'script.py')))
    expect((await run(installed.python, ['script.py'], options)).trim()).toBe("b'hello'")
}
