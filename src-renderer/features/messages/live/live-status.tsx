import { Pause, Play } from 'lucide-react'
import { Button } from '../../../widgets/controls/button.tsx'
import { useCommands } from '../../../widgets/input/commands.ts'
import { Status } from '../../../widgets/display/marks.tsx'
import { liveRowsMax } from './open-end.ts'
import type { Live } from './use-live.ts'
import { texts } from '../texts.ts'
import { WatchButton } from '../../../common/watches/watch-buttons.tsx'
import styles from '../scan/scan.module.css'

/** The status line of Live. It has the pause button, and shows how many records have arrived. */
export function LiveStatus({ live, hasUnsubmittedQuery }: { readonly live: Live; readonly hasUnsubmittedQuery: boolean }) {
  const { received, isPaused, setPaused, shown } = live
  useCommands({ pauseLive: () => setPaused(!isPaused) })
  const stateText = isPaused
    ? texts.live.paused(received.seenTotal - shown.seenTotal)
    : received.isReady
      ? texts.live.running
      : texts.live.starting
  return (
    <div className={styles.line} role="group" aria-label={texts.live.name}>
      <Button onClick={() => setPaused(!isPaused)}>
        {isPaused ? <Play aria-hidden /> : <Pause aria-hidden />}
        {isPaused ? texts.live.resume : texts.live.pause} <kbd>Space</kbd>
      </Button>
      <Button onClick={live.clear}>Clear</Button>
      {live.watch !== null && (
        <WatchButton
          label="Notify me of a match"
          disabledReason={hasUnsubmittedQuery ? 'Submit the query first' : undefined}
          {...live.watch}
        />
      )}
      <Status tone={received.problem !== null ? 'bad' : isPaused ? 'warn' : received.isReady ? 'good' : 'muted'}>
        {received.problem === null ? stateText : texts.live.interrupted}
      </Status>
      <span title={texts.live.kept(liveRowsMax, received.heldBytes)}>{texts.live.received(received.seenTotal)}</span>
      {shown.rows.length < shown.seenTotal && <span>{texts.live.listed(shown.rows.length)}</span>}
    </div>
  )
}
