// Builds and installs the wheel, times its pytest fixture, and counts what many concurrent starts leave behind.
import { execFileSync } from 'node:child_process'
import { readdirSync, statSync } from 'node:fs'
import { installWheel } from '../python/installed-wheel.mjs'
import { findMedians, prefixLabels, repeat } from './measure.mjs'

export const prepare = run => installWheel(run.scratch, text => process.stdout.write(`${text}\n`))
export const parts = { fixture, starts }

/** Returns the figures that python_wheel.py prints as its first line. */
function runPython({ python, env }, args) {
  const output = execFileSync(python, ['-B', ...args], { cwd: import.meta.dirname, env, encoding: 'utf8' })
  return JSON.parse(output.split('\n')[0])
}

async function fixture(run, installation) {
  const args = ['-m', 'pytest', '-qs', '-p', 'no:cacheprovider', 'python_wheel.py']
  const [first, ...later] = await repeat(run.scale(7) + 1, () => runPython(installation, args))
  return {
    ...findMedians(later),
    ...prefixLabels('first run after installing', first),
    'size of the wheel, MB': statSync(installation.wheel).size / 1e6,
  }
}

async function starts(run, installation) {
  const count = run.scale(500)
  const { failures } = runPython(installation, ['python_wheel.py', String(count)])
  const processes = execFileSync('ps', ['-A', '-ww', '-o', 'args'], { encoding: 'utf8' }).split('\n')
  const problems = {
    failures,
    'processes left': processes.filter(line => line.includes(run.scratch)).length,
    'files left': readdirSync(installation.temporary).length,
  }
  if (Object.values(problems).some(Boolean)) process.exitCode = 1
  return prefixLabels(`${count} starts`, problems)
}
