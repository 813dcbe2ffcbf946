// @ts-check
// The folders of `test` that Vitest runs. A test's folder alone decides its suite and its tier; a nested folder is a suite of its own.
import { availableParallelism } from 'node:os'

/**
 * @typedef {object} TestFolder
 * @property {string} name The suite, and its Vitest project.
 * @property {string} folder Relative to `test`.
 * @property {'quick' | 'extended' | 'full'} tier
 * @property {number} timeoutMs Only for tests that hang: speed is measured by benchmarks.
 * @property {readonly string[]} [needs] What the suite needs besides npm packages; see `find-requirements.mjs`.
 * @property {false} [needsBuild] Without a need for the built app, a suite starts during the build.
 * @property {number} [cores] The share of a core that one shard keeps busy, if it mostly waits: its CPU time over its duration.
 * @property {number} [shards] A long suite runs in parts, so that no core is left idle at the end of a run.
 */

const minuteMs = 60_000
/** Each shard imports the product again, so beyond eight they cost more than they save. */
const unitShards = Math.min(availableParallelism(), 8)

/** @type {readonly TestFolder[]} The longest of each tier come first, so that the run does not end with one of them alone. */
export const testFolders = [
  { name: 'unit', folder: 'unit', tier: 'quick', timeoutMs: minuteMs, needsBuild: false, shards: unitShards },
  { name: 'guards', folder: 'guards', tier: 'quick', timeoutMs: minuteMs },
  { name: 'smoke', folder: 'smoke', tier: 'quick', timeoutMs: minuteMs },
  { name: 'protocol', folder: 'protocol', tier: 'quick', timeoutMs: minuteMs, needsBuild: false },
  { name: 'tidy', folder: 'tidy', tier: 'quick', timeoutMs: minuteMs, needsBuild: false },
  { name: 'compliance', folder: 'compliance', tier: 'quick', timeoutMs: minuteMs, needsBuild: false },

  { name: 'package', folder: 'package', tier: 'extended', timeoutMs: 5 * minuteMs },
  {
    name: 'integration',
    folder: 'integration',
    tier: 'extended',
    timeoutMs: 2 * minuteMs,
    needs: ['kcat'],
    shards: 4,
    cores: 0.5,
  },
  { name: 'interop', folder: 'interop', tier: 'extended', timeoutMs: 5 * minuteMs, needs: ['kcat'], cores: 0.6 },
  {
    name: 'librdkafka',
    folder: 'interop/librdkafka',
    tier: 'extended',
    timeoutMs: 5 * minuteMs,
    needs: ['librdkafka'],
    cores: 0.4,
  },
  // Unlike the other integration tests, these never wait, so they need a whole core.
  { name: 'virtual-time', folder: 'integration/simulated', tier: 'extended', timeoutMs: 5 * minuteMs },
  { name: 'components', folder: 'components', tier: 'extended', timeoutMs: minuteMs, needsBuild: false },
  { name: 'simulation', folder: 'simulation', tier: 'extended', timeoutMs: 5 * minuteMs, needsBuild: false },
  { name: 'corpus', folder: 'corpus', tier: 'extended', timeoutMs: 2 * minuteMs, needsBuild: false },
  { name: 'python', folder: 'python', tier: 'extended', timeoutMs: 10 * minuteMs, needs: ['python-tools'] },
  { name: 'examples', folder: 'examples', tier: 'extended', timeoutMs: 5 * minuteMs, needs: ['kcat'] },
  { name: 'tunnels', folder: 'interop/tunnels', tier: 'extended', timeoutMs: 2 * minuteMs, needs: ['sshd', 'microsocks'] },
  { name: 'franz-go', folder: 'interop/franz-go', tier: 'extended', timeoutMs: 5 * minuteMs, needs: ['franz-go'] },
  { name: 'planted', folder: 'simulation/planted', tier: 'extended', timeoutMs: 5 * minuteMs },
  { name: 'kerberos', folder: 'interop/kerberos', tier: 'extended', timeoutMs: 2 * minuteMs, needs: ['kdc'] },

  { name: 'java', folder: 'interop/java', tier: 'full', timeoutMs: 5 * minuteMs, needs: ['kafka', 'kcat', 'kdc'] },
  { name: 'matrix', folder: 'interop/matrix', tier: 'full', timeoutMs: 20 * minuteMs, needs: ['kafka', 'librdkafka'] },
  { name: 'record-histories', folder: 'simulation/many-histories', tier: 'full', timeoutMs: 15 * minuteMs },
  {
    name: 'benchmarks',
    folder: 'bench',
    tier: 'full',
    timeoutMs: 15 * minuteMs,
    needs: ['kafka', 'kcat', 'librdkafka', 'load-generator', 'python-tools', 'chromium', 'electron', 'display'],
  },
  { name: 'project-year', folder: 'project-year', tier: 'full', timeoutMs: 40 * minuteMs },
  { name: 'lag-histories', folder: 'lag-histories', tier: 'full', timeoutMs: 10 * minuteMs },
  { name: 'damage', folder: 'damage', tier: 'full', timeoutMs: 2 * minuteMs },
  { name: 'jvm', folder: 'jvm', tier: 'full', timeoutMs: 15 * minuteMs, needs: ['kafka'] },
]

/** @param {string} path Relative to the project. */
export const findTestFolder = path =>
  testFolders.filter(({ folder }) => path.startsWith(`test/${folder}/`)).sort((a, b) => b.folder.length - a.folder.length)[0]
