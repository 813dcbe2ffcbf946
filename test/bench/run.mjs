// `npm run bench -- NAME [options]` measures the figures of docs/reference/performance.md. A benchmark is a module that exports
// `prepare`, which starts what is measured, and `parts`, each of which returns figures. benchmark.d.ts has the types.
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { ensureBuild, ensureDependencies, fail, projectFolder } from '../../src-main/setup/steps.mjs'

const benchmarks = {
  throughput: { file: 'throughput.mjs', about: 'start, throughput, latency and idle cost', options: ['vs-kafka', 'vs-release'] },
  growth: { file: 'growth.mjs', about: 'ten times the usual size; needs 11 GB of disk' },
  desktop: { file: 'desktop.mjs', about: 'start, memory and exit of the packaged app', options: ['program', 'vs-release'] },
  'long-run': { file: 'long-run.mjs', about: 'memory of the packaged app during an hour of traffic', options: ['program'] },
  security: { file: 'security.mjs', about: 'SASL_SSL and ACLs', options: ['vs-kafka'] },
  failover: { file: 'failover.mjs', about: 'killed and stopped leaders, and many partitions', options: ['vs-kafka'] },
  groups: { file: 'groups.ts', about: 'consumer groups and transactions', options: ['vs-kafka'] },
  'share-groups': { file: 'share-groups.ts', about: 'share groups', options: ['vs-kafka'] },
  proxy: { file: 'proxy.mjs', about: 'the proxy, alternating with a direct connection' },
  snapshots: { file: 'snapshots.mjs', about: 'saving and restoring; needs 11 GB of disk' },
  slices: { file: 'slices.mjs', about: 'slices and masking', options: ['vs-release'] },
  clients: { file: 'clients.mjs', about: 'brokerbench/client beside three other clients' },
  registry: { file: 'registry.mjs', about: 'the schema registry' },
  storage: { file: 'storage.ts', about: 'the log beside bare system calls' },
  search: { file: 'search.mjs', about: 'seeking and searching in the UI', options: ['vs-kafka', 'vs-release', 'records'] },
  queries: { file: 'queries.ts', about: 'queries and field statistics beside the text search' },
  compare: { file: 'compare.ts', about: 'comparing two topics, beside statistics; needs 1 GB of disk' },
  ui: { file: 'ui.mjs', about: 'the other pages of the UI', options: ['records'] },
  'test-cluster': { file: 'test-cluster.mjs', about: 'start and reset of a test cluster', options: ['vs-release'] },
  python: { file: 'python.mjs', about: 'the pytest fixture' },
  jvm: { file: 'jvm.mjs', about: '@Brokerbench beside @EmbeddedKafka; needs npm run package:jvm' },
}

const positiveNumber = { expected: 'a positive number', isValid: text => Number(text) > 0, parse: Number }
const builtRelease = {
  value: 'DIR',
  expected: 'the directory of a built release',
  isValid: text => existsSync(join(text, 'out', 'main', 'serve.js')),
  parse: resolve,
}
const commonOptions = ['only', 'scale']
const optionTable = {
  only: { value: 'PARTS', about: 'measure only these parts, separated by commas', parse: text => text.split(',') },
  scale: { ...positiveNumber, value: 'FACTOR', about: 'multiply sizes and durations; 0.01 shows that a benchmark works' },
  'vs-kafka': { about: 'then measure Apache Kafka' },
  'vs-release': { ...builtRelease, about: 'then measure the release that is built in DIR' },
  records: { ...positiveNumber, value: 'N', about: 'records in the large topic, instead of 5,000,000' },
  program: { value: 'PATH', about: 'measure an installed app', expected: 'an existing file', isValid: existsSync },
}

const say = text => process.stdout.write(`${text}\n`)
const formatOption = name => `--${name} ${optionTable[name].value ?? ''}`.trim()

function formatUsage() {
  const formatBenchmark = ([name, { about, options = [] }]) =>
    `  ${name.padEnd(20)}${[about, ...options.map(option => `[${formatOption(option)}]`)].join(' ')}`
  return [
    'Usage: npm run bench -- NAME [--only PARTS] [--scale FACTOR] [options]\n',
    ...Object.entries(benchmarks).map(formatBenchmark),
    '',
    ...Object.entries(optionTable).map(([name, { about }]) => `  ${formatOption(name).padEnd(20)}${about}`),
  ].join('\n')
}

function parseOptions(names, args) {
  const types = names.map(name => [name, { type: optionTable[name].value === undefined ? 'boolean' : 'string' }])
  const { values } = parseArgs({ args, options: Object.fromEntries(types) })
  for (const name of names) {
    const { isValid, expected, parse } = optionTable[name]
    const text = values[name]
    if (text === undefined) continue
    if (isValid?.(text) === false) throw new Error(`--${name} must be ${expected}, not "${text}"`)
    if (parse) values[name] = parse(text)
  }
  return values
}

function readCommandLine([name, ...args]) {
  if (!Object.hasOwn(benchmarks, name)) fail(`There is no benchmark "${name}".\n${formatUsage()}`)
  const names = [...commonOptions, ...(benchmarks[name].options ?? [])]
  try {
    return { file: benchmarks[name].file, options: parseOptions(names, args) }
  } catch (error) {
    return fail(`${error.message}\nOptions of ${name}: ${names.map(formatOption).join(', ')}`)
  }
}

const args = process.argv.slice(2)
if (args.length === 0 || args.includes('--help')) {
  say(formatUsage())
} else {
  const { file, options } = readCommandLine(args)
  if (process.platform !== 'linux') fail('The benchmarks read CPU time and memory from /proc, which only Linux has.')
  ensureDependencies(say)
  ensureBuild(say)
  const scratch = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
  process.once('exit', () => rmSync(scratch, { recursive: true, force: true }))
  // Imported only now, because it needs the dependencies.
  const { runBenchmark } = await import('./runner.mjs')
  await runBenchmark(join(projectFolder, 'test', 'bench', file), options, scratch)
}
