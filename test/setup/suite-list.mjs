// The suites of each tier: the folders of `test-folders.mjs`, the Playwright projects, and the scripts that pass or fail as a whole.
import { writeSync } from 'node:fs'
import { findSuite, listSeededTests } from './select-tests.mjs'
import { runCheck, runPlaywright, runVitest, startDisplay, withTestList } from './suites.mjs'
import { testFolders } from './test-folders.mjs'

/** Tests find what they need in these variables. */
const variables = {
  chromium: 'CHROME_PATH',
  kcat: 'BROKERBENCH_KCAT',
  librdkafka: 'BROKERBENCH_LIBRDKAFKA',
  sshd: 'BROKERBENCH_SSHD',
  'windows-node': 'BROKERBENCH_WINDOWS_NODE',
}
const environmentFor = (needs, found) =>
  Object.fromEntries(needs.filter(need => need in variables).map(need => [variables[need], found[need].path]))

/** Deals a suite's files among `tests` out to its shards. A shard without files is dropped. */
function splitIntoShards({ name, needs = [], shards = 1, cores, needsBuild }, tests, run) {
  const files = tests.filter(test => findSuite(test) === name).sort()
  const count = Math.min(shards, files.length)
  return Array.from({ length: count }, (_, shard) => {
    const shardName = count === 1 ? name : `${name} ${shard + 1}/${count}`
    const shardFiles = files.filter((_, index) => index % count === shard)
    const runShard = (output, found) => run({ shardName, files: shardFiles, output, env: environmentFor(needs, found), found })
    return { name: shardName, files: shardFiles, needs, cores, needsBuild, run: runShard }
  })
}

const vitestSuites = (tier, tests) =>
  testFolders
    .filter(folder => folder.tier === tier)
    .flatMap(folder =>
      splitIntoShards(folder, tests, ({ files, output, env }) =>
        withTestList(files, listEnv => runVitest([folder.name], output, { ...env, ...listEnv })),
      ),
    )

const script = (name, commandLine, needs = []) => ({ name, needs, run: output => runCheck(commandLine.split(' '), output) })

const check = [
  // The linter also reports the compiler's errors, so the types of each file are worked out only once.
  script('lint', 'node_modules/oxlint/bin/oxlint --type-aware --type-check --deny-warnings --quiet'),
  script('exports', 'node_modules/knip/bin/knip.js --include exports,types'),
  script('format', 'node_modules/@biomejs/biome/bin/biome format .'),
].map(suite => ({ ...suite, needsBuild: false }))

const extendedSuites = tests => [
  ...splitIntoShards({ name: 'browser', needs: ['chromium'], shards: 2 }, tests, runPlaywright),
  ...vitestSuites('extended', tests),
  ...splitIntoShards({ name: 'wine', needs: ['windows-node', 'kcat', 'chromium'] }, tests, runPlaywright),
  ...splitIntoShards({ name: 'window', needs: ['electron', 'display'] }, tests, runWindowTests),
]

/** The suites whose inputs and faults follow from a seed. */
const seededSuites = seed => [
  script('torture', `test/torture/run.mjs --rounds 2 --seconds 45 --seed ${seed}`),
  script('torture-copy', `test/torture/run-copy.mjs --kills 8 --seed ${seed}`, ['librdkafka']),
  script('seeds', `test/simulation/run.mjs --seeds 24 --from ${seed}`),
  script('lost-files-seeds', `test/simulation/run.mjs --lose-files --faults-seconds 8 --seeds 24 --from ${seed}`),
  script('share-group-seeds', `test/simulation/run.mjs --queue --seeds 3 --from ${seed}`),
  script('streams-group-seeds', `test/simulation/run.mjs --streams --seeds 3 --from ${seed}`),
  { name: 'new-inputs', needs: ['kcat'], run: (output, found) => runWithNewInputs(output, found, seed) },
  script('fuzzer', `test/fuzz/run.mjs --seconds 30 --seed ${seed}`),
]

/** A commit must pass or fail repeatably. This seed is beyond those of the other tiers, so that it adds cases. */
const gateSeed = 1_000

const fullSuites = tests => [
  ...vitestSuites('full', tests),
  script('java-programs', 'test/interop/java/run.mjs --programs-only', ['kafka']),
  script('planted-in-brokers', 'test/simulation/run-mutants.mjs'),
  script('corpus-live', 'test/corpus/run.mjs --live', ['kafka', 'go-applications', 'python-clients']),
  ...seededSuites(gateSeed),
]

/** Apache Kafka does not start in time beside other suites, and some findings of `corpus-live` depend on timing to within 100 ms. */
const isolateKafka = suite => (suite.needs.includes('kafka') ? { ...suite, cores: Number.POSITIVE_INFINITY } : suite)

/** Each takes the test files that may run. */
export const suitesByTier = {
  check: () => check,
  quick: tests => vitestSuites('quick', tests),
  extended: extendedSuites,
  ci: extendedSuites,
  // The browser tests come first, so that a broken page is reported within minutes. The short suites fill the gaps at the end.
  all: tests => [...extendedSuites(tests), ...fullSuites(tests), ...vitestSuites('quick', tests), ...check].map(isolateKafka),
  search: () => seededSuites(Number(process.env.SEARCH_SEED ?? Date.now() % 1_000_000)),
}

/** All cases of the properties, and the simulation's crashes and quorums with more seeds. */
function runWithNewInputs(output, found, seed) {
  const env = { PROPERTY_CASES: 'all', PROPERTY_SEED: `${seed}`, CRASH_SEEDS: '3', QUORUM_SEEDS: '200', QUORUM_FROM: `${seed}` }
  writeSync(output, `${JSON.stringify(env)}\n`)
  return withTestList(listSeededTests(), listEnv =>
    runVitest([], output, { ...env, ...environmentFor(['kcat'], found), ...listEnv }),
  )
}

async function runWindowTests(shard) {
  const { electron, display } = shard.found
  const virtual = display.path ? await startDisplay(display.path) : undefined
  const env = { BROKERBENCH_ELECTRON: electron.path, ...(virtual && { DISPLAY: virtual.display }) }
  try {
    return await runPlaywright({ ...shard, env })
  } finally {
    virtual?.stop()
  }
}
