// Lists the ACL check of every API on the broker and controller listeners, and wraps each request handler in its check.
// An API that is listed as `unchecked` is passed straight to its handler.
import type { Api, ListenerKind } from '../../../kafka/protocol/api.ts'
import { fetch } from '../../../kafka/protocol/messages/01-fetch.ts'
import { saslHandshake } from '../../../kafka/protocol/messages/17-sasl-handshake.ts'
import { apiVersions } from '../../../kafka/protocol/messages/18-api-versions.ts'
import { saslAuthenticate } from '../../../kafka/protocol/messages/36-sasl-authenticate.ts'
import { createDelegationToken } from '../../../kafka/protocol/messages/38-create-delegation-token.ts'
import { renewDelegationToken } from '../../../kafka/protocol/messages/39-renew-delegation-token.ts'
import { expireDelegationToken } from '../../../kafka/protocol/messages/40-expire-delegation-token.ts'
import { describeDelegationToken } from '../../../kafka/protocol/messages/41-describe-delegation-token.ts'
import { shareFetch } from '../../../kafka/protocol/messages/78-share-fetch.ts'
import { shareAcknowledge } from '../../../kafka/protocol/messages/79-share-acknowledge.ts'
import { ConnectionMustClose } from '../../server/connection-must-close.ts'
import type { Handler } from '../../server/handler.ts'
import { clusterChecks, describeClusterCheck } from './cluster.ts'
import { controllerChecks } from './controller.ts'
import { dataChecks } from './data.ts'
import { groupChecks } from './groups.ts'
import { shareGroupChecks } from './share-groups.ts'
import { type NodeFacts, type PermissionCheck, permissionCheck, unchecked } from './permission-check.ts'
import { topicChecks } from './topics.ts'
import { shareStateChecks } from './share-state.ts'
import { streamsGroupChecks } from './streams-groups.ts'
import { transactionChecks } from './transactions.ts'

const indexByApiKey = (checks: readonly PermissionCheck[]): ReadonlyMap<number, PermissionCheck> =>
  new Map(checks.map(check => [check.key, check]))

/** A client sends these before it has authenticated, so they need no permission. */
const beforeAuthentication = [apiVersions, saslHandshake, saslAuthenticate].map(unchecked)

/**
 * The handlers of the delegation token APIs do their own checks, because most of those also apply without an authorizer: how the user
 * has authenticated, and who owns the token.
 */
const tokenChecks = [createDelegationToken, renewDelegationToken, expireDelegationToken, describeDelegationToken].map(unchecked)

const onBothListeners = [...beforeAuthentication, ...topicChecks, ...clusterChecks, ...tokenChecks]

const checksByListener: Readonly<Record<ListenerKind, ReadonlyMap<number, PermissionCheck>>> = {
  broker: indexByApiKey([
    ...onBothListeners,
    ...dataChecks,
    ...groupChecks,
    ...shareGroupChecks,
    ...streamsGroupChecks,
    ...transactionChecks,
    ...shareStateChecks,
    describeClusterCheck,
    // These handlers do their own checks, on every fetch: a request within a fetch or share session does not list all of its partitions.
    ...[fetch, shareFetch, shareAcknowledge].map(unchecked),
  ]),
  controller: indexByApiKey([...onBothListeners, ...controllerChecks]),
}

/** Rejects every request by closing the connection, because not every response has a field for an error. */
const denyAll = (api: Api): PermissionCheck =>
  permissionCheck(api, () => {
    throw new ConnectionMustClose(`${api.name} is refused, because it has no permission check on this listener`)
  })

/**
 * Wraps each handler in the permission check of its API (SEC-13). While there is an authorizer, an API without a check is denied to
 * everybody. `forwarded` has the keys of the APIs that are forwarded with the user's name to the controller, which checks them itself.
 */
export function checkedHandlers(
  handlers: readonly Handler[],
  listener: ListenerKind,
  node: NodeFacts,
  forwarded: ReadonlySet<number> = new Set(),
): Handler[] {
  return handlers.map(handler => {
    const { api } = handler
    if (forwarded.has(api.key)) return handler
    const check = checksByListener[listener].get(api.key) ?? denyAll(api)
    return check.secure(handler, node)
  })
}
