import type { LocalClusterView } from '../../src-main/contract/views/local-cluster.ts'
import type { RebalanceEvent } from '../../src-main/contract/views/groups.ts'
import { clusterSentence } from '../../src-renderer/diagnosis/cluster-causes.ts'
import { groupSentence } from '../../src-renderer/diagnosis/group-causes.ts'
import type { Sentence } from '../../src-renderer/diagnosis/sentence.ts'
import { topicSentence } from '../../src-renderer/diagnosis/topic-causes.ts'
import { retentionOf } from '../../src-renderer/features/groups/use-group-sentence.ts'
import { brokerRows } from '../../src-renderer/features/overview/broker-rows.ts'
import type { WorkbenchInProcess } from './workbench-in-process.ts'

/** For `expect.poll`: each sentence takes several calls, and the sampler has news once a second. */
export const calmly = { interval: 200 }

const inFull = (sentence: Sentence | undefined): string => `${sentence?.main} ${sentence?.rest}`.trim()

export interface GroupLook {
  /** Moves the time of the answer, so that no test waits 15 s for a stand, and a slow machine causes none. */
  readonly laterMs?: number
  readonly rebalances?: readonly RebalanceEvent[]
  /** Also asks for open transactions and for retention, as the page does for a group that stands still. */
  readonly isThorough?: boolean
}

/** What the page of a group says, from the same calls. */
export async function saidOfGroup(bench: WorkbenchInProcess, group: string, look: GroupLook = {}): Promise<string> {
  const { call, connection } = bench
  const { laterMs = 0, rebalances = [], isThorough = false } = look
  const found = await call('groups.detail', { connection, group })
  const detail = { ...found, asOfMs: found.asOfMs + laterMs }
  if (!isThorough) return inFull(groupSentence({ detail, rebalances }))
  const { held } = await call('transactions.list', { connection })
  const topic = detail.partitions[0]?.topic ?? ''
  const limitMs = retentionOf(await call('topics.config', { connection, topic }))
  return inFull(groupSentence({ detail, rebalances, held, retentionMs: new Map(limitMs === null ? [] : [[topic, limitMs]]) }))
}

/** What the page of a topic says, from the same calls. */
export async function saidOfTopic({ call, connection }: WorkbenchInProcess, topic: string): Promise<string> {
  const [detail, { groups }, config] = await Promise.all([
    call('topics.detail', { connection, topic }),
    call('topics.consumers', { connection, topic }),
    call('topics.config', { connection, topic }),
  ])
  const minInSync = Number(config.find(({ name }) => name === 'min.insync.replicas')?.value)
  return inFull(topicSentence({ detail, consumers: groups, minInSync }))
}

/** What the Overview says, from the same calls. */
export async function saidOfCluster({ call, connection }: WorkbenchInProcess, local?: LocalClusterView): Promise<string> {
  const isRunning = local === undefined || local.state === 'running'
  const overview = isRunning ? await call('cluster.overview', { connection }) : undefined
  const groups = isRunning ? (await call('groups.list', { connection })).groups : undefined
  const rows = brokerRows({ overview, local, rates: [], addresses: new Map() })
  return inFull(clusterSentence({ overview, local, rows, groups }))
}
