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

const refreshMs = 3_000
/** Thousands of groups may consume one topic, and only a few are named. */
const usesMax = 50

/** The clients per topic that only the local brokers know about: producers, and consumers without a group. */
export interface ObservedClients {
  readonly since: string
  readonly producers: ReadonlyMap<string, readonly NamedUse[]>
  readonly consumersWithoutGroup: ReadonlyMap<string, readonly NamedUse[]>
}

export function useObservedClients(connection: string, everyMs: number): ObservedClients | undefined {
  const isLocal = useConnection(connection)?.kind === 'local'
  const map = useCall('applications.map', isLocal ? { connection, usesMax: 0 } : null, { refreshMs: everyMs }).data
  const timeZone = useTimeZone()
  return useMemo(() => {
    if (map === undefined || map.watchedSinceMs === null) return undefined
    const producers = new Map<string, NamedUse[]>()
    const consumersWithoutGroup = new Map<string, NamedUse[]>()
    for (const use of namedUses(map)) {
      if (use.does === 'reads' && use.by.isGroup) continue
      const byTopic = use.does === 'writes' ? producers : consumersWithoutGroup
      byTopic.set(use.topic, [...(byTopic.get(use.topic) ?? []), use])
    }
    return { since: watchedSince(map.watchedSinceMs, map.asOfMs, timeZone), producers, consumersWithoutGroup }
  }, [map, timeZone])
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
  const named = uses.toSorted((one, other) => Number(one.idleSinceMs !== null) - Number(other.idleSinceMs !== null))
  return (
    <>
      {named.slice(0, namedMax).map(({ by, does, idleSinceMs }, at) => (
        <Fragment key={by.id}>
          {at > 0 && ', '}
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
  const map = useCall('applications.map', { connection, topic, usesMax }, { refreshMs }).data
  const timeZone = useTimeZone()
  if (map === undefined || map.topicCount === 0) return <p className={styles.users} />
  const all = namedUses(map)
  const sentence = (does: NamedUse['does'], otherwise: string) => {
    const uses = all.filter(use => use.does === does)
    if (uses.length === 0) return otherwise
    const omitted = does === 'reads' ? (map.whole?.omittedUses ?? 0) : 0
    return (
      <>
        {words[does]} <ClientLinks connection={connection} uses={uses} namedMax={4} omitted={omitted} nowMs={map.asOfMs} />.
      </>
    )
  }
  const since = map.watchedSinceMs === null ? null : watchedSince(map.watchedSinceMs, map.asOfMs, timeZone)
  return (
    <p className={styles.users} title={since === null ? undefined : words.since(since)}>
      {sentence('writes', since === null ? words.unknownWriters : words.noWriterSince(since))} {sentence('reads', '')}
      {map.unreadGroups !== undefined && ` ${words.unreadGroups(map.unreadGroups)}`}
    </p>
  )
}
