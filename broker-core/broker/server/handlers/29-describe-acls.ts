import { aclFilter, aclFilterProblem } from '../../controller/acl-filter.ts'
import type { MetadataImage } from '../../controller/image.ts'
import { errorCode } from '../../../kafka/model/kafka-errors.ts'
import type { ResponseOf } from '../../../kafka/protocol/api.ts'
import { describeAcls } from '../../../kafka/protocol/messages/29-describe-acls.ts'
import { handler, type Handler } from '../handler.ts'

type Resource = ResponseOf<typeof describeAcls>['resources'][number]
type Acl = Resource['acls'][number]

/** The error for ACL requests to a broker without an authorizer (SEC-15). */
export const securityDisabled = {
  errorCode: errorCode('SECURITY_DISABLED'),
  errorMessage: 'No Authorizer is configured.',
}

/** DescribeAcls v1-3, SEC-15: returns the ACLs that match the request's filter, grouped by resource. */
export function describeAclsHandler(deps: { hasAuthorizer(): boolean; image(): MetadataImage }): Handler<typeof describeAcls> {
  return handler(describeAcls, filter => {
    if (!deps.hasAuthorizer())
      return { throttleTimeMs: 0, ...securityDisabled, errorMessage: 'No Authorizer is configured on the broker', resources: [] }
    const problem = aclFilterProblem(filter)
    if (problem !== undefined)
      return { throttleTimeMs: 0, errorCode: errorCode('INVALID_REQUEST'), errorMessage: problem, resources: [] }
    const resourcesByKey = new Map<string, Resource & { acls: Acl[] }>()
    for (const entry of [...deps.image().accessControlEntries.values()].filter(aclFilter(filter))) {
      const { host, operation, patternType, permissionType, principal, resourceName, resourceType } = entry
      const key = `${resourceType}:${patternType}:${resourceName}`
      const resource = resourcesByKey.get(key) ?? { resourceType, resourceName, patternType, acls: [] }
      resourcesByKey.set(key, resource)
      resource.acls.push({ principal, host, operation, permissionType })
    }
    return { throttleTimeMs: 0, errorCode: 0, errorMessage: null, resources: [...resourcesByKey.values()] }
  })
}
