// `npm run fuzz:decoders -- --seconds 60 --seed N` runs every decoder on hostile bytes until the time is over. It reports values that hang or
// crash their process, and the next process continues after them. `--from NUMBER` starts at a value that was reported before.
import { spawn } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { ensureDependencies } from '../../src-main/setup/steps.mjs'
import { buildTool } from '../helpers/project/build-tool.mjs'

/** After this time on one value, it counts as endless. */
const stuckAfterMs = 20_000
const lookEveryMs = 500
const say = text => process.stdout.write(`${text}\n`)
const { values } = parseArgs({ options: { seconds: { type: 'string' }, seed: { type: 'string' }, from: { type: 'string' } } })
const seconds = wholeNumber('seconds', 60)
const seed = wholeNumber('seed', Math.floor(Math.random() * 1_000_000))
let next = wholeNumber('from', 0)
ensureDependencies(say)
const folder = mkdtempSync(join(tmpdir(), 'brokerbench-fuzz-'))
const note = join(folder, 'note')
let problems = 0
try {
  const program = await buildTool('test/fuzz/program.ts', folder, 'program.mjs')
  say(`seed ${seed}, for ${seconds} s`)
  const endsAt = performance.now() + seconds * 1_000
  const first = next
  while (performance.now() < endsAt) next = await tryFrom(program, endsAt)
  say(`${next - first} values tried, ${problems} problems`)
} finally {
  rmSync(folder, { recursive: true, force: true })
}
process.exitCode = problems === 0 ? 0 : 1

/** Runs one process until the time is over or a value stops it. Returns the next number. */
async function tryFrom(program, endsAt) {
  const child = spawn(process.execPath, ['--max-old-space-size=1024', program, String(seed), String(next), note], {
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  let complaint = ''
  child.stderr.on('data', text => (complaint = (complaint + String(text)).slice(0, 2_000)))
  child.stdout.on('data', text => {
    problems += String(text).split('\n').length - 1
    process.stdout.write(text)
  })
  let [at, sinceMs, isStuck] = [next, performance.now(), false]
  const timer = setInterval(() => {
    const nowMs = performance.now()
    if (numberNow() !== at) [at, sinceMs] = [numberNow(), nowMs]
    isStuck = nowMs - sinceMs > stuckAfterMs
    if (isStuck || nowMs > endsAt) child.kill('SIGKILL')
  }, lookEveryMs)
  await new Promise(resolve => child.once('close', resolve))
  clearInterval(timer)
  if (!existsSync(note)) throw new Error(`the program does not start: ${complaint}`)
  const last = numberNow()
  if (!isStuck && performance.now() > endsAt) return last
  problems += 1
  say(`value ${last} ${isStuck ? 'does not come to an end' : 'took its process down'}: --seed ${seed} --from ${last}`)
  return last + 1
}

function numberNow() {
  try {
    return Number(readFileSync(note, 'utf8')) || next
  } catch {
    return next
  }
}

function wholeNumber(name, usual) {
  const value = values[name] === undefined ? usual : Number(values[name])
  if (Number.isSafeInteger(value) && value >= 0) return value
  say(`--${name} takes a whole number`)
  process.exit(2)
}
