// Prints how the diagnosis scores on the corpus. The README describes the options.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { recordingNames } from './application.ts'
import { brokenApplications } from './broken.ts'
import { healthyApplications } from './healthy.ts'
import { acceptedOutcomes, describeFinding, describeSighting, findProblems, judge, type Outcome } from './judge.ts'
import { recordApplications } from './recorder/record.ts'
import { readRecording, storedRecordings } from './recording.ts'
import { replay, type ReplayResult } from './replay/replay.ts'

const flag = { type: 'boolean' } as const
const { values: options, positionals: names } = parseArgs({
  options: { record: flag, live: flag, verbose: flag },
  allowPositionals: true,
})
const print = (line: string) => process.stdout.write(`${line}\n`)

const known = [...healthyApplications, ...brokenApplications].map(it => it.name)
const unknown = names.find(name => !known.includes(name))
if (unknown !== undefined) {
  print(`There is no application "${unknown}". Choose from: ${known.join(', ')}`)
  process.exit(2)
}
const isSelected = ({ name }: { readonly name: string }) => names.length === 0 || names.includes(name)
const healthy = healthyApplications.filter(isSelected)
const broken = brokenApplications.filter(isSelected)
const folder = options.live ? mkdtempSync(join(tmpdir(), 'brokerbench-recordings-')) : storedRecordings

function printDetails({ sightings, last }: ReplayResult): void {
  if (!options.verbose) return
  for (const sighting of sightings) print(`    ${describeSighting(sighting)}`)
  for (const it of last)
    print(`    at the end: ${describeFinding(it)} Fix: ${it.cure} ${it.lines.map(line => line.text).join(' ')}`)
}

async function scoreHealthy(): Promise<boolean> {
  const recordings = healthy.flatMap(recordingNames)
  let clean = 0
  for (const name of recordings) {
    const result = await replay(readRecording(folder, name))
    const problems = findProblems(result)
    if (problems.length === 0) clean += 1
    print(`${name.padEnd(32)}${problems.length === 0 ? 'no problems' : `FALSE PROBLEMS\n    ${problems.join('\n    ')}`}`)
    printDetails(result)
  }
  print(`Healthy: ${clean} of ${recordings.length} recordings have no problem at any time.\n`)
  return clean === recordings.length
}

async function scoreBroken(): Promise<boolean> {
  const outcomes: Record<'last' | 'single', Outcome[]> = { last: [], single: [] }
  let isAsExpected = true
  print(`${''.padEnd(32)}every second  single call   top finding`)
  for (const application of broken) {
    const result = await replay(readRecording(folder, application.name))
    const columns = (['last', 'single'] as const).map(call => {
      const outcome = judge(application, result, call)
      outcomes[call].push(outcome)
      isAsExpected &&= acceptedOutcomes(application).includes(outcome)
      return outcome.padEnd(14)
    })
    const [top] = result.last
    print(`${application.name.padEnd(32)}${columns.join('')}${top === undefined ? '-' : `${top.level} ${top.id}`}`)
    printDetails(result)
  }
  const summarize = (all: readonly Outcome[]) =>
    (['explained', 'missed', 'wrong'] as const).map(outcome => `${all.filter(it => it === outcome).length} ${outcome}`).join(', ')
  print(`Broken: ${summarize(outcomes.last)}. With a single call: ${summarize(outcomes.single)}.`)
  return isAsExpected
}

const isRecorded = !(options.record || options.live) || (await recordApplications([...healthy, ...broken], folder))
const hasPassed = isRecorded && [await scoreHealthy(), await scoreBroken()].every(Boolean)
if (options.live && hasPassed) rmSync(folder, { recursive: true })
else if (options.live) print(`The new recordings are in ${folder}`)
process.exit(hasPassed ? 0 : 1)
