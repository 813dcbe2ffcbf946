// The suites of each tier, and what they need beside npm packages. Long ones come first, so that none ends long after the others.
import { runCheck, runPlaywright, runVitest, startDisplay } from './suites.mjs'

/** Tests find what they need in these variables. */
const variables = {
  chromium: 'CHROME_PATH',
  kcat: 'BROKERBENCH_KCAT',
  librdkafka: 'BROKERBENCH_LIBRDKAFKA',
  sshd: 'BROKERBENCH_SSHD',
}
const envOf = (needs, found) =>
  Object.fromEntries(needs.filter(need => need in variables).map(need => [variables[need], found[need].path]))

const vitest = (name, needs = [], env = {}) => ({
  name,
  needs,
  run: (output, found) => runVitest(name, output, { ...envOf(needs, found), ...env }),
})
const script = (name, commandLine, needs = []) => ({ name, needs, run: output => runCheck(commandLine.split(' '), output) })
const everyFile = { BROKERBENCH_TEST_TIER: 'all' }

const browser = (name, options) => ({
  name,
  needs: ['chromium'],
  run: (output, found) => runPlaywright('browser', output, envOf(['chromium'], found), options),
})

/** Beyond the quick tier, these two suites would outlast all others. A shard always has the same files, so what shares a cluster never varies. */
const browserShard = index =>
  browser(`browser ${index}/2`, ['--shard', `${index}/2`, '--output', `test-results/browser-${index}`])
const integrationShard = index => ({
  name: `integration ${index}/2`,
  needs: ['kcat'],
  run: (output, found) => runVitest('integration', output, envOf(['kcat'], found), ['--shard', `${index}/2`]),
})

const interop = vitest('interop', ['kcat'])
/** Like the suites above, each has a quick and an extended part. */
const shortSplitSuites = [
  vitest('package'),
  vitest('simulation'),
  vitest('corpus'),
  { name: 'window', needs: ['electron', 'display'], run: runWindowTests },
]
const unit = vitest('unit')

/** The linter also reports the compiler's errors, so the types of each file are worked out only once. */
const lint = script('lint', 'node_modules/oxlint/bin/oxlint --type-aware --type-check --deny-warnings --quiet')
const shortQuickSuites = [
  vitest('protocol'),
  vitest('tidy'),
  vitest('compliance'),
  script('format', 'node_modules/@biomejs/biome/bin/biome format .'),
]

const librdkafka = vitest('librdkafka', ['librdkafka'], everyFile)
const shortExtendedSuites = [
  vitest('python', ['python-tools'], everyFile),
  vitest('planted', [], everyFile),
  vitest('franz-go', ['franz-go'], everyFile),
  vitest('tunnels', ['sshd', 'microsocks'], everyFile),
  vitest('kerberos', ['kdc'], everyFile),
  script('exports', 'node_modules/knip/bin/knip.js --include exports,types'),
]

/** Tests start Apache Kafka for seconds at a time, which is too short for the JVM's optimizing compiler to pay off. */
const jvmSuites = [
  vitest('java', ['kafka', 'kcat', 'kdc'], { KAFKA_JVM_OPTS: '-XX:TieredStopAtLevel=1' }),
  vitest('jvm', ['kafka']),
  vitest('matrix', ['kafka', 'librdkafka']),
  script('java-programs', 'test/interop/java/run.mjs --programs-only', ['kafka']),
]

/** Runs last, because some findings depend on timing to within 100 ms, which the suites above distort. */
const liveCorpus = script('corpus-live', 'test/corpus/run.mjs --live', ['kafka', 'go-applications', 'python-clients'])

/** Any change to the brokers gives every seed another course, so the search for planted bugs is as random as the suites that choose new seeds. */
const randomSuites = [
  script('planted-in-brokers', 'test/simulation/run-mutants.mjs'),
  script('torture', 'test/torture/run.mjs --rounds 2 --seconds 45'),
  script('torture-copy', 'test/torture/run-copy.mjs --kills 8', ['librdkafka']),
  script('new-seeds', `test/simulation/run.mjs --seeds 24 --from ${Date.now() % 1_000_000}`),
  script('fuzzer', 'test/fuzz/run.mjs --seconds 30'),
]

const longSuites = [
  browserShard(1),
  integrationShard(1),
  librdkafka,
  interop,
  integrationShard(2),
  browserShard(2),
  ...shortSplitSuites,
  unit,
]

export const suitesByTier = {
  quick: [vitest('integration'), unit, browser('browser'), lint, interop, ...shortSplitSuites, ...shortQuickSuites],
  extended: [...longSuites, ...shortExtendedSuites],
  all: [...jvmSuites, ...longSuites, ...randomSuites, lint, ...shortExtendedSuites, ...shortQuickSuites, liveCorpus],
}

async function runWindowTests(output, { electron, display }) {
  const virtual = display.path ? await startDisplay(display.path) : undefined
  const env = { BROKERBENCH_ELECTRON: electron.path, ...(virtual && { DISPLAY: virtual.display }) }
  try {
    return await runPlaywright('window', output, env)
  } finally {
    virtual?.stop()
  }
}
