import type { PartitionOffset } from '../../../broker-core/client/admin/admin-types.ts'
import type { GroupDetails } from '../../../broker-core/client/admin/describe-group.ts'
import { type ClientActivity, mergeActivity } from '../../../broker-core/traffic/client-activity.ts'
import { FailureError } from '../../../src-main/contract/failure.ts'
import type { PublicFinding } from '../../../src-main/contract/views/findings.ts'
import type { LogRecord } from '../../../src-main/formats/log-record.ts'
import type { ClusterReader } from '../../../src-main/library/test-cluster/cluster-reader.ts'
import type { WaitContext } from '../../../src-main/library/test-cluster/wait.ts'
import type { Isolation, PartitionSource } from '../../../src-main/records/reading/partition-source.ts'
import { createSimTime, simClock, simTimers } from '../../helpers/simulation/sim-clock.ts'

/** What one offset of a log holds. A gap is a record that compaction has removed. */
export type Entry = 'record' | 'aborted' | 'open' | 'marker' | 'gap' | 'unreplicated' | Partial<LogRecord>

/** A read returns few offsets, so that short logs need several reads. */
const offsetsPerRead = 3

/** The cluster that a wait sees, in memory and in virtual time. */
export class FakeCluster {
  readonly time = createSimTime()
  readonly caller = new AbortController()
  /** The entries of each partition, by topic. */
  readonly topics = new Map<string, Entry[][]>()
  topicId = 'first'
  group: GroupDetails | undefined
  offsets: PartitionOffset[] = []
  activity: ClientActivity = mergeActivity([], 0)
  findings: () => Promise<readonly PublicFinding[]> = async () => []
  /** Tests replace single methods to make them fail. */
  readonly reader: ClusterReader = {
    describeTopics: async names =>
      names.flatMap(name => {
        const partitions = this.topics.get(name)?.map((_, partition) => ({ partition }))
        return partitions === undefined ? [] : [{ name, topicId: this.topicId, partitions }]
      }),
    listTopicNames: async () => [...this.topics.keys()],
    openTopic: (name, isolation) => ({
      read: async (partition, offset) => readLog(this.log(name, partition), offset, isolation),
      coverage: () => ({ gaps: [] }),
    }),
    readLogEnds: async partitions =>
      partitions.map(it => ({ ...it, offset: this.log(it.topic, it.partition).length, error: 'NONE' })),
    findGroup: async groupId => (this.group?.groupId === groupId ? this.group : undefined),
    listGroupIds: async () => (this.group === undefined ? [] : [this.group.groupId]),
    readGroupOffsets: async () => [...this.offsets],
    readClientActivity: async () => this.activity,
    listBrokers: () => [{ brokerId: 1, state: 'running' }],
    describeActiveFaults: () => [],
  }

  constructor(topics: Readonly<Record<string, readonly (readonly Entry[])[]>> = {}) {
    for (const [name, logs] of Object.entries(topics))
      this.topics.set(
        name,
        logs.map(log => [...log]),
      )
  }

  log(topic: string, partition: number): Entry[] {
    const log = this.topics.get(topic)?.[partition]
    if (log === undefined) throw new Error(`${topic}-${partition} does not exist`)
    return log
  }

  after(delayMs: number, change: () => void): void {
    this.time.after(delayMs, undefined, change)
  }

  /** Advances the time until the wait ends, and settles like it. */
  async run<Result>(wait: (context: WaitContext) => Promise<Result>): Promise<Result> {
    const waiting = wait({
      cluster: this.reader,
      clock: simClock(this.time),
      timers: simTimers(this.time, undefined),
      signal: this.caller.signal,
      findings: () => this.findings(),
    })
    let hasEnded = false
    const end = () => (hasEnded = true)
    void waiting.then(end, end)
    if (!(await this.time.run(60_000, () => hasEnded))) throw new Error('the wait has not ended')
    return await waiting
  }
}

function readLog(log: readonly Entry[], offset: number, isolation: Isolation): Awaited<ReturnType<PartitionSource['read']>> {
  const isCommitted = isolation === 'read-committed'
  const hiddenFrom = log.findIndex(it => it === 'unreplicated' || (isCommitted && it === 'open'))
  const endOffset = hiddenFrom < 0 ? log.length : hiddenFrom
  const entries = log.slice(offset, Math.min(endOffset, offset + offsetsPerRead))
  const records = entries.flatMap((entry, index) =>
    entry === 'gap' || (isCommitted && entry === 'aborted') ? [] : [toRecord(entry, offset + index)],
  )
  return { records, nextOffset: offset + entries.length, startOffset: 0, endOffset, bytes: 0 }
}

const toRecord = (entry: Entry, offset: number): LogRecord => ({
  offset,
  timestampMs: offset,
  timestampType: 'create',
  key: null,
  value: null,
  headers: [],
  transaction: entry === 'aborted' || entry === 'open' ? entry : null,
  control: entry === 'marker' ? 'commit' : null,
  ...(typeof entry === 'object' && entry),
})

export const createFinding = (sentence: string, fields: Partial<PublicFinding> = {}): PublicFinding => ({
  id: 'member-stuck',
  level: 'risk',
  clients: [],
  groups: [],
  topics: [],
  sentence,
  evidence: '',
  cure: '',
  ...fields,
})

/** Returns the message with which a wait times out. */
export async function readTimeout(waiting: Promise<unknown>): Promise<string> {
  const error = await waiting.then(
    () => new Error('the wait has succeeded'),
    (reason: unknown) => reason,
  )
  if (error instanceof FailureError && error.failure.code === 'TIMEOUT') return error.message
  throw error
}
