// The suites of `npm test` and `npm run test:full`, the longest first, and what they need beside npm packages.
import { jarFolder, kafkaToolsMissing } from '../interop/java/kafka-jars.mjs'
import {
  findChromium,
  findDisplay,
  findElectronForTests,
  findFranzGo,
  findKcat,
  findLibrdkafka,
  findMicrosocks,
  findSshd,
} from './requirements.mjs'
import { runCheck, runPlaywright, runVitest, startDisplay } from './suites.mjs'

export const needs = {
  chromium: findChromium,
  display: findDisplay,
  electron: findElectronForTests,
  'franz-go': findFranzGo,
  kafka: findKafka,
  kcat: findKcat,
  librdkafka: findLibrdkafka,
  microsocks: findMicrosocks,
  sshd: findSshd,
}

/** Tests find what they need in these variables. */
const variables = {
  chromium: 'CHROME_PATH',
  kcat: 'BROKERBENCH_KCAT',
  librdkafka: 'BROKERBENCH_LIBRDKAFKA',
  sshd: 'BROKERBENCH_SSHD',
}
const envOf = (needed, found) =>
  Object.fromEntries(needed.filter(need => need in variables).map(need => [variables[need], found[need].path]))

const vitest = (name, needed = []) => ({
  name,
  needs: needed,
  run: (output, found) => runVitest(name, output, envOf(needed, found)),
})
const script = (name, commandLine, needed = []) => ({
  name,
  needs: needed,
  run: output => runCheck(commandLine.split(' '), output),
})

export const quickSuites = [
  { name: 'browser', needs: ['chromium'], run: (output, found) => runPlaywright('browser', output, envOf(['chromium'], found)) },
  vitest('integration'),
  vitest('unit'),
  vitest('interop', ['kcat']),
  vitest('simulation'),
  vitest('package'),
  vitest('librdkafka', ['librdkafka']),
  script('types', 'test/typecheck.mjs --checkers 1'),
  { name: 'window', needs: ['electron', 'display'], run: runWindowTests },
  script('lint', 'node_modules/oxlint/bin/oxlint --type-aware --deny-warnings --quiet'),
  vitest('protocol'),
  vitest('tidy'),
  vitest('compliance'),
  script('exports', 'node_modules/knip/bin/knip.js --include exports,types'),
  script('format', 'node_modules/@biomejs/biome/bin/biome format .'),
]

/** The scripts that have a seed choose a new one for each run, and print it. */
export const longSuites = [
  vitest('java', ['kafka', 'kcat']),
  script('planted-in-brokers', 'test/simulation/run-mutants.mjs'),
  script('java-programs', 'test/interop/java/run.mjs --programs-only', ['kafka']),
  script('new-seeds', `test/simulation/run.mjs --seeds 24 --from ${Date.now() % 1_000_000}`),
  vitest('planted'),
  script('torture', 'test/torture/run.mjs --rounds 2 --seconds 45'),
  script('torture-copy', 'test/torture/run-copy.mjs --kills 8', ['librdkafka']),
  vitest('franz-go', ['franz-go']),
  vitest('tunnels', ['sshd', 'microsocks']),
  script('fuzzer', 'test/fuzz/run.mjs --seconds 30'),
]

/** Fetches the jars before two suites do so at the same time. */
function findKafka() {
  const reason = kafkaToolsMissing()
  return reason === undefined ? { path: jarFolder() } : { reason }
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
