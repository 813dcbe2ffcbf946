// Measures whether a producer waits for each response, by comparing each of its Produce requests with the previous response.
// Example: a producer calls send().get() in a loop. It creates every record just after the previous response, so none of its requests
// overlaps with that response, and all are back to back.
import type { RequestTimes } from '../../../broker-core/traffic/producing/producers.ts'

/** A request follows right after the previous response if no more than this time lies between them. */
const backToBackMs = 2

interface RequestTiming {
  /** The share of requests whose records were created before the previous response arrived. */
  readonly overlappingShare: number
  /** The share of requests that were created or sent right after the previous response. */
  readonly backToBackShare: number
}

/** A request that is not the producer's first. */
interface FollowUp {
  /** The timestamp of its first record, from the client's clock. */
  readonly createdMs: number
  /** When the broker received it. */
  readonly receivedMs: number
  readonly previousResponseMs: number
}

/** The requests must be consecutive, oldest first. */
export function measureRequestTiming(requests: readonly RequestTimes[]): RequestTiming {
  // A record's timestamp comes from the client's clock, which may be behind the broker's. The shortest delay between creation and
  // arrival is taken as the difference between the clocks. It also includes the linger time, so some real overlaps are missed.
  const clockOffsetMs = Math.min(...requests.map(it => it.startedMs - it.createdMs))
  const followUps = listFollowUps(requests)
  return {
    overlappingShare: followUps.filter(it => wasCreatedBeforeResponse(it, clockOffsetMs)).length / followUps.length,
    backToBackShare: followUps.filter(isBackToBack).length / followUps.length,
  }
}

/** Lists how long after each response the next request arrived. */
export const listGapsAfterResponsesMs = (requests: readonly RequestTimes[]): number[] =>
  listFollowUps(requests).map(it => it.receivedMs - it.previousResponseMs)

const listFollowUps = (requests: readonly RequestTimes[]): FollowUp[] =>
  requests.flatMap(({ createdMs, startedMs }, index) => {
    const previous = requests[index - 1]
    return previous === undefined ? [] : { createdMs, receivedMs: startedMs, previousResponseMs: previous.answeredMs }
  })

function wasCreatedBeforeResponse({ createdMs, receivedMs, previousResponseMs }: FollowUp, clockOffsetMs: number): boolean {
  // Timestamps that are this far off are probably event times that the application has set. Then only the arrival can be compared.
  const areEventTimes = clockOffsetMs > 1_000
  if (areEventTimes) return receivedMs < previousResponseMs
  // The extra millisecond allows for truncated timestamps.
  return createdMs + clockOffsetMs + 1 < previousResponseMs
}

const isBackToBack = ({ createdMs, receivedMs, previousResponseMs }: FollowUp): boolean =>
  receivedMs - previousResponseMs <= backToBackMs || Math.abs(createdMs - previousResponseMs) <= backToBackMs
