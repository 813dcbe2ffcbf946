// `npm run bench:jvm` compares @Brokerbench with Spring's @EmbeddedKafka, each in new JVMs with default options. It uses the jars of
// `npm run package:jvm`. `-- --runs 9` changes the number of JVMs, and `-- --starts 500` instead starts that many clusters, eight at a time.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { parseArgs } from 'node:util'
import { version } from '../../packaging/runtime/runtime.mjs'
import { fail, projectFolder } from '../../src-main/setup/steps.mjs'
import { fetchJars } from '../interop/java/kafka-jars.mjs'
import { report } from './report.mjs'

const { values } = parseArgs({ options: { runs: { type: 'string', default: '5' }, starts: { type: 'string' } } })
const repository = join(projectFolder, 'dist', 'maven')
if (!existsSync(repository)) fail('First run: npm run package:jvm')
const sources = join(projectFolder, 'test', 'bench', 'jvm')
const libraries = await fetchJars(join(sources, 'pom.xml'), 'embedded-kafka')
const work = mkdtempSync(join(tmpdir(), 'brokerbench-bench-'))
const temporary = join(work, 'tmp')
const env = { ...process.env, TMPDIR: temporary, BROKERBENCH_CACHE_DIR: join(work, 'cache') }
const jarOf = id => join(repository, 'org', 'brokerbench', id, version, `${id}-${version}.jar`)
const classPath = [
  work,
  jarOf('brokerbench-junit'),
  jarOf(`brokerbench-runtime-${process.platform}-${process.arch}`),
  libraries,
].join(delimiter)

try {
  mkdirSync(temporary)
  execFileSync('javac', ['-proc:none', '-d', work, '-cp', classPath, join(sources, 'Fixtures.java')], { stdio: 'inherit' })
  if (values.starts === undefined) compare(Number(values.runs))
  else startMany(values.starts)
} finally {
  rmSync(work, { recursive: true, force: true })
}

function compare(runs) {
  const [[, unpackingMs]] = runFixture('WithoutClient')
  const ours = []
  const theirs = []
  for (let run = 0; run < runs; run++) {
    ours.push(...runFixture('Ours'), ...runFixture('WithoutClient'))
    theirs.push(...runFixture('Embedded'))
  }
  const figures = mediansOf(ours).set('first class: waitForRecords, with unpacking', Number(unpackingMs))
  report(`ms from the fixture's start, medians of ${runs}`, figures, mediansOf(theirs))
}

function startMany(count) {
  runFixture('starts', count)
  const left = readdirSync(temporary)
  if (left.length > 0) throw new Error(`Files are left: ${left.join(', ')}`)
  process.stdout.write(`${count} clusters started and stopped, with no failure and no process or file left.\n`)
}

function runFixture(...args) {
  const output = execFileSync('java', ['-cp', classPath, 'Fixtures', ...args], { env, encoding: 'utf8', stdio: 'pipe' })
  return [...output.matchAll(/^(\w+ class: .*)\t(.*)$/gm)].map(([, name, ms]) => [name, Number(ms)])
}

function mediansOf(samples) {
  const valuesOf = name => samples.flatMap(([other, ms]) => (other === name ? [ms] : [])).sort((a, b) => a - b)
  return new Map(samples.map(([name]) => [name, valuesOf(name)[Math.floor(valuesOf(name).length / 2)]]))
}
