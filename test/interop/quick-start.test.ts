import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished } from 'vitest'
import { freePorts } from '../helpers/system/free-ports.ts'
import { projectFolder } from '../helpers/app/serve-process.ts'

interface Answer {
  readonly status: number
  readonly stdout: string
  readonly stderr: string
}

/** A folder like an unpacked release of Kafka, with our commands in `bin` and Kafka's own settings, on free ports. */
async function openRelease() {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-quick-start-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const [port = 0, controllerPort = 0] = await freePorts(2)
  const settings = readFileSync(join(projectFolder, 'test', 'fixtures', 'kafka-config', 'server.properties'), 'utf8')
  mkdirSync(join(folder, 'config'))
  writeFileSync(
    join(folder, 'config', 'server.properties'),
    settings
      .replaceAll(':9092', `:${port}`)
      .replaceAll(':9093', `:${controllerPort}`)
      .replace('/tmp/kraft-combined-logs', join(folder, 'data')),
  )
  /** Runs a line as it is printed in the quick start, in a shell. */
  const run = (line: string) =>
    new Promise<Answer>(resolve => {
      const shell = execFile(
        'sh',
        ['-c', line.replaceAll('localhost:9092', `localhost:${port}`)],
        { cwd: folder },
        (_, stdout, stderr) => resolve({ status: shell.exitCode ?? -1, stdout, stderr }),
      )
    })
  await run(`'${process.execPath}' '${join(projectFolder, 'src-main', 'setup', 'brokerbench.mjs')}' install-shims bin`)
  return { folder, run }
}

async function startServer(folder: string): Promise<ChildProcess> {
  const server = spawn('bin/kafka-server-start.sh', ['config/server.properties'], {
    cwd: folder,
    stdio: ['ignore', 'pipe', 'ignore'],
  })
  onTestFinished(() => void server.kill('SIGKILL'))
  const [line] = (await once(createInterface({ input: server.stdout }), 'line')) as [string]
  expect(line).toMatch(/^ready node.id=1 /)
  return server
}

it("runs Kafka's quick start as it is printed", async () => {
  const { folder, run } = await openRelease()
  const format =
    'KAFKA_CLUSTER_ID="$(bin/kafka-storage.sh random-uuid)" && bin/kafka-storage.sh format --standalone -t $KAFKA_CLUSTER_ID -c config/server.properties'
  expect(await run(format)).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/^Formatting dynamic metadata voter directory .* with metadata.version 4.4-IV2.$/m) as string,
  })
  expect(await run(format)).toMatchObject({ status: 1, stderr: expect.stringContaining('is already formatted') as string })
  const server = await startServer(folder)
  const ended = once(server, 'exit')

  const topic = 'quickstart-events --bootstrap-server localhost:9092'
  expect(await run(`bin/kafka-topics.sh --create --topic ${topic}`)).toMatchObject({
    stdout: 'Created topic quickstart-events.\n',
  })
  const events = 'This is my first event\nThis is my second event\n'
  expect(await run(`printf '${events}' | bin/kafka-console-producer.sh --topic ${topic}`)).toMatchObject({ status: 0 })
  expect(await run(`bin/kafka-console-consumer.sh --topic ${topic} --from-beginning --max-messages 2`)).toMatchObject({
    stdout: events,
  })
  expect(await run('bin/connect-standalone.sh config/connect-standalone.properties')).toMatchObject({
    status: 1,
    stderr: expect.stringContaining('Kafka Connect runs connectors written in Java') as string,
  })

  expect(await run('bin/kafka-server-stop.sh --node-id=1')).toMatchObject({ status: 0 })
  expect(await ended).toEqual([0, null])
})
