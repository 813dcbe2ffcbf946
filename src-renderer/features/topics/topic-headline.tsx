// Shows the diagnosis on a topic's page. A diagnosis lists *findings*, such as a stuck group, worst first. Its *alarms* are the first few
// findings, which are serious enough to need attention. Its *verdict* is the headline, which states the worst alarm if there is one.
import type { Diagnosis, Finding, Verdict } from '../../../src-main/contract/views/findings.ts'
import { alarmTone, levelTones } from '../../common/monitoring/group-findings.tsx'
import { VerdictHeadline } from '../../common/monitoring/headline.tsx'
import { FindingLink } from '../../navigation/finding-link.tsx'
import type { TabBadge } from '../../widgets/controls/tabs.tsx'
import styles from './topics.module.css'

/** The most findings that a headline or a tooltip lists. */
const listedMax = 4

interface TopicHeadlineProps {
  readonly connection: string
  readonly diagnosis: Diagnosis
  /** Leaves out the healthy verdict and the problems of consumer groups. Set on all tabs except Partitions and Groups. */
  readonly showsOnlyTopicProblems: boolean
}

/** Shows the diagnosis of a topic and of the groups that consume it. */
export function TopicHeadline({ connection, diagnosis, showsOnlyTopicProblems }: TopicHeadlineProps) {
  const verdict = showsOnlyTopicProblems ? findTopicProblem(diagnosis) : diagnosis.verdict
  // Outages already have a banner above the page.
  if (verdict === null || isOutage(verdict)) return null
  const verdictSubject = verdict.finding?.about
  const isAboutAnotherPage = verdictSubject !== undefined && verdictSubject.kind !== 'topic'
  // The first alarm is already in the headline.
  const furtherAlarms = listAlarms(diagnosis).slice(1, listedMax)
  return (
    <div className={styles.sentence}>
      <VerdictHeadline connection={connection} verdict={verdict} isSmall />
      {isAboutAnotherPage && <FindingLink connection={connection} about={verdictSubject} />}
      {!showsOnlyTopicProblems && furtherAlarms.length > 0 && (
        <p className="muted">Also: {furtherAlarms.map(it => it.sentence).join(' ')}</p>
      )}
    </div>
  )
}

/** Counts the topic's groups that need attention, in the colour of the worst finding. */
export function createGroupsBadge(diagnosis: Diagnosis): TabBadge | undefined {
  const alarms = listAlarms(diagnosis).filter(finding => listGroups(finding).length > 0)
  if (alarms.length === 0) return undefined
  const sentences = alarms.slice(0, listedMax).map(({ sentence }) => sentence)
  return {
    count: new Set(alarms.flatMap(listGroups)).size,
    tone: alarmTone(alarms[0]) === 'bad' ? 'bad' : 'warn',
    description: sentences.join('\n'),
  }
}

const isOutage = ({ finding }: Verdict): boolean => finding?.id === 'no-controller' || finding?.id === 'unreachable'

const listAlarms = ({ findings, alarmCount }: Diagnosis): Finding[] => findings.slice(0, alarmCount)

/** Returns the groups that are the subject of a finding. Groups that are only affected by it are not included. */
function listGroups({ about, groups }: Finding): readonly string[] {
  if (about.kind === 'group') return [about.group]
  return about.kind === 'clients' ? groups : []
}

/** Returns a verdict for the worst alarm that is not about a group. */
function findTopicProblem(diagnosis: Diagnosis): Verdict | null {
  const finding = listAlarms(diagnosis).find(alarm => listGroups(alarm).length === 0)
  if (finding === undefined) return null
  // The diagnosis already has a verdict for its worst finding.
  if (finding === diagnosis.findings[0]) return diagnosis.verdict
  return { tone: levelTones[finding.level], main: finding.sentence, rest: finding.evidence, finding }
}
