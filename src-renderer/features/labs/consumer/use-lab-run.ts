import { useEffect, useState } from 'react'
import type { InputOf } from '../../../../src-main/contract/contract.ts'
import { useIsActiveTab } from '../../../bridge/active.ts'
import { useLatestValue } from '../../../bridge/use-latest-value.ts'
import { useStream } from '../../../bridge/use-stream.ts'
import { continued } from './lab-story.ts'
import type { LabStory } from './lab-story.ts'
import { texts } from './texts.ts'

export type ConsumerLabInput = InputOf<'labs.consumer'>

/** The run ends if the tab is hidden for this long. Soon afterwards the stream would be closed, and later silently start a new run. */
const tabHiddenMs = 2_500
const windowHiddenMs = 60_000

export interface LabRun {
  readonly settings: ConsumerLabInput
  /** Undefined until the first members start. */
  readonly story: LabStory | undefined
  /** Why the run ended, or null while it is running. */
  readonly ended: string | null
  start(settings: ConsumerLabInput): void
}

/** The current run of the lab, which ends if the page is hidden for too long. */
export function useLabRun(first: ConsumerLabInput): LabRun {
  const [settings, setSettings] = useState(first)
  const [ended, setEnded] = useState<string | null>(null)
  const [story, setStory] = useState<LabStory>()
  const { failure } = useStream(
    'labs.consumer',
    ended === null ? settings : null,
    item => setStory(before => continued(before, item)),
    () => setStory(undefined),
  )
  useEffect(() => {
    if (failure !== undefined && failure.retriable !== true) setEnded(texts.ended.by(failure.message))
  }, [failure])
  useWhenHidden(() => setEnded(before => before ?? texts.ended.hidden))
  return {
    settings,
    story,
    ended,
    start(next) {
      setSettings(next)
      setEnded(null)
    },
  }
}

function useWhenHidden(onHidden: () => void): void {
  const latest = useLatestValue(onHidden)
  const isActive = useIsActiveTab()
  const [isShown, setShown] = useState(() => document.visibilityState === 'visible')
  useEffect(() => {
    const checkVisibility = () => setShown(document.visibilityState === 'visible')
    document.addEventListener('visibilitychange', checkVisibility)
    return () => document.removeEventListener('visibilitychange', checkVisibility)
  }, [])
  useEffect(() => {
    if (isActive && isShown) return undefined
    const timer = setTimeout(() => latest.current(), isActive ? windowHiddenMs : tabHiddenMs)
    return () => clearTimeout(timer)
  }, [isActive, isShown, latest])
}
