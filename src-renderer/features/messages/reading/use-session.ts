import { useEffect, useMemo, useRef, useState } from 'react'
import { bridge, useLink } from '../../../bridge/bridge.ts'
import type { ReadContext } from './read-context.ts'
import type { ReadingPosition } from './row-window.ts'
import { initialLoaderState, sessionLoader, type LoaderState, type SessionLoader } from './session-loader.ts'
import { useReplacementCount } from '../../../common/cluster/local-cluster.ts'

export interface SessionOptions {
  readonly fields: readonly string[]
  readonly showControl: boolean
  readonly batchFacts: boolean
}

/** The rows of a session, with the functions that load more of them. */
export interface Pager extends LoaderState {
  /** Changes when the rows are read again from the start. */
  readonly id: string
  readonly more: SessionLoader['more']
  readonly countNew: SessionLoader['countNew']
  /** Repeats what failed. */
  readonly retry: () => void
}

/**
 * A session for reading messages. A new one starts when `context` changes (by value) or with a new `restartCount`. A null `context` opens none.
 * The first session starts at `resumeAt` if that is given.
 */
export function useSession(
  context: ReadContext | null,
  options: SessionOptions,
  restartCount: number,
  resumeAt: ReadingPosition | null,
): Pager {
  const resume = useRef(resumeAt)
  const generation = useLink(state => state.generation)
  const isLinked = generation > 0
  const replacements = useReplacementCount(context?.connection ?? '')
  const key = context === null ? '' : JSON.stringify([context, options, restartCount, replacements])
  const [cached, setCached] = useState<{ readonly key: string; readonly state: LoaderState }>({
    key: '',
    state: initialLoaderState,
  })
  const [loader, setLoader] = useState<SessionLoader | null>(null)
  useEffect(() => {
    if (key === '' || !isLinked) return undefined
    const [sessionContext, sessionOptions] = JSON.parse(key) as [ReadContext, SessionOptions]
    const onChange = (state: LoaderState) => {
      if (state.session !== null) resume.current = null
      setCached({ key, state })
    }
    const opened = sessionLoader({ bridge, context: sessionContext, ...sessionOptions, resumeAt: resume.current, onChange })
    setLoader(opened)
    void opened.open()
    return () => opened.close()
  }, [key, isLinked])
  useEffect(() => {
    if (loader?.state().failure?.code === 'DISCONNECTED') void loader.retry()
  }, [loader, generation])
  const state = cached.key === key ? cached.state : initialLoaderState
  return useMemo(
    () => ({
      ...state,
      id: key,
      more: async direction => await loader?.more(direction),
      countNew: async () => await loader?.countNew(),
      retry: () => void loader?.retry(),
    }),
    [state, key, loader],
  )
}

interface Following {
  /** Whether the list stays at the newest record. */
  readonly isFollowing: boolean
  /** New records since the user scrolled away from the end. */
  readonly newCount: number
  /** Call this when the user scrolls away from the end or selects a row. */
  readonly leave: () => void
  readonly comeBack: () => void
}

/** A list that starts at the newest record stays there until the user scrolls away. New records are then only counted. */
export function useFollowing({ id, session, recordsAtMost }: Pager, isNewest: boolean): Following {
  const [left, setLeft] = useState<{ readonly id: string; readonly atCount: number | null }>({ id: '', atCount: null })
  // A session that resumes in the middle of the topic does not follow the end.
  const atFirst = session?.firstDirection === 'forward' ? session.recordsAtMost : null
  const atCount = left.id === id ? left.atCount : atFirst
  return {
    isFollowing: isNewest && atCount === null,
    newCount: isNewest && atCount !== null ? Math.max(0, recordsAtMost - atCount) : 0,
    leave: () => atCount === null && setLeft({ id, atCount: recordsAtMost }),
    comeBack: () => setLeft({ id, atCount: null }),
  }
}
