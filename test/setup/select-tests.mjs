// @ts-check
// Chooses test files by what they import, and by the contract calls and commands that they run.
import { readdirSync } from 'node:fs'
import { join, posix } from 'node:path'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { findCommandTests, programs } from './command-tests.mjs'
import { ImportGraph } from './import-graph.mjs'
import { findSubjects, isInput } from './slow-tests.mjs'
import { findTestFolder, testFolders } from './test-folders.mjs'

/** Every test runs with these, and with what Vitest's configuration imports. */
const runnerInput = /^(package-lock\.json|(.*\/)?tsconfig[^/]*\.json)$/
const vitestConfig = 'vitest.config.ts'
const uiFolder = 'src-renderer/'
/** Beyond the quick tier, the suites whose tests of a changed command are selected. They need no JVM or other runtime. */
const commandSuites = ['virtual-time', 'integration', 'interop']
/** These need neither the build nor real time, so they are selected like quick tests. */
const replayedSuites = ['simulation', 'corpus']
const readsSeed = /from 'fast-check'$|process\.env\W+(PROPERTY_SEED|CRASH_SEEDS|QUORUM_SEEDS)\b/m
const brokerFolder = 'broker-core/broker/'
const productFile = /^(broker-core|src-main|src-renderer)\//
/** The files between a contract call and the feature that serves it. */
const callLayer = /^src-main\/(api\/(direct|handlers|planners|workers)\/|contract\/calls\/|.*(-handlers|\/consumer-lab)\.ts$)/
const callDefinition = /^\s+(?:async )?\*?'(\w+\.\w+)'[(:]/gm
/** A call's name as an argument, or at the end of a URL. */
const callUse = /['/](\w+\.\w+)['`]/g

export const listQuickTests = () => listTests(testFolders.filter(({ tier }) => tier === 'quick'))

/** The test files of every tier, including Playwright's. */
export const listAllTests = () => [...listTests(testFolders), ...listFiles('e2e').filter(path => path.endsWith('.spec.ts'))]

/** @param {string} folder Relative to `test`. */
const listFiles = folder =>
  readdirSync(join(projectFolder, 'test', folder), { recursive: true, encoding: 'utf8' }).map(
    path => `test/${folder}/${path.replaceAll('\\', '/')}`,
  )

/** @param {typeof testFolders} folders */
function listTests(folders) {
  return folders.flatMap(suite =>
    listFiles(suite.folder).filter(path => /\.test\.tsx?$/.test(path) && findTestFolder(path) === suite),
  )
}

/** @param {string} test */
export const findSuite = test => findTestFolder(test)?.name ?? test.split('/')[2] ?? ''

/**
 * Tests start the UI and the programs from the build, so no import leads to them.
 * @param {readonly string[]} tests
 */
export const createGraph = tests => new ImportGraph([...tests, vitestConfig, `${uiFolder}main.tsx`, ...programs.values()])

/**
 * @typedef {object} Selection
 * @property {string[]} selected
 * @property {string[]} deferred Related tests that are too slow to be selected.
 * @property {string[]} distant The other tests that load a change, or may start the built app that contains it.
 * @property {string[]} untested Changed files that select no test.
 */

/**
 * @param {readonly string[]} changed
 * @param {readonly string[]} tests
 * @returns {Selection}
 */
export function selectTests(changed, tests, graph = createGraph(tests)) {
  const candidates = tests.map(toCandidate)
  const uses = readUses(graph)
  const found = { selected: new Set(), deferred: new Set(), distant: new Set() }
  const untested = new Set(changed)
  for (const path of changed) {
    const classify = createClassifier(path, tests, graph, uses)
    for (const candidate of candidates) {
      const kind = classify(candidate)
      if (kind !== undefined) found[kind].add(candidate.test)
      if (kind === 'selected') untested.delete(path)
    }
  }
  const omitted = tests.filter(test => !found.selected.has(test))
  return {
    selected: [...found.selected],
    deferred: omitted.filter(test => found.deferred.has(test)),
    distant: omitted.filter(test => found.distant.has(test) && !found.deferred.has(test)),
    untested: [...untested],
  }
}

/** @param {string} test */
const toCandidate = test => ({
  test,
  suite: findSuite(test),
  isQuick: findTestFolder(test)?.tier === 'quick' || replayedSuites.includes(findSuite(test)),
  mayStartApp: needsBuild(test),
})

/**
 * @param {string} path A changed file.
 * @param {readonly string[]} tests
 * @param {ImportGraph} graph
 * @param {ReturnType<typeof readUses>} uses
 * @returns {(candidate: ReturnType<typeof toCandidate>) => 'selected' | 'deferred' | 'distant' | undefined}
 */
function createClassifier(path, tests, graph, uses) {
  const dependents = graph.findDependents([path, ...findReaders(path, tests, graph)])
  const affectsAll = runnerInput.test(path) || graph.findDependents([path]).has(vitestConfig)
  const isProduct = productFile.test(path) && !path.endsWith('.md')
  const isTestCode = path.startsWith('test/')
  const featureTests = isProduct ? findFeatureTests(path, graph, uses) : dependents
  const commandTests = findCommandTests(path, graph)
  const isUi = isProduct && path.startsWith(uiFolder)
  const pageSpecs = isUi ? findPageSpecs(path, tests, graph) : []
  const hasComponentTest = isUi && hasOwnComponentTest(path, graph)
  const isCli = path.startsWith('src-main/cli/')
  return ({ test, suite, isQuick, mayStartApp }) => {
    const isLoaded = affectsAll || dependents.has(test)
    if (pageSpecs.includes(test)) return hasComponentTest ? 'deferred' : 'selected'
    if (isUi && isLoaded && suite === 'components') return 'selected'
    if (commandTests.files.has(test) || (isCli && declaresCoverage(test, path, graph))) {
      const isCheap = isQuick || (commandSuites.includes(suite) && !commandTests.isShared)
      return isCheap ? 'selected' : 'deferred'
    }
    if (isLoaded && (isQuick || suite === 'components')) {
      const isCheap = isQuick && !mayStartApp
      return isCheap || affectsAll || isTestCode || graph.findImporters(path).includes(test) ? 'selected' : 'deferred'
    }
    if (suite === 'integration' && isProduct && findSubjects(test).length === 0 && graph.findImporters(path).includes(test))
      return 'selected'
    const isInApp = isProduct && (isUi ? test.startsWith('test/e2e/') : mayStartApp)
    if (!isLoaded && !isInApp) return undefined
    const isOfFeature = featureTests.has(test) || sharesBrokerSubject(path, test)
    if (isOfFeature) return suite === 'virtual-time' && (isProduct || isTestCode) ? 'selected' : 'deferred'
    if (isProduct && isInput(test, path)) return 'deferred'
    return isNamedAfterFolder(test, path) ? 'deferred' : 'distant'
  }
}

/**
 * A page's test loads other features through their tabs without rendering them, so a feature's own test must import one of its files.
 * @param {string} path A file of the UI.
 * @param {ImportGraph} graph
 */
function hasOwnComponentTest(path, graph) {
  const folder = /^src-renderer\/features\/[^/]+\//.exec(path)?.[0] ?? uiFolder
  const users = graph.findDependents([path], file => file.startsWith(folder) || file.startsWith('test/'))
  return [...users].some(file => findSuite(file) === 'components')
}

/**
 * @param {string} test
 * @param {string} path
 * @param {ImportGraph} graph
 */
export const declaresCoverage = (test, path, graph) =>
  listCoveredPaths(graph.getText(test)).some(prefix => path.startsWith(prefix))

/**
 * @param {string} spec
 * @param {string} path
 */
const isNamedAfterFolder = (spec, path) => path.includes(`/${posix.basename(spec, '.spec.ts')}/`)

/**
 * Returns the browser specs of the pages that use a file of the UI. A spec imports nothing of its page, so it is named after the page's
 * folder, or declares what it covers.
 * @param {string} path
 * @param {readonly string[]} tests
 * @param {ImportGraph} graph
 */
function findPageSpecs(path, tests, graph) {
  // The shell imports every page.
  const users = [...graph.findDependents([path], file => file.startsWith(uiFolder) && !file.startsWith(`${uiFolder}app/`))]
  return tests
    .filter(test => findSuite(test) === 'browser')
    .filter(spec => users.some(file => isNamedAfterFolder(spec, file) || declaresCoverage(spec, file, graph)))
}

/**
 * Tests reach a broker through its protocol, so only names can tell. Words are compared by their beginnings, which relates
 * `decisions/reassign.ts` to `reassignment-changes.test.ts`.
 * @param {string} path
 * @param {string} test
 */
function sharesBrokerSubject(path, test) {
  /** @param {string} name */
  const listStems = name => (name.replace(/\..*/, '').match(/[a-z]{4,}/g) ?? []).map(word => word.slice(0, 5))
  if (!path.startsWith(brokerFolder)) return false
  const stems = listStems(path.slice(brokerFolder.length))
  return listStems(posix.basename(test)).some(stem => stems.includes(stem))
}

/**
 * Returns what each test and test helper uses besides its imports.
 * @param {ImportGraph} graph
 */
function readUses(graph) {
  return graph
    .listFiles()
    .filter(file => file.startsWith('test/'))
    .map(file => {
      const text = graph.getText(file)
      return { file, calls: [...text.matchAll(callUse)].map(([, name = '']) => name), covered: listCoveredPaths(text) }
    })
}

/**
 * A test that starts a cluster loads most of the product, so loading a file says little. A file's *feature* is the file and whatever
 * depends on it within its top-level folder, such as `src-main/admin`. A test of the feature imports a part of it directly, makes a contract call
 * whose handler does, or declares that it covers the file.
 * @param {string} path
 * @param {ImportGraph} graph
 * @param {ReturnType<typeof readUses>} uses
 * @returns {Set<string>} May also contain files that are not tests.
 */
function findFeatureTests(path, graph, uses) {
  // Each layer of the brokers counts separately, or every change would lead through their wiring to the same tests.
  const folder = `${path.split('/', path.startsWith(brokerFolder) ? 3 : 2).join('/')}/`
  const feature = callLayer.test(path) ? new Set([path]) : graph.findDependents([path], importer => importer.startsWith(folder))
  const calls = new Set()
  for (const file of feature) {
    const defined = listDefinedCalls(file, graph)
    for (const name of defined) calls.add(name)
    // Handler files import each other, so going beyond the nearest would lead to most of the contract.
    if (defined.length > 0) continue
    for (const importer of graph.findImporters(file)) if (callLayer.test(importer)) feature.add(importer)
  }
  const users = uses.filter(it => it.calls.some(name => calls.has(name)) || it.covered.some(prefix => path.startsWith(prefix)))
  return new Set([...[...feature].flatMap(file => graph.findImporters(file)), ...graph.findDependents(users.map(it => it.file))])
}

/**
 * Returns the contract calls that a file declares or handles.
 * @param {string} path
 * @param {ImportGraph} graph
 */
export const listDefinedCalls = (path, graph) =>
  callLayer.test(path) ? [...graph.getText(path).matchAll(callDefinition)].map(([, name = '']) => name) : []

/**
 * Neither imports nor calls lead to code that runs in the background, in a broker or in a browser. A test names such files or folders in lines of
 * the form `// Covers: PATH PATH…`.
 * @param {string} text
 */
export const listCoveredPaths = text => [...text.matchAll(/^\/\/ Covers: (.+)/gm)].flatMap(([, paths = '']) => paths.split(' '))

/**
 * Names the deferred tests in a line per suite. The distant ones are only counted, because there are usually hundreds.
 * @param {Pick<Selection, 'deferred' | 'distant'>} selection
 * @returns {string[]}
 */
export function describeOmittedTests({ deferred, distant }) {
  const lines = nameBySuite(deferred).map(line => `  ${line}`)
  const counts = groupBySuite(distant).map(({ suite, files }) => `${suite} ${files.length}`)
  if (counts.length > 0) lines.push(`  Others that load the change or may start the app: ${counts.join(', ')}`)
  return lines.length === 0 ? [] : ['Related tests that were not run (`-- --omitted` prints every path):', ...lines]
}

/**
 * Returns lines such as `integration: copy, reset`.
 * @param {readonly string[]} tests
 */
export function nameBySuite(tests) {
  /** @param {string} test */
  const toName = test => posix.basename(test).replace(/\.(test|spec)\.tsx?$/, '')
  return groupBySuite(tests).map(({ suite, files }) => `${suite}: ${files.map(toName).join(', ')}`)
}

/** @param {readonly string[]} tests */
const groupBySuite = tests =>
  [...new Set(tests.map(findSuite))].map(suite => ({ suite, files: tests.filter(test => findSuite(test) === suite) }))

/**
 * A test in virtual time cannot wait for a real process, so it never starts the built app.
 * @param {string} test
 */
export const needsBuild = test => findSuite(test) !== 'virtual-time' && (findTestFolder(test)?.needsBuild ?? true)

/**
 * The manual, the fixtures and the scripts that tests start are not imported. A reader names the file or a folder above it, so this errs towards too many.
 * @param {string} path
 * @param {readonly string[]} tests
 * @param {ImportGraph} graph
 */
export function findReaders(path, tests, graph) {
  const fixture = /^test\/fixtures\/([^/.]+)/.exec(path)?.[1]
  if (fixture !== undefined) return graph.searchTestCode(text => /fixture/i.test(text) && text.includes(fixture))
  const isCode = /\.(tsx?|mjs)$/.test(path)
  if (isCode && (!path.startsWith('test/') || graph.getText(path) !== '')) return []
  const suite = isCode ? undefined : /^docs\/|\.md$/.test(path) ? 'tidy' : findTestFolder(path)?.name
  // A bare word, such as `run`, is in most files.
  const name = posix.basename(path).includes('.') ? posix.basename(path) : path
  return [...graph.searchTestCode(text => text.includes(name)), ...tests.filter(test => findSuite(test) === suite)]
}

/** The tests whose inputs follow from the run's seed. */
export function listSeededTests() {
  const tests = listTests(
    testFolders.filter(({ name, tier }) => tier === 'quick' || ['simulation', 'integration'].includes(name)),
  )
  const graph = new ImportGraph(tests)
  const users = graph.findDependents(graph.searchTestCode(text => readsSeed.test(text)))
  return tests.filter(test => users.has(test))
}
