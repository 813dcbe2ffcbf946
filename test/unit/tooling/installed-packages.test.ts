import { expect, it } from 'vitest'
import { isInstallationComplete, type LockedPackage } from '../../../src-main/setup/installed-packages.mjs'
import { projectFolder } from '../../../src-main/setup/steps.mjs'
import { createProject } from '../../helpers/fakes/fake-project.ts'

type Packages = Record<string, LockedPackage | undefined>

const linux = { os: 'linux', cpu: 'x64', libc: 'glibc', node: '22.9.0' }
const plain = { version: '1.0.0', integrity: 'sha512-a' }
const native = { ...plain, optional: true, os: ['linux'], cpu: ['x64'], libc: ['glibc'] }
const installed = { library: plain, tool: { ...plain, dev: true }, native }
const skipped = {
  'for-newer-node': { ...native, engines: { node: '^20.19.0 || >=22.12.0' } },
  musl: { ...native, libc: ['musl'] },
  arm: { ...native, cpu: ['arm64'] },
  windows: { ...plain, optional: true, os: ['win32'], cpu: ['x64'] },
}

function formatLock(packages: Packages): string {
  const entries = Object.entries(packages).map(([name, entry]) => [name && `node_modules/${name}`, entry])
  return JSON.stringify({ packages: Object.fromEntries(entries) })
}
const lockFile = (changes: Packages) => ({ 'package-lock.json': formatLock({ ...installed, ...skipped, ...changes }) })
const hiddenLockFile = (changes: Packages) => ({ 'node_modules/.package-lock.json': formatLock({ ...installed, ...changes }) })
const files = {
  ...lockFile({ '': { version: '1.0.0' } }),
  ...hiddenLockFile({}),
  ...Object.fromEntries(Object.keys(installed).map(name => [`node_modules/${name}/package.json`, '{"version":"1.0.0"}'])),
}

it.each([
  ['npm ci', true, {}],
  ["a change of the project's version", true, lockFile({ '': { version: '2.0.0' } })],
  ['an interrupted installation', false, { 'node_modules/.package-lock.json': '{"pack' }],
  ['an interrupted update', false, { 'node_modules/library/package.json': '{"version":"2.0.0"}' }],
  ['--omit=dev', false, hiddenLockFile({ tool: undefined })],
  ['--omit=optional', false, hiddenLockFile({ native: undefined })],
  ['deleting one of two native packages', false, hiddenLockFile({ 'for-newer-node': native })],
  ['npm has skipped one of two native packages', false, lockFile({ bundler: { ...native, engines: { node: '>= 10' } } })],
  ['locking a package without its integrity', true, lockFile({ library: { version: '1.0.0' } })],
  ['npm has listed a skipped package', true, hiddenLockFile({ arm: { ...skipped.arm, ideallyInert: true } })],
  ['adding a dependency', false, lockFile({ added: plain })],
  ['removing a dependency', false, lockFile({ library: undefined })],
  ['updating a dependency', false, lockFile({ library: { ...plain, version: '1.0.1' } })],
  ['replacing a tarball', false, lockFile({ library: { ...plain, integrity: 'sha512-b' } })],
])('after %s, the installation is complete: %s', (_, isComplete, changes) => {
  expect(isInstallationComplete(createProject({ ...files, ...changes }).root, linux)).toBe(isComplete)
})

it.each([
  [{ ...linux, libc: 'musl' }, false],
  [{ ...linux, cpu: 'arm64' }, false],
  [{ ...linux, node: '20.19.0' }, false],
  [{ ...linux, node: '21.0.0' }, true],
  [{ ...linux, node: '22.12.0' }, false],
  [{ ...linux, os: 'win32' }, false],
  [{ ...linux, os: 'without-native-packages' }, true],
])('an installation for Linux x64 with glibc is complete on %j: %s', (platform, isComplete) => {
  expect(isInstallationComplete(createProject(files).root, platform)).toBe(isComplete)
})

it('recognizes the installation that is running this test', () => {
  expect(isInstallationComplete(projectFolder)).toBe(true)
})
