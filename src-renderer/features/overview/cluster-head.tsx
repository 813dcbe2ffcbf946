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
import page from './overview.module.css'

/** More findings would push the brokers and their buttons off the page. */
const listedMax = { folded: 3, open: 100 } as const

interface ClusterHeadProps {
  readonly connection: string
  /** The cluster menu. */
  readonly children: ReactNode
}

/** Shows the most severe finding with a link to it, the other findings below, and the number of findings about the settings of clients. */
export function ClusterHead({ connection, children }: ClusterHeadProps) {
  const [isOpen, setOpen] = useRemembered('overview.findings', false, isBoolean)
  const { verdict = null, findings = [], alarmCount = 0, adviceCount = 0, omitted } = useDiagnosis(connection) ?? {}
  const about = verdict?.finding?.about
  const others = findings.slice(0, alarmCount).filter(it => it.key !== verdict?.finding?.key)
  const listed = others.slice(0, isOpen ? listedMax.open : listedMax.folded)
  const unlistedCount = Math.max(0, others.length - listedMax.open) + (omitted?.alarms ?? 0)
  const isSampledInTurns = useIsSampledInTurns(connection)
  // A headline without a finding may end with what has not been checked, which must not be cut off.
  const mayHaveCaveat = verdict?.finding === null
  return (
    <header>
      <div className={page.head}>
        {verdict === null ? <span className="grow" /> : <VerdictHeadline verdict={verdict} isTitle wraps={mayHaveCaveat} />}
        <PoisonRecordButton connection={connection} finding={verdict?.finding} kind="skip" />
        {about !== undefined && about.kind !== 'cluster' && <FindingLink connection={connection} about={about} isButton />}
        {children}
      </div>
      {listed.length > 0 && (
        <ul className={styles.findings} aria-label="Other findings">
          {listed.map(finding => (
            <li key={finding.key}>
              <Status tone={finding.level === 'problem' ? 'bad' : 'warn'}>{finding.sentence}</Status>
              <span className="muted">{finding.evidence}</span>
              {finding.about.kind !== 'cluster' && <FindingLink connection={connection} about={finding.about} />}
              <FindingHelp id={finding.id} />
            </li>
          ))}
        </ul>
      )}
      {others.length > listedMax.folded && (
        <button type="button" className={styles.quiet} onClick={() => setOpen(!isOpen)}>
          {isOpen ? 'Show fewer' : `Show ${plural(Math.min(others.length, listedMax.open) - listed.length, 'more finding')}`}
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
