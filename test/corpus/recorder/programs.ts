import { execFile } from 'node:child_process'
import { delimiter, join } from 'node:path'
import { promisify } from 'node:util'
import { projectFolder } from '../../helpers/project/source-files.ts'
import { fetchJars } from '../../helpers/clients/kafka-jars.mjs'
import { findGoApplications, findPythonClients } from '../../setup/requirements.mjs'

const sources = join(projectFolder, 'test', 'corpus', 'applications')
const interop = join(projectFolder, 'test', 'interop', 'java')
const java = ['java', '-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1']

export type Programs = Awaited<ReturnType<typeof installPrograms>>

function pathOf(find: typeof findPythonClients): string {
  const { path, reason } = find(text => process.stdout.write(`${text}\n`))
  if (path === undefined) throw new Error(reason)
  return path
}

/** Installs the libraries and builds the applications. Returns the start of each program's command line. */
export async function installPrograms(classFolder: string) {
  const python = [pathOf(findPythonClients), '-u']
  const go = pathOf(findGoApplications)
  const frameworks = await fetchJars(join(interop, 'letter-writers', 'pom.xml'), 'letter-writers')
  const connect = await fetchJars(join(interop, 'connect', 'pom.xml'), 'kafka-connect')
  const mirror = await fetchJars(join(sources, 'java', 'pom.xml'), 'mirror-maker')
  const classes = [
    'WordCount',
    'SpringBilling',
    'SpringDefaults',
    'PlainClients',
    'DefaultTimeouts',
    'LoggingConsumers',
    'JavaEpisodes',
    'SpringEpisodes',
  ].map(name => join(sources, 'java', `${name}.java`))
  await promisify(execFile)('javac', [
    '-J-XX:TieredStopAtLevel=1',
    '-proc:none',
    '-cp',
    frameworks,
    '-d',
    classFolder,
    ...classes,
  ])
  const logging = `-Dlogback.configurationFile=${join(sources, 'java', 'logback.xml')}`
  const ours = [...java, logging, '-cp', `${classFolder}${delimiter}${frameworks}`]
  return {
    go: [go],
    aiokafka: [...python, join(sources, 'with_aiokafka.py')],
    librdkafka: [...python, join(sources, 'with_librdkafka.py')],
    kafkaPython: [...python, join(sources, 'with_kafka_python.py')],
    kafkajs: [process.execPath, join(sources, 'with-kafkajs.mjs')],
    java: [...ours, 'shop.PlainClients'],
    loggingJava: [...ours, 'shop.LoggingConsumers'],
    defaultJava: [...ours, 'shop.DefaultTimeouts'],
    defaultSpring: [...ours, 'shop.SpringDefaults'],
    librdkafkaEpisodes: [...python, join(sources, 'librdkafka_episodes.py')],
    javaEpisodes: [...ours, 'shop.JavaEpisodes'],
    kafkajsEpisodes: [process.execPath, join(sources, 'kafkajs-episodes.mjs')],
    springEpisodes: [...ours, 'shop.SpringEpisodes'],
    saramaEpisodes: [go, 'sarama-episodes'],
    streams: [...ours, 'shop.WordCount'],
    spring: [...ours, 'shop.SpringBilling'],
    connect: [...java, '-cp', connect, 'org.apache.kafka.connect.cli.ConnectDistributed'],
    mirrorMaker: [...java, '-cp', `${connect}${delimiter}${mirror}`, 'org.apache.kafka.connect.mirror.MirrorMaker'],
  }
}
