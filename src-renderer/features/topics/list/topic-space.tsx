import type { CSSProperties } from 'react'
import type { TopicSummary } from '../../../../src-main/contract/views/topics.ts'
import { useIsSampledInTurns } from '../../../common/cluster/cluster-state.ts'
import { Headline } from '../../../common/monitoring/headline.tsx'
import { openPage } from '../../../navigation/tabs.ts'
import { formatBytes, formatCount, plural } from '../../../../src-main/shared/text/numbers.ts'
import styles from './topic-space.module.css'

type Sized = Pick<TopicSummary, 'name' | 'sizeBytes'>

/** Smaller topics share the rest of the bar. */
const partsMax = 8
const shareMin = 0.01
/** A large cluster gets a summary only once this share of its sizes is known, since the largest topic may be among the rest. */
const knownShareMin = 0.9

const sumBytes = (topics: readonly Sized[]): number => topics.reduce((sum, it) => sum + (it.sizeBytes ?? 0), 0)

interface SpaceSummary {
  readonly main: string
  readonly rest: string
  readonly parts: readonly (Sized & { readonly share: number })[]
}

/** Summarizes disk usage: a headline, and the largest topics with their share. */
export function summarizeTopicSpace(topics: readonly Sized[], isSampledInTurns = false): SpaceSummary {
  const known = topics.filter(it => it.sizeBytes !== null).sort((a, b) => (b.sizeBytes ?? 0) - (a.sizeBytes ?? 0))
  if (isSampledInTurns && known.length < knownShareMin * topics.length) {
    const rest = `Known for ${formatCount(known.length)} of ${plural(topics.length, 'topic')}.`
    return { main: 'Not all sizes are known yet.', rest, parts: [] }
  }
  const bytes = sumBytes(known)
  const shares = known.slice(0, partsMax).map(it => ({ ...it, share: (it.sizeBytes ?? 0) / bytes }))
  const [largest] = shares
  if (largest === undefined || bytes === 0) {
    const main = known.length === topics.length ? 'Nothing is stored yet.' : 'The sizes are not known.'
    return { main, rest: '', parts: [] }
  }
  const parts = shares.filter(it => it.share >= shareMin)
  if (known.length === 1) return { main: `${largest.name} uses ${formatBytes(bytes)}.`, rest: 'Replicas are not counted.', parts }
  const all = known.length === topics.length ? 'Total' : `${formatCount(known.length)} known sizes`
  const percent = largest.share < shareMin ? 'less than 1' : Math.floor(largest.share * 100)
  return {
    main: `${largest.name} uses ${percent}% of the space.`,
    rest: `${all}: ${formatBytes(bytes)} without replicas.`,
    parts,
  }
}

/**
 * Has a fixed height, so that rows don't move under the pointer. Screen readers skip the bar, because the list has the same sizes and
 * links.
 */
export function TopicSpace({ connection, topics }: { readonly connection: string; readonly topics: readonly Sized[] }) {
  const { main, rest, parts } = summarizeTopicSpace(topics, useIsSampledInTurns(connection))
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
            <i data-name={topic} data-size={formatBytes(sizeBytes)} />
          </div>
        ))}
      </div>
    </div>
  )
}
