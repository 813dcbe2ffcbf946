// Determines whose quota a request counts against. Quotas are set by user and client id, and requests between brokers are exempt (QUO-05).
import type { Api, RequestOf } from '../../../kafka/protocol/api.ts'
import { writeTxnMarkers } from '../../../kafka/protocol/messages/27-write-txn-markers.ts'
import { initializeShareGroupState } from '../../../kafka/protocol/messages/83-initialize-share-group-state.ts'
import { readShareGroupState } from '../../../kafka/protocol/messages/84-read-share-group-state.ts'
import { writeShareGroupState } from '../../../kafka/protocol/messages/85-write-share-group-state.ts'
import { deleteShareGroupState } from '../../../kafka/protocol/messages/86-delete-share-group-state.ts'
import { readShareGroupStateSummary } from '../../../kafka/protocol/messages/87-read-share-group-state-summary.ts'
import type { RequestContext } from '../handler.ts'
import type { QuotaClient } from './client-quotas.ts'

/** The APIs that only brokers use. */
const interBrokerApiKeys: ReadonlySet<number> = new Set(
  [
    writeTxnMarkers,
    initializeShareGroupState,
    readShareGroupState,
    writeShareGroupState,
    deleteShareGroupState,
    readShareGroupStateSummary,
  ].map(api => api.key),
)

/** Whether another broker has sent the request. A follower sets its replica id, in one of two fields depending on the version. */
export const isInterBrokerRequest = (api: Api, request: RequestOf<Api>): boolean =>
  interBrokerApiKeys.has(api.key) || request.replicaId >= 0 || request.replicaState?.replicaId >= 0

const principalPrefix = 'User:'

/** Quotas name a user without the principal's type, as `alice` instead of `User:alice`. */
export const toQuotaClient = ({ principal, clientId }: RequestContext): QuotaClient => ({
  user: principal.startsWith(principalPrefix) ? principal.slice(principalPrefix.length) : principal,
  clientId: clientId ?? '',
})
