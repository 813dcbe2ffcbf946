import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { KafkaConsumer } from '../../broker-core/client/consumer/consumer.ts'
import { KafkaProducer } from '../../broker-core/client/producer/producer.ts'
import { readFindings } from '../../src-main/cli/own/read-findings.ts'
import { toClusterApi } from '../helpers/app/cluster-api.ts'
import { slowPolling } from '../helpers/app/verdicts.ts'
import { openLocalWorkbench, runBrokersInThisThread } from '../helpers/app/workbench-in-process.ts'
import { steadyEnv } from '../helpers/waiting/steady-env.ts'

const topic = 'orders'

it('doctor names a group of the local cluster that fell behind before sampling began', async () => {
  let shiftMs = -90_000
  const createEnv: typeof steadyEnv = logger => {
    const env = steadyEnv(logger)
    return { ...env, clock: { ...env.clock, nowMs: () => env.clock.nowMs() + shiftMs } }
  }
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const options = { brokers: 1, port: 0, hasUi: false, overrides: { 'offsets.topic.num.partitions': '1' } }
  const workbench = await openLocalWorkbench(folder, options, runBrokersInThisThread(createEnv))
  onTestFinished(() => workbench.close())
  await workbench.start()
  const bootstrap = `127.0.0.1:${workbench.host.view.value.brokers[0]?.port}`
  const client = createClient({ bootstrap, clientId: 'billing-1' }, createEnv())
  onTestFinished(() => client.close())
  await createTopics(client, [{ name: topic, partitions: 1 }])
  const producer = new KafkaProducer({ 'linger.ms': 0 }, client)
  const consumer = new KafkaConsumer({ 'group.id': 'billing', 'enable.auto.commit': false, 'heartbeat.interval.ms': 50 }, client)
  onTestFinished(() => consumer.close())
  consumer.subscribe([topic])
  while (consumer.assignment().length === 0) await consumer.poll(100)
  for (let offset = 20; shiftMs < 0; offset += 20) {
    shiftMs += 5_000
    await Promise.all(Array.from({ length: 50 }, () => producer.send({ topic, partition: 0, key: null, value: null })))
    await consumer.commitSync([{ topic, partition: 0, offset }])
  }
  expect(await workbench.isPolling()).toBe(false)

  // After the clock's last step, the member looks silent until its next heartbeat.
  const readHeartbeatMs = async () => {
    workbench.host.traffic.expire()
    return (await workbench.host.traffic.activity('all')).members[0]?.lastMs
  }
  await expect.poll(readHeartbeatMs, slowPolling).toBeGreaterThan(Date.now() - 1_000)

  const { findings, stalls } = await readFindings(toClusterApi(workbench), false, {})
  expect({ ids: findings.map(it => it.id), stalls }).toEqual({ ids: ['group-behind'], stalls: [] })
})
