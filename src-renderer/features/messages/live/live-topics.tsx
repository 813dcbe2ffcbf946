import { Volume2, VolumeX } from 'lucide-react'
import { memo, type RefObject, useMemo } from 'react'
import { formatCount } from '../../../../src-main/shared/text/numbers.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { Button } from '../../../widgets/controls/button.tsx'
import { useSameContent } from '../grid/columns/use-message-columns.ts'
import { countByTopic } from './open-end.ts'
import type { Messages } from '../use-messages.ts'
import styles from '../topic-set/topic-set.module.css'
import { Name } from '../../../widgets/display/name.tsx'

const busiestTopicsMax = 30

/** A button for each muted topic, and for those with the most rows once Live has been on. */
export function LiveTopics({ messages: { loadedRows, liveStart, reading } }: { readonly messages: Messages }) {
  const { muted, setMuted } = reading
  const counts = useMemo(() => countByTopic(liveStart === null ? [] : loadedRows), [loadedRows, liveStart])
  const unmuted = [...counts].filter(([topic]) => !muted.includes(topic)).sort((a, b) => b[1] - a[1])
  // Sorting by the exact counts would keep moving the buttons under the pointer.
  const countDigits = (topic: string) => String(counts.get(topic) ?? 0).length
  const listed = [...muted, ...unmuted.slice(0, busiestTopicsMax).map(([topic]) => topic)]
  const topics = useSameContent(listed.sort((a, b) => countDigits(b) - countDigits(a) || a.localeCompare(b)))
  const toggle = useLatestValue((topic: string) =>
    setMuted(muted.includes(topic) ? muted.filter(it => it !== topic) : [...muted, topic]),
  )
  if (topics.length === 0) return null
  return (
    <div className={styles.liveTopics} role="group" aria-label="Topics of these rows">
      {topics.map(topic => (
        <MuteButton
          key={topic}
          topic={topic}
          topics={topics}
          count={muted.includes(topic) ? null : (counts.get(topic) ?? 0)}
          toggle={toggle}
        />
      ))}
      {unmuted.length > busiestTopicsMax && (
        <span className="muted">and {formatCount(unmuted.length - busiestTopicsMax)} more</span>
      )}
    </div>
  )
}

interface MuteButtonProps {
  readonly topic: string
  readonly topics: readonly string[]
  /** Null if the topic is muted. */
  readonly count: number | null
  readonly toggle: RefObject<(topic: string) => void>
}

const MuteButton = memo(function MuteButton({ topic, topics, count, toggle }: MuteButtonProps) {
  const isMuted = count === null
  return (
    <Button
      tone="quiet"
      isPressed={isMuted}
      aria-label={`Mute ${topic}`}
      title={isMuted ? `Unmute ${topic}` : `Mute ${topic}`}
      onClick={() => toggle.current(topic)}
    >
      {isMuted ? <VolumeX aria-hidden /> : <Volume2 aria-hidden />}
      <Name name={topic} siblings={topics} />
      <b>{isMuted ? 'muted' : formatCount(count)}</b>
    </Button>
  )
})
