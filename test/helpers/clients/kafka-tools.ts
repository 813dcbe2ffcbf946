import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { createInterface } from 'node:readline'
import { jarFolder } from './kafka-jars.mjs'
import { projectFolder } from '../app/serve-process.ts'

export interface Answer {
  readonly status: number
  readonly stdout: string
  readonly stderr: string
}

const peers = join(projectFolder, 'test', 'peers', 'kafka')
const jvm = ['-Xmx400m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Djava.security.manager=allow']
/** The security manager is only needed to catch exits. */
const policy = 'grant { permission java.security.AllPermission; };'
const encoded = (text: string): string => Buffer.from(text).toString('base64')
const decoded = (text = ''): string => Buffer.from(text, 'base64').toString()

/** Kafka's own tools in one JVM (RunTools.java), called one after another. */
export function startKafkaTools() {
  const jars = jarFolder()
  const classes = mkdtempSync(join(tmpdir(), 'brokerbench-java-'))
  const path = [classes, join(jars, '*')].join(delimiter)
  const compiled = spawnSync('javac', ['-nowarn', '-d', classes, '-cp', path, join(import.meta.dirname, 'RunTools.java')])
  if (compiled.status !== 0) throw new Error(`javac: ${String(compiled.stderr)}`)
  writeFileSync(join(classes, 'all.policy'), policy)
  const settings = [
    `-Djava.security.policy==${join(classes, 'all.policy')}`,
    `-Dlog4j2.configurationFile=${join(peers, 'log4j2.properties')}`,
    '-Dkafka.log.level=OFF',
  ]
  const child = spawn('java', [...jvm, ...settings, '-cp', path, 'RunTools'], { stdio: ['pipe', 'pipe', 'ignore'] })
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]()
  // The script has a second table, for releases before Kafka 4.
  const [, table = ''] = /^declare -A mains=\(([^)]*)\)/m.exec(readFileSync(join(peers, 'tool'), 'utf8')) ?? []
  const mains = new Map([...table.matchAll(/\[([\w-]+)\]=(\S+)/g)].map(([, name, main]) => [name, main]))
  return {
    async run([name = '', ...words]: readonly string[], input: string): Promise<Answer> {
      child.stdin.write(`${[mains.get(name) ?? name, input, ...words].map(encoded).join(' ')}\n`)
      const { value } = (await lines.next()) as { value: string | undefined }
      if (value === undefined) throw new Error(`the JVM ended with ${name} ${words.join(' ')}`)
      const [status, stdout, stderr] = value.split(' ')
      return { status: Number(status), stdout: decoded(stdout), stderr: decoded(stderr) }
    },
    close() {
      child.stdin.end()
      rmSync(classes, { recursive: true, force: true })
    },
  }
}
