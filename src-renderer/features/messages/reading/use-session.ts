// Hooks for the message list. A *session* is a reader in the main process, from which the list loads a topic's records page by page.
import { useEffect, useMemo, useRef, useState } from 'react'
import { bridge, useLink } from '../../../bridge/bridge.ts'
import type { ReadContext } from './read-context.ts'
import type { ReadingPosition } from './row-window.ts'
import { initialLoaderState, sessionLoader, type LoaderState, type SessionLoader } from './session-loader.ts'
import { useReplacementCount } from '../../../common/cluster/local-cluster.ts'

export interface SessionOptions {
  /** The fields to extract from each record, for the list's columns. */
  readonly fields: readonly string[]
  /** Whether control records, such as transaction markers, are listed too. */
  readonly showControl: boolean
  /** Whether each row includes the metadata of its batch. */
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
 * Opens a session for the topic and range in `context`, or none for null. A new session starts when `context`, `options` or `restartCount`
 * changes by value. The first one starts at `resumeAt` if that is given.
 */
export function useSession(
  context: ReadContext | null,
  options: SessionOptions,
  restartCount: number,
  resumeAt: ReadingPosition | null,
): Pager {
  const pendingResumeAt = useRef(resumeAt)
  // Counts how often this window has connected to the main process.
  const connectCount = useLink(state => state.generation)
  const hasConnected = connectCount > 0
  // Counts the resets and restores of the local cluster, after which its records have to be read again.
  const replacements = useReplacementCount(context?.connection ?? '')
  // The key identifies a session. The effect parses its inputs back from the key, so it runs only when their values change.
  const key = context === null ? '' : JSON.stringify([context, options, restartCount, replacements])
  const [cached, setCached] = useState<{ readonly key: string; readonly state: LoaderState }>({
    key: '',
    state: initialLoaderState,
  })
  const [loader, setLoader] = useState<SessionLoader | null>(null)
  useEffect(() => {
    if (key === '' || !hasConnected) return undefined
    const [sessionContext, sessionOptions] = JSON.parse(key) as [ReadContext, SessionOptions]
    const onChange = (state: LoaderState) => {
      if (state.session !== null) pendingResumeAt.current = null
      setCached({ key, state })
    }
    const opened = sessionLoader({
      bridge,
      context: sessionContext,
      ...sessionOptions,
      resumeAt: pendingResumeAt.current,
      onChange,
    })
    setLoader(opened)
    void opened.open()
    return () => opened.close()
  }, [key, hasConnected])
  // After a reconnect, repeats a load that failed because the main process was unreachable.
  useEffect(() => {
    if (loader?.state().failure?.code === 'DISCONNECTED') void loader.retry()
  }, [loader, connectCount])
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
export function useFollowing({ id, session, recordsAtMost: recordCount }: Pager, isNewest: boolean): Following {
  // `count` is the number of records at the moment when the user left the end of the list with this `id`. It is null while following.
  const [departure, setDeparture] = useState<{ readonly id: string; readonly count: number | null }>({ id: '', count: null })
  // A session that resumes in the middle of the topic reads forward, and counts as having left the end from its start.
  const initialCount = session?.firstDirection === 'forward' ? session.recordsAtMost : null
  const countWhenLeft = departure.id === id ? departure.count : initialCount
  return {
    isFollowing: isNewest && countWhenLeft === null,
    newCount: isNewest && countWhenLeft !== null ? Math.max(0, recordCount - countWhenLeft) : 0,
    leave: () => countWhenLeft === null && setDeparture({ id, count: recordCount }),
    comeBack: () => setDeparture({ id, count: null }),
  }
}
