// Runs several suites at the same time. A suite's output is kept in a file, so that outputs do not mix, and is printed only if it fails.
import { spawn } from 'node:child_process'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { stripVTControlCharacters } from 'node:util'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { countsOf, describeSuite } from './outcomes.mjs'
import { chooseNextSuite } from './scheduling.mjs'

const running = new Set()

/**
 * Builds the app and runs the suites on this many cores, in this order as far as they fit. Those that need neither the build nor any of
 * the `requirements` start at once. Resolves with the name of each suite, and either its outcome and duration or the reason why it could
 * not run; `onResult` gets the same as soon as it is known. Rejects if the build fails.
 */
export async function runSuites(suites, { cores, requirements, say, onResult }) {
  const results = new Map()
  const waiting = new Set(suites)
  const started = new Map()
  const track = (job, promise) =>
    started.set(
      job,
      promise.then(() => started.delete(job)),
    )
  let found
  const ready = requirements.then(value => (found = value))
  const start = async suite => {
    const missing = suite.needs.map(need => found[need]).find(need => need.reason)
    results.set(suite, {
      name: suite.name,
      ...(missing ?? (await runSuite(suite, found, { say, isTerminal: process.stdout.isTTY }))),
    })
    onResult(results.get(suite))
  }
  const buildJob = {}
  const canStart = ({ needs, needsBuild = true }) =>
    (found !== undefined || needs.length === 0) && !(needsBuild && started.has(buildJob))
  if (suites.some(({ needsBuild = true }) => needsBuild)) track(buildJob, build())
  // On a machine that has everything the search ends sooner than this, and the order is kept.
  await Promise.race([Promise.all([ready, started.get(buildJob)]), delay(3_000)])
  while (waiting.size + started.size > 0) {
    const next = chooseNextSuite([...waiting].filter(canStart), [...started.keys()], cores)
    if (next === undefined) await Promise.race([...started.values(), ...(found === undefined ? [ready] : [])])
    else {
      waiting.delete(next)
      track(next, start(next))
    }
  }
  return suites.map(suite => results.get(suite))
}

async function build() {
  if ((await node(['test/setup/build.mjs'], 'inherit')) !== 0) throw new Error('The tests cannot run without the build.')
}

export async function runSuite(suite, found, { say, isTerminal }) {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-suite-'))
  const path = join(folder, 'output')
  const output = openSync(path, 'w')
  const startedAt = performance.now()
  if (isTerminal) say(`${suite.name} …`)
  try {
    const outcome = await suite.run(output, found)
    const result = { outcome, seconds: (performance.now() - startedAt) / 1000 }
    say(describeSuite({ name: suite.name, ...result }))
    if (countsOf(outcome).failed > 0) {
      const text = readFileSync(path, 'utf8')
      // Some tools colour their output even with FORCE_COLOR=0.
      say(isTerminal ? text : stripVTControlCharacters(text))
    }
    return result
  } finally {
    closeSync(output)
    rmSync(folder, { recursive: true, force: true })
  }
}

/** Runs a Node script of the project and writes its output to the open file. Resolves with its exit status. */
export function node(args, output, env = {}) {
  return new Promise(resolve => {
    const child = spawn(process.execPath, args, {
      cwd: projectFolder,
      stdio: ['ignore', output, output],
      env: { ...process.env, FORCE_COLOR: process.stdout.isTTY ? '1' : '0', ...env },
    })
    running.add(child)
    const done = status => {
      running.delete(child)
      resolve(status ?? 1)
    }
    child.once('error', () => done(1))
    child.once('exit', done)
  })
}

export function endSuiteProcesses() {
  for (const child of running) child.kill()
}
