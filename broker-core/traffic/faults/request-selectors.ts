// Decides which requests an injected fault selects with its fields `api`, `broker`, `client` and `topic`. For example,
// `{ api: 'Produce', topic: 'orders' }` selects the Produce requests that contain that topic. A field that is not set selects everything.
import type { ActiveFault } from './active-fault.ts'
import { type Fault, feedingClient, matchesClient, touchesOnlyClients } from './fault.ts'
import type { MatchedRequest } from './matched-request.ts'
import { type Body, partsOf, topicFieldsByApi } from './topic-parts.ts'

/** Returns the fault with all the fields that select its requests. For use with `flatMap`: the list is empty if it affects no requests. */
export function asRequestFault(active: ActiveFault): ActiveFault[] {
  const { broker, follower, ...rest } = active.fault
  // A slow follower is a delay of the Fetch requests that its replica fetchers send, whichever broker receives them.
  if (follower !== undefined) return [{ ...active, fault: { ...rest, api: 'Fetch', client: `broker-${broker}-fetcher-*` } }]
  if (rest.duplicate === true) return [{ ...active, fault: { ...active.fault, api: 'Produce' } }]
  return touchesOnlyClients(active.fault) ? [active] : []
}

/** Whether the fault selects a request, as far as its API, its client id and the broker that received it can tell. */
export function matchesRequestHeader(fault: Fault, api: string, clientId: string, brokerId: number | undefined): boolean {
  const matchesApi = (fault.api ?? api) === api
  const matchesBroker = (fault.broker ?? brokerId) === brokerId
  if (!matchesApi || !matchesBroker) return false
  // During a test scenario, `feedingClient` produces the input of the application under test. `matchesClient` would spare that client,
  // but a duplicate fault has to put duplicates into the input.
  if (fault.duplicate === true && fault.client === undefined && clientId === feedingClient) return true
  // A fault for one topic can match only the APIs whose messages list topics.
  return (fault.topic === undefined || topicFieldsByApi[api] !== undefined) && matchesClient(fault.client, clientId)
}

/** Whether the body of a request, or of its response, lists the topic that the fault selects. */
export function namesFaultTopic({ api, matchesTopic }: MatchedRequest, body: Body, side: 'request' | 'response'): boolean {
  // The names of the fields in which this API lists its topics. A response has one such field, and a request may have several.
  const fieldNames = [topicFieldsByApi[api.name]?.[side] ?? []].flat()
  const topicEntries = partsOf(body, fieldNames)
  return topicEntries.some(matchesTopic)
}
