// What docs/guides/moving-data.md says about clients that run through a restore. Each program has an idempotent producer, a transactional one that
// it replaces after an error, and a consumer that commits every record except "open".
import { spawn } from 'node:child_process'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished } from 'vitest'
import { startLibraryCluster } from '../../helpers/clusters/library-cluster.ts'
import { kcat } from '../../helpers/clients/kcat.ts'
import { pythonPath } from '../librdkafka/python.ts'
import { compileJava, kafkaToolsMissing } from '../../helpers/clients/kafka-jars.mjs'

const source = (name: string): string => join(import.meta.dirname, 'restored', name)
const patience = { timeout: 90_000, interval: 50 }

const commands = {
  java() {
    const java = compileJava(source('Restored.java'), 'Restored')
    onTestFinished(java.remove)
    return ['java', ...java.javaArguments]
  },
  librdkafka: () => [pythonPath, source('restored.py')],
  kafkajs: () => [process.execPath, source('restored.mjs')],
}

function start([command = '', ...args]: readonly string[]) {
  const child = spawn(command, args, { stdio: ['ignore', 'pipe', 'ignore'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const lines: string[] = []
  createInterface({ input: child.stdout }).on('line', line => lines.push(line))
  const said = (word: string) => lines.filter(line => line.startsWith(word))
  async function goesOn(): Promise<void> {
    for (const word of ['sent', 'paid']) {
      const before = said(word).length
      await expect.poll(() => said(word).length, { ...patience, message: word }).toBeGreaterThan(before + 2)
    }
  }
  return { lines, said, goesOn }
}

it.for([
  ['java', 'classic'],
  ['java', 'consumer'],
  ['librdkafka', 'classic'],
  ['librdkafka', 'consumer'],
  ['kafkajs', 'classic'],
] as const)('%s with the %s protocol continues after a restore', async ([library, protocol], { skip }) => {
  skip(library === 'java' && kafkaToolsMissing() !== undefined, kafkaToolsMissing())
  const cluster = await startLibraryCluster({ brokers: 3, topics: ['app', 'app-sent', 'app-paid'] })
  const write = (value: string) => kcat(['-b', cluster.bootstrap, '-P', '-t', 'app'], `${value}\n`)
  const app = start([...commands[library](), cluster.bootstrap, 'app', protocol])
  async function passes(value: string): Promise<void> {
    await write(value)
    await expect.poll(() => app.lines, patience).toContain(`read ${value}`)
  }
  for (const value of ['committed', 'open']) await passes(value)
  await app.goesOn()
  await cluster.snapshot('seeded')
  await app.goesOn()
  expect(app.lines.filter(line => line.includes('failed'))).toEqual([])
  // Clients now learn leader epochs that the snapshot does not have.
  for (const id of [1, 2, 3, 1, 2, 3]) await cluster.restartBroker(id)
  for (const value of ['one', 'two', 'three']) await passes(value)
  await app.goesOn()
  app.lines.length = 0

  await cluster.restore('seeded')

  await expect.poll(() => app.said('read'), patience).toEqual(['read open'])
  await passes('after')
  await app.goesOn()
  expect(app.said('read')).toEqual(['read open', 'read after'])
  expect([...app.said('producer failed'), ...app.said('consumer failed')]).toEqual([])
  expect(app.said('transaction failed')).not.toEqual([])
})
