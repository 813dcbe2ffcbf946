import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { projectFolder } from '../../src-main/setup/steps.mjs'
import { createProject } from '../helpers/fakes/fake-project.ts'
import { decideSuites, findChangesSinceRelease, suiteInputs } from '../setup/suite-inputs.mjs'

const allSuites = Object.keys(suiteInputs)
const quorumFile = 'broker-core/broker/consensus/node.ts'
const formatLock = (version: string, dependencyVersion: string) =>
  JSON.stringify({ version, packages: { '': { version }, 'node_modules/a': { version: dependencyVersion } } })

function createReleasedProject() {
  const { root, write } = createProject({
    'package.json': '{"version":"1.0.0"}',
    'package-lock.json': formatLock('1.0.0', '1.0.0'),
    'test/fixtures/releases/00000000/manifest.json': '{}',
    'test/fixtures/releases/ffffffff/commit.json': '{"timeMs":1}',
    [quorumFile]: 'released',
  })
  const config = ['user.name=Test', 'user.email=test@example.com', 'commit.gpgsign=false'].flatMap(it => ['-c', it])
  const git = (...args: string[]) => execFileSync('git', [...config, ...args], { cwd: root, encoding: 'utf8' }).trim()
  git('init', '--quiet')
  git('add', '.')
  git('commit', '-m', 'Release')
  write(`test/fixtures/releases/${git('rev-parse', '--short=8', 'HEAD')}/commit.json`, '{"timeMs":2}')
  const listSelected = () => decideSuites(findChangesSinceRelease(root)).flatMap(it => (it.isLeftOut ? [] : [it.name]))
  return { write, git, listSelected }
}

it.each([
  ['a file beside an input', 'broker-core/broker/consensus-notes.md', '', []],
  ['an input', quorumFile, 'edited', ['planted']],
  ['a new test', 'test/interop/kerberos/größe.test.ts', '', ['kerberos']],
  ['the version', 'package.json', '{"version":"2.0.0"}', []],
  ['the version in the lock file', 'package-lock.json', formatLock('2.0.0', '1.0.0'), []],
  ['the packed files', 'package.json', '{"version":"1.0.0","files":[]}', ['python', 'wine']],
  ['a dependency', 'package-lock.json', formatLock('2.0.0', '2.0.0'), allSuites],
  ['a release whose commit is missing', 'test/fixtures/releases/11111111/commit.json', '{"timeMs":3}', allSuites],
])('selects the suites for %s, committed or not', (_, path, text, suites) => {
  const { write, git, listSelected } = createReleasedProject()
  write(path, text)
  expect(listSelected()).toEqual(suites)
  git('add', '.')
  git('commit', '-m', 'Change')
  expect(listSelected()).toEqual(suites)
})

it('selects a suite whose input was moved away', () => {
  const { git, listSelected } = createReleasedProject()
  git('mv', quorumFile, 'moved.ts')
  expect(listSelected()).toEqual(['planted'])
})

const runScript = (...args: string[]) =>
  execFileSync(process.execPath, args, { cwd: projectFolder, encoding: 'utf8', env: { ...process.env, INIT_CWD: projectFolder } })

it('lists exactly the affected suites for CI', () => {
  const listed = JSON.parse(runScript('test/run.mjs', '--ci', '--list')) as string[]
  const affected = decideSuites(findChangesSinceRelease(projectFolder)).flatMap(it => (it.isLeftOut ? [] : [it.name]))
  expect(allSuites.filter(name => listed.includes(name))).toEqual(affected)
})

it('ends test:changed with the related tests that it has left out', () => {
  expect(runScript('test/run-changed.mjs', 'test/integration/ci-selection.test.ts')).toMatch(
    /not run.*\n {2}integration: ci-selection\n$/,
  )
})
