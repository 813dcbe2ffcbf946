import { Crosshair, X } from 'lucide-react'
import type { TimelineEvent } from '../../../src-main/contract/views/timeline.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { eventsText } from '../../timeline/mark-text.ts'
import { subjectLinks } from '../../timeline/subject-links.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import { IconButton } from '../../widgets/button.tsx'
import { formatDuration, plural } from '../../widgets/format.ts'
import { formatTime } from '../../widgets/time.ts'
import { Around } from './around-list.tsx'
import { EventLine } from './event-line.tsx'
import { KindLabel } from './kind-label.tsx'
import type { LagPoints } from './lag-points.ts'
import { texts } from './texts.ts'
import styles from './timeline.module.css'

const words = texts.event
const partsMax = 200

export interface EventCardProps {
  readonly connection: string
  /** One event, or several that were drawn as one mark. */
  readonly selected: readonly [TimelineEvent, ...TimelineEvent[]]
  readonly events: readonly TimelineEvent[]
  readonly lag: LagPoints
  readonly onSelect: (events: readonly TimelineEvent[]) => void
  /** Moves the axis to the events. */
  readonly onShow: () => void
  readonly onClose: () => void
}

/** What happened and why, the pages about its subject, and what else happened within seconds. */
export function EventCard({ connection, selected, events, lag, onSelect, onShow, onClose }: EventCardProps) {
  const [first] = selected
  return (
    <section className={styles.card} aria-label={words.name}>
      <div className={styles.cardHead}>
        {selected.every(({ kind }) => kind === first.kind) && <KindLabel kind={first.kind} level={first.level} />}
        <span className="grow" />
        <IconButton label={words.show} onClick={onShow}>
          <Crosshair aria-hidden />
        </IconButton>
        <IconButton label={words.close} onClick={onClose}>
          <X aria-hidden />
        </IconButton>
      </div>
      <div className={styles.cardBody}>
        <h2 className={styles.what}>{eventsText(selected)}</h2>
        {selected.length === 1 ? (
          <Facts connection={connection} event={first} />
        ) : (
          <Parts events={selected} onSelect={onSelect} />
        )}
        <Around selected={selected} events={events} lag={lag} onSelect={onSelect} />
      </div>
    </section>
  )
}

function Facts({ connection, event }: { readonly connection: string; readonly event: TimelineEvent }) {
  const timeZone = useTimeZone()
  const links = subjectLinks(connection, event)
  return (
    <>
      {event.reason !== null && <p>{words.because(event.reason)}</p>}
      <p className="muted">
        {event.sinceMs === null ? (
          <span className="mono">{formatTime(event.atMs, timeZone)}</span>
        ) : (
          <>
            {words.between} <span className="mono">{formatTime(event.sinceMs, timeZone)}</span> {words.and}{' '}
            <span className="mono">{formatTime(event.atMs, timeZone, 'time')}</span>
          </>
        )}
        {durationText(event)}
      </p>
      {links.length > 0 && (
        <p className={styles.links}>
          {links.map(({ kind, name, route }) => (
            <PageLink key={`${kind} ${name}`} route={route}>
              {words.subjects[kind]} {name}
            </PageLink>
          ))}
        </p>
      )}
    </>
  )
}

function durationText({ atMs, untilMs, isOpen }: TimelineEvent): string {
  if (isOpen) return ` · ${axisTexts.goesOn}`
  return untilMs === null || untilMs === atMs ? '' : ` · ${words.lasted(formatDuration(untilMs - atMs))}`
}

type PartsProps = Pick<EventCardProps, 'onSelect'> & { readonly events: readonly TimelineEvent[] }

/** The single events of a mark. */
function Parts({ events, onSelect }: PartsProps) {
  const timeZone = useTimeZone()
  return (
    <>
      <ol className={styles.parts}>
        {events.slice(0, partsMax).map(event => (
          <EventLine key={event.id} events={[event]} time={formatTime(event.atMs, timeZone, 'time')} onSelect={onSelect} />
        ))}
      </ol>
      {events.length > partsMax && <p className="faint">{words.more(plural(events.length - partsMax, 'event'))}</p>}
    </>
  )
}
