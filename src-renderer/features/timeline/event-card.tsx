import { Crosshair, X } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { TimelineEvent } from '../../../src-main/contract/views/timeline.ts'
import { shownKind } from '../../common/monitoring/timeline-kinds.ts'
import { PageLink } from '../../navigation/page-link.tsx'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { eventsText } from '../../timeline/mark-text.ts'
import { subjectLinks } from '../../timeline/subject-links.ts'
import { texts as axisTexts } from '../../timeline/texts.ts'
import { IconButton } from '../../widgets/controls/button.tsx'
import { formatDuration, plural } from '../../../src-main/shared/text/numbers.ts'
import { formatTime } from '../../widgets/display/time.ts'
import { nearbyWindowMs, findNearbyEvents, type NearbyEvents } from './nearby-events.ts'
import { KindLabel, Swatch } from './kind-label.tsx'
import { findLagGrowth, type LagPoints } from './lag-points.ts'
import { texts } from './texts.ts'
import styles from './timeline.module.css'

const words = texts.event
const partsMax = 200

interface EventCardProps {
  readonly connection: string
  /** One event, or several that are drawn as one mark. */
  readonly selected: readonly [TimelineEvent, ...TimelineEvent[]]
  readonly events: readonly TimelineEvent[]
  readonly lag: LagPoints
  readonly onSelect: (events: readonly TimelineEvent[]) => void
  /** Scrolls the axis to the events. */
  readonly onShow: () => void
  readonly onClose: () => void
}

/** Shows what happened and why, links to the affected resources, and lists other events within a few seconds. */
export function EventCard({ connection, selected, events, lag, onSelect, onShow, onClose }: EventCardProps) {
  const [first] = selected
  return (
    <section className={styles.card} aria-label={words.name}>
      <div className={styles.cardHead}>
        {selected.every(it => shownKind(it) === shownKind(first)) && <KindLabel kind={shownKind(first)} level={first.level} />}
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
          <EventDetails connection={connection} event={first} />
        ) : (
          <Parts events={selected} onSelect={onSelect} />
        )}
        <NearbyEventList selected={selected} events={events} lag={lag} onSelect={onSelect} />
      </div>
    </section>
  )
}

function EventDetails({ connection, event }: { readonly connection: string; readonly event: TimelineEvent }) {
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

/** Lists the individual events of a mark. */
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

/** The most earlier events to list. Causes are usually close, and a longer list would push the later events out of view. */
const earlierMax = 4

type NearbyEventListProps = Pick<EventCardProps, 'selected' | 'events' | 'lag' | 'onSelect'>

/** Lists the events shortly before, which may be the cause, and those that followed. */
function NearbyEventList({ selected, events, lag, onSelect }: NearbyEventListProps) {
  const [first] = selected
  const nearby = useMemo(() => findNearbyEvents(events, selected), [events, selected])
  const growth = useMemo(() => findLagGrowth(lag, { atMs: first.atMs, withinMs: nearbyWindowMs }), [lag, first])
  const [expandedId, setExpandedId] = useState<number | null>(null)
  const earlier = nearby.filter(({ afterMs }) => afterMs < 0)
  const hidden = expandedId === first.id ? 0 : Math.max(0, earlier.length - earlierMax)
  if (nearby.length === 0 && growth === null) return <p className="faint">{words.alone}</p>
  const lineOf = ({ events: own, afterMs }: NearbyEvents) => (
    <EventLine key={own[0].id} events={own} time={words.after(afterMs)} onSelect={onSelect} />
  )
  return (
    <>
      <h3 className={styles.aroundHead}>{words.around}</h3>
      <ol className={styles.around}>
        {hidden > 0 && (
          <li>
            <span />
            <span />
            <button type="button" className={styles.line} onClick={() => setExpandedId(first.id)}>
              {words.earlier(hidden)}
            </button>
          </li>
        )}
        {earlier.slice(hidden).map(lineOf)}
        <li className={styles.own} aria-current>
          <span />
          <Swatch event={first} />
          <span className="cut">{eventsText(selected)}</span>
        </li>
        {nearby.filter(({ afterMs }) => afterMs >= 0).map(lineOf)}
        {growth !== null && (
          <li>
            <span />
            <span />
            <span>{words.lagGrew(growth.before, growth.highest)}</span>
          </li>
        )}
      </ol>
    </>
  )
}

interface EventLineProps {
  readonly events: readonly [TimelineEvent, ...TimelineEvent[]]
  readonly time: string
  readonly onSelect: (events: readonly TimelineEvent[]) => void
}

/** One line of a short event list. Clicking it selects its events. */
function EventLine({ events, time, onSelect }: EventLineProps) {
  const text = eventsText(events)
  return (
    <li>
      <span className="mono faint">{time}</span>
      <Swatch event={events[0]} />
      <button type="button" className={styles.line} title={text} onClick={() => onSelect(events)}>
        {text}
      </button>
    </li>
  )
}
