import { useState, type ReactNode } from 'react'
import { type Finding, statesRepeats } from '../../../src-main/contract/views/findings.ts'
import { formatCount } from '../../../src-main/shared/text/numbers.ts'
import { useTimeZone } from '../../preferences/use-appearance.ts'
import { FindingHelp } from '../../widgets/display/manual-link.tsx'
import { formatTime } from '../../widgets/display/time.ts'
import styles from './findings.module.css'
import { useNow } from '../../widgets/display/states.tsx'

/** Follows a finding's evidence on every page: its lifetime, its caveat behind a disclosure, and the link to the manual. */
export function FindingNotes({ finding }: { readonly finding: Finding }) {
  const timeZone = useTimeZone()
  const nowMs = useNow(60_000)
  return (
    <>
      {describeLifetime(finding, timeZone, nowMs)} <FindingHelp id={finding.id} />{' '}
      {finding.caveat !== undefined && <Caveat key={finding.key}>{finding.caveat}</Caveat>}
    </>
  )
}

/** Not a `details` element, which a paragraph cannot contain. */
function Caveat({ children }: { readonly children: ReactNode }) {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" className={styles.caveatButton} aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        Can I ignore this?
      </button>
      {isOpen && <span className={styles.caveat}>{children}</span>}
    </>
  )
}

/** "Recovered" would promise too much for a record that was lost. */
const endings = { recovery: 'Ended', departure: 'The application left' } as const

/** For example "Seen 3 times since 14:03:10, most recently at 14:13:40." A time on another day includes its date. */
function describeLifetime(finding: Finding, timeZone: string, nowMs: number): string {
  const { sinceMs, repeats, closed } = finding
  const today = formatTime(nowMs, timeZone).slice(0, 'YYYY-MM-DD '.length)
  const format = (atMs: number) => formatTime(atMs, timeZone).replace(today, '').slice(0, -'.000'.length)
  const sentences: string[] = []
  if (repeats !== undefined && repeats.count > 1) {
    const since = sinceMs === null ? '' : ` since ${format(sinceMs)}`
    const times = statesRepeats(finding) ? 'repeatedly' : `${formatCount(repeats.count)} times`
    sentences.push(`Seen ${times}${since}, most recently at ${format(repeats.lastMs)}.`)
  } else if (repeats !== undefined) sentences.push(`Seen once, at ${format(repeats.lastMs)}.`)
  else if (sinceMs !== null)
    sentences.push(
      `${closed === undefined ? 'Since' : 'Began at'} ${format(sinceMs)}${finding.isSinceBound ? ' or earlier' : ''}.`,
    )
  if (closed !== undefined) sentences.push(`${endings[closed.by]} at ${format(closed.atMs)}.`)
  return sentences.join(' ')
}
