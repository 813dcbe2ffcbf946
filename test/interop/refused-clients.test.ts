import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Kafka, logLevel } from 'kafkajs'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { kcat } from '../helpers/clients/kcat.ts'
import { slowPolling } from '../helpers/app/verdicts.ts'
import { newDataFolder, removeDataFolder } from '../helpers/app/serve-process.ts'
import { type LocalWorkbench, openLocalWorkbench } from '../helpers/app/workbench-in-process.ts'

let bench: LocalWorkbench
let secured: { readonly bootstrap: string; readonly clientFolder: string }

beforeAll(async () => {
  bench = await openLocalWorkbench(newDataFolder(), { brokers: 3, port: 0, overrides: { 'broker.session.timeout.ms': '60000' } })
  await bench.host.start()
  secured = await bench.call('local.secure', {})
  await bench.caughtUp()
})
afterAll(async () => {
  await bench.close()
  removeDataFolder(bench.folder)
})

const refusals = async () => {
  const findings = await bench.call('findings.all', { connection: 'local' })
  return findings.filter(({ id }) => id === 'sign-in-refused').map(({ evidence }) => evidence)
}

/** The settings that users get, as arguments of kcat. */
const settings = (): string[] =>
  readFileSync(join(secured.clientFolder, 'librdkafka.properties'), 'utf8')
    .split('\n')
    .filter(line => /^[a-z]/.test(line))
const listWith = (lines: readonly string[], ...more: string[]) => kcat(['-L', ...more, ...lines.flatMap(line => ['-X', line])])

it('does not report librdkafka for the spare connections that it drops, but reports clients that distrust the certificate', async () => {
  for (let run = 0; run < 20; run += 1) expect((await listWith(settings())).status).toBe(0)
  const lastRunMs = Date.now()
  expect(bench.complaints.filter(line => line.includes('refused'))).toEqual([])

  // kafkajs closes the connection without an alert, as the healthy client did. It fails until it is noticed.
  const kafka = new Kafka({ brokers: secured.bootstrap.split(','), ssl: true, logLevel: logLevel.NOTHING, retry: { retries: 0 } })
  const attempt = () => expect(kafka.admin().connect()).rejects.toThrow(/certificate/)
  await expect.poll(() => attempt().then(refusals), slowPolling).toEqual([expect.stringContaining('during the TLS handshake')])
  const { clients } = await bench.call('local.permissions', {})
  expect(Math.min(...clients.flatMap(({ refusal }) => refusal?.firstMs ?? []))).toBeGreaterThan(lastRunMs)

  const distrusting = settings().filter(line => !line.startsWith('ssl.ca'))
  expect((await listWith(distrusting, '-m', '2')).status).not.toBe(0)
  await expect.poll(refusals, slowPolling).toContainEqual(expect.stringContaining("does not trust this broker's certificate"))
})
