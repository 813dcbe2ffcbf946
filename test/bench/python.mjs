// Builds and installs the wheel, and times its pytest fixture.
import { execFileSync } from 'node:child_process'
import { installWheel } from '../helpers/releases/installed-wheel.mjs'
import { findMedians, repeat } from '../helpers/benchmarks/measure.mjs'

export const prepare = run => installWheel(run.scratch, text => process.stdout.write(`${text}\n`))
export const parts = { fixture }

/** The first round fills V8's code cache and is not counted. */
async function fixture(run, { python, env }) {
  const args = ['-B', '-m', 'pytest', '-qs', '-p', 'no:cacheprovider', 'python_wheel.py']
  const [, ...rounds] = await repeat(run.scale(7) + 1, () => {
    const output = execFileSync(python, args, { cwd: import.meta.dirname, env, encoding: 'utf8' })
    return JSON.parse(output.split('\n')[0])
  })
  return findMedians(rounds)
}
