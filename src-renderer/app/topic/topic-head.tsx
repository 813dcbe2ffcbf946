import { Send } from 'lucide-react'
import { useState } from 'react'
import { topicOfSubject } from '../../../src-main/shared/subject-topics.ts'
import { useCall } from '../../bridge/use-call.ts'
import { useTopicSummary } from '../../bridge/use-topics.ts'
import { TopicMenu } from '../../features/topics/topic-menu.tsx'
import { FavouriteStar } from '../../features/topics/topic-note.tsx'
import { useConnection, useReadOnlyReason } from '../../common/cluster/connections.ts'
import { recordsText } from '../../common/topics/topic-amounts.ts'
import { useTopicMarks } from '../../common/topics/topic-marks.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { topicViews, type TopicView } from '../../navigation/topic-address.ts'
import type { RouteOf } from '../../navigation/pages.ts'
import { openPage } from '../../navigation/tabs.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { formatBytes } from '../../../src-main/shared/text/numbers.ts'
import { Grow, Title } from '../../widgets/layout/layout.tsx'
import { Chip } from '../../widgets/display/marks.tsx'
import { SubTabs, type TabBadge } from '../../widgets/controls/tabs.tsx'
import { texts } from '../texts.ts'
import styles from './topic-page.module.css'
import type { TopicDetail } from '../../../src-main/contract/views/topics.ts'

const words = texts.topic

const views: readonly { readonly value: TopicView; readonly label: string }[] = topicViews.map(value => ({
  value,
  label: words.views[value],
}))

interface TopicHeadProps {
  readonly route: RouteOf<'topic'>
  readonly detail: TopicDetail | undefined
  readonly groupsBadge: TabBadge | undefined
}

/** The name of a topic, the tabs of its views, and a few facts, on one line. */
export function TopicHead({ route, detail, groupsBadge }: TopicHeadProps) {
  const { connection, topic, view } = route
  const { favourites } = useTopicMarks(connection)
  const hasDeadLetters = useHasDeadLetters(connection, topic) || view === 'dead-letters'
  const tabs = views
    .filter(({ value }) => value !== 'dead-letters' || hasDeadLetters)
    .map(tab => (tab.value === 'consumers' ? { ...tab, badge: groupsBadge } : tab))
  return (
    <div className={styles.head} data-crowded={hasDeadLetters}>
      <Title>{topic}</Title>
      <FavouriteStar connection={connection} topic={topic} isOn={favourites.has(topic)} />
      <SubTabs label={words.viewsLabel} tabs={tabs} value={view} onChange={next => openPage({ ...route, view: next })} />
      <Grow />
      <TopicFacts connection={connection} detail={detail} />
      <TopicSubjects connection={connection} topic={topic} />
      <Button
        tone="primary"
        aria-label={words.produce}
        disabledReason={useReadOnlyReason(connection)}
        onClick={() => openPage({ kind: 'produce', connection, topic })}
      >
        <Send aria-hidden />
        <span className={styles.wide}>{words.produce}</span>
      </Button>
      <TopicMenu connection={connection} topic={topic} isFavourite={favourites.has(topic)} />
    </div>
  )
}

/** Probes the topic for dead-letter records once, and keeps polling while it is empty or unreachable. */
function useHasDeadLetters(connection: string, topic: string): boolean {
  const [isPolling, setPolling] = useState(false)
  const { data, failure } = useCall('deadLetters.probe', { connection, topic }, isPolling ? { refreshMs: 5_000 } : {})
  const isTransientFailure = failure?.code === 'UNREACHABLE' || failure?.retriable === true
  const isUndecided = data === undefined ? isTransientFailure : data === 'empty'
  if (isPolling !== isUndecided) setPolling(isUndecided)
  return data === 'letters'
}

interface TopicFactsProps {
  readonly connection: string
  readonly detail: TopicDetail | undefined
}

function TopicFacts({ connection, detail }: TopicFactsProps) {
  const amounts = useTopicSummary(connection, detail?.name ?? '')
  if (detail === undefined) return null
  const rate = amounts?.recordsInPerSecond ?? 0
  const facts = amounts && [
    recordsText(amounts),
    ...(amounts.sizeBytes === null ? [] : [formatBytes(amounts.sizeBytes)]),
    ...(rate >= 1 ? [words.newPerSecond(rate)] : []),
  ]
  const tooltipFacts = [words.partitions(detail.partitionCount), words.replication(detail.replicationFactor)]
  return (
    <>
      {detail.internal && <Chip>{words.internal}</Chip>}
      <span className="muted cut" title={[...(facts ?? []), ...tooltipFacts].join(', ')}>
        {facts?.join(', ')}
      </span>
    </>
  )
}

/** A topic with many record types has a subject for each. Beyond this many, a link leads to the full list. */
const shownMax = 2

/** The schema subjects that belong to a topic, judging by their names. */
function TopicSubjects({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const hasRegistry = (useConnection(connection)?.registry ?? null) !== null
  const subjects = useCall('registry.subjects', hasRegistry ? { connection } : null).data
  const own = (subjects ?? []).filter(subject => topicOfSubject(subject, name => name === topic) !== undefined)
  if (!subjects || (own.length === 0 && topic.startsWith('_'))) return null
  if (own.length === 0)
    return (
      <PageLink route={{ kind: 'subject', connection, subject: `${topic}-value` }} title={words.addSchemaHint}>
        {words.addSchema}
      </PageLink>
    )
  return (
    <span className="cut">
      <span className="muted">{words.schemas} </span>
      {own.slice(0, shownMax).map((subject, index) => (
        <span key={subject}>
          {index > 0 && ', '}
          <PageLink route={{ kind: 'subject', connection, subject }}>{subject}</PageLink>
        </span>
      ))}
      {own.length > shownMax && (
        <>
          {', '}
          <PageLink route={{ kind: 'schemas', connection }}>{words.moreSchemas(own.length - shownMax)}</PageLink>
        </>
      )}
    </span>
  )
}
