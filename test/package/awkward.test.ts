// Compares what the checkout's build and each release make of awkward data: `npx vitest run --project package awkward`.
import { beforeAll, describe, expect, it } from 'vitest'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { runAwkwardPrograms, type AwkwardResults } from '../helpers/releases/awkward-programs.ts'
import { compareResults, formatChanges } from '../helpers/releases/compare-results.ts'
import { releases } from '../helpers/releases/frozen.ts'
import { awkwardDifferences } from '../helpers/releases/result-differences.ts'

const recordings = releases().flatMap(({ name, awkward }) => (awkward === undefined ? [] : [{ name, recorded: awkward }]))

let today: AwkwardResults
beforeAll(async () => {
  today = await runAwkwardPrograms({ folder: projectFolder, node: process.execPath, env: process.env })
})

describe.for(recordings)('awkward data, compared with $name', recording => {
  const next = recordings[recordings.indexOf(recording) + 1]?.recorded
  const compare = () => compareResults({ ...recording, next, today, listed: awkwardDifferences[recording.name] ?? [] })

  it('has no unexplained differences', () => {
    const { unexplained } = compare()
    if (unexplained.length > 0) expect.fail(`Fix these, or list them in result-differences.ts:\n${formatChanges(unexplained)}`)
  })

  it('has every listed difference', () => {
    expect(compare().obsolete).toEqual([])
  })

  // No release has recorded these rows yet. After listing one, run the test with `--update`, and review the file.
  if (next === undefined)
    it('has the reviewed results where it differs', async () => {
      await expect(formatChanges(compare().explained)).toMatchFileSnapshot('../helpers/releases/awkward-changes.txt')
    })
})

it('every program is recorded for the newest release', () => {
  const listCommands = (results: AwkwardResults) => new Set(Object.keys(results).map(name => name.replace(/: [^:]+$/, '')))
  expect(listCommands(today)).toEqual(listCommands(recordings.at(-1)?.recorded ?? {}))
})
