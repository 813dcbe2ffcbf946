// The consumer lab's chart of partition assignments. Each partition is a horizontal strip that covers the last minute (`stripMs`) and
// scrolls to the left. Its current lag is on the right, and a sparkline below the strips shows the total lag.
import { memo, useEffect, useRef, useState, type CSSProperties } from 'react'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { Sparkline } from '../../../charts/sparkline.tsx'
import { prefersReducedMotion } from '../../../widgets/layout/reduced-motion.ts'
import styles from './consumer-lab.module.css'
import { stripMs, type RunHistory, type OwnershipPeriod } from './run-history.ts'
import { memberColour } from './stage-layout.ts'
import { labMemberName, texts } from './texts.ts'

/** The sparkline's minimum scale, so that a small, normal lag doesn't fill it. */
const sparklineScaleMin = 100
/** A partition's lag is highlighted from this value on. */
const lagWarningMin = 20
/** The minimum scale of the partitions' lag bars. */
const lagBarScaleMin = 40
/** Thinner strips have no room for a number. They show their lag as a bar, and only every tenth one shows its partition. */
const heightForNumbersPx = 11
/** Thinner strips have no room for the names of members. */
const heightForNamesPx = 22
/** Shorter periods are too narrow for a label. */
const labelledPeriodMinMs = 3_000
/** An ongoing period extends past the right edge (100%) by more than the minute that scrolls into view before the next origin. */
const ongoingEndPercent = 210

function chooseStripHeightPx(partitionCount: number): number {
  if (partitionCount <= 6) return 42
  if (partitionCount <= 12) return 22
  return partitionCount <= 24 ? 11 : 5
}

/** Draws a strip per partition, colored by the member that consumed it. A red gap means that no member did. */
export function AssignmentStrips({ history, isRunning }: { readonly history: RunHistory; readonly isRunning: boolean }) {
  const { partitions, atMs } = history.item
  const heightPx = chooseStripHeightPx(partitions.length)
  const hasNumbers = heightPx >= heightForNumbersPx
  const hasNames = heightPx >= heightForNamesPx
  const [originMs, track] = useMovingTrack(atMs, isRunning)
  const lagPeak = Math.max(lagBarScaleMin, ...partitions.map(({ lag }) => lag))
  const totalLag = history.lag.at(-1)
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
              {(hasNumbers || partition % 10 === 0) && <span aria-hidden>{partition}</span>}
              {hasNames && <b aria-hidden>{findNameAtEdge(history.strips[partition] ?? [], atMs - stripMs)}</b>}
            </li>
          ))}
        </ul>
        <div className={styles.window} aria-hidden>
          <div ref={track} className={styles.track}>
            {history.strips.map((strip, partition) => (
              // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
              <Strip key={partition} strip={strip} originMs={originMs} hasNames={hasNames} />
            ))}
          </div>
        </div>
        <ul className={styles.lags} aria-hidden>
          {partitions.map(({ lag }, partition) => (
            // oxlint-disable-next-line react/no-array-index-key -- the index is the partition
            <Lag key={partition} lag={lag} share={lag / lagPeak} hasNumber={hasNumbers} />
          ))}
        </ul>
      </div>
      <div className={styles.total}>
        <span>{texts.allBehind}</span>
        <Sparkline
          points={history.lag}
          range={{ fromMs: (totalLag?.atMs ?? 0) - stripMs, toMs: totalLag?.atMs ?? 0 }}
          colour="var(--behind)"
          top={sparklineScaleMin}
          widthPx={720}
          heightPx={96}
          isArea
        />
        <span className="mono behind">{totalLag?.value}</span>
      </div>
      <div className={styles.axis} aria-hidden>
        <span>{texts.minuteAgo}</span>
        <span>{texts.now}</span>
      </div>
    </section>
  )
}

/** Converts a time to a percentage of the width, with `originMs` at the right edge. */
const toPercent = (ms: number, originMs: number): number => 100 + ((ms - originMs) / stripMs) * 100

/** A member's name scrolls out of view with the start of its period, so it is repeated at the left edge. */
function findNameAtEdge(strip: readonly OwnershipPeriod[], edgeMs: number): string {
  const extendsWellAcrossEdge = ({ fromMs, toMs }: OwnershipPeriod) =>
    fromMs < edgeMs - labelledPeriodMinMs && (toMs ?? Infinity) > edgeMs + labelledPeriodMinMs
  const member = strip.find(extendsWellAcrossEdge)?.member
  return member === undefined || member === null ? '' : labMemberName(member)
}

/** Returns the member's name or, for a gap that has ended, its duration. */
function labelPeriod({ fromMs, toMs, member }: OwnershipPeriod): string {
  if (member !== null) return labMemberName(member)
  return toMs !== null && toMs - fromMs >= labelledPeriodMinMs ? texts.gap(toMs - fromMs) : ''
}

const Strip = memo(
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
        const left = toPercent(fromMs, originMs)
        const right = toMs === null ? ongoingEndPercent : toPercent(toMs, originMs)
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
 * rendered again from a new origin, which is the time at the right edge when the animation starts.
 */
function useMovingTrack(atMs: number, isRunning: boolean) {
  const track = useRef<HTMLDivElement>(null)
  const latestAtMs = useLatestValue(atMs)
  const [originMs, setOriginMs] = useState(atMs)
  const needsNewOrigin = atMs - originMs >= stripMs || atMs < originMs
  if (needsNewOrigin) setOriginMs(atMs)
  useEffect(() => {
    const animation = track.current?.animate([{ transform: 'translateX(0)' }, { transform: 'translateX(-100%)' }], {
      duration: stripMs,
      fill: 'forwards',
      easing: prefersReducedMotion() ? `steps(${stripMs / 1_000})` : 'linear',
    })
    if (animation !== undefined) animation.currentTime = latestAtMs.current - originMs
    // If the run has ended, the strips stay where they are.
    if (!isRunning) animation?.pause()
    return () => animation?.cancel()
  }, [originMs, isRunning, latestAtMs])
  return [originMs, track] as const
}
