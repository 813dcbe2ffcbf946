// `npm run bench -- NAME… [options]` measures the tables of docs/reference/performance.md. A benchmark is a module that exports
// `prepare`, which starts what is measured, `parts`, each of which returns rows of its table, and `caption`, which continues the
// sentence that starts with its command. `--write` puts them between `<!-- NAME -->` and `<!-- /NAME -->`. See benchmark.d.ts.
// The manual shows only a benchmark's `publishedParts` (benchmark-list.mjs), without the rows in unpublished-rows.mjs.
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { ensureBuild, ensureDependencies, fail } from '../../src-main/setup/steps.mjs'
import { benchmarks } from './benchmark-list.mjs'
import { conditionsOption } from './scale/conditions.mjs'

const positiveNumber = { expected: 'a positive number', isValid: text => Number(text) > 0, parse: Number }
const builtRelease = {
  value: 'DIR',
  expected: 'the directory of a built release',
  isValid: text => existsSync(join(text, 'out', 'main', 'serve.js')),
  parse: resolve,
}
const commonOptions = ['only', 'scale', 'write']
const optionTable = {
  only: { value: 'PARTS', about: 'measure only these parts, separated by commas', parse: text => text.split(',') },
  scale: { ...positiveNumber, value: 'FACTOR', about: 'multiply sizes and durations; 0.01 shows that a benchmark works' },
  write: {
    about: 'measure the published parts and rewrite their table in the manual, if the machine was idle; implies --vs-kafka',
  },
  'vs-kafka': { about: 'then measure Apache Kafka' },
  'vs-release': { ...builtRelease, about: 'then measure the release that is built in DIR' },
  minutes: { ...positiveNumber, value: 'N', about: 'stay on the Overview this long, whatever the scale; 30 by default' },
  conditions: conditionsOption,
  data: { value: 'DIR', about: 'keep the topics in DIR for later runs', parse: resolve },
  topics: {
    value: 'N',
    about: 'use this many topics; 27 by default',
    expected: 'a whole number from 8',
    isValid: text => /^\d+$/.test(text) && Number(text) >= 8,
    parse: Number,
  },
  remote: { about: 'use a cluster behind a link with 50 Mbit/s and a round trip of 50 ms' },
  program: { value: 'PATH', about: 'measure an installed app', expected: 'an existing file', isValid: existsSync },
}

const say = text => process.stdout.write(`${text}\n`)
const formatOption = name => `--${name} ${optionTable[name].value ?? ''}`.trim()

function formatUsage() {
  const formatBenchmark = ([name, { about, options = [] }]) =>
    `  ${name.padEnd(20)}${[about, ...options.map(option => `[${formatOption(option)}]`)].join(' ')}`
  return [
    'Usage: npm run bench -- NAME… [--only PARTS] [--scale FACTOR] [--write] [options]\n',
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

/** The page shows the published parts at their full size, beside Kafka if they can measure it. */
function addPageOptions(name, options) {
  const other = Object.keys(options).find(option => option !== 'write' && option !== 'vs-kafka')
  if (other !== undefined) throw new Error(`--write cannot be combined with --${other}`)
  const { publishedParts, options: ownOptions } = benchmarks[name]
  if (publishedParts === undefined) throw new Error(`${name} has no table in the manual, so it cannot be used with --write`)
  return { ...options, only: publishedParts, 'vs-kafka': ownOptions?.includes('vs-kafka') }
}

function readBenchmark(name, args) {
  if (!Object.hasOwn(benchmarks, name)) fail(`There is no benchmark "${name}".\n${formatUsage()}`)
  const names = [...commonOptions, ...(benchmarks[name].options ?? [])]
  try {
    const options = parseOptions(names, args)
    return { ...benchmarks[name], name, options: options.write ? addPageOptions(name, options) : options }
  } catch (error) {
    return fail(`${error.message}\nOptions of ${name}: ${names.map(formatOption).join(', ')}`)
  }
}

const args = process.argv.slice(2)
const firstOption = args.findIndex(word => word.startsWith('-'))
const names = firstOption < 0 ? args : args.slice(0, firstOption)
if (args.length === 0 || args.includes('--help')) {
  say(formatUsage())
} else {
  if (names.length === 0) fail(`Name a benchmark before the options.\n${formatUsage()}`)
  const selected = names.map(name => readBenchmark(name, args.slice(names.length)))
  if (process.platform !== 'linux') fail('The benchmarks read CPU time and memory from /proc, which only Linux has.')
  ensureDependencies(say)
  ensureBuild(say)
  const scratch = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
  process.once('exit', () => rmSync(scratch, { recursive: true, force: true }))
  // Imported only now, because it needs the dependencies.
  const { runBenchmarks } = await import('./runner.mjs')
  await runBenchmarks(selected, scratch)
}
