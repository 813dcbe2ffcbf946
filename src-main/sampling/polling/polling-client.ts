// The Kafka client with which the app polls a cluster. Each authorization failure (a "denial") adds a line to the cluster's authorizer log,
// so this client caches denials, and does not request a denied resource again until its backoff is over.
import type { Destination, KafkaClient, RequestBody, SendOptions } from '../../../broker-core/client/kafka-client.ts'
import { errorName } from '../../../broker-core/kafka/model/kafka-errors.ts'
import type { Api, RequestOf, ResponseOf } from '../../../broker-core/kafka/protocol/api.ts'
import type { offsetFetch } from '../../../broker-core/kafka/protocol/messages/09-offset-fetch.ts'
import type { describeConfigs } from '../../../broker-core/kafka/protocol/messages/32-describe-configs.ts'
import type { describeProducers } from '../../../broker-core/kafka/protocol/messages/61-describe-producers.ts'
import type { DenialCache } from './denial-cache.ts'
import { withSend } from '../../base/with-send.ts'

/** Splits the requests of an API by resource, since a broker authorizes each resource separately. */
interface ResourceSplitter<Req, Res> {
  /** Lists the resources that the request names. */
  of(request: Req): readonly string[]
  /** Returns the request with only some of its resources. */
  only(request: Req, isIncluded: (resource: string) => boolean): Req
  /** For each denied resource, a response that contains only its denial. */
  deniedIn(response: Res): readonly (readonly [resource: string, denial: Res])[]
  join(responses: readonly Res[]): Res
}

const isDenied = ({ errorCode }: { readonly errorCode: number }): boolean =>
  errorCode !== 0 && errorName(errorCode).endsWith('_AUTHORIZATION_FAILED')

/** For APIs that are authorized as a whole. Their only resource is the cluster, whose name is empty here. */
const byCluster: ResourceSplitter<unknown, { readonly errorCode: number }> = {
  of: () => [''],
  only: request => request,
  deniedIn: response => (isDenied(response) ? [['', response]] : []),
  join: ([response]) => response as { readonly errorCode: number },
}

const byGroup: ResourceSplitter<RequestOf<typeof offsetFetch>, ResponseOf<typeof offsetFetch>> = {
  of: ({ groups }) => groups.map(it => it.groupId),
  only: (request, isIncluded) => ({ ...request, groups: request.groups.filter(it => isIncluded(it.groupId)) }),
  deniedIn: response => response.groups.filter(isDenied).map(it => [it.groupId, { ...response, groups: [it] }]),
  join: responses => ({ throttleTimeMs: 0, errorCode: 0, topics: [], groups: responses.flatMap(it => it.groups) }),
}

const toResourceKey = (it: { readonly resourceType: number; readonly resourceName: string }): string =>
  `${it.resourceType} ${it.resourceName}`

const byConfigResource: ResourceSplitter<RequestOf<typeof describeConfigs>, ResponseOf<typeof describeConfigs>> = {
  of: ({ resources }) => resources.map(toResourceKey),
  only: (request, isIncluded) => ({
    ...request,
    resources: request.resources.filter(it => isIncluded(toResourceKey(it))),
  }),
  deniedIn: response => response.results.filter(isDenied).map(it => [toResourceKey(it), { ...response, results: [it] }]),
  join: responses => ({ throttleTimeMs: 0, results: responses.flatMap(it => it.results) }),
}

const byTopic: ResourceSplitter<RequestOf<typeof describeProducers>, ResponseOf<typeof describeProducers>> = {
  of: ({ topics }) => topics.map(it => it.name),
  only: ({ topics }, isIncluded) => ({ topics: topics.filter(it => isIncluded(it.name)) }),
  deniedIn: response =>
    response.topics.filter(it => it.partitions.some(isDenied)).map(it => [it.name, { ...response, topics: [it] }]),
  join: responses => ({ throttleTimeMs: 0, topics: responses.flatMap(it => it.topics) }),
}

const splittersByApi: Readonly<Record<string, ResourceSplitter<unknown, unknown>>> = {
  DescribeQuorum: byCluster,
  DescribeLogDirs: byCluster,
  DescribeAcls: byCluster,
  DescribeUserScramCredentials: byCluster,
  ListPartitionReassignments: byCluster,
  OffsetFetch: byGroup,
  DescribeConfigs: byConfigResource,
  DescribeProducers: byTopic,
}

/**
 * Picks a dedicated connection for requests that wait on other brokers. Responses arrive in order, so on the shared connection one
 * stalled broker would make a healthy one look unresponsive.
 */
export function connectionFor(api: string): string | undefined {
  if (api === 'DescribeShareGroupOffsets') return 'share offsets'
  return api === 'OffsetFetch' || api.includes('Group') ? 'groups' : undefined
}

/**
 * Wraps a client for repeated read-only requests. Recently denied resources are left out of requests, and their cached denials are added
 * to the responses, so that callers see no difference.
 */
export function createPollingClient(client: KafkaClient, denials: DenialCache): KafkaClient {
  function send<Req, Res>(
    api: Api<Req, Res>,
    body: RequestBody<Req>,
    to: Destination,
    callerOptions?: SendOptions,
  ): Promise<Res> {
    const connectionName = connectionFor(api.name)
    const options = connectionName === undefined ? callerOptions : { connectionName, ...callerOptions }
    // The coordinator lookup can be denied before the request itself is sent. `guard` caches and rethrows that error.
    const transmit = (bodyToSend: RequestBody<Req>): Promise<Res> =>
      to.to === 'coordinator'
        ? denials.guard(`FindCoordinator ${to.of} ${to.key}`, () => client.send(api, bodyToSend, to, options))
        : client.send(api, bodyToSend, to, options)
    const splitter = splittersByApi[api.name] as ResourceSplitter<Req, Res> | undefined
    return splitter === undefined ? transmit(body) : sendSkippingDenied({ api, body, splitter, transmit }, denials)
  }
  return withSend(client, send)
}

interface Sending<Req, Res> {
  readonly api: Api<Req, Res>
  readonly body: RequestBody<Req>
  readonly splitter: ResourceSplitter<Req, Res>
  readonly transmit: (body: RequestBody<Req>) => Promise<Res>
}

async function sendSkippingDenied<Req, Res>(
  { api, body, splitter, transmit }: Sending<Req, Res>,
  denials: DenialCache,
): Promise<Res> {
  // A body is either the request itself, or a function that builds it for an API version.
  const buildBody = (version: number): Req => (typeof body === 'function' ? (body as (version: number) => Req)(version) : body)
  const toCacheKey = (resource: string): string => `${api.name} ${resource}`
  const [, newestVersion] = api.versions
  const resources = splitter.of(buildBody(newestVersion))
  const cached = resources.map(resource => denials.get(toCacheKey(resource)) as Res | undefined)
  const cachedDenials = cached.filter(it => it !== undefined)
  const resourcesToSend = new Set(resources.filter((_, index) => cached[index] === undefined))
  if (resourcesToSend.size === 0 && cachedDenials.length > 0) return splitter.join(cachedDenials)
  const response = await transmit(
    cachedDenials.length === 0 ? body : version => splitter.only(buildBody(version), it => resourcesToSend.has(it)),
  )
  const denied = new Map(splitter.deniedIn(response))
  for (const resource of resourcesToSend) {
    if (denied.has(resource)) denials.markDenied(toCacheKey(resource), denied.get(resource))
    else denials.markAllowed(toCacheKey(resource))
  }
  return cachedDenials.length === 0 ? response : splitter.join([response, ...cachedDenials])
}
