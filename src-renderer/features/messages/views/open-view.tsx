import { createContext, type ReactNode, useCallback, useContext, useMemo, useState } from 'react'
import { type Overrides, OverridesContext } from '../../../preferences/use-remembered.ts'
import type { OpenView } from '../reading/tab-state.ts'

type OpenViewState = readonly [OpenView | undefined, (view: OpenView | undefined) => void]

const OpenViewContext = createContext<OpenViewState>([undefined, () => undefined])

/** Returns the saved view that is open in this tab, if any, and its setter. */
export const useOpenView = (): OpenViewState => useContext(OpenViewContext)

/**
 * Holds the saved view that is open in a tab. Its columns and decoders override the user's preferences: while it is open, the
 * components inside this scope read and change the view's settings, and the stored preferences stay as they are.
 */
export function OpenViewScope({ initial, children }: { readonly initial: OpenView | undefined; readonly children: ReactNode }) {
  const [view, setView] = useState(initial)
  const state = useMemo(() => [view, setView] as const, [view])
  const setOverride = useCallback<Overrides['set']>(
    (key, text) => setView(current => current && { ...current, overrides: { ...current.overrides, [key]: text } }),
    [],
  )
  const values = view?.overrides
  const overrides = useMemo(() => (values === undefined ? null : { values, set: setOverride }), [values, setOverride])
  return (
    <OpenViewContext value={state}>
      <OverridesContext value={overrides}>{children}</OverridesContext>
    </OpenViewContext>
  )
}
