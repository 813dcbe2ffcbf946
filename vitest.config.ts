import { readFileSync } from 'node:fs'
import { availableParallelism } from 'node:os'
import { fileURLToPath } from 'node:url'
import { normalizePath, type Plugin } from 'vite'
import { defineConfig } from 'vitest/config'
import { compiledFolders, compiledProduct } from './test/setup/compiled-product.ts'
import { timeoutFactor } from './test/setup/properties.ts'
import { findTestFolder, testFolders } from './test/setup/test-folders.mjs'

/** Tests start Apache Kafka for seconds at a time, which is too short for the JVM's optimizing compiler to pay off. */
const kafkaEnv = { KAFKA_JVM_OPTS: '-XX:TieredStopAtLevel=1' }

/**
 * Quick tests run much code for a moment each. By default, V8 spends over a third of their CPU time on its background threads, which
 * optimize that code and collect garbage. Later versions of Node have no interrupt budget.
 */
const shortRunFlags = [
  '--min-semi-space-size=32',
  '--max-semi-space-size=64',
  '--no-flush-bytecode',
  ...(process.versions.node.startsWith('20.') ? ['--interrupt-budget=600000'] : []),
]

const propertiesFile = normalizePath(fileURLToPath(new URL('test/setup/properties.ts', import.meta.url)))

/** Every property gets its seed and its share of cases from one place. */
const properties: Plugin = {
  name: 'properties',
  enforce: 'pre',
  resolveId: (specifier, importer) => (specifier === 'fast-check' && importer !== propertiesFile ? propertiesFile : undefined),
}

const findHarnessFile = (name: string) => fileURLToPath(new URL(`test/components/harness/${name}`, import.meta.url))

/** Components render into a simulated document, with stores that can be reset and without Monaco. */
const componentOptions = {
  environment: 'happy-dom',
  alias: [
    { find: /^zustand$/, replacement: findHarnessFile('stores.ts') },
    { find: './monaco-parts.ts', replacement: findHarnessFile('monaco-stub.ts') },
  ],
}

const { BROKERBENCH_TEST_LIST, BROKERBENCH_TEST_SOURCES } = process.env
const listedTests = BROKERBENCH_TEST_LIST ? (JSON.parse(readFileSync(BROKERBENCH_TEST_LIST, 'utf8')) as string[]) : undefined
const findListedTests = (suite: string) => listedTests?.filter(path => findTestFolder(path)?.name === suite)
const usedFolders = testFolders.filter(({ name }) => findListedTests(name)?.length !== 0)

/**
 * One project per folder, so that each can run alone: `npx vitest run --project unit`. Files share a process and its modules, so a test
 * leaves nothing behind: no global is changed, and helpers clean up with `onTestFinished`, never with a hook of their own.
 */
const projects = usedFolders.map(({ name, folder, tier, timeoutMs }) => ({
  // Coverage and debuggers need the sources themselves.
  plugins: BROKERBENCH_TEST_SOURCES ? [properties] : [compiledProduct, properties],
  test: {
    name,
    include: findListedTests(name) ?? [`test/${folder}/**/*.test.{ts,tsx}`],
    exclude: testFolders.filter(other => other.folder.startsWith(`${folder}/`)).map(nested => `test/${nested.folder}/**`),
    env: name === 'java' ? kafkaEnv : {},
    ...(name === 'components' ? componentOptions : {}),
    testTimeout: timeoutMs * timeoutFactor,
    hookTimeout: timeoutMs,
    // By itself, Vitest would wait for a second only.
    expect: { poll: { timeout: 50_000, interval: 10 } },
    pool: 'forks' as const,
    execArgv: tier === 'quick' || ['simulation', 'corpus', 'components'].includes(name) ? shortRunFlags : [],
    // Importing the product anew for each file would cost more than the tests themselves.
    isolate: false,
    // So that each source is compiled once, and not again by every run.
    experimental: { fsModuleCache: true },
  },
}))

export default defineConfig({
  test: {
    projects,
    globalSetup: 'test/setup/compiled-product.ts',
    // Vitest doesn't see which tests import a compiled module. `npm run test:changed` does.
    forceRerunTriggers: compiledFolders.map(folder => `**/${folder}/**`),
    // A worker's cluster keeps a second core busy.
    maxWorkers: Math.ceil(availableParallelism() / 2),
  },
})
