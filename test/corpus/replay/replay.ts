import { setImmediate as nextTurn } from 'node:timers/promises'
import { createClient } from '../../../broker-core/client/connect-cluster.ts'
import type { Clock, Timers } from '../../../broker-core/kafka/env/clock.ts'
import { nodeCompression } from '../../../broker-core/kafka/env/node/codecs/compression.ts'
import { nodeEnv } from '../../../broker-core/kafka/env/node/node-env.ts'
import { runTrafficQuery, Traffic } from '../../../broker-core/traffic/traffic.ts'
import { recheckAfterMs } from '../../../src-main/records/transactions/holder-transactions.ts'
import type { Finding, PartitionPosition } from '../../../src-main/contract/views/findings.ts'
import type { ClusterHost } from '../../../src-main/local-cluster/cluster-host.ts'
import { BrokersTraffic } from '../../../src-main/local-cluster/host-traffic.ts'
import { ConnectionFindings } from '../../../src-main/diagnosis/collectors/connection-findings.ts'
import type { RecordSources } from '../../../src-main/diagnosis/collectors/record-inspector.ts'
import { kafkaSource } from '../../../src-main/records/reading/kafka-source.ts'
import { startSampler } from '../../../src-main/sampling/cluster-sampler.ts'
import type { ConnectionMonitor } from '../../../src-main/sampling/connection-monitor.ts'
import { createDenialCache } from '../../../src-main/sampling/polling/denial-cache.ts'
import { createKafkaProbe } from '../../../src-main/sampling/polling/kafka-probe.ts'
import { createTopicDetailsCache } from '../../../src-main/sampling/topics/topic-details-cache.ts'
import { fromHex, type ProcessingStep, type Recording } from '../recording.ts'
import {
  type Checkpoint,
  type ExplainedRecord,
  explainRecords,
  listBlamedRecords,
  listCommits,
  listOrders,
} from './checkpoint.ts'
import { decodeState, RecordedCluster } from './recorded-cluster.ts'
import { RecordedConnection } from './recorded-connection.ts'

export interface Sighting {
  readonly finding: Finding
  readonly second: number
  readonly phase: string
}

export interface ReplayResult {
  /** The first appearance of each finding at each level, in `findings()` or in the UI. */
  readonly sightings: readonly Sighting[]
  /** What `findings()` returns at the end, after it was called every second. */
  readonly last: readonly Finding[]
  /** What `findings()` returns if its first call is at the end, as in a CI pipeline. */
  readonly single: readonly Finding[]
  /** The histories of the records that the problems in `last` name. */
  readonly blamedHistories: readonly ExplainedRecord[]
  readonly checkpoints: readonly Checkpoint[]
}

interface VirtualClock extends Clock {
  advanceTo(atMs: number): void
}

function createVirtualClock(startMs: number): VirtualClock {
  let nowMs = startMs
  return { nowMs: () => nowMs, monotonicMs: () => nowMs, advanceTo: atMs => (nowMs = Math.max(nowMs, atMs)) }
}

/** The fake broker responds at once, so no request can time out. */
const timers: Timers = {
  after: () => () => undefined,
  soon(callback) {
    let isCancelled = false
    queueMicrotask(() => isCancelled || callback())
    return () => (isCancelled = true)
  },
}

/** The check of an open transaction polls its producer again after a pause. The recorded state cannot change meanwhile. */
const clientTimers: Timers = {
  ...timers,
  after(ms, callback) {
    const immediate = ms === recheckAfterMs ? setImmediate(callback) : undefined
    return () => clearImmediate(immediate)
  },
}

export function createPlayer(recording: Recording) {
  const clock = createVirtualClock(recording[0]?.[0] ?? 0)
  const startMs = clock.nowMs()
  const cluster = new RecordedCluster()
  const traffic = createTraffic(recording, clock)
  const connections = new Map<number, RecordedConnection>()
  const connection = (id: number) =>
    connections.get(id) ?? (connections.set(id, new RecordedConnection(id, traffic)).get(id) as RecordedConnection)
  /** Applies the frames and the state, and yields the other events. */
  function* play() {
    let atMs = 0
    for (const [delayMs, event] of recording) {
      clock.advanceTo((atMs += delayMs))
      if (event[0] === 'request') connection(event[1]).request(fromHex(event[2]))
      else if (event[0] === 'response') connection(event[1]).respond(fromHex(event[2]))
      else if (event[0] === 'close') connection(event[1]).close(event[2])
      else if (event[0] === 'state') cluster.update(event[1], event[2])
      else if (event[0] === 'batches') cluster.append(event[1], event[2], event[3])
      else yield { event, second: (atMs - startMs) / 1_000 }
    }
  }
  return { clock, cluster, traffic, play }
}

/** Plays a recording to the production traffic observer, sampler, diagnosis and record history in virtual time. */
export async function replay(recording: Recording): Promise<ReplayResult> {
  const { clock, cluster, traffic, play } = createPlayer(recording)
  const sightings = new Map<string, Sighting>()
  const checkpoints: Checkpoint[] = []
  const steps: ProcessingStep[] = []
  const exited: number[] = []
  let doctor: ReturnType<typeof startDoctor> | undefined
  let last: readonly Finding[] = []
  let phase = 'running'
  for (const { event, second } of play()) {
    if (event[0] === 'phase') phase = event[1]
    else if (event[0] === 'processing') steps.push(event[1])
    else if (event[0] === 'exit') exited.push(event[1])
    else if (event[0] === 'checkpoint') {
      if (doctor === undefined) throw new Error('A checkpoint must follow a poll.')
      checkpoints.push({
        name: event[1],
        truth: { steps: [...steps], exited: [...exited], commits: listCommits(cluster.state) },
        blamed: listBlamedRecords([...last, ...(await doctor.recent())]),
        histories: await doctor.explain(listOrders(cluster.state)),
      })
    } else if (event[0] === 'poll') {
      doctor ??= startDoctor(cluster, traffic, clock, 1)
      last = await doctor.all()
      for (const finding of [...last, ...(await doctor.recent())]) {
        const key = `${finding.level} ${finding.key}`
        if (!sightings.has(key)) sightings.set(key, { finding, phase, second: Math.round(second) })
      }
    }
  }
  const blamedHistories = (await doctor?.explain(listBlamedRecords(last))) ?? []
  await doctor?.stop()
  const lateDoctor = startDoctor(cluster, traffic, clock, Number.POSITIVE_INFINITY)
  return {
    sightings: [...sightings.values()],
    last,
    blamedHistories,
    checkpoints,
    single: await lateDoctor.all().finally(lateDoctor.stop),
  }
}

/** A broker knows a topic from its creation, but the recorded state only from the next poll. So all topics are known in advance. */
function createTraffic(recording: Recording, clock: Clock): Traffic {
  const topics = recording.flatMap(([, event]) =>
    event[0] === 'state' && event[1] === 'metadata' ? decodeState('metadata', event[2]).topics : [],
  )
  const names = new Map(topics.map(it => [it.topicId, it.name ?? '']))
  const byName = new Map(topics.map(it => [it.name, it]))
  return new Traffic({
    clock,
    compression: nodeCompression,
    topicNames: id => names.get(id),
    topicNamed: name => byName.get(name),
    isNode: () => false,
  })
}

/** The recorded state changes once a second, so further polls in one call would only cost time. */
export function startDoctor(cluster: RecordedCluster, traffic: Traffic, clock: VirtualClock, pollsPerCall: number) {
  const nowMs = () => clock.nowMs()
  const bootstrap = cluster.state.metadata.brokers.map(it => `${it.host}:${it.port}`).join()
  const env = { ...nodeEnv(), clock, timers: clientTimers, network: cluster.network }
  const client = createClient({ bootstrap, clientId: 'brokerbench', retries: false }, env)
  const refusals = createDenialCache(nowMs)
  // The sampler polls only when the diagnosis requests it. Each poll takes a millisecond.
  async function pause(_: number, signal: AbortSignal): Promise<void> {
    if (!signal.aborted) await new Promise(resolve => signal.addEventListener('abort', resolve))
    clock.advanceTo(nowMs() + 1)
  }
  const probe = { ...createKafkaProbe(() => client, refusals), controllerId: () => Promise.resolve(1) }
  const real = startSampler({ probe, clock, timers, pause })
  let pollsLeft = 0
  const sampler: typeof real = {
    ...real,
    sampleNow: () => (pollsLeft > 0 ? real.sampleNow() : undefined),
    nextRound: withinMs => (pollsLeft-- > 0 ? real.nextRound(withinMs) : Promise.resolve()),
  }
  const facts = createTopicDetailsCache({ client, sampler, clock, timers, hasConfigs: true })
  const monitor = { client, polling: client, denials: refusals, sampler, topicDetails: facts }
  const host = createHost(traffic, nowMs)
  const records: RecordSources = {
    registry: () => null,
    async read({ topic, partition, offset }, recordsMax) {
      const limits = { bytesMax: 65_536, recordsMax, signal: sampler.stopped }
      return (await kafkaSource(client, topic, 'read-committed').read(partition, offset, limits)).records
    },
  }
  const findings = new ConnectionFindings({
    kind: 'local',
    monitor: monitor as ConnectionMonitor,
    host,
    records,
    connectors: () => Promise.resolve([]),
    nowMs,
  })
  function checkSampled(): void {
    // Without samples, a replay would pass for healthy.
    const { asOfMs, failure, groupsFailure } = sampler.now.value
    if (asOfMs < nowMs() - 10 || (failure ?? groupsFailure) !== null)
      throw new Error(`The sampler could not read the recorded state: ${(failure ?? groupsFailure)?.message}`)
  }
  return {
    async poll(): Promise<void> {
      real.sampleNow()
      await real.nextRound(1_000)
      await nextTurn()
    },
    /** What the Overview and a group's page show after the next poll. */
    async readPages(group: string) {
      real.sampleNow()
      await real.nextRound(1_000)
      checkSampled()
      const pages = { overview: await findings.now(), groupPage: await findings.ofGroup(group) }
      await nextTurn()
      return pages
    },
    async all(): Promise<readonly Finding[]> {
      pollsLeft = pollsPerCall
      const all = await findings.all()
      checkSampled()
      await nextTurn()
      return all
    },
    recent: async () => (await findings.now()).findings,
    explain: (positions: readonly PartitionPosition[]) => explainRecords(positions, { client, sampler, host, findings, nowMs }),
    stop(): Promise<void> {
      sampler.stop()
      return client.close()
    },
  }
}

/** A local cluster with one running broker, no faults and an empty log. */
function createHost(traffic: Traffic, nowMs: () => number): ClusterHost {
  const brokers = new BrokersTraffic(nowMs)
  brokers.add(1, {
    queryTraffic: query => Promise.resolve(runTrafficQuery(traffic, query)),
    recordsInFlight: () => Promise.resolve([]),
  })
  const broker = { brokerId: 1, isVoter: true, state: 'running', failure: null, recovery: null, uncleanable: [] }
  const host = {
    traffic: brokers,
    view: { value: { state: 'running', failure: null, brokers: [broker] } },
    faults: { list: () => [] },
    measureDisk: () => undefined,
    log: { events: { items: [] } },
  }
  return host as unknown as ClusterHost
}
