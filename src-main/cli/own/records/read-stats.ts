// Computes the statistics of a field for the `stats` command, either in the running app or in this process.
import { parseInput } from '../../../base/calls/parse-input.ts'
import { searchCalls } from '../../../contract/calls/search.ts'
import { topicSetCalls } from '../../../contract/calls/topic-set.ts'
import type { InputOf } from '../../../contract/contract.ts'
import type { TopicSet } from '../../../contract/topic-set.ts'
import type { FieldStats } from '../../../contract/views/stats.ts'
import { computeStats, computeTopicSetStats } from '../../../records/stats/compute-stats.ts'
import { createGap, toCoverage } from '../../../shared/gaps.ts'
import { plural } from '../../../shared/text/numbers.ts'
import type { CommandCluster } from '../../connection/command-cluster.ts'
import { openCluster } from '../../connection/open-cluster.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { selectDecoding, toDecoderInput } from './selection-options.ts'
import { listDecodersOfSet, openTopicSet, type TypedTopicSet } from './topic-set-options.ts'

type StatsRequest = Omit<InputOf<'records.stats'>, 'connection' | 'topic' | 'keyDecoder' | 'valueDecoder'>

export type ReadStats = (onProgress: (stats: FieldStats) => void) => Promise<FieldStats>

export async function openStats(
  cluster: CommandCluster,
  target: string | TypedTopicSet,
  request: StatsRequest,
): Promise<ReadStats> {
  const { given, io } = cluster.context
  const { secretsHolder } = cluster.resolved
  if (secretsHolder !== undefined) return await openStatsInApp(connectToApp(secretsHolder), cluster, target, request)
  const scanning = { signal: io.signal, threads: io.scanThreads }
  // The request is validated like a call to the app, which also fills in its defaults. Its `connection` is not used.
  if (typeof target === 'string') {
    const parsed = parseInput(searchCalls['records.stats'].input, { ...request, connection: 'local', topic: target })
    const source = await openCluster(cluster, [target])
    const decoding = selectDecoding(given, source, target)
    return onProgress => computeStats({ ...scanning, client: source.client, decoding, request: parsed, onProgress })
  }
  const source = await openTopicSet(cluster, target)
  const parsed = parseInput(topicSetCalls['topicSet.stats'].input, toSetInput(request, 'local', source.topics))
  const createDecoding = (topic: string) => selectDecoding(given, source, topic)
  // An invalid decoder fails before any topic is read.
  createDecoding('')
  return onProgress => computeTopicSetStats({ ...scanning, client: source.client, createDecoding, request: parsed, onProgress })
}

async function openStatsInApp(
  app: AppCalls,
  { context: { given, io } }: CommandCluster,
  target: string | TypedTopicSet,
  request: StatsRequest,
): Promise<ReadStats> {
  const { connection } = app
  const { signal } = io
  if (typeof target === 'string')
    return onItem =>
      app.run('records.stats', { ...request, ...toDecoderInput(given), connection, topic: target }, { signal, onItem })
  const { topics, decoders } = await listDecodersOfSet(app, target, given)
  return onItem => app.run('topicSet.stats', { ...toSetInput(request, connection, topics), decoders }, { signal, onItem })
}

const toSetInput = (
  { partitions: _partitions, untilOffset: _untilOffset, ...request }: StatsRequest,
  connection: string,
  topics: TopicSet,
) => ({ ...request, connection, topics })

/** If the signal aborts, returns the figures so far as `incomplete`. */
export async function readStatsUntilInterrupted(
  read: ReadStats,
  signal: AbortSignal,
  onProgress: (stats: FieldStats) => void,
): Promise<FieldStats> {
  let latestStats: FieldStats | undefined
  try {
    return await read(stats => {
      latestStats = stats
      onProgress(stats)
    })
  } catch (error) {
    if (!signal.aborted) throw error
    if (latestStats === undefined) throw new CommandFailure('interrupted before the first result')
    const problem = `the scan was interrupted after ${plural(latestStats.recordsRead, 'record')}`
    // The coverage lists the gaps of a result, that is, the parts of the topic that were not read.
    const gap = createGap('limit', { detail: `partial result: ${problem}` })
    const coverage = toCoverage(latestStats.coverage.gaps, [gap])
    return { ...latestStats, state: 'incomplete', problem, coverage, notes: [gap.message, ...latestStats.notes] }
  }
}
