import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import {
  expectedReadings,
  failingOrder,
  deadLetterTopics,
  readingOf,
  saveRecordedDeadLetters,
} from '../../helpers/data/recorded-dead-letters.ts'
import { createTopicClient } from '../../helpers/clients/topic-client.ts'
import { fetchJars, hasProgram } from '../../helpers/clients/kafka-jars.mjs'

const run = promisify(execFile)
const here = fileURLToPath(new URL('.', import.meta.url))

const missing = ['java', 'javac', 'mvn'].find(program => !hasProgram(program))
if (missing !== undefined) process.stdout.write(`letter-writers: there is no ${missing} here; only recorded letters are read\n`)

const jarsOf = (folder: string, name: string): Promise<string> => fetchJars(join(here, folder, 'pom.xml'), name)

function startJava(folder: string, words: readonly string[]): void {
  const child = spawn('java', ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', ...words], {
    cwd: folder,
    stdio: 'ignore',
  })
  const ended = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
}

async function startBilling(folder: string, bootstrap: string): Promise<void> {
  const jars = await jarsOf('letter-writers', 'letter-writers')
  await run('javac', ['-proc:none', '-cp', jars, '-d', folder, join(here, 'letter-writers', 'Billing.java')])
  startJava(folder, ['-cp', `${jars}:.`, 'shop.Billing', bootstrap])
}

async function startSink(folder: string, bootstrap: string): Promise<void> {
  const worker = [
    `bootstrap.servers=${bootstrap}`,
    'listeners=http://127.0.0.1:0',
    'key.converter=org.apache.kafka.connect.storage.StringConverter',
    'value.converter=org.apache.kafka.connect.json.JsonConverter',
    'offset.storage.file.filename=offsets',
    'plugin.discovery=service_load',
  ]
  const sink = [
    'name=archive',
    'connector.class=FileStreamSink',
    'topics=orders',
    'file=archive.txt',
    'errors.tolerance=all',
    'errors.deadletterqueue.topic.name=connect',
    'errors.deadletterqueue.context.headers.enable=true',
  ]
  writeFileSync(join(folder, 'worker.properties'), worker.join('\n'))
  writeFileSync(join(folder, 'sink.properties'), sink.join('\n'))
  const main = ['org.apache.kafka.connect.cli.ConnectStandalone', 'worker.properties', 'sink.properties']
  startJava(folder, ['-cp', await jarsOf('connect', 'kafka-connect'), ...main])
}

it.skipIf(missing !== undefined)('reads the dead letters that Spring, Connect and Streams write', async () => {
  const cluster = await startCluster({ brokers: 1, properties: { 'offsets.topic.num.partitions': '1' } })
  onTestFinished(() => cluster.close())
  const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join()
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-letters-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const topics = createTopicClient(bootstrap)
  for (const topic of ['orders', ...deadLetterTopics]) await topics.create(topic, 2)
  await topics.write('orders', [failingOrder])

  await Promise.all([startBilling(folder, bootstrap), startSink(folder, bootstrap)])

  const firstLetters = async () =>
    Object.fromEntries(await Promise.all(deadLetterTopics.map(async topic => [topic, (await topics.read(topic))[0]] as const)))
  const silent = async () =>
    Object.entries(await firstLetters()).flatMap(([topic, first]) => (first === undefined ? [topic] : []))
  await expect.poll(silent, { timeout: 240_000, interval: 2_000 }).toEqual([])
  const letters = await firstLetters()
  if (process.env['RECORD_DEAD_LETTERS'] === '1') saveRecordedDeadLetters(letters)
  for (const topic of deadLetterTopics) expect(readingOf(letters[topic]), topic).toEqual(expectedReadings[topic])
})
