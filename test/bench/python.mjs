// `npm run bench:python [-- --starts 500] [-- --at-once 8]`: builds and installs the wheel, times its pytest fixture, and checks that
// many concurrent starts neither fail nor leave a process or file behind.
import { spawnSync } from 'node:child_process'
import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { installWheel } from '../python/installed-wheel.mjs'

const say = text => process.stdout.write(`${text}\n`)
const { values } = parseArgs({
  options: { starts: { type: 'string', default: '40' }, 'at-once': { type: 'string', default: '8' } },
})
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
try {
  const { wheel, python, temporary, env } = installWheel(folder, say)
  const run = args => spawnSync(python, ['-B', ...args], { cwd: import.meta.dirname, env, stdio: 'inherit' }).status === 0
  say(`wheel: ${(statSync(wheel).size / 1e6).toFixed(1)} MB`)
  const hasPassed = run(['python_wheel.py', values.starts, values['at-once']])
  const files = readdirSync(temporary)
  const processes = listProcesses().filter(line => line.includes(folder))
  say([`left behind: ${files.length} files, ${processes.length} processes`, ...files, ...processes].join('\n'))
  process.exitCode = hasPassed && files.length + processes.length === 0 ? 0 : 1
} finally {
  rmSync(folder, { recursive: true, force: true })
}

function listProcesses() {
  const { status, stdout } = spawnSync('ps', ['-A', '-ww', '-o', 'pid,args'], { encoding: 'utf8' })
  if (status !== 0) throw new Error('Looking for leftover processes needs ps.')
  return stdout.split('\n')
}
