// Turns what the test runners report into the lines of a run. An outcome is
// { files: [{ path, seconds, errors, tests: [{ name, state, remark }] }], errors }, where `errors` happened outside of any test.
import { stripVTControlCharacters } from 'node:util'

const slowestCount = 3
const lineMax = 500

/** A check that passes or fails as a whole, such as the linter. */
export const outcomeOfCheck = (path, status, seconds) => ({
  files: [
    {
      path,
      seconds,
      errors: [],
      tests: [{ name: 'the whole check', state: status === 0 ? 'passed' : 'failed', remark: `it ended with status ${status}` }],
    },
  ],
  errors: [],
})

export const outcomeOfPlaywright = report => ({
  files: report.suites.map(suite => {
    const tests = specsOf(suite).map(testOfSpec)
    return { path: `test/e2e/${suite.file}`, seconds: sum(tests.map(test => test.seconds)), errors: [], tests }
  }),
  errors: report.errors.map(error => error.message),
})

const specsOf = ({ specs = [], suites = [] }) => [...specs, ...suites.flatMap(specsOf)]

function testOfSpec({ title, line, tests: [{ status, results, annotations }] }) {
  const state = { expected: 'passed', skipped: 'skipped' }[status] ?? 'failed'
  const messages = results.flatMap(result => result.errors).map(error => error.message)
  const remark = state === 'failed' ? messages.join(' ') : annotations.find(it => it.type === 'skip')?.description
  return { name: `line ${line}: ${title}`, state, remark, seconds: sum(results.map(result => result.duration)) / 1000 }
}

/** A runner that fails without naming a failed test, or that finds no test, has not passed. */
export function checkedOutcome(outcome, status) {
  if (outcome === undefined) return { files: [], errors: ['it left no report'] }
  if (failuresOf(outcome).length > 0) return outcome
  if (status !== 0) return { ...outcome, errors: [`it ended with status ${status}: see its output`] }
  return outcome.files.some(file => file.tests.length > 0) ? outcome : { ...outcome, errors: ['it found no tests'] }
}

export function countsOf(outcome) {
  const tests = outcome.files.flatMap(file => file.tests)
  return {
    passed: tests.filter(test => test.state === 'passed').length,
    failed: failuresOf(outcome).length,
    skipped: tests.filter(didNotRun).length,
  }
}

export const countsLine = ({ passed, failed, skipped }) => `${passed} passed, ${failed} failed, ${skipped} skipped`

/**
 * Each of `suites` has a `name`, and either an `outcome` with its `seconds`, or the `reason` why it could not run. If the run `isStrict`,
 * such a suite counts as a failure unless it `isOptional`, and otherwise as skipped.
 */
export function closingLines(suites, isStrict) {
  const ran = suites.filter(suite => suite.outcome !== undefined)
  const absent = suites.filter(suite => suite.outcome === undefined)
  const failed = absent.filter(suite => isStrict && !suite.isOptional).length
  const total = { passed: 0, failed, skipped: absent.length - failed }
  for (const { outcome } of ran) for (const [key, count] of Object.entries(countsOf(outcome))) total[key] += count
  const lines = [
    ...ran.flatMap(({ name, outcome }) => failuresOf(outcome).map(failure => `failed: ${name}: ${failure}`)),
    ...ran.flatMap(({ name, outcome }) => outcome.files.flatMap(skipsOf).map(skip => `did not run: ${name}: ${skip}`)),
    ...absent.map(({ name, reason }) => `did not run: ${name}: ${reason}`),
  ]
  return { lines, total }
}

/** A suite's counts, time and slowest files, in one line. */
export function describeSuite({ name, outcome, seconds }) {
  const summary = `${name}: ${countsLine(countsOf(outcome))}, ${seconds.toFixed(1)} s`
  if (outcome.files.length < 2) return summary
  const slowest = outcome.files.toSorted((a, b) => b.seconds - a.seconds).slice(0, slowestCount)
  return `${summary} (slowest: ${slowest.map(file => `${file.path} ${file.seconds.toFixed(1)} s`).join(', ')})`
}

/** The seconds, suite and path of every file, as tab-separated lines with the slowest first. */
export function formatFileTimes(suites) {
  return suites
    .flatMap(({ name, outcome }) => outcome?.files.map(file => ({ ...file, suite: name })) ?? [])
    .sort((a, b) => b.seconds - a.seconds)
    .map(({ seconds, suite, path }) => `${seconds.toFixed(1)}\t${suite}\t${path}\n`)
    .join('')
}

function failuresOf({ files, errors }) {
  const ofFile = ({ path, errors, tests }) => [
    ...errors.map(error => `${path}: ${beginning(error)}`),
    ...tests.filter(test => test.state === 'failed').map(test => `${path}: ${test.name}: ${beginning(test.remark)}`),
  ]
  return [...files.flatMap(ofFile), ...errors.map(beginning)]
}

const didNotRun = test => test.state !== 'passed' && test.state !== 'failed'

/** One line for all tests of a file that were skipped for the same reason. */
function skipsOf({ path, tests }) {
  const skipped = tests.filter(didNotRun)
  return [...new Set(skipped.map(test => test.remark))].map(reason => {
    const [first, ...others] = skipped.filter(test => test.remark === reason)
    return `${path}: ${first.name}${others.length > 0 ? ` and ${others.length} more` : ''}${reason ? `: ${reason}` : ''}`
  })
}

/** The message on one line, without the stack. */
const beginning = (text = '') =>
  stripVTControlCharacters(text)
    .replaceAll(/^\s+at .*$/gm, '')
    .replaceAll(/\s+/g, ' ')
    .slice(0, lineMax)

const sum = numbers => numbers.reduce((total, number) => total + number, 0)
