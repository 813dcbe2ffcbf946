import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { createProject } from '../helpers/fakes/fake-project.ts'
import { findChanges, findUnaffectedTests } from '../setup/ci-selection.mjs'
import { ImportGraph } from '../setup/import-graph.mjs'
import { findSuite, listAllTests } from '../setup/select-tests.mjs'
import { testFolders } from '../setup/test-folders.mjs'

const [kerberos, planted, python] = [
  'test/interop/kerberos/a.test.ts',
  'test/simulation/planted/a.test.ts',
  'test/python/a.test.ts',
]
const slowTests = [kerberos, planted, python]
const ordinaryTest = 'test/integration/ordinary.test.ts'
const sources: Readonly<Record<string, string>> = {
  [kerberos]: "import '../../helpers/outer.ts'",
  'test/helpers/outer.ts': "import './inner.ts'\nimport '../../src-main/indirect.ts'",
  [planted]: "// Covers: src-main/covered/\nread('guide.md')",
  [python]: "import '../../src-main/direct.ts'\nspawn('member.mjs')",
}
const quorumFile = 'broker-core/broker/consensus/node.ts'
const formatLock = (version: string, dependencyVersion: string) =>
  JSON.stringify({ version, packages: { '': { version }, 'node_modules/a': { version: dependencyVersion } } })

function createReleasedProject() {
  const { root, write } = createProject({
    'package.json': '{"version":"1.0.0"}',
    'package-lock.json': formatLock('1.0.0', '1.0.0'),
    [quorumFile]: 'released',
  })
  const config = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgsign=false'].flatMap(it => ['-c', it])
  const git = (...args: string[]) => execFileSync('git', [...config, ...args], { cwd: root, encoding: 'utf8' }).trim()
  git('init', '--quiet')
  git('add', '.')
  git('commit', '-m', 'Release')
  write('.ci/last-passed', `${git('rev-parse', '--short', 'HEAD')}\n`)
  const listSelected = () => {
    const changes = findChanges(root)
    const graph = new ImportGraph(slowTests, path => sources[path] ?? '')
    const leftOut = changes === undefined ? [] : findUnaffectedTests([...slowTests, ordinaryTest], changes.paths, graph)
    expect(leftOut).not.toContain(ordinaryTest)
    return slowTests.filter(test => !leftOut.includes(test))
  }
  return { write, git, listSelected }
}

it.each([
  ['a file beside an input', 'broker-core/broker/consensus-notes.md', '', []],
  ['an input', quorumFile, 'edited', [planted]],
  ['a file in the folder of the tests', 'test/interop/kerberos/größe.conf', '', [kerberos]],
  ['a helper of a helper', 'test/helpers/inner.ts', '', [kerberos]],
  ['a source that a test imports', 'src-main/direct.ts', '', [python]],
  ['a source that only a helper imports', 'src-main/indirect.ts', '', []],
  ['a source that a test covers', 'src-main/covered/a.ts', '', [planted]],
  ['a page that a test reads', 'docs/guide.md', '', [planted]],
  ['a script that a test starts', 'test/helpers/member.mjs', '', [python]],
  ['the version', 'package.json', '{"version":"2.0.0"}', []],
  ['the version in the lock file', 'package-lock.json', formatLock('2.0.0', '1.0.0'), []],
  ['the packed files', 'package.json', '{"version":"1.0.0","files":[]}', [python]],
  ['a dependency', 'package-lock.json', formatLock('2.0.0', '2.0.0'), slowTests],
  ['a base commit that is missing', '.ci/last-passed', '11111111', slowTests],
])('selects the slow tests for %s, committed or not', (_, path, text, tests) => {
  const { write, git, listSelected } = createReleasedProject()
  write(path, text)
  expect(listSelected()).toEqual(tests)
  git('add', '.')
  git('commit', '-m', 'Change')
  expect(listSelected()).toEqual(tests)
})

it('selects a test whose input was moved away', () => {
  const { git, listSelected } = createReleasedProject()
  git('mv', quorumFile, 'moved.ts')
  expect(listSelected()).toEqual([planted])
})

it('selects for all commits since the last one that passed', () => {
  const { write, git, listSelected } = createReleasedProject()
  for (const path of [quorumFile, 'src-main/direct.ts']) {
    write(path, 'edited')
    git('add', '.')
    git('commit', '-m', 'Change')
  }
  expect(listSelected()).toEqual([planted, python])
  write('.ci/last-passed', git('rev-parse', 'HEAD~1'))
  expect(listSelected()).toEqual([python])
})

const runScript = (...args: string[]) =>
  execFileSync(process.execPath, args, { cwd: projectFolder, encoding: 'utf8', env: { ...process.env, INIT_CWD: projectFolder } })

it('lists exactly the affected suites for CI', () => {
  const listed = JSON.parse(runScript('test/run.mjs', '--ci', '--list')) as string[]
  const tests = listAllTests()
  const changes = findChanges(projectFolder)
  const leftOut = changes === undefined ? [] : findUnaffectedTests(tests, changes.paths, new ImportGraph(tests))
  const affected = new Set(tests.filter(test => !leftOut.includes(test)).map(findSuite))
  const extended = JSON.parse(runScript('test/run.mjs', '--extended', '--list')) as string[]
  expect(listed).toEqual(extended.filter(name => affected.has(name)))
})

it.each(['--extended', '--full'])('leaves no suite out of %s', flag => {
  const extended = testFolders.filter(({ tier }) => tier === 'extended').map(({ name }) => name)
  expect(JSON.parse(runScript('test/run.mjs', flag, '--list'))).toEqual(expect.arrayContaining([...extended, 'wine', 'window']))
})

it('ends test:changed with the related tests that it has left out', () => {
  expect(runScript('test/run-changed.mjs', 'test/integration/ci-selection.test.ts')).toMatch(
    /not run.*\n {2}integration: ci-selection\n$/,
  )
})
