// The controller's handling of CreateAcls and DeleteAcls. Each function leaves the state unchanged, and returns the metadata records to
// write together with the response.
import {
  type Acl,
  aclPattern,
  aclResource,
  clusterName,
  isStorable,
  operationNames,
  permissionNames,
  resourceNames,
} from '../../../kafka/model/acls.ts'
import { isRangeText, isValidRange } from '../../../kafka/model/address-range.ts'
import { uuidFromRandom } from '../../../kafka/base/bytes/uuid.ts'
import type { RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { createAcls } from '../../../kafka/protocol/messages/30-create-acls.ts'
import type { deleteAcls } from '../../../kafka/protocol/messages/31-delete-acls.ts'
import { aclFilter, aclFilterProblem } from '../acl-filter.ts'
import type { ControllerState, ControllerDecision } from '../controller.ts'
import type { MetadataRecord } from '../metadata-records.ts'
import { metadataVersionOf } from '../feature-levels.ts'
import { addressRangeMetadataVersion } from '../metadata-version.ts'
import { type Refusal, refusal, refusalFields } from './decision.ts'

type Creation = RequestOf<typeof createAcls>['creations'][number]

/** Creating an ACL that already exists succeeds without a new record. Each ACL gets its own result (SEC-15). */
export function decideCreateAcls(
  state: ControllerState,
  { creations }: RequestOf<typeof createAcls>,
): ControllerDecision<ResponseOf<typeof createAcls>> {
  const existingAcls = [...state.image.accessControlEntries.values()]
  const knownKeys = new Set(existingAcls.map(toAclKey))
  const records: MetadataRecord[] = []
  const results = creations.map(creation => {
    const problem = findCreationProblem(creation)
    if (problem !== undefined) return refusalFields(refusal('INVALID_REQUEST', problem))
    const hostError = checkHost(state, creation.host)
    if (hostError !== undefined) return refusalFields(hostError)
    const { resourcePatternType: patternType, ...fields } = creation
    const entry = { ...fields, patternType }
    if (!knownKeys.has(toAclKey(entry))) {
      knownKeys.add(toAclKey(entry))
      records.push({ type: 'AccessControlEntryRecord', id: uuidFromRandom(state.random.bytes(16)), ...entry })
    }
    return { errorCode: 0, errorMessage: null }
  })
  return { records, reply: { throttleTimeMs: 0, results } }
}

const toAclKey = ({ host, operation, patternType, permissionType, principal, resourceName, resourceType }: Acl): string =>
  JSON.stringify([resourceType, patternType, resourceName, principal, host, operation, permissionType])

/** Returns Kafka's error message for an invalid ACL. `isStorable` rejects undefined codes, and UNKNOWN and ANY, which are for filters. */
function findCreationProblem(creation: Creation): string | undefined {
  const { operation, permissionType, principal, resourceName, resourcePatternType, resourceType } = creation
  if (resourceType === aclResource.cluster && resourceName !== clusterName)
    return 'The only valid name for the CLUSTER resource is kafka-cluster'
  if (resourceName === '') return 'Invalid empty resource name'
  if (!isStorable(resourceNames, resourceType)) return 'Invalid resourceType'
  if (resourcePatternType !== aclPattern.literal && resourcePatternType !== aclPattern.prefixed) return 'Invalid patternType'
  if (!isStorable(operationNames, operation)) return 'Invalid operation'
  if (!isStorable(permissionNames, permissionType)) return 'Invalid permissionType'
  if (!principal.includes(':'))
    return `Could not parse principal from \`${principal}\` (no colon is present separating the principal type from the principal name)`
  return undefined
}

function checkHost({ image }: ControllerState, host: string): Refusal | undefined {
  if (host === '') return refusal('INVALID_REQUEST', 'Host pattern cannot be null or empty')
  if (!isRangeText(host)) return undefined
  if (metadataVersionOf(image) < addressRangeMetadataVersion)
    return refusal('UNSUPPORTED_VERSION', 'CIDR-based ACL host patterns require metadata version 4.4-IV1 or higher.')
  if (isValidRange(host)) return undefined
  return refusal('INVALID_REQUEST', `Invalid CIDR notation '${host}': write a range like 10.0.0.0/8 or 2001:db8::/32`)
}

/** The response lists the ACLs that each filter has matched (SEC-15). */
export function decideDeleteAcls(
  state: ControllerState,
  { filters }: RequestOf<typeof deleteAcls>,
): ControllerDecision<ResponseOf<typeof deleteAcls>> {
  const entries = [...state.image.accessControlEntries.values()]
  const removedIds = new Set<string>()
  const filterResults = filters.map(filter => {
    const problem = aclFilterProblem(filter)
    if (problem !== undefined) return { ...refusalFields(refusal('INVALID_REQUEST', problem)), matchingAcls: [] }
    const matching = entries.filter(aclFilter(filter))
    for (const { id } of matching) removedIds.add(id)
    const matchingAcls = matching.map(
      ({ host, operation, patternType, permissionType, principal, resourceName, resourceType }) => ({
        errorCode: 0,
        errorMessage: null,
        resourceType,
        resourceName,
        patternType,
        principal,
        host,
        operation,
        permissionType,
      }),
    )
    return { errorCode: 0, errorMessage: null, matchingAcls }
  })
  const records = [...removedIds].map((id): MetadataRecord => ({ type: 'RemoveAccessControlEntryRecord', id }))
  return { records, reply: { throttleTimeMs: 0, filterResults } }
}
