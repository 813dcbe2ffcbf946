import { Fragment, useMemo } from 'react'
import { useCall } from '../../bridge/use-call.ts'
import {
  applicationName,
  applicationRoute,
  type NamedUse,
  namedUses,
  watchedSince,
} from '../../common/monitoring/applications.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { classes } from '../../widgets/classes.ts'
import { formatAgo, unknownText } from '../../../src-main/shared/text/numbers.ts'
import type { Column } from '../../widgets/table/column.ts'
import { useConnection } from '../../common/cluster/connections.ts'
import { texts, clientTexts as words } from './texts.ts'
import listStyles from './list/topic-list.module.css'
import type { TopicRow } from './list/topic-rows.ts'
import styles from './topics.module.css'

/**
 * Shows which applications produce to and consume from a topic. The data comes from the application map, in which a "use" is one
 * application's relation to one topic: `by` is the application, and `does` is `writes` or `reads`. For example, the group
 * `billing` consuming `orders` is one use.
 */

const refreshMs = 3_000
/** The limit for the line about one topic. Thousands of groups may consume it, and only a few are named. */
const topicUsesMax = 50

/** The clients per topic that only the local brokers know about: producers, and consumers without a group. */
export interface ObservedClients {
  /** The formatted time since which the brokers have been observing clients. */
  readonly since: string
  readonly producers: ReadonlyMap<string, readonly NamedUse[]>
  readonly consumersWithoutGroup: ReadonlyMap<string, readonly NamedUse[]>
}

export function useObservedClients(connection: string, everyMs: number): ObservedClients | undefined {
  const isLocal = useConnection(connection)?.kind === 'local'
  // `usesMax` limits only the groups known from their offsets. The clients that the brokers have observed are always included.
  const applicationMap = useCall('applications.map', isLocal ? { connection, usesMax: 0 } : null, { refreshMs: everyMs }).data
  const timeZone = useTimeZone()
  return useMemo(() => {
    if (applicationMap === undefined || applicationMap.watchedSinceMs === null) return undefined
    const producers = new Map<string, NamedUse[]>()
    const consumersWithoutGroup = new Map<string, NamedUse[]>()
    for (const use of namedUses(applicationMap)) {
      if (use.does === 'reads' && use.by.isGroup) continue
      const byTopic = use.does === 'writes' ? producers : consumersWithoutGroup
      byTopic.set(use.topic, [...(byTopic.get(use.topic) ?? []), use])
    }
    return {
      since: watchedSince(applicationMap.watchedSinceMs, applicationMap.asOfMs, timeZone),
      producers,
      consumersWithoutGroup,
    }
  }, [applicationMap, timeZone])
}

interface ClientLinksProps {
  readonly connection: string
  readonly uses: readonly NamedUse[]
  readonly namedMax: number
  /** The number of further applications that `uses` does not contain. */
  readonly omitted?: number
  /** If set, an idle producer also shows when it last produced. */
  readonly nowMs?: number
}

/** Links to the first few applications, active ones first, and to the application map for the rest. */
export function ClientLinks({ connection, uses, namedMax, omitted = 0, nowMs }: ClientLinksProps) {
  const isIdle = (use: NamedUse) => use.idleSinceMs !== null
  const usesActiveFirst = uses.toSorted((a, b) => Number(isIdle(a)) - Number(isIdle(b)))
  return (
    <>
      {usesActiveFirst.slice(0, namedMax).map(({ by, does, idleSinceMs }, index) => (
        <Fragment key={by.id}>
          {index > 0 && ', '}
          <PageLink route={applicationRoute(connection, by)} title={by.name}>
            {applicationName(by)}
          </PageLink>
          {idleSinceMs !== null && nowMs !== undefined && ` (${formatAgo(idleSinceMs, nowMs)})`}
          {does === 'reads' && !by.isGroup && ` (${words.noGroup})`}
        </Fragment>
      ))}
      {uses.length > namedMax && (
        <>
          {', '}
          <PageLink route={{ kind: 'applications', connection }}>
            {texts.list.moreReaders(uses.length + omitted - namedMax)}
          </PageLink>
        </>
      )}
    </>
  )
}

export const producersColumn = (connection: string, { producers, since }: ObservedClients): Column<TopicRow> => ({
  id: 'writers',
  title: words.writes,
  hint: words.since(since),
  widthPx: 120,
  grows: true,
  // The rank by which columns are hidden when the table is too narrow.
  spare: 9,
  value: ({ topic }) =>
    producers
      .get(topic.name)
      ?.map(({ by }) => by.name)
      .join(', ') ?? null,
  render({ topic }) {
    const uses = producers.get(topic.name)
    if (uses === undefined) return <span className="muted">{topic.internal ? unknownText : words.noWriter}</span>
    return (
      <span className={classes('cut', listStyles.users)} title={uses.map(({ by }) => by.name).join(', ')}>
        <ClientLinks connection={connection} uses={uses} namedMax={2} />
      </span>
    )
  },
})

/** One line that lists a topic's known producers and consumers. */
export function TopicClients({ connection, topic }: { readonly connection: string; readonly topic: string }) {
  const applicationMap = useCall('applications.map', { connection, topic, usesMax: topicUsesMax }, { refreshMs }).data
  const timeZone = useTimeZone()
  if (applicationMap === undefined || applicationMap.topicCount === 0) return <p className={styles.users} />
  const allUses = namedUses(applicationMap)
  const describeUses = (does: NamedUse['does'], fallbackText: string) => {
    const uses = allUses.filter(use => use.does === does)
    if (uses.length === 0) return fallbackText
    const omittedCount = does === 'reads' ? (applicationMap.whole?.omittedUses ?? 0) : 0
    return (
      <>
        {words[does]}{' '}
        <ClientLinks connection={connection} uses={uses} namedMax={4} omitted={omittedCount} nowMs={applicationMap.asOfMs} />.
      </>
    )
  }
  const since =
    applicationMap.watchedSinceMs === null ? null : watchedSince(applicationMap.watchedSinceMs, applicationMap.asOfMs, timeZone)
  return (
    <p className={styles.users} title={since === null ? undefined : words.since(since)}>
      {describeUses('writes', since === null ? words.unknownWriters : words.noWriterSince(since))} {describeUses('reads', '')}
      {applicationMap.unreadGroups !== undefined && ` ${words.unreadGroups(applicationMap.unreadGroups)}`}
    </p>
  )
}
