import type { ClusterOverview } from '../../../src-main/contract/views/cluster.ts'
import { pageOf } from '../../navigation/pages.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { openPage } from '../../navigation/tabs.ts'
import { formatBytes, formatCount } from '../../../src-main/shared/text/numbers.ts'
import { Card, Figure, Figures } from '../../widgets/layout/layout.tsx'
import styles from './overview.module.css'
import { texts } from './texts.ts'

const words = texts.directory
const pages = Object.keys(words.pages) as (keyof typeof words.pages)[]

/** The overview of an opened log directory. No broker is running, so there is no state or health to show. */
export function DirectoryOverview({ overview }: { readonly overview: ClusterOverview }) {
  const { connection, partitionCount, brokers } = overview
  const sizeBytes = brokers.reduce((sum, { logBytes }) => sum + (logBytes ?? 0), 0)
  return (
    <>
      <Figures>
        <TopicsFigure overview={overview} />
        <Figure label={words.partitions} value={formatCount(partitionCount)} note={words.ofTopics} />
        <Figure label={words.size} value={formatBytes(sizeBytes)} note={words.ofFiles} />
      </Figures>
      <Card title={words.title}>
        <div className={styles.directory}>
          <p>{words.what}</p>
          <ul>
            {pages.map(kind => (
              <li key={kind}>
                <PageLink route={{ kind, connection }}>{pageOf(kind).title}</PageLink>: {words.pages[kind]}
              </li>
            ))}
          </ul>
        </div>
      </Card>
    </>
  )
}

const TopicsFigure = ({ overview }: { readonly overview: ClusterOverview }) => (
  <Figure
    label={texts.health.topics}
    value={
      <button
        type="button"
        className={styles.figureLink}
        onClick={() => openPage({ kind: 'topics', connection: overview.connection })}
      >
        {formatCount(overview.topicCount)}
      </button>
    }
    note={texts.health.internal(overview.internalTopicCount)}
  />
)
