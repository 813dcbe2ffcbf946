import { aclOperation, aclPattern, aclPermission, aclResource } from '../../kafka/model/acls.ts'
import { createAcls } from '../../kafka/protocol/messages/30-create-acls.ts'
import { deleteAcls } from '../../kafka/protocol/messages/31-delete-acls.ts'
import { describeAcls } from '../../kafka/protocol/messages/29-describe-acls.ts'
import { type Outcome, outcomeOf, throwOnError } from '../client-error.ts'
import type { KafkaClient, RetryOptions } from '../kafka-client.ts'
import { controllerCall, signalOf } from './controller-call.ts'

/** A resource pattern. Its type and pattern type, like an ACL's operation and permission, are Kafka's numeric codes. */
export interface Resource {
  readonly type: number
  /** In a filter, null matches any name. */
  readonly name: string | null
  readonly pattern: number
}

export interface AclBinding {
  readonly resource: Resource
  /** In a filter, null matches any principal. The same goes for `host`. */
  readonly principal: string | null
  readonly host: string | null
  readonly operation: number
  readonly permission: number
}

/** A resource with its ACLs. */
export interface ResourceAcls {
  readonly resource: Resource
  readonly acls: readonly AclBinding[]
}

export const anyResource: Resource = { type: aclResource.any, name: null, pattern: aclPattern.any }
/** Returns the filter that matches all ACLs of a resource. */
export const everyAclOf = (resource: Resource): AclBinding => ({
  resource,
  principal: null,
  host: null,
  operation: aclOperation.any,
  permission: aclPermission.any,
})

/** Lists the ACLs of a resource. Throws SECURITY_DISABLED for a cluster without an authorizer. */
export async function listAcls(
  client: KafkaClient,
  resource: Resource,
  options: RetryOptions = {},
): Promise<readonly ResourceAcls[]> {
  return client.retry(async () => {
    const filter = everyAclOf(resource)
    const sendOptions = { versionMin: findMinVersion([filter]), ...signalOf(options) }
    const reply = await client.send(describeAcls, version => toFilter(filter, version), { to: 'any' }, sendOptions)
    throwOnError(reply.errorCode, { api: describeAcls.name }, reply.errorMessage)
    return reply.resources.map(it => {
      const matchedResource = { type: it.resourceType, name: it.resourceName, pattern: it.patternType }
      return {
        resource: matchedResource,
        acls: it.acls.map(({ permissionType, ...rest }) => ({ ...rest, resource: matchedResource, permission: permissionType })),
      }
    })
  }, options)
}

/** Returns one result per ACL. Adding an ACL that already exists changes nothing. */
export async function addAcls(
  client: KafkaClient,
  acls: readonly AclBinding[],
  options: RetryOptions = {},
): Promise<readonly Outcome[]> {
  const listErrorCodes = (reply: { readonly results: readonly { readonly errorCode: number }[] }) =>
    reply.results.map(it => it.errorCode)
  const reply = await controllerCall(client, createAcls, { creations: acls.map(toCreation) }, listErrorCodes, {
    ...options,
    versionMin: findMinVersion(acls),
  })
  return reply.results.map(it => outcomeOf(it.errorCode, it.errorMessage))
}

/** Deletes all ACLs that match one of these filters, in which null and ANY match everything. */
export async function removeAcls(
  client: KafkaClient,
  acls: readonly AclBinding[],
  options: RetryOptions = {},
): Promise<readonly Outcome[]> {
  const listErrorCodes = (reply: { readonly filterResults: readonly { readonly errorCode: number }[] }) =>
    reply.filterResults.map(it => it.errorCode)
  const body = (version: number) => ({ filters: acls.map(acl => toFilter(acl, version)) })
  const reply = await controllerCall(client, deleteAcls, body, listErrorCodes, { ...options, versionMin: findMinVersion(acls) })
  return reply.filterResults.map(it => outcomeOf(it.errorCode, it.errorMessage))
}

/** Returns the lowest API version that can express these ACLs. Version 0 only has literal patterns (KIP-290). */
const findMinVersion = (acls: readonly AclBinding[]): number =>
  acls.every(({ resource }) => resource.pattern === aclPattern.literal || resource.pattern === aclPattern.any) ? 0 : 1

const toCreation = ({ resource, principal, host, operation, permission }: AclBinding) => ({
  resourceType: resource.type,
  resourceName: resource.name ?? '',
  resourcePatternType: resource.pattern,
  principal: principal ?? '',
  host: host ?? '*',
  operation,
  permissionType: permission,
})

const toFilter = ({ resource, principal, host, operation, permission }: AclBinding, version: number) => ({
  resourceTypeFilter: resource.type,
  resourceNameFilter: resource.name,
  patternTypeFilter: version === 0 ? aclPattern.literal : resource.pattern,
  principalFilter: principal,
  hostFilter: host,
  operation,
  permissionType: permission,
})
