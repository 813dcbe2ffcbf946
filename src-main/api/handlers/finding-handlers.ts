import type { HandlersOf } from '../../base/calls/handlers.ts'
import type { ConnectionMonitor } from '../../sampling/connection-monitor.ts'
import { ConnectionFindings } from '../../monitoring/diagnosis/collectors/connection-findings.ts'
import type { RecordSources } from '../../monitoring/diagnosis/collectors/record-inspector.ts'
import { abridgeDiagnosis } from '../../monitoring/abridged-group.ts'
import { createDiagnosisUpdates } from '../../monitoring/diagnosis/diagnosis-updates.ts'
import { describeLargeGroup } from '../../monitoring/large-group.ts'
import { TopicReader } from '../../records/reading/topic-reader.ts'
import { findRegistryAddress } from '../worker-pool.ts'
import type { Workbench } from '../workbench.ts'
import { oncePer } from '../../base/once.ts'
import type { Finding } from '../../contract/views/findings.ts'
import { pauseUnlessAborted } from '../../base/scheduling/time.ts'
import { getProxies } from './proxy-handlers.ts'
import { fetchConnectors } from './connect-handlers.ts'

const watchIntervalMs = 1_000

/** The findings that the reset of a test cluster causes in a group that keeps running. */
const causedByReset = new Set(['deleted-unread', 'offset-past-end'])

/** Returns a function that looks up the diagnosis of a connection, and starts its sampler if necessary. */
export const getDiagnoses = oncePer((workbench: Workbench) => {
  const { connections, monitors, nowMs } = workbench
  const proxies = getProxies(workbench)
  // A reset gives the connection a new monitor, and with it a new diagnosis.
  const known = new WeakMap<ConnectionMonitor, ConnectionFindings>()
  return (connection: string): ConnectionFindings => {
    const monitor = monitors.of(connection)
    const findings =
      known.get(monitor) ??
      new ConnectionFindings(
        {
          kind: connections.get(connection).kind,
          connectors: signal => fetchConnectors(workbench, connection, signal),
          monitor,
          host: workbench.hostOf(connection),
          records: recordSources(workbench, connection, monitor),
          nowMs,
        },
        () => proxies.of(connection)?.traffic,
      )
    known.set(monitor, findings)
    return findings
  }
})

const recordSources = (workbench: Workbench, connection: string, { client, sampler }: ConnectionMonitor): RecordSources => ({
  registry: () => findRegistryAddress(workbench, connection),
  async read({ topic, partition, offset }, recordsMax) {
    const limits = { bytesMax: 65_536, recordsMax, signal: sampler.stopped }
    const reader = new TopicReader(client, { topic, isolation: 'read-committed' })
    return (await reader.read(partition, offset, limits)).records
  },
})

export function findingHandlers(workbench: Workbench): HandlersOf<'findings'> {
  const getFindings = getDiagnoses(workbench)
  const isRelevant = ({ id, about }: Finding) => {
    const isAboutEmptiedGroup = about.kind === 'group' && workbench.state.emptiedGroups.has(about.group)
    return !(isAboutEmptiedGroup && causedByReset.has(id))
  }
  return {
    'findings.all': async ({ connection }) => (await getFindings(connection).all()).filter(isRelevant),
    'findings.recent': async ({ connection }) => (await getFindings(connection).now()).findings.filter(isRelevant),
    'findings.coverage': ({ connection }) => getFindings(connection).coverage(),
    async 'findings.group'({ connection, group, isAbridged }) {
      const diagnosis = await getFindings(connection).ofGroup(group)
      const large = isAbridged === true ? await describeLargeGroup(workbench.monitors.of(connection), group) : undefined
      return diagnosis === null || large === undefined ? diagnosis : abridgeDiagnosis(diagnosis, large.partitions)
    },
    'findings.topic': ({ connection, topic }) => getFindings(connection).ofTopic(topic),
    async *'findings.watch'({ connection, groupFindingsMax }, { signal }) {
      const toUpdate = groupFindingsMax === undefined ? undefined : createDiagnosisUpdates(groupFindingsMax)
      while (!signal.aborted) {
        const diagnosis = await getFindings(connection).now()
        const item = toUpdate === undefined ? diagnosis : toUpdate(diagnosis)
        if (item !== undefined) yield item
        await pauseUnlessAborted(workbench.timers, watchIntervalMs, signal)
      }
    },
  }
}
