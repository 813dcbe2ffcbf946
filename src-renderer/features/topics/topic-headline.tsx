import { useCall } from '../../bridge/use-call.ts'
import { VerdictHeadline } from '../../common/monitoring/headline.tsx'
import { FindingLink } from '../../navigation/finding-link.tsx'
import styles from './topics.module.css'

const refreshMs = 2_000

interface TopicHeadlineProps {
  readonly connection: string
  readonly topic: string
  /** Shows the headline only if there is a problem. Set on all tabs except Partitions and Consumers. */
  readonly onlyTrouble: boolean
}

/** Shows the diagnosis of a topic and of the groups that consume it. */
export function TopicHeadline({ connection, topic, onlyTrouble }: TopicHeadlineProps) {
  const {
    verdict = null,
    findings = [],
    alarmCount = 0,
  } = useCall('findings.topic', { connection, topic }, { refreshMs }).data ?? {}
  // Outages already have a banner above the page.
  const isOutage = ['no-controller', 'unreachable'].includes(verdict?.finding?.id ?? '')
  if (verdict === null || isOutage || (onlyTrouble && alarmCount === 0)) return null
  const about = verdict.finding?.about
  const others = findings.slice(1, Math.min(alarmCount, 4)).map(it => it.sentence)
  return (
    <div className={styles.sentence}>
      <VerdictHeadline verdict={verdict} isSmall />
      {about !== undefined && about.kind !== 'topic' && <FindingLink connection={connection} about={about} />}
      {!onlyTrouble && others.length > 0 && <p className="muted">Also: {others.join(' ')}</p>}
    </div>
  )
}
