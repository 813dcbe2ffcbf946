// With RECORD_TOPOLOGY=1, this also rewrites the recording that the unit tests use.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { brotliCompressSync } from 'node:zlib'
import { expect, it, onTestFinished } from 'vitest'
import { coordinatorOf } from '../../../broker-core/client/admin/describe-group.ts'
import { streamsGroupOf } from '../../../broker-core/client/admin/streams-group.ts'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { describeGroups } from '../../../broker-core/kafka/protocol/messages/15-describe-groups.ts'
import type { ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import { smallInternalTopics, startCluster } from '../../helpers/clusters/in-process-cluster.ts'
import { steadyEnv } from '../../helpers/waiting/steady-env.ts'
import { inferRecorded, listDescribedEdges, listEdges, recordingFile } from '../../helpers/data/streams-topology.ts'
import { runCli } from '../../helpers/app/run-cli.ts'
import { compileJava } from '../../helpers/clients/kafka-jars.mjs'

const applications = ['single:shop:classic:1', 'threaded:shop:classic:4', 'visits:visits:classic:1', 'modern:shop:streams:1']
const inputs = ['clicks', 'pages', 'orders', 'customers']
const outputs = ['histogram', 'named-orders', 'flagged', 'page-visits']

async function fetchMembers(client: KafkaClient, group: string) {
  const body = { groups: [group], includeAuthorizedOperations: false }
  const [described] = (await client.send(describeGroups, body, coordinatorOf(group))).groups
  return (described?.members ?? []).map(({ memberId, memberAssignment }) => ({
    memberId,
    assignment: Buffer.from(memberAssignment).toString('base64'),
  }))
}

/** Counts each output once for each application that has produced to it across two commits. */
function countOutputs({ clients, produced }: ClientActivity): number {
  const groups = new Map(clients.map(it => [it.key, it.clientId.split('-')[0]]))
  const settled = produced.filter(it => outputs.includes(it.topic) && it.lastMs - it.counts.records.firstMs > 5_000)
  return new Set(settled.map(it => `${groups.get(it.client)} ${it.topic}`)).size
}

it('draws no edge that the Topology#describe() of a Kafka Streams application lacks', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'brokerbench-streams-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  const cluster = await startCluster({ brokers: 1, properties: smallInternalTopics })
  onTestFinished(() => cluster.close())
  const bootstrap = `127.0.0.1:${cluster.broker(1)?.port}`
  const client = createClient({ bootstrap, clientId: 'brokerbench' }, steadyEnv())
  onTestFinished(() => client.close())
  for (const topic of [...inputs, ...outputs])
    await runCli(`topics --bootstrap-server ${bootstrap} --create --topic ${topic} --partitions 2`.split(' '))
  const program = compileJava(join(import.meta.dirname, 'streams-groups', 'Shop.java'), 'Shop')
  onTestFinished(program.remove)
  const running = program.start(bootstrap, folder, ...applications)
  onTestFinished(async () => void (await running.end('SIGKILL')))
  const readActivity = () => cluster.broker(1)?.traffic.activity('all') as ClientActivity
  await expect.poll(() => countOutputs(readActivity()), { timeout: 200_000, interval: 1_000 }).toBe(2 * applications.length)

  const described = running.lines.flatMap(line => [...line.matchAll(/^describe (\S+) (.*)/g)])
  const recording = {
    descriptions: Object.fromEntries(described.map(([, group = '', text = '']) => [group, text.replaceAll('\\n', '\n')])),
    partitionCounts: Object.fromEntries(
      [...(await client.refresh(null)).topics].map(([name, it]) => [name, it.partitions.length]),
    ),
    members: {
      single: await fetchMembers(client, 'single'),
      threaded: await fetchMembers(client, 'threaded'),
      visits: await fetchMembers(client, 'visits'),
    },
    streamsGroup: await streamsGroupOf(client, 'modern', { includeTopologyDescription: true }),
    activity: readActivity(),
  }
  if (process.env.RECORD_TOPOLOGY === '1') writeFileSync(recordingFile, brotliCompressSync(JSON.stringify(recording)))
  for (const group of ['single', 'threaded', 'visits'] as const)
    expect(listDescribedEdges(recording, group)).toEqual(
      expect.arrayContaining(listEdges(inferRecorded(recording, group), group)),
    )
  const printed = await runCli(`streams-groups --bootstrap-server ${bootstrap} --describe --group single --topology`.split(' '))
  expect(printed.stdout).toContain('Sub-topology: 0\n    Source: clicks\n    Sink: single-by-title-repartition (inferred)\n')
})
