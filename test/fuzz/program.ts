import { openSync, writeSync } from 'node:fs'
import { hostileValue } from '../helpers/checks/decoders/hostile-values.ts'
import { inWords, tryValue } from '../helpers/checks/decoders/try-value.ts'

/** Tries values one after another until it is stopped: `node program.mjs SEED FIRST NOTE-FILE`. */
const [seed, first] = process.argv.slice(2, 4).map(Number) as [number, number]
const note = openSync(process.argv[4] ?? '', 'w')
/** The limit of processor time for one value. No decoder needs a tenth of it for 64 KiB. */
const slowMs = 2_000

for (let number = first; ; number += 1) {
  // Written at once, so that the parent process knows where this one stopped.
  writeSync(note, String(number).padEnd(12), 0)
  const value = hostileValue(seed, number)
  const before = process.cpuUsage()
  report(number, () => tryValue(value))
  const { user, system } = process.cpuUsage(before)
  if (user + system > slowMs * 1_000) report(number, () => fail(`it took ${Math.round((user + system) / 1_000)} ms`))
}

function report(number: number, work: () => void): void {
  try {
    work()
  } catch (error) {
    process.stdout.write(`value ${number}: ${(error as Error).message}; ${inWords(hostileValue(seed, number)).slice(0, 2_000)}\n`)
    process.exitCode = 1
  }
}

function fail(message: string): never {
  throw new Error(message)
}
