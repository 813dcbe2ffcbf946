import type { ReactNode } from 'react'
import * as z from 'zod/mini'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { useIsSampledInTurns } from '../../common/cluster/cluster-state.ts'
import { SamplingNote } from '../../common/monitoring/sampling-note.tsx'
import { useDiagnosis } from '../../common/monitoring/diagnosis.ts'
import { VerdictHeadline } from '../../common/monitoring/headline.tsx'
import { PoisonRecordButton } from '../../common/records/record-reset.tsx'
import { FindingLink } from '../../navigation/finding-link.tsx'
import { PageLink } from '../../navigation/page-link.tsx'
import { plural } from '../../../src-main/shared/text/numbers.ts'
import { Status } from '../../widgets/display/marks.tsx'
import { savedField } from '../../tab-state/tab-state.ts'
import { useTabPreference } from '../../preferences/use-tab-preference.ts'
import styles from './findings.module.css'
import pageStyles from './overview.module.css'
import { FindingNotes } from '../../common/monitoring/finding-notes.tsx'
import { EarlierFindings, LibraryDefaults } from '../../common/monitoring/folded-findings.tsx'
import { alarmTone, isLibraryDefault } from '../../common/monitoring/group-findings.tsx'
import { FindingEvidence } from '../../common/monitoring/finding-evidence.tsx'

const expandedField = savedField('overview.findings', z.boolean(), false)

/** How many findings are listed. More of them would push the brokers and their buttons off the page. */
const listedMax = { collapsed: 3, expanded: 100, defaults: 6 } as const

interface ClusterHeadProps {
  readonly connection: string
  /** The cluster menu. */
  readonly children: ReactNode
}

/**
 * The header of the cluster overview. It shows the result of the cluster's diagnosis, which the UI calls the doctor. Each problem that
 * the diagnosis detects is a finding. Findings that need attention are "alarms", and those about the settings of clients are "advice".
 * The headline (`verdict`) usually states the most severe finding. The other alarms are listed below it, and the advice is only counted.
 */
export function ClusterHead({ connection, children }: ClusterHeadProps) {
  const [isExpanded, setExpanded] = useTabPreference(expandedField)
  const { verdict = null, findings = [], earlier = [], alarmCount = 0, adviceCount = 0, omitted } = useDiagnosis(connection) ?? {}
  // True for a cluster that is too large to be read completely in each poll.
  const isSampledInTurns = useIsSampledInTurns(connection)
  const headlineFinding = verdict?.finding
  // The alarms come first in `findings`.
  const otherAlarms = findings.slice(0, alarmCount).filter(finding => finding.key !== headlineFinding?.key)
  const advice = findings.slice(findings.length - adviceCount).filter(it => !isLibraryDefault(it))
  // A headline without a finding may end with a note on what could not be checked. It wraps, so that the note is not cut off.
  const shouldWrap = headlineFinding === null
  return (
    <header>
      <div className={pageStyles.head}>
        {verdict === null ? (
          <span className="grow" />
        ) : (
          <VerdictHeadline connection={connection} verdict={verdict} isTitle wraps={shouldWrap} />
        )}
        {/* This button only appears if the finding is that a poison record is blocking a group. */}
        <PoisonRecordButton connection={connection} finding={headlineFinding} kind="skip" />
        {headlineFinding && headlineFinding.about.kind !== 'cluster' && (
          <FindingLink connection={connection} about={headlineFinding.about} isButton />
        )}
        {children}
      </div>
      <AlarmList
        connection={connection}
        alarms={otherAlarms}
        omittedCount={omitted?.alarms ?? 0}
        isExpanded={isExpanded}
        onToggle={() => setExpanded(!isExpanded)}
      />
      {isSampledInTurns && (
        <p className={styles.quiet}>
          <SamplingNote connection={connection} />
        </p>
      )}
      <div className={styles.notes}>
        {advice.length > 0 && (
          <p className="muted">
            The doctor has {plural(advice.length, 'finding')} about the settings of your clients.{' '}
            <PageLink route={{ kind: 'findings', connection }}>Open Findings</PageLink>
          </p>
        )}
        <EarlierFindings findings={earlier.filter(it => alarmTone(it) !== undefined)} />
        <LibraryDefaults findings={findings} notesMax={listedMax.defaults} />
      </div>
    </header>
  )
}

interface AlarmListProps {
  readonly connection: string
  readonly alarms: readonly Finding[]
  /** How many further alarms about groups the diagnosis has left out. */
  readonly omittedCount: number
  readonly isExpanded: boolean
  readonly onToggle: () => void
}

function AlarmList({ connection, alarms, omittedCount, isExpanded, onToggle }: AlarmListProps) {
  const listableAlarms = alarms.slice(0, listedMax.expanded)
  const listedAlarms = isExpanded ? listableAlarms : listableAlarms.slice(0, listedMax.collapsed)
  const collapsedCount = listableAlarms.length - listedAlarms.length
  const unlistedCount = alarms.length - listableAlarms.length + omittedCount
  return (
    <>
      {listedAlarms.length > 0 && (
        <ul className={styles.findings} aria-label="Other findings">
          {listedAlarms.map(finding => (
            <li key={finding.key}>
              <Status tone={finding.level === 'problem' ? 'bad' : 'warn'}>{finding.sentence}</Status>
              <span className="muted">
                <FindingEvidence connection={connection} finding={finding} /> <FindingNotes finding={finding} />
              </span>
              {finding.about.kind !== 'cluster' && <FindingLink connection={connection} about={finding.about} />}
            </li>
          ))}
        </ul>
      )}
      {alarms.length > listedMax.collapsed && (
        <button type="button" className={styles.quiet} onClick={onToggle}>
          {isExpanded ? 'Show fewer' : `Show ${plural(collapsedCount, 'more finding')}`}
        </button>
      )}
      {unlistedCount > 0 && (
        <p className={styles.quiet}>
          {plural(unlistedCount, 'further finding')} {unlistedCount === 1 ? 'is' : 'are'} not listed here.{' '}
          <PageLink route={{ kind: 'groups', connection }}>Open Groups</PageLink>
        </p>
      )}
    </>
  )
}
