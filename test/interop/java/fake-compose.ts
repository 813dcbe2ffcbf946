import { spawn } from 'node:child_process'
import { randomInt } from 'node:crypto'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { type ComposeService, readComposeServices } from '../../helpers/clusters/exported-cluster.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { jarFolder } from '../../helpers/clients/kafka-jars.mjs'

/**
 * Does what the compose file of an export says, without containers. Each service gets a loopback address of its own, under its name in
 * a hosts file of Java. Kafka runs in the mounted folder, and published ports are forwarded. Resolves to Kafka's log so far.
 */
export async function composeUp(folder: string): Promise<() => string> {
  const network = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`
  const services = Object.values(readComposeServices(folder))
    .filter(service => service.image.startsWith('apache/kafka:'))
    .map((service, index) => ({ service, address: `${network}.${index + 1}` }))
  const hosts = join(scratchFolder(), 'hosts')
  writeFileSync(hosts, services.map(({ address, service }) => `${address} ${service.hostname}\n`).join(''))
  const nodes = services.map(({ address, service }) => {
    const [, published = '', own = ''] = service.ports[0]?.split(':') ?? []
    const forwarder = join(projectFolder, 'test', 'helpers', 'clusters', 'image', 'forward-ports.mjs')
    return {
      kafka: startKafka(folder, service, hosts),
      forwarder: run(process.execPath, [forwarder, `${address}:${published}:${own}`]),
    }
  })
  await Promise.all(
    nodes.flatMap(({ forwarder, kafka }) => [forwarder.prints('listening'), kafka.prints('Kafka Server started')]),
  )
  return () => nodes.map(({ kafka }) => kafka.output()).join('')
}

function startKafka(folder: string, service: ComposeService, hosts: string) {
  const [mounted = '', mountPoint] = service.volumes[0]?.split(':') ?? []
  const [script, ...args] = service.command
  expect([script, service.working_dir]).toEqual(['/opt/kafka/bin/kafka-server-start.sh', mountPoint])
  const log = [
    `-Dlog4j2.configurationFile=${join(projectFolder, 'test/peers/kafka/log4j2.properties')}`,
    '-Dkafka.log.level=INFO',
  ]
  const options = ['-Xmx320m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', `-Djdk.net.hosts.file=${hosts}`, ...log]
  const jars = join(jarFolder(service.image.split(':')[1]), '*')
  return run('java', [...options, '-cp', jars, 'kafka.Kafka', ...args], join(folder, mounted))
}

function run(program: string, args: readonly string[], cwd?: string) {
  const child = spawn(program, args, { cwd })
  const ended = once(child, 'close')
  let output = ''
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (text: Buffer) => (output += text.toString()))
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
  })
  async function prints(text: string): Promise<void> {
    await expect.poll(() => output.includes(text) || child.exitCode !== null, { timeout: 200_000, interval: 200 }).toBe(true)
    if (child.exitCode !== null) throw new Error(`${program} has ended: ${output.slice(-5_000)}`)
  }
  return { output: () => output, prints }
}
