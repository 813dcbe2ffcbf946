// @ts-check
// CI leaves out a slow test if nothing that it is about has changed since a commit on which it passed.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { runGit } from './git.mjs'
import { declaresCoverage, findReaders } from './select-tests.mjs'
import { commonInputs, findSubjects, isInput } from './slow-tests.mjs'

/** @typedef {{ base: string, paths: readonly string[] }} Changes The files that differ from the commit `base`. */

/**
 * Returns the slow tests that no change affects. Besides the inputs of its subjects, a test is affected by the test code and the
 * files that it uses, and by the sources that it imports itself or declares that it covers.
 * @param {readonly string[]} tests
 * @param {readonly string[]} changed
 * @param {import('./import-graph.mjs').ImportGraph} graph
 */
export function findUnaffectedTests(tests, changed, graph) {
  if (changed.some(path => commonInputs.includes(path))) return []
  const readers = changed.flatMap(path => findReaders(path, tests, graph))
  const users = new Set([
    ...graph.findDependents([...changed.filter(path => path.startsWith('test/')), ...readers]),
    ...changed.flatMap(path => graph.findImporters(path)),
  ])
  /** @param {string} test */
  const isAffected = test => users.has(test) || changed.some(path => isInput(test, path) || declaresCoverage(test, path, graph))
  return tests.filter(test => findSubjects(test).length > 0 && !isAffected(test))
}

/**
 * Compares with the commit in `.ci/last-passed`, including uncommitted changes. Returns undefined without git or that commit, as in a
 * shallow clone.
 * @param {string} root
 * @returns {Changes | undefined}
 */
export function findChanges(root) {
  const base = readFileSync(join(root, '.ci', 'last-passed'), 'utf8').trim()
  const changed = runGit('-C', root, 'diff', '--name-only', '--no-renames', '--relative', '-z', base, '--')
  const untracked = runGit('-C', root, 'ls-files', '--others', '--exclude-standard', '-z')
  if (changed === undefined || untracked === undefined) return undefined

  /** @param {string} path */
  const differsOnlyInVersion = path =>
    ['package.json', 'package-lock.json'].includes(path) &&
    isDeepStrictEqual(
      parseWithoutVersion(runGit('-C', root, 'show', `${base}:./${path}`) ?? '{}'),
      parseWithoutVersion(readFileSync(join(root, path), 'utf8')),
    )
  return { base, paths: `${changed}${untracked}`.split('\0').filter(path => path !== '' && !differsOnlyInVersion(path)) }
}

/**
 * @param {string} text
 * @returns {unknown}
 */
function parseWithoutVersion(text) {
  const manifest = JSON.parse(text)
  delete manifest.version
  delete manifest.packages?.['']?.version
  return manifest
}
