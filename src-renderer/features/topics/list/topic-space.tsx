// The summary above the topic list: a headline about disk usage, and a bar with one part for each of the largest topics.
import type { CSSProperties } from 'react'
import type { TopicSummary } from '../../../../src-main/contract/views/topics.ts'
import { useIsSampledInTurns } from '../../../common/cluster/cluster-state.ts'
import { Headline } from '../../../common/monitoring/headline.tsx'
import { openPage } from '../../../navigation/tabs.ts'
import { formatBytes, formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import styles from './topic-space.module.css'

type SizedTopic = Pick<TopicSummary, 'name' | 'sizeBytes'>

/** The bar shows at most this many topics, each with at least `shareMin` of the space. */
const partsMax = 8
const shareMin = 0.01
/**
 * In a large cluster, each poll gets the sizes of only some topics. The summary waits until this fraction of the topics has been
 * measured, since the largest topic may be among the others.
 */
const measuredFractionMin = 0.9

const sumBytes = (topics: readonly SizedTopic[]): number => topics.reduce((sum, it) => sum + (it.sizeBytes ?? 0), 0)

interface SpaceSummary {
  /** The headline. */
  readonly main: string
  /** The text after the headline. */
  readonly rest: string
  /** The parts of the bar, largest first. `share` is the topic's fraction of the total size. */
  readonly parts: readonly (SizedTopic & { readonly share: number })[]
}

/** Summarizes disk usage: a headline, and the largest topics with their share. */
export function summarizeTopicSpace(topics: readonly SizedTopic[], isLargeCluster = false): SpaceSummary {
  const measuredTopics = topics.filter(it => it.sizeBytes !== null).sort((a, b) => (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0))
  if (isLargeCluster && measuredTopics.length < measuredFractionMin * topics.length) {
    const rest = `Known for ${formatCount(measuredTopics.length)} of ${plural(topics.length, 'topic')}.`
    return { main: 'Not all sizes are known yet.', rest, parts: [] }
  }
  const areAllMeasured = measuredTopics.length === topics.length
  const totalBytes = sumBytes(measuredTopics)
  const largestTopics = measuredTopics.slice(0, partsMax).map(it => ({ ...it, share: (it.sizeBytes ?? 0) / totalBytes }))
  const [largest] = largestTopics
  if (largest === undefined || totalBytes === 0) {
    const main = areAllMeasured ? 'Nothing is stored yet.' : 'The sizes are not known.'
    return { main, rest: '', parts: [] }
  }
  const parts = largestTopics.filter(it => it.share >= shareMin)
  if (measuredTopics.length === 1)
    return { main: `${largest.name} uses ${formatBytes(totalBytes)}.`, rest: 'Replicas are not counted.', parts }
  const totalLabel = areAllMeasured ? 'Total' : `${formatCount(measuredTopics.length)} known sizes`
  const percent = largest.share < shareMin ? 'less than 1' : Math.floor(largest.share * 100)
  return {
    main: `${largest.name} uses ${percent}% of the space.`,
    rest: `${totalLabel}: ${formatBytes(totalBytes)} without replicas.`,
    parts,
  }
}

/**
 * The summary has a fixed height, so that the rows below it don't move under the pointer. Screen readers skip the bar, because the
 * list has the same sizes and links.
 */
export function TopicSpace({ connection, topics }: { readonly connection: string; readonly topics: readonly SizedTopic[] }) {
  const isLargeCluster = useIsSampledInTurns(connection)
  const { main, rest, parts } = summarizeTopicSpace(topics, isLargeCluster)
  return (
    <div className={styles.space}>
      <Headline main={main} rest={rest} tone="good" isTitle isOneLine isLive={false} />
      <div className={styles.bar} aria-hidden>
        {parts.map(({ name: topic, sizeBytes, share }, rank) => (
          <div
            key={topic}
            className={styles.part}
            style={{ '--share': share, '--rank': rank } as CSSProperties}
            title={`${topic}: ${formatBytes(sizeBytes)}`}
            onClick={() => openPage({ kind: 'topic', connection, topic, view: 'messages' })}
          >
            {/* The style sheet shows these attributes as the label. */}
            <i data-name={topic} data-size={formatBytes(sizeBytes)} />
          </div>
        ))}
      </div>
    </div>
  )
}
