// Tells the views that this user has saved from those of others. The evidence is in the user's preferences, which a shared file cannot change.
import type { AnySavedView, SavedFileState } from '../../../../src-main/contract/calls/saved.ts'
import { listAllViews } from '../../../../src-main/shared/fields/saved-view.ts'
import { isStringList, useRemembered } from '../../../preferences/use-remembered.ts'
import { hasCode, mustWaitForEnter } from '../scan/search.ts'

const noQueries: string[] = []

export function useOwnQueries() {
  const [queries, setQueries] = useRemembered('views.ownQueries', noQueries, isStringList)
  return {
    /** Call it when the user saves a view. It also forgets the queries that the file no longer has. */
    remember: (query: string, file: SavedFileState): void => {
      if (!mustWaitForEnter(query)) return
      const others = queries.filter(own => own !== query && listAllViews(file).some(view => view.query === own))
      setQueries([query, ...others])
    },
    /** Code always waits, because a link can open a view. A regular expression waits if someone else may have written it. */
    mustWait: ({ query }: Pick<AnySavedView, 'query'>, file: SavedFileState): boolean =>
      file.isChosen && !queries.includes(query) ? mustWaitForEnter(query) : hasCode(query),
  }
}

export type OwnQueries = ReturnType<typeof useOwnQueries>
