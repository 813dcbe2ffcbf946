// @ts-check
// CI leaves out a slow suite if its inputs are those of the newest frozen release, which has passed every suite.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { runGit } from './git.mjs'

/** @typedef {{ release: string, paths: readonly string[] }} Changes The files that differ from a release's commit. */

export const commonInputs = ['package-lock.json', 'test/setup/requirements.mjs']

const connectionInputs = [
  'broker-core/client/connections',
  'src-main/cli/connection',
  'src-main/connections/connection-secrets.ts',
  'src-main/connections/connections.ts',
  'src-main/connections/probe-failure.ts',
  'src-main/connections/test-connection.ts',
  'test/helpers/clusters/tunnels',
]
const packageInputs = ['electron.config.ts', 'package.json', 'packaging/native-codecs.mjs', 'src-main/setup']

/**
 * By suite: its folder, then the files and folders of its subject and its own helpers. Most of these suites start the whole app, but
 * code that they use in the same way as the other suites is not an input.
 * @type {Readonly<Record<string, readonly [string, ...string[]]>>}
 */
export const suiteInputs = {
  kerberos: [
    'test/interop/kerberos',
    ...connectionInputs,
    'broker-core/kafka/wire/gssapi.ts',
    'broker-core/kafka/wire/sasl-client.ts',
    'src-main/connections/authentication',
    'src-main/connections/pasted/security',
    'src-main/contract/calls/authentication.ts',
    'test/helpers/clusters/kdc.ts',
  ],
  tunnels: [
    'test/interop/tunnels',
    ...connectionInputs,
    'broker-core/kafka/env/node/network',
    'broker-core/kafka/env/node/security',
    'broker-core/traffic/proxy/upstream.ts',
    'src-main/api/workers/sources.ts',
    'src-main/connections/http',
    'src-main/connections/tunnels',
    'src-main/contract/calls/tunnel.ts',
    'src-main/contract/tunnel-text.ts',
    'src-main/contract/views/tunnels.ts',
  ],
  planted: [
    'test/simulation/planted',
    'broker-core/broker/consensus',
    'broker-core/kafka/base',
    'broker-core/kafka/model/kafka-errors.ts',
    'test/helpers/simulation/quorum',
    'test/helpers/simulation/sim-clock.ts',
    'test/helpers/simulation/sim-random.ts',
  ],
  'franz-go': [
    'test/interop/franz-go',
    'broker-core/broker/cluster/share-wiring.ts',
    'broker-core/broker/coordinator/groups/share',
    'broker-core/broker/coordinator/share-state',
    'broker-core/broker/server/handlers/76-share-group-heartbeat.ts',
    'broker-core/broker/server/handlers/78-share-fetch.ts',
    'broker-core/broker/server/handlers/79-share-acknowledge.ts',
    'broker-core/broker/server/handlers/share-errors.ts',
    'broker-core/broker/server/share',
    'broker-core/broker/share',
    'broker-core/kafka/protocol',
    'docs/guides/testing.md',
    'src-main/entry-points/serve.ts',
    'test/helpers/checks/share-workers.ts',
  ],
  python: [
    'test/python',
    ...packageInputs,
    'docs/guides/testing-python.md',
    'packaging/python',
    'packaging/runtime',
    'src-main/api/control',
    'src-main/startup/serve-options.ts',
    'src-main/library/test-cluster',
    'src-main/entry-points/serve.ts',
    'test/bench/python_wheel.py',
    'test/helpers/releases/installed-wheel.mjs',
    'test/helpers/releases/public_api.py',
    'test/helpers/releases/python-api.ts',
  ],
  wine: [
    'test/e2e/wine',
    ...packageInputs,
    'packaging/installer.nsh',
    'broker-core/broker/storage',
    'broker-core/kafka/env',
    'broker-core/kafka/records',
    'src-main/base/files',
    'src-main/base/process',
    'src-main/local-cluster',
    'src-main/settings/directories.ts',
  ],
}

/**
 * Every file is an input of a suite that declares none.
 * @param {string} suite
 * @param {string} path
 */
export function isInput(suite, path) {
  const inputs = suiteInputs[suite]
  return inputs === undefined || [...commonInputs, ...inputs].some(input => `${path}/`.startsWith(`${input}/`))
}

/**
 * Decides for each suite that declares inputs whether it runs.
 * @param {Changes | undefined} changes
 * @returns {{ name: string, isLeftOut: boolean, reason: string }[]}
 */
export function decideSuites(changes) {
  return Object.keys(suiteInputs).map(name => {
    if (changes === undefined) return { name, isLeftOut: false, reason: 'git cannot compare with the newest frozen release' }
    const changed = changes.paths.find(path => isInput(name, path))
    const reason = `${changed ?? 'none of its inputs'} has changed since the release ${changes.release}`
    return { name, isLeftOut: changed === undefined, reason }
  })
}

/**
 * Includes uncommitted changes. Returns undefined without git or the release's commit, as in a shallow clone.
 * @param {string} root
 * @returns {Changes | undefined}
 */
export function findChangesSinceRelease(root) {
  const release = findNewestRelease(join(root, 'test', 'fixtures', 'releases'))
  if (release === undefined) return undefined
  const changed = runGit('-C', root, 'diff', '--name-only', '--no-renames', '--relative', '-z', release, '--')
  const untracked = runGit('-C', root, 'ls-files', '--others', '--exclude-standard', '-z')
  if (changed === undefined || untracked === undefined) return undefined

  /** @param {string} path */
  const differsOnlyInVersion = path =>
    ['package.json', 'package-lock.json'].includes(path) &&
    isDeepStrictEqual(
      parseWithoutVersion(runGit('-C', root, 'show', `${release}:./${path}`) ?? '{}'),
      parseWithoutVersion(readFileSync(join(root, path), 'utf8')),
    )
  return { release, paths: `${changed}${untracked}`.split('\0').filter(path => path !== '' && !differsOnlyInVersion(path)) }
}

/**
 * A release's folder is named after its commit. The oldest have no `commit.json`.
 * @param {string} folder
 */
function findNewestRelease(folder) {
  /** @type {(name: string) => number} */
  const readTimeMs = name => JSON.parse(readFileSync(join(folder, name, 'commit.json'), 'utf8')).timeMs
  return readdirSync(folder)
    .filter(name => existsSync(join(folder, name, 'commit.json')))
    .sort((a, b) => readTimeMs(b) - readTimeMs(a))[0]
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
