import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { runCommand, type Installation } from '../../helpers/releases/programs.ts'
import type { Frozen } from '../../helpers/releases/frozen.ts'

export type Verdict = NonNullable<Frozen['verdict']>

/** The application that the shipped scenarios expect. Its producer is idempotent. */
const billing = `
  const { Consumer, Producer } = await import(process.argv[1])
  const servers = { 'bootstrap.servers': process.env.KAFKA_BOOTSTRAP_SERVERS }
  const consumer = new Consumer({ ...servers, 'group.id': 'billing', 'auto.offset.reset': 'earliest' })
  const producer = new Producer(servers)
  consumer.subscribe('orders')
  for (;;) {
    const orders = await consumer.poll()
    await Promise.all(orders.map(({ key, value }) => producer.send({ topic: 'payments', key, value })))
  }`

/** Runs one of the scenario files of a frozen release with a correct application. */
export async function runScenario(installation: Installation, folder: string, file: string): Promise<Verdict> {
  const client = pathToFileURL(join(installation.folder, 'out', 'main', 'client.js')).href
  const application = [installation.node, '--input-type=module', '-e', billing, client]
  const report = await runCommand(installation, ['scenario', join(folder, 'scenarios', file), '--json', '--', ...application])
  const { outcome, expectations } = JSON.parse(report) as { outcome: string; expectations: readonly { state: string }[] }
  return { file, outcome, states: expectations.map(({ state }) => state) }
}
