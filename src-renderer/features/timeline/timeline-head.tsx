// The headline of the Timeline page. It normally summarizes the visible period. While the axis is *live* (it follows the present) and has
// no filter, the cluster's current state comes first, so that past events are not mistaken for it.
// A headline is a `Sentence`, which has a `main` statement and the `rest`, with details.
import { useStore } from 'zustand'
import { useConnection } from '../../common/cluster/connections.ts'
import type { TimelineFilter } from '../../navigation/timeline-route.ts'
import type { AxisView } from '../../timeline/axis-view.ts'
import { useDiagnosis } from '../../common/monitoring/diagnosis.ts'
import { PageHead } from '../../common/monitoring/headline.tsx'
import type { Sentence } from '../../common/monitoring/sentence.ts'
import { FindingLink } from '../../navigation/finding-link.tsx'
import { FindingNotes } from '../../common/monitoring/finding-notes.tsx'
import { FindingEvidence } from '../../common/monitoring/finding-evidence.tsx'

interface TimelineHeadProps {
  readonly connection: string
  readonly view: AxisView
  /** The headline for the visible period. */
  readonly periodHeadline: Sentence
  readonly filter: TimelineFilter
}

export function TimelineHead({ connection, view, periodHeadline, filter }: TimelineHeadProps) {
  const isLive = useStore(view.store, state => state.isLive)
  // An opened log directory has no current state.
  const isLogDirectory = useConnection(connection)?.kind === 'directory'
  const hasFilter = Object.values(filter).some(criterion => criterion !== undefined)
  // The verdict is the headline of the Overview page. It names the worst current `finding`, if there is one.
  const verdict = useDiagnosis(connection)?.verdict ?? null
  const showsCurrentState = isLive && !isLogDirectory && !hasFilter && verdict !== null
  if (!showsCurrentState) return <PageHead {...periodHeadline} isOneLine />
  const { tone, main, rest, finding } = verdict
  if (finding === null) {
    // There is no current finding, so any warning in the visible period is about the past.
    const prefix = periodHeadline.tone === 'warn' ? 'Earlier: ' : ''
    const periodText = `${prefix}${periodHeadline.main} ${periodHeadline.rest}`.trim()
    return <PageHead tone={tone} main={main} rest={periodText} isOneLine />
  }
  return (
    <PageHead
      tone={tone}
      main={main}
      rest=""
      note={
        <>
          <FindingEvidence connection={connection} finding={finding} text={rest} /> <FindingNotes finding={finding} />
        </>
      }
      isOneLine
    >
      <FindingLink connection={connection} about={finding.about} isButton />
    </PageHead>
  )
}
