import { createTopics } from '../../../broker-core/client/admin/topics.ts'
import { connectCluster } from '../../../broker-core/client/connect-cluster.ts'
import { nodeClock } from '../../../broker-core/kafka/env/node/clock.ts'
import { FaultList, type Faults } from '../../../broker-core/traffic/faults/fault-list.ts'
import { RequestFaults } from '../../../broker-core/traffic/faults/request-faults.ts'
import { mergeActivity, type ClientActivity } from '../../../broker-core/traffic/client-activity.ts'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { doctorFindings } from '../../../src-main/diagnosis/clients/diagnose-clients.ts'
import { type InProcessCluster, startCluster } from './in-process-cluster.ts'
import { steadyEnv } from '../waiting/steady-env.ts'

export interface DiagnosedCluster extends Pick<InProcessCluster, 'close'> {
  /** Only faults of requests take effect. */
  readonly faults: Faults
  readonly servers: string
  facts(): ClientActivity
  findings(): Finding[]
}

/** Counts everything as if it had taken at most 7 seconds, so that clients on a busy machine reach the rates of the hints too, only later. */
const asIfQuick = (facts: ClientActivity): ClientActivity =>
  JSON.parse(JSON.stringify(facts), (name, value: unknown) =>
    name === 'seconds' ? Math.min(Number(value), 7) : value,
  ) as ClientActivity

/** Three brokers, and what the doctor says about their clients. Their time of day is the real one, as that of the records is. */
export async function startDiagnosedCluster(
  topics: Parameters<typeof createTopics>[1],
  properties: Readonly<Record<string, string>> = {},
): Promise<DiagnosedCluster> {
  const requests = new RequestFaults(steadyEnv())
  const faults = new FaultList({
    ...steadyEnv(),
    memory: sizeBytes => new ArrayBuffer(sizeBytes),
    activity: () => Promise.resolve(facts()),
    admit: () => undefined,
    begin: (_, all) => requests.set(all),
    end: (_, all) => requests.set(all),
  })
  const cluster = await startCluster({
    properties: { 'transaction.state.log.num.partitions': '3', ...properties },
    envOf: (_, env) => ({ ...env, clock: { ...env.clock, nowMs: nodeClock.nowMs } }),
    faults: requests,
  })
  const servers = cluster.bootstrap.map(({ host, port }) => `${host}:${port}`).join(',')
  const client = await connectCluster({ bootstrap: servers, clientId: 'brokerbench' }, steadyEnv())
  await createTopics(client, topics).finally(() => client.close())
  await cluster.caughtUp()
  const shapes = new Map(topics.map(it => [it.name, { partitions: it.partitions ?? 1, replicas: it.replicationFactor ?? 3 }]))
  const facts = (): ClientActivity =>
    mergeActivity(
      [1, 2, 3].flatMap(id => cluster.broker(id)?.traffic.activity('all') ?? []),
      nodeClock.nowMs(),
    )
  return {
    close: () => faults.clear().then(cluster.close),
    servers,
    facts,
    findings: () => doctorFindings(asIfQuick(facts()), shapes),
    faults,
  }
}
