// What `browse --at`, `explain --at` and their MCP tools share.
import {
  formatSeekPosition,
  parseSeekTarget,
  type SeekPosition,
  type SeekTarget,
  type SeekTime,
} from '../../../shared/seek/seek-target.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import type { ClusterApi } from '../../connection/cluster-api.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { localTimeZone } from './selection-options.ts'

/** `problems` are about further positions, such as one in an unknown topic. */
type Target = Pick<SeekTarget, 'positions' | 'problems'> | { readonly time: SeekTime & { readonly topic: string } }

/** `topic` is the one that was given beside the text. Fails unless the text has one clear meaning. */
export async function resolveSeekTarget(cluster: ClusterApi, text: string, topic: string | undefined): Promise<Target> {
  const topics = new Map((await cluster.call('topics.metadata', {})).map(it => [it.name, it.partitionCount]))
  const context = { topics, defaultTopic: topic, timeZone: localTimeZone(), nowMs: Date.now() }
  const { positions, guesses, time, problems, timeProblem } = parseSeekTarget(text, context)
  const [first] = positions
  if (first === undefined && guesses[0] !== undefined)
    throw new UsageFailure(
      withoutControls(`the text does not say which topic it is about: name one, such as ${guesses[0].topic}`),
    )
  if (first === undefined && problems.length > 0) throw new CommandFailure(withoutControls(problems.join('; ')))
  if (first !== undefined && time !== undefined)
    throw new UsageFailure(
      `${time.text} could be a position or a time: write “${formatSeekPosition(first)}” or “today ${time.text}”`,
    )
  const namedTopics = time?.topic === undefined ? positions.map(it => it.topic) : [time.topic]
  if (topic !== undefined && namedTopics.length > 0 && !namedTopics.includes(topic))
    throw new UsageFailure(withoutControls(`the text is about ${namedTopics[0]}, and not about ${topic}: leave out the topic`))
  if (first !== undefined) return { positions: positions.filter(it => topic === undefined || it.topic === topic), problems }
  if (time === undefined)
    throw new UsageFailure(withoutControls(`found no position such as orders-3@412, and no time: ${timeProblem}`))
  if (time.topic === undefined) throw new UsageFailure('the text names a time, but no topic: name a topic')
  return { time: { ...time, topic: time.topic } }
}

/** Fails unless the text names exactly one record. */
export async function resolveSingleRecord(cluster: ClusterApi, text: string, topic: string | undefined) {
  const target = await resolveSeekTarget(cluster, text, topic)
  if ('time' in target) throw new UsageFailure('the text names a time, but no record: browse from that time to find it')
  if (target.problems.length > 0) throw new CommandFailure(withoutControls(target.problems.join('; ')))
  const [position, ...others] = target.positions
  if (position === undefined || others.length > 0)
    throw new UsageFailure(
      `the text names several records, so choose one: ${target.positions.map(formatSeekPosition).join(', ')}`,
    )
  const { partition, offset } = position
  if (partition === null)
    throw new UsageFailure(`the text names no partition: add it, as in “${formatSeekPosition({ ...position, partition: 0 })}”`)
  return { topic: position.topic, record: { kind: 'offset', partition, offset } as const }
}

/** Says why no record was read at a position. */
export async function describeAbsence(cluster: ClusterApi, position: SeekPosition): Promise<string> {
  const { topic, partition, offset } = position
  if (partition === null) return `${formatSeekPosition(position)}: No partition has a record at this offset.`
  const { headline } = await cluster.call('records.explain', { topic, record: { kind: 'offset', partition, offset } })
  return withoutControls(`${formatSeekPosition(position)}: ${headline.main} ${headline.rest}`.trim())
}

/** `given` has the other options that select records, by the names that the user knows. */
export function assertOnlyAt(given: Readonly<Record<string, unknown>>, at: string): void {
  const isGiven = (value: unknown) => (Array.isArray(value) ? value.length > 0 : value !== undefined && value !== false)
  const other = Object.keys(given).find(name => isGiven(given[name]))
  if (other !== undefined) throw new UsageFailure(`give ${at} or ${other}, not both`)
}
