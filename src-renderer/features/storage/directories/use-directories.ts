// Streams the contents of the log directories. An *entry* is a folder or file in a log directory, usually the folder of one partition.
// Each item of the stream has only the entries that have changed, and the keys of those that are gone. This hook collects them.
import { useEffect, useRef, useState } from 'react'
import type { Failure } from '../../../../src-main/contract/failure.ts'
import type { DirectoriesItem, DirectoryEntry, LogDirectoryView } from '../../../../src-main/contract/views/directories.ts'
import { useStream } from '../../../bridge/use-stream.ts'

export interface DirectoriesState {
  readonly directories: readonly LogDirectoryView[]
  readonly entries: readonly DirectoryEntry[]
  /** Whether all entries have been read. */
  readonly isComplete: boolean
}

interface StreamedDirectories {
  /** Undefined before the first item. */
  readonly data: DirectoriesState | undefined
  readonly failure: Failure | undefined
}

/** While entries are still being read, the UI is updated at most this often. */
const showEveryMs = 300

/** The key by which the stream reports that an entry is gone. `directory` is an index into `directories`. */
const toEntryKey = ({ directory, name }: DirectoryEntry): string => `${directory} ${name}`

export function useLogDirectories(connection: string): StreamedDirectories {
  const entriesByKey = useRef(new Map<string, DirectoryEntry>())
  const showTimer = useRef<ReturnType<typeof setTimeout> | undefined>(undefined)
  const [data, setData] = useState<DirectoriesState | undefined>(undefined)
  const latestItem = useRef<DirectoriesItem | undefined>(undefined)
  useEffect(() => () => clearTimeout(showTimer.current), [])

  const showLatest = () => {
    if (latestItem.current === undefined) return
    const { directories, isComplete } = latestItem.current
    clearTimeout(showTimer.current)
    showTimer.current = undefined
    setData({ directories, isComplete, entries: [...entriesByKey.current.values()] })
  }
  const applyItem = (item: DirectoriesItem) => {
    for (const entry of item.entries) entriesByKey.current.set(toEntryKey(entry), entry)
    for (const key of item.gone) entriesByKey.current.delete(key)
    const isFirst = latestItem.current === undefined
    latestItem.current = item
    if (item.isComplete || isFirst) showLatest()
    else showTimer.current ??= setTimeout(showLatest, showEveryMs)
  }
  const resetOnStreamStart = () => {
    entriesByKey.current.clear()
    latestItem.current = undefined
  }
  const { failure } = useStream('directories.watch', { connection }, applyItem, resetOnStreamStart)
  return { data, failure }
}
