import { useDeferredValue } from 'react'

const longListMin = 2_000

/** False in the first render of a page with a long list. The tab then opens at once, and React renders the list in the background. */
export const useIsListReady = (rowCount: number): boolean => useDeferredValue(true, rowCount < longListMin)
