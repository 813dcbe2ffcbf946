import { zeroUuid } from '../../../kafka/base/bytes/uuid.ts'
import { aclOperation, aclResource, clusterName } from '../../../kafka/model/acls.ts'
import { errorCode, errorMessage, type KafkaErrorName } from '../../../kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../kafka/protocol/api.ts'
import type { MetadataImage } from '../../controller/image.ts'
import type { Access } from '../../server/access.ts'
import type { Handler, RequestContext } from '../../server/handler.ts'

type Answer<A> = Promise<ResponseOf<A> | undefined> | ResponseOf<A> | undefined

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
  readonly access: Access
  /** Carries out the request, or what is left of it. */
  next(request: RequestOf<A>): Answer<A>
}

/** What one API needs permission for (SEC-13). */
export interface PermissionCheck {
  readonly key: number
  secure(inner: Handler, facts: NodeFacts): Handler
}

/** `check` passes on what the user may do and answers the rest itself. */
export function permissionCheck<A extends Api>(api: A, check: (asked: CheckedRequest<A>) => Answer<A>): PermissionCheck {
  return {
    key: api.key,
    secure: (inner, { createsTopics, image }) => ({
      ...inner,
      handle(request: RequestOf<A>, context) {
        const { access } = context
        if (access === undefined) return inner.handle(request, context)
        const next = (allowed: RequestOf<A>) => inner.handle(allowed, context) as Answer<A>
        return check({ request, context, access, image, createsTopics, next })
      },
    }),
  }
}

/** Passes every request on. The place that lists an API with it says why that is safe. */
export const unchecked = ({ key }: Api): PermissionCheck => ({ key, secure: inner => inner })

export const clusterAuthorizationFailed: KafkaErrorName = 'CLUSTER_AUTHORIZATION_FAILED'
export const topicAuthorizationFailed: KafkaErrorName = 'TOPIC_AUTHORIZATION_FAILED'
export const groupAuthorizationFailed: KafkaErrorName = 'GROUP_AUTHORIZATION_FAILED'
export const transactionalIdAuthorizationFailed: KafkaErrorName = 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED'

export const errorFields = (error: KafkaErrorName) => ({ errorCode: errorCode(error), errorMessage: errorMessage(error) })

/** An answer that consists of an error. */
export function errorResponse<A extends Api>(api: A, error: KafkaErrorName): ResponseOf<A> {
  const zero = api.response.zero as ResponseOf<A> & { errorMessage?: unknown }
  return { ...zero, ...('errorMessage' in zero ? errorFields(error) : { errorCode: errorCode(error) }) } as ResponseOf<A>
}

export const mayOnCluster = (access: Access, wanted: number): boolean => access.may(wanted, aclResource.cluster, clusterName)

/** An API that needs one operation on the cluster. Without `refused`, the answer has one error for all. */
export function onCluster<A extends Api>(
  api: A,
  wanted: keyof typeof aclOperation,
  refused: (request: RequestOf<A>) => ResponseOf<A> = () => errorResponse(api, clusterAuthorizationFailed),
): PermissionCheck {
  return permissionCheck(api, ({ access, next, request }) =>
    mayOnCluster(access, aclOperation[wanted]) ? next(request) : refused(request),
  )
}

/** Changes an answer, whether it comes at once or later. A request without an answer stays without one. */
export function mapResponse<T>(
  answer: Promise<T | undefined> | T | undefined,
  change: (value: T) => T,
): Promise<T | undefined> | T | undefined {
  if (answer instanceof Promise) return answer.then(value => (value === undefined ? undefined : change(value)))
  return answer === undefined ? undefined : change(answer)
}

/** Splits a list into what is allowed and what is refused. Usually everything is allowed, and the list is not copied. */
export function splitByPermission<T>(
  items: readonly T[],
  isAllowed: (item: T) => boolean,
): { allowed: readonly T[]; refused: readonly T[] } {
  const refused = items.filter(item => !isAllowed(item))
  if (refused.length === 0) return { allowed: items, refused }
  const left = new Set(refused)
  return { allowed: items.filter(item => !left.has(item)), refused }
}

/** The name of the topic that a request means. An id (KIP-516) counts before a name. Undefined for an unknown id. */
export function topicNameOf(
  image: MetadataImage,
  { name, topicId }: { readonly name?: string | null; readonly topicId: string },
): string | undefined {
  return topicId === zeroUuid ? name || undefined : image.topicsById.get(topicId)?.name
}
