import { it } from 'vitest'
import { startScenario } from '../../helpers/app/scenario-command.ts'
import { pathOf } from './matrix.ts'

const commands = ['--reset', 'rm -f rows.txt', '--result', 'cat rows.txt']

it.concurrent.for([
  ['correct', 0, /^Compared 400 lines .* \(without column 1\)/],
  ['accept-first', 1, /^\d+ of 400 lines .* missing or changed, first for orders-\d at offset/],
] as const)('a sink in a share group, with random ids: %s has the status %i', async ([variant, status, evidence], context) => {
  const sink = [process.execPath, pathOf('share-sink.mjs'), variant]
  const run = startScenario(context, 'crash-after-commit', [...commands, '--', ...sink])
  context.expect(await run.status, run.stderr()).toBe(status)
  context.expect(run.report().expectations[0]?.evidence).toMatch(evidence)
})
