import { groupedBy } from '../../../kafka/base/grouped-by.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { shareAcknowledge } from '../../../kafka/protocol/messages/79-share-acknowledge.ts'
import { closingEpoch } from '../../share/share-sessions.ts'
import { handler, type Handler } from '../handler.ts'
import { nodeEndpoints } from '../partition-access.ts'
import { acknowledgeAll, callerOf, leaderAfter, type ShareDeps, type ShareRequestError } from '../share/share-requests.ts'

type Response = ResponseOf<typeof shareAcknowledge>

/**
 * Handles ShareAcknowledge v1-2, with which a member of a share group accepts, releases or rejects the records that it has acquired
 * (SH-03, SH-04, SH-12, SH-17).
 */
export function shareAcknowledgeHandler(deps: ShareDeps): Handler<typeof shareAcknowledge> {
  return handler(shareAcknowledge, async (request, context) => {
    const caller = callerOf(deps, request, context)
    if ('error' in caller) return createResponse(caller)
    // `resume` returns the member's share session, or the name of an error.
    const session = deps.sessions.resume(caller.groupId, caller.memberId, request.shareSessionEpoch)
    if (typeof session === 'string') return createResponse({ error: session })
    // The acknowledgements are applied at once, before the session may be closed. The promise resolves when they are stored.
    const pendingResults = acknowledgeAll(deps, caller, request)
    if (request.shareSessionEpoch === closingEpoch) deps.sessions.close(session)
    const responses = [...groupedBy(await pendingResults, it => it.topicId)].map(([topicId, results]) => ({
      topicId,
      partitions: results.map(result => ({
        partitionIndex: result.partition,
        errorCode: errorCode(result.error),
        errorMessage: result.message ?? null,
        // If the error says that this broker is not the leader, the response names the current one (KIP-951).
        currentLeader: leaderAfter(deps, result, [result.error]),
      })),
    }))
    const leaders = responses.flatMap(({ partitions }) => partitions.map(it => it.currentLeader.leaderId))
    return {
      ...createResponse({ error: 'NONE' }),
      acquisitionLockTimeoutMs: deps.settingsOf(caller.groupId).lockDurationMs,
      responses,
      nodeEndpoints: nodeEndpoints(deps.image(), leaders, context),
    }
  })
}

/** Creates a response with this top-level error code, and with all other fields empty. */
const createResponse = ({ error, message }: ShareRequestError): Response => ({
  ...shareAcknowledge.response.zero,
  errorCode: errorCode(error),
  errorMessage: message ?? null,
})
