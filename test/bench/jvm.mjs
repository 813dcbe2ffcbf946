// Compares @Brokerbench with Spring's @EmbeddedKafka, each in new JVMs with default options.
import { execFileSync } from 'node:child_process'
import { delimiter, join } from 'node:path'
import { version } from '../../packaging/runtime/runtime.mjs'
import { fetchJars } from '../helpers/clients/kafka-jars.mjs'
import { measureColumns } from '../helpers/benchmarks/measure.mjs'

export const caption = 'uses one broker and Spring for Apache Kafka 4.0.'
export const parts = { fixtures }

/** Builds the jars, compiles the fixtures, and returns their class path. */
export async function prepare({ checkout, scratch }) {
  const dist = join(scratch, 'dist')
  execFileSync(process.execPath, [join(checkout, 'packaging', 'jvm', 'build.mjs'), '--out', dist], { stdio: 'inherit' })
  const repository = join(dist, 'maven', 'org', 'brokerbench')
  const ids = ['brokerbench-junit', `brokerbench-runtime-${process.platform}-${process.arch}`]
  const jars = ids.map(id => join(repository, id, version, `${id}-${version}.jar`))
  const sources = join(import.meta.dirname, 'jvm')
  const classPath = [scratch, ...jars, await fetchJars(join(sources, 'pom.xml'), 'embedded-kafka')].join(delimiter)
  execFileSync('javac', ['-proc:none', '-d', scratch, '-cp', classPath, join(sources, 'Fixtures.java')], { stdio: 'inherit' })
  return classPath
}

async function fixtures(run, classPath) {
  const env = { ...process.env, BROKERBENCH_CACHE_DIR: join(run.scratch, 'cache') }
  const classNames = { '`@Brokerbench`': 'Ours', '`@EmbeddedKafka`': 'Embedded' }
  const runFixture = className => {
    const output = execFileSync('java', ['-cp', classPath, 'Fixtures', className], { env, encoding: 'utf8', stdio: 'pipe' })
    const readSeconds = round => Number(new RegExp(`^${round} class: cluster ready\\t(.*)$`, 'm').exec(output)[1]) / 1_000
    return {
      'cluster for the first test class, s': readSeconds('first'),
      'cluster for the second test class, s': readSeconds('second'),
    }
  }
  // The first run unpacks the runtime.
  runFixture('Ours')
  return await measureColumns(Object.keys(classNames), column => runFixture(classNames[column]), run.scale(3))
}
