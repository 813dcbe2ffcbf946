// A reporter for Vitest. Unlike its JSON reporter, it has the time that a file takes to load, and the reason why a test was skipped.
import { writeFileSync } from 'node:fs'
import { stripVTControlCharacters } from 'node:util'

export default class Report {
  onTestRunEnd(modules, errors) {
    const report = { files: modules.map(fileOf), errors: errors.map(error => error.message) }
    writeFileSync(process.env.BROKERBENCH_REPORT, JSON.stringify(report))
  }
}

function fileOf(module) {
  const { collectDuration, duration } = module.diagnostic()
  const suites = [module, ...module.children.allSuites()]
  return {
    path: module.relativeModuleId,
    seconds: (collectDuration + duration) / 1000,
    errors: suites.flatMap(suite => suite.errors()).map(error => error.message),
    tests: [...module.children.allTests()].map(testOf),
  }
}

function testOf(test) {
  const { state, errors = [], note } = test.result()
  const remark = state === 'failed' ? errors.map(describeError).join(' ') : note
  return { name: test.fullName, state, remark, seconds: (test.diagnostic()?.duration ?? 0) / 1000 }
}

/** The message abbreviates objects, as in `{ status: 0, …(2) }`, so the changed lines of the diff follow it. */
const describeError = ({ message, diff = '' }) =>
  [message, ...(stripVTControlCharacters(diff).match(/^[+-] .*/gm) ?? [])].join(' ')
