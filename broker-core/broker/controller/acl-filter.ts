import { type Acl, aclOperation, aclPattern, aclPermission, aclResource } from '../../kafka/model/acls.ts'

/** A filter of DescribeAcls and DeleteAcls. A null text, or the code ANY, matches everything. */
interface Filter {
  readonly resourceTypeFilter: number
  readonly resourceNameFilter: string | null
  readonly patternTypeFilter: number
  readonly principalFilter: string | null
  readonly hostFilter: string | null
  readonly operation: number
  readonly permissionType: number
}

/** Returns Kafka's error message if the filter has an UNKNOWN value, and undefined if it is valid. */
export function aclFilterProblem(filter: Filter): string | undefined {
  if (filter.resourceTypeFilter === aclResource.unknown || filter.patternTypeFilter === aclPattern.unknown)
    return 'Unknown patternFilter.'
  if (filter.operation === aclOperation.unknown || filter.permissionType === aclPermission.unknown) return 'Unknown entryFilter.'
  return undefined
}

/** Returns a predicate for the ACLs that a filter selects (SEC-15). */
export function aclFilter(filter: Filter): (entry: Acl) => boolean {
  const matchesCode = (wanted: number, value: number, anyCode: number) => wanted === anyCode || wanted === value
  const matchesText = (wanted: string | null, value: string) => wanted === null || wanted === value
  return entry =>
    matchesCode(filter.resourceTypeFilter, entry.resourceType, aclResource.any) &&
    matchesResourcePattern(filter, entry) &&
    matchesText(filter.principalFilter, entry.principal) &&
    matchesText(filter.hostFilter, entry.host) &&
    matchesCode(filter.operation, entry.operation, aclOperation.any) &&
    matchesCode(filter.permissionType, entry.permissionType, aclPermission.any)
}

function matchesResourcePattern(
  { patternTypeFilter, resourceNameFilter: name }: Filter,
  { patternType, resourceName }: Acl,
): boolean {
  const acceptsAllPatternTypes = patternTypeFilter === aclPattern.any || patternTypeFilter === aclPattern.match
  if (!acceptsAllPatternTypes && patternTypeFilter !== patternType) return false
  if (name === null) return true
  if (patternTypeFilter !== aclPattern.match) return name === resourceName
  // MATCH selects every ACL that applies to the named resource: by its literal name, by the wildcard, or by a prefix.
  return patternType === aclPattern.literal ? resourceName === name || resourceName === '*' : name.startsWith(resourceName)
}
