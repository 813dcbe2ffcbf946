import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it, onTestFinished } from 'vitest'
import { orderLines, runConnectOperations } from '../../helpers/checks/connect-operations.ts'
import { freePortRun } from '../../helpers/system/free-ports.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { recordingPath, recordingWorker, signIn, type Recording } from '../../helpers/data/recorded-connect.ts'
import { openWorkbenchOn } from '../../helpers/app/workbench-in-process.ts'
import { fetchJars, hasProgram } from '../../helpers/clients/kafka-jars.mjs'

const pom = fileURLToPath(new URL('connect/pom.xml', import.meta.url))
const authPackage = 'org.apache.kafka.connect.rest.basic.auth.extension'

const missing = ['java', 'mvn'].find(program => !hasProgram(program))
if (missing !== undefined) process.stdout.write(`kafka-connect: there is no ${missing} here; no real worker is asked\n`)

const workerProperties = (bootstrap: string, url: string): string =>
  [
    `bootstrap.servers=${bootstrap}`,
    `listeners=${url}`,
    'group.id=workers',
    'offset.flush.interval.ms=500',
    ...['key', 'value'].map(part => `${part}.converter=org.apache.kafka.connect.storage.StringConverter`),
    ...['config', 'offset', 'status'].map(kind => `${kind}.storage.topic=connect-${kind}`),
    'offset.storage.partitions=3',
    'plugin.discovery=service_load',
    `rest.extension.classes=${authPackage}.BasicAuthSecurityRestExtension`,
  ].join('\n')

/** A worker in distributed mode that asks for a password. Returns its address and its folder. */
async function startWorker(bootstrap: string): Promise<{ readonly url: string; readonly folder: string }> {
  const jars = await fetchJars(pom, 'kafka-connect')
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-connect-'))
  const url = `http://127.0.0.1:${await freePortRun(1)}`
  const files = {
    'worker.properties': workerProperties(bootstrap, url),
    'jaas.conf': `KafkaConnect { ${authPackage}.PropertyFileLoginModule required file="users.properties"; };`,
    'users.properties': `${signIn.username}=${signIn.password}`,
    'orders.txt': orderLines,
  }
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text)
  const options = ['-Xmx256m', '-XX:+UseSerialGC', '-XX:TieredStopAtLevel=1', '-Djava.security.auth.login.config=jaas.conf']
  const main = ['-cp', jars, 'org.apache.kafka.connect.cli.ConnectDistributed', 'worker.properties']
  const child = spawn('java', [...options, ...main], { cwd: folder, stdio: 'ignore' })
  const ended = once(child, 'exit')
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await ended
    rmSync(folder, { recursive: true, force: true })
  })
  const headers = { authorization: `Basic ${btoa(`${signIn.username}:${signIn.password}`)}` }
  await expect.poll(async () => (await fetch(`${url}/health`, { headers })).status, { timeout: 120_000, interval: 500 }).toBe(200)
  return { url, folder }
}

it.skipIf(missing !== undefined)('manages connectors on a worker of Apache Kafka that runs on our brokers', async () => {
  const cluster = await startCluster({ properties: { 'num.partitions': '1', 'broker.session.timeout.ms': '60000' } })
  onTestFinished(() => cluster.close())
  const bootstrap = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join()
  const { url, folder } = await startWorker(bootstrap)
  const recording: Recording = {}
  const worker = await recordingWorker(url, recording)
  onTestFinished(() => worker.close())
  const workbench = openWorkbenchOn(bootstrap)
  onTestFinished(() => workbench.close())

  await runConnectOperations({ workbench, worker, patienceMs: 60_000 })

  // The sink went on exactly where its offset was put.
  expect(readFileSync(join(folder, 'copy.txt'), 'utf8').trim().split('\n').at(-1)).toBe('{id=4}')
  if (process.env['RECORD_KAFKA_CONNECT'] === '1') writeFileSync(recordingPath, `${JSON.stringify(recording, null, 1)}\n`)
})
