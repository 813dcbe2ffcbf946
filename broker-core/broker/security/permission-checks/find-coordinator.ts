// Checks the ACLs for FindCoordinator. A request has keys of one type: group ids, transactional ids or share partitions. The keys that
// the user may look up are passed to `next`, the API's handler, and each of the others gets an authorization error.

import { aclOperation, aclResource } from '../../../kafka/model/acls.ts'
import { findCoordinator } from '../../../kafka/protocol/messages/10-find-coordinator.ts'
import type { Access } from '../../server/access.ts'
import {
  clusterAuthorizationFailed,
  errorFields,
  groupAuthorizationFailed,
  mapResponse,
  mayOnCluster,
  type PermissionCheck,
  permissionCheck,
  splitByPermission,
  transactionalIdAuthorizationFailed,
} from './permission-check.ts'

const coordinatorKeyTypes = { group: 0, transaction: 1, share: 2 } as const

/** Returns the permission check for the keys of a FindCoordinator request, and the error for a key that fails it. */
function selectCoordinatorRule(access: Access, keyType: number) {
  const mayDescribe = (resourceType: number) => (key: string) => access.may(aclOperation.describe, resourceType, key)
  switch (keyType) {
    case coordinatorKeyTypes.transaction:
      return { mayFind: mayDescribe(aclResource.transactionalId), error: errorFields(transactionalIdAuthorizationFailed) }
    case coordinatorKeyTypes.share:
      // Only brokers look for the coordinator of a share partition.
      return { mayFind: () => mayOnCluster(access, aclOperation.clusterAction), error: errorFields(clusterAuthorizationFailed) }
    default:
      return { mayFind: mayDescribe(aclResource.group), error: errorFields(groupAuthorizationFailed) }
  }
}

export const findCoordinatorCheck: PermissionCheck = permissionCheck(findCoordinator, ({ access, context, next, request }) => {
  const { mayFind, error } = selectCoordinatorRule(access, request.keyType)
  const noNode = { nodeId: -1, host: '', port: -1 }
  const defaultFields = findCoordinator.response.zero
  // Before v4, a request has only one key.
  if (context.apiVersion < 4) return mayFind(request.key) ? next(request) : { ...defaultFields, ...error, ...noNode }
  const { allowed, refused } = splitByPermission(request.coordinatorKeys, mayFind)
  if (refused.length === 0) return next(request)
  const errors = refused.map(key => ({ key, ...noNode, ...error }))
  if (allowed.length === 0) return { ...defaultFields, coordinators: errors }
  return mapResponse(next({ ...request, coordinatorKeys: allowed }), response => ({
    ...response,
    coordinators: [...response.coordinators, ...errors],
  }))
})
