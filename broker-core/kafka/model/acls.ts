/** Kafka's vocabulary for access control lists (SEC-10, SEC-12). The numbers are those of the protocol. */

export const aclResource = {
  unknown: 0,
  any: 1,
  topic: 2,
  group: 3,
  cluster: 4,
  transactionalId: 5,
  delegationToken: 6,
  user: 7,
} as const

export const aclOperation = {
  unknown: 0,
  any: 1,
  all: 2,
  read: 3,
  write: 4,
  create: 5,
  delete: 6,
  alter: 7,
  describe: 8,
  clusterAction: 9,
  describeConfigs: 10,
  alterConfigs: 11,
  idempotentWrite: 12,
  createTokens: 13,
  describeTokens: 14,
  twoPhaseCommit: 15,
} as const

/** `match` is for filters only. It finds every ACL that applies to a name. */
export const aclPattern = { unknown: 0, any: 1, match: 2, literal: 3, prefixed: 4 } as const

export const aclPermission = { unknown: 0, any: 1, deny: 2, allow: 3 } as const

/** The name of the only resource of the type `cluster`. */
export const clusterName = 'kafka-cluster'

/** One ACL, as the metadata log stores it. */
export interface Acl {
  readonly resourceType: number
  readonly resourceName: string
  readonly patternType: number
  readonly principal: string
  readonly host: string
  readonly operation: number
  readonly permissionType: number
}

const toKafkaNames = (codes: Readonly<Record<string, number>>): readonly string[] =>
  Object.keys(codes).map(name => name.replace(/[A-Z]/g, '_$&').toUpperCase())

/** The names that Kafka's tools use, such as `DESCRIBE_CONFIGS`. The position of a name is its number. */
export const resourceNames = toKafkaNames(aclResource)
export const operationNames = toKafkaNames(aclOperation)
export const patternNames = toKafkaNames(aclPattern)
export const permissionNames = toKafkaNames(aclPermission)

export const operationName = (code: number): string => operationNames[code] ?? String(code)
export const resourceTypeName = (code: number): string => resourceNames[code] ?? String(code)

/** Whether an ACL can have this code, which indexes one of the lists above. In each, 0 (`unknown`) and 1 (`any`) are only for filters. */
export const isStorable = (names: readonly string[], code: number): boolean => code > aclResource.any && code < names.length

const { read, write, create, alter, describe, clusterAction, describeConfigs, alterConfigs, idempotentWrite } = aclOperation

const operationsByResource: ReadonlyMap<number, readonly number[]> = new Map<number, readonly number[]>([
  [aclResource.topic, [read, write, create, aclOperation.delete, alter, describe, describeConfigs, alterConfigs]],
  [aclResource.group, [read, aclOperation.delete, describe, describeConfigs, alterConfigs]],
  [aclResource.cluster, [create, alter, describe, clusterAction, describeConfigs, alterConfigs, idempotentWrite]],
  [aclResource.transactionalId, [write, describe, aclOperation.twoPhaseCommit]],
  [aclResource.delegationToken, [describe]],
  [aclResource.user, [aclOperation.createTokens, aclOperation.describeTokens]],
])

/** The operations that mean something for this type of resource, besides `all`. */
export const operationsOn = (resourceType: number): readonly number[] => operationsByResource.get(resourceType) ?? []

/** For example, `describe` is implied by `read`. */
const impliedBy: ReadonlyMap<number, readonly number[]> = new Map<number, readonly number[]>([
  [describe, [read, write, aclOperation.delete, alter]],
  [describeConfigs, [alterConfigs]],
])

/** SEC-12: whether an ACL that allows the operation `granted` also allows `requested`. An ACL that denies implies nothing. */
export const implies = (granted: number, requested: number): boolean => impliedBy.get(requested)?.includes(granted) === true
