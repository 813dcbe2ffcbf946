import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { promisify } from 'node:util'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { expect, it, onTestFinished } from 'vitest'
import { defaultDataDirectory } from '../../../src-main/settings/directories.ts'
import { openSettings } from '../../../src-main/settings/settings.ts'
import { createTopics, createTestKafka } from '../../helpers/clients/kafkajs-client.ts'
import { projectFolder } from '../../helpers/app/serve-process.ts'
import { addScramUsers } from '../../helpers/checks/authentication/play.ts'
import { hiddenCluster } from '../../helpers/clusters/tunnels/hidden-cluster.ts'
import { startSshd } from '../../helpers/clusters/tunnels/servers.ts'
import { scratchFolder } from '../../helpers/system/scratch-folder.ts'
import { describeHost, useSshConfig } from '../../helpers/clusters/tunnels/ssh-config.ts'

const program = (name: string) => join(projectFolder, 'out', 'main', `${name}.js`)
const count = (text: string, part: string) => text.split(part).length - 1

/** A user whose saved connection `far` leads through SSH to two brokers that want SCRAM. */
async function userOfFarCluster(kind: 'ssh' | 'openssh') {
  const advertises = (id: number, port: number) => `b${id}.kafka.example:${port}`
  const cluster = await hiddenCluster({ brokers: 2, advertises, protocol: 'SASL_PLAINTEXT' })
  await addScramUsers(cluster.insidePorts[0] ?? 0)
  await cluster.caughtUp()
  const [sshd, home] = [await startSshd(), scratchFolder()]
  const openssh = kind === 'openssh' ? useSshConfig(describeHost('bastion', sshd)) : undefined
  const PATH = process.env['PATH'] ?? ''
  const env = {
    PATH,
    HOME: home,
    XDG_DATA_HOME: home,
    TMPDIR: openssh?.temporary ?? home,
    BROKERBENCH_SSH_PASSPHRASE: 'open sesame',
  }
  const data = defaultDataDirectory({ platform: process.platform, home, environment: env })
  mkdirSync(data, { recursive: true })
  const tunnel =
    kind === 'openssh'
      ? { kind, destination: 'bastion' }
      : { kind, server: sshd.host, jump: null, knownHostsFile: sshd.knownHostsFile }
  const route = { mappings: ['b1.kafka.example=localhost', 'b2.kafka.example=localhost'], tunnel }
  const saved = { id: 'f', name: 'far', readOnly: false, colour: null, security: null, registry: null, route }
  openSettings(join(data, 'settings.json'), () => {}).changeProfiles(() => [
    { ...saved, bootstrap: [advertises(1, cluster.ports[0] ?? 0)] },
  ])
  function signedInWith(password: string): string[] {
    const file = join(home, `${password}.properties`)
    const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="alice" password="${password}";`
    writeFileSync(file, `security.protocol=SASL_PLAINTEXT\nsasl.mechanism=SCRAM-SHA-256\nsasl.jaas.config=${login}\n`)
    return ['-c', 'far', '--command-config', file]
  }
  return { ports: cluster.ports, sshd, openssh, env, signedInWith }
}

function startProxy(args: readonly string[], env: Record<string, string>) {
  const child = spawn(process.execPath, [program('proxy'), ...args], { env })
  onTestFinished(() => void child.kill('SIGKILL'))
  let stderr = ''
  child.stderr.on('data', part => (stderr += String(part)))
  const ended = once(child, 'close').then(([status]) => ({ status: status as number, stderr }))
  const ready = once(createInterface({ input: child.stdout }), 'line').then(String)
  return { child, ended, firstLine: Promise.race([ready, ended.then(() => stderr)]) }
}

it.each(['ssh', 'openssh'] as const)('takes the proxy, MCP and the CLI through a tunnel of kind %s', async kind => {
  const { ports, sshd, openssh, env, signedInWith } = await userOfFarCluster(kind)
  const refusal = await startProxy(signedInWith('not-this'), env).ended
  expect(refusal).toEqual({ status: 1, stderr: expect.stringMatching(/password|credentials/i) as string })
  expect(refusal.stderr).not.toContain('not-this')

  const proxy = startProxy(signedInWith('alice-secret'), env)
  const line = await proxy.firstLine
  expect(line).toMatch(/^ready bootstrap=(127\.0\.0\.1:\d+,?){3}$/)
  // This client knows neither the tunnel nor the password.
  const kafka = createTestKafka(line.split(/[=,]/)[1] ?? '')
  const [topic, admin, producer] = ['parcels', kafka.admin(), kafka.producer()]
  await Promise.all([admin.connect(), producer.connect()])
  await createTopics(admin, [{ topic, replicaAssignment: [{ partition: 0, replicas: [2] }] }])
  await producer.send({ topic, messages: [{ value: 'from afar' }] })
  await Promise.all([admin.disconnect(), producer.disconnect()])
  await expect.poll(sshd.log).toContain(`target localhost port ${ports[1]}`)
  proxy.child.kill('SIGTERM')
  expect(await proxy.ended).toEqual({ status: 0, stderr: '' })

  const agent = new Client({ name: 'test', version: '1' })
  onTestFinished(() => agent.close())
  const args = [program('kafka-commands'), 'mcp', ...signedInWith('alice-secret')]
  await agent.connect(new StdioClientTransport({ command: process.execPath, args, env }))
  const { content } = await agent.callTool({ name: 'read_records', arguments: { topic } })
  expect(content).toMatchObject([{ text: expect.stringContaining('from afar') as string }])
  await agent.close()

  const list = [program('kafka-commands'), 'topics', '--list', ...signedInWith('alice-secret')]
  expect(await promisify(execFile)(process.execPath, list, { env })).toEqual({ stdout: 'parcels\n', stderr: '' })

  // One session for each of the four programs, and none is left.
  expect(count(sshd.log(), 'Accepted publickey')).toBe(4)
  if (openssh) await expect.poll(openssh.leftOver).toEqual([])
  else await expect.poll(() => count(sshd.log(), 'Disconnected from user')).toBe(4)
})
