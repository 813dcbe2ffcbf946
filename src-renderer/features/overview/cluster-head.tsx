import type { ReactNode } from 'react'
import { useIsSampledInTurns } from '../../common/cluster/cluster-state.ts'
import { SamplingNote } from '../../common/monitoring/sampling-note.tsx'
import { useDiagnosis } from '../../common/monitoring/diagnosis.ts'
import { VerdictHeadline } from '../../common/monitoring/headline.tsx'
import { PoisonRecordButton } from '../../common/records/record-reset.tsx'
import { FindingLink } from '../../navigation/finding-link.tsx'
import { PageLink } from '../../navigation/page-link.tsx'
import { plural } from '../../../src-main/shared/text/numbers.ts'
import { FindingHelp } from '../../widgets/display/manual-link.tsx'
import { Status } from '../../widgets/display/marks.tsx'
import { isBoolean, useRemembered } from '../../preferences/use-remembered.ts'
import styles from './findings.module.css'
import pageStyles from './overview.module.css'

/** How many findings are listed. More of them would push the brokers and their buttons off the page. */
const listedMax = { collapsed: 3, expanded: 100 } as const

interface ClusterHeadProps {
  readonly connection: string
  /** The cluster menu. */
  readonly children: ReactNode
}

/**
 * The header of the cluster overview. The verdict, which is usually the most severe finding, is the headline. The other alarms
 * (findings that prevent a healthy verdict) are listed below it. Advice (findings about the settings of clients) is only counted.
 */
export function ClusterHead({ connection, children }: ClusterHeadProps) {
  const [isExpanded, setExpanded] = useRemembered('overview.findings', false, isBoolean)
  const { verdict = null, findings = [], alarmCount = 0, adviceCount = 0, omitted } = useDiagnosis(connection) ?? {}
  const verdictSubject = verdict?.finding?.about
  // The alarms come first in `findings`.
  const otherAlarms = findings.slice(0, alarmCount).filter(it => it.key !== verdict?.finding?.key)
  const listedAlarms = otherAlarms.slice(0, isExpanded ? listedMax.expanded : listedMax.collapsed)
  const unlistedCount = Math.max(0, otherAlarms.length - listedMax.expanded) + (omitted?.alarms ?? 0)
  const isSampledInTurns = useIsSampledInTurns(connection)
  // A headline without a finding may end with what has not been checked, which must not be cut off.
  const mayHaveCaveat = verdict?.finding === null
  return (
    <header>
      <div className={pageStyles.head}>
        {verdict === null ? <span className="grow" /> : <VerdictHeadline verdict={verdict} isTitle wraps={mayHaveCaveat} />}
        <PoisonRecordButton connection={connection} finding={verdict?.finding} kind="skip" />
        {verdictSubject !== undefined && verdictSubject.kind !== 'cluster' && (
          <FindingLink connection={connection} about={verdictSubject} isButton />
        )}
        {children}
      </div>
      {listedAlarms.length > 0 && (
        <ul className={styles.findings} aria-label="Other findings">
          {listedAlarms.map(finding => (
            <li key={finding.key}>
              <Status tone={finding.level === 'problem' ? 'bad' : 'warn'}>{finding.sentence}</Status>
              <span className="muted">{finding.evidence}</span>
              {finding.about.kind !== 'cluster' && <FindingLink connection={connection} about={finding.about} />}
              <FindingHelp id={finding.id} />
            </li>
          ))}
        </ul>
      )}
      {otherAlarms.length > listedMax.collapsed && (
        <button type="button" className={styles.quiet} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded
            ? 'Show fewer'
            : `Show ${plural(Math.min(otherAlarms.length, listedMax.expanded) - listedAlarms.length, 'more finding')}`}
        </button>
      )}
      {unlistedCount > 0 && (
        <p className={styles.quiet}>
          {plural(unlistedCount, 'further finding')} {unlistedCount === 1 ? 'is' : 'are'} not listed here.{' '}
          <PageLink route={{ kind: 'groups', connection }}>Open Groups</PageLink>
        </p>
      )}
      {isSampledInTurns && (
        <p className={styles.quiet}>
          <SamplingNote connection={connection} />
        </p>
      )}
      {adviceCount > 0 && (
        <p className={styles.quiet}>
          The doctor has {plural(adviceCount, 'finding')} about the settings of your clients.{' '}
          <PageLink route={{ kind: 'findings', connection }}>Open Findings</PageLink>
        </p>
      )}
    </header>
  )
}
