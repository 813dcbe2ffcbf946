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
interface Listed extends PartitionId {
  fetched?: Fetched
  acknowledged?: AcknowledgeResult
}

/** A request that would give its session more gets INVALID_REQUEST. */
const partitionsPerSessionMax = 50_000
/** Clients ask again at once after SHARE_SESSION_LIMIT_REACHED, so that answer waits a moment. */
const sessionLimitWaitMsMax = 500

/** ShareFetch v1-2: SH-02 to SH-04, SH-12 to SH-19. */
export function shareFetchHandler(deps: ShareDeps): Handler<typeof shareFetch> {
  return handler(shareFetch, async (request, context) => {
    const caller = callerOf(deps, request, context)
    if ('error' in caller) return refused(caller)
    const session = sessionOf(deps, caller, request)
    if (!('error' in session)) return await serve(deps, caller, session, request)
    if (session.error === 'SHARE_SESSION_LIMIT_REACHED' && request.maxWaitMs > 0)
      await new Promise<void>(resolve => deps.timers.after(Math.min(request.maxWaitMs, sessionLimitWaitMsMax), resolve))
    return refused(session)
  })
}

function sessionOf(
  { sessions }: ShareDeps,
  { context, groupId, memberId }: ShareCaller,
  request: Request,
): ShareSession | ShareRequestError {
  const message = problemOf(request)
  if (message !== undefined) return { error: 'INVALID_REQUEST', message }
  const epoch = request.shareSessionEpoch
  const session = epoch === openingEpoch ? sessions.open(groupId, memberId, context) : sessions.resume(groupId, memberId, epoch)
  if (typeof session === 'string') return { error: session }
  const named = request.topics.reduce((count, { partitions }) => count + partitions.length, 0)
  if (Math.max(session.size, named) <= partitionsPerSessionMax) return session
  sessions.close(session)
  return { error: 'INVALID_REQUEST', message: `A share session has at most ${partitionsPerSessionMax} partitions.` }
}

function problemOf(request: Request): string | undefined {
  const { isRenewAck, maxBytes, maxRecords, maxWaitMs, minBytes, shareAcquireMode, shareSessionEpoch, topics } = request
  if (shareAcquireMode !== acquireModes.batchOptimized && shareAcquireMode !== acquireModes.recordLimit)
    return `There is no acquire mode ${shareAcquireMode}.`
  if (isRenewAck && [maxBytes, minBytes, maxWaitMs, maxRecords].some(limit => limit !== 0))
    return 'A request that renews locks fetches nothing: MaxBytes, MinBytes, MaxWaitMs and MaxRecords have to be 0.'
  if (shareSessionEpoch !== openingEpoch) return undefined
  const acknowledges = topics.some(({ partitions }) => partitions.some(it => it.acknowledgementBatches.length > 0))
  return acknowledges ? 'The request that opens a session cannot acknowledge records.' : undefined
}

async function serve(deps: ShareDeps, caller: ShareCaller, session: ShareSession, request: Request): Promise<Response> {
  const listed = new Map<string, Listed>()
  const list = ({ topicId, partition }: PartitionId): Listed => {
    const key = `${topicId} ${partition}`
    const entry = listed.get(key) ?? { topicId, partition }
    listed.set(key, entry)
    return entry
  }
  const acknowledged = acknowledgeAll(deps, caller, request)
  if (request.shareSessionEpoch === closingEpoch) deps.sessions.close(session)
  const added = session.isEnded ? [] : changeSession(session, request)
  if (!session.isEnded && !request.isRenewAck) {
    for (const at of added) list(at)
    for (const fetched of await new ShareFetching(deps, caller, session, request).run(acknowledged))
      list(fetched).fetched = fetched
  }
  for (const result of await acknowledged) list(result).acknowledged = result
  return responseOf(deps, caller, [...listed.values()])
}

/** Returns the partitions that are new. One that is both named and forgotten is forgotten. */
function changeSession(session: ShareSession, { forgottenTopicsData, topics }: Request): PartitionId[] {
  const added = topics.flatMap(({ topicId, partitions }) =>
    partitions.flatMap(({ partitionIndex: partition }) => (session.add(topicId, partition) ? [{ topicId, partition }] : [])),
  )
  for (const { topicId, partitions } of forgottenTopicsData)
    for (const partition of partitions) session.forget(topicId, partition)
  return added
}

function responseOf(deps: ShareDeps, { context, groupId }: ShareCaller, listed: readonly Listed[]): Response {
  const responses = [...groupedBy(listed, it => it.topicId)].map(([topicId, some]) => ({
    topicId,
    partitions: some.map(it => partitionResponse(deps, it)),
  }))
  const leaders = responses.flatMap(({ partitions }) => partitions.map(it => it.currentLeader.leaderId).filter(id => id >= 0))
  return {
    ...refused({ error: 'NONE' }),
    acquisitionLockTimeoutMs: deps.settingsOf(groupId).lockDurationMs,
    responses,
    nodeEndpoints: nodeEndpoints(deps.image(), leaders, context),
  }
}

function partitionResponse(deps: ShareDeps, listed: Listed): Response['responses'][number]['partitions'][number] {
  const { acknowledged, fetched } = listed
  const fetchError = fetched?.error ?? 'NONE'
  const acknowledgeError = acknowledged?.error ?? 'NONE'
  const acquisition = fetched?.acquisition
  return {
    partitionIndex: listed.partition,
    errorCode: errorCode(fetchError),
    errorMessage: null,
    acknowledgeErrorCode: errorCode(acknowledgeError),
    acknowledgeErrorMessage: acknowledged?.message ?? null,
    currentLeader: leaderAfter(deps, listed, [fetchError, acknowledgeError]),
    records: { chunks: acquisition?.chunks ?? [], sizeBytes: acquisition?.sizeBytes ?? 0 },
    acquiredRecords: acquisition?.ranges ?? [],
  }
}

const refused = ({ error, message }: ShareRequestError): Response => ({
  ...shareFetch.response.zero,
  errorCode: errorCode(error),
  errorMessage: message ?? null,
})
