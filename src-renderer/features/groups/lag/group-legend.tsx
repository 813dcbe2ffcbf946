import type { ReactNode } from 'react'
import type { WaitingGroup } from '../../../../src-main/contract/views/findings.ts'
import type { DiagnosedGroupSummary } from '../../../../src-main/contract/views/groups.ts'
import type { ChartPoint, ChartSeries, TimeRange } from '../../../charts/series.ts'
import { Sparkline } from '../../../charts/sparkline.tsx'
import { GroupTone } from '../../../common/monitoring/group-findings.tsx'
import { PageLink } from '../../../navigation/page-link.tsx'
import { unknownText } from '../../../../src-main/shared/text/numbers.ts'
import { formatLag } from '../../../../src-main/shared/wording/lag-text.ts'
import type { Lag } from '../../../../src-main/contract/lag.ts'
import { shortenNames } from '../../../widgets/display/cut-name.ts'
import { formatTopics } from '../lag-text.ts'
import { texts } from '../texts.ts'
import { useWidth } from '../../../widgets/layout/use-width.ts'
import { GroupLink, WaitingNote } from './group-label.tsx'
import type { LagLine } from './use-lag-lines.ts'
import styles from './lag.module.css'

const pageTexts = texts.lagPage
/** What the checkbox and the lag take of the legend's width. */
const besideIdPx = 100
const characterPx = 8
const idLinesMax = 3
const idCharsMin = 24

interface GroupLegendProps {
  readonly connection: string
  /** The lag over time, for each group that the legend lists, in its order. */
  readonly lines: readonly LagLine[]
  readonly range: TimeRange
  /** The current state of the groups, including those without a line. */
  readonly groups: readonly DiagnosedGroupSummary[]
  readonly waiting: ReadonlyMap<string, WaitingGroup>
  /** The groups that still have a line, but no longer exist. */
  readonly deleted: ReadonlySet<string>
  /** The color of each group whose line is shown. A hidden group has no entry. */
  readonly colours: ReadonlyMap<string, string>
  readonly onToggle: (group: string) => void
  /** The total lag of all groups over time. Undefined for a single group, and if lag is shown as an age, which has no sum. */
  readonly total: ChartSeries | undefined
  /** The current total lag, which includes the groups that have no line. */
  readonly totalNow: Lag
  readonly isTotalShown: boolean
  readonly onToggleTotal: () => void
}

/** The chart legend: a checkbox and the current lag for the total and for each group. */
export function GroupLegend(props: GroupLegendProps) {
  const { connection, lines, range, deleted: deletedGroups, colours, total } = props
  const groupsWithLine = new Set(lines.map(it => it.group))
  const [legendRef, widthPx] = useWidth()
  const idCharsMax = Math.max(idCharsMin, idLinesMax * Math.floor((widthPx - besideIdPx) / characterPx))
  const shortIds = shortenNames([...groupsWithLine], idCharsMax)
  const summaries = new Map(props.groups.filter(it => groupsWithLine.has(it.group)).map(it => [it.group, it]))
  // The chart may have lines for only some of the groups. A link at the end of the legend counts the others.
  const countWithoutLine = props.groups.filter(summary => mayHaveLag(summary) && !groupsWithLine.has(summary.group)).length
  return (
    <div ref={legendRef} className={styles.ticks} role="group" aria-label={pageTexts.groups}>
      <div className={styles.ticksHead}>
        <span>{pageTexts.group}</span>
        <span>{pageTexts.currentLag}</span>
      </div>
      {total !== undefined && (
        <LegendEntry
          name={total.name}
          note={pageTexts.totalNote}
          lag={formatLag(props.totalNow)}
          points={total.points}
          range={range}
          colour={props.isTotalShown ? total.colour : undefined}
          onToggle={props.onToggleTotal}
        >
          {total.name}
        </LegendEntry>
      )}
      {lines.map(({ group, records: lagPoints }) => {
        const name = group === '' ? texts.groups.emptyId : group
        const label = <GroupId name={name} short={shortIds.get(name) ?? name} />
        const summary = summaries.get(group)
        return (
          <LegendEntry
            key={group}
            name={name}
            note={deletedGroups.has(group) ? pageTexts.deleted : formatTopics(summary?.topics ?? [])}
            wait={props.waiting.get(group)}
            lag={
              <GroupTone connection={connection} group={group}>
                {summary === undefined ? unknownText : formatLag(summary.lag)}
              </GroupTone>
            }
            points={lagPoints}
            range={range}
            colour={colours.get(group)}
            onToggle={() => props.onToggle(group)}
          >
            {deletedGroups.has(group) ? (
              label
            ) : (
              <GroupLink connection={connection} group={group}>
                {label}
              </GroupLink>
            )}
          </LegendEntry>
        )
      })}
      {countWithoutLine > 0 && (
        <p>
          <PageLink route={{ kind: 'groups', connection }}>{pageTexts.unlisted(countWithoutLine)}</PageLink>
        </p>
      )}
    </div>
  )
}

/** Whether the group has committed offsets, or has not been read yet (`asOfMs` is null) and so may have some. */
const mayHaveLag = ({ topics, asOfMs }: DiagnosedGroupSummary): boolean => topics.length > 0 || asOfMs === null

/** Shows the shortened id. Screen readers get the full one. */
const GroupId = ({ name, short }: { readonly name: string; readonly short: string }) =>
  short === name ? (
    name
  ) : (
    <>
      <span aria-hidden>{short}</span>
      <span className="visually-hidden">{name}</span>
    </>
  )

interface LegendEntryProps {
  readonly name: string
  readonly note: string
  /** Replaces the note. */
  readonly wait?: WaitingGroup | undefined
  readonly lag: ReactNode
  readonly points: readonly ChartPoint[]
  readonly range: TimeRange
  /** Undefined while the line is hidden. */
  readonly colour: string | undefined
  readonly onToggle: () => void
  readonly children: ReactNode
}

const LegendEntry = ({ name, note, wait, lag, points, range, colour, onToggle, children }: LegendEntryProps) => (
  <div className={styles.tick}>
    <input
      type="checkbox"
      checked={colour !== undefined}
      style={{ accentColor: colour }}
      aria-label={pageTexts.show(name)}
      onChange={onToggle}
    />
    <b className={styles.tickName} title={name}>
      {children}
    </b>
    <b className={styles.lagNow}>{lag}</b>
    {wait === undefined ? (
      <span className="cut faint" title={note}>
        {note}
      </span>
    ) : (
      <WaitingNote wait={wait} />
    )}
    <Sparkline points={points} range={range} colour={colour ?? 'var(--line-strong)'} widthPx={56} heightPx={16} />
  </div>
)
