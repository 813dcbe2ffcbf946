export interface AclFields {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

/** A filter of DescribeAcls and DeleteAcls; null matches everything. */
interface Filter {
  readonly resourceTypeFilter: number
  readonly resourceNameFilter: string | null
  readonly patternTypeFilter: number
  readonly principalFilter: string | null
  readonly hostFilter: string | null
  readonly operation: number
  readonly permissionType: number
}

const unknown = 0
const any = 1
/** Every pattern that applies to the name. */
const match = 2
const literal = 3

export const aclFilterProblem = (filter: Filter): string | undefined =>
  filter.resourceTypeFilter === unknown || filter.patternTypeFilter === unknown
    ? 'Unknown patternFilter.'
    : filter.operation === unknown || filter.permissionType === unknown
      ? 'Unknown entryFilter.'
      : undefined

/** SEC-15. */
export function aclFilter(filter: Filter): (entry: AclFields) => boolean {
  const fits = (wanted: number, value: number) => wanted === any || wanted === value
  const isText = (wanted: string | null, value: string) => wanted === null || wanted === value
  return entry =>
    fits(filter.resourceTypeFilter, entry.resourceType) &&
    fitsPattern(filter, entry) &&
    isText(filter.principalFilter, entry.principal) &&
    isText(filter.hostFilter, entry.host) &&
    fits(filter.operation, entry.operation) &&
    fits(filter.permissionType, entry.permissionType)
}

function fitsPattern({ patternTypeFilter, resourceNameFilter: name }: Filter, { patternType, resourceName }: AclFields): boolean {
  if (patternTypeFilter !== any && patternTypeFilter !== match && patternTypeFilter !== patternType) return false
  if (name === null) return true
  if (patternTypeFilter !== match) return name === resourceName
  return patternType === literal ? resourceName === name || resourceName === '*' : name.startsWith(resourceName)
}
