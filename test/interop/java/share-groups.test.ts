import { expect, it, onTestFinished } from 'vitest'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { ShareReader } from '../../../broker-core/client/share/share-reader.ts'
import { Canceller } from '../../../broker-core/client/canceller.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { apacheKafkaMissing, startApacheKafka } from '../../helpers/clusters/apache-kafka.ts'
import { text } from '../../helpers/clients/broker-requests.ts'
import { startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { slowPolling, readGroupVerdict, readTopicVerdict } from '../../helpers/app/verdicts.ts'
import { openWorkbenchOn } from '../../helpers/app/workbench-in-process.ts'
import { applyChange } from '../../helpers/app/apply-change.ts'
import { readGroupList } from '../../helpers/app/watched-lists.ts'

const missing = apacheKafkaMissing()
if (missing !== undefined) process.stdout.write(`share-groups: ${missing}; no share group is looked at\n`)

const [group, topic] = ['printers', 'labels']
const fetching = { waitMs: 100, bytesMin: 1, bytesMax: 1_000_000, recordsMax: 500, isStrict: false, acknowledged: () => {} }

async function startOurs() {
  const cluster = await startCluster({ brokers: 1 })
  return { bootstrap: `127.0.0.1:${cluster.bootstrap[0]?.port}`, close: () => cluster.close() }
}

it.skipIf(missing !== undefined).each([
  ['Apache Kafka', () => startApacheKafka(1)],
  ['our brokers', startOurs],
])('says what is going on in a share group of %s', async (_, start) => {
  const kafka = await start()
  onTestFinished(() => kafka.close())
  const client = createClient({ bootstrap: kafka.bootstrap, clientId: 'printer' }, nodeEnv())
  const producer = new KafkaProducer({}, client)
  const bench = openWorkbenchOn(kafka.bootstrap)
  onTestFinished(() => Promise.all([bench.close(), producer.close()]).then(() => client.close()))
  const { call, connection } = bench
  await call('connections.update', { connection, readOnly: false })
  await call('topics.create', { connection, topic, partitions: 1 })
  const write = (count: number) =>
    Promise.all(Array.from({ length: count }, () => producer.send({ topic, key: null, value: text('v') })))
  const member = new ShareReader(client, { groupId: group, topics: [topic], rackId: null, ...fetching })
  const said = () => readGroupVerdict(bench, group)
  await expect.poll(said, slowPolling).toBe('The share group has no offsets yet. 1 member is connected.')

  const acceptAllBut = (kept: number) => async () => {
    for (const some of await member.poll(200, new Canceller().signal))
      for (const record of some.records) if (record.offset !== kept) some.acknowledge(record, 'accept')
    await member.commit()
    return said()
  }
  // The group starts at the end of the topic, at a moment that only the broker knows.
  await expect.poll(() => write(1).then(acceptAllBut(-1)), slowPolling).toMatch(/^The group is keeping up\./)
  await expect.poll(() => readTopicVerdict(bench, topic), slowPolling).toMatch(/^All good\. 1 group consumes it/)
  const kept = (await write(50))[7]?.offset ?? 0
  // The records after it are finished, so the lag is less than the distance to the end.
  await expect
    .poll(acceptAllBut(kept), { ...slowPolling, timeout: 120_000 })
    .toMatch(/ has not accepted labels-0 @ \d+ for \d+ s\. The partition has a lag of 1 record\. The brokers do not report/)
  const listed = async () => (await readGroupList(bench)).groups
  await expect.poll(listed, slowPolling).toMatchObject([{ group, type: 'share', topics: [topic], lag: { records: 1 } }])
  await expect.poll(() => readTopicVerdict(bench, topic), slowPolling).toMatch(/ has not accepted labels-0 @ \d+ for /)

  await member.close()
  await write(20)
  await expect.poll(said, slowPolling).toMatch(/has no consumers.* 21 records are waiting/)
  expect(await call('groups.inFlight', { connection, group })).toBeNull()
  const { rows } = await call('groups.planReset', { connection, group, target: { kind: 'earliest' } })
  const moves = rows.map(({ partition, from, to }) => ({ topic, partition, from, to }))
  expect((await applyChange(bench, { kind: 'groups.applyReset', group, moves })).differences).toMatchObject([
    { before: String(kept), after: '0' },
  ])
  const setting = { name: 'share.delivery.count.limit', value: '3' }
  await applyChange(bench, { kind: 'groups.changeSetting', group, ...setting })
  await expect.poll(() => call('groups.settings', { connection, group }), slowPolling).toContainEqual({ ...setting, isOwn: true })
})
