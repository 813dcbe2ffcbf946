// Covers: src-main/cli/kafka/
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { GroupMember } from '../helpers/clients/group-member.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'
import { type CommandLine, readCommandLines } from './kafka-commands/command-lines.ts'
import { type Answer, startKafkaTools } from '../helpers/clients/kafka-tools.ts'
import { compared, withoutTraces } from './kafka-commands/comparable.ts'
import { runCli } from '../helpers/app/run-cli.ts'
import { openScene, type Scene } from './kafka-commands/scene.ts'

const entry = join(projectFolder, 'out', 'main', 'kafka-commands.js')

/** The recorded output of Kafka's own tools. `RECORD_KAFKA_COMMANDS=1` records it again, which needs a JVM. */
const recording = join(projectFolder, 'test', 'fixtures', 'kafka-commands.json')
const records = process.env.RECORD_KAFKA_COMMANDS !== undefined
const lines = readCommandLines()

let scene: Scene
beforeAll(async () => {
  scene = await openScene()
})
afterAll(() => scene.close())

const masked = ({ status, stdout, stderr }: Answer): Answer => ({
  status,
  stdout: scene.masked(stdout),
  stderr: scene.masked(stderr),
})

async function runCaughtUp(...command: Parameters<typeof runCli>): Promise<Answer> {
  await scene.caughtUp()
  return await runCli(...command)
}

if (records)
  it("records the output of Kafka's tools", { timeout: 900_000 }, async () => {
    const tools = startKafkaTools()
    const answers: Record<string, Answer> = {}
    try {
      for (const line of lines) {
        if (line.text.startsWith('@')) await scene.act(line)
        else answers[line.key] = withoutTraces(masked(await tools.run(scene.argumentsOf(line), line.input)))
      }
    } finally {
      writeFileSync(recording, `${JSON.stringify(answers, null, 1)}\n`)
      tools.close()
    }
    expect(Object.values(answers).filter(({ status }) => status === -1)).toEqual([])
  })
else
  describe("prints the same as Kafka's own tool", () => {
    const answers = (existsSync(recording) ? JSON.parse(readFileSync(recording, 'utf8')) : {}) as Record<string, Answer>

    it.each(lines.map(line => [line.text, line] as const))('%s', async (_, line: CommandLine) => {
      if (line.text.startsWith('@')) return scene.act(line)
      const ours = masked(await runCaughtUp(scene.argumentsOf(line), line.input, { isKafkaScript: true }))
      const theirs = answers[line.key]
      if (theirs === undefined) throw new Error('not recorded: run with RECORD_KAFKA_COMMANDS=1')
      const [own, wanted] = compared(ours, theirs, line)
      expect(own).toEqual(wanted)
    })
  })

if (!records)
  it('lag leaves out the records that have been removed, and replica-verification finds no difference between replicas', async () => {
    const run = (name: string, line: string, input = '', more = {}) =>
      runCaughtUp([name, ...scene.server, ...line.split(' ')], input, more)
    await run('topics', '--create --topic purged --partitions 1 --replication-factor 3')
    await run('console-producer', '--topic purged', 'a\nb\nc\nd\ne\n')
    await run('consumer-groups', '--group nightly --topic purged --reset-offsets --to-offset 1 --execute')
    const offsets = Buffer.from('{"version":1,"partitions":[{"topic":"purged","partition":0,"offset":4}]}')
    await run('delete-records', '--offset-json-file offsets.json', '', { readFile: () => offsets })
    const lag = JSON.parse((await run('lag', '--group nightly --json')).stdout) as unknown
    expect(lag).toEqual([{ group: 'nightly', topic: 'purged', lag: 1, lagKind: 'exact', partitions: 1, removed: 3 }])
    expect((await run('lag', '--group nigthly')).stderr).toBe('Group nigthly not found.\n')

    const [ending, lines] = [new AbortController(), [] as string[]]
    const write = async (line: string) => void (lines.push(line) && line.includes('max lag is 0') && ending.abort())
    const words = '--topics-include purged --time -2 --report-interval-ms 0 --max-wait-ms 10'
    await run('replica-verification', words, '', { write, signal: ending.signal })
    expect(lines.at(-1)).toMatch(/: max lag is 0 for partition purged-0 at offset 5 among 1 partitions\n$/)
    expect(lines.filter(line => /match/.test(line))).toEqual([])
  })

if (!records)
  it('streams-application-reset fails while a killed application is still a member, and removes it with --force', async () => {
    const run = (name: string, line: string, input = '') => runCaughtUp([name, ...scene.server, ...line.split(' ')], input)
    for (const topic of ['clicks', 'counter-store-changelog']) await run('topics', `--create --topic ${topic} --partitions 1`)
    await run('console-producer', '--topic clicks', 'a\nb\n')
    const program = join(import.meta.dirname, 'kafkajs-member.mjs')
    const member = new GroupMember(process.execPath, [program, scene.server[1] ?? '', 'counter', 'clicks', '300000'])
    onTestFinished(() => member.kill())
    const lag = async () => JSON.parse((await run('lag', '--group counter --json')).stdout || '[]') as unknown
    await expect.poll(lag).toMatchObject([{ lag: 0 }])
    await member.kill()

    expect((await run('consumer-groups', '--group counter --all-topics --reset-offsets --to-earliest --execute')).status).toBe(1)
    const reset = (more: string) => run('streams-application-reset', `--application-id counter --input-topics clicks${more}`)
    expect(await reset('')).toMatchObject({ status: 1, stderr: expect.stringContaining("'counter' is still active") })
    expect(await reset(' --force')).toMatchObject({ status: 0, stderr: '' })
    expect(await lag()).toMatchObject([{ lag: 2 }])
    await expect.poll(async () => (await run('topics', '--list')).stdout).not.toContain('counter-store-changelog')
  })

if (!records)
  describe('as a process', () => {
    const start = (...words: readonly string[]) => {
      const [name = '', ...others] = words
      const child = spawn(process.execPath, [entry, name, ...scene.server, ...others], { stdio: ['ignore', 'pipe', 'pipe'] })
      let stderr = ''
      child.stderr.on('data', text => (stderr += String(text)))
      const ended = new Promise<number | null>(resolve => child.once('close', resolve))
      const firstOutput = () => Promise.race([once(child.stdout, 'data'), ended.then(() => Promise.reject(new Error(stderr)))])
      return { child, ended, complaints: () => stderr, firstOutput }
    }

    it('ends without an error when its output is closed', async () => {
      const { child, complaints, ended, firstOutput } = start('console-consumer', '--topic', 'orders', '--from-beginning')
      await firstOutput()
      child.stdout.destroy()
      // It notices this with the next record.
      await runCli(['console-producer', ...scene.server, '--topic', 'orders'], 'one more\n')
      expect([await ended, complaints()]).toEqual([0, ''])
    })

    it('commits and leaves its group when it is interrupted', async () => {
      const { child, complaints, ended, firstOutput } = start(
        'console-consumer',
        '--topic',
        'defaults',
        '--group',
        'interrupted',
        '--from-beginning',
      )
      await runCli(['console-producer', ...scene.server, '--topic', 'defaults'], 'one more\n')
      await firstOutput()
      child.kill('SIGINT')
      expect([await ended, complaints()]).toEqual([130, expect.stringMatching(/^Processed a total of \d+ messages\n$/)])
      const { stdout } = await runCli(['consumer-groups', ...scene.server, '--describe', '--group', 'interrupted', '--json'])
      const [group] = JSON.parse(stdout) as [{ members: unknown[]; offsets: { committed: number }[] }]
      expect(group.members).toEqual([])
      expect(group.offsets[0]?.committed).toBeGreaterThan(0)
    })
  })
