import { setNewest } from '../../kafka/base/newest-entries.ts'
import type { Clock } from '../../kafka/env/clock.ts'
import type { InternalTopic } from '../coordinator/groups/streams/topology.ts'
import type { CreateStreamsTopics } from '../server/handlers/88-streams-group-heartbeat.ts'
import type { CreatableTopic, TopicCreators } from './topic-creation.ts'

interface Attempt {
  /** When the topic may be requested again. Infinite while a request for it is in flight. */
  readonly retryAtMs: number
  /** Why the last completed attempt failed. */
  readonly failure: string | undefined
}

/** Later heartbeats request the rest. */
const topicsPerRequestMax = 1_000
/** Beyond this number, `setNewest` evicts the oldest attempts. Their topics are then merely requested again sooner. */
const attemptsMax = 10_000
const failureLengthMax = 500

/**
 * STR-04: returns a function that creates the missing internal topics of a streams group in the background. However many members call
 * it, each topic has one attempt at a time. It returns the failures of earlier attempts, each as `name (reason)`.
 */
export function streamsTopicCreation(creators: Pick<TopicCreators, 'createAll'>, clock: Clock): CreateStreamsTopics {
  const attempts = new Map<string, Attempt>()
  async function create(topics: readonly InternalTopic[], retryDelayMs: number): Promise<void> {
    for (const { name } of topics)
      setNewest(attempts, name, { retryAtMs: Number.POSITIVE_INFINITY, failure: attempts.get(name)?.failure }, attemptsMax)
    const failures = await creators.createAll(topics.map(toCreatable))
    for (const { name } of topics) {
      const failure = failures.get(name)?.slice(0, failureLengthMax)
      if (failure === undefined) attempts.delete(name)
      else setNewest(attempts, name, { retryAtMs: clock.monotonicMs() + retryDelayMs, failure }, attemptsMax)
    }
  }
  return (topics, retryDelayMs) => {
    const nowMs = clock.monotonicMs()
    const due = topics.filter(({ name }) => (attempts.get(name)?.retryAtMs ?? nowMs) <= nowMs)
    if (due.length > 0) void create(due.slice(0, topicsPerRequestMax), retryDelayMs)
    return topics.flatMap(({ name }) => {
      const failure = attempts.get(name)?.failure
      return failure === undefined ? [] : [`${name} (${failure})`]
    })
  }
}

const toCreatable = ({ name, partitions, replicationFactor, topicConfigs }: InternalTopic): CreatableTopic => ({
  name,
  numPartitions: partitions,
  // The broker's default is requested with 0 in a topology, but with -1 in CreateTopics.
  replicationFactor: replicationFactor === 0 ? -1 : replicationFactor,
  assignments: [],
  configs: topicConfigs.map(({ key, value }) => ({ name: key, value })),
})
