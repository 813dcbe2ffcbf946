import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import { mergeActivity } from '../../../broker-core/traffic/client-activity.ts'
import { runTrafficQuery, type TrafficQuery } from '../../../broker-core/traffic/traffic.ts'
import { streamEmitted } from '../../../src-main/base/calls/emitted.ts'
import { searchCalls } from '../../../src-main/contract/calls/search.ts'
import type { RecordHistory } from '../../../src-main/contract/views/record-history.ts'
import { newDecoding } from '../../../src-main/formats/decoders/decoding.ts'
import type { BrokerHandle } from '../../../src-main/local-cluster/brokers/broker-runner.ts'
import type { BrokersTraffic } from '../../../src-main/local-cluster/host-traffic.ts'
import { GroupFindings } from '../../../src-main/diagnosis/collectors/group-findings.ts'
import { collectEvidence } from '../../../src-main/monitoring/record-history/collect-evidence.ts'
import { buildRecordHistory } from '../../../src-main/monitoring/record-history/build-history.ts'
import { scan } from '../../../src-main/records/search/scan-loop.ts'
import { startSampler } from '../../../src-main/sampling/cluster-sampler.ts'
import { createDenialCache } from '../../../src-main/sampling/polling/denial-cache.ts'
import { createKafkaProbe } from '../../../src-main/sampling/polling/kafka-probe.ts'
import { createTopicDetailsCache } from '../../../src-main/sampling/topics/topic-details-cache.ts'
import { noDisk } from '../../helpers/fakes/no-disk.ts'
import type { HistorySample } from '../../helpers/checks/record-history/client-log.ts'
import { pause } from '../../helpers/simulation/sim-clients.ts'
import type { SimCluster } from '../../helpers/simulation/sim-cluster.ts'
import type { Applications } from './applications.ts'

/** Reports the brokers to `traffic`, as the host of the local cluster does. It can save a broker's history before a kill, but not a power loss. */
export function trackBrokers(cluster: SimCluster, traffic: BrokersTraffic): SimCluster {
  const runs = new Map<number, { readonly tracked: BrokerHandle; readonly end: () => void }>()
  return {
    ...cluster,
    start(id) {
      cluster.start(id)
      const running = cluster.running(id)
      let end = (): void => {}
      const ended = new Promise(resolve => (end = () => resolve({ failure: undefined })))
      const queryTraffic = async (query: TrafficQuery) => {
        const responds = query.name === 'history' && running?.node.process.isPaused() === false
        return responds && running.broker ? structuredClone(runTrafficQuery(running.broker.traffic, query)) : undefined
      }
      const handle = { ended, queryTraffic, stop: async () => {}, kill: async () => {} } as unknown as BrokerHandle
      runs.set(id, { tracked: traffic.track(id, handle), end })
    },
    crash(id, survival) {
      if (survival === 'everything') void runs.get(id)?.tracked.kill()
      cluster.crash(id, survival)
      runs.get(id)?.end()
    },
    async stop(id) {
      const run = runs.get(id)
      const running = cluster.running(id)
      if (running?.isStopping !== false) return
      void run?.tracked.stop(0, { handsOver: true })
      await cluster.stop(id)
      run?.end()
    },
  }
}

export type Explain = (topic: string, record: HistorySample['request'], seesRequests: boolean) => Promise<RecordHistory>

/** The real sampler, diagnosis, search and history, in virtual time. */
export function startWorkbench(apps: Applications, cluster: SimCluster, traffic: BrokersTraffic): Explain {
  const { nowMs } = apps
  const { env } = apps.world.start({ name: 'workbench', disk: noDisk })
  const client = createClient({ bootstrap: cluster.bootstrap, clientId: 'brokerbench', requestTimeoutMs: 3_000 }, env)
  const refusals = createDenialCache(nowMs)
  const sampler = startSampler({
    probe: createKafkaProbe(() => client, refusals),
    clock: env.clock,
    timers: env.timers,
    pause: () => pause(env, 1_000),
  })
  const facts = createTopicDetailsCache({ client, sampler, clock: env.clock, timers: env.timers, hasConfigs: true })
  const findings = new GroupFindings({ polling: client, denials: refusals, sampler, topicDetails: facts }, nowMs)
  const diagnose = async () => {
    for (;;) {
      await pause(env, 1_000)
      const activity = cluster.ids.flatMap(id => cluster.running(id)?.broker?.traffic.activity('recent') ?? [])
      await findings.runRound(mergeActivity(activity, nowMs()))
    }
  }
  apps.spawn(diagnose())
  return async (topic, record, seesRequests) => {
    const { signal } = new AbortController()
    const decoding = newDecoding({ topic, key: 'auto', value: 'auto' })
    const evidence = await collectEvidence(searchCalls['records.explain'].input.parse({ connection: 'local', topic, record }), {
      client,
      signal,
      sampler,
      nowMs,
      traffic: seesRequests ? { source: 'requests', history: (...query) => traffic.history(...query) } : undefined,
      scan: (request, stop) =>
        streamEmitted(stop, (emit, runSignal) => scan({ client, decoding, request, signal: runSignal, emit })),
      diagnose: group => findings.openGroup(group).then(() => findings.diagnose(group)),
    })
    return buildRecordHistory(evidence)
  }
}
