// Gets the data for the `explain` command: the history of one record, and its way through downstream topics.
import { streamEmitted } from '../../../base/calls/emitted.ts'
import { parseInput } from '../../../base/calls/parse-input.ts'
import { searchCalls } from '../../../contract/calls/search.ts'
import type { InputOf } from '../../../contract/contract.ts'
import type { Downstream } from '../../../contract/views/downstream.ts'
import type { RecordHistory } from '../../../contract/views/record-history.ts'
import type { EvidenceSources } from '../../../monitoring/record-history/collect-at-position.ts'
import { addStillHere } from '../../../monitoring/record-history/still-here.ts'
import { collectEvidence } from '../../../monitoring/record-history/collect-evidence.ts'
import { buildRecordHistory } from '../../../monitoring/record-history/build-history.ts'
import { scan } from '../../../records/search/scan-loop.ts'
import { findDeadLetters } from '../../../transfer/dead-letters/find-dead-letters.ts'
import type { CommandCluster } from '../../connection/command-cluster.ts'
import { openCluster } from '../../connection/open-cluster.ts'
import { ignoreUnsupportedCall } from '../../connection/control-client.ts'
import { type AppCalls, connectToApp } from '../../connection/running-cluster.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { localTimeZone, parseFilter, selectDecoding, toDecoderInput } from './selection-options.ts'

type ExplainInput = InputOf<'records.explain'>

interface RecordChoice {
  readonly partition?: number | undefined
  readonly offset?: number | undefined
  readonly leaderEpoch?: number | undefined
  readonly key?: string | undefined
  readonly query?: string | undefined
}

/** The options must name a record either by partition and offset, or by a key, a query or both. Throws UsageFailure. */
export function parseRecordChoice({ partition, offset, leaderEpoch, key, query }: RecordChoice): ExplainInput['record'] {
  if (partition !== undefined && offset !== undefined && query === undefined)
    return { kind: 'offset', partition, offset, leaderEpoch, key }
  const hasPositionOption = (partition ?? offset ?? leaderEpoch) !== undefined
  if (!hasPositionOption) {
    if (key !== undefined && query === undefined) return { kind: 'key', key }
    const filter = parseFilter({ key, query }, { timeZone: localTimeZone(), nowMs: Date.now() })
    if (filter !== null) return { kind: 'filter', filter }
  }
  throw new UsageFailure('name the record with a key or a query, or else with a partition and an offset')
}

type HistoryRequest = Pick<ExplainInput, 'topic' | 'record'>

/** A running app also knows the requests of the clients, and the stalls of the groups. `app` is the one that has built the history. */
export async function readHistory(
  cluster: CommandCluster,
  request: HistoryRequest,
): Promise<{ readonly history: RecordHistory; readonly app?: AppCalls }> {
  const { given, io } = cluster.context
  const { isPlainAddress, host } = cluster.resolved
  // The brokers must admit the command itself before their app reads a record for it.
  if (isPlainAddress && host !== undefined) await cluster.connect({ topics: [request.topic] })
  const { explainer } = await cluster.resolve()
  if (explainer !== undefined) {
    const app = connectToApp(explainer)
    const input = { ...request, ...toDecoderInput(given), connection: app.connection }
    const history = await app.call('records.explain', input, { signal: io.signal }).catch(ignoreUnsupportedCall)
    if (history !== undefined) return { history, app }
  }
  return { history: await buildHistoryFromLog(cluster, request) }
}

/** Reads the log and the committed offsets in this process. */
async function buildHistoryFromLog(cluster: CommandCluster, request: HistoryRequest): Promise<RecordHistory> {
  const { given, io } = cluster.context
  const { signal } = io
  const source = await openCluster(cluster, [request.topic])
  const { client } = source
  const decoding = selectDecoding(given, source, request.topic)
  const parsedInput = parseInput(searchCalls['records.explain'].input, { ...request, connection: 'local' })
  // The evidence is all that the cluster can tell about the record. To collect it, the topic may have to be scanned, and all topics
  // (`refresh(null)`) are considered in the search for its dead-letter records. `streamEmitted` turns a callback into an async iterable.
  const sources: EvidenceSources = {
    client,
    signal,
    nowMs: Date.now,
    scan: (scanRequest, callSignal) =>
      streamEmitted(callSignal, (emit, runSignal) => scan({ client, decoding, request: scanRequest, signal: runSignal, emit })),
    findDeadLetters: async (record, callSignal) =>
      findDeadLetters(client, await client.refresh(null, { signal: callSignal }), record, callSignal),
  }
  const evidence = await collectEvidence(parsedInput, sources)
  return await addStillHere(buildRecordHistory(evidence), parsedInput, sources)
}

/**
 * Follows the record into the topics that its consumers produce to, which only the running app knows. `link` is the field by which
 * the downstream records are matched.
 */
export const readDownstream = (
  history: RecordHistory,
  link: string | undefined,
  app: AppCalls | undefined,
  signal: AbortSignal,
): Promise<Downstream> =>
  followIfReadable(history, async position =>
    app !== undefined
      ? await app.call('trace.downstream', { connection: app.connection, topic: history.topic, ...position, link }, { signal })
      : createEmptyResult('On this cluster, it is not known which topics its consumers produce to.'),
  )

export async function followIfReadable(
  { position, row }: RecordHistory,
  follow: (position: { readonly partition: number; readonly offset: number }) => Promise<Downstream>,
): Promise<Downstream> {
  if (position === null || row === null) return createEmptyResult('The record cannot be read, so it cannot be followed.')
  return await follow({ partition: position.partition, offset: position.offset })
}

const createEmptyResult = (summary: string): Downstream => ({ link: null, tone: 'muted', summary, hops: [] })
