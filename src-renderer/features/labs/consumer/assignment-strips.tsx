import { memo, useEffect, useRef, useState, type CSSProperties } from 'react'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { Sparkline } from '../../../charts/sparkline.tsx'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'
import styles from './consumer-lab.module.css'
import { stripMs, type RunHistory, type OwnershipPeriod } from './run-history.ts'
import { memberColour } from './stage-layout.ts'
import { labMemberName, texts } from './texts.ts'

/** The chart's minimum scale, so that a small, normal lag doesn't fill it. */
const lagTopMin = 100
const lagWarningMin = 20

/** Draws a strip per partition, colored by the member that consumed it. A red gap means that no member did. */
export function AssignmentStrips({ history, isRunning }: { readonly history: RunHistory; readonly isRunning: boolean }) {
  const { partitions, atMs } = history.item
  const heightPx = partitions.length <= 6 ? 42 : partitions.length <= 12 ? 22 : partitions.length <= 24 ? 11 : 5
  const isTall = heightPx >= 11
  const [originMs, track] = useMovingTrack(atMs, isRunning)
  const lagPeak = Math.max(40, ...partitions.map(({ lag }) => lag))
  const latest = history.lag.at(-1)
  return (
    <section aria-label={texts.topic} style={{ '--strip': `${heightPx}px` } as CSSProperties}>
      <div className={styles.axis}>
        <h2>{texts.topic}</h2>
        <span />
        <span>{texts.lag}</span>
      </div>
      <div className={styles.lanes}>
        <ul className={styles.names}>
          {partitions.map(({ lag }, partition) => (
            // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
            <li key={partition} aria-label={texts.strip(partition, lag, history.strips[partition]?.at(-1)?.member ?? null)}>
              {(isTall || partition % 10 === 0) && <span aria-hidden>{partition}</span>}
              {heightPx >= namedPx && <b aria-hidden>{nameAtEdge(history.strips[partition] ?? [], atMs - stripMs)}</b>}
            </li>
          ))}
        </ul>
        <div className={styles.window} aria-hidden>
          <div ref={track} className={styles.track}>
            {history.strips.map((strip, partition) => (
              // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
              <Lane key={partition} strip={strip} originMs={originMs} hasNames={heightPx >= namedPx} />
            ))}
          </div>
        </div>
        <ul className={styles.lags} aria-hidden>
          {partitions.map(({ lag }, partition) => (
            // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
            <Lag key={partition} lag={lag} share={lag / lagPeak} hasNumber={isTall} />
          ))}
        </ul>
      </div>
      <div className={styles.total}>
        <span>{texts.allBehind}</span>
        <Sparkline
          points={history.lag}
          range={{ fromMs: (latest?.atMs ?? 0) - stripMs, toMs: latest?.atMs ?? 0 }}
          colour="var(--behind)"
          top={lagTopMin}
          widthPx={720}
          heightPx={96}
          isArea
        />
        <span className="mono behind">{latest?.value}</span>
      </div>
      <div className={styles.axis} aria-hidden>
        <span>{texts.minuteAgo}</span>
        <span>{texts.now}</span>
      </div>
    </section>
  )
}

/** Converts a time to a percentage of the width, with `originMs` at the right edge. */
const percentOf = (ms: number, originMs: number): number => 100 + ((ms - originMs) / stripMs) * 100

/** Shorter gaps are too narrow for a duration label. */
const namedGapMs = 3_000

const namedPx = 22

/** A member's name scrolls out of view with the start of its period, so it is repeated at the left edge. */
function nameAtEdge(strip: readonly OwnershipPeriod[], edgeMs: number): string {
  const member = strip.find(
    ({ fromMs, toMs }) => fromMs < edgeMs - namedGapMs && (toMs ?? Infinity) > edgeMs + namedGapMs,
  )?.member
  return member === undefined || member === null ? '' : labMemberName(member)
}

function labelPeriod({ fromMs, toMs, member }: OwnershipPeriod): string {
  if (member !== null) return labMemberName(member)
  return toMs !== null && toMs - fromMs >= namedGapMs ? texts.gap(toMs - fromMs) : ''
}

const Lane = memo(
  ({
    strip,
    originMs,
    hasNames,
  }: {
    readonly strip: readonly OwnershipPeriod[]
    readonly originMs: number
    readonly hasNames: boolean
  }) => (
    <div className={styles.lane}>
      {strip.map(({ fromMs, toMs, member }) => {
        const left = percentOf(fromMs, originMs)
        // An ongoing period extends past the right edge, and scrolls into view as the track moves.
        const right = toMs === null ? 210 : percentOf(toMs, originMs)
        if (right < 0) return null
        const colour = member === null ? {} : { '--member': memberColour(member) }
        return (
          <span key={fromMs} data-read={member !== null} style={{ left: `${left}%`, width: `${right - left}%`, ...colour }}>
            {hasNames && <b>{labelPeriod({ fromMs, toMs, member })}</b>}
          </span>
        )
      })}
    </div>
  ),
)

const Lag = memo(({ lag, share, hasNumber }: { readonly lag: number; readonly share: number; readonly hasNumber: boolean }) => (
  <li>
    {hasNumber ? (
      <span className={lag >= lagWarningMin ? 'mono behind' : 'mono'}>{lag}</span>
    ) : (
      <span className={styles.lagBar} style={{ transform: `scaleX(${share})` }} />
    )}
  </li>
))

/**
 * Scrolls the strips to the left as time passes. A browser animation does this for a minute without re-rendering. The strips are then
 * rendered again from a new origin.
 */
function useMovingTrack(atMs: number, isRunning: boolean) {
  const track = useRef<HTMLDivElement>(null)
  const latest = useLatestValue(atMs)
  const [originMs, setOriginMs] = useState(atMs)
  const isOver = atMs - originMs >= stripMs || atMs < originMs
  if (isOver) setOriginMs(atMs)
  useEffect(() => {
    const animation = track.current?.animate([{ transform: 'translateX(0)' }, { transform: 'translateX(-100%)' }], {
      duration: stripMs,
      fill: 'forwards',
      easing: prefersReducedMotion() ? `steps(${stripMs / 1_000})` : 'linear',
    })
    // If the run has ended, the strips stay where they are.
    if (animation !== undefined) animation.currentTime = latest.current - originMs
    if (!isRunning) animation?.pause()
    return () => animation?.cancel()
  }, [originMs, isRunning, latest])
  return [originMs, track] as const
}
