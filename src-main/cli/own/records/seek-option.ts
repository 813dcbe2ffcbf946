// What `browse --at`, `explain --at` and their MCP tools share.
import { type Coverage, findFailingGaps } from '../../../contract/coverage.ts'
import { formatSeekPosition, parseSeekTarget, type SeekPosition, type SeekTime } from '../../../shared/seek/seek-target.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import type { ClusterApi } from '../../connection/cluster-api.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { localTimeZone } from './selection-options.ts'

export interface PositionsTarget {
  /** Single records and ranges. */
  readonly positions: readonly SeekPosition[]
  /** Why further positions cannot be read, such as one in an unknown topic. */
  readonly problems: readonly string[]
}

type Target = PositionsTarget | { readonly time: SeekTime & { readonly topic: string } }

interface SeekRequest {
  readonly text: string
  /** The one that was given beside the text. */
  readonly topic: string | undefined
  readonly onNote: (note: string) => void
}

/** Fails unless the text has one clear meaning. */
export async function resolveSeekTarget(cluster: ClusterApi, { text, topic, onNote }: SeekRequest): Promise<Target> {
  const topics = new Map((await cluster.call('topics.metadata', {})).map(it => [it.name, it.partitionCount]))
  const target = parseSeekTarget(text, { topics, defaultTopic: topic, timeZone: localTimeZone(), nowMs: Date.now() })
  const { guesses, time, timeProblem } = target
  const chosen = guesses.filter(it => it.topic === topic)
  const positions = [...target.positions, ...target.ranges, ...chosen]
  const problems = [...target.problems, ...(target.lacksTopic ? [describeSearchedCluster(cluster)] : [])].map(withoutControls)
  const [first] = positions
  if (first === undefined && guesses[0] !== undefined)
    throw new UsageFailure(
      withoutControls(`the text does not say which topic it is about: name one, such as ${guesses[0].topic}`),
    )
  if (first === undefined && problems.length > 0) throw new CommandFailure(problems.join('; '))
  if (first !== undefined && time !== undefined)
    throw new UsageFailure(
      `${time.text} could be a position or a time: write “${formatSeekPosition(first)}” or “${first.topic} ${time.text}:00”`,
    )
  const namedTopics = time?.topic === undefined ? positions.map(it => it.topic) : [time.topic]
  if (topic !== undefined && namedTopics.length > 0 && !namedTopics.includes(topic))
    throw new UsageFailure(withoutControls(`the text is about ${namedTopics[0]}, and not about ${topic}: leave out the topic`))
  if (first !== undefined) {
    const others = positions.filter(it => topic !== undefined && it.topic !== topic)
    if (others.length > 0)
      onNote(`the text also names ${others.map(formatSeekPosition).join(', ')}: leave out the topic to read all`)
    // Giving the topic has settled what the text left open.
    if (chosen.length > 0) for (const problem of target.problems) onNote(`using ${topic}: ${withoutControls(problem)}`)
    return {
      positions: positions.filter(it => !others.includes(it)),
      problems: chosen.length > 0 || problems.length === 0 ? [] : [problems.join('; ')],
    }
  }
  if (time === undefined)
    throw new UsageFailure(withoutControls(`found no position such as orders-3@412, and no time: ${timeProblem}`))
  if (time.topic === undefined) throw new UsageFailure('the text names a time, but no topic: name a topic')
  return { time: { ...time, topic: time.topic } }
}

/** A cluster lists only the topics that the user may describe. */
function describeSearchedCluster({ commandArguments: { flags }, address }: ClusterApi): string {
  const savedName = flags[0] === '-c' ? flags[1] : undefined
  const name = savedName ?? (flags[0] === '-b' ? address.bootstrap.join() : 'the local cluster')
  return `checked the topics that this user may describe in ${name}: choose another cluster with -c NAME or -b HOST:PORT`
}

/** Fails unless the text names exactly one record. */
export async function resolveSingleRecord(cluster: ClusterApi, request: SeekRequest) {
  const target = await resolveSeekTarget(cluster, request)
  if ('time' in target) throw new UsageFailure('the text names a time, but no record: browse from that time to find it')
  if (target.problems.length > 0) throw new CommandFailure(target.problems.join('; '))
  const [position, ...others] = target.positions
  if (position === undefined || others.length > 0 || position.untilOffset !== undefined)
    throw new UsageFailure(
      `the text names several records, so choose one: ${target.positions.map(formatSeekPosition).join(', ')}`,
    )
  const { partition, offset } = position
  if (partition === null)
    throw new UsageFailure(`the text names no partition: add it, as in “${formatSeekPosition({ ...position, partition: 0 })}”`)
  return { topic: position.topic, record: { kind: 'offset', partition, offset } as const }
}

/** Reads each position, and returns why the result is incomplete, apart from the gaps that `read` has reported itself. */
export async function readEachPosition(
  cluster: ClusterApi,
  { positions, problems }: PositionsTarget,
  read: (position: SeekPosition) => Promise<{ readonly hasRecords: boolean; readonly coverage: Coverage }>,
): Promise<string[]> {
  const absences: string[] = []
  for (const position of positions) {
    const { hasRecords, coverage } = await read(position)
    if (!hasRecords && findFailingGaps(coverage).length === 0) absences.push(await describeAbsence(cluster, position))
  }
  return [...problems, ...absences]
}

async function describeAbsence(cluster: ClusterApi, position: SeekPosition): Promise<string> {
  const { topic, partition, offset, untilOffset = offset + 1 } = position
  if (untilOffset > offset + 1) return `${formatSeekPosition(position)}: This range has no records.`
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
