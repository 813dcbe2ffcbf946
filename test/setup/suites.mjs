// The ways to run a suite, with one worker. Each prints to the open file `output`, and resolves with an outcome as `outcomes.mjs` describes it.
import { spawn } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { checkedOutcome, outcomeOfCheck, outcomeOfPlaywright } from './outcomes.mjs'
import { node } from './run-suites.mjs'

/** A script that passes or fails as a whole: the type check, the linter, the fuzzer. */
export async function runCheck([file, ...args], output) {
  const startedAt = performance.now()
  const status = await node([join(projectFolder, file), ...args], output)
  return outcomeOfCheck(file, status, (performance.now() - startedAt) / 1000)
}

export function runVitest(projects, output, env) {
  return withTemporaryFile(async report => {
    const tool = join(projectFolder, 'node_modules', 'vitest', 'vitest.mjs')
    const reporters = ['--reporter=minimal', '--reporter=./test/setup/vitest-report.mjs']
    const args = ['run', '--maxWorkers=1', '--silent=passed-only', ...reporters, ...projects.map(name => `--project=${name}`)]
    const status = await node([tool, ...args], output, { ...env, BROKERBENCH_REPORT: report })
    return checkedOutcome(readReport(report), status)
  })
}

export function runPlaywright({ shardName, files, output, env }) {
  return withTemporaryFile(async report => {
    const tool = join(projectFolder, 'node_modules', '@playwright', 'test', 'cli.js')
    const config = join(projectFolder, 'test', 'e2e', 'playwright.config.ts')
    // Playwright empties its output folder when it starts, so each shard has its own.
    const results = join('test-results', shardName.replaceAll(/\W+/g, '-'))
    const args = ['test', '--config', config, '--workers=1', '--reporter=list,json', '--output', results]
    const status = await node([tool, ...args, ...files], output, { ...env, PLAYWRIGHT_JSON_OUTPUT_NAME: report })
    const result = readReport(report)
    return checkedOutcome(result && outcomeOfPlaywright(result), status)
  })
}

/** Starts a virtual display for the window tests. Resolves with its DISPLAY and a function that ends it. */
export function startDisplay(xvfbPath) {
  return new Promise((resolve, reject) => {
    const server = spawn(xvfbPath, ['-displayfd', '3', '-screen', '0', '1600x1000x24', '-nolisten', 'tcp'], {
      stdio: ['ignore', 'ignore', 'ignore', 'pipe'],
    })
    server.once('error', reject)
    server.once('exit', code => reject(new Error(`Xvfb ended with status ${code}`)))
    server.stdio[3].once('data', number => resolve({ display: `:${String(number).trim()}`, stop: () => server.kill() }))
  })
}

/** Calls `run` with the variable that limits Vitest to these files. As arguments, they could exceed the length limit of Windows. */
export function withTestList(tests, run) {
  return withTemporaryFile(path => {
    writeFileSync(path, JSON.stringify(tests))
    return run({ BROKERBENCH_TEST_LIST: path })
  })
}

async function withTemporaryFile(use) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-report-'))
  try {
    return await use(join(folder, 'data.json'))
  } finally {
    rmSync(folder, { recursive: true, force: true })
  }
}

function readReport(path) {
  try {
    return JSON.parse(readFileSync(path, 'utf8'))
  } catch {
    return undefined
  }
}
