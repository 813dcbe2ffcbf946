// Installs what is missing, runs a tier (see CONTRIBUTING.md), and ends with what failed or did not run, and with one line of
// counts. `--list` prints the names of the suites as JSON, for a CI that gives each its own job.
import { mkdirSync, writeFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { ensureDependencies, fail, projectFolder, requireNode } from '../src-main/setup/steps.mjs'
import { findChanges, findUnaffectedTests } from './setup/ci-selection.mjs'
import { runGit } from './setup/git.mjs'
import { ImportGraph } from './setup/import-graph.mjs'
import { PassedSuites } from './setup/passed-suites.mjs'
import { closingLines, countsLine, formatFileTimes } from './setup/outcomes.mjs'
import { findRequirements } from './setup/find-requirements.mjs'
import { endSuiteProcesses, runSuites } from './setup/run-suites.mjs'
import { listAllTests, nameBySuite } from './setup/select-tests.mjs'
import { suitesByTier } from './setup/suite-list.mjs'

const say = text => process.stdout.write(`${text}\n`)
const startedAt = performance.now()
const words = process.argv.slice(2)
const tiersByFlag = { '--check': 'check', '--extended': 'extended', '--ci': 'ci', '--full': 'all', '--search': 'search' }
const flags = [...Object.keys(tiersByFlag), '--strict', '--list', '--resume']
const tier = tiersByFlag[words.findLast(word => word in tiersByFlag)] ?? 'quick'
const chosen = words.filter(word => !word.startsWith('--'))
const isResumed = words.includes('--resume')
const isStrict = words.includes('--strict') || process.env.CI === 'true'
// The suites inherit this. See test/helpers/project/bulk.ts.
if (tier === 'all') process.env.BULK_CASES = 'all'

requireNode()
const unknownFlag = words.find(word => word.startsWith('-') && !flags.includes(word))
if (unknownFlag !== undefined) fail(`There is no option "${unknownFlag}". Give names of suites, or any of: ${flags.join(', ')}.`)
if (tier === 'ci' && isResumed) fail('CI cannot be resumed, because its choice of tests changes with each edit.')
const tests = listAllTests()
const changes = tier === 'ci' && chosen.length === 0 ? findChanges(projectFolder) : undefined
const leftOut = changes === undefined ? [] : findUnaffectedTests(tests, changes.paths, new ImportGraph(tests))
const wanted = chosenSuites(suitesByTier[tier](tests.filter(test => !leftOut.includes(test))))
if (words.includes('--list')) {
  say(JSON.stringify(listNames(wanted)))
  process.exit(0)
}
if (changes !== undefined) {
  const age = runGit('rev-list', '--count', `${changes.base}..HEAD`)
  say(
    `Choosing slow tests for the ${age} commits since ${changes.base}. If a later one has passed CI, name it in .ci/last-passed.`,
  )
}
ensureDependencies(say)
// Repeating single suites after a fix keeps the record of the others.
const passed = new PassedSuites(join(projectFolder, 'node_modules', '.cache', `passed-suites-${tier}.json`), {
  resume: isResumed || chosen.length > 0,
})
const revision = runGit('describe', '--always', '--dirty') ?? 'an unknown revision'
const passedEarlier = isResumed ? wanted.filter(({ name }) => passed.findRevision(name) !== undefined) : []
const remaining = wanted.filter(suite => !passedEarlier.includes(suite))
process.once('exit', endSuiteProcesses)
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.once(signal, () => process.exit(1))

const results = await runSuites(remaining, {
  cores: availableParallelism(),
  // Downloads mostly wait for the network, so they overlap with the build and the first suites.
  requirements: findRequirements([...new Set(remaining.flatMap(suite => suite.needs))]),
  say,
  onResult: result => passed.record(result, revision),
}).catch(error => fail(error.message))
mkdirSync(join(projectFolder, 'test-results'), { recursive: true })
writeFileSync(join(projectFolder, 'test-results', `times-${tier}.tsv`), formatFileTimes(results))
const { lines, total } = closingLines(results, isStrict)
for (const line of remaining.length > 0 ? lines : ['Every suite has already passed.']) say(line)
for (const { name } of passedEarlier) say(`not repeated: ${name}: it passed on ${passed.findRevision(name)}; this is ${revision}`)
if (leftOut.length > 0) say(`No change since ${changes.base} affects these slow tests, which test:extended and test:full run.`)
for (const line of nameBySuite(leftOut)) say(`left out: ${line}`)
const minutes = ((performance.now() - startedAt) / 60_000).toFixed(1)
say(
  `This took ${minutes} minutes.${tier === 'quick' ? ' `npm run check` has the static checks, and `npm run test:extended` the longer tests.' : ''}`,
)
say(countsLine(total))
// Exiting at once would cut off the closing lines if the output is a pipe with a slow reader.
process.stdout.write('', () => process.exit(total.failed === 0 ? 0 : 1))

function chosenSuites(suites) {
  const names = listNames(suites)
  const unknown = chosen.find(name => !names.includes(name))
  if (unknown !== undefined) fail(describeMissingSuite(unknown, names))
  return suites.filter(suite => chosen.length === 0 || chosen.includes(withoutShard(suite.name)))
}

function describeMissingSuite(name, names) {
  const commands = { check: 'npm run check', quick: 'npm test', extended: 'npm run test:extended', all: 'npm run test:full' }
  const other = Object.keys(commands).find(it => listNames(suitesByTier[it](tests)).includes(name))
  if (other !== undefined) return `The suite "${name}" is in another tier. Run \`${commands[other]} -- ${name}\`.`
  return `There is no suite "${name}". The suites are: ${names.join(', ')}.`
}

function listNames(suites) {
  return [...new Set(suites.map(suite => withoutShard(suite.name)))]
}

function withoutShard(name) {
  return name.split(' ')[0]
}
