import { Lightbulb, OctagonAlert, TriangleAlert } from 'lucide-react'
import type { Application } from '../../../src-main/contract/views/applications.ts'
import type { Finding } from '../../../src-main/contract/views/findings.ts'
import { applicationName } from '../../common/monitoring/applications.ts'
import { routeOfSubject } from '../../navigation/finding-link.tsx'
import { openPage } from '../../navigation/tabs.ts'
import { classes } from '../../widgets/classes.ts'
import styles from './applications.module.css'
import { texts } from './texts.ts'

/** Groups findings by application id, keeping the most severe first. Applications without findings are omitted. */
export function groupFindingsByApplication(
  applications: readonly Application[],
  findings: readonly Finding[],
): Map<string, Finding[]> {
  const isAbout = ({ clients, isGroup, name }: Application, { about, groups }: Finding) =>
    about.kind === 'group'
      ? isGroup && groups.includes(name)
      : about.kind === 'clients' && about.keys.some(key => clients.includes(key))
  const all = applications.map(it => [it.id, findings.filter(finding => isAbout(it, finding))] as const)
  return new Map(all.filter(([, own]) => own.length > 0))
}

const marks = { problem: [OctagonAlert, 'bad'], risk: [TriangleAlert, 'warn'], hint: [Lightbulb, 'muted'] } as const
/** The most findings to list in the tooltip. */
const shownMax = 5

interface FindingBadgeProps {
  readonly connection: string
  readonly name: string
  /** Most severe first. */
  readonly findings: readonly Finding[]
}

/** A badge that opens the page for the most severe finding. */
export function FindingBadge({ connection, name, findings }: FindingBadgeProps) {
  const [worst] = findings
  if (worst === undefined) return null
  const [Icon, tone] = marks[worst.level]
  return (
    <button
      type="button"
      className={classes(styles.mark, tone)}
      aria-label={texts.findingsOf(findings.length, applicationName({ name }))}
      title={findings
        .slice(0, shownMax)
        .map(it => it.sentence)
        .join('\n')}
      onClick={event => {
        event.stopPropagation()
        openPage(routeOfSubject(connection, worst.about))
      }}
    >
      <Icon size={15} aria-hidden />
      {findings.length}
    </button>
  )
}
