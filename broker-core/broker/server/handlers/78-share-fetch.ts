// ShareFetch (KIP-932) lets a member of a share group acknowledge records and acquire new ones in one request. The broker remembers
// the member's partitions in a share session, so a request names only the changes. Special epochs open and close the session.
import { groupedBy } from '../../../kafka/base/grouped-by.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import { shareFetch } from '../../../kafka/protocol/messages/78-share-fetch.ts'
import type { AcknowledgeResult } from '../../share/deliveries.ts'
import { closingEpoch, openingEpoch, type ShareSession } from '../../share/share-sessions.ts'
import { handler, type Handler } from '../handler.ts'
import { nodeEndpoints } from '../partition-access.ts'
import { acquireModes, type Fetched, ShareFetching } from '../share/share-fetching.ts'
import {
  acknowledgeAll,
  callerOf,
  leaderAfter,
  type PartitionId,
  type ShareCaller,
  type ShareDeps,
  type ShareRequestError,
} from '../share/share-requests.ts'

type Request = RequestOf<typeof shareFetch>
type Response = ResponseOf<typeof shareFetch>

/** What a response says about one partition. */
interface PartitionResult extends PartitionId {
  fetched?: Fetched
  acknowledged?: AcknowledgeResult
}

/** A request that would exceed this limit fails with INVALID_REQUEST, and its session is closed. */
const partitionsPerSessionMax = 50_000
/** Clients retry immediately after SHARE_SESSION_LIMIT_REACHED, so that response is delayed by up to this time. */
const sessionLimitWaitMsMax = 500

/** Handles ShareFetch v1-2 (rules SH-02 to SH-04 and SH-12 to SH-19). */
export function shareFetchHandler(deps: ShareDeps): Handler<typeof shareFetch> {
  return handler(shareFetch, async (request, context) => {
    // Identifies the group member, or returns the error that rejects the whole request.
    const caller = callerOf(deps, request, context)
    if ('error' in caller) return errorResponse(caller)
    const session = openOrResumeSession(deps, caller, request)
    if (!('error' in session)) return await acknowledgeAndFetch(deps, caller, session, request)
    if (session.error === 'SHARE_SESSION_LIMIT_REACHED' && request.maxWaitMs > 0)
      await new Promise<void>(resolve => deps.timers.after(Math.min(request.maxWaitMs, sessionLimitWaitMsMax), resolve))
    return errorResponse(session)
  })
}

function openOrResumeSession(
  { sessions }: ShareDeps,
  { context, groupId, memberId }: ShareCaller,
  request: Request,
): ShareSession | ShareRequestError {
  const message = findRequestProblem(request)
  if (message !== undefined) return { error: 'INVALID_REQUEST', message }
  const epoch = request.shareSessionEpoch
  const session = epoch === openingEpoch ? sessions.open(groupId, memberId, context) : sessions.resume(groupId, memberId, epoch)
  if (typeof session === 'string') return { error: session }
  const requestedPartitionCount = request.topics.reduce((count, { partitions }) => count + partitions.length, 0)
  if (Math.max(session.size, requestedPartitionCount) <= partitionsPerSessionMax) return session
  sessions.close(session)
  return { error: 'INVALID_REQUEST', message: `A share session has at most ${partitionsPerSessionMax} partitions.` }
}

function findRequestProblem(request: Request): string | undefined {
  const { isRenewAck, maxBytes, maxRecords, maxWaitMs, minBytes, shareAcquireMode, shareSessionEpoch, topics } = request
  if (shareAcquireMode !== acquireModes.batchOptimized && shareAcquireMode !== acquireModes.recordLimit)
    return `There is no acquire mode ${shareAcquireMode}.`
  if (isRenewAck && [maxBytes, minBytes, maxWaitMs, maxRecords].some(limit => limit !== 0))
    return 'A request that renews locks fetches nothing: MaxBytes, MinBytes, MaxWaitMs and MaxRecords have to be 0.'
  if (shareSessionEpoch !== openingEpoch) return undefined
  const hasAcknowledgements = topics.some(({ partitions }) => partitions.some(it => it.acknowledgementBatches.length > 0))
  return hasAcknowledgements ? 'The request that opens a session cannot acknowledge records.' : undefined
}

async function acknowledgeAndFetch(
  deps: ShareDeps,
  caller: ShareCaller,
  session: ShareSession,
  request: Request,
): Promise<Response> {
  const results = new Map<string, PartitionResult>()
  const getOrAddResult = ({ topicId, partition }: PartitionId): PartitionResult => {
    const key = `${topicId} ${partition}`
    const entry = results.get(key) ?? { topicId, partition }
    results.set(key, entry)
    return entry
  }
  // The acknowledgements take effect now. The promise resolves when they are stored, which happens while the fetch runs.
  const acknowledgeResults = acknowledgeAll(deps, caller, request)
  if (request.shareSessionEpoch === closingEpoch) deps.sessions.close(session)
  const added = session.isEnded ? [] : updateSessionPartitions(session, request)
  if (!session.isEnded && !request.isRenewAck) {
    // The fetch returns only partitions with records or an error. A newly added partition is in the response even without either.
    for (const partitionId of added) getOrAddResult(partitionId)
    for (const fetched of await new ShareFetching(deps, caller, session, request).run(acknowledgeResults))
      getOrAddResult(fetched).fetched = fetched
  }
  for (const result of await acknowledgeResults) getOrAddResult(result).acknowledged = result
  return buildResponse(deps, caller, [...results.values()])
}

/** Adds the request's partitions to the session, then removes its forgotten ones. Returns those that were not in the session before. */
function updateSessionPartitions(session: ShareSession, { forgottenTopicsData, topics }: Request): PartitionId[] {
  const added = topics.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition }) => (session.add(topicId, partition) ? [{ topicId, partition }] : [])),
  )
  for (const { topicId, partitions } of forgottenTopicsData)
    for (const partition of partitions) session.forget(topicId, partition)
  return added
}

function buildResponse(deps: ShareDeps, { context, groupId }: ShareCaller, results: readonly PartitionResult[]): Response {
  const responses = [...groupedBy(results, it => it.topicId)].map(([topicId, resultsOfTopic]) => ({
    topicId,
    partitions: resultsOfTopic.map(it => buildPartitionResponse(deps, it)),
  }))
  const newLeaderIds = responses.flatMap(({ partitions }) =>
    partitions.map(it => it.currentLeader.leaderId).filter(id => id >= 0),
  )
  return {
    ...errorResponse({ error: 'NONE' }),
    acquisitionLockTimeoutMs: deps.settingsOf(groupId).lockDurationMs,
    responses,
    nodeEndpoints: nodeEndpoints(deps.image(), newLeaderIds, context),
  }
}

function buildPartitionResponse(deps: ShareDeps, result: PartitionResult): Response['responses'][number]['partitions'][number] {
  const { acknowledged, fetched } = result
  const fetchError = fetched?.error ?? 'NONE'
  const acknowledgeError = acknowledged?.error ?? 'NONE'
  const acquisition = fetched?.acquisition
  return {
    partitionIndex: result.partition,
    errorCode: errorCode(fetchError),
    errorMessage: null,
    acknowledgeErrorCode: errorCode(acknowledgeError),
    acknowledgeErrorMessage: acknowledged?.message ?? null,
    // After NOT_LEADER_OR_FOLLOWER, this names the current leader (KIP-951). Otherwise its id is -1.
    currentLeader: leaderAfter(deps, result, [fetchError, acknowledgeError]),
    records: { chunks: acquisition?.chunks ?? [], sizeBytes: acquisition?.sizeBytes ?? 0 },
    acquiredRecords: acquisition?.ranges ?? [],
  }
}

const errorResponse = ({ error, message }: ShareRequestError): Response => ({
  ...shareFetch.response.zero,
  errorCode: errorCode(error),
  errorMessage: message ?? null,
})
