// Building blocks for the ACL checks. Each API has a check that wraps its handler: it passes the parts of a request that the user is
// authorized for on to the handler, and responds to the other parts with an authorization error.
import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { MetadataImage } from '../../controller/image.ts'
import type { Access } from '../../server/access.ts'
import type { Handler, RequestContext } from '../../server/handler.ts'

/** A response, now or later. Undefined if the request gets none, like a Produce request with acks=0. */
type HandlerResult<A> = Promise<ResponseOf<A> | undefined> | ResponseOf<A> | undefined

/** What the checks need to know about the node that runs them. */
export interface NodeFacts {
  image(): MetadataImage
  /** `auto.create.topics.enable` */
  readonly createsTopics: boolean
}

/** One request of a user whose permissions are checked. */
export interface CheckedRequest<A extends Api> extends NodeFacts {
  readonly request: RequestOf<A>
  readonly context: RequestContext
  /** Tells what the user is authorized to do. */
  readonly access: Access
  /** Calls the API's handler with the request, or with its authorized part. */
  next(request: RequestOf<A>): HandlerResult<A>
}

/** The ACL check of the API with this key (SEC-13). */
export interface PermissionCheck {
  readonly key: number
  /** Wraps the API's handler in the check. */
  secure(handler: Handler, node: NodeFacts): Handler
}

/** Defines an API's check. `check` calls `next` with what the user is authorized for, and builds the response to the rest itself. */
export function permissionCheck<A extends Api>(
  api: A,
  check: (checkedRequest: CheckedRequest<A>) => HandlerResult<A>,
): PermissionCheck {
  return {
    key: api.key,
    secure: (handler, { createsTopics, image }) => ({
      ...handler,
      handle(request: RequestOf<A>, context) {
        const { access } = context
        // There is no `access` if authorization is disabled.
        if (access === undefined) return handler.handle(request, context)
        const next = (allowed: RequestOf<A>) => handler.handle(allowed, context) as HandlerResult<A>
        return check({ request, context, access, image, createsTopics, next })
      },
    }),
  }
}

/** A check that allows every request. Each use must explain why that is safe for its API. */
export const unchecked = ({ key }: Api): PermissionCheck => ({ key, secure: handler => handler })

export const clusterAuthorizationFailed: KafkaErrorName = 'CLUSTER_AUTHORIZATION_FAILED'
export const topicAuthorizationFailed: KafkaErrorName = 'TOPIC_AUTHORIZATION_FAILED'
export const groupAuthorizationFailed: KafkaErrorName = 'GROUP_AUTHORIZATION_FAILED'
export const transactionalIdAuthorizationFailed: KafkaErrorName = 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'

export const errorFields = (error: KafkaErrorName) => ({ errorCode: errorCode(error), errorMessage: errorMessage(error) })

/** Builds a response with a top-level error. All other fields have their defaults, which `zero` holds. */
export function errorResponse<A extends Api>(api: A, error: KafkaErrorName): ResponseOf<A> {
  const zero = api.response.zero as ResponseOf<A> & { errorMessage?: unknown }
  return { ...zero, ...('errorMessage' in zero ? errorFields(error) : { errorCode: errorCode(error) }) } as ResponseOf<A>
}

export const mayOnCluster = (access: Access, operation: number): boolean =>
  access.may(operation, aclResource.cluster, clusterName)

/** Defines the check of an API that needs one operation on the cluster resource. By default, a denied request gets a top-level error. */
export function onCluster<A extends Api>(
  api: A,
  operation: keyof typeof aclOperation,
  buildDeniedResponse: (request: RequestOf<A>) => ResponseOf<A> = () => errorResponse(api, clusterAuthorizationFailed),
): PermissionCheck {
  return permissionCheck(api, ({ access, next, request }) =>
    mayOnCluster(access, aclOperation[operation]) ? next(request) : buildDeniedResponse(request),
  )
}

/** Applies `change` to a handler's response, which may be a promise. If there is no response, the result is undefined too. */
export function mapResponse<T>(
  result: Promise<T | undefined> | T | undefined,
  change: (value: T) => T,
): Promise<T | undefined> | T | undefined {
  if (result instanceof Promise) return result.then(value => (value === undefined ? undefined : change(value)))
  return result === undefined ? undefined : change(result)
}

/** Splits a list into what is allowed and what is refused. Usually everything is allowed, and the list is not copied. */
export function splitByPermission<T>(
  items: readonly T[],
  isAllowed: (item: T) => boolean,
): { allowed: readonly T[]; refused: readonly T[] } {
  const refused = items.filter(item => !isAllowed(item))
  if (refused.length === 0) return { allowed: items, refused }
  const deniedItems = new Set(refused)
  return { allowed: items.filter(item => !deniedItems.has(item)), refused }
}

/** Returns the name of the topic that a request refers to. Its id (KIP-516) takes precedence. Undefined if the id is unknown. */
export function topicNameOf(
  image: MetadataImage,
  { name, topicId }: { readonly name?: string | null; readonly topicId: string },
): string | undefined {
  return topicId === zeroUuid ? name || undefined : image.topicsById.get(topicId)?.name
}
