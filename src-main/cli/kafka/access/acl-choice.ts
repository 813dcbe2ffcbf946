// Turns the options of the `acls` command (like `kafka-acls`) into resources and ACLs. For example, `--topic orders --producer
// --allow-principal User:alice` results in three ACLs, which allow Write, Describe and Create on that topic.
import {
  aclOperation,
  aclPattern,
  aclPermission,
  aclResource,
  clusterName,
  operationNames,
  patternNames,
  operationName,
  operationsOn,
  permissionNames,
  resourceNames,
  resourceTypeName,
} from '../../../../broker-core/kafka/model/acls.ts'
import type { AclBinding, Resource, ResourceAcls } from '../../../../broker-core/client/admin/acls.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'

/**
 * Returns the protocol code of `input`, which is its index in `names`. The code 0 means unknown, and is rejected. Case and underscores
 * are ignored, so `DescribeConfigs` and `describe_configs` mean the same.
 */
function parseEnumOption(names: readonly string[], input: string, option: string): number {
  const normalize = (word: string) => word.replaceAll('_', '').trim().toLowerCase()
  const code = names.findIndex(name => normalize(name) === normalize(input))
  if (code < 1) throw new UsageFailure(`--${option} ${input}: must be one of ${names.slice(1).join(', ')}`)
  return code
}

/** Throws a UsageFailure if the operation makes no sense for this kind of resource. */
function requireValidOperation({ type }: Resource, operation: number): void {
  const valid = [aclOperation.all, ...operationsOn(type)]
  if (valid.includes(operation)) return
  const names = valid.map(operationName).join(', ')
  throw new UsageFailure(`ResourceType ${resourceTypeName(type)} only supports operations [${names}]`)
}

export const resourcePatternText = ({ type, name, pattern }: Resource): string =>
  `ResourcePattern(resourceType=${resourceNames[type]}, name=${name}, patternType=${patternNames[pattern]})`

export const aclText = ({ principal, host, operation, permission }: AclBinding): string =>
  `(principal=${principal}, host=${host}, operation=${operationNames[operation]}, permissionType=${permissionNames[permission]})`

/** The options of `acls` that select resources and ACLs. */
export interface AclChoice {
  readonly topic: readonly string[]
  readonly group: readonly string[]
  readonly 'transactional-id': readonly string[]
  readonly 'delegation-token': readonly string[]
  readonly 'user-principal': readonly string[]
  readonly cluster: boolean
  readonly idempotent: boolean
  readonly producer: boolean
  readonly consumer: boolean
  readonly operation: readonly string[]
  readonly 'allow-principal': readonly string[]
  readonly 'deny-principal': readonly string[]
  readonly 'allow-host': readonly string[]
  readonly 'deny-host': readonly string[]
  readonly 'resource-pattern-type': string | undefined
}

const clusterResource: Resource = { type: aclResource.cluster, name: clusterName, pattern: aclPattern.literal }

export const patternOf = (options: AclChoice): number =>
  parseEnumOption(patternNames, options['resource-pattern-type'] ?? 'literal', 'resource-pattern-type')

export function selectResources(options: AclChoice): readonly Resource[] {
  const pattern = patternOf(options)
  const toResources = (type: number, names: readonly string[]) =>
    [...new Set(names.map(name => name.trim()))].map(name => ({ type, name, pattern }))
  const includesCluster = pattern === aclPattern.literal && (options.cluster || options.idempotent)
  return [
    ...toResources(aclResource.topic, options.topic),
    ...(includesCluster ? [clusterResource] : []),
    ...toResources(aclResource.group, options.group),
    ...toResources(aclResource.transactionalId, options['transactional-id']),
    ...toResources(aclResource.delegationToken, options['delegation-token']),
    ...toResources(aclResource.user, options['user-principal']),
  ]
}

/**
 * The ACLs that `--add` creates and `--remove` deletes. Without a principal the lists are empty, which means all ACLs of the
 * resource when removing. Throws a UsageFailure for operations that do not fit their resource.
 */
export function buildAcls(options: AclChoice): readonly ResourceAcls[] {
  const resources = selectResources(options)
  if (resources.length === 0)
    throw new UsageFailure(
      'You must provide at least one resource: --topic <topic> or --cluster or --group <group> or --delegation-token <Delegation Token ID>',
    )
  const resourcesWithOperations = resources
    .map(resource => ({ resource, operations: chooseOperations(resource, options) }))
    .filter(({ operations }) => operations.length > 0)
  return resourcesWithOperations.map(({ resource, operations }) => {
    const acls = combineIntoAcls(resource, [...new Set(operations)], options)
    for (const { operation } of acls) requireValidOperation(resource, operation)
    return { resource, acls }
  })
}

/** The operations that `--producer` and `--consumer` grant. Resources of other types get no ACLs. */
const producerOperations: Readonly<Record<number, readonly number[]>> = {
  [aclResource.topic]: [aclOperation.write, aclOperation.describe, aclOperation.create],
  [aclResource.transactionalId]: [aclOperation.write, aclOperation.describe],
}
const consumerOperations: Readonly<Record<number, readonly number[]>> = {
  [aclResource.topic]: [aclOperation.read, aclOperation.describe],
  [aclResource.group]: [aclOperation.read],
}

function chooseOperations({ type }: Resource, options: AclChoice): readonly number[] {
  if (!options.producer && !options.consumer)
    return (options.operation.length === 0 ? ['All'] : options.operation).map(name =>
      parseEnumOption(operationNames, name, 'operation'),
    )
  const needsIdempotentWrite = options.producer && options.idempotent && type === clusterResource.type
  return [
    ...(options.producer ? (producerOperations[type] ?? []) : []),
    ...(options.consumer ? (consumerOperations[type] ?? []) : []),
    ...(needsIdempotentWrite ? [aclOperation.idempotentWrite] : []),
  ]
}

/** One ACL for each combination of principal, host and operation. */
function combineIntoAcls(resource: Resource, operations: readonly number[], options: AclChoice): readonly AclBinding[] {
  const aclGroups = [
    { permission: aclPermission.allow, principals: options['allow-principal'], hosts: options['allow-host'] },
    { permission: aclPermission.deny, principals: options['deny-principal'], hosts: options['deny-host'] },
  ]
  return aclGroups.flatMap(({ permission, principals, hosts }) =>
    principals.flatMap(principal =>
      (hosts.length === 0 ? ['*'] : hosts).flatMap(host =>
        operations.map(operation => ({
          resource,
          operation,
          permission,
          principal: parsePrincipal(principal),
          host: host.trim(),
        })),
      ),
    ),
  )
}

export function parsePrincipal(input: string): string {
  const principal = input.trim()
  if (principal.includes(':')) return principal
  throw new CommandFailure(`expected a string in format principalType:principalName but got ${principal}`)
}
