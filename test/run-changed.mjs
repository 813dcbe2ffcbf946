// `npm run test:changed`, `test:watch` and `coverage`: the tests of the changed files.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join, relative, resolve } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { ensureDependencies, fail, projectFolder, requireNode } from '../src-main/setup/steps.mjs'
import { describeUncoveredLines, parseChangedLines } from './setup/changed-lines.mjs'
import { findRequirements } from './setup/find-requirements.mjs'
import { runGit } from './setup/git.mjs'
import { ImportGraph } from './setup/import-graph.mjs'
import { describeOmittedTests, listAllTests, listQuickTests, needsBuild, selectTests } from './setup/select-tests.mjs'
import { withTestList } from './setup/suites.mjs'

const usage = `Usage: npm run test:changed|test:watch|coverage -- [--since COMMIT] [--list|--omitted] [PATH…]

Selects the quick tests that import an uncommitted change, and the tests of its feature, page or command.
  --since COMMIT  also the changes since this branch left COMMIT
  --list          print the test files instead of running them
  --omitted       print the related test files that would not run
  PATH…           these files or folders instead of the changes`
const pollMs = 500
const say = text => process.stdout.write(`${text}\n`)
const chooseReporter = withoutTerminal => `--reporter=${process.stdout.isTTY ? 'dot' : withoutTerminal}`
const listGitPaths = (command, ...args) => (runGit(command, '-z', ...args) ?? '').split('\0').filter(Boolean)

requireNode()
const { values: options, positionals } = parseOptions()
const base = runGit('merge-base', 'HEAD', options.since) ?? fail(`Git finds no commit "${options.since}" in ${projectFolder}.`)
ensureDependencies(say)
if (options.help) say(usage)
else if (options.list) for (const test of selectTests(listChanges(), listAllTests()).selected) say(test)
else if (options.omitted) printOmittedTests()
else if (options.watch) await watch()
else if (options.coverage) await reportCoverage(listChanges())
else process.exitCode = await testChanges(listChanges())

function parseOptions() {
  const flag = { type: 'boolean' }
  const since = { type: 'string', default: 'HEAD' }
  try {
    return parseArgs({
      allowPositionals: true,
      options: { since, list: flag, omitted: flag, watch: flag, coverage: flag, help: flag },
    })
  } catch (error) {
    return fail(`${error.message.split('. ')[0]}.\n\n${usage}`)
  }
}

function listChanges() {
  if (positionals.length > 0) return positionals.flatMap(expandPath)
  return [
    ...listGitPaths('diff', '--name-only', '--no-renames', base),
    ...listGitPaths('ls-files', '--others', '--exclude-standard'),
  ]
}

function expandPath(path) {
  // npm runs scripts in the project's folder, wherever it was called.
  const absolute = resolve(process.env.INIT_CWD ?? '.', path)
  const files = listGitPaths('ls-files', '--cached', '--others', '--exclude-standard', '--', absolute)
  return files.length > 0 ? files : fail(`The project has no file or folder "${path}".`)
}

function printOmittedTests() {
  const { deferred, distant } = selectTests(listChanges(), listAllTests())
  for (const test of [...deferred, ...distant]) say(test)
}

async function testChanges(changed) {
  if (changed.length === 0) say('Nothing has changed. To include commits, pass `-- --since COMMIT`.')
  const { selected, untested, ...omitted } = selectTests(changed, listAllTests())
  const status = selected.length === 0 ? 0 : await runTests(selected)
  for (const path of untested) say(`No test was run for ${path}.`)
  for (const line of describeOmittedTests(omitted)) say(line)
  return status
}

/** Polls git, which already knows what to ignore, and reruns the tests of the files that were saved since the last run. */
async function watch() {
  const readChangedMs = path => statSync(join(projectFolder, path), { throwIfNoEntry: false })?.ctimeMs ?? 0
  const seen = new Map()
  let failing = []
  say('Watching for changes …')
  for (;;) {
    // Git no longer lists a file whose change was reverted.
    const paths = new Set([...seen.keys(), ...listChanges()])
    const saved = [...paths].filter(path => seen.get(path) !== readChangedMs(path))
    for (const path of saved) seen.set(path, readChangedMs(path))
    if (saved.length > 0) {
      // A failure must not disappear behind the green run of an unrelated file.
      const changed = [...new Set([...saved, ...failing])]
      failing = (await testChanges(changed)) === 0 ? [] : changed
      say('Watching for changes …')
    }
    await delay(pollMs)
  }
}

async function reportCoverage(changed) {
  const isSource = path => /^(broker-core|src-main|src-renderer)\/.*(?<!\.d)\.(tsx?|mjs)$/.test(path)
  const sources = changed.filter(path => isSource(path) && existsSync(join(projectFolder, path)))
  if (sources.length === 0) return say('No source file has changed. To include commits, pass `-- --since COMMIT`.')
  const tests = listQuickTests()
  const graph = new ImportGraph(tests)
  const dependents = graph.findDependents(sources)
  const importingTests = tests.filter(test => dependents.has(test))
  const untested = sources.filter(path => graph.findImporters(path).length === 0)
  const tested = sources.filter(path => !untested.includes(path))
  const coverage = tested.length === 0 ? new Map() : await measureCoverage(importingTests, tested)
  const findings = sources.flatMap(path => {
    if (!coverage.has(path)) return [`${path}: ${untested.includes(path) ? 'no quick test imports it' : 'not measured'}`]
    const diff = positionals.length > 0 ? '' : runGit('diff', '--no-color', '--no-ext-diff', '--unified=0', base, '--', path)
    // All lines count in a file that is new, or that was named.
    const changedLines = diff ? parseChangedLines(diff) : undefined
    return describeUncoveredLines(path, coverage.get(path), changedLines)
  })
  if (findings.length === 0) return say('The quick tests run every changed line.')
  say(`Changed lines with code that no quick test runs (child processes and browsers are not measured):\n${findings.join('\n')}`)
}

async function measureCoverage(tests, sources) {
  const folder = join(projectFolder, 'node_modules', '.cache', 'coverage')
  const report = join(folder, 'coverage-final.json')
  rmSync(report, { force: true })
  const settings = [
    'enabled',
    'reportOnFailure',
    'reporter=json',
    `reportsDirectory=${folder}`,
    ...sources.map(path => `include=${path}`),
  ]
  const status = await runTests(
    tests,
    settings.map(setting => `--coverage.${setting}`),
    { BROKERBENCH_TEST_SOURCES: '1' },
  )
  if (!existsSync(report)) fail('Coverage could not be measured; see the message above.')
  if (status !== 0) say('Some tests failed, so lines that they would have run may be listed too.')
  const files = Object.values(JSON.parse(readFileSync(report, 'utf8')))
  return new Map(files.map(file => [relative(projectFolder, file.path).replaceAll('\\', '/'), file]))
}

async function runTests(tests, args = [], env = {}) {
  if (tests.some(needsBuild) && (await runNode(['test/setup/build.mjs'])) !== 0) return 1
  const specs = tests.filter(test => test.endsWith('.spec.ts'))
  const others = tests.filter(test => !specs.includes(test))
  const status = others.length === 0 ? 0 : await runVitestFiles(others, args, env)
  return status !== 0 || specs.length === 0 ? status : await runBrowserSpecs(specs)
}

async function runBrowserSpecs(specs) {
  const { chromium } = await findRequirements(['chromium'])
  if (chromium.path === undefined) {
    say(`The browser specs cannot run: ${chromium.reason}`)
    return 1
  }
  const args = ['node_modules/@playwright/test/cli.js', 'test', '--config', 'test/e2e', chooseReporter('list'), ...specs]
  return await runNode(args, { CHROME_PATH: chromium.path })
}

async function runVitestFiles(tests, args, env) {
  const common = ['run', `--maxWorkers=${availableParallelism()}`, '--silent=passed-only', chooseReporter('minimal')]
  return await withTestList(tests, listEnv =>
    runNode(['node_modules/vitest/vitest.mjs', ...common, ...args], { ...env, ...listEnv }),
  )
}

async function runNode(args, env = {}) {
  const [status] = await once(
    spawn(process.execPath, args, { cwd: projectFolder, stdio: 'inherit', env: { ...process.env, ...env } }),
    'exit',
  )
  return status ?? 1
}
