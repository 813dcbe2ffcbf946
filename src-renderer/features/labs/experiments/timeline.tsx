// The timeline of a lab experiment, drawn like a sequence diagram on its side. Each actor, such as a producer or a broker, has a
// horizontal lane. A step is an action of one actor (a dot) or a message to another (an arrow). A stored record is a tile on a lane.
import { useEffect, useRef, type CSSProperties, type KeyboardEvent } from 'react'
import { X } from 'lucide-react'
import { RecordTile } from './record-tile.tsx'
import { texts } from './texts.ts'
import styles from './timeline.module.css'
import type { TimedStep } from './use-runs.ts'

interface TimelineProps {
  readonly label: string
  readonly actors: readonly string[]
  readonly steps: readonly TimedStep[]
  /** Placeholder text, shown until the first step arrives. */
  readonly waiting: string
  /** The index of the selected step. */
  readonly selected: number
  readonly onSelect: (index: number) => void
}

const selectionDeltaByKey: Readonly<Record<string, number>> = { ArrowRight: 1, ArrowDown: 1, ArrowLeft: -1, ArrowUp: -1 }

/** Draws one lane per actor, with steps from left to right. The arrow keys select a step. */
export function StepTimeline({ label, actors, steps, waiting, selected, onSelect }: TimelineProps) {
  const list = useRef<HTMLOListElement>(null)
  const count = steps.length
  useEffect(() => {
    // Scroll to the newest step.
    if (list.current !== null) list.current.scrollLeft = list.current.scrollWidth
  }, [count])
  const onKeyDown = (event: KeyboardEvent) => {
    const delta = selectionDeltaByKey[event.key] ?? 0
    const next = selected + delta
    if (delta === 0 || next < 0 || next >= count) return
    event.preventDefault()
    onSelect(next)
    list.current?.children[next]?.querySelector('button')?.focus()
  }
  return (
    <section className={styles.timeline} aria-label={label} style={{ '--actors': actors.length } as CSSProperties}>
      <div className={styles.actors} aria-hidden>
        {actors.map(actor => (
          <span key={actor}>{actor}</span>
        ))}
      </div>
      <ol ref={list} onKeyDown={onKeyDown} aria-live="polite">
        {count === 0 && (
          <li className={styles.step}>
            <span className={styles.lanes}>
              {actors.map(actor => (
                <i key={actor} className={styles.lane} />
              ))}
            </span>
            <span className={styles.waiting}>{waiting}</span>
          </li>
        )}
        {steps.map((step, index) => (
          // oxlint-disable-next-line react/no-array-index-key -- steps are only ever appended
          <li key={index}>
            <button
              type="button"
              className={styles.step}
              data-newest={index === count - 1}
              aria-current={index === selected ? 'step' : undefined}
              tabIndex={index === selected ? 0 : -1}
              onClick={() => onSelect(index)}
            >
              <Lanes actors={actors} step={step} gone={findDownActors(steps, index)} />
              <span className={styles.text} data-tone={step.tone}>
                <span className="mono muted">{texts.time(step.atMs)}</span> {step.text}
              </span>
            </button>
            <StoredTiles actors={actors} step={step} />
          </li>
        ))}
      </ol>
    </section>
  )
}

/** Returns the actors that are down after a step. */
function findDownActors(steps: readonly TimedStep[], index: number): ReadonlySet<string> {
  const downActors = new Set<string>()
  for (const { actor, isDown } of steps.slice(0, index + 1)) {
    // `isDown` is true if the actor goes down in this step, false if it comes back, and otherwise undefined.
    if (isDown === true) downActors.add(actor)
    if (isDown === false) downActors.delete(actor)
  }
  return downActors
}

/** The CSS variables that position an element between two lanes, which are given as indexes into `actors`. */
const laneSpanStyle = (from: number, to: number) => ({ '--from': from, '--lanes': Math.abs(to - from) }) as CSSProperties

/**
 * Draws the record that a step stores as a clickable tile on the lane of each actor that has it. The tiles lie over the step's button
 * instead of inside it, because buttons cannot be nested.
 */
function StoredTiles({ actors, step }: { readonly actors: readonly string[]; readonly step: TimedStep }) {
  const { actors: storingActors = [], record = '', position } = step.stored ?? {}
  if (position === undefined) return null
  return storingActors.map(actor => (
    <RecordTile
      key={actor}
      className={styles.tile}
      style={laneSpanStyle(actors.indexOf(actor), actors.indexOf(actor))}
      aria-label={texts.record.onActor(record, actor)}
      record={position}
      connection={step.connection}
    >
      {record}
    </RecordTile>
  ))
}

/** Draws one step's column: the lanes, the arrows between them, and a dot for the actor, or a cross if it goes down. */
function Lanes({
  actors,
  step,
  gone: downActors,
}: {
  readonly actors: readonly string[]
  readonly step: TimedStep
  readonly gone: ReadonlySet<string>
}) {
  const fromLane = actors.indexOf(step.actor)
  const toLane = step.to === undefined ? fromLane : actors.indexOf(step.to)
  const storingLanes = step.stored?.actors.map(actor => actors.indexOf(actor)) ?? []
  // The first actor that stores the record passes copies on to the others, as a leader does to its followers.
  const [sourceLane = fromLane, ...copyLanes] = storingLanes
  return (
    <span className={styles.lanes} data-tone={step.tone} style={laneSpanStyle(fromLane, toLane)} aria-hidden>
      {actors.map(actor => (
        <i key={actor} className={styles.lane} data-gone={downActors.has(actor)} />
      ))}
      {toLane !== fromLane && (
        <i
          className={styles.arrow}
          data-back={toLane < fromLane}
          data-lost={step.isLost === true}
          data-to-tile={storingLanes.includes(toLane)}
        />
      )}
      {copyLanes.map(lane => (
        <i
          key={lane}
          className={styles.arrow}
          style={laneSpanStyle(sourceLane, lane)}
          data-back={lane < sourceLane}
          data-to-tile
          data-copy
        />
      ))}
      {step.isDown === true ? <X className={styles.cross} /> : <i className={styles.dot} />}
    </span>
  )
}
