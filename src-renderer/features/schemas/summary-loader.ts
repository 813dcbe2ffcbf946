// Loads the details that the list of schema registry subjects shows in each row (the subject's summary), as the rows scroll into view.
import { useEffect, useMemo, useSyncExternalStore } from 'react'
import type { SubjectResult } from '../../../src-main/contract/views/registry.ts'
import { bridge } from '../../bridge/bridge.ts'

export interface LoadedSummaries {
  readonly loader: Pick<SummaryLoader, 'request' | 'requestAll' | 'refresh'>
  /** The summaries that have been loaded so far, by subject. */
  readonly known: ReadonlyMap<string, SubjectResult>
}

/** Returns a connection's summary loader, and the subject summaries loaded so far. */
export function useSubjectSummaries(connection: string): LoadedSummaries {
  const { loader, subscribe } = useMemo(() => {
    const listeners = new Set<() => void>()
    const loader = createSummaryLoader(
      subjects => bridge.call('registry.facts', { connection, subjects: [...subjects] }),
      () => listeners.forEach(listener => listener()),
    )
    return {
      loader,
      subscribe(listener: () => void) {
        listeners.add(listener)
        return () => void listeners.delete(listener)
      },
    }
  }, [connection])
  // Stop loading the remaining subjects when the list is closed.
  useEffect(() => () => loader.requestAll([]), [loader])
  const known = useSyncExternalStore(subscribe, loader.read)
  return { loader, known }
}

/** Requests a subject's summary while its row is visible. */
export function useSummaryRequest({ request }: Pick<SummaryLoader, 'request'>, subject: string): void {
  useEffect(() => request(subject), [request, subject])
}

/** The maximum number of subjects per request. */
export const summaryBatchSize = 20

export interface SummaryLoader {
  /** Requests a subject's summary while its row is visible. Returns a function to call when the row is no longer visible. */
  request(subject: string): () => void
  /** Returns the summaries loaded so far. Every response creates a new map. */
  read(): ReadonlyMap<string, SubjectResult>
  /** Requests the summaries of all subjects, which sorting and filtering need. Visible rows are loaded first. */
  requestAll(subjects: readonly string[]): void
  /** Reloads the summaries. The old ones remain until the new ones arrive. */
  refresh(): void
}

/** Loads the summaries of visible rows, one batch at a time. Rows that have scrolled out of view in the meantime are skipped. */
export function createSummaryLoader(
  fetchSummaries: (subjects: readonly string[]) => Promise<readonly SubjectResult[]>,
  onChange: () => void,
): SummaryLoader {
  const visibleRowsBySubject = new Map<string, number>()
  let backgroundSubjects: readonly string[] = []
  let summaries: ReadonlyMap<string, SubjectResult> = new Map()
  /** The subjects that have been requested since the last refresh. */
  let requestedSubjects = new Set<string>()
  let isLoading = false
  const chooseNextBatch = (): readonly string[] => {
    const needsLoading = (subject: string) => !requestedSubjects.has(subject)
    const visible = [...visibleRowsBySubject.keys()].filter(needsLoading)
    return (visible.length > 0 ? visible : backgroundSubjects.filter(needsLoading)).slice(0, summaryBatchSize)
  }
  const loadPending = async (): Promise<void> => {
    if (isLoading) return
    isLoading = true
    // Yield once, so that rows that appear together share a request.
    await Promise.resolve()
    for (let subjects = chooseNextBatch(); subjects.length > 0; subjects = chooseNextBatch()) {
      for (const subject of subjects) requestedSubjects.add(subject)
      const results = await fetchSummaries(subjects).catch((error: Error) =>
        subjects.map(subject => ({ subject, problem: error.message })),
      )
      summaries = new Map([...summaries, ...results.map(result => [result.subject, result] as const)])
      onChange()
    }
    isLoading = false
  }
  return {
    request(subject) {
      visibleRowsBySubject.set(subject, (visibleRowsBySubject.get(subject) ?? 0) + 1)
      void loadPending()
      return () => {
        const remainingRows = (visibleRowsBySubject.get(subject) ?? 1) - 1
        if (remainingRows === 0) visibleRowsBySubject.delete(subject)
        else visibleRowsBySubject.set(subject, remainingRows)
      }
    },
    read: () => summaries,
    requestAll(subjects) {
      backgroundSubjects = subjects
      void loadPending()
    },
    refresh() {
      requestedSubjects = new Set()
      void loadPending()
    },
  }
}
