// Compares @Brokerbench with Spring's @EmbeddedKafka, each in new JVMs with default options.
import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { version } from '../../packaging/runtime/runtime.mjs'
import { fail } from '../../src-main/setup/steps.mjs'
import { fetchJars } from '../interop/java/kafka-jars.mjs'
import { findMedians, prefixLabels, repeat } from './measure.mjs'

export const parts = { fixtures }

/** Compiles the fixtures, and returns their class path. */
export async function prepare({ checkout, scratch }) {
  const repository = join(checkout, 'dist', 'maven', 'org', 'brokerbench')
  if (!existsSync(repository)) fail('First run: npm run package:jvm')
  const ids = ['brokerbench-junit', `brokerbench-runtime-${process.platform}-${process.arch}`]
  const jars = ids.map(id => join(repository, id, version, `${id}-${version}.jar`))
  const sources = join(import.meta.dirname, 'jvm')
  const classPath = [scratch, ...jars, await fetchJars(join(sources, 'pom.xml'), 'embedded-kafka')].join(delimiter)
  execFileSync('javac', ['-proc:none', '-d', scratch, '-cp', classPath, join(sources, 'Fixtures.java')], { stdio: 'inherit' })
  return classPath
}

async function fixtures(run, classPath) {
  const env = { ...process.env, BROKERBENCH_CACHE_DIR: join(run.scratch, 'cache') }
  const runFixture = (title, className) => {
    const output = execFileSync('java', ['-cp', classPath, 'Fixtures', className], { env, encoding: 'utf8', stdio: 'pipe' })
    const rows = [...output.matchAll(/^(\w+ class: .*)\t(.*)$/gm)].map(([, label, ms]) => [`${label}, ms`, Number(ms)])
    return prefixLabels(title, Object.fromEntries(rows))
  }
  const unpacking = runFixture('@Brokerbench, runtime not unpacked yet', 'WithoutClient')
  const rounds = await repeat(run.scale(3), () => ({
    ...runFixture('@Brokerbench', 'Ours'),
    ...runFixture('@Brokerbench', 'WithoutClient'),
    ...runFixture('@EmbeddedKafka', 'Embedded'),
  }))
  return { ...findMedians(rounds), ...unpacking }
}
