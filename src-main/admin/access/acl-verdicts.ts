import { AclIndex, isForUser } from '../../../broker-core/broker/security/acl-index.ts'
import {
  type Acl,
  implies,
  operationName,
  operationNames,
  operationsOn,
  patternNames,
  permissionNames,
  resourceNames,
} from '../../../broker-core/kafka/model/acls.ts'
import { badInput } from '../../base/failures.ts'
import type { AccessRuleView, AccessView, UserVerdicts, VerdictView } from '../../contract/views/access.ts'

interface EvaluationRequest {
  readonly acls: readonly AccessRuleView[]
  readonly principals: readonly string[]
  readonly resources: readonly { readonly type: string; readonly name: string }[]
}

interface NumberedAcl extends Acl {
  readonly position: number
}

export const operationsByResource: AccessView['operations'] = Object.fromEntries(
  resourceNames.flatMap((name, type) => (operationsOn(type).length === 0 ? [] : [[name, operationsOn(type).map(operationName)]])),
)

/** The limit for users times resources. A larger request would block the main process for seconds. */
const evaluationsMax = 3_000_000

/** Evaluates ACLs with the brokers' own authorizer code (SEC-11, SEC-12). Throws BAD_INPUT if the request is too large. */
export function evaluateAcls({ acls, principals, resources }: EvaluationRequest): readonly UserVerdicts[] {
  if (principals.length * Math.max(resources.length, acls.length) > evaluationsMax)
    throw badInput(`Too many users to evaluate at once (${principals.length}). Search for the one that you need.`)
  const numbered = acls.map(numberedAcl)
  return principals.map(principal =>
    verdictsOf(principal, new AclIndex(numbered.filter(acl => isForUser(acl, principal))), resources),
  )
}

const numberedAcl = (view: AccessRuleView, position: number): NumberedAcl => ({
  position,
  principal: view.principal,
  host: view.host,
  resourceType: resourceNames.indexOf(view.resourceType),
  resourceName: view.resource,
  patternType: patternNames.indexOf(view.pattern),
  operation: operationNames.indexOf(view.operation),
  permissionType: permissionNames.indexOf(view.permission),
})

function verdictsOf(principal: string, index: AclIndex<NumberedAcl>, resources: EvaluationRequest['resources']): UserVerdicts {
  const verdicts: VerdictView[] = []
  const known = new Map<string, number>()
  const verdictOfResource = resources.map(({ name, type }) => {
    const resourceType = resourceNames.indexOf(type)
    const acls = index.aclsFor(resourceType, name)
    const key = acls.map(({ position }) => position).join()
    if (!known.has(key)) {
      known.set(key, verdicts.length)
      const authorize = (host: string, operation: number) => index.verdict({ principal, host }, operation, resourceType, name)
      verdicts.push(verdictOf(acls, operationsOn(resourceType), authorize))
    }
    return known.get(key) ?? 0
  })
  return { principal, verdicts, verdictOfResource }
}

type Authorize = (host: string, operation: number) => ReturnType<AclIndex['verdict']>

function verdictOf(acls: readonly NumberedAcl[], possible: readonly number[], authorize: Authorize): VerdictView {
  // The host `*` represents every address that no ACL names.
  const hosts = [...new Set(['*', ...acls.map(({ host }) => host)])]
  const allowed = possible.filter(operation => hosts.some(host => authorize(host, operation) === 'allowed'))
  const denied = possible.filter(operation => authorize('*', operation) === 'denied')
  const isAll = (count: number) => count > 1 && count === possible.length
  const names = (operations: readonly number[]) => (isAll(operations.length) ? ['ALL'] : operations.map(operationName))
  // "All except write" is clearer than a list of the other operations.
  const isAllButDenied = allowed.length > 2 && isAll(allowed.length + denied.length)
  const notImplied = allowed.filter(operation => !allowed.some(other => implies(other, operation)))
  return {
    allowed: names(allowed),
    inShort: { allowed: isAllButDenied ? ['ALL'] : names(notImplied), denied: names(denied) },
    acls: acls.map(({ position }) => position),
  }
}
