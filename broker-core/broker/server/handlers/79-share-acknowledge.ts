import { groupedBy } from '../../../kafka/base/grouped-by.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { shareAcknowledge } from '../../../kafka/protocol/messages/79-share-acknowledge.ts'
import { closingEpoch } from '../../share/share-sessions.ts'
import { handler, type Handler } from '../handler.ts'
import { nodeEndpoints } from '../partition-access.ts'
import { acknowledgeAll, callerOf, leaderAfter, type ShareDeps, type ShareRequestError } from '../share/share-requests.ts'

type Response = ResponseOf<typeof shareAcknowledge>

/** ShareAcknowledge v1-2: SH-03, SH-04, SH-12, SH-17. */
export function shareAcknowledgeHandler(deps: ShareDeps): Handler<typeof shareAcknowledge> {
  return handler(shareAcknowledge, async (request, context) => {
    const caller = callerOf(deps, request, context)
    if ('error' in caller) return refused(caller)
    const session = deps.sessions.resume(caller.groupId, caller.memberId, request.shareSessionEpoch)
    if (typeof session === 'string') return refused({ error: session })
    const acknowledged = acknowledgeAll(deps, caller, request)
    if (request.shareSessionEpoch === closingEpoch) deps.sessions.close(session)
    const responses = [...groupedBy(await acknowledged, it => it.topicId)].map(([topicId, results]) => ({
      topicId,
      partitions: results.map(result => ({
        partitionIndex: result.partition,
        errorCode: errorCode(result.error),
        errorMessage: result.message ?? null,
        currentLeader: leaderAfter(deps, result, [result.error]),
      })),
    }))
    const leaders = responses.flatMap(({ partitions }) => partitions.map(it => it.currentLeader.leaderId))
    return {
      ...refused({ error: 'NONE' }),
      acquisitionLockTimeoutMs: deps.settingsOf(caller.groupId).lockDurationMs,
      responses,
      nodeEndpoints: nodeEndpoints(deps.image(), leaders, context),
    }
  })
}

const refused = ({ error, message }: ShareRequestError): Response => ({
  ...shareAcknowledge.response.zero,
  errorCode: errorCode(error),
  errorMessage: message ?? null,
})
